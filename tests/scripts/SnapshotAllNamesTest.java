package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.ago;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.PracticeClock;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** With --set, snapshot-all continues the run that it retries, and refuses any other set's name. */
class SnapshotAllNamesTest {
    private static void mustBeRefused(Cloud cloud, Harness.Ran ran, String set) {
        assertEquals(List.of("SET_REUSED " + set), ran.mustEnd("refused", 20).refusals());
        assertTrue(cloud.journal().stream().allMatch(call -> call.action().startsWith("Describe")));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "--keep-for 30d", "--lock 7", "--dry-run", "--no-wait", "--etcd main"})
    void an_old_name_is_refused_and_the_next_command_works(String options) {
        try (Cloud cloud = start(TWO_ETCDS.plus(sets(TWO_ETCDS, 500)))) {
            Harness.Ran ran = run(cloud, ("snapshot-all --set h500 " + options).strip());
            mustBeRefused(cloud, ran, "h500");
            assertTrue(ran.err().contains("20 days ago"), ran.err());
            assertTrue(ran.next().get(0).contains(options), ran.shown());
            assertEquals(0, run(cloud, ran.next().get(0)).code());
        }
    }

    @ParameterizedTest
    @CsvSource({"main/a, ''", "events/., --etcd events"})
    void an_old_incomplete_set_gets_no_snapshot(String missing, String options) {
        World world = TWO_ETCDS.plus(SetHistory.without(missing, sets(TWO_ETCDS, 4)));
        try (Cloud cloud = start(world)) {
            mustBeRefused(cloud, run(cloud, ("snapshot-all --set h4 " + options).strip()), "h4");
        }
    }

    @Test
    void the_old_set_of_one_cluster_keeps_the_others_from_getting_its_name() {
        World fleet = Worlds.fleet(3);
        String last =
                Stream.of(sets(fleet, 4))
                        .map(snapshot -> snapshot.tags().get("etcd-ops/cluster"))
                        .max(String::compareTo)
                        .orElseThrow();
        World.Snapshot[] old =
                Stream.of(sets(fleet, 4))
                        .filter(snapshot -> last.equals(snapshot.tags().get("etcd-ops/cluster")))
                        .toArray(World.Snapshot[]::new);
        try (Cloud cloud = start(fleet.plus(old))) {
            mustBeRefused(cloud, Harness.in(cloud).snapshotAll("--set", "h4"), "h4");
        }
    }

    @Test
    void a_recent_set_is_refused_if_a_volume_has_been_replaced_or_added() {
        World former = TWO_ETCDS.withVolumes(v -> v.id(Worlds.id("vol", v.id())));
        World grown =
                SetHistory.WITH_CILIUM.withVolumes(
                        v -> v.tags().containsKey("k8s.io/etcd/cilium") ? v.createdAt(ago(0)) : v);
        for (World world :
                List.of(TWO_ETCDS.plus(sets(former, 1)), grown.plus(sets(TWO_ETCDS, 1)))) {
            try (Cloud cloud = start(world)) {
                Harness.Ran ran = run(cloud, "snapshot-all --set h1").mustEnd("refused", 20);
                assertTrue(ran.refusals().contains("SET_REUSED h1"), ran.shown());
                assertEquals(6, cloud.snapshots().size());
            }
        }
    }

    @Test
    void a_recent_set_is_refused_once_pruning_has_begun_to_delete_it() {
        World.Snapshot[] set = sets(TWO_ETCDS, 1);
        set[0] = set[0].tag("etcd-ops/state", "pruning");
        try (Cloud cloud = start(TWO_ETCDS.plus(set))) {
            mustBeRefused(cloud, run(cloud, "snapshot-all --set h1"), "h1");
        }
    }

    @Test
    void a_recent_set_in_the_archive_is_no_success() {
        World.Snapshot[] set = sets(TWO_ETCDS, 0);
        set[0] = set[0].storageTier("archive");
        try (Cloud cloud = start(TWO_ETCDS.plus(set))) {
            run(cloud, "snapshot-all --set h0").mustEnd("degraded", 21);
        }
    }

    @Test
    void a_clock_that_is_behind_does_not_make_a_set_recent() {
        try (Cloud cloud = start(TWO_ETCDS.plus(Worlds.set("later", TWO_ETCDS, ago(-9))))) {
            run(cloud, "snapshot-all --set later").mustEnd("unknown", 22);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "before-upgrade, 179, done, 0, 6",
        "before-upgrade, 181, refused, 20, 4",
        "2026-11-18T12:30:00Z, 90, done, 0, 6",
        "2026-11-18T12:30:00Z, 181, refused, 20, 4"
    })
    void a_run_can_be_retried_for_three_hours(
            String set, int minutes, String outcome, int code, int snapshots) {
        try (Cloud cloud = start(TWO_ETCDS)) {
            cloud.fault(Fault.next("CreateSnapshots", Fault.Kind.DENIED));
            Harness.Ran first = run(cloud, "snapshot-all --set " + set).mustEnd("partial", 21);
            cloud.clock().advance(Duration.ofMinutes(minutes));
            Harness.Ran retry = run(cloud, first.next().get(1)).mustEnd(outcome, code);
            assertTrue(retry.texts("problems", "code").contains("SET_REUSED"), retry.shown());
            assertEquals(snapshots, cloud.snapshots().size());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "before-deploy, 14, unchanged, 0",
        "before-deploy, 16, refused, 20",
        "2026-11-18T12:30:00Z, 90, unchanged, 0"
    })
    void a_finished_run_with_a_chosen_name_can_be_repeated_for_15_minutes(
            String set, int minutes, String outcome, int code) {
        try (Cloud cloud = start(TWO_ETCDS)) {
            run(cloud, "snapshot-all --set " + set).mustEnd("done", 0);
            cloud.clock().advance(Duration.ofMinutes(minutes));
            run(cloud, "snapshot-all --set " + set).mustEnd(outcome, code);
        }
    }

    @Test
    void the_wait_for_a_pending_set_can_be_continued() {
        var slow = RestoreFixture.quick().snapshotTakes(Duration.ofMinutes(90));
        try (Cloud cloud = Cloud.start(TWO_ETCDS, slow.clock(PracticeClock.manual(ago(0))))) {
            run(cloud, "snapshot-all --set mine").mustEnd("partial", 21);
            run(cloud, "snapshot-all --set mine --no-wait").mustEnd("refused", 20);
            run(cloud, "snapshot-all --set mine").mustEnd("unchanged", 0);
        }
    }

    @Test
    void a_finished_cluster_does_not_block_the_retry_for_the_others() {
        World fleet = Worlds.fleet(3);
        String first = sets(fleet, 1)[0].tags().get("etcd-ops/cluster");
        World.Snapshot[] done =
                Stream.of(sets(fleet, 1))
                        .filter(it -> first.equals(it.tags().get("etcd-ops/cluster")))
                        .toArray(World.Snapshot[]::new);
        try (Cloud cloud = start(fleet.plus(done))) {
            Harness.in(cloud).snapshotAll("--set", "h1").mustEnd("done", 0);
            assertEquals(18, cloud.snapshots().size());
        }
    }

    @ParameterizedTest
    @CsvSource({"1h, true", "4h, false"})
    void a_run_that_timed_out_prints_no_name_that_it_would_refuse(String timeout, boolean names) {
        var slow = RestoreFixture.quick().snapshotTakes(Duration.ofHours(5));
        try (Cloud cloud = Cloud.start(TWO_ETCDS, slow.clock(PracticeClock.manual(ago(0))))) {
            Harness.Ran ran = run(cloud, "snapshot-all --timeout " + timeout);
            String next = ran.mustEnd("partial", 21).next().get(1);
            assertEquals(names, next.contains("--set"), next);
            assertEquals(0, run(cloud, next + " --no-wait").code());
        }
    }

    @Test
    void a_set_that_a_person_names_says_how_to_protect_it_from_pruning() {
        try (Cloud cloud = start(TWO_ETCDS)) {
            Harness.Ran ran = run(cloud, "snapshot-all --set before-upgrade").mustEnd("done", 0);
            assertEquals(1, ran.errLines().stream().filter(l -> l.contains("--keep-for")).count());
            cloud.clock().advance(Duration.ofDays(21));
            run(cloud, ran.next().get(1)).mustEnd("done", 0);
            assertTrue(cloud.snapshots().get(0).tags().containsKey("etcd-ops/keep-until"));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--no-wait",
                "--set 2026-11-18T12:30:00Z",
                "--set 20261118T123000Z-7f3a",
                "--set mine --keep-for 7d",
                "--set mine --lock 7"
            })
    void other_sets_do_not(String options) {
        try (Cloud cloud = start(TWO_ETCDS)) {
            Harness.Ran ran = run(cloud, "snapshot-all " + options).mustEnd("done", 0);
            assertFalse(ran.err().contains("Pruning") || ran.out().contains("--protect"));
        }
    }
}
