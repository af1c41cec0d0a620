package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Retention in a backup region, which has copies of snapshot sets and no cluster. */
class CopyRetentionTest {
    private static final String C = Worlds.CLUSTER;
    private static final World THREE = Worlds.named("three-masters");

    /** A region with one copied set for each age in hours, named h1, h2 and so on. */
    static World backupRegion(int... hours) {
        World world = World.empty("backups", "copies only", Worlds.REGION);
        for (int age : hours) {
            for (World.Snapshot snapshot : set(age)) {
                world =
                        world.plus(
                                snapshot.volumeId("vol-ffffffff")
                                        .tag("etcd-ops/copy-of", "eu-west-1/" + snapshot.id())
                                        .tag("etcd-ops/source-start-at", "" + snapshot.startAt()));
            }
        }
        return world;
    }

    static World.Snapshot[] set(int hours) {
        return Worlds.set("h" + hours, THREE, Instant.now().minus(Duration.ofHours(hours)));
    }

    private static Harness.Ran prune(Cloud cloud, String... words) {
        return Harness.in(cloud).prune(RestoreFixture.with(new String[] {"--cluster", C}, words));
    }

    private static Set<String> left(Cloud cloud) {
        return cloud.snapshots().stream()
                .map(snapshot -> snapshot.tags().get("etcd-ops/set"))
                .collect(Collectors.toSet());
    }

    private static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick());
    }

    @Test
    void the_policy_applies_to_copies() {
        try (Cloud cloud = start(backupRegion(1, 2, 3, 4, 5))) {
            Harness.Ran plan = prune(cloud, "--keep-last", "3").mustEnd("planned", 0);
            assertEquals(List.of(), plan.errors());
            assertEquals(List.of(), plan.warnings());
            prune(cloud, "--keep-last", "3", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h1", "h2", "h3"), left(cloud));
        }
    }

    @Test
    void the_newest_two_complete_copies_are_always_kept() {
        World world = backupRegion(1, 2, 3, 4);
        for (World.Snapshot snapshot : set(1)) {
            if (snapshot.tags().get("etcd-ops/etcd").equals("events")) {
                world = world.withoutSnapshot(snapshot.id());
            }
        }
        try (Cloud cloud = start(world)) {
            prune(cloud, "--keep-last", "1", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h1", "h2", "h3"), left(cloud));
        }
    }

    @Test
    void nothing_is_deleted_once_copies_stop_arriving() {
        try (Cloud cloud = start(backupRegion(30, 31, 32))) {
            Harness.Ran ran = prune(cloud, "--keep-last", "2", "--yes").mustEnd("refused", 20);
            assertEquals(Set.of("STALE_SET"), Set.copyOf(ran.errors()));
            assertEquals(3, left(cloud).size());
            prune(cloud, "--keep-last", "2", "--max-age", "2d", "--yes").mustEnd("done", 0);
        }
    }

    @Test
    void a_set_that_was_taken_in_this_region_is_kept() {
        try (Cloud cloud = start(backupRegion(1, 2, 3).plus(set(4)))) {
            prune(cloud, "--keep-last", "2", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h1", "h2", "h4"), left(cloud));
        }
    }

    @Test
    void nothing_is_deleted_while_a_restore_is_under_way() {
        World.Volume staged =
                THREE.volume(TruthTable.vol("main", "a"))
                        .detached()
                        .tags(Map.of("etcd-ops/cluster", C, "etcd-ops/state", "inert"));
        try (Cloud cloud = start(backupRegion(1, 2, 3).plus(staged))) {
            Harness.Ran ran = prune(cloud, "--keep-last", "2", "--yes").mustEnd("refused", 20);
            assertTrue(ran.errors().contains("QUORUM_IN_DOUBT"), ran.shown());
            assertEquals(3, left(cloud).size());
        }
    }

    @Test
    void after_a_failover_only_copies_deletes_none_of_the_cluster_s_sets() {
        World moved = THREE.plus(backupRegion(5, 6, 7)).plus(set(1)).plus(set(2)).plus(set(3));
        try (Cloud cloud = start(moved)) {
            Harness.Ran ran = prune(cloud, "--keep-daily", "1", "--only-copies", "--yes");
            assertTrue(ran.mustEnd("refused", 20).out().contains("remove the old"), ran.shown());
            assertEquals(6, left(cloud).size());
        }
    }

    @Test
    void only_copies_keeps_the_sets_of_a_cluster_that_has_left_again() {
        try (Cloud cloud = start(backupRegion(4, 5, 6).plus(set(1)).plus(set(2)).plus(set(3)))) {
            prune(cloud, "--keep-last", "2", "--only-copies", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h1", "h2", "h3", "h4", "h5"), left(cloud));
        }
    }

    @Test
    void copies_of_a_cluster_that_was_left_behind_do_not_displace_the_sets_of_the_live_one() {
        World moved = THREE.plus(backupRegion(1, 2, 9)).plus(set(3)).plus(set(4)).plus(set(5));
        try (Cloud cloud = start(moved)) {
            prune(cloud, "--keep-last", "2", "--yes").mustEnd("done", 0);
            assertEquals(Set.of("h1", "h2", "h3", "h4"), left(cloud));
        }
    }

    @Test
    void stale_copies_lead_to_a_new_copy_and_not_to_deletion() {
        try (Cloud cloud = start(backupRegion(30, 31))) {
            Harness.Ran ran = Harness.in(cloud).verifySnapshots("--cluster", C);
            ran.mustEnd("stale", 20);
            assertFalse(ran.shown().contains("--deleted-cluster"), ran.shown());
            String copy = " --to-region eu-central-1 --region eu-west-1";
            assertTrue(ran.next().get(0).contains("copy-snapshots --cluster " + C + copy));
        }
    }
}
