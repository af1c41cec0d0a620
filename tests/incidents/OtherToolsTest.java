package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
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

/**
 * Another tool took snapshots of the same volumes after the newest set, and wrote nothing down. All
 * volumes are gone, so what was written in between is only there.
 */
class OtherToolsTest {
    private static final Instant LATER = Instant.now().minusSeconds(1800);
    private static final Map<String, String> MARK =
            Map.of("aws:dlm:lifecycle-policy-id", "policy-0123456789abcdef0");

    private static World world(String... members) {
        World whole = Worlds.named("three-masters");
        World saved = whole.plus(Worlds.set("s1", whole, LATER.minusSeconds(86400)));
        for (String member : members) {
            World.Volume volume = whole.volume(TruthTable.vol("main", member));
            String id = "snap-0da" + member + "0000000000000";
            saved = saved.plus(World.Snapshot.of(id, volume, LATER).tags(MARK));
        }
        for (String member : List.of("a", "b", "c")) {
            saved = saved.without(TruthTable.vol("main", member));
        }
        return RestoreFixture.nodesGone(saved);
    }

    @Test
    void the_next_step_restores_what_another_tool_saved_since_the_newest_set() {
        try (Cloud cloud = Cloud.start(world("a", "b", "c"), RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            Harness.Ran judged = harness.verify("--cluster", Worlds.CLUSTER);
            judged.mustEnd("lost", 20);
            String next = judged.next().toString();
            assertTrue(next.contains("snapshot set snap-0da"), judged.shown());

            String set = next.replaceAll("(?s).*snapshot set (snap-\\w+).*", "$1");
            harness.restoreVolume("--cluster", Worlds.CLUSTER, "--set", set, "--yes")
                    .mustEnd("done", 0);
            long made =
                    cloud.volumes().stream()
                            .filter(volume -> volume.snapshotId().startsWith("snap-0da"))
                            .count();
            assertEquals(2, made, "a quorum comes first");
        }
    }
}
