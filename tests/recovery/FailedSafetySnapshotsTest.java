package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Fault;
import practice.World;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** EC2 starts the snapshots from before a change, and they fail afterwards. */
@Tag("slow")
class FailedSafetySnapshotsTest extends ModelFixture {
    private static final String A = RecoverFixture.main("a");

    private void begin(String members, Duration snapshotTakes) {
        outage =
                new ModelOutage(
                        Combination.parse(
                                members
                                        + " set=MISSING backup=NEWER damage=BOTH failure=read_only"),
                        home,
                        world -> world,
                        List.of(),
                        RestoreFixture.quick().snapshotTakes(snapshotTakes));
    }

    /** The dry runs come before the first record. A set takes one call for each node. */
    private void failSets(int sets) {
        int calls = sets * outage.nodes.members("main").size();
        Fault ofNodes = Fault.next(calls, "CreateSnapshots", Fault.Kind.SNAPSHOT_FAILS);
        Fault ofVolumes = Fault.next(sets, "CreateSnapshot", Fault.Kind.SNAPSHOT_FAILS);
        outage.nodes
                .on(call -> call.toString().contains("_record"))
                .times(1)
                .before(call -> List.of(ofNodes, ofVolumes).forEach(outage.account.cloud()::fault));
    }

    private List<String> statesOfSnapshots() {
        return outage.account.now().snapshots().stream()
                .filter(snapshot -> snapshot.volumeId().equals(A))
                .map(World.Snapshot::state)
                .sorted()
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "DAMAGED CURRENT DAMAGED, switch_member, 7",
        "DAMAGED CURRENT CURRENT, set_aside, 7",
        "FAILED CURRENT CURRENT, release_failed, 7",
        "DAMAGED, switch_member, 5"
    })
    void it_is_taken_again_before_the_volume_changes(String members, String change, int keys) {
        begin(members, Duration.ZERO);
        String[] confirmed = confirming();
        failSets(1);
        List<List<String>> seen = new ArrayList<>();
        outage.nodes.on(change).nth(1).before(call -> seen.add(statesOfSnapshots()));

        Harness.Ran ran = outage.recover(confirmed).mustEnd("done", 0);

        assertEquals(List.of(List.of("completed", "error")), seen, ran.shown());
        assertFalse(ran.shown().contains("has no snapshot from before"), ran.shown());
        assertEquals(Combination.keys(keys), outage.keys());
    }

    @Test
    void one_that_always_fails_is_named_and_does_not_keep_the_cluster_down() {
        begin("BEHIND DAMAGED DAMAGED", Duration.ZERO);
        String[] confirmed = confirming();
        failSets(99);

        Harness.Ran ran = outage.recover(confirmed).mustEnd("done", 0);

        assertTrue(ran.shown().contains(A + " of main/a has no snapshot from before"), ran.shown());
        assertEquals(Combination.keys(5), outage.keys());
    }

    @Test
    void a_set_that_fails_after_the_switch_is_no_way_back() {
        begin("CURRENT CURRENT CURRENT", Duration.ofMinutes(5));
        outage.mayStopApi = true;
        String[] confirmed = confirming("--to", ModelOutage.timeOf(5) + "-000001");
        failSets(1);

        Harness.Ran ran = outage.recover(confirmed).mustEnd("done", 0);

        assertTrue(ran.json().get("return_set").isNull(), ran.shown());
        assertTrue(ran.shown().contains("has no snapshot from before"), ran.shown());
        assertEquals(Combination.keys(5), outage.keys());
    }
}
