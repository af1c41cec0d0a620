package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.PracticeClock;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** A deleted volume is offered as its member's data, unless the member has gone on without it. */
class LastVolumeInBinTest {
    private static final Instant NOW = Instant.parse("2027-03-01T12:00:00Z");
    private static final World THREE = Worlds.named("three-masters");
    private static final World.Volume DELETED =
            THREE.volume(Worlds.volumeId(Worlds.CLUSTER, "main", "a"));

    /** The member's other volume, such as a restored one. */
    private static final World WITH_OTHER =
            THREE.without(DELETED.id()).plus(DELETED.id(Worlds.id("vol", "other")));

    private static Instant ago(int hours) {
        return NOW.minus(Duration.ofHours(hours));
    }

    private static boolean isOffered(int deletedHoursAgo, World.Snapshot[] laterSet) {
        World world = THREE.without(DELETED.id()).plus(Worlds.set("own", THREE, ago(5)));
        try (Cloud cloud =
                Cloud.start(
                        world.plus(laterSet),
                        RestoreFixture.quick()
                                .clock(PracticeClock.manual(NOW))
                                .recycleBin(Duration.ofDays(7)))) {
            cloud.recycle(DELETED.detached(), ago(deletedHoursAgo));
            return Harness.in(cloud).verify().next().stream()
                    .anyMatch(next -> next.contains("recycle-bin --volume-id " + DELETED.id()));
        }
    }

    @Test
    void only_a_snapshot_after_its_deletion_makes_it_an_earlier_volume() {
        World.Snapshot[] set = Worlds.set("other", WITH_OTHER, ago(3));
        // It may have served again after a rollback.
        assertEquals(List.of(true, false), List.of(isOffered(1, set), isOffered(4, set)));
    }

    @Test
    void a_later_copy_from_the_region_before_a_failover_does_not() {
        World.Snapshot[] copies =
                Stream.of(Worlds.set("copied", WITH_OTHER, ago(3)))
                        .map(copy -> copy.tag("etcd-ops/source-start-at", ago(3).toString()))
                        .toArray(World.Snapshot[]::new);
        assertTrue(isOffered(4, copies));
    }
}
