package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;

import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.ago;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.TruthTable;

/** A morning on which the node of a restored member runs before the others. */
class StoppedNodesTest {
    @ParameterizedTest
    @CsvSource({"3, 24, 20", "300, 400, 20", "48, 24, 0", "300, 24, 0"})
    void the_start_order_matters_until_the_others_have_run_with_the_restored_member(
            int restoredHoursAgo, int startedHoursAgo, int code) {
        World world =
                TWO_ETCDS.withVolume(
                        TruthTable.vol("main", "a"),
                        volume ->
                                volume.fromSnapshot(Worlds.id("snap", "pruned"))
                                        .createdAt(ago(restoredHoursAgo)));
        world = world.plus(sets(world, 0, 1, restoredHoursAgo - 1));
        world = withNode(world, "a", "running", restoredHoursAgo);
        world = withNode(world, "b", "stopped", startedHoursAgo);
        world = withNode(world, "c", "stopped", startedHoursAgo);
        try (Cloud cloud = start(world)) {
            Harness.Ran ran = run(cloud, "verify-snapshots");
            assertEquals(code, ran.code(), ran.shown());
        }
    }

    private static World withNode(World world, String member, String state, int startedHoursAgo) {
        return world.withInstance(
                Worlds.instanceId(Worlds.CLUSTER, member),
                node ->
                        new World.Instance(
                                node.id(),
                                node.zone(),
                                state,
                                node.rootDevice(),
                                node.tags(),
                                ago(startedHoursAgo)));
    }
}
