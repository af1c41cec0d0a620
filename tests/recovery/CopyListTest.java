package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.EtcdData;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Fault;
import practice.NewSnapshots;
import practice.VolumeFailure;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.util.List;

/** Outages outside the grid, in which a copy could be lost unnamed or could keep the API down. */
class CopyListTest extends ModelFixture {
    private static final String A = RecoverFixture.main("a");
    private static final List<String> ALL = List.of("a", "b", "c");

    private void begin(String members, String failure) {
        outage =
                new ModelOutage(
                        Combination.parse(
                                members
                                        + " set=MISSING backup=OLDER damage=DATABASE failure="
                                        + failure),
                        home);
    }

    private long snapshotsOfA() {
        return outage.account.cloud().snapshots().stream()
                .filter(each -> each.volumeId().equals(A))
                .count();
    }

    @Tag("ci")
    @Test
    void the_pending_snapshot_of_a_deleted_volume_is_awaited() {
        begin("CURRENT", "read_only");
        Harness.in(outage.account.cloud()).with(outage.variables).snapshotAll("--no-wait");
        outage.account.ec2().detachVolume(r -> r.volumeId(A));
        outage.account.deleteVolumes(List.of(A));
        assertEquals(List.of("pending"), outage.recover().texts("excluded_copies", "standing"));

        assertRecovers(Combination.ALL);
    }

    private void snapshotsTake(Duration time, VolumeFailure.Snapshot result) {
        outage.account.cloud().newSnapshots(new NewSnapshots(time, result, false));
    }

    /** The snapshot completes after the run has ended. Returns the options that stop the node. */
    private String[] runUntilSnapshotStalls() {
        begin("FAILED", "hangs");
        snapshotsTake(Duration.ofHours(15), VolumeFailure.Snapshot.WORKS);
        String[] stop = Session.stopNodes(outage.recover());
        assertFalse(
                outage.recover(RestoreFixture.with(stop, "-o", "table"))
                        .out()
                        .contains("No node is running"));
        assertTrue(confirm(stop).mustEnd("partial", 21).warnings().contains("VOLUME_NOT_SAVED"));
        outage.account.cloud().clock().advance(Duration.ofHours(15));
        return stop;
    }

    @Tag("slow")
    @Test
    void a_rerun_waits_for_no_second_snapshot_before_it_stops_the_node() {
        String[] stop = runUntilSnapshotStalls();

        confirm(stop).mustEnd("done", 0);

        assertEquals(Combination.keys(Combination.ALL), outage.keys());
        assertEquals(3, snapshotsOfA(), "one of each run, and that of the closing set");
    }

    @Tag("ci")
    @Test
    void a_rerun_whose_snapshot_is_refused_asks_before_it_stops_the_node() {
        String[] stop = runUntilSnapshotStalls();
        snapshotsTake(Duration.ZERO, VolumeFailure.Snapshot.REFUSED);

        assertAsksBeforeStop(stop);
    }

    @Tag("ci")
    @Test
    void a_snapshot_that_is_older_than_a_backup_does_not_allow_a_stop() {
        String[] stop = runUntilSnapshotStalls();
        backUp(disk("a").current().orElseThrow(), outage.account.cloud().clock().now());
        outage.account.cloud().clock().advance(Duration.ofMinutes(5));

        assertAsksBeforeStop(stop);
    }

    private void assertAsksBeforeStop(String[] stop) {
        Harness.Ran ran = confirm(stop).mustEnd("partial", 21);
        assertTrue(ran.warnings().contains("VOLUME_NOT_SAVED"), ran.shown());
        assertEquals(List.of(), RecoverFixture.nodeStops(outage.account.cloud()));

        confirm(stop).mustEnd("done", 0);

        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Tag("slow")
    @Test
    void the_command_that_a_wait_prints_goes_on_without_the_snapshot() {
        begin("FAILED", "ruined,snapshot=hangs");
        String said = confirm().mustEnd("partial", 21).err();

        Harness.Ran ran = confirm("--to", said.replaceFirst("(?s).*--to (\\S+).*", "$1"));

        assertFalse(ran.mustEnd("done", 0).err().contains("Waiting to read"), ran.err());
        assertEquals(Combination.keys(1), outage.keys());
    }

    @Tag("ci")
    @Test
    void a_stale_survivor_does_not_start_unasked_next_to_a_snapshot_that_has_stalled() {
        begin("BEHIND FAILED NO_VOLUME", "io_errors,permanent,snapshot=hangs");

        Harness.Ran ran = confirm().mustEnd("partial", 21);

        assertEquals(List.of(RecoverFixture.main("b")), ran.texts("excluded_copies", "name"));
        assertFalse(outage.nodes.changes.contains("switch_member"), ran.shown());
    }

    @Tag("slow")
    @Test
    void a_volume_in_error_next_to_a_new_member_is_named_in_the_first_plan() {
        begin("FAILED CURRENT CURRENT", "io_errors,status=error");
        Complication.WIPED.apply(outage.nodes, outage.nodes.member("main", "c"));
        assertTrue(outage.recover().warnings().contains("WRITES_NOT_SAVED"));

        assertRecovers(Combination.ALL);
    }

    @Tag("slow")
    @Test
    void a_permission_that_is_known_to_be_missing_is_named_in_the_first_plan() {
        start("CURRENT", "OLDER", "NEWER");
        outage.nodes.fail(A, "ruined");
        outage.account.cloud().fault(Fault.next(1000, "ListSnapshotBlocks", Fault.Kind.DENIED));
        assertTrue(screen().contains("cannot be read. Allow ebs:"), screen());

        Harness.Ran ran = confirm().mustEnd("done", 0);

        assertFalse(ran.err().contains("Waiting to read"), ran.err());
        assertEquals(Combination.keys(5), outage.keys());
    }

    @Tag("slow")
    @Test
    void a_snapshot_without_a_WAL_is_not_taken_for_one_without_later_writes() {
        begin("FAILED BEHIND CURRENT", "ruined");
        Complication.WIPED.apply(outage.nodes, outage.nodes.member("main", "c"));

        assertEquals(List.of("unread"), confirm().texts("excluded_copies", "standing"));
    }

    @Tag("ci")
    @Test
    void the_revision_of_a_history_that_a_restore_has_replaced_is_not_expected() {
        start("CURRENT", "MISSING", "NEWER");
        outage.nodes
                .plane()
                .replaceMain("restored", Combination.keys(2), ModelOutage.timeOf(8), List.of("a"));
        outage.nodes.plane().discarded.addAll(Combination.keys(7).subList(2, 7));
        outage.nodes.fail(A, "read_only");
        outage.mayStopApi = true;

        assertRecovers(2);
    }

    @Tag("slow")
    @Test
    void a_recreated_cluster_is_healthy_once_its_recovery_was_confirmed() {
        start("CURRENT CURRENT CURRENT", "MISSING", "OLDER");
        List<String> keys = List.of(EtcdData.kubeSystem("new", ModelOutage.timeOf(9)), "/k/new");
        outage.nodes.plane().replaceMain("new", keys, ModelOutage.timeOf(8), ALL);
        ALL.forEach(member -> disk(member).trashcan.clear());
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(10));
        List.of("b", "c").forEach(member -> disk(member).setAside());
        outage.mayStopApi = true;
        assertTrue(outage.recover().warnings().contains("CLUSTER_RESET"));

        confirm().mustEnd("done", 0);

        assertEquals(keys, outage.keys());
        assertFalse(outage.recover().errors().contains("CLUSTER_RESET"));
    }

    @Tag("ci")
    @Test
    void writes_between_two_runs_are_not_left_on_a_retired_volume() {
        begin("FAILED", "io_errors");
        outage.nodes.on("release_failed").times(2).fail();
        confirm().mustEnd("partial", 21);
        outage.nodes.endFailure(A);
        outage.nodes.rebootAll();
        outage.main().put("/k/between");
        disk("a").hasBadInode = true;
        outage.nodes.rebootAll();
        outage.nodes.forgetRuns();
        outage.mayStopApi = true;

        Harness.Ran ran = confirm().mustEnd("done", 0);

        assertTrue(outage.main().keys().contains("/k/between"), ran.err());
    }
}
