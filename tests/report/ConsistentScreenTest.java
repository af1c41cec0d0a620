package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import output.EtcdReport;

import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tags.ProblemCode;

import java.time.InstantSource;
import java.util.List;

/** No part of a screen contradicts another, and an error is something to act on. */
class ConsistentScreenTest {
    private static RestoreFixture account(String world) {
        return RestoreFixture.start(Worlds.named(world));
    }

    private static Harness.Ran restore(RestoreFixture account, String options) {
        String line = "--cluster " + Worlds.CLUSTER + " " + options;
        return account.harness().restoreVolume(line.split(" "));
    }

    @Test
    void a_healthy_headline_says_that_no_node_runs() {
        try (RestoreFixture account = account("nodes-gone")) {
            Harness.Ran ran = account.verify().mustEnd("healthy", 0);
            assertEquals("0", ran.json().at("/summary/nodes_running").asString());
            assertEquals("3", ran.json().at("/summary/nodes_expected").asString());
            for (String output : List.of("table", "line")) {
                String out = account.harness().verify("-o", output).out();
                String headline = out.lines().findFirst().orElseThrow();
                assertTrue(headline.contains("volumes fine, 0 of 3 nodes running"), out);
                assertFalse(
                        out.replaceAll("# Read .*A node is missing", "").contains("# Read "), out);
            }
        }
    }

    @Test
    void a_healthy_headline_says_that_running_nodes_lack_a_volume() {
        String volume = Worlds.volumeId(Worlds.CLUSTER, "main", "c");
        try (RestoreFixture account =
                RestoreFixture.start(
                        Worlds.named("three-masters").withVolume(volume, v -> v.detached()))) {
            String out = account.harness().verify("-o", "table").out();
            assertTrue(out.contains("3 of 3 nodes running, 1 volume not attached"), out);
        }
    }

    @Test
    void a_volume_that_is_empty_on_purpose_is_no_error() {
        try (RestoreFixture account = account("one-volume-gone")) {
            Harness.Ran ran = restore(account, "--member c --empty --yes").mustEnd("done", 0);
            assertTrue(ran.texts("problems", "code").contains("BLANK_SUSPECT"), ran.out());
            assertEquals(List.of(), ran.errors());
        }
    }

    @ParameterizedTest
    @CsvSource({"PLANNED, NOTE", "DONE, NOTE", "REFUSED, ERROR", "LOST, ERROR"})
    void an_empty_snapshot_is_an_error_only_if_it_stops_the_command(
            Outcome outcome, Problem.Severity severity) {
        Report report = new EtcdReport("restore-volume", InstantSource.system());
        report.add(Problem.error(ProblemCode.NO_FILE_SYSTEM, "snap-1", "no file system"));
        report.end(outcome, InstantSource.system());
        assertEquals(severity, report.problems().get(0).severity());
    }

    @Test
    void older_data_is_a_warning_only_until_the_quorum_has_started() {
        try (RestoreFixture account = account("quorum-lost")) {
            restore(account, "--set night-1 --stage all --accept-skew --yes").mustEnd("done", 0);
            assertEquals(List.of("SKEWED_SET", "START_ORDER"), account.verify().warnings());
            account.startNodes(List.of("a", "c"));
            Harness.Ran ran = account.verify();
            assertEquals(List.of(), ran.warnings());
            assertFalse(ran.out().contains("loses writes"), ran.out());
        }
    }

    @Test
    void the_end_of_a_restore_shows_the_terraform_import_and_forbids_no_node_that_it_starts() {
        try (RestoreFixture account = account("quorum-lost")) {
            String out = restore(account, "--set night-1 --yes -o table").out();
            assertTrue(out.contains("A node is missing"), out);
            assertFalse(out.replaceAll("\\s+", " ").contains("Do not start other members"), out);
            String line = "\n +terraform state rm \\S+ && terraform import \\S+ vol-\\w+\n";
            assertTrue(out.matches("(?s).*" + line + ".*"), out);
        }
    }

    @Test
    void verdicts_on_snapshots_and_on_volumes_are_labelled() {
        try (RestoreFixture account = account("quorum-lost")) {
            String out = restore(account, "-o table --verbose").out();
            assertTrue(out.contains("main  RESTORABLE  snapshot set: 3 snapshots"), out);
            assertTrue(out.contains("main  LOST  volumes: 1/3"), out);
        }
    }

    @Test
    void a_heading_has_something_under_it() {
        try (RestoreFixture account = account("one-volume-gone")) {
            String out = restore(account, "--member c --empty -o table").out();
            assertTrue(out.contains("\n\nMore with --verbose: "), out);
        }
    }

    @Test
    void one_snapshot_is_singular() {
        try (RestoreFixture account = account("single-master")) {
            String out = account.harness().snapshotAll("-o", "table").out();
            assertTrue(out.contains(" 1 snapshot for 1 member,"), out);
        }
    }

    @Test
    void a_set_that_is_refused_because_nothing_is_lost_is_listed() {
        try (RestoreFixture account =
                RestoreFixture.start(RestoreFixture.withSet(Worlds.named("three-masters")))) {
            Harness.Ran ran = restore(account, "--set s1").mustEnd("refused", 20);
            assertEquals(List.of("NOTHING_LOST"), ran.errors());
            assertEquals(List.of("s1", "s1"), ran.texts("sets", "set"));
        }
    }
}
