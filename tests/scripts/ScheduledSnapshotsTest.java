package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import practice.Cloud;
import practice.Fault;
import practice.Settings;
import practice.World;
import practice.Worlds;
import support.Harness;
import support.Processes;

/** snapshot-all as schedulers run it: twice for one moment, over many clusters, beside other tools, and killed. */
@Tag("slow")
class ScheduledSnapshotsTest {
    private static final World THREE = Worlds.named("three-masters");

    private static Harness.Ran snapshotAll(Cloud cloud, String... args) {
        return Harness.in(cloud).snapshotAll(args);
    }

    /** How many snapshots each cluster has. */
    private static Map<String, Long> byCluster(Cloud cloud) {
        return cloud.snapshots().stream().collect(Collectors.groupingBy(s -> s.tags().get("KubernetesCluster"), TreeMap::new,
                Collectors.counting()));
    }

    /** EC2 shows the first snapshots late, so that both runs find the set empty. Then only the 15-second rule is left. */
    @Test
    void two_runs_for_one_moment_make_one_set() throws Exception {
        try (Cloud cloud = Cloud.start(THREE, Settings.defaults().snapshotTakes(Duration.ofSeconds(1)))) {
            cloud.fault(new Fault("CreateSnapshots", 1, 6, 0, 0, Fault.Kind.STALE_READS, Duration.ofSeconds(5)));
            String[] hourly = {"--set", "2026-11-21T03:00:00+01:00"};
            List<CompletableFuture<Harness.Ran>> both = Stream.of(1, 2)
                    .map(run -> CompletableFuture.supplyAsync(() -> snapshotAll(cloud, hourly), task -> new Thread(task).start()))
                    .toList();
            List<String> statuses = new ArrayList<>();
            for (CompletableFuture<Harness.Ran> run : both) {
                Harness.Ran ended = run.get();
                assertEquals(0, ended.code(), ended.err());
                JsonNode report = ended.json();
                report.get("sets").forEach(set -> assertEquals("20261121T020000Z restorable",
                        set.get("set").asText() + " " + set.get("verdict").asText()));
                report.get("changes").forEach(c -> statuses.add(c.get("action").asText() + " " + c.get("status").asText()));
            }
            assertEquals(6, cloud.snapshots().size());
            assertEquals(6, statuses.stream().filter("create_snapshot done"::equals).count(), statuses.toString());
            assertEquals(6, statuses.stream().filter("create_snapshot already"::equals).count(), statuses.toString());
        }
    }

    /** The second look at snapshots counts the pending ones. A reply that cannot be read may mean anything. */
    @ParameterizedTest
    @CsvSource({"DENIED, 1, 0, 6", "REPLY_CUT, 99, 22, 0"})
    void who_may_not_count_pending_snapshots_goes_on_and_who_cannot_takes_none(Fault.Kind kind, int times, int code, int taken)
            throws Exception {
        try (Cloud cloud = Cloud.start(THREE, Settings.defaults().snapshotTakes(Duration.ZERO))) {
            cloud.fault(new Fault("DescribeSnapshots", 2, times, 0, 0, kind, Duration.ZERO));
            assertEquals(code, snapshotAll(cloud).code());
            assertEquals(taken, cloud.snapshots().size());
        }
    }

    @Test
    void a_run_that_is_killed_leaves_every_cluster_whole_or_untouched() throws Exception {
        Settings anHour = Settings.defaults().snapshotTakes(Duration.ofHours(1)).throttling(false);
        try (Cloud cloud = Cloud.start(Worlds.fleet(18), anHour)) {
            Processes.Started run = Harness.process(cloud.endpoint(), "SnapshotAll", "--set", "h1");
            run.awaitErr("Still waiting to snapshot ", 1);
            run.signal("KILL");
            run.end();
            assertEquals(16, byCluster(cloud).size());
            assertEquals(List.of(6L), byCluster(cloud).values().stream().distinct().toList());

            cloud.clock().advance(Duration.ofHours(1));
            snapshotAll(cloud, "--set", "h1", "--no-wait").mustEnd("done", 0);
            assertEquals(18, byCluster(cloud).size());
            assertEquals(List.of(6L), byCluster(cloud).values().stream().distinct().toList());
        }
    }

    /** Another tool's snapshots are pending; EC2 takes 100 in all. */
    private static World beside(int pending) {
        return THREE.plus(IntStream.range(0, pending).mapToObj(n -> World.Snapshot.of(Worlds.id("snap", "other/" + n),
                THREE.volumes().get(0).id(Worlds.id("vol", "other/" + n)), Instant.now()).tags(Map.of()).state("pending", "0%"))
                .toArray(World.Snapshot[]::new));
    }

    private static long createCalls(Cloud cloud) {
        return cloud.journal().stream().filter(r -> r.action().equals("CreateSnapshots")).count();
    }

    @ParameterizedTest
    @CsvSource({"94, false", "95, true"})
    void a_cluster_waits_until_EC2_takes_all_of_it(int pending, boolean waits) throws Exception {
        try (Cloud cloud = Cloud.start(beside(pending), Settings.defaults().snapshotTakes(Duration.ofSeconds(3)))) {
            Harness.Ran ran = snapshotAll(cloud).mustEnd("done", 0);
            assertEquals(waits, ran.err().contains("the region has " + pending + " pending snapshots, and EC2 allows 100"));
            assertEquals(3, createCalls(cloud));
        }
    }

    @Test
    void without_room_in_time_nothing_is_begun() throws Exception {
        try (Cloud cloud = Cloud.start(beside(95), Settings.defaults().snapshotTakes(Duration.ofHours(1)))) {
            Harness.Ran ran = snapshotAll(cloud, "--timeout", "0s").mustEnd("unknown", 22);
            assertTrue(ran.err().contains("PendingSnapshotLimitExceeded: the region has 95 pending snapshots"), ran.err());
            assertEquals(0, createCalls(cloud));
        }
    }

    /** The count is the second call: the first looks for records of the volumes. */
    @Test
    void a_cluster_that_another_tool_overtook_is_finished_as_soon_as_there_is_room() throws Exception {
        try (Cloud cloud = Cloud.start(beside(97), Settings.defaults().snapshotTakes(Duration.ofSeconds(3)))) {
            cloud.fault(Fault.nth(2, "DescribeSnapshots", Fault.Kind.DENIED));
            Harness.Ran ran = snapshotAll(cloud).mustEnd("done", 0);
            assertFalse(ran.err().contains("Still waiting"), ran.err());
            assertTrue(createCalls(cloud) > 3);
            assertEquals(List.of("restorable", "restorable"), ran.texts("sets", "verdict"));
        }
    }

    @Test
    void one_look_serves_all_clusters() throws Exception {
        Settings quick = Settings.defaults().snapshotTakes(Duration.ofMillis(1)).throttling(false).emptyPages(false);
        try (Cloud cloud = Cloud.start(Worlds.fleet(5), quick)) {
            snapshotAll(cloud).mustEnd("done", 0);
            List<String> looks = cloud.journal().stream().filter(r -> r.action().equals("DescribeSnapshots"))
                    .filter(r -> r.parameters().getOrDefault("Filter.1.Name", "").equals("snapshot-id"))
                    .map(r -> Long.toString(r.parameters().keySet().stream().filter(k -> k.startsWith("Filter.1.Value")).count()))
                    .toList();
            assertEquals(List.of("6", "6", "6", "6", "6", "30"), looks, "the tags of each cluster, then the end of all");
        }
    }
}
