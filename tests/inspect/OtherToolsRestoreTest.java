package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import disk.Disks;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The restore test on the snapshots of Data Lifecycle Manager, under its own IAM policy. */
@SuppressWarnings("try")
@Tag("slow")
class OtherToolsRestoreTest {
    private static final String POLICY_ID = "aws:dlm:lifecycle-policy-id";
    private static final String[] TEST = {"--cluster", Worlds.CLUSTER, "--etcd", "main", "--start"};
    private static final World CLUSTER = Worlds.named("three-masters");

    @TempDir private Path folder;

    @Test
    void it_passes_and_needs_wider_permissions_only_without_tags_and_sets_of_ours()
            throws Exception {
        World.Snapshot[] ours = Worlds.set("s1", CLUSTER, Instant.now().minusSeconds(7200));
        World tagged = CLUSTER;
        Map<String, String> served = new HashMap<>();
        try (EtcdImages images =
                new EtcdImages(folder, InspectImagesTest.etcds().get(0), "a", "b", "c")) {
            images.write("a", 100);
            for (String member : List.of("a", "b", "c")) {
                World.Volume volume =
                        CLUSTER.volume(Worlds.volumeId(Worlds.CLUSTER, "main", member));
                String id = Worlds.id("snap", member);
                tagged =
                        tagged.plus(
                                World.Snapshot.of(id, volume, Instant.now().minusSeconds(600))
                                        .tag(POLICY_ID, "any"));
                images.image(member, member);
                served.put(id, "snap-" + member);
                for (World.Snapshot own : ours) {
                    if (own.volumeId().equals(volume.id())) {
                        served.put(own.id(), "snap-" + member);
                    }
                }
            }
            images.killAll();
            Disks disks = images.served(served);
            World untagged = tagged.withSnapshots(each -> each.tags(Map.of(POLICY_ID, "any")));

            mustPass("data_lifecycle_manager", test(tagged.plus(ours), disks, true));
            Harness.Ran alone = test(untagged, disks, false).mustEnd("stale", 20);
            assertEquals(List.of("SNAPSHOTS_UNTAGGED"), alone.errors(), alone.shown());
            assertRestored("data_lifecycle_manager", alone);
            mustPass("snapshot_all", test(untagged.plus(ours), disks, true));
            Harness.Ran denied = test(untagged, disks, true).mustEnd("unknown", 22);
            assertTrue(denied.errors().contains("SNAPSHOTS_UNTAGGED"), denied.shown());
        }
    }

    private Harness.Ran test(World world, Disks disks, boolean hasOnlyItsPolicy) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick().disks(disks))) {
            Map<String, String> env =
                    Map.of("PATH", System.getenv("PATH"), "TMPDIR", folder.toString());
            Harness tool = new Harness(cloud.endpoint()).with(env);
            if (hasOnlyItsPolicy) {
                cloud.policy(tool.verifySnapshots(RestoreFixture.with(TEST, "--iam-policy")).out());
            }
            return tool.verifySnapshots(TEST);
        }
    }

    private static void mustPass(String tool, Harness.Ran ran) {
        assertRestored(tool, ran.mustEnd("fresh", 0));
    }

    private static void assertRestored(String tool, Harness.Ran ran) {
        assertEquals(tool, ran.json().at("/freshness/0/taken_by/0").asString());
        assertEquals(ran.texts("freshness", "set"), ran.texts("proofs", "set"));
        assertEquals(List.of("proved"), ran.texts("proofs", "verdict"));
        assertEquals(List.of("100"), ran.texts("proofs", "keys"));
    }
}
