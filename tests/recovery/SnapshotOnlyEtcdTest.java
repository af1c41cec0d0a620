package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.World;
import practice.Worlds;

import support.Harness;

import java.util.Arrays;
import java.util.List;

/** A snapshot is tagged for cilium, of which the cluster has no volume. */
@Tag("ci")
class SnapshotOnlyEtcdTest extends ModelFixture {
    private static final World.Snapshot SNAPSHOT =
            Arrays.stream(
                            Worlds.set(
                                    "night-1",
                                    Worlds.named("cilium-and-leases"),
                                    ModelOutage.timeOf(5)))
                    .filter(each -> each.tags().get("etcd-ops/etcd").equals("cilium"))
                    .findFirst()
                    .orElseThrow();

    private void begin(String members, boolean hasSpec) {
        String faults = " set=OLDER backup=OLDER damage=DATABASE failure=read_only";
        outage =
                new ModelOutage(
                        Combination.parse(members + faults),
                        home,
                        world -> (hasSpec ? world : withoutSpec(world)).plus(SNAPSHOT));
    }

    private static World withoutSpec(World start) {
        World world = start;
        for (World.StoredObject file : start.objects()) {
            boolean isSpec = file.key().endsWith(".spec") || file.key().endsWith("/config");
            world = isSpec ? world.withoutObjects(file.url()) : world;
        }
        return world;
    }

    @ParameterizedTest
    @CsvSource({
        "FAILED, true, true",
        "FAILED, false, true",
        "FAILED, false, false",
        "CURRENT NO_VOLUME NO_VOLUME, true, false",
        "CURRENT NO_VOLUME NO_VOLUME, false, true"
    })
    void the_snapshot_is_mentioned_and_main_is_recovered(
            String members, boolean hasSpec, boolean isStoreNamed) {
        begin(members, hasSpec);
        if (!isStoreNamed) {
            outage.variables.remove("KOPS_STATE_STORE");
        }

        String plan = screen();

        assertTrue(plan.contains("--yes --plan"), "cilium has blocked the plan: " + plan);
        assertTrue(plan.contains(SNAPSHOT.id()), "the snapshot is not mentioned: " + plan);
        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
        assertTrue(!ran.warnings().contains("STEP_FAILED"), ran.shown());
    }

    @Test
    void an_etcd_cluster_with_a_manifest_on_a_node_is_not_left_out() {
        begin("FAILED", false);
        outage.nodes.hosts().get(0).reported.add("cilium.manifest=yes");

        assertIncludesCilium();
    }

    @Test
    void it_is_not_left_out_while_a_node_cannot_be_asked() {
        begin("FAILED CURRENT CURRENT", false);
        outage.nodes.hosts().get(1).isUnreachable = true;

        assertIncludesCilium();
    }

    @Test
    void it_is_not_left_out_while_the_state_store_cannot_be_read() {
        begin("FAILED", false);
        outage.variables.put("KOPS_STATE_STORE", "s3://no-such-bucket");

        assertIncludesCilium();
    }

    private void assertIncludesCilium() {
        assertEquals(
                List.of("main", "events", "cilium"),
                outage.recover().texts("etcd_clusters", "etcd"));
    }
}
