package scripts.snapshots;

import account.Snapshot;

import aws.AwsFailure;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Times;
import cluster.Verdict;

import command.Context;

import ec2.Ec2Queries;
import ec2.Ec2Writer;

import output.TimeText;

import report.Problem;
import report.Report;

import scripts.snapshots.SnapshotTaker.SnapshotStep;

import sets.KeepUntil;
import sets.SetFindings;
import sets.SnapshotPlan;
import sets.SnapshotPlan.Source;
import sets.SnapshotSet;
import sets.SnapshotTags;

import store.BackupStores;

import tags.ProblemCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One cluster's part of a snapshot set. */
final class ClusterSnapshots {
    private final Context ops;
    private final Report report;
    private final Ec2Queries queries;
    private final SnapshotRun.Request request;
    private final SetName name;
    private final String cluster;
    private final Consumer<SnapshotStep> log;
    private final SnapshotTaker taker;
    private final Map<String, AwsFailure> failures = new TreeMap<>();
    private final AtomicBoolean hasWaited = new AtomicBoolean();
    private List<EtcdCluster> statuses;
    private List<Source> sources;
    private SnapshotPlan plan;
    private Map<Source, Snapshot> snapshots = new LinkedHashMap<>();

    /** Present until the calls of the plan are collected. */
    private Optional<SnapshotTaker.Calls> calls = Optional.empty();

    ClusterSnapshots(
            Context ops,
            SnapshotRun.Request request,
            SetName name,
            Ec2Writer writer,
            Turns turns,
            String cluster,
            Consumer<SnapshotStep> log) {
        this.ops = ops;
        this.request = request;
        this.name = name;
        this.cluster = cluster;
        this.log = log.andThen(this::remember);
        report = ops.report();
        queries = ops.session().queries();
        taker =
                new SnapshotTaker(
                        queries,
                        writer,
                        this::waitsForRoom,
                        turns,
                        request.set(),
                        cluster,
                        this.log);
    }

    private void remember(SnapshotStep step) {
        if (step.action().equals("create_snapshot")) {
            step.failure().ifPresent(failure -> failures.put(step.resource(), failure));
        }
    }

    /** What the operator can do about the snapshots that EC2 did not start. */
    MissingSnapshots missing() {
        return new MissingSnapshots(ops, cluster, statuses, failures);
    }

    void start(Clusters index, List<EtcdCluster> etcds) {
        statuses = etcds;
        sources = SnapshotPlan.sources(index, etcds);
        plan =
                plan(
                        index,
                        etcds,
                        () -> {
                            List<Snapshot> existing = existing(index, sources);
                            name.mustBeRetry(cluster, existing, etcds, sources);
                            return existing;
                        });
        start(plan);
    }

    /** Returns when the calls have ended, or one of them is blocked. */
    void awaitEndOfTurn() {
        calls.ifPresent(any -> taker.awaitEndOfTurn());
    }

    /** Completes once {@link #finish} need not wait for EC2 to start a snapshot. */
    CompletableFuture<Void> callsEnded() {
        return calls.map(SnapshotTaker.Calls::ended)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Adds the volumes and tags that the search has revealed since the start. */
    void addRevealed(Clusters index, List<EtcdCluster> etcds) {
        List<Source> revealed = SnapshotPlan.sources(index, etcds);
        if (!revealed.equals(sources)) {
            List<Snapshot> started = new ArrayList<>(snapshots.values());
            started.addAll(existing(index, revealed));
            start(plan(index, etcds, () -> started));
            finish();
        }
        statuses = etcds;
        sources = revealed;
    }

    private SnapshotPlan plan(
            Clusters index, List<EtcdCluster> etcds, Supplier<List<Snapshot>> existing) {
        try {
            return SnapshotPlan.of(index, etcds, existing.get());
        } catch (AwsFailure failure) {
            for (Source source : SnapshotPlan.sources(index, etcds)) {
                log.accept(SnapshotStep.failed(source, failure));
            }
            return SnapshotPlan.NOTHING;
        }
    }

    private void start(SnapshotPlan due) {
        due.standing().forEach((source, old) -> log.accept(SnapshotStep.already(source, old)));
        SetFindings.impossible(due).forEach(report::add);
        if (request.isDryRun()) {
            for (SnapshotPlan.SnapshotCall call : due.calls()) {
                call.sources().forEach(source -> log.accept(SnapshotStep.planned(source)));
            }
            snapshots = due.standing();
        } else {
            calls = Optional.of(taker.start(due));
        }
    }

    /** Waits for the calls, and then tags and locks the snapshots. */
    void finish() {
        if (calls.isEmpty()) {
            return;
        }
        SnapshotTaker.Calls open = calls.get();
        calls = Optional.empty();
        snapshots = open.collect();
        snapshots = taker.label(snapshots);
        taker.strays().forEach(report::add);
        taker.labelsLeftOut(snapshots.keySet()).forEach(report::add);
        request.keepFor()
                .map(time -> KeepUntil.after(report.startedAt(), time))
                .ifPresent(until -> taker.keep(snapshots, until));
        request.lockDays().ifPresent(days -> taker.lock(snapshots, days));
    }

    /** The new snapshots, also while other calls are under way, and those that the set had. */
    List<Snapshot> known() {
        return Stream.of(taker.created(), plan.standing().values(), snapshots.values())
                .flatMap(Collection::stream)
                .toList();
    }

    /** Whether to try again after this refusal. Several calls may ask at once. */
    private boolean waitsForRoom(AwsFailure refusal) {
        boolean hasTime = ops.now().isBefore(report.startedAt().plus(request.timeout()));
        if (hasTime && !hasWaited.getAndSet(true)) {
            ops.say(
                    "Still waiting to snapshot %s: EC2 has too many pending snapshots (%s)"
                            .formatted(cluster, refusal.code()));
        }
        return hasTime;
    }

    /**
     * The snapshots that a named set already has. Asking by volume needs no search of the region.
     */
    private List<Snapshot> existing(Clusters index, List<Source> wanted) {
        if (!request.isSetNamed()) {
            return List.of();
        }
        Set<String> volumes = new TreeSet<>(index.everHad(cluster));
        wanted.forEach(source -> volumes.add(source.volume().id()));
        return queries.snapshotsOfSet(request.set(), cluster, volumes);
    }

    /** Otherwise the snapshots of the earlier attempt would look like a backup of this minute. */
    void warnIfContinued() {
        Times.earliest(List.copyOf(plan.standing().values()), Snapshot::startAt)
                .ifPresent(this::warnOfEarlierAttempt);
    }

    private void warnOfEarlierAttempt(Instant takenAt) {
        String summary =
                "continued snapshot set %s. Its snapshots from %s, lack all later writes"
                        .formatted(request.set(), TimeText.withAge(takenAt, report.startedAt()));
        report.add(Problem.warning(ProblemCode.SET_REUSED, request.set(), summary));
    }

    /** Tags only the new snapshots, because the others may be of an earlier version. */
    void tagWithVersions(BackupStores stores) {
        if (request.isDryRun() || plan.calls().isEmpty()) {
            return;
        }
        List<String> etcds = statuses.stream().map(EtcdCluster::etcd).toList();
        BackupStores.Versions versions =
                stores.versions(
                        ops.session().connection(),
                        ops.console().env(),
                        cluster,
                        etcds,
                        report::add);
        taker.add(source ->
                SnapshotTags.versions(
                        versions.etcd().getOrDefault(source.etcd(), ""), versions.kops()));
    }

    /** {@link SnapshotTaker.SnapshotWatch} updates this map as the snapshots complete. */
    Map<Source, Snapshot> snapshots() {
        return snapshots;
    }

    List<SnapshotSet> sets() {
        return SnapshotSet.of(request.set(), statuses, snapshots);
    }

    boolean hasNothingToTake() {
        return snapshots.isEmpty() && plan.calls().isEmpty();
    }

    boolean hasImpossibleSnapshot() {
        return !plan.impossible().isEmpty();
    }

    boolean isHealthy() {
        return statuses.stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY);
    }
}
