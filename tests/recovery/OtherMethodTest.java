package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Worlds;

import scripts.recovery.nodes.NodeCommands;

import support.Harness;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The operator confirms the data. Any step that keeps it may follow in the same run. */
@Tag("ci")
class OtherMethodTest extends ModelFixture {

    private static final String UNREACHABLE =
            "main.log={\"msg\":\"prober detected unhealthy status\",\"remote-peer-id\":\"%s\"}";

    @Test
    void a_method_that_would_lose_more_needs_another_confirmation() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        // Only its status shows its writes, so no warning about its WAL stops the run instead.
        outage.nodes.member("main", "a").pod().hasServed = true;
        outage.nodes.sendEmptyWals();
        outage.nodes
                .on("keep_backup")
                .nth(1)
                .before(call -> change("a", data -> data.damaged(Combination.Damage.BOTH.parts())));
        confirm().mustEnd("partial", 21);
        assertFalse(outage.nodes.changes.contains("switch_member"));
        assertRecovers(1);
    }

    /** etcd logs that it cannot reach the damaged member b, whatever else is wrong. */
    private void startWithoutElection(String... unreachable) {
        start("CURRENT DAMAGED CURRENT", "MISSING", "OLDER");
        for (String name : List.of("a", "c")) {
            Member member = outage.nodes.member("main", name);
            member.pod().isIsolated = true;
            for (String peer : unreachable) {
                member.host().reported.add(UNREACHABLE.formatted(peer));
            }
        }
    }

    @Test
    void members_that_start_and_elect_no_leader_are_offered_a_switch() throws Exception {
        start("LATE_NODE DAMAGED CURRENT", "OLDER", "OLDER");
        Member member = outage.nodes.member("main", "c");
        member.pod().isIsolated = true;
        member.host().reported.add(UNREACHABLE.formatted("b"));
        outage.nodes.on("switch_member").after(call -> member.pod().isIsolated = false);

        Harness.Ran failed = confirm().mustEnd("partial", 21);
        assertTrue(failed.err().contains("failed (wait for a leader"), failed.shown());
        String offered = failed.next().toString().replaceFirst(".*--to (vol-\\w+).*", "$1");
        assertTrue(offered.startsWith("vol-"), failed.shown());

        confirm("--to", offered).mustEnd("done", 0);
        assertEquals(Combination.keys(Combination.ALL), outage.main().keys().subList(0, 7));
    }

    @Test
    void a_damaged_member_explains_one_unreachable_peer_but_not_the_outage() {
        startWithoutElection("b");
        Harness.Ran ran = outage.recover();
        assertFalse(ran.texts("causes", "code").contains("PEERS_UNREACHABLE"), ran.shown());
        assertTrue(ran.next().toString().contains("--to vol-"), ran.shown());
    }

    @Test
    void members_that_cannot_reach_each_other_are_not_switched() {
        startWithoutElection("b", "c");
        Harness.Ran ran = outage.recover();
        assertTrue(ran.texts("causes", "code").contains("PEERS_UNREACHABLE"), ran.shown());
        assertFalse(ran.next().toString().contains("--to vol-"), ran.shown());
    }

    @Test
    void the_first_plan_after_a_wrong_tag_counts_no_damaged_member() {
        String volume = RecoverFixture.main("b");
        outage =
                new ModelOutage(
                        Combination.parse(
                                "NO_VOLUME CURRENT DAMAGED set=MISSING backup=OLDER damage=DATABASE"),
                        home,
                        world ->
                                world.withVolume(
                                        volume,
                                        each -> each.detached().untag("KubernetesCluster")));
        Harness.Ran plan = outage.recover();
        assertEquals(
                "none_if_survivor_current",
                plan.json().at("/recovery/data_loss").asString(),
                plan.shown());
        assertRecovers(Combination.ALL);
    }

    @Test
    void a_survivor_without_a_WAL_does_not_outrank_the_backup_and_two_complete_WALs() {
        start("CURRENT DAMAGED DAMAGED", "MISSING", "OLDER");
        // etcd starts from nothing if its data directory is gone and a peer answers.
        change("a", data -> data.with(List.of()));
        assertRecovers(Combination.ALL);
    }

    @Test
    void new_keys_do_not_let_a_stale_member_start_before_the_switch() {
        start("BEHIND DAMAGED DAMAGED", "MISSING", "OLDER");
        outage.nodes
                .member("main", "a")
                .host()
                .reported
                .add(RecoverFixture.main("a") + ".damaged_keys=pki/main/peers/me");
        assertRecovers(Combination.ALL);
        assertFalse(outage.nodes.changes.contains("set_files_aside"));
    }

    @Test
    void a_database_that_no_node_can_restore_is_followed_by_another_with_the_same_writes() {
        start("DAMAGED", "OLDER", "OLDER");
        outage.nodes
                .on("stage_database")
                .nth(1)
                .instead(call -> {
                    call.output().accept("cannot restore the database: panic");
                    return NodeCommands.Exit.COPY_UNUSABLE;
                });
        confirm().mustEnd("partial", 21);
        assertRecovers(Combination.ALL);
    }

    @Test
    void a_member_without_its_state_file_and_its_keys_is_not_taken_for_an_unfinished_switch() {
        start("CURRENT DAMAGED DAMAGED", "MISSING", "OLDER");
        disk("a").state = Optional.empty();
        disk("a").started.clear();
        assertTrue(outage.recover().json().get("unfinished").isNull());
        assertRecovers(Combination.ALL);
    }

    @Test
    void a_switch_under_the_quota_alarm_needs_one_confirmation() {
        start("CURRENT NO_VOLUME NO_VOLUME", "MISSING", "OLDER");
        outage.main().alarms.add("NOSPACE");
        assertRecovers(Combination.ALL);
        assertEquals(Set.of(), outage.main().alarms);
    }

    @Test
    void a_switch_of_events_leaves_the_API_servers_running() {
        outage =
                new ModelOutage(
                        Combination.parse(
                                "CURRENT CURRENT CURRENT set=MISSING backup=OLDER damage=DATABASE"),
                        home,
                        world ->
                                world.without(Worlds.volumeId(Worlds.CLUSTER, "events", "b"))
                                        .without(Worlds.volumeId(Worlds.CLUSTER, "events", "c")));
        assertRecovers(Combination.ALL);
        assertEquals(
                List.of("stop_manager", "switch_member", "switch_member", "switch_member"),
                outage.nodes.changes.stream()
                        .filter(call -> call.matches("stop_.*|switch_member"))
                        .toList());
        assertTrue(
                outage.nodes
                        .quorum("events")
                        .keys()
                        .containsAll(Combination.keys(Combination.ALL)));
    }
}
