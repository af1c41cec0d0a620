package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.util.List;
import java.util.Map;

/** What the commands print if a region has no volume of the cluster. */
class AllVolumesGoneTest {
    private static final String C = Worlds.CLUSTER;

    private final Cloud cloud = Cloud.start(world(), RestoreFixture.quick());
    private final Harness tool = Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", C));

    private static World world() {
        World world =
                RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("three-masters")));
        for (World.Snapshot snapshot : world.snapshots()) {
            world = world.without(snapshot.volumeId());
        }
        return world;
    }

    @AfterEach
    void close() {
        cloud.close();
    }

    @Test
    void the_plan_warns_and_the_restore_reports_no_error() {
        Harness.Ran plan = tool.restoreVolume("--set", "s1").mustEnd("planned", 0);
        assertTrue(plan.warnings().contains("CLUSTER_UNSEEN"), plan.shown());
        Harness.Ran ran = tool.restoreVolume("--set", "s1", "--yes", "--plan", plan.planId());
        assertFalse(ran.mustEnd("done", 0).errors().contains("CLUSTER_UNSEEN"), ran.shown());
        assertFalse(ran.out().contains("check the account"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "line"})
    void unknown_members_are_not_counted(String output) {
        String text = tool.verify("-o", output).out();
        assertFalse(text.contains("0/0") || text.contains("0 of 0"), text);
        assertTrue(text.contains("no usable volume"), text);
    }

    @Test
    void no_two_steps_read_alike() {
        List<String> steps = tool.verify().texts("way", "does");
        assertEquals(steps.stream().distinct().toList(), steps);
    }

    @Test
    void a_cluster_without_any_trace_is_searched_in_other_regions() {
        for (Harness.Ran ran :
                List.of(
                        tool.verify("--cluster", "other.tld"),
                        tool.snapshotAll("--cluster", "other.tld"))) {
            assertTrue(
                    ran.mustEnd("refused", 20).err().contains("Try: for region in"), ran.shown());
            assertTrue(ran.next().get(0).startsWith("for region in"), ran.shown());
        }
    }
}
