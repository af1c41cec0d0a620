package command;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import support.Harness;

/** The help does not offer an option that its command rejects. */
class UnsupportedOptionTest {
    @Test
    void commands_for_whole_snapshot_sets_do_not_offer_etcd() {
        Harness tool = new Harness(null);
        assertFalse(tool.prune("--help").out().contains("--etcd"));
        assertFalse(tool.copySnapshots("--help").out().contains("--etcd"));
        assertTrue(tool.restoreVolume("--help").out().contains("--etcd"));
    }
}
