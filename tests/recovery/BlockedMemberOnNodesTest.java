package recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Worlds;

import support.EtcdManagers;
import support.Harness;

import java.time.Duration;
import java.util.List;

/** Forces the race that {@code report_blocked} of {@code runbooks/on-a-node.sh} describes. */
class BlockedMemberOnNodesTest extends OnNodesFixture {
    /**
     * The leader cannot connect to c, so it cannot send its database. c still reaches the leader,
     * and asks to join. Once that is applied, the database may go. It contains the request, so no
     * entry follows it.
     *
     * <p>etcd also logs "too many requests" while it starts, so the log is emptied afterwards.
     */
    private static final String START_BLOCKED =
            """
            set -e
            c=$(holder c) others="$(holder a) $(holder b)"
            rule="to $(addresses $c) ipproto 6 dport 2380 prohibit"
            applied() { statuses $others | jq 'map(.raftAppliedIndex) | min'; }
            positions() { statuses $others | jq -c 'map({raftTerm, raftAppliedIndex})'; }
            has_asked() { [ "$(applied)" -gt "$before" ]; }
            on_nodes "ip rule add $rule" $others
            echo "Before the start: $(positions)"
            trap 'echo "At the end: $(positions)"' EXIT
            start_etcd $c
            before=$(applied)
            wait_until 120 has_asked
            on_nodes "ip rule del $rule" $others
            on_node $c ': >$(log_file)'
            wait_until 60 on_node $c 'log_here | grep -q too.many.requests'
            ! on_node $c answers_read
            """;

    private void blockMember(String missedKey) throws Exception {
        shell("stop_api_servers $(nodes) && pause_etcd $(holder c) && write_for_an_hour");
        put(missedKey);
        shell(START_BLOCKED);
    }

    @Test
    void the_waits_of_the_runbooks_unblock_the_member() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.6");
        blockMember("/late");
        shell("wait_until 60 has_leader $(holder c)");
        blockMember("/later");
        shell("start_all $(nodes)");
        assertKeys("/early /late /later", "/early /late /later");
    }

    @Test
    void a_game_day_and_recover_unblock_the_member() throws Exception {
        startWithoutSnapshots("three-masters", EtcdManagers.NEWEST, "3.7");
        blockMember("/late");
        assertTrue(cluster().serve(Worlds.CLUSTER, List.of("etcd-c"), Duration.ofMinutes(1)));
        blockMember("/later");
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.err().contains("replace"), ran.err());
        assertKeys("/early /late /later", "/early /late /later");
    }
}
