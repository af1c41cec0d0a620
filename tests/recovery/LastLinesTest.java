package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** What is left on a terminal of 80 columns and 24 rows. */
@Tag("ci")
class LastLinesTest extends ModelFixture {
    private static final String PANIC =
            "{\"level\":\"fatal\",\"ts\":\"2026-12-29T03:00:00Z\",\"msg\":\"failed to open\",\"error\":\"permission denied\"}";

    /** On a terminal, stderr comes first, because the table is printed at the end. */
    private List<String> onTerminal(String... options) {
        Harness.Ran ran =
                Harness.in(outage.account.cloud())
                        .with(outage.variables)
                        .onTerminal()
                        .recover(outage.nodes, options);
        return ran.shown().replaceAll("\\e\\[[0-9;]*m", "").lines().toList();
    }

    /** The prompt takes the place of the next commands, and needs two rows. */
    private List<String> beforePrompt(String... options) {
        List<String> all =
                outage.recover(RestoreFixture.with(options, "-o", "table")).out().lines().toList();
        int end = all.indexOf("Next") - 1;
        return all.subList(Math.max(0, end - 22), end);
    }

    private static List<String> last(int count, List<String> lines) {
        return lines.subList(lines.size() - count, lines.size());
    }

    private static long count(String text, List<String> lines) {
        return lines.stream().filter(line -> line.contains(text)).count();
    }

    @Test
    void a_plan_ends_with_its_steps_the_cluster_and_the_data_loss() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        List<String> screen = beforePrompt();
        assertEquals(1, count("Steps, about", screen), String.join("\n", screen));
        assertEquals(
                List.of(
                        "Cluster         k8s.mycompany.tld in eu-central-1, account 123456789012",
                        "Recovery point  The data of survivor a",
                        "Data loss       None if member a was up to date.",
                        "Kubernetes API  Down."),
                last(4, screen));
    }

    @Test
    void a_go_back_says_that_it_stops_the_API_and_a_repair_that_it_does_not() {
        start("CURRENT CURRENT DAMAGED", "OLDER", "OLDER");
        List<String> screen = beforePrompt("--to", "night-1");
        assertEquals(1, count("Steps, about", screen), String.join("\n", screen));
        assertEquals(
                List.of("Kubernetes API  Up. These steps STOP it for a time."), last(1, screen));
        assertEquals(List.of("Kubernetes API  Up, and it stays up."), last(1, beforePrompt()));
    }

    @Test
    void a_refused_plan_ends_with_its_reason() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        List<String> all = onTerminal("--yes", "--plan", "0123456789ab");
        assertEquals(1, count("PLAN_DIFFERS", last(10, all)), String.join("\n", all));
    }

    @Test
    void a_failed_run_ends_with_each_fact_once_and_keeps_the_raw_error_in_the_log()
            throws Exception {
        start("DAMAGED DAMAGED DAMAGED", "MISSING", "OLDER");
        String[] command = confirming();
        outage.nodes.on("switch_member").fail(PANIC);
        List<String> all = onTerminal(command);
        List<String> screen = last(24, all);
        String shown = String.join("\n", all);
        for (String fact :
                List.of("Stopped   ", "Kubernetes API  Down.", "Still stopped", "Next")) {
            assertEquals(1, screen.stream().filter(line -> line.startsWith(fact)).count(), shown);
        }
        assertEquals(1, count("permission denied", all), shown);

        assertEquals(
                0, count("{", all) + count("Confirm the steps", all) + count("Error:", all), shown);
        Path log = Path.of(outage.recover().json().get("evidence").asText(), "recover.log");
        assertTrue(Files.readString(log).contains(PANIC));
    }

    @Test
    void a_failed_go_back_shows_no_log_of_the_members_that_it_has_stopped() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        String[] command = confirming("--to", "night-1");
        outage.nodes.on("switch_member").nth(2).fail();
        List<String> all = onTerminal(command);
        assertEquals(1, count("Still stopped", last(12, all)), String.join("\n", all));
        assertEquals(0, count("Log of", all), String.join("\n", all));
    }

    @Test
    void a_run_that_stops_says_what_the_next_plan_restores() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        String[] command = confirming();
        outage.nodes
                .on("keep_backup")
                .nth(1)
                .before(call -> change("a", data -> data.damaged(Combination.Damage.BOTH.parts())));
        List<String> all = onTerminal(command);
        assertEquals(
                1,
                count("The next plan takes main from S3 backup", last(12, all)),
                String.join("\n", all));
        String screen = String.join(" ", all).replaceAll("\\s+", " ");
        assertTrue(screen.contains("instead of the data of a."), screen);
        assertEquals(0, count("?", all));
    }

    @Test
    void an_intact_WAL_shows_that_the_backup_lacks_no_write() {
        start("DAMAGED", "MISSING", "MISSING");
        backUp(outage.data("main", "", Combination.ALL), ModelOutage.timeOf(Combination.ALL));
        assertTrue(screen().contains("Data loss None. "), screen());
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals(List.of("s3_backup"), ran.texts("rebuilds", "from"));
        assertEquals("none", ran.json().at("/recovery/data_loss").asText());
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void a_recovery_point_that_both_etcd_clusters_share_is_shown_once() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        backUp(outage.data("main", "", Combination.ALL), ModelOutage.timeOf(Combination.ALL));
        List<String> screen = beforePrompt("--to", "night-1");
        assertEquals(1, count("Recovery point", screen), String.join("\n", screen));
        assertEquals(1, count("Steps, about", screen), String.join("\n", screen));
    }

    @Test
    void a_long_error_keeps_its_cause_and_leaves_the_other_facts_on_the_screen() {
        start("DAMAGED DAMAGED DAMAGED", "MISSING", "OLDER");
        String[] command = confirming();
        outage.nodes
                .on("switch_member")
                .fail("step ".repeat(25) + "ENOSPC " + "trace ".repeat(400));
        List<String> screen = last(24, onTerminal(command));
        for (String fact : List.of("Stopped   ", "ENOSPC", "Kubernetes API", "Still stopped")) {
            assertEquals(1, count(fact, screen), String.join("\n", screen));
        }
    }
}
