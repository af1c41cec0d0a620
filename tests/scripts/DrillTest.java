package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Stream;

/** A restore drill has left volumes in the backup region, while the cluster runs elsewhere. */
class DrillTest {
    private static final World THREE = SetHistory.TWO_ETCDS;
    private static final String PRUNE = "prune-snapshots --keep-last 2 --max-age 36h --yes ";
    private static final String VERIFY = "verify-snapshots --max-age 36h";

    private static World.Snapshot[] copies(Integer... hours) {
        return Stream.of(SetHistory.copies(SetHistory.sets(THREE, hours)))
                .map(copy -> copy.volumeId("vol-ffffffff"))
                .toArray(World.Snapshot[]::new);
    }

    private static Cloud afterDrill(String options) {
        World region = World.empty("backups", "copies only", Worlds.REGION);
        Cloud cloud = SetHistory.start(region.plus(copies(1, 25, 49, 73)));
        Harness.Ran plan = SetHistory.run(cloud, "restore-volume --set h1 " + options);
        Harness.Ran ran = SetHistory.run(cloud, plan.mustEnd("planned", 0).next().get(0));
        assertEquals(0, ran.code(), ran.shown());
        return cloud;
    }

    @ParameterizedTest
    @CsvSource({
        "--stage quorum, --only-copies",
        "--stage quorum, ''",
        "--etcd main, --only-copies",
        "--etcd main, ''"
    })
    void pruning_waits_for_a_later_copy_and_then_continues(String restore, String options) {
        try (Cloud cloud = afterDrill(restore)) {
            int volumes = cloud.volumes().size();

            // Until then, this may be a real failover, which may need any copy.
            SetHistory.run(cloud, PRUNE + options).mustEnd("unchanged", 0);
            SetHistory.run(cloud, VERIFY).mustEnd("fresh", 0);

            cloud.clock().advance(Duration.ofHours(24));
            Stream.of(copies(-23)).forEach(cloud::put);

            Harness.Ran pruned = SetHistory.run(cloud, PRUNE + options).mustEnd("done", 0);
            assertEquals(Set.of("h-23", "h1"), SetHistory.names(cloud.snapshots()));
            assertEquals(volumes, cloud.volumes().size());
            assertFalse(pruned.out().contains("schedule"), pruned.shown());
            Harness.Ran checked = SetHistory.run(cloud, VERIFY).mustEnd("fresh", 0);
            assertTrue(checked.next().isEmpty() && checked.warnings().isEmpty(), checked.shown());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--only-copies", ""})
    void stale_copies_lead_to_a_new_copy_and_not_to_snapshots_of_the_drill(String options) {
        try (Cloud cloud = afterDrill("--stage quorum")) {
            cloud.clock().advance(Duration.ofHours(48));

            Harness.Ran pruned = SetHistory.run(cloud, PRUNE + options).mustEnd("refused", 20);
            Harness.Ran checked = SetHistory.run(cloud, VERIFY).mustEnd("stale", 20);

            assertEquals(Set.of("STALE_SET"), Set.copyOf(pruned.errors()));
            assertEquals(1, checked.next().size(), checked.shown());
            assertTrue(checked.next().get(0).contains("copy-snapshots"), checked.shown());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--only-copies", ""})
    void a_cluster_that_has_failed_over_and_lost_its_nodes_is_no_drill(String options) {
        World world = THREE.withVolumes(volume -> volume.detached().createdAt(SetHistory.ago(30)));
        for (World.Instance node : THREE.instances()) {
            world = world.withoutInstance(node.id());
        }
        // The old region's schedule has gone on copying.
        world = world.plus(SetHistory.sets(THREE, 28, 29)).plus(copies(1, 25, 49, 73));
        try (Cloud cloud = SetHistory.start(world)) {
            Harness.Ran ran = SetHistory.run(cloud, PRUNE + options).mustEnd("refused", 20);

            assertTrue(ran.errors().contains("QUORUM_IN_DOUBT"), ran.shown());
        }
    }

    @Test
    void while_nodes_run_the_refusal_tells_a_drill_from_a_failover() {
        try (Cloud cloud = SetHistory.start(THREE.plus(copies(1, 25, 49)))) {
            Harness.Ran ran = SetHistory.run(cloud, PRUNE + "--only-copies").mustEnd("refused", 20);

            assertTrue(ran.out().contains("After a drill, keep the schedule"), ran.shown());
        }
    }
}
