package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Hook;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;

import support.Harness;

import java.util.List;

/** What has begun does not hide the present state, and a failure leaves nothing stopped. */
@Tag("ci")
class PresentStateTest extends RebuildFixture {
    @Test
    void an_interrupted_compaction_does_not_hide_a_lost_quorum() {
        start(HEALTHY);
        exceedQuota();
        killAfter("compact_here", confirming());
        loseMain("b", "c");

        Harness.Ran plan = recover();

        assertEquals(List.of("member_files"), plan.texts("rebuilds", "from"), plan.shown());
        assertEquals("a", plan.json().at("/recovery/survivors/0").asString(), plan.shown());
    }

    @Test
    void an_interrupted_compaction_does_not_disarm_the_alarm_CORRUPT() {
        start(HEALTHY);
        exceedQuota();
        killAfter("defragment", confirming());
        nodes.quorum("main").alarms.add("CORRUPT");

        Hook disarm = nodes.on("disarm_here", "disarm_corrupt");
        recover("--yes").mustEnd("refused", 20);
        assertFalse(disarm.hasApplied(), calls());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_failure_before_the_first_switch_restarts_the_old_data(boolean failsToSave) {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        if (failsToSave) {
            Fault denied = Fault.next(100, "CreateSnapshots", Fault.Kind.SNAPSHOT_FAILS);
            nodes.on("pause_etcd").before(call -> account.cloud().fault(denied));
        } else {
            nodes.on("switch_member").fail();
        }

        Harness.Ran ran = recover(command).mustEnd("partial", 21);

        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
        assertTrue(ran.json().get("return_set").isNull(), ran.shown());
    }

    @Test
    void a_member_that_will_be_switched_back_counts_towards_the_old_quorum() {
        startWithOnlyOneSnapshot();
        killAfter("switch_member", confirming());

        recover(confirming()).mustEnd("done", 0);

        assertRestored();
        assertKeys("main", BACKED_UP, nodes.quorum("main").writes());
    }

    @Test
    void its_own_staged_copy_does_not_fail_the_space_check() {
        start(HEALTHY);
        nodes.volumes.stagedKib = nodes.volumes.freeKib - 1024;
        String[] command = confirming("--to", BACKUP);
        killAfter("stage_database", command);

        assertEquals(List.of(), recover("--to", BACKUP).mustEnd("planned", 0).errors());
    }

    @Test
    void a_set_whose_snapshots_are_gone_is_not_offered_as_the_way_back() {
        start(HEALTHY);
        killAfter("start_etcd", confirming("--to", BACKUP));
        account.cloud()
                .snapshots()
                .forEach(s -> account.ec2().deleteSnapshot(r -> r.snapshotId(s.id())));

        Harness.Ran ran = recover("--abort").mustEnd("refused", 20);

        assertEquals(0, ran.json().get("undo").size(), ran.shown());
    }

    @Test
    void the_set_of_a_cancelled_go_back_is_not_the_way_back_of_a_later_recovery() {
        start(THREE);
        Hook failing = nodes.on("switch_member").fail();
        recover(confirming("--to", BACKUP)).mustEnd("partial", 21);
        failing.remove();
        List<String> earlier =
                account.cloud().snapshots().stream()
                        .map(each -> each.tags().get("etcd-ops/set"))
                        .toList();
        damage("b", "c");

        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);

        assertEquals(1, ran.json().get("undo").size(), ran.shown());
        assertFalse(earlier.contains(ran.json().get("return_set").asString()), ran.shown());
        assertNoKeyLost("main");
    }
}
