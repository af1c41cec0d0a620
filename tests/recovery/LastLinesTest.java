package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.EtcdData;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.ObjectMapper;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What is left on a terminal of 80 columns and 24 rows. */
@Tag("ci")
class LastLinesTest extends ModelFixture {
    private static final String SECRET = "/registry/secrets/shop/";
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
                        "Recovery point  The database of member a, plus 1 later write from the WAL of a,",
                        "                which was read to its end",
                        "Data loss       None if member a was up to date.",
                        "Kubernetes API  Down."),
                last(5, screen));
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

    /** The survivor was restored by hand to its first key, and has been in use since. */
    private String startWithTwoHistories(String... onlyInBackup) {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "MISSING");
        change(
                "a",
                data ->
                        data.with(List.of("/k/1", EtcdData.lease(ModelOutage.timeOf(7)), "/k/late"))
                                .bumpedTo(20));
        List<String> keys = new ArrayList<>(List.of("/k/1"));
        keys.addAll(List.of(onlyInBackup));
        keys.add(EtcdData.lease(ModelOutage.timeOf(5)));
        backUp(outage.data("main", "", 0).with(keys), ModelOutage.timeOf(5));
        return ModelOutage.timeOf(5) + "-000001";
    }

    @Test
    void a_plan_ends_with_the_kept_copy_and_what_only_another_one_has() {
        String backup =
                startWithTwoHistories(SECRET + "one", SECRET + "two", "/registry/pods/shop/web");

        String screen = String.join("\n", beforePrompt());

        for (String fact :
                List.of(
                        "Kept copy       member a, last write " + ModelOutage.timeOf(7),
                        "Other writes    S3 backup " + backup + ", last write",
                        ModelOutage.timeOf(5) + "\n  Only there",
                        "  Only there    3 objects: 2 secrets, 1 pods",
                        "  To keep it    --to " + backup,
                        "account 123456789012",
                        "Recovery point",
                        "WARNING")) {
            assertTrue(screen.contains(fact), fact + " in\n" + screen);
        }
        assertEquals(List.of("3"), outage.recover().texts("objects_given_up", "created"));
    }

    @Test
    void key_names_can_neither_move_the_cursor_nor_fill_the_screen() {
        startWithTwoHistories(
                "/registry/\u001b[2J\nData loss None" + "x".repeat(2000) + "/a/b", "/k/2", "/k/3");

        List<String> screen = beforePrompt();

        assertEquals(1, count("1 ??2J?Data", screen), String.join("\n", screen));
        assertEquals(1, count("Kept copy", screen), String.join("\n", screen));
    }

    @Test
    void a_go_back_ends_with_what_it_undoes() {
        start("CURRENT CURRENT CURRENT", "MISSING", "MISSING");
        backUp(
                outage.data("main", "", 0).with(List.of("/k/1", SECRET + "gone")),
                ModelOutage.timeOf(2));

        List<String> screen = beforePrompt("--to", ModelOutage.timeOf(2) + "-000001");

        assertTrue(
                screen.containsAll(
                        List.of(
                                "  Created       6 objects: 6 other keys",
                                "  Changed       0 objects",
                                "  Deleted       1 object: 1 secrets")),
                String.join("\n", screen));
        assertEquals(1, count("Recovery point", screen), String.join("\n", screen));
    }

    @Test
    void a_database_that_cannot_be_read_leaves_the_count_unknown_and_the_plan_as_it_is() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        String[] command = confirming("--to", "night-1");
        outage.nodes.on("fetch_database").fail();

        List<String> screen = beforePrompt("--to", "night-1");

        assertEquals(1, count("Undone          Unknown.", screen), String.join("\n", screen));
        assertEquals(List.of(command), List.of(confirming("--to", "night-1")));
    }

    @Test
    void no_database_is_fetched_to_count_unless_a_plan_with_a_loss_awaits_a_decision() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        String[] command = confirming("--to", "night-1");
        outage.mayStopApi = true;
        List<String> fetches = new ArrayList<>();
        outage.nodes
                .on("fetch_database", "fetch_member")
                .before(call -> fetches.add(call.function()));

        outage.recover();
        outage.recover(command).mustEnd("done", 0);

        assertEquals(List.of(), fetches);
        assertEquals(Combination.keys(2), outage.keys());
    }

    @Test
    void a_failed_run_leaves_its_plan_and_its_report_in_private_files() throws Exception {
        start("DAMAGED DAMAGED DAMAGED", "MISSING", "OLDER");
        String[] command = confirming();
        outage.nodes.on("switch_member").fail();

        Harness.Ran ran = outage.recover(command);

        Path evidence = Path.of(ran.json().get("evidence").asString());
        String plan = privateText(evidence, "-plan.txt");
        assertTrue(plan.contains("\nSteps, about") && plan.contains("\nData loss "), plan);
        assertTrue(plan.endsWith("\nPlan id: " + command[2] + "\n"), plan);
        assertEquals(
                ran.json(), new ObjectMapper().readTree(privateText(evidence, "-report.json")));
    }

    private static String privateText(Path folder, String suffix) throws Exception {
        try (Stream<Path> files = Files.list(folder)) {
            Path file = files.filter(it -> it.toString().endsWith(suffix)).findAny().orElseThrow();
            assertEquals(
                    "rw-------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
            return Files.readString(file);
        }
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
        Path log = Path.of(outage.recover().json().get("evidence").asString(), "recover.log");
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
        assertEquals("none", ran.json().at("/recovery/data_loss").asString());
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

    /** The last 24 rows, with the commands wrapped as a terminal does. */
    private String lastScreen(String... options) {
        List<String> rows =
                onTerminal(confirming(options)).stream()
                        .flatMap(line -> Stream.of(line.split("(?<=\\G.{80})")))
                        .toList();
        return String.join("\n", last(24, rows));
    }

    @Test
    void the_last_screen_says_what_was_kept_and_lost_and_where_the_old_data_is() {
        start("CURRENT NO_VOLUME NO_VOLUME", "OLDER", "OLDER");

        String screen = lastScreen();

        for (String fact :
                List.of(
                        "Recovery point  The database of member a",
                        "Data loss       None if member a was up to date.\n",
                        "Old data        In snapshot set",
                        "the volumes",
                        "Kubernetes API  Up on 3 of 3",
                        "Follow-up       Listed above.")) {
            assertTrue(screen.contains(fact), fact + " in\n" + screen);
        }
        assertFalse(screen.contains("--not-in"), screen);
    }

    @Test
    void a_go_back_says_that_it_keeps_the_present_data_and_how_to_list_what_it_undoes() {
        start("CURRENT CURRENT CURRENT", "OLDER", "OLDER");
        outage.mayStopApi = true;
        String plan = String.join("\n", onTerminal("--to", "night-1"));
        assertFalse(plan.contains("Discards") || plan.contains("unread"), plan);

        String screen = lastScreen("--to", "night-1");

        for (String fact :
                List.of(
                        "(snapshot set night-1)",
                        "All writes since then.",
                        "Old data",
                        "--not-in")) {
            assertTrue(screen.replaceAll("\n", "").contains(fact), fact + " in\n" + screen);
        }
    }

    @Test
    void the_result_gives_the_age_of_its_recovery_point_at_the_end_of_the_run() {
        start("NO_VOLUME NO_VOLUME NO_VOLUME", "MISSING", "MISSING");
        backUp(
                outage.data("main", "", Combination.ALL),
                outage.account.cloud().clock().now().truncatedTo(ChronoUnit.SECONDS));
        outage.nodes
                .on("stage_database")
                .nth(1)
                .before(_ -> outage.account.cloud().clock().advance(Duration.ofMinutes(7)));

        String screen = lastScreen();

        assertTrue(Pattern.compile("UTC, ([789]|1[0-9]) min ago").matcher(screen).find(), screen);
    }

    @Test
    void a_node_that_does_not_launch_is_the_cause_before_and_after_the_run() {
        start("NO_NODE", "MISSING", "OLDER");
        assertTrue(screen().contains("Cause main has no quorum: a has no running node."), screen());

        String screen = lastScreen().replaceAll("\\s+", " ");

        assertTrue(
                screen.contains("There is not enough capacity.")
                        && screen.contains("A node does not launch"),
                screen);
    }

    @Test
    void the_loss_of_main_stays_on_the_screen_if_events_has_another() {
        start("CURRENT NO_VOLUME NO_VOLUME", "OLDER", "OLDER");
        outage.nodes.members("events").stream().map(Member::volume).toList().forEach(this::delete);

        String screen = lastScreen();

        assertTrue(
                screen.contains("Restore of main") && screen.contains("None if member a"), screen);
    }
}
