package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The operator repeats a killed command, without a new plan. {@link KilledRecoveryTest} covers
 * other machines.
 */
@Tag("slow")
class InterruptedRebuildTest extends RebuildFixture {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "keep_backup",
                "stop_api_servers",
                "pause_etcd",
                "switch_member",
                "start_etcd",
                "start_api_servers"
            })
    void going_back_continues_after_a_kill(String function) {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAfter(function, command);
        assertTrue(recover(command).mustEnd("done", 0).json().get("return_set").isTextual());
        assertRestored();
        assertEquals(6, disks.calls.stream().filter("switch_member"::equals).count(), calls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"start_etcd", "stop_api_servers", "write_first_state"})
    void a_rejoin_continues_after_a_kill(String function) {
        start(SURVIVOR);
        killAfter(function, confirming());
        recover("--yes").mustEnd("done", 0);
        assertEquals(2, account.made().size());
        assertEquals(1, disks.calls.stream().filter("write_first_state"::equals).count());
    }

    @Test
    void an_old_cluster_that_came_back_during_the_switch_is_saved_again() {
        start(HEALTHY);
        String[] command = confirming("--to", BACKUP);
        killAfter("switch_member", command);
        disks.rebootAll();
        int snapshots = account.cloud().snapshots().size();
        recover(command).mustEnd("done", 0);
        assertEquals(snapshots + 12, account.cloud().snapshots().size());
        assertRestored();
    }
}
