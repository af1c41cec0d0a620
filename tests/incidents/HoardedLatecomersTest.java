package incidents;

import static org.junit.jupiter.api.Assertions.assertFalse;

import cluster.DecisionsTest;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Instant;

/**
 * One node holds the volumes of all three members, and two members were added three days ago.
 * Nothing is to be restored.
 */
class HoardedLatecomersTest {
    @Test
    void no_restore_is_proposed_over_volumes_that_hold_the_data() throws Exception {
        World world =
                DecisionsTest.rows()
                        .filter(r -> r.name().equals("one node holds the volumes of all members"))
                        .findFirst()
                        .orElseThrow()
                        .world();
        for (String member : new String[] {"etcd-2", "etcd-3"}) {
            world =
                    world.withVolume(
                            Worlds.volumeId(Worlds.CLUSTER, "main", member),
                            v -> v.createdAt(Instant.now().minusSeconds(3 * 86_400)));
        }
        try (Cloud cloud = Cloud.start(world)) {
            Harness harness = Harness.in(cloud);
            harness.snapshotAll("--cluster", Worlds.CLUSTER, "--set", "night-1");
            String next =
                    harness.verify("--cluster", Worlds.CLUSTER).json().path("next").toString();
            assertFalse(next.contains("restore-volume"), next);
        }
    }
}
