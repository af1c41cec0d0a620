package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Host;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;

import support.Harness;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Outages with one more fault, in which a step could break what the plan has said. */
@Tag("ci")
class PromisesTest extends ModelFixture {
    private static final String STAYS_UP = "Up, and it stays up.";
    private static final String STOPS = "STOP it for a time";

    private AdviceFollower operator;

    private void begin(String members, String failure) {
        outage =
                new ModelOutage(
                        Combination.parse(
                                members
                                        + " set=OLDER backup=NEWER damage=DATABASE failure="
                                        + failure),
                        home);
        outage.nodes.hosts().forEach(host -> host.sharesMounts = true);
        operator = new AdviceFollower(outage);
    }

    private Member member(String name) {
        return outage.nodes.member("main", name);
    }

    private void add(Complication complication, String... names) {
        Stream.of(names).forEach(name -> complication.apply(outage.nodes, member(name)));
    }

    private void assertAdviceRecovers(int keys) throws Exception {
        assertEquals(0, operator.follow().code(), operator.session.toString());
        assertServes(keys);
    }

    private void assertServes(int count) {
        List<String> keys = new ArrayList<>(outage.main().keys());
        keys.removeAll(outage.main().writes());
        assertEquals(Combination.keys(count), keys, operator.session.toString());
        assertTrue(outage.readyApiServers() > 0, operator.session.toString());
        assertEquals(Set.of(), outage.nodes.formatted());
    }

    @Test
    void the_stop_of_the_only_member_is_announced_and_follows_a_copy() throws Exception {
        begin("CURRENT", "read_only");
        add(Complication.BAD_INODE, "a");

        assertTrue(screen().contains(STOPS), screen());
        assertAdviceRecovers(7);
        assertEquals(
                List.of("save_members", "stop_api_servers", "release_failed"),
                outage.nodes.changes.subList(0, 3));
        assertTrue(outage.main().keys().containsAll(outage.main().writes()));
        assertEquals(2, operator.session.runs.size(), "it does not ask with the API down");
    }

    @Test
    void the_only_member_keeps_serving_if_its_snapshot_cannot_be_read() {
        begin("CURRENT", "read_only");
        add(Complication.BAD_INODE, "a");
        outage.account.cloud().fault(Fault.next(1000, "GetSnapshotBlock", Fault.Kind.DENIED));

        assertTrue(confirm().errors().contains("QUORUM_ANSWERS"));
        assertServes(7);
        assertEquals(0, outage.nodes.plane().apiOutages());
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAILED", "DAMAGED", "NO_VOLUME", "LATE_NODE"})
    void main_gets_its_member_back_before_an_unmount_restarts_another(String third)
            throws Exception {
        begin("CURRENT CURRENT " + third, "read_only");
        add(Complication.EVENTS_READ_ONLY, "b");

        assertFalse(screen().contains("Up. These steps STOP"), screen());
        assertAdviceRecovers(7);
        assertEquals(2, operator.session.runs.size(), operator.session.toString());
    }

    @Test
    void a_member_that_fails_during_the_run_makes_it_ask_before_the_next_stop() {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.EVENTS_READ_ONLY, "b");
        assertTrue(screen().contains(STAYS_UP), screen());
        outage.nodes.on("write_record").nth(1).after(call -> member("c").pod().isCrashing = true);

        Harness.Ran ran = confirm().mustEnd("partial", 21);

        assertEquals("stops", ran.json().get("planned_api").asString());
        assertEquals(List.of(), outage.nodes.changes);
    }

    @Test
    void the_id_of_a_plan_that_keeps_the_API_up_confirms_none_that_stops_it() {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.EVENTS_READ_ONLY, "b");
        String[] command = confirming();
        member("c").pod().isCrashing = true;

        assertTrue(outage.recover(command).errors().contains("PLAN_DIFFERS"));
    }

    @Test
    void a_stale_member_that_two_wiped_ones_join_gives_way_to_the_backup() throws Exception {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.STALE_READ_ONLY, "c");
        add(Complication.WIPED, "a", "b");

        assertAdviceRecovers(5);
    }

    @Test
    void a_wiped_member_does_not_elect_the_volume_that_is_remounted_first() throws Exception {
        begin("CURRENT CURRENT FAILED", "read_only");
        add(Complication.STALE_READ_ONLY, "a");
        add(Complication.WIPED, "b");

        assertAdviceRecovers(7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_volume_that_works_again_is_not_retired(boolean stopsNode) {
        begin("FAILED", "io_errors,permanent,snapshot=fails,detach=refused");
        confirm().mustEnd("partial", 21);
        String[] stop = Session.stopNodes(confirm());
        assertEquals(2, stop.length);
        outage.nodes.endFailure(RecoverFixture.main("a"));

        confirm(stopsNode ? stop : new String[0]).mustEnd("done", 0);
        assertServes(7);
        assertEquals(List.of(), outage.account.made());
    }

    @Test
    void the_WAL_in_the_snapshot_of_a_failed_volume_is_saved() throws Exception {
        begin("FAILED FAILED BEHIND", "io_errors,permanent");
        add(Complication.TORN_DATABASE, "a", "b");

        assertAdviceRecovers(7);
    }

    @Test
    void a_volume_in_use_holds_up_no_other_and_its_process_is_named() throws Exception {
        begin("FAILED CURRENT FAILED", "read_only");
        add(Complication.BUSY, "a");

        Harness.Ran ran = confirm().mustEnd("partial", 21);

        assertServes(7);
        assertTrue(ran.next().get(0).contains("4242 (bash)"), ran.shown());
        assertTrue(ran.next().get(1).matches(".* on_node i-\\w+ end_pods agent-x7k"), ran.shown());
        assertEquals(0, Session.stopNodes(ran).length);
        assertAdviceRecovers(7);
    }

    @Test
    void a_dropped_connection_is_no_reason_to_stop_a_node() throws Exception {
        begin("FAILED CURRENT FAILED", "read_only");
        outage.nodes.on("release_failed", "volume_users").times(2).fail();

        assertEquals(0, Session.stopNodes(confirm().mustEnd("partial", 21)).length);
        assertAdviceRecovers(7);
    }

    @Test
    void a_node_whose_root_volume_has_failed_too_is_stopped() throws Exception {
        begin("FAILED CURRENT FAILED", "read_only");
        add(Complication.ROOT_READ_ONLY, "a");

        assertEquals(
                List.of("--stop-node", member("a").node()),
                List.of(Session.stopNodes(outage.recover())));
        assertAdviceRecovers(7);
    }

    @Test
    void the_alarm_CORRUPT_is_disarmed_once_the_members_agree() throws Exception {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.CORRUPT_ALARM, "b");
        outage.nodes.on("disarm_corrupt").before(call -> assertFalse(disk("b").hasWrongValue));

        assertAdviceRecovers(7);
        assertEquals(Set.of(), outage.main().alarms);
    }

    @Test
    void a_volume_without_a_superblock_is_not_mounted_again() throws Exception {
        begin("CURRENT", "read_only");
        add(Complication.NO_SUPERBLOCK, "a");

        assertAdviceRecovers(5);
        assertEquals(Combination.keys(7), disk("a").keys());
    }

    @Test
    void it_asks_before_a_stop_exposes_the_only_copy_without_a_snapshot() {
        begin("FAILED", "hangs,snapshot=fails");
        Harness.Ran refused = outage.recover();
        assertTrue(refused.texts("problems", "hint").toString().contains("enable-volume-io"));

        assertTrue(confirm(Session.stopNodes(refused)).warnings().contains("VOLUME_NOT_SAVED"));
        assertEquals(1, outage.nodes.hosts().size(), "running nodes");
    }

    @Test
    void neither_an_abort_nor_a_failed_go_back_starts_the_API_on_a_stale_quorum() {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.STALE_READ_ONLY, "c");
        add(Complication.WIPED, "a", "b");
        outage.nodes.on("stage_database").fail();
        confirm().mustEnd("partial", 21);

        outage.recover("--abort", "--yes").mustEnd("refused", 20);
        confirm("--to", ModelOutage.timeOf(5) + "-000001").mustEnd("partial", 21);
        assertEquals(0, outage.readyApiServers());
    }

    @Test
    void a_stopped_member_is_named_although_its_node_no_longer_answers() {
        begin("CURRENT", "read_only");
        add(Complication.BAD_INODE, "a");
        outage.nodes.on("release_failed").after(call -> member("a").host().isUnreachable = true);

        Harness.Ran ran = confirm();

        assertTrue(ran.err().contains(member("a").node() + ": etcd-main"), ran.err());
    }

    @Test
    void a_failed_volume_that_is_ahead_of_the_serving_quorum_is_offered() {
        begin("FAILED BEHIND CURRENT", "read_only");
        add(Complication.WIPED, "c");

        Harness.Ran asked = confirm().mustEnd("partial", 21);
        String snapshot = asked.out().replaceFirst("(?s).*add --to (snap-\\w+).*", "$1");

        confirm("--to", snapshot).mustEnd("done", 0);
        assertServes(7);
    }

    @Test
    void a_node_that_boots_with_a_stale_volume_gets_no_quorum() throws Exception {
        begin("CURRENT CURRENT CURRENT", "read_only");
        add(Complication.STALE_READ_ONLY, "c");
        add(Complication.WIPED, "a", "b");
        outage.nodes.fail(RecoverFixture.main("c"), "hangs,snapshot=fails");

        assertAdviceRecovers(5);
    }

    @Test
    void an_API_server_that_only_reads_does_not_count_as_up() throws Exception {
        begin("FAILED", "hangs");
        Host host = member("a").host();
        host.reported.addAll(List.of("api_ready=yes", "main.only_reads=yes"));
        outage.nodes.on("request_nodes").before(call -> host.reported.clear());

        assertAdviceRecovers(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"works", "fails"})
    void a_volume_that_may_be_ahead_is_named_before_a_remount_or_the_API(String snapshot) {
        begin("FAILED BEHIND CURRENT", "read_only,snapshot=" + snapshot);
        add(Complication.WIPED, "c");
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);

        assertTrue(confirm().mustEnd("partial", 21).warnings().contains("WRITES_NOT_SAVED"));
        assertEquals(List.of(), outage.nodes.changes);
    }

    @Test
    void a_quorum_keeps_a_member_whose_volume_would_not_mount_again() {
        begin("CURRENT CURRENT NO_VOLUME", "read_only");
        add(Complication.BAD_INODE, "b");
        disk("b").lacksSuperblock = true;

        assertTrue(outage.recover("--yes").next().toString().contains("The member still serves"));
        assertServes(7);
    }

    @Test
    void a_volume_that_cannot_be_tried_again_does_not_block_the_stop_of_its_node() {
        begin("CURRENT CURRENT FAILED", "io_errors,permanent,detach=refused");
        String[] stop = Session.stopNodes(confirm());
        outage.nodes.on("release_failed").times(2).fail("the pod is still running after SIGKILL");

        confirm(stop).mustEnd("done", 0);
        assertServes(7);
    }

    @Test
    void a_current_member_that_two_wiped_ones_join_keeps_its_data() throws Exception {
        begin("CURRENT CURRENT FAILED", "read_only");
        add(Complication.WIPED, "a", "b");

        assertAdviceRecovers(7);
    }

    @Test
    void no_remount_of_events_interrupts_main_while_its_data_is_in_dispute() {
        begin("BEHIND BEHIND DAMAGED", "read_only");
        add(Complication.EVENTS_READ_ONLY, "b");

        Harness.Ran asked = outage.recover();

        assertTrue(asked.errors().contains("MEMBERS_DISAGREE"), asked.shown());
        assertEquals(0, asked.json().get("planned_steps").size(), asked.shown());
        confirm("--to", RecoverFixture.main("c")).mustEnd("done", 0);
        assertServes(7);
    }
}
