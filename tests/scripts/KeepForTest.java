package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** A snapshot set that an operator takes with --keep-for survives pruning. */
class KeepForTest {
    private static final String TAG = "etcd-ops/keep-until";
    private static final World THREE = Worlds.named("three-masters");

    private static Harness tool(Cloud cloud) {
        return Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", Worlds.CLUSTER));
    }

    private static Set<String> values(Cloud cloud, String tag) {
        return cloud.snapshots().stream()
                .map(s -> s.tags().getOrDefault(tag, "none"))
                .collect(Collectors.toSet());
    }

    private static boolean survivesPruning(Cloud cloud, Duration after) {
        cloud.clock().advance(after);
        tool(cloud).snapshotAll().mustEnd("done", 0);
        tool(cloud).snapshotAll().mustEnd("done", 0);
        assertEquals(0, tool(cloud).prune("--keep-last", "1", "--yes").code());
        return values(cloud, "etcd-ops/set").contains("safety");
    }

    @Test
    void a_set_is_protected_until_it_expires_and_needs_no_new_permission() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            cloud.policy(tool(cloud).snapshotAll("--iam-policy").out());
            tool(cloud).snapshotAll("--set", "safety", "--keep-for", "7d").mustEnd("done", 0);
            cloud.policy("");
            assertTrue(survivesPruning(cloud, Duration.ofDays(7).minusHours(1)));
            assertFalse(survivesPruning(cloud, Duration.ofHours(2)));
        }
    }

    @Test
    void a_rerun_extends_the_protection_but_never_shortens_it() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            tool(cloud).snapshotAll("--set", "safety", "--keep-for", "2d");
            tool(cloud).snapshotAll("--set", "safety", "--keep-for", "9d").mustEnd("done", 0);
            tool(cloud).snapshotAll("--set", "safety", "--keep-for", "1d").mustEnd("unchanged", 0);
            assertTrue(survivesPruning(cloud, Duration.ofDays(8)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "next week", "2999-01-01T00:00:00+01:00"})
    void one_unexpired_or_unreadable_tag_protects_the_set_even_of_a_deleted_cluster(String value) {
        World.Snapshot[] set = Worlds.set("safety", THREE, Instant.now().minusSeconds(3600));
        set[0] = set[0].tag(TAG, value);
        World gone = World.empty("gone", "", Worlds.REGION).plus(set);
        try (Cloud cloud = Cloud.start(gone, RestoreFixture.quick())) {
            tool(cloud).prune("--deleted-cluster").mustEnd("unchanged", 0);
        }
    }

    @Test
    void a_protection_that_cannot_be_written_is_not_a_success() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            tool(cloud).snapshotAll("--set", "safety");
            cloud.fault(Fault.next("CreateTags", Fault.Kind.DENIED));
            tool(cloud).snapshotAll("--set", "safety", "--keep-for", "7d").mustEnd("partial", 21);
        }
    }

    @Test
    void many_volume_tags_leave_room_for_the_protection_and_for_pruning() {
        World world = THREE;
        for (int n = 0; n < 40; n++) {
            String key = "label-" + n;
            world = world.withVolumes(volume -> volume.tag(key, "x"));
        }
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            tool(cloud)
                    .snapshotAll(
                            "--set", "safety", "--keep-for", "1h", "--state-store", StateStore.URL)
                    .mustEnd("done", 0);
            assertFalse(values(cloud, TAG).contains("none"));
            assertFalse(survivesPruning(cloud, Duration.ofHours(2)));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"0s", "36501d"})
    void a_duration_out_of_range_is_a_usage_error(String duration) {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            Harness.Ran ran = tool(cloud).snapshotAll("--keep-for", duration);
            assertEquals(2, ran.code());
            assertTrue(ran.err().contains("36500d"), ran.err());
        }
    }
}
