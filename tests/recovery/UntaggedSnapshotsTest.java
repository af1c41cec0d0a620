package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.util.Map;

/** All volumes of main are lost, and only the untagged snapshots of node images are left. */
@Tag("ci")
class UntaggedSnapshotsTest extends ModelFixture {
    private static final String SNAPSHOT = Worlds.id("snap", "of an image");

    @Test
    void every_refusal_leads_to_the_export_which_recover_restores() {
        World.Volume volume = Worlds.named("three-masters").volume(RecoverFixture.main("a"));
        outage =
                new ModelOutage(
                        Combination.parse(
                                "NO_VOLUME NO_VOLUME NO_VOLUME set=MISSING backup=MISSING damage=DATABASE"),
                        home,
                        world ->
                                world.plus(
                                        World.Snapshot.of(SNAPSHOT, volume, ModelOutage.timeOf(7))
                                                .tags(Map.of())));
        outage.volumes.put(SNAPSHOT, outage.data("main", "a", 7));
        Harness tool = Harness.in(outage.account.cloud()).with(outage.variables);

        Harness.Ran bySet = tool.restoreVolume("--set", SNAPSHOT).mustEnd("refused", 20);
        assertTrue(bySet.out().contains("inspect-snapshot SNAP --export"), bySet.out());
        Harness.Ran alone =
                tool.restoreVolume("--snapshot", SNAPSHOT, "--etcd", "main", "--member", "a")
                        .mustEnd("refused", 20);
        assertTrue(alone.out().contains("inspect-snapshot " + SNAPSHOT + " --export"), alone.out());

        Harness.Ran exported = tool.inspect(SNAPSHOT, "--export", StateStore.URL, "--yes");
        assertEquals(1, exported.json().path("exports").size(), exported.shown());
        // No etcd is on this PATH to replay the last write from the WAL.
        assertRecovers(6);
    }
}
