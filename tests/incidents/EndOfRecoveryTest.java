package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.util.List;

/** The printed steps of a restore end with the runbook after-a-restore. */
class EndOfRecoveryTest {
    private static final String RUNBOOK = "# Read runbooks/after-a-restore.md, ";

    private static String lastStep(Harness.Ran ran) {
        List<String> way = ran.texts("way", "line");
        assertFalse(ran.next().toString().contains(RUNBOOK), ran.shown());
        return way.get(way.size() - 1);
    }

    private static String lastStep(World world) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            return lastStep(account.verify());
        }
    }

    @Test
    void restarts_are_requested_until_the_last_step_if_no_member_survives() {
        World world = RestoreFixture.quorumLost().without(TruthTable.vol("main", "a"));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            String last = lastStep(account.verify());
            assertTrue(last.startsWith(RUNBOOK) && last.contains("restart"), last);
            assertEquals(last, lastStep(account.restoreS1()));
            assertEquals(last, lastStep(account.verify()));
        }
    }

    @Test
    void restarts_are_requested_if_the_only_survivor_may_have_been_behind() {
        String last = lastStep(RestoreFixture.quorumLost());
        assertTrue(last.startsWith(RUNBOOK) && last.contains("restart"), last);
    }

    @Test
    void no_restarts_are_requested_after_an_empty_volume() {
        String last = lastStep(Worlds.named("one-volume-gone"));
        assertTrue(last.startsWith(RUNBOOK) && !last.contains("restart"), last);
    }

    @Test
    void steps_that_restore_nothing_do_not_mention_the_runbook() {
        assertFalse(lastStep(Worlds.named("tags-wrong")).startsWith(RUNBOOK));
        assertFalse(lastStep(Worlds.named("nodes-gone")).startsWith(RUNBOOK));
    }
}
