package scripts.snapshots;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import aws.AwsFailure;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.CommandLines;
import command.Context;
import command.KeepTime;

import ec2.Ec2Writer;

import output.EtcdReport;
import output.ProgressBar;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import scripts.snapshots.SnapshotTaker.SnapshotStep;
import scripts.snapshots.SnapshotTaker.SnapshotWatch;

import sets.KeepUntil;
import sets.SetFindings;
import sets.SnapshotPlan.Source;
import sets.SnapshotSet;
import sets.SnapshotSets;

import store.BackupStores;
import store.StoreContents;

import tags.EtcdTag;
import tags.OwnTags;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The steps of snapshot-all for all selected clusters, and their outcome. */
public final class SnapshotRun {
    /**
     * @param set the name from --set or --protect, otherwise the run ID
     */
    public record Request(
            String set,
            boolean isSetNamed,
            boolean isDryRun,
            boolean waits,
            Duration timeout,
            Optional<Duration> maxSkew,
            Optional<Duration> keepFor,
            Optional<Integer> lockDays) {}

    private final Context ops;
    private final EtcdReport report;
    private final BackupStores stores;
    private final Request request;
    private final SetName name;

    /** One for all clusters, because it paces the calls. */
    private final Ec2Writer writer;

    private final Map<String, ClusterSnapshots> started = new TreeMap<>();
    private final Turns turns = new Turns();

    /** Each with the step that adds what the search has revealed. */
    private final Map<ClusterSnapshots, Runnable> unfinished = new LinkedHashMap<>();

    private boolean hasChangedAws;
    private Optional<AwsFailure> firstFailure = Optional.empty();
    private Optional<AwsFailure> lastFailure = Optional.empty();

    public SnapshotRun(Context ops, BackupStores stores, Request request) {
        this.ops = ops;
        this.stores = stores;
        this.request = request;
        report = ops.report();
        name = new SetName(ops, request);
        writer = new Ec2Writer(ops.session().connection());
        writer.backoff().retryFor(request.timeout());
    }

    /**
     * Starts the snapshots that do not depend on the search. For an unhealthy cluster or a volume
     * that was never seen in use, earlier snapshots decide which volumes belong to the set, and
     * which may be empty.
     */
    public void startHealthyClusters(Facts volumes) {
        if (request.isDryRun()) {
            return;
        }
        Clusters index = new Clusters(volumes);
        List<String> healthy = new ArrayList<>(ops.scope().clusters(volumes));
        healthy.removeIf(cluster ->
                !name.needsNoSearch(index.volumes(cluster))
                        || !ops.loader().isHealthy(index, cluster));
        List<Volume> unproven =
                neverSeenInUse(
                        healthy.stream()
                                .flatMap(cluster -> index.volumes(cluster).stream())
                                .toList());
        healthy.removeIf(cluster -> !Collections.disjoint(index.volumes(cluster), unproven));
        if (healthy.isEmpty()) {
            return;
        }
        ops.names().clusters(volumes);
        healthy.forEach(cluster -> start(index, cluster, statuses(index, cluster)));
        report.sets().replace(sets()); // Ctrl-C does not wait for the search.
    }

    /** Those that were created empty, and of which no snapshot shows that they were filled. */
    private List<Volume> neverSeenInUse(List<Volume> volumes) {
        List<Volume> empty =
                volumes.stream().filter(volume -> volume.snapshot().isEmpty()).toList();
        Map<String, List<Snapshot>> taken =
                ops.session().queries().untilSeenInUse(empty).stream()
                        .collect(Collectors.groupingBy(Snapshot::volume));
        return empty.stream()
                .filter(volume ->
                        taken.getOrDefault(volume.id(), List.of()).stream()
                                .noneMatch(s -> SnapshotRecord.showsUse(s, volume)))
                .toList();
    }

    /** A cluster whose calls are blocked is left to {@link #finishClusters}. */
    public void startOtherClusters(Facts searched) {
        Facts seen = withoutOwn(searched);
        List<String> clusters = report.clusters();
        if (started.isEmpty() || !clusters.equals(ops.scope().clusters(seen))) {
            clusters = ops.names().clusters(seen);
        }
        Clusters unread = new Clusters(seen);
        name.searchEarlierUse(unread, clusters);
        if (clusters.size() > 1) {
            startBeforeFurtherReads(unread, clusters);
        }
        Clusters index = new Clusters(withoutOwn(ops.loader().withRecords(seen, clusters)));
        clusters.forEach(cluster -> ops.names().mustHaveTrace(index.facts(), cluster));
        for (String cluster : clusters) {
            List<EtcdCluster> etcds =
                    ops.loader()
                            .judge(
                                    withConfirmation(withStateStore(index, cluster), cluster),
                                    cluster);
            if (!started.containsKey(cluster)) {
                start(index, cluster, etcds);
            }
            ClusterSnapshots snapshots = started.get(cluster);
            snapshots.warnIfContinued();
            unfinished.put(snapshots, () -> snapshots.addRevealed(index, etcds));
        }
    }

    /** The set's own snapshots are no evidence that a volume has data. */
    private Facts withoutOwn(Facts facts) {
        return facts.withoutSnapshots(known());
    }

    /** The reads that an unhealthy cluster needs may be slow, or fail. */
    private void startBeforeFurtherReads(Clusters index, List<String> clusters) {
        for (String cluster : clusters) {
            if (!started.containsKey(cluster)
                    && ops.loader().isHealthy(index, cluster)
                    && !needsStateStore(index, cluster)) {
                start(index, cluster, statuses(index, cluster));
            }
        }
    }

    private void start(Clusters index, String cluster, List<EtcdCluster> etcds) {
        ClusterSnapshots snapshots =
                new ClusterSnapshots(ops, request, name, writer, turns, cluster, this::log);
        boolean isAlone = report.clusters().size() == 1;
        if (isAlone) {
            turns.markAllStarted();
        }
        snapshots.start(index, etcds);
        started.put(cluster, snapshots);
        snapshots.awaitEndOfTurn();
        if (isAlone || snapshots.callsEnded().isDone()) {
            snapshots.finish();
        }
    }

    /**
     * Finishes each cluster once its calls have ended, so that none waits for a blocked one. It
     * adds what the search has revealed since the start, and the versions that the state store
     * names.
     */
    public void finishClusters() {
        turns.markAllStarted();
        while (!unfinished.isEmpty()) {
            CompletableFuture.anyOf(
                            unfinished.keySet().stream()
                                    .map(ClusterSnapshots::callsEnded)
                                    .toArray(CompletableFuture<?>[]::new))
                    .join();
            List<ClusterSnapshots> ready =
                    unfinished.keySet().stream()
                            .filter(each -> each.callsEnded().isDone())
                            .toList();
            for (ClusterSnapshots cluster : ready) {
                cluster.finish();
                unfinished.remove(cluster).run();
            }
            // This comes last, because the state store may be slow.
            ready.forEach(cluster -> cluster.tagWithVersions(stores));
        }
    }

    /** After a failure, the snapshots that were started still need their tags and protection. */
    public void endCalls() {
        turns.abandon();
        for (ClusterSnapshots cluster : started.values()) {
            try {
                cluster.finish();
            } catch (AwsFailure failure) {
                ops.say("Could not tag all snapshots: " + failure.getMessage());
            }
        }
        writer.backoff().retryFor(Duration.ZERO); // recover goes on with this connection.
    }

    private List<EtcdCluster> statuses(Clusters index, String cluster) {
        return QuorumJudgement.judge(index, cluster, ops.scope().generation(), ops.scope().etcds());
    }

    /** The name of the set can say that recreated volumes have data, as an S3 backup does. */
    private Clusters withConfirmation(Clusters index, String cluster) {
        if (!request.set().startsWith(OwnTags.CONFIRMING_SET)) {
            return index;
        }
        Map<String, Instant> served = new TreeMap<>();
        for (EtcdCluster etcd : statuses(index, cluster)) {
            if (canBeConfirmed(etcd, index.facts())) {
                served.put(etcd.etcd(), Facts.CONFIRMED);
            }
        }
        return index.withStore(served, index.facts().specified());
    }

    /**
     * The operator sees the data that the nodes serve, or have served, which may be on other
     * volumes.
     */
    private static boolean canBeConfirmed(EtcdCluster etcd, Facts facts) {
        if (facts.runningNodes(etcd.cluster()).isEmpty()) {
            return etcd.counted() == 0 && etcd.nearMisses().isEmpty();
        }
        return etcd.running(facts).size() == etcd.members().size();
    }

    private Clusters withStateStore(Clusters index, String cluster) {
        if (!needsStateStore(index, cluster)) {
            return index;
        }
        List<String> etcds = QuorumJudgement.etcds(index, cluster);
        StoreContents store =
                stores.look(ops.session().connection(), ops.console().env(), cluster, etcds);
        store.problems().forEach(report::add);
        return store.addTo(index);
    }

    /**
     * Whether it may show whose volumes these are, that they are not empty, or that they were
     * removed on purpose.
     */
    private boolean needsStateStore(Clusters index, String cluster) {
        for (EtcdCluster etcd : statuses(index, cluster)) {
            boolean mayBeRemoved =
                    etcd.claims().isEmpty() && !EtcdTag.REQUIRED_ETCDS.contains(etcd.etcd());
            if (etcd.anew() == EtcdCluster.Anew.UNTOLD
                    || mayBeRemoved
                    || etcd.hasUnexplainedVolume()) {
                return true;
            }
        }
        return false;
    }

    private void log(SnapshotStep step) {
        firstFailure = firstFailure.or(step::failure);
        lastFailure = step.failure().or(() -> lastFailure);
        hasChangedAws |= step.isDone();
        report.changes().add(step.change());
        step.problem().ifPresent(report::add);
        step.line().ifPresent(ops::say);
    }

    public void reportProtection(Duration time) {
        String period = KeepTime.inWords(time);
        if (request.isDryRun()) {
            ops.say("Would protect the snapshot set from pruning for " + period);
        } else if (hasChangedAws && firstFailure.isEmpty()) {
            ops.say("Protected the snapshot set from pruning for " + period);
        }
    }

    public void awaitCompletion() {
        SnapshotWatch watch = new SnapshotWatch(ops.session().queries());
        new ProgressBar(ops.console(), "Completing")
                .await(
                        ops.stop(),
                        report.startedAt(),
                        request.timeout(),
                        () -> watch.renewed(snapshots()));
    }

    /** After the first change, the error names the command that completes the set. */
    public RuntimeException explain(AwsFailure failure) {
        endCalls();
        return hasChangedAws ? unfinished(failure, Outcome.UNKNOWN) : failure;
    }

    private Foreseen unfinished(AwsFailure failure, Outcome outcome) {
        List<String> set = request.isSetNamed() ? List.of() : List.of("--set", request.set());
        String work = "Snapshot set " + request.set();
        String again = canContinue() ? ops.commands().same(set) : ops.commands().without("--set");
        return ops.awsErrors().unfinished(work, failure, outcome, again);
    }

    public void reportSets() {
        List<SnapshotSet> sets = sets();
        report.sets().replace(sets);
        // This includes the snapshots of untagged volumes, which belong to no etcd cluster.
        int count = snapshots().stream().mapToInt(Map::size).sum();
        report.count("snapshots", request.isDryRun() ? 0 : count);
        SnapshotSets.byVerdict(sets).forEach(report::count);
        report.count(
                "skew_ms", sets.stream().mapToLong(set -> set.skew().toMillis()).max().orElse(0));
        findings(sets).forEach(report::add);
    }

    /**
     * Reports the next commands too.
     *
     * @throws Foreseen if nothing was snapshotted, or the credentials have stopped working
     */
    public Outcome outcome() {
        offerAlternatives();
        if (!hasChangedAws && firstFailure.isPresent()) {
            throw ops.awsErrors().explain(firstFailure.get());
        }
        if (started.values().stream().allMatch(ClusterSnapshots::hasNothingToTake)) {
            throw ops.names().refuseForWantOfVolumes();
        }
        if (lastFailure.filter(AwsFailure::isOfCredentials).isPresent()) {
            throw unfinished(lastFailure.get(), Outcome.PARTIAL);
        }
        List<SnapshotSet> sets = sets();
        suggestNext(sets);
        if (request.isDryRun()) {
            return Outcome.DRY_RUN;
        }
        if (isPartial(sets)) {
            return Outcome.PARTIAL;
        }
        if (anyCluster(cluster -> !cluster.isHealthy())
                || !sets.stream().allMatch(SnapshotSet::isRestorableOnceCompleted)) {
            return Outcome.DEGRADED;
        }
        return hasChangedAws ? Outcome.DONE : Outcome.UNCHANGED;
    }

    private void offerAlternatives() {
        List<MissingSnapshots> missing =
                started.values().stream().map(ClusterSnapshots::missing).toList();
        missing.forEach(MissingSnapshots::offerDeletingFailed);
        missing.forEach(each -> each.givingUp().ifPresent(report::add));
        // All clusters share the quota, so one offer is enough.
        missing.stream()
                .flatMap(each -> each.pruning().stream())
                .findFirst()
                .ifPresent(report::add);
    }

    private void suggestNext(List<SnapshotSet> sets) {
        ops.awsErrors().adviseOn(firstFailure);
        CommandLines commands = ops.commands();
        List<String> clusters = report.clusters();
        List<String> cluster =
                clusters.size() == 1 ? List.of("--cluster", clusters.get(0)) : List.of();
        List<String> safety = ops.invocation().safetyOptions();
        if (request.isDryRun()) {
            report.next(commands.of(List.of("snapshot-all"), cluster, safety));
        } else {
            report.next(commands.of(List.of("verify-quorum-volumes"), cluster));
        }
        if (sets.stream().anyMatch(set -> set.verdict() != SnapshotSet.Verdict.RESTORABLE)) {
            List<String> set = canContinue() ? List.of("--set", request.set()) : List.of();
            report.next(commands.of(List.of("snapshot-all"), cluster, set, stores.again(), safety));
        }
        if (isLeftToPruning()) {
            ops.say("Pruning will delete this snapshot set. Protect it with --keep-for.");
            if (!request.isDryRun()) {
                List<String> protect = List.of("--protect", request.set(), "--keep-for", "30d");
                report.next(commands.of(List.of("snapshot-all"), cluster, protect));
            }
        }
    }

    /** Whoever names a set probably wants to come back to it. */
    private boolean isLeftToPruning() {
        return name.isByPerson()
                && request.keepFor().isEmpty()
                && request.lockDays().isEmpty()
                && KeepUntil.inEffect(known(), ops.now()).isEmpty();
    }

    /** After a long --timeout, the set's name would be refused. */
    private boolean canContinue() {
        return known().stream().noneMatch(snapshot -> SetName.isOld(snapshot.startAt(), ops.now()));
    }

    private List<Snapshot> known() {
        return started.values().stream().flatMap(cluster -> cluster.known().stream()).toList();
    }

    /** Whether a snapshot or a tag is missing, or a set is not as it was requested. */
    private boolean isPartial(List<SnapshotSet> sets) {
        return firstFailure.isPresent()
                || has(sets, SnapshotSet.Verdict.FAILED)
                || anyCluster(ClusterSnapshots::hasImpossibleSnapshot)
                || findings(sets).stream().anyMatch(it -> it.severity() == Problem.Severity.ERROR);
    }

    private static boolean has(List<SnapshotSet> sets, SnapshotSet.Verdict verdict) {
        return sets.stream().anyMatch(set -> set.verdict() == verdict);
    }

    private boolean anyCluster(Predicate<ClusterSnapshots> claim) {
        return started.values().stream().anyMatch(claim);
    }

    private List<Problem> findings(List<SnapshotSet> sets) {
        return SetFindings.of(sets, request.waits(), request.maxSkew());
    }

    private List<Map<Source, Snapshot>> snapshots() {
        return started.values().stream().map(ClusterSnapshots::snapshots).toList();
    }

    private List<SnapshotSet> sets() {
        if (request.isDryRun()) {
            return List.of();
        }
        return started.values().stream().flatMap(cluster -> cluster.sets().stream()).toList();
    }
}
