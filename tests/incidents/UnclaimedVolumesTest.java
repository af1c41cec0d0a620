package incidents;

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
import java.util.Map;

/**
 * Somebody deleted every tag of two volumes of main, and no node holds them. They have the newest
 * data, and only the snapshots that were taken of them say whose they are.
 */
class UnclaimedVolumesTest {
    private static final World LOST = lost();

    private static World lost() {
        World lost =
                RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("three-masters")));
        for (String member : new String[] {"b", "c"}) {
            lost = lost.withVolume(TruthTable.vol("main", member), v -> v.tags(Map.of()));
        }
        return lost;
    }

    @Test
    void the_next_step_gives_them_their_tags_back() {
        leadsHome(LOST);
    }

    /** EC2 is asked for a hundred snapshots only, as long as nothing is missing. */
    @Test
    void they_are_known_again_among_the_snapshots_of_months() {
        World busy = LOST;
        World.Volume other = Worlds.named("three-masters").volume(TruthTable.vol("main", "a"));
        for (int n = 0; n < 150; n++) {
            Instant at = Instant.now().minusSeconds(3600L * n);
            busy =
                    busy.plus(
                            World.Snapshot.of("snap-" + n, other, at)
                                    .tags(Map.of("etcd-backup", "")));
        }
        leadsHome(busy);
    }

    private static void leadsHome(World world) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            Harness.Ran judged = harness.verify("--cluster", Worlds.CLUSTER);
            judged.mustEnd("lost", 20);
            assertFalse(judged.next().toString().contains("restore-volume"), judged.shown());
            assertTrue(judged.next().toString().contains("fix-tags"), judged.shown());
            harness.fixTags("--cluster", Worlds.CLUSTER, "--yes").mustEnd("done", 0);
            harness.verify("--cluster", Worlds.CLUSTER).mustEnd("healthy", 0);
        }
    }
}
