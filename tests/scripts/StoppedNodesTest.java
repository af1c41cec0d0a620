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

/** A morning on which the node of a restored member starts before the others. */
class StoppedNodesTest {
    @ParameterizedTest
    @CsvSource({"3, 20", "300, 0"})
    void the_start_order_matters_only_in_the_week_after_the_restore(int hoursAgo, int code) {
        World world =
                TWO_ETCDS.withVolume(
                        TruthTable.vol("main", "a"),
                        volume ->
                                volume.fromSnapshot(Worlds.id("snap", "pruned"))
                                        .createdAt(ago(hoursAgo)));
        world = world.plus(sets(world, 0, 1, hoursAgo - 1));
        for (String member : new String[] {"b", "c"}) {
            world =
                    world.withInstance(
                            Worlds.instanceId(Worlds.CLUSTER, member),
                            node -> node.state("stopped"));
        }
        try (Cloud cloud = start(world)) {
            Harness.Ran ran = run(cloud, "verify-snapshots");
            assertEquals(code, ran.code(), ran.shown());
        }
    }
}
