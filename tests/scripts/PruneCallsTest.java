package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import output.Console;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;

/**
 * How many calls prune-snapshots makes. They grow with what is deleted, and not with what else the
 * region holds.
 */
class PruneCallsTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final int OF_SET = 6;

    /** Two new sets, which stay, and so many old ones. */
    private static World world(int old) {
        Instant now = Instant.now().truncatedTo(ChronoUnit.HOURS);
        World world = THREE;
        for (int n = 0; n < old + 2; n++) {
            world = world.plus(Worlds.set("s" + n, THREE, now.minus(Duration.ofHours(n))));
        }
        return world;
    }

    /** Another cluster's snapshots, and a volume of somebody else's for each. */
    private static World amongOthers(World world, int others) {
        World with = world;
        for (int n = 0; n < others; n++) {
            World.Volume volume =
                    World.Volume.gp3(
                            Worlds.id("vol", "other" + n), "eu-central-1a", 20, Instant.now());
            with =
                    with.plus(volume)
                            .plus(
                                    World.Snapshot.of(
                                            Worlds.id("snap", "other" + n), volume, Instant.now()));
        }
        return with;
    }

    @ParameterizedTest
    @CsvSource({"5, 0", "5, 1500", "20, 0"})
    void so_many_calls_a_set_whatever_else_the_region_holds(int old, int others) {
        try (Cloud cloud =
                Cloud.start(
                        amongOthers(world(old), others),
                        RestoreFixture.quick().emptyPages(false))) {
            Harness.Ran ran =
                    new Harness(cloud.endpoint())
                            .prune("--cluster", Worlds.CLUSTER, "--keep-last=2", "--yes");
            ran.mustEnd("done", 0);
            Map<String, Long> calls =
                    cloud.journal().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            call -> call.action(),
                                            TreeMap::new,
                                            Collectors.counting()));
            long all = calls.values().stream().mapToLong(Long::longValue).sum();
            assertEquals(old * OF_SET, calls.get("DeleteSnapshot"), calls.toString());
            assertEquals(old, calls.get("CreateTags"), calls.toString());
            int reads = 6 * old + (others > 0 ? 30 : 20);
            assertTrue(
                    all - calls.get("DeleteSnapshot") - calls.get("CreateTags") <= reads,
                    all + " calls: " + calls);
        }
    }

    /** A clock on which a minute passes at each look. */
    private static Harness.Ran within(String time, Cloud cloud) {
        AtomicLong minutes = new AtomicLong();
        Instant begun = Instant.now();
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Console console =
                new Console(
                        new PrintStream(out, true, UTF_8),
                        new PrintStream(err, true, UTF_8),
                        false,
                        false,
                        Map.of("NO_COLOR", "1"),
                        () -> begun.plus(Duration.ofMinutes(minutes.getAndIncrement())));
        int code =
                new PruneSnapshots()
                        .run(
                                new String[] {
                                    "--region",
                                    "eu-central-1",
                                    "--endpoint-url",
                                    cloud.endpoint().toString(),
                                    "--cluster",
                                    Worlds.CLUSTER,
                                    "--keep-last=2",
                                    "--yes",
                                    "--timeout",
                                    time
                                },
                                console);
        return new Harness.Ran(code, out.toString(UTF_8), err.toString(UTF_8));
    }

    @Test
    void what_does_not_fit_into_the_time_is_left_whole_for_the_next_run() {
        try (Cloud cloud = Cloud.start(world(9), RestoreFixture.quick())) {
            Harness.Ran ran = within("8m", cloud).mustEnd("partial", 21);
            assertTrue(ran.err().contains("not enough time before --timeout"), ran.err());
            Map<String, Long> left =
                    cloud.snapshots().stream()
                            .collect(
                                    Collectors.groupingBy(
                                            s -> s.tags().get("etcd-ops/set"),
                                            Collectors.counting()));
            assertTrue(left.size() > 2 && left.size() < 11, left.toString());
            assertEquals(Set.of((long) OF_SET), Set.copyOf(left.values()), left.toString());
            assertTrue(
                    cloud.snapshots().stream()
                            .noneMatch(s -> s.tags().containsKey("etcd-ops/state")),
                    "none is marked");
            within("99m", cloud).mustEnd("done", 0);
            assertEquals(2 * OF_SET, cloud.snapshots().size());
        }
    }
}
