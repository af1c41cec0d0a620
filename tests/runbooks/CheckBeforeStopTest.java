package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import disk.NoDisks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.CommandRunner;
import practice.PracticeFixture;
import practice.World;
import practice.Worlds;

import support.Processes;
import support.RestoreFixture;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A runbook checks its values, and that a plan exists, before it stops etcd. */
class CheckBeforeStopTest {
    private static final Pattern BLOCK = Pattern.compile("(?s)```(?:sh|shell)\n(.*?)```");
    private static final Pattern STOP = Pattern.compile("\\b(stop_etcd|cancel_restore)\\b");
    private static final Pattern CHECKED =
            Pattern.compile(
                    "(check_plan|check_failed|pending_restores) (.*\n  )+.*(stop_etcd|cancel_restore)");

    @TempDir private Path folder;

    private static List<RunbookPage.Block> procedureOf(String page) {
        String heading = page.equals("manual-restore") ? "Procedure" : "Roll back restored volumes";
        return RunbookPage.read("runbooks/" + page + ".md").section(heading);
    }

    @Test
    void every_stop_depends_on_a_check() {
        List<String> unchecked = new ArrayList<>();
        for (RunbookPage page : RunbookPage.all().filter(RunbookPage::isForIncidents).toList()) {
            BLOCK.matcher(String.join("\n", page.lines()))
                    .results()
                    .map(MatchResult::group)
                    .filter(STOP.asPredicate().and(CHECKED.asPredicate().negate()))
                    .forEach(block -> unchecked.add(page.name()));
        }

        // An etcd that has lost its data must stop before it accepts writes, whatever follows.
        assertEquals(List.of("runbooks/restore-troubleshooting.md"), unchecked);
    }

    @ParameterizedTest
    @ValueSource(strings = {"manual-restore", "undo-a-recovery"})
    void the_block_before_the_stop_only_shows_the_cost(String page) {
        List<RunbookPage.Block> blocks =
                procedureOf(page).stream()
                        .takeWhile(block -> !STOP.matcher(block.text()).find())
                        .toList();
        RunbookPage.Block review = blocks.get(blocks.size() - 1);

        assertTrue(review.text().matches("(choose_set && )?check_plan [^&;|]*"), review.text());
        assertTrue(review.shown().toString().contains("Data loss"), review.shown().toString());
    }

    /** Runs the page's own check against a healthy cluster, and then its step up to the stop. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "manual-restore, SET= DISCARD=--discard-survivors, false, before the damage",
        "manual-restore, SET=s2 DISCARD=--discard-survivors, false, NO_SNAPSHOT",
        "manual-restore, SET=s1 DISCARD=, false, LIVE_QUORUM",
        "manual-restore, SET=s1 DISCARD=--discard-survivors, true, Goes back.",
        "undo-a-recovery, RESTORE=s1.1, false, UNKNOWN_RESTORE"
    })
    void nothing_is_stopped_without_a_plan(String page, String values, boolean stops, String said)
            throws Exception {
        assumeTrue(PracticeFixture.isInstalled("jq"), "jq is not installed");
        String step =
                procedureOf(page).stream()
                        .map(RunbookPage.Block::text)
                        .filter(text -> text.contains("check_plan"))
                        .collect(Collectors.joining("\n"))
                        .replaceFirst("(?s)each_etcd stop_etcd.*", "echo STOPPED");
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick().disks(NoDisks.unreadable()))) {
            Map<String, String> settings = new CommandRunner(cloud, world, Map.of()).settings();
            String export = "export KOPS_CLUSTER_NAME=" + Worlds.CLUSTER + "; ETCDS=main ";

            List<String> commands = List.of(". runbooks/commands.sh", export + values, step);
            List<String> shown = RunbookShell.run(commands, settings, folder).answers().get(2);

            assertEquals(stops, shown.contains("STOPPED"), shown.toString());
            assertTrue(shown.toString().contains(said), shown.toString());
        }
    }

    @Tag("ci")
    @Test
    void an_empty_volume_costs_no_data() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("jq"), "jq is not installed");
        World world = RestoreFixture.withSet(Worlds.named("one-volume-gone"));
        try (Cloud cloud = Cloud.start(world)) {
            Map<String, String> settings = new CommandRunner(cloud, world, Map.of()).settings();
            String check =
                    "check_plan ./jbang restore-volume --member c --empty --cluster "
                            + Worlds.CLUSTER;

            List<String> commands = List.of(". runbooks/commands.sh", check);
            List<String> shown = RunbookShell.run(commands, settings, folder).answers().get(1);

            assertEquals("A plan exists", shown.get(0));
            assertTrue(shown.toString().contains("None from this step"), shown.toString());
        }
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({"read_only, 0", "works, 1", "slow, 1"})
    void a_node_whose_volume_works_is_not_taken_for_a_failed_one(String probed, int code)
            throws Exception {
        StubShell shell = new StubShell(folder);
        shell.program(
                "aws",
                """
                case $* in
                    *describe-volumes*) echo vol-main ;;
                    *) for word; do case $word in i-*) echo $word ;; esac; done ;;
                esac
                """);
        shell.ssh(
                "echo vol-events read_only; case $1 in i-1) echo vol-main io_errors ;; *) echo vol-main "
                        + probed
                        + " ;; esac");

        Processes.Ended ended = shell.run("sh -c", "check_failed i-1 i-2");

        assertEquals(code, ended.code(), ended.err());
        assertEquals(code == 1, ended.err().contains("i-2, vol-main, has not failed"), ended.err());
    }

    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "echo vol-b io_errors; echo vol-a works, 0, ''",
        "echo vol-b works, 1, 'The events volume of i-2, vol-b, has not failed'",
        "exit 255, 0, vol-b was not probed"
    })
    void a_plan_is_refused_if_a_volume_that_it_calls_failed_works(
            String node, int code, String said) throws Exception {
        assumeTrue(PracticeFixture.isInstalled("jq"), "jq is not installed");
        StubShell shell = new StubShell(folder);
        shell.program("aws", "echo 10.0.0.2");
        shell.program(
                "plan",
                """
                for report; do :; done
                echo '{"outcome": "planned", "changes": [], "problems": [], "etcd_clusters": [{"etcd": "events", "members": [
                    {"claims": [{"volume": "vol-a", "attached_to": "i-1"}]},
                    {"claims": [{"volume": "vol-b", "attached_to": "i-2"}]},
                    {"claims": [{"volume": "vol-c", "attached_to": null}]}]}]}' >"$report"
                """);
        if (node.startsWith("exit")) {
            shell.program("ssh", node);
        } else {
            shell.ssh(node);
        }

        Processes.Ended ended = shell.run("sh -c", "check_plan plan --failed vol-b --failed vol-c");

        assertEquals(code, ended.code(), ended.err());
        assertTrue(ended.err().contains(said), ended.err());
    }
}
