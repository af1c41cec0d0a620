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

import tools.jackson.databind.JsonNode;

import java.time.Instant;

/** Two volumes of main were lost, and `kops update` has made empty ones in their place. */
class MaybeEmptySetsTest {
    private static final String C = Worlds.CLUSTER;

    private static World madeAnew() {
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        for (String member : new String[] {"b", "c"}) {
            String id = TruthTable.vol("main", member);
            World.Volume lost = world.volume(id);
            World.Volume made = lost.id(Worlds.id("vol", "new/" + member)).createdAt(Instant.now());
            world = world.without(id).plus(made);
        }
        return world;
    }

    @Test
    void a_set_of_empty_volumes_is_no_way_back() {
        try (Cloud cloud = Cloud.start(madeAnew(), RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            JsonNode taken = harness.snapshotAll("--cluster", C, "--set", "s2").json().get("sets");
            assertEquals("incomplete", taken.get(0).get("verdict").asString(), taken.toString());
            assertEquals("restorable", taken.get(1).get("verdict").asString(), taken.toString());

            Harness.Ran judged = harness.verifySnapshots("--cluster", C, "--max-age", "7000d");
            JsonNode fresh = judged.json().get("freshness");
            assertEquals("s1", fresh.get(0).get("set").asString(), judged.shown());
            assertEquals("s2", fresh.get(1).get("set").asString(), judged.shown());
        }
    }

    /** While a restore is half done, kops would make empty volumes beside the restored ones. */
    @Test
    void nobody_is_sent_to_kops_while_no_quorum_serves() {
        World half = RestoreFixture.nodesGone(Worlds.named("one-volume-gone"));
        try (Cloud cloud = Cloud.start(half, RestoreFixture.quick())) {
            Harness.Ran judged = Harness.in(cloud).verifySnapshots("--cluster", C);
            assertTrue(judged.next().getFirst().contains("verify-quorum-volumes"), judged.shown());
            assertFalse(judged.out().contains("update the cluster spec"), judged.shown());
        }
    }
}
