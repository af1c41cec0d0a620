package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** With --protect, snapshot-all protects an existing snapshot set, and takes no snapshot. */
class SnapshotAllProtectTest {
    private static final World OLD = TWO_ETCDS.plus(sets(TWO_ETCDS, 0, 1, 500, 600));
    private static final String PROTECT = "snapshot-all --protect h500 ";

    private static long kept(Cloud cloud) {
        return cloud.snapshots().stream()
                .filter(snapshot -> snapshot.tags().containsKey("etcd-ops/keep-until"))
                .count();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--keep-for 30d", "--lock 30", "--keep-for 30d --lock 30"})
    void an_old_set_survives_pruning_for_that_long(String options) {
        try (Cloud cloud = start(OLD)) {
            run(cloud, PROTECT + options + SetHistory.STORE).mustEnd("done", 0);
            assertEquals(24, cloud.snapshots().size());
            run(cloud, PROTECT + options.replace("30", "2")).mustEnd("unchanged", 0);
            cloud.clock().advance(Duration.ofDays(29));
            assertEquals("h600", SetHistory.prune(cloud, "--keep-last 2 --max-age 99d"));
            cloud.clock().advance(Duration.ofDays(2));
            assertEquals("h500", SetHistory.prune(cloud, "--keep-last 2 --max-age 99d"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--keep-for 30d", "--lock 30"})
    void the_same_command_extends_the_protection_weeks_later(String options) {
        try (Cloud cloud = start(OLD)) {
            run(cloud, PROTECT + options).mustEnd("done", 0);
            cloud.clock().advance(Duration.ofDays(21));
            run(cloud, PROTECT + options).mustEnd("done", 0);
            cloud.clock().advance(Duration.ofDays(21));
            assertEquals("h600", SetHistory.prune(cloud, "--keep-last 2 --max-age 99d"));
        }
    }

    @Test
    void it_needs_no_volumes_and_protects_copies() {
        World.Snapshot[] set = sets(TWO_ETCDS, 500);
        for (World.Snapshot[] left : List.of(set, SetHistory.copies(set))) {
            try (Cloud cloud = start(World.empty("gone", "", Worlds.REGION).plus(left))) {
                Harness.Ran ran = run(cloud, PROTECT + "--keep-for 30d").mustEnd("done", 0);
                assertEquals(List.of(), ran.texts("problems", "code"));
                assertEquals(6, kept(cloud));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"--no-wait, 12", "--etcd=main, 6", "--cluster=FIRST, 6"})
    void it_protects_the_selected_clusters(String option, int snapshots) {
        World fleet = Worlds.fleet(2);
        World.Snapshot[] set = sets(fleet, 500);
        String selection = option.replace("FIRST", set[0].tags().get("etcd-ops/cluster"));
        try (Cloud cloud = start(fleet.plus(set))) {
            Harness.in(cloud).paste(PROTECT + "--keep-for 1d " + selection).mustEnd("done", 0);
            assertEquals(snapshots, kept(cloud));
        }
    }

    @Test
    void an_incomplete_set_is_protected_but_is_no_success() {
        try (Cloud cloud =
                start(TWO_ETCDS.plus(SetHistory.without("main/a", sets(TWO_ETCDS, 500))))) {
            run(cloud, PROTECT + "--keep-for 30d").mustEnd("degraded", 21);
            assertEquals(5, kept(cloud));
        }
    }

    @Test
    void a_dry_run_lists_the_changes_and_prints_the_command() {
        try (Cloud cloud = start(OLD)) {
            Harness.Ran plan = run(cloud, PROTECT + "--keep-for 30d --lock 7 --dry-run");
            assertEquals(Collections.nCopies(12, "planned"), plan.mustEnd("dry_run", 0).statuses());
            assertEquals(0, kept(cloud));
            run(cloud, plan.next().get(0)).mustEnd("done", 0);
            assertEquals(6, kept(cloud));
        }
    }

    @Test
    void an_unknown_name_is_refused_and_the_existing_ones_are_listed() {
        try (Cloud cloud = start(OLD)) {
            Harness.Ran ran = run(cloud, "snapshot-all --protect h50 --keep-for 30d");
            assertEquals(List.of("NO_SNAPSHOT h50"), ran.mustEnd("refused", 20).refusals());
            assertTrue(ran.err().contains("h500") && ran.err().contains("h600"), ran.err());
            run(cloud, ran.next().get(0)).mustEnd("done", 0);
            assertEquals(24, cloud.snapshots().size());
        }
    }

    @Test
    void a_tag_that_ec2_does_not_show_is_no_success() {
        try (Cloud cloud = start(OLD)) {
            cloud.fault(Fault.stale("CreateTags", Duration.ofHours(1)));
            Harness.Ran ran = run(cloud, PROTECT + "--keep-for 30d").mustEnd("partial", 21);
            assertTrue(ran.out().contains("does not show it"), ran.shown());
        }
    }

    @Test
    void a_lock_that_cannot_be_read_back_is_no_success() {
        try (Cloud cloud = start(OLD)) {
            cloud.fault(Fault.nth(2, "DescribeLockedSnapshots", Fault.Kind.DENIED));
            run(cloud, PROTECT + "--lock 30").mustEnd("unknown", 22);
        }
    }

    @ParameterizedTest
    @CsvSource({"1, partial, 21", "6, unknown, 22"})
    void a_denied_call_is_no_success_and_a_retry_finishes(int calls, String outcome, int code) {
        try (Cloud cloud = start(OLD)) {
            cloud.fault(Fault.next(calls, "CreateTags", Fault.Kind.DENIED));
            run(cloud, PROTECT + "--keep-for 30d").mustEnd(outcome, code);
            run(cloud, PROTECT + "--keep-for 30d").mustEnd("done", 0);
            assertEquals(6, kept(cloud));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--dry-run", "--keep-for 30d --set h500"})
    void it_needs_a_protection_and_excludes_set(String options) {
        try (Cloud cloud = start(OLD)) {
            assertEquals(2, run(cloud, PROTECT + options).code());
            assertEquals(List.of(), cloud.journal());
        }
    }

    @Test
    void the_set_of_another_tool_is_not_called_missing() {
        try (Cloud cloud = start(OLD)) {
            Harness.Ran ran =
                    run(cloud, "snapshot-all --keep-for 1d --protect snap-0123456789abcdef0");
            assertTrue(
                    ran.mustEnd("refused", 20).out().contains("of snapshot-all can be protected"),
                    ran.out());
        }
    }
}
