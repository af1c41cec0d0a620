package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static recovery.RecoverFixture.main;

import data.MemberFiles;

import nodes.Call;
import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.recovery.nodes.NodeCommands;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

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

    @Test
    void the_backups_of_that_quorum_do_not_hide_the_earlier_one() {
        startQuorumByHand("BEHIND", Load.BUSY);
        for (int n = 0; n < 4; n++) {
            outage.account.cloud().clock().advance(Duration.ofMinutes(15));
            backUp(outage.main().leader().orElseThrow(), outage.account.cloud().clock().now());
        }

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
        Complication.WIPED.apply(outage.nodes, outage.nodes.member("main", "c"));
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

    @ParameterizedTest
    @CsvSource({
        "NO_VOLUME, MISSING, member_files",
        "NO_VOLUME, OLDER, member_files",
        "CURRENT, OLDER, survivors"
    })
    void a_survivor_whose_database_arrives_damaged_is_treated_as_damaged(
            String second, String set, String source) {
        start("CURRENT NO_VOLUME " + second, set, "OLDER", Load.BUSY);
        outage.nodes
                .on(call -> call.is("fetch_member") && call.argument(1).equals(main("a")))
                .after(call -> damageDatabaseIn(Path.of(call.argument(0))));
        onAllNodes("pause_etcd");
        outage.mayStopApi = true;

        Harness.Ran plan = outage.recover();
        assertTrue(plan.texts("data_copies", "kind").contains("damaged_member"), plan.shown());
        assertEquals(List.of(source), plan.texts("rebuilds", "from"), plan.shown());
        assertRecovers(Combination.ALL);
    }

    private static void damageDatabaseIn(Path fetched) {
        assertDoesNotThrow(() -> Files.write(MemberFiles.database(fetched), new byte[16384]));
    }
}
