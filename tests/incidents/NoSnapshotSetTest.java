package incidents;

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

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The quorum is lost, and snapshot-all has never run. */
class NoSnapshotSetTest {
    private static final World WHOLE = Worlds.named("three-masters");
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final String PAGE = "# Read runbooks/";

    private static World without(World world, String etcd, List<String> members) {
        for (String member : members) {
            world = world.without(TruthTable.vol(etcd, member));
        }
        return world;
    }

    /** Another tool's snapshot, with the volume's tags. */
    private static World.Snapshot snapshot(String etcd, String member) {
        World.Volume volume = WHOLE.volume(TruthTable.vol(etcd, member));
        String id = Worlds.id("snap", volume.id());
        return World.Snapshot.of(id, volume, Instant.now().minusSeconds(1800)).tags(volume.tags());
    }

    private static World.Snapshot withOnlyName(World.Snapshot snapshot) {
        return snapshot.tags(Map.of("Name", snapshot.tags().get("Name")));
    }

    private static Harness.Ran verify(World world) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            harness.snapshotAll("--cluster", Worlds.CLUSTER);
            return harness.verify("--cluster", Worlds.CLUSTER).mustEnd("lost", 20);
        }
    }

    private static String lastStep(World world) {
        List<String> way = verify(world).texts("way", "line");
        return way.get(way.size() - 1);
    }

    @Test
    void a_surviving_volume_leads_to_the_export() {
        World lost = without(WHOLE, "main", List.of("b", "c"));
        for (World world : List.of(lost, RestoreFixture.nodesGone(lost))) {
            String last = lastStep(world);
            assertTrue(
                    last.startsWith(PAGE + "restore-s3-backup.md, Export a surviving volume: "),
                    last);
            assertTrue(last.contains(TruthTable.vol("main", "a")), last);
            assertTrue(last.contains("--export"), last);
        }
    }

    @Test
    void restore_volume_leads_to_the_export_too() {
        try (RestoreFixture account =
                RestoreFixture.start(without(WHOLE, "main", List.of("b", "c")))) {
            Harness.Ran ran = account.restore().mustEnd("refused", 20);
            assertTrue(
                    ran.next()
                            .toString()
                            .contains("restore-s3-backup.md, Export a surviving volume"),
                    ran.shown());
        }
    }

    @Test
    void a_failed_volume_is_no_survivor() {
        World world =
                RestoreFixture.nodesGone(without(WHOLE, "main", List.of("b", "c")))
                        .withVolume(TruthTable.vol("main", "a"), volume -> volume.state("error"));
        String last = lastStep(world);
        assertTrue(last.startsWith(PAGE + "restore-s3-backup.md, Procedure: "), last);
    }

    @Test
    void snapshots_of_too_few_members_are_named_with_their_runbook() {
        World.Snapshot newest = snapshot("main", "a");
        World.Volume volume = WHOLE.volume(newest.volumeId());
        World.Snapshot older =
                World.Snapshot.of(Worlds.id("snap", "older"), volume, Instant.EPOCH)
                        .tags(volume.tags());
        List<String> next = verify(without(WHOLE, "main", MEMBERS).plus(newest, older)).next();
        String section = "restore-troubleshooting.md, Only snapshots from another tool exist";
        assertTrue(next.get(0).startsWith(PAGE + section), next.get(0));
        assertTrue(next.get(0).contains(newest.id()), next.get(0));

        assertFalse(next.toString().contains(older.id()), next::toString);
    }

    @Test
    void snapshots_without_a_zone_can_be_restored_after_the_advised_tagging() {
        World world = RestoreFixture.nodesGone(WHOLE);
        world = without(without(world, "main", MEMBERS), "events", MEMBERS);
        for (String member : MEMBERS) {
            world = world.plus(snapshot("main", member));
        }
        String first = verify(world).next().get(0);
        assertTrue(first.contains("etcd-ops/zone"), first);

        for (String member : MEMBERS) {
            World.Snapshot snapshot = snapshot("main", member);
            assertTrue(first.contains(snapshot.id()), first);
            world = world.withoutSnapshot(snapshot.id());
            world = world.plus(snapshot.tag("etcd-ops/zone", Worlds.REGION + member));
        }
        String then = verify(world).next().get(0);
        assertTrue(then.matches(".*restore main from snapshot set snap-.*"), then);
    }

    @Test
    void a_snapshot_with_only_a_name_proves_that_events_is_lost() {
        World.Snapshot snapshot = withOnlyName(snapshot("events", "a"));
        Harness.Ran ran = verify(without(WHOLE, "events", MEMBERS).plus(snapshot));
        assertEquals(List.of("healthy", "lost"), ran.texts("etcd_clusters", "verdict"));
        assertTrue(ran.next().toString().contains(snapshot.id()), ran.shown());
    }

    @Test
    void a_third_etcd_cluster_does_not_hide_the_loss_of_events() {
        // The first query for a healthy cluster returns only one page of snapshots.
        World world = without(WHOLE, "events", MEMBERS);
        for (int n = 0; n < 150; n++) {
            world = world.plus(snapshot("main", "a").id("snap-%017x".formatted(n)));
        }
        world = world.plus(snapshot("events", "a").id("snap-0ffffffffffffffff"));
        for (String member : MEMBERS) {
            world =
                    world.plus(
                            WHOLE.volume(TruthTable.vol("events", member))
                                    .id(TruthTable.vol("cilium", member))
                                    .untag("k8s.io/etcd/events")
                                    .tag("k8s.io/etcd/cilium", member + "/a,b,c")
                                    .tag("Name", member + ".etcd-cilium." + Worlds.CLUSTER));
        }
        assertEquals("lost", verify(world).etcd("events").get("verdict").asString());
    }
}
