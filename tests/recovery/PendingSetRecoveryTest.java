package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** All volumes of main are lost while the latest snapshot set is pending. */
@Tag("ci")
class PendingSetRecoveryTest extends RebuildFixture {
    @Test
    void recover_waits_for_the_set_even_if_it_may_not_read_snapshots() {
        Instant now = Instant.now();
        World world = NO_VOLUME.plus(Worlds.set("night-1", THREE, now.minus(Duration.ofDays(1))));
        World.Snapshot[] today = Worlds.set("today", THREE, now.minusSeconds(60));
        for (World.Snapshot snapshot : today) {
            world = world.plus(snapshot.state("pending", "10%"));
        }
        start(world, RestoreFixture.quick().snapshotTakes(Duration.ofMinutes(10)));

        recover(confirming()).mustEnd("done", 0);

        List<String> sources =
                account.made().stream()
                        .map(World.Volume::snapshotId)
                        .filter(id -> !id.isEmpty())
                        .toList();
        assertEquals(2, sources.size());
        assertTrue(Stream.of(today).map(World.Snapshot::id).toList().containsAll(sources));
        assertRestored();
    }
}
