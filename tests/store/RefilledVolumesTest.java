package store;

import static org.junit.jupiter.api.Assertions.assertFalse;

import org.junit.jupiter.api.Test;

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
    void without_a_state_store_the_printed_confirmation_ends_the_alarm() {
        takeSet("before", "P2D", "own", OWN);
        List.of("a", "b", "c").forEach(this::replaceWithBlankVolume);
        backUp("PT10M", "restored", OWN);
        Harness withoutStore = Harness.in(cloud());
        withoutStore.snapshotAll().mustEnd("degraded", 21);

        Harness.Ran stale = withoutStore.verifySnapshots().mustEnd("stale", 20);
        assertFalse(stale.next().toString().contains("data-confirmed"), "it needs a decision");
        String hint =
                stale.texts("problems", "hint")
                        .get(stale.texts("problems", "code").indexOf("MADE_ANEW"));

        withoutStore.paste(hint.substring(hint.indexOf("snapshot-all"))).mustEnd("done", 0);
        withoutStore.verify().mustEnd("healthy", 0);
        withoutStore.verifySnapshots().mustEnd("fresh", 0);
    }
}
