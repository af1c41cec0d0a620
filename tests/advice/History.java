package advice;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import practice.Cloud;
import practice.PracticeClock;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import report.Report;

import sets.SnapshotTags;

import support.Harness;
import support.RestoreFixture;

import year.Deployment;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;

/**
 * What two months of the advised team's schedule and a restore drill have left. The stack's own
 * jobs copy and prune. The snapshot sets are put in place, because taking them would take minutes.
 */
final class History {
    /** Just after the daily pruning, so that no snapshot or backup is later than its deletions. */
    static final Instant NOW = Instant.parse("2026-05-05T03:30:00Z");

    static final Duration BIN_KEEPS = Duration.ofDays(7);

    /** Before these last days, only the snapshots and copies of one day a week are made. */
    private static final int BUSY_DAYS = 8;

    private static final Instant MIDNIGHT = Instant.parse("2026-05-05T00:00:00Z");
    private static final Instant UPGRADE = MIDNIGHT.minus(Duration.ofDays(3));
    private static final List<String> REGIONS = List.of(Worlds.REGION, Team.BACKUP_REGION);
    private static final FutureTask<History> LIVED = new FutureTask<>(History::create);

    /** A snapshot that a job has deleted. */
    record Pruned(String region, World.Snapshot snapshot, Instant at) {}

    final List<Pruned> pruned = new ArrayList<>();
    final Map<String, List<World.Snapshot>> kept = new HashMap<>();
    final List<World.Volume> drill = new ArrayList<>();

    private History() {}

    /** All tests share one, or its failure. */
    static History get() {
        LIVED.run();
        return assertDoesNotThrow(() -> LIVED.get());
    }

    private static History create() {
        History history = new History();
        PracticeClock clock = PracticeClock.manual(MIDNIGHT.minus(Duration.ofDays(64)));
        try (Cloud cloud = Cloud.start(Team.ADVISED.world(), RestoreFixture.quick().clock(clock))) {
            history.live(cloud);
        }
        return history;
    }

    /** The snapshot set that a team's schedule takes at this time. */
    static List<World.Snapshot> set(Team team, World world, Instant at) {
        String name = Report.RUN_TIME.format(at);
        String description = SnapshotTags.description(team.names.cluster(), name);
        return Stream.of(Worlds.set(name, world, at))
                .map(snapshot -> snapshot.description(description))
                .toList();
    }

    /** Of the snapshot sets that remain, oldest first. */
    List<Instant> times() {
        return kept.get(Worlds.REGION).stream()
                .map(snapshot -> snapshot.tags().get("etcd-ops/set"))
                .distinct()
                .sorted()
                .map(name -> Report.RUN_TIME.parse(name, Instant::from))
                .toList();
    }

    private void live(Cloud cloud) {
        World world = Team.ADVISED.world();
        Deployment released = Team.releasedStack();
        Deployment upgraded = Team.ADVISED.stack();
        for (Instant hour = cloud.clock().now();
                hour.isBefore(NOW);
                hour = hour.plusSeconds(3600)) {
            Deployment stack = hour.isBefore(UPGRADE) ? released : upgraded;
            for (Deployment.Job job : stack.jobs()) {
                Instant at = hour.plus(Duration.ofMinutes(job.minute()));
                if (isDue(job, at)) {
                    cloud.clock().advanceTo(at);
                    if (job.name().equals("Snapshot")) {
                        set(Team.ADVISED, world, at).forEach(cloud::put);
                    } else {
                        run(cloud, stack, job);
                    }
                }
            }
        }
        REGIONS.forEach(region -> kept.put(region, cloud.snapshots(region)));
        restoreInBackupRegion(cloud);
    }

    private static boolean isDue(Deployment.Job job, Instant at) {
        long daysAgo = Duration.between(at, MIDNIGHT.plus(Duration.ofDays(1))).toDays();
        int hour = at.atZone(ZoneOffset.UTC).getHour();
        boolean isBusy = daysAgo <= BUSY_DAYS;
        if (!at.isBefore(NOW) || !isBusy && daysAgo % 7 != 0 || job.name().startsWith("Verify")) {
            return false;
        }
        if (job.name().equals("Snapshot")) {
            return isBusy || Set.of(0, 4, 12).contains(hour);
        }
        return hour == job.hour().orElse(0) && (isBusy || job.name().equals("Copy"));
    }

    private void run(Cloud cloud, Deployment stack, Deployment.Job job) {
        Instant now = cloud.clock().now();
        for (String etcd : List.of("main", "events")) {
            StateStore.backup(Worlds.CLUSTER, etcd, 3, now.minusSeconds(60)).stream()
                    .map(Team.ADVISED.names::in)
                    .forEach(cloud::put);
        }
        Map<String, List<World.Snapshot>> before = new HashMap<>();
        REGIONS.forEach(region -> before.put(region, new ArrayList<>(cloud.snapshots(region))));
        Deployment.Run run = stack.run(job, cloud, now);
        assertEquals(Optional.empty(), run.error(), job.name() + " at " + now + ": " + run.log());
        for (String region : REGIONS) {
            List<String> left = cloud.snapshots(region).stream().map(World.Snapshot::id).toList();
            before.get(region).stream()
                    .filter(snapshot -> !left.contains(snapshot.id()))
                    .forEach(snapshot -> pruned.add(new Pruned(region, snapshot, now)));
        }
    }

    private void restoreInBackupRegion(Cloud cloud) {
        String newest =
                kept.get(Team.BACKUP_REGION).stream()
                        .map(copy -> copy.tags().get("etcd-ops/set"))
                        .max(String::compareTo)
                        .orElseThrow();
        String line =
                "restore-volume --cluster %s --region %s --set %s"
                        .formatted(Team.ADVISED.names.cluster(), Team.BACKUP_REGION, newest);
        Harness tool = Harness.in(cloud);
        tool.paste(line + " --yes --plan " + tool.paste(line).planId()).mustEnd("done", 0);
        drill.addAll(cloud.volumes(Team.BACKUP_REGION));
    }
}
