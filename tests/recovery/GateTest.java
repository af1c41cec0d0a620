package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Call;
import nodes.ControlPlane;
import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import scripts.recovery.nodes.NodeCommands;

import support.Harness;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Whatever the method, no run ends without the best copy's writes unless its plan says so. */
@Tag("ci")
class GateTest extends ModelFixture {
    private static final int IN_BACKUP = 5;

    private void stopEtcd() {
        List<String> nodes = outage.nodes.members("events").stream().map(Member::node).toList();
        outage.nodes.run(Map.of(), NodeCommands.call(nodes, "stop_etcd"), line -> {});
    }

    private Session follow() throws Exception {
        Session session = new Session(outage::recover);
        session.follow();
        return session;
    }

    @Test
    void a_stopped_survivor_does_not_win_over_a_newer_backup() throws Exception {
        start("NO_VOLUME NO_VOLUME BEHIND", "OLDER", "NEWER");
        stopEtcd();

        Session session = follow();

        assertEquals(Combination.keys(IN_BACKUP), outage.keys(), session.toString());
        assertTrue(session.confirmations == 1, session.toString());
    }

    @Test
    void a_plain_yes_does_not_leave_a_newer_backup_behind() {
        start("NO_VOLUME NO_VOLUME BEHIND", "OLDER", "NEWER");

        outage.recover("--yes").mustEnd("done", 0);

        assertEquals(Combination.keys(IN_BACKUP), outage.keys());
    }

    @Test
    void members_that_lose_writes_as_they_start_get_them_back_from_their_snapshots() {
        start("CURRENT CURRENT CURRENT", "MISSING", "NEWER");
        stopEtcd();
        outage.mayStopApi = true;
        // No snapshot shows this, so it is seen only once the members serve.
        Hook rollback =
                outage.nodes
                        .on("start_etcd")
                        .nth(1)
                        .before(call -> List.of("a", "b", "c").forEach(this::loseLateKeys));

        Harness.Ran ran = outage.recover("--yes").mustEnd("done", 0);

        assertTrue(rollback.hasApplied());
        assertEquals(List.of("snapshot_set"), ran.texts("rebuilds", "from"));
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    private void loseLateKeys(String member) {
        change(member, data -> data.with(Combination.keys(2)));
    }

    @Test
    void a_last_write_that_may_have_been_acknowledged_is_named_before_a_replacement() {
        start("CURRENT CURRENT DAMAGED", "MISSING", "OLDER");
        List.of("a", "b").forEach(name -> change(name, data -> data.with(Combination.keys(6))));

        assertTrue(screen().contains("Data loss Possible"), screen());
        assertTrue(screen().contains("--to " + RecoverFixture.main("c")), screen());
    }

    @Test
    void a_WAL_that_was_not_compared_is_not_taken_for_included() {
        start("CURRENT CURRENT DAMAGED", "MISSING", "OLDER");
        outage.nodes.on("last_entries").fail();

        assertTrue(outage.recover().warnings().contains("WRITES_NOT_SAVED"));
    }

    @Test
    void a_member_that_is_damaged_during_a_run_is_compared_before_its_replacement() {
        Runnable damage =
                () -> change("c", data -> data.damaged(Combination.Damage.DATABASE.parts()));

        assertTrue(isComparedAfter(damage), "its WAL was not read");
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void an_intact_member_that_falls_silent_is_not_compared_while_no_leader_answers() {
        Runnable crash = () -> outage.nodes.member("main", "c").pod().isCrashing = true;

        assertFalse(isComparedAfter(crash), "its WAL was read");
    }

    /** The fault strikes main while events is repaired. */
    private boolean isComparedAfter(Runnable fault) {
        start("CURRENT CURRENT CURRENT", "MISSING", "OLDER");
        outage.main().isElecting = true;
        outage.nodes.member("events", "b").disk().setAside();
        String[] command = confirming();
        Hook comparison = outage.nodes.on(this::readsWalOfMain);
        outage.nodes.on(Call::changes).nth(1).after(call -> fault.run());

        Harness.Ran ran = outage.recover(command);

        assertTrue(ran.err().contains("Checking the files of main/c"), ran.shown());
        return comparison.hasApplied();
    }

    private boolean readsWalOfMain(Call call) {
        return call.is("last_entries") && call.etcds().contains("main");
    }

    @Test
    void an_outage_without_a_known_cause_ends_by_the_printed_command() {
        start("CURRENT", "MISSING", "OLDER");
        Member member = outage.nodes.member("main", "a");
        member.pod().isCrashing = true;
        outage.nodes.on("switch_member").after(call -> member.pod().isCrashing = false);

        Harness.Ran ran = outage.recover().mustEnd("lost", 20);

        assertEquals(List.of("CAUSE_UNKNOWN"), ran.texts("causes", "code"));
        assertTrue(ran.next().toString().contains("--to " + member.volume()), ran.shown());
        confirm("--to", member.volume()).mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void an_unreadable_backup_of_events_neither_asks_nor_stops_the_API() {
        start("CURRENT CURRENT CURRENT", "MISSING", "OLDER");
        List.of("b", "c").forEach(name -> outage.nodes.member("events", name).disk().setAside());
        outage.nodes.hosts().forEach(host -> host.reported.add("api_ready=yes"));
        byte[] unreadable = {1};
        Stream.of(ControlPlane.backup("events", unreadable, "3.5.35", ModelOutage.timeOf(5)))
                .forEach(outage.account.cloud()::put);
        assertTrue(screen().contains("Up, and it stays up."), screen());

        Harness.Ran ran = confirm().mustEnd("done", 0);
        assertFalse(outage.nodes.changes.contains("stop_api_servers"), ran.shown());
    }

    @Test
    void a_quorum_is_enough_to_end_the_alarm() throws Exception {
        start("CURRENT CURRENT CURRENT", "MISSING", "OLDER");
        outage.main().alarms.add("NOSPACE");
        outage.nodes.member("main", "c").pod().isIsolated = true;
        outage.nodes.hosts().forEach(host -> host.reported.add("api_ready=yes"));

        String said = follow().toString();

        int back = said.indexOf("The Kubernetes API is back");
        assertTrue(back > 0 && back < said.indexOf("Not waiting for main"), said);

        assertTrue(outage.main().alarms.isEmpty());
        assertEquals(Combination.keys(Combination.ALL), outage.main().keys().subList(0, 7));
    }

    @Test
    void one_confirmation_covers_a_survivor_whose_node_returns_beside_two_blank_volumes()
            throws Exception {
        start("LATE_NODE BLANK BLANK", "OLDER", "OLDER");

        Session session = follow();

        assertEquals(1, session.confirmations, session.toString());
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void an_unusable_member_after_to_leads_to_the_other_recovery_points() {
        start("DAMAGED", "MISSING", "OLDER");
        change("a", data -> data.damaged(Combination.Damage.BOTH.parts()));

        Harness.Ran ran = outage.recover("--to", RecoverFixture.main("a")).mustEnd("refused", 20);

        assertTrue(ran.next().toString().contains("list-snapshots"), ran.shown());
    }

    @Test
    void a_damaged_WAL_is_not_taken_for_one_without_later_writes() {
        start("BEHIND BEHIND CURRENT", "MISSING", "OLDER");
        change("c", data -> data.damaged(Combination.Damage.BOTH.parts()));

        assertTrue(outage.recover().warnings().contains("WRITES_NOT_SAVED"));
        assertTrue(screen().contains("Data loss Possible"), screen());
    }

    @Test
    void an_earlier_entry_that_the_quorum_has_says_nothing_about_a_later_one() {
        start("CURRENT CURRENT DAMAGED", "MISSING", "OLDER");
        outage.nodes.on("last_entries").answer("committed 5 2", "logged 9 2");
        outage.nodes.on("find_entries").answer("found 5 2");

        assertTrue(outage.recover().warnings().contains("WRITES_NOT_SAVED"));
    }
}
