package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.STORE;
import static scripts.SetHistory.WITH_CILIUM;
import static scripts.SetHistory.ago;
import static scripts.SetHistory.prune;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;

/** etcd-manager empties a cluster on the same volumes, and dates etcd-cluster-created. */
class ResetInPlaceTest {
    private static final String NUMBER = "{\"timestamp\":%d000000000}";

    /** Every etcd cluster has a current backup, and none from before. */
    private static World created(World world, String etcd, int hoursAgo, String form) {
        World after = StateStore.withoutBackups(world, StateStore.ETCD_VERSION);
        for (String each : List.of("main", "events", "cilium")) {
            after = backedUp(after, each, 0);
        }
        String key = Worlds.CLUSTER + "/backups/etcd/" + etcd + "/control/etcd-cluster-created";
        String text = form.formatted(ago(hoursAgo).getEpochSecond());
        World.StoredObject file = new World.StoredObject("my-kops-state", key, text, ago(hoursAgo));
        return after.withoutObjects(file.url()).plus(file);
    }

    private static World backedUp(World world, String etcd, int hoursAgo) {
        return world.plus(
                StateStore.backup(Worlds.CLUSTER, etcd, 3, ago(hoursAgo))
                        .toArray(World.StoredObject[]::new));
    }

    private static World cilium(World world, UnaryOperator<World.Volume> edit) {
        return world.withVolumes(volume ->
                volume.tags().containsKey("k8s.io/etcd/cilium") ? edit.apply(volume) : volume);
    }

    private static World newCilium(int hoursAgo) {
        return cilium(WITH_CILIUM, v -> v.id(Worlds.id("vol", v.id())).createdAt(ago(hoursAgo)));
    }

    private static World byDlm(World world) {
        return world.withSnapshots(each ->
                each.tags(world.volume(each.volumeId()).tags())
                        .tag("aws:dlm:lifecycle-policy-id", "any"));
    }

    private static boolean isReset(World world) {
        try (Cloud cloud = start(world)) {
            Harness.Ran ran = run(cloud, "verify-snapshots" + STORE);
            assertEquals(ran.errors().contains("CLUSTER_RESET"), ran.code() == 20, ran.shown());
            return ran.code() == 20;
        }
    }

    @ParameterizedTest
    @CsvSource({"main, 719, true", "main, 721, false", "cilium, 2, true", "events, 2, false"})
    void it_fails_the_check_for_thirty_days(String etcd, int hours, boolean isReset) {
        World world = created(WITH_CILIUM, etcd, hours, NUMBER);
        world = world.plus(sets(world, 0, hours + 1));
        assertEquals(isReset, isReset(world));
        assertEquals(isReset, isReset(byDlm(world)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    {"timestamp":"%d000000000"}  | true
                    {"timestamp":%d000000000000} | false
                    {"timestamp":1}              | false
                    written by hand              | false
                    """)
    void only_a_time_in_the_file_counts(String form, boolean isReset) {
        World world = created(WITH_CILIUM, "main", 2, form);
        assertEquals(isReset, isReset(world.plus(sets(world, 0, 3))));
    }

    @Test
    void the_confirmation_in_the_hint_makes_the_check_pass() {
        World world = created(WITH_CILIUM, "main", 2, NUMBER);
        try (Cloud cloud = start(world.plus(sets(world, 1, 3)))) {
            Harness.Ran failed = run(cloud, "verify-snapshots" + STORE).mustEnd("stale", 20);
            assertTrue(failed.next().getFirst().contains("--protect h3"), failed.shown());

            String hints = String.join("\n", failed.texts("problems", "hint"));
            run(cloud, hints.replaceFirst("(?s).*data that you want: ([^\n]*).*", "$1"));

            run(cloud, "verify-snapshots" + STORE).mustEnd("fresh", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void an_added_etcd_cluster_had_no_data_unless_a_backup_shows_it(boolean hasBackup) {
        World waiting = cilium(newCilium(200), World.Volume::detached);
        World world = created(waiting, "cilium", 2, NUMBER);
        world = world.plus(sets(waiting, 3, 4, 100)).plus(sets(newCilium(200), 0));
        world = hasBackup ? backedUp(world, "cilium", 5) : world;
        for (World each : List.of(world, byDlm(world))) {
            try (Cloud cloud = start(each)) {
                Harness.Ran ran = run(cloud, "verify-snapshots" + STORE);
                assertEquals(hasBackup, ran.errors().contains("CLUSTER_RESET"), ran.shown());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"10, false", "90, true"})
    void without_backups_it_had_data_if_nodes_held_its_volumes_long_before(
            int minutes, boolean isReset) {
        Instant launchedAt = ago(2).minus(Duration.ofMinutes(minutes));
        World world =
                created(newCilium(200), "cilium", 2, NUMBER)
                        .withInstances(node ->
                                new World.Instance(
                                        node.id(),
                                        node.zone(),
                                        node.state(),
                                        node.rootDevice(),
                                        node.tags(),
                                        launchedAt));
        assertEquals(isReset, isReset(byDlm(world.plus(sets(world, 0, 3, 100)))));
    }

    @Test
    void a_recreation_may_be_confirmed_before_etcd_manager_forms_the_cluster() {
        World world = created(newCilium(3), "cilium", 2, NUMBER);
        world = backedUp(world, "cilium", 5).plus(sets(WITH_CILIUM, 5)).plus(sets(world, 0));
        assertTrue(isReset(world));

        World.Snapshot[] confirmation =
                Worlds.set("data-confirmed-1", world, ago(3).plusSeconds(60));
        assertFalse(isReset(world.plus(confirmation)));
    }

    @ParameterizedTest
    @CsvSource({"h5, false", "h3, true"})
    void restored_volumes_end_it_if_their_snapshots_are_from_before(String set, boolean isReset) {
        World restored =
                cilium(
                        WITH_CILIUM,
                        v ->
                                v.id(Worlds.id("vol", v.id()))
                                        .createdAt(ago(2))
                                        .fromSnapshot(Worlds.id("snap", set + "/" + v.id())));
        World world = backedUp(created(restored, "cilium", 4, NUMBER), "cilium", 5);
        try (Cloud cloud = start(world.plus(sets(WITH_CILIUM, 3, 5)).plus(sets(restored, 0)))) {
            Harness.Ran ran = run(cloud, "verify-snapshots" + STORE);
            assertEquals(isReset, ran.errors().contains("CLUSTER_RESET"), ran.shown());
        }
    }

    @ParameterizedTest
    @CsvSource({"719, h100 h1001", "721, h100 h1000 h1001"})
    void the_last_set_from_before_stays_for_thirty_days(int hours, String deleted) {
        World world = created(WITH_CILIUM, "main", hours, NUMBER);
        try (Cloud cloud = start(world.plus(sets(world, 0, 1, 100, 1000, 1001)))) {
            assertEquals(deleted, prune(cloud, "--keep-last 2" + STORE));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ListObjectsV2", "GetObject"})
    void an_unreadable_state_store_does_not_cost_the_last_set_from_before(String call) {
        World world = created(WITH_CILIUM, "main", 50, NUMBER);
        try (Cloud cloud = start(world.plus(sets(world, 0, 1, 2, 100, 719, 730, 731)))) {
            cloud.fault(Fault.next(99, call, Fault.Kind.DENIED));
            assertEquals("h731", prune(cloud, "--keep-last 2" + STORE));
        }
    }

    @Test
    void neither_does_a_file_that_is_missing_again() {
        String file = StateStore.backups(Worlds.CLUSTER, "main") + "/control/etcd-cluster-created";
        World world = created(WITH_CILIUM, "main", 50, NUMBER).withoutObjects(file);
        try (Cloud cloud = start(world.plus(sets(world, 0, 1, 2, 100, 730, 731)))) {
            assertEquals("h731", prune(cloud, "--keep-last 2" + STORE));
        }
    }

    @Test
    void a_second_reset_does_not_cost_the_sets_from_before_the_first() {
        World world = created(WITH_CILIUM, "main", 5, NUMBER);
        try (Cloud cloud = start(world.plus(sets(world, 0, 1, 2, 6, 100)))) {
            assertEquals("h2", prune(cloud, "--keep-last 2" + STORE));
        }
    }
}
