package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import java.util.Map;
import java.util.stream.IntStream;

/** Other tools have many pending snapshots. The simulator refuses more than 100 in a region. */
class PendingLimitTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String WAITING = "Still waiting to snapshot ";

    private static Cloud startWithPending(int count) {
        World.Snapshot[] others =
                IntStream.range(0, count)
                        .mapToObj(PendingLimitTest::ofOtherTool)
                        .toArray(World.Snapshot[]::new);
        return Cloud.start(
                THREE.plus(others),
                RestoreFixture.quick()
                        .clock(PracticeClock.manual(SetHistory.NOW))
                        .snapshotTakes(Duration.ofSeconds(30)));
    }

    private static World.Snapshot ofOtherTool(int number) {
        World.Volume volume = THREE.volumes().get(0).id(Worlds.id("vol", "other/" + number));
        return World.Snapshot.of(Worlds.id("snap", "other/" + number), volume, SetHistory.NOW)
                .tags(Map.of())
                .state("pending", "0%");
    }

    private static List<World.Snapshot> ours(Cloud cloud) {
        return cloud.snapshots().stream().filter(each -> !each.tags().isEmpty()).toList();
    }

    private static void assertOneWholeSetWithItsSkew(Cloud cloud, Harness.Ran ran) {
        assertEquals(List.of("restorable", "restorable"), ran.texts("sets", "verdict"));
        assertEquals(6, ours(cloud).size());
        assertEquals(1, SetHistory.names(ours(cloud)).size());
        List<Instant> starts = ours(cloud).stream().map(World.Snapshot::startAt).sorted().toList();
        assertEquals(
                Duration.between(starts.get(0), starts.get(5)).toMillis(),
                ran.json().get("summary").get("skew_ms").asLong());
        assertTrue(ran.warnings().contains("SKEWED_SET"), ran.shown());
    }

    @Test
    void the_snapshots_that_EC2_accepts_start_at_once() {
        try (Cloud cloud = startWithPending(95)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--timeout", "0s", "--no-wait");

            ran.mustEnd("partial", 21);
            assertEquals(4, ours(cloud).size());
            assertTrue(ran.errors().contains("PendingSnapshotLimitExceeded"), ran.shown());

            cloud.clock().advance(Duration.ofMinutes(1));
            Harness.Ran again = Harness.in(cloud).paste(ran.next().get(1)).mustEnd("done", 0);
            assertOneWholeSetWithItsSkew(cloud, again);
        }
    }

    @Test
    void a_refusal_midway_ends_in_one_whole_set_that_shows_its_skew() {
        try (Cloud cloud = startWithPending(97)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll().mustEnd("done", 0);

            assertOneWholeSetWithItsSkew(cloud, ran);
            assertEquals(1, ran.errLines().stream().filter(it -> it.startsWith(WAITING)).count());
        }
    }

    @Test
    void the_last_free_places_are_used_without_a_wait() {
        try (Cloud cloud = startWithPending(94)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll().mustEnd("done", 0);

            assertFalse(ran.err().contains(WAITING), ran.err());
        }
    }
}
