package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.List;
import java.util.stream.Stream;

/**
 * The operator repeats a killed command, without a new plan. {@link KilledRecoveryTest} covers
 * other machines.
 */
@Tag("slow")
class InterruptedRebuildTest extends RebuildFixture {
    static Stream<String> ofGoBack() {
        return Kills.sample(
                List.of(
                        "keep_backup",
                        "stop_api_servers",
                        "pause_etcd",
                        "switch_member",
                        "start_etcd",
                        "start_api_servers"),
                4);
    }

    @ParameterizedTest
    @MethodSource("ofGoBack")
    void going_back_continues_after_a_kill(String function) {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAfter(function, command);
        assertTrue(recover(command).mustEnd("done", 0).json().get("return_set").isString());
        assertWentBack("main");
        assertEquals(6, nodes.changes.stream().filter("switch_member"::equals).count(), calls());
    }

    static Stream<String> ofSurvivor() {
        return Kills.sample(
                List.of("start_etcd", "stage_database", "stop_api_servers", "switch_member"), 3);
    }

    @ParameterizedTest
    @MethodSource("ofSurvivor")
    void a_switch_to_a_survivor_continues_after_a_kill(String function) {
        start(SURVIVOR);
        killAfter(function, confirming());
        recover("--yes").mustEnd("done", 0);
        assertEquals(2, account.made().size());

        assertNoKeyLost("main");
    }

    @Test
    void an_old_cluster_that_came_back_during_the_switch_is_saved_again() {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAfter("switch_member", command);
        nodes.rebootAll();
        int snapshots = account.cloud().snapshots().size();
        recover(command).mustEnd("done", 0);
        assertEquals(snapshots + 12, account.cloud().snapshots().size());
        assertWentBack("main");
    }

    @Tag("ci")
    @Test
    void a_member_that_was_switched_next_to_a_serving_quorum_is_started_by_the_rerun() {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAt("switch_member", 2, command);
        nodes.rebootAll();
        killAt("switch_member", 1, command);
        recover(command).mustEnd("done", 0);
        assertWentBack("main");
    }

    @Tag("ci")
    @Test
    void a_start_that_has_reached_only_a_quorum_is_finished_by_the_rerun() {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAt("start_etcd", 1, command);
        nodes.member("main", "c").pod().isStopped = true;
        recover(command).mustEnd("done", 0);
        assertWentBack("main");
    }
}
