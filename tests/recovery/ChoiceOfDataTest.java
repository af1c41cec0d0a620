package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static recovery.RecoverFixture.main;

import data.MemberFiles;

import nodes.Call;
import nodes.ControlPlane;
import nodes.EtcdData;
import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;

import scripts.recovery.nodes.NodeCommands;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies that look better or worse than they are: by who runs on them, by their age, or by their
 * tags.
 */
@Tag("ci")
class ChoiceOfDataTest extends ModelFixture {
    private static final String BACKUP = ModelOutage.timeOf(5) + "-000001";

    private void onAllNodes(String function) {
        List<String> nodes = outage.nodes.members("events").stream().map(Member::node).toList();
        outage.nodes.run(Map.of(), NodeCommands.call(nodes, function), line -> {});
    }

    private void wipeC() {
        Complication.WIPED.apply(outage.nodes, outage.nodes.member("main", "c"));
        disk("c").createdAt = Optional.of(outage.account.cloud().clock().now());
    }

    private void restoreByHand(String... options) {
        String[] command = {"--etcd", "main", "--set", "night-1", "--yes"};
        Harness.in(outage.account.cloud())
                .with(outage.variables)
                .restoreVolume(RestoreFixture.with(command, options))
                .mustEnd("done", 0);
    }

    /** Up to step 4 of manual-restore.md: a quorum runs on the survivor c, and the API is off. */
    private void startQuorumByHand(String survivor, Load load) {
        start("NO_VOLUME NO_VOLUME " + survivor, "OLDER", "NEWER", load);
        onAllNodes("stop_etcd");
        restoreByHand();
        onAllNodes("start_quorum");
        assertTrue(outage.main().leader().isPresent() && outage.readyApiServers() == 0);
    }

    @ParameterizedTest
    @EnumSource
    void a_stale_quorum_that_no_API_server_uses_gives_way_to_the_backup(Load load) {
        startQuorumByHand("BEHIND", load);
        outage.recover("--yes").mustEnd("refused", 20);

        Harness.Ran plan = outage.recover();
        assertEquals(BACKUP, plan.json().at("/recovery/source").asString(), plan.shown());
        assertRecovers(5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"stage_database", "pause_etcd", "switch_member"})
    void a_failed_step_does_not_put_the_API_on_the_stale_quorum(String function) throws Exception {
        startQuorumByHand("BEHIND", Load.QUIET);
        Hook failure = outage.nodes.on(function).nth(1).fail();

        confirm().mustEnd("partial", 21);
        assertTrue(failure.hasApplied(), outage.nodes.changes.toString());
        assertEquals(0, outage.readyApiServers());
        assertRecovers(5);
    }

    @Tag("slow")
    @Test
    void neither_does_a_run_that_is_killed() throws Exception {
        Kills.atEveryPoint(
                3,
                changes -> {
                    close();
                    startQuorumByHand("BEHIND", Load.QUIET);
                    Hook kill =
                            outage.nodes
                                    .on(Call::changes)
                                    .nth(changes)
                                    .after(call -> outage.nodes.kill());
                    outage.nodes.unlessKilled(this::confirm);
                    kill.remove();
                    new AdviceFollower(outage).follow();
                    assertEquals(Combination.keys(5), outage.keys());
                    return kill.hasApplied();
                });
    }

    /** Such a quorum has deleted the expired master leases, and etcd-manager backs it up. */
    @Test
    void its_next_backup_needs_no_second_confirmation() {
        startQuorumByHand("BEHIND", Load.BUSY);
        outage.main().put("/registry/masterleases/expired");
        String[] confirmation = confirming();
        backUpQuorum(1);

        outage.recover(confirmation).mustEnd("done", 0);
        assertEquals(Combination.keys(5), outage.keys());
    }

    @ParameterizedTest
    @CsvSource({EtcdData.NO_WRITE + ", 0", "/k/by-hand, 21"})
    void only_a_write_to_that_quorum_stops_the_switch(String entry, int code) {
        startQuorumByHand("BEHIND", Load.QUIET);
        outage.nodes.on("pause_etcd").nth(1).before(call -> outage.main().put(entry));

        Harness.Ran ran = confirm();
        assertEquals(code, ran.code(), ran.err());
    }

    private void backUpQuorum(int times) {
        for (int n = 0; n < times; n++) {
            outage.account.cloud().clock().advance(Duration.ofMinutes(15));
            backUp(outage.main().leader().orElseThrow(), outage.account.cloud().clock().now());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 11})
    void the_backups_of_that_quorum_do_not_hide_the_earlier_one(int later) {
        startQuorumByHand("BEHIND", Load.BUSY);
        backUp(outage.data("main", "", 4), ModelOutage.timeOf(4));
        backUpQuorum(1);
        outage.main().put("/registry/masterleases/expired");
        backUpQuorum(later);

        assertRecovers(5);
    }

    /**
     * A wiped member has joined the stale one. The advice must lead to the backup's keys, or to
     * later ones.
     */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    NO_VOLUME | read_only                | 5
                    DAMAGED   | read_only                | 7
                    LATE_NODE | read_only                | 5
                    FAILED    | read_only                | 7
                    FAILED    | read_only,snapshot=fails | 5
                    FAILED    | io_errors,permanent      | 7
                    FAILED    | io_errors,status=error   | 5
                    """)
    void whatever_became_of_the_third_member_the_stale_data_is_not_served(
            String third, String failure, int keys) throws Exception {
        String faults =
                "%s BEHIND CURRENT set=OLDER backup=NEWER damage=DATABASE failure=%s"
                        .formatted(third, failure);
        outage = new ModelOutage(Combination.parse(faults), home);
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        wipeC();
        assertEquals(Combination.keys(Combination.BEHIND), outage.main().keys());

        AdviceFollower operator = new AdviceFollower(outage);
        assertEquals(0, operator.follow().code(), operator.session.toString());
        assertEquals(Combination.keys(keys), outage.keys(), operator.session.toString());
    }

    @ParameterizedTest
    @EnumSource
    void a_quorum_that_has_every_write_keeps_its_data(Load load) {
        startQuorumByHand("CURRENT", load);

        assertEquals(List.of(), outage.recover().texts("excluded_copies", "name"));
        assertRecovers(Combination.ALL);
    }

    @ParameterizedTest
    @EnumSource
    void a_healthy_cluster_whose_API_servers_are_off_is_asked_nothing(Load load) {
        start("CURRENT CURRENT CURRENT", "OLDER", "NEWER", load);
        outage.mayStopApi = true;
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);

        Harness.Ran ran = outage.recover("--yes").mustEnd("done", 0);
        assertEquals(List.of(), ran.texts("excluded_copies", "name"), ran.shown());
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void an_idle_cluster_is_read_through_one_member_and_a_few_backups() {
        start("CURRENT CURRENT CURRENT", "OLDER", "NEWER", Load.BUSY);
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        backUpQuorum(60);

        List<String> said = outage.recover().mustEnd("planned", 0).errLines();
        assertTrue(
                said.stream().filter(line -> line.startsWith("Reading s3:")).count() <= 8,
                said.toString());
        assertTrue(
                said.stream().filter(line -> line.startsWith("Reading vol-")).count() <= 1,
                said.toString());
    }

    @ParameterizedTest
    @CsvSource({"NO_NODE, OLDER", "NO_VOLUME, NEWER"})
    void an_unread_copy_that_may_be_ahead_of_that_quorum_needs_a_reviewed_plan(
            String third, String set) {
        start(third + " BEHIND CURRENT", set, "MISSING");
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        wipeC();
        outage.account.cloud().fault(Fault.next(1000, "ListSnapshotBlocks", Fault.Kind.DENIED));

        Harness.Ran refused = outage.recover("--yes").mustEnd("refused", 20);
        assertTrue(refused.texts("excluded_copies", "name").contains(main("a")), refused.shown());
    }

    @Test
    void so_does_an_unreadable_backup_next_to_a_restored_volume() {
        startQuorumByHand("BEHIND", Load.BUSY);
        Stream.of(ControlPlane.backup("main", new byte[3], "3.5.31", ModelOutage.timeOf(5)))
                .forEach(outage.account.cloud()::put);

        Harness.Ran plan = outage.recover();
        assertEquals(List.of(BACKUP), plan.texts("excluded_copies", "name"), "the copies named");
        outage.recover("--yes").mustEnd("refused", 20);
    }

    @Test
    void the_only_member_is_not_said_to_disagree_with_others() {
        start("CURRENT", "MISSING", "NEWER");
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        outage.main().setKeys(Combination.keys(Combination.BEHIND));

        assertTrue(
                screen().contains("main has a quorum, but another copy has later writes."),
                screen());
        assertRecovers(5);
    }

    @Test
    void a_quorum_of_old_members_is_not_asked_about_an_unmounted_volume() {
        start("LATE_NODE CURRENT CURRENT", "OLDER", "NEWER", Load.BUSY);
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);

        outage.recover("--yes").mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @Test
    void a_healthy_cluster_needs_no_download() {
        start("CURRENT CURRENT CURRENT", "OLDER", "NEWER", Load.BUSY);

        Harness.Ran ran = outage.recover().mustEnd("healthy", 0);
        assertFalse(ran.err().contains("Reading"), ran.err());
    }

    /** The database of c was damaged hours ago, and now b has lost its volume. */
    private void loseQuorumBesideLongDeadMember(String backup, Load load) {
        start("CURRENT NO_VOLUME DAMAGED", "OLDER", backup, load);
        change("c", data -> outage.data("main", "c", Combination.BEHIND).damaged(data.damaged()));
        completeSnapshotsAtStop();
    }

    /** Only then are they read. */
    private void completeSnapshotsAtStop() {
        outage.nodes
                .on("stop_api_servers")
                .after(call -> outage.account.cloud().clock().advance(Duration.ofMinutes(10)));
    }

    @Test
    void a_member_that_stopped_long_before_the_last_backup_raises_no_alarm() {
        loseQuorumBesideLongDeadMember("NEWER", Load.BUSY);

        Harness.Ran plan = outage.recover();
        assertEquals(List.of(), plan.texts("excluded_copies", "name"), plan.shown());
        assertRecovers(Combination.ALL);
    }

    @ParameterizedTest
    @CsvSource({"MISSING, BUSY", "OLDER, BUSY", "MISSING, BUSY_UNDATED", "NEWER, BUSY_UNDATED"})
    void otherwise_one_confirmation_is_enough_for_that_member_and_our_snapshot_of_it(
            String backup, Load load) {
        loseQuorumBesideLongDeadMember(backup, load);

        assertRecovers(Combination.ALL);
    }

    @Test
    void it_is_also_enough_if_that_member_has_writes_that_cannot_be_saved() {
        start("BEHIND NO_VOLUME DAMAGED", "MISSING", "MISSING");
        completeSnapshotsAtStop();

        Harness.Ran plan = outage.recover();
        assertEquals(List.of("ahead"), plan.texts("excluded_copies", "standing"), plan.shown());
        assertRecovers(Combination.BEHIND);
    }

    @ParameterizedTest
    @EnumSource
    void a_restored_volume_that_never_served_does_not_give_up_the_deleted_survivor(Load load) {
        start("CURRENT NO_VOLUME NO_VOLUME", "OLDER", "MISSING", load);
        onAllNodes("stop_etcd");
        outage.account.snapshotAll("saved");
        outage.account.cloud().clock().advance(Duration.ofMinutes(10));
        restoreByHand();
        outage.account.ec2().deleteVolume(request -> request.volumeId(main("a")));
        outage.account.cloud().clock().advance(Duration.ofMinutes(1));
        outage.account.snapshotAll("restored");
        outage.account.cloud().clock().advance(Duration.ofMinutes(10));

        assertRecovers(Combination.ALL);
    }

    @Test
    void the_data_of_a_survivor_that_is_deleted_after_it_was_saved_is_kept() throws Exception {
        start("CURRENT NO_VOLUME NO_VOLUME", "OLDER", "MISSING", Load.BUSY);
        Hook deletion =
                outage.nodes
                        .on("stage_database")
                        .nth(1)
                        .instead(call -> {
                            outage.account
                                    .ec2()
                                    .detachVolume(request -> request.volumeId(main("a")));
                            outage.account.cloud().clock().advance(Duration.ofMinutes(10));
                            outage.account.deleteVolumes(List.of(main("a")));
                            return NodeCommands.Exit.FAILURE;
                        });

        outage.mayStartInVain = true;
        confirm();
        assertTrue(deletion.hasApplied());
        new AdviceFollower(outage).follow();
        assertEquals(Combination.keys(Combination.ALL), outage.keys());
    }

    @ParameterizedTest
    @CsvSource({"NO_VOLUME, MISSING", "NO_VOLUME, OLDER", "CURRENT, OLDER"})
    void a_survivor_whose_database_arrives_damaged_is_treated_as_damaged(
            String second, String set) {
        start("CURRENT NO_VOLUME " + second, set, "OLDER", Load.BUSY);
        outage.nodes
                .on(call -> call.is("fetch_member") && call.argument(1).equals(main("a")))
                .after(call -> damageDatabaseIn(Path.of(call.argument(0))));
        onAllNodes("pause_etcd");
        // Its node sees the damage only when etcd starts.
        outage.nodes
                .on("start_etcd")
                .nth(1)
                .before(call ->
                        change("a", data -> data.damaged(Combination.Damage.DATABASE.parts())));
        outage.mayStopApi = true;

        Harness.Ran plan = outage.recover();
        assertTrue(plan.texts("data_copies", "kind").contains("damaged_member"), plan.shown());
        assertEquals(List.of("member_files"), plan.texts("rebuilds", "from"), plan.shown());
        assertRecovers(Combination.ALL);
    }

    private static void damageDatabaseIn(Path fetched) {
        assertDoesNotThrow(() -> Files.write(MemberFiles.database(fetched), new byte[16384]));
    }

    @Test
    void a_volume_that_an_interrupted_recovery_has_created_can_be_the_only_survivor()
            throws Exception {
        start("CURRENT CURRENT NO_VOLUME", "OLDER", "OLDER");
        outage.mayStopApi = true;
        String[] command = confirming();
        outage.nodes.on(_ -> haveAllData()).nth(1).after(_ -> outage.nodes.kill());
        assertTrue(outage.nodes.unlessKilled(() -> outage.recover(command)).isEmpty());
        outage.account.cloud().clock().advance(Duration.ofHours(2));
        outage.main().put("/k/late");
        String node = outage.nodes.member("main", "c").node();
        outage.nodes.allowLaunch(outage.account.now().instance(node));
        outage.nodes.terminate(node);
        List.of(RecoverFixture.main("a"), RecoverFixture.main("b")).forEach(this::delete);

        confirm().mustEnd("done", 0);

        assertTrue(outage.main().keys().contains("/k/late"), outage.main().keys().toString());
    }

    private boolean haveAllData() {
        List<Member> members = outage.nodes.members("main");
        return members.size() == 3
                && members.stream().allMatch(member -> member.disk().current().isPresent());
    }
}
