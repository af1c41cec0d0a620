package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A check of the whole region notices a cluster whose volumes and nodes were just deleted. */
class VanishedClusterTest {
    private static final String GONE = "k001.mycompany.tld";
    private static final World STAYING = Worlds.fleet(1);

    private static Cloud start(int hoursAgo, UnaryOperator<World.Snapshot> edit) {
        Instant then = Instant.now().minus(Duration.ofHours(hoursAgo));
        World.Snapshot[] last =
                Stream.of(Worlds.set("last", Worlds.fleet(2), then))
                        .filter(snapshot -> snapshot.tags().containsValue(GONE))
                        .map(edit)
                        .toArray(World.Snapshot[]::new);
        World world = STAYING.plus(Worlds.set("now", STAYING, Instant.now())).plus(last);
        return Cloud.start(world, RestoreFixture.quick());
    }

    private static List<Integer> codes(Cloud cloud) {
        Harness harness = Harness.in(cloud);
        return List.of(harness.verify().code(), harness.verifySnapshots().code());
    }

    @ParameterizedTest
    @CsvSource({"1, 20", "25, 20", "27, 0"})
    void both_checks_fail_while_its_last_set_is_recent(int hoursAgo, int exit) {
        try (Cloud cloud = start(hoursAgo, snapshot -> snapshot)) {
            assertEquals(List.of(exit, exit), codes(cloud));
        }
    }

    @Test
    void it_keeps_its_metrics_and_is_named_in_one_line(@TempDir Path folder) throws IOException {
        Path metrics = folder.resolve("metrics");
        try (Cloud cloud = start(1, snapshot -> snapshot)) {
            String line =
                    Harness.in(cloud).verifySnapshots("-o", "line", "--metrics=" + metrics).out();

            assertTrue(line.startsWith("STALE 1 of 2 clusters: "), line);
            assertTrue(line.contains("; error: " + GONE + " CLUSTER_UNSEEN;"), line);
            assertTrue(Files.readString(metrics).contains("cluster=\"" + GONE + "\""));
        }
    }

    @Test
    void the_tag_that_the_hint_names_makes_both_checks_pass() {
        try (Cloud cloud = start(1, snapshot -> snapshot)) {
            for (Harness.Ran ran :
                    List.of(Harness.in(cloud).verify(), Harness.in(cloud).verifySnapshots())) {
                String hint = ran.texts("problems", "hint").get(0);
                assertTrue(hint.contains("Key=etcd-ops/state,Value=removed"), hint);
                assertFalse(ran.next().toString().contains("Value=removed"), "pasted unread");
            }
            String hint = Harness.in(cloud).verify().texts("problems", "hint").get(0);
            UnaryOperator<World.Snapshot> tag =
                    each -> hint.contains(each.id()) ? each.tag("etcd-ops/state", "removed") : each;
            try (Cloud tagged = start(1, tag)) {
                assertEquals(List.of(0, 0), codes(tagged));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void copies_from_another_region_are_no_cluster(boolean areOurs) {
        UnaryOperator<World.Snapshot> copy =
                snapshot ->
                        areOurs
                                ? snapshot.tag("etcd-ops/copy-of", "eu-west-1/" + snapshot.id())
                                : snapshot.volumeId("vol-ffffffff");
        try (Cloud cloud = start(1, copy)) {
            assertEquals(List.of(0, 0), codes(cloud));
        }
    }

    @Test
    void a_cluster_that_is_long_gone_is_not_looked_for_in_the_state_store() {
        try (Cloud cloud = start(100, snapshot -> snapshot)) {
            Harness.in(cloud)
                    .verifySnapshots("--state-store=s3://my-kops-state", "--max-backup-age=3650d")
                    .mustEnd("fresh", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"main", "events"})
    void one_etcd_cluster_without_volumes_fails_the_check_of_its_fresh_sets(String etcd) {
        World world = STAYING.plus(Worlds.set("now", STAYING, Instant.now()));
        for (String member : List.of("a", "b", "c")) {
            world = world.without(Worlds.volumeId(Worlds.CLUSTER, etcd, member));
        }
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness.Ran ran = Harness.in(cloud).verifySnapshots().mustEnd("lost", 20);
            assertEquals(List.of("NO_VOLUME", "NO_VOLUME", "NO_VOLUME"), ran.errors());
            assertTrue(ran.next().get(0).contains("verify-quorum-volumes"), ran.shown());
        }
    }
}
