package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import support.Harness;

import java.util.List;

/** What a command says about options that only other commands have. */
class UnsupportedOptionTest {
    @Test
    void commands_for_whole_snapshot_sets_do_not_offer_etcd() {
        Harness tool = new Harness(null);
        assertFalse(tool.prune("--help").out().contains("--etcd"));
        assertFalse(tool.copySnapshots("--help").out().contains("--etcd"));
        assertTrue(tool.restoreVolume("--help").out().contains("--etcd"));
    }

    @Test
    void dry_run_is_answered_with_the_command_that_plans() {
        Harness tool = new Harness(null);
        String[] typed = {"--cluster", "a.tld", "--yes", "--dry-run", "--plan", "3f9a1c2b77aa"};
        for (Harness.Ran ran :
                List.of(
                        tool.fixTags(typed),
                        tool.restoreVolume(typed),
                        tool.prune(typed),
                        tool.copySnapshots(typed),
                        tool.fixTags("--dry-run=client", "--yes=true", "--cluster", "a.tld"))) {
            assertEquals(2, ran.code(), ran.err());
            assertTrue(ran.errLines().get(0).contains("planning is the default"), ran.err());
            assertTrue(ran.errLines().get(1).endsWith(" --cluster a.tld"), ran.err());
            assertFalse(ran.errLines().get(1).contains("--yes"), ran.err());
        }
    }
}
