package store;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.util.List;

/** An S3 backup was restored onto blank volumes, which EC2 cannot tell from empty ones. */
class RefilledVolumesTest extends BackupFixture {
    private void replaceWithBlankVolume(String member) {
        World.Volume old = world.volume(Worlds.volumeId(C, "main", member));
        World.Volume blank = old.id(Worlds.id("vol", "blank " + member)).createdAt(ago("PT1H"));
        world = world.without(old.id()).plus(blank.attachedTo(Worlds.instanceId(C, member)));
    }

    @Test
    void without_a_state_store_the_advised_snapshot_set_is_one_that_counts() {
        takeSet("before", "P2D", "own", OWN);
        List.of("a", "b", "c").forEach(this::replaceWithBlankVolume);
        backUp("PT10M", "restored", OWN);
        Harness withoutStore = Harness.in(cloud());
        withoutStore.snapshotAll("--set", "data-confirmed-1").mustEnd("degraded", 21);

        Harness.Ran stale = withoutStore.verifySnapshots().mustEnd("stale", 20);

        assertTrue(stale.warnings().contains("MADE_ANEW"), stale.shown());
        assertTrue(stale.out().contains("run snapshot-all with --state-store"), stale.shown());
        assertFalse(stale.next().toString().contains("snapshot-all"), "it would not help");
        withoutStore.snapshotAll("--state-store", StateStore.URL).mustEnd("done", 0);
        withoutStore.verifySnapshots().mustEnd("fresh", 0);
    }
}
