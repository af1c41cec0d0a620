package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreProxy;
import support.TruthTable;

import java.io.IOException;
import java.time.Duration;
import java.util.Set;

/** Many schedules start in the same minute, and share the account's rate limits. */
class ThrottledRunsTest {
    private static final World THREE = SetHistory.TWO_ETCDS;
    private static final World FOUR_SETS = THREE.plus(SetHistory.sets(THREE, 1, 2, 3, 4));
    private static final String PRUNE = "prune-snapshots --yes --keep-last 2";

    private static Duration elapsed(Cloud cloud) {
        return Duration.between(SetHistory.NOW, cloud.clock().now());
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateTags", "DeleteSnapshot", "DescribeKey"})
    void pruning_outlasts_throttling(String action) {
        try (Cloud cloud = SetHistory.start(FOUR_SETS)) {
            cloud.fault(Fault.next(20, action, Fault.Kind.THROTTLED));

            Harness.Ran ran = SetHistory.run(cloud, PRUNE).mustEnd("done", 0);

            assertEquals(Set.of("h1", "h2"), SetHistory.names(cloud.snapshots()));
            assertFalse(ran.texts("problems", "code").contains("UNTOLD"), ran.shown());
        }
    }

    @Test
    void the_wait_for_one_set_does_not_keep_the_next_from_being_deleted() throws IOException {
        try (Cloud cloud = SetHistory.start(FOUR_SETS);
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> {})) {
            proxy.refuse(
                    "RequestLimitExceeded",
                    call -> call.equals("DeleteSnapshot") && elapsed(cloud).toMinutes() < 2);

            Harness.in(cloud)
                    .through(proxy.endpoint())
                    .paste(PRUNE + " --timeout 3m --cluster " + Worlds.CLUSTER)
                    .mustEnd("done", 0);
        }
    }

    @Test
    void pruning_gives_up_at_the_timeout() {
        try (Cloud cloud = SetHistory.start(FOUR_SETS)) {
            cloud.fault(Fault.next(10_000, "DeleteSnapshot", Fault.Kind.THROTTLED));

            SetHistory.run(cloud, PRUNE + " --timeout 2m").mustEnd("partial", 21);

            assertEquals(2, elapsed(cloud).toMinutes());
        }
    }

    @Test
    void a_set_is_checked_again_after_a_long_wait_to_mark_it() throws IOException {
        World lost =
                FOUR_SETS.without(TruthTable.vol("main", "b")).without(TruthTable.vol("main", "c"));
        try (Cloud cloud = SetHistory.start(FOUR_SETS);
                RestoreProxy proxy = new RestoreProxy(cloud.endpoint(), call -> {})) {
            proxy.refuse(
                    "RequestLimitExceeded",
                    call -> {
                        if (call.equals("CreateTags")) {
                            cloud.replaceResources(lost);
                        }
                        return call.equals("CreateTags") && elapsed(cloud).toMinutes() < 2;
                    });

            Harness.in(cloud)
                    .through(proxy.endpoint())
                    .paste(PRUNE + " --cluster " + Worlds.CLUSTER)
                    .mustEnd("refused", 20);

            assertEquals(24, cloud.snapshots().size());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"CreateSnapshots", "CreateTags"})
    void snapshot_all_outlasts_throttling(String action) {
        try (Cloud cloud = SetHistory.start(THREE)) {
            cloud.fault(Fault.next(30, action, Fault.Kind.THROTTLED));

            SetHistory.run(cloud, "snapshot-all").mustEnd("done", 0);

            assertEquals(6, cloud.snapshots().size());
        }
    }

    /** The SDK really sleeps between its own attempts at a read. */
    @Tag("slow")
    @Test
    void pruning_outlasts_throttled_reads() {
        try (Cloud cloud = SetHistory.start(FOUR_SETS)) {
            cloud.fault(Fault.next(15, "DescribeVolumes", Fault.Kind.THROTTLED));

            SetHistory.run(cloud, PRUNE).mustEnd("done", 0);
        }
    }
}
