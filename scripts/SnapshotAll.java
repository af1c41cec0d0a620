///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Snapshot all etcd volumes of one or all kops clusters. Never deletes anything.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/aws/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/command/package-info.java
//SOURCES ../lib/ec2/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/store/package-info.java
//SOURCES snapshots/package-info.java

package scripts;

import cluster.Plural;
import cluster.ProblemCode;
import cluster.SnapshotRecord;
import cluster.Times;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

import ec2.Admission;
import aws.AwsFailure;
import ec2.Ec2Writer;
import report.Foreseen;
import report.TimeText;
import scripts.snapshots.SnapshotTaker.SnapshotStep;
import scripts.snapshots.SnapshotTaker;
import command.ClusterOptions;
import command.OpsCommand;
import command.TextForm;
import cluster.Snapshot;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Verdict;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import cluster.Problem;
import report.Outcome;
import report.ProgressBar;
import sets.KeepUntil;
import sets.SetFindings;
import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTags;
import store.BackupStores;
import cluster.Clusters;

/**
 * Adds snapshots and tags on them; changes no volume, deletes nothing. Each instance gets one CreateSnapshots call, and all
 * calls are made at once. A cluster that is already wrong is snapshotted as well, since that is when the set is needed.
 */
@Command(name = "snapshot-all",
        description = {
            "Snapshot all etcd volumes of one or all kops clusters. Never deletes anything.",
            "The snapshots are tagged as one snapshot set."},
        exitCodeList = {
            "0:the snapshot set is restorable, all snapshots were started (--no-wait), or the volumes were listed (--dry-run)",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: no etcd volumes were found in the region, or all are younger than the snapshot set",
            "21:a snapshot or tag is missing, snapshot start times differ by more than --max-skew, or the cluster is unhealthy",
            "22:AWS API error, or AWS rejected every snapshot",
            "130:interrupted; re-run the command with --set to complete the snapshot set"},
        footer = {
            "  ./jbang snapshot-all --cluster k8s.mycompany.tld --keep-for 30d",
            "  ./jbang snapshot-all --dry-run"})
public final class SnapshotAll extends OpsCommand {
    @Mixin
    private ClusterOptions.AnyCluster cluster;

    @Mixin
    private BackupStores stores;

    @Option(names = "--dry-run", description = "list the volumes without taking snapshots")
    private boolean dryRun;

    @Option(names = "--no-wait", description = "do not wait for the snapshots to complete")
    private boolean noWait;

    @Option(names = "--timeout", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "1h",
            description = "exit 21 if EC2 has not started or completed every snapshot within this time (default: ${DEFAULT-VALUE})")
    private Duration timeout;

    @Option(names = "--set", paramLabel = "ID", converter = TextForm.SetName.class,
            description = "the name of a new snapshot set, or of an existing one to complete; also accepts a time such as "
                    + "2026-11-21T02:00:00Z (default: the run ID)")
    private String set;

    @Option(names = "--max-skew", paramLabel = "DURATION", converter = TextForm.DurationForm.class,
            description = "exit 21 if snapshot start times differ by more than this, such as 2s (default: warn above 10s)")
    private Duration maxSkew;

    @Option(names = "--lock", paramLabel = "DAYS", converter = TextForm.LockDays.class,
            description = "lock the snapshots against deletion for this many days (governance mode)")
    private Integer lockDays;

    @Option(names = "--keep-for", paramLabel = "DURATION", converter = TextForm.KeepTime.Form.class,
            description = "protect the snapshot set from prune-snapshots for this long from now, such as 30d")
    private TextForm.KeepTime keepFor;

    /** One cluster's part of the run. The snapshots are renewed as they complete. */
    private record OfCluster(List<EtcdCluster> judged, List<SnapshotPlan.Source> sources, SnapshotTaker taker, SnapshotPlan plan,
                             Map<SnapshotPlan.Source, Snapshot> snapshots) {
    }

    /** By cluster. */
    private final Map<String, OfCluster> taken = new TreeMap<>();
    private Ec2Writer writer;
    private String setId;
    private boolean anyDone;
    private AwsFailure firstFailure;
    private AwsFailure lastFailure;

    @Override
    protected ClusterOptions options() {
        return cluster;
    }

    @Override
    protected void checkUsage() {
        if (keepFor != null && (keepFor.duration().toSeconds() < 1 || keepFor.duration().toDays() > 36_500)) {
            throw wrongUsage("--keep-for must be from 1s to 36500d");
        }
    }

    @Override
    protected Outcome work() {
        setId = set == null ? report().runId() : set;
        writer = new Ec2Writer(session().connection());
        try {
            takeAll();
            Optional.ofNullable(keepFor).ifPresent(this::sayHowLong);
            await(all());
        } catch (AwsFailure failure) {
            throw anyDone ? unfinished(failure, Outcome.UNKNOWN) : failure;
        } finally {
            report(all());
        }
        List<OfCluster> all = all();
        if (!anyDone && firstFailure != null) {
            throw awsErrors().explain(firstFailure);
        }
        if (all.stream().allMatch(c -> c.snapshots.isEmpty() && c.plan.calls().isEmpty())) {
            String why = "snapshot set " + set + " is older than these volumes, so it cannot get their snapshots";
            throw leavesOutVolumes() ? refuse(List.of(Problem.error(ProblemCode.SET_REUSED, set, why, commands().without("--set"))))
                    : names().refuseForWantOfVolumes();
        }
        if (lastFailure != null && lastFailure.isOfCredentials()) {
            throw unfinished(lastFailure, Outcome.PARTIAL);
        }
        awsErrors().adviseOn(Optional.ofNullable(firstFailure));
        next(report().clusters(), sets(all));
        return outcome(all);
    }

    private void sayHowLong(TextForm.KeepTime time) {
        time.ambiguity("--keep-for", time.duration()).ifPresent(report()::add);
        if (dryRun || anyDone && firstFailure == null) {
            say((dryRun ? "Would protect" : "Protected") + " the snapshot set for " + TextForm.KeepTime.inWords(time.duration()));
        }
    }

    private Foreseen unfinished(AwsFailure failure, Outcome outcome) {
        String continuation = commands().same(set == null ? List.of("--set", setId) : List.of());
        return awsErrors().unfinished("Snapshot set " + setId, failure, outcome, continuation);
    }

    private List<OfCluster> all() {
        return List.copyOf(taken.values());
    }

    private boolean leavesOutVolumes() {
        return all().stream().anyMatch(of -> !of.plan.leftOut().isEmpty());
    }

    private boolean isLate() {
        return !console().time().instant().isBefore(report().startedAt().plus(timeout));
    }

    private void takeAll() {
        Facts searched = session().search().facts(this::takeSettled);
        // The set's own snapshots are no evidence that a volume has data, even if an interrupted run has started them.
        List<Snapshot> early = all().stream().flatMap(of -> of.snapshots.values().stream()).toList();
        Facts seen = searched.withoutSnapshots(early);
        List<String> clusters = report().clusters();
        if (taken.isEmpty() || !clusters.equals(scope().clusters(seen))) {
            clusters = names().clusters(seen);
        }
        Clusters index = new Clusters(survey().withRecords(seen, clusters).withoutSnapshots(early));
        clusters.forEach(c -> names().mustHaveTrace(index.facts(), c));
        for (String cluster : clusters) {
            take(index, survey().judge(told(index, cluster), cluster));
            warnIfReused(index, cluster);
        }
        for (OfCluster of : all()) {
            if (!dryRun && !of.plan.calls().isEmpty()) {
                recordVersions(of);
            }
        }
    }

    /**
     * Starts the snapshots that need not wait for a long search. For an unhealthy cluster or a new empty volume, earlier snapshots
     * decide which volumes belong to the set, and which are recorded as possibly empty.
     */
    private void takeSettled(Facts volumes) {
        Clusters index = new Clusters(volumes);
        List<String> settled = scope().clusters(volumes).stream().filter(cluster -> isSettled(index, cluster)).toList();
        if (dryRun || mayProtectOldSet() || settled.isEmpty()) {
            return;
        }
        names().clusters(volumes);
        for (String cluster : settled) {
            take(index, QuorumJudgement.judge(index, cluster, scope().generation(), scope().etcds()));
        }
        report().sets().replace(sets(all())); // Ctrl-C does not wait for the search.
    }

    private boolean isSettled(Clusters index, String cluster) {
        Instant since = report().startedAt().minus(SnapshotRecord.SETTLED);
        boolean mayBeEmpty = index.volumes(cluster).stream().anyMatch(v -> v.snapshot().isEmpty() && v.createdAt().isAfter(since));
        return !mayBeEmpty && survey().isHealthy(index, cluster);
    }

    /** The state store is asked before the snapshots only where it may know that volumes are not empty, or were removed on purpose. */
    private Clusters told(Clusters index, String cluster) {
        for (EtcdCluster etcd : QuorumJudgement.judge(index, cluster, scope().generation(), scope().etcds())) {
            boolean mayBeRemoved = etcd.claims().isEmpty() && !QuorumJudgement.REQUIRED_ETCDS.contains(etcd.etcd());
            if (etcd.anew() == EtcdCluster.Anew.UNTOLD || mayBeRemoved) {
                return stores.told(index, session().connection(), console().env(), cluster, report()::add);
            }
        }
        return index;
    }

    /** If the cluster's snapshots were started before the search, this adds only the volumes and tags that the search has revealed. */
    private void take(Clusters index, List<EtcdCluster> judged) {
        String cluster = judged.get(0).cluster();
        List<SnapshotPlan.Source> sources = SnapshotPlan.sources(index, judged);
        OfCluster early = taken.get(cluster);
        if (early == null) {
            SnapshotTaker taker = new SnapshotTaker(session().queries(), writer, this::isLate, setId, cluster, this::reported);
            taken.put(cluster, take(index, judged, taker, () -> existing(index, cluster, sources)));
            return;
        }
        Map<SnapshotPlan.Source, Snapshot> snapshots = early.snapshots;
        if (!sources.equals(early.sources)) {
            List<Snapshot> started = new ArrayList<>(early.snapshots.values());
            started.addAll(existing(index, cluster, sources));
            snapshots = take(index, judged, early.taker, () -> started).snapshots;
        }
        taken.put(cluster, new OfCluster(judged, sources, early.taker, early.plan, snapshots));
    }

    /** All of a cluster or nothing, so that a run that is killed leaves whole sets. */
    private OfCluster take(Clusters index, List<EtcdCluster> judged, SnapshotTaker taker, Supplier<List<Snapshot>> existing) {
        String cluster = judged.get(0).cluster();
        List<SnapshotPlan.Source> sources = SnapshotPlan.sources(index, judged);
        Supplier<SnapshotPlan> planner = () -> SnapshotPlan.of(index, judged, existing.get());
        Admission admission = new Admission(session().queries(), this::isLate, this::say);
        SnapshotPlan plan;
        try {
            plan = dryRun ? planner.get() : admission.await(cluster, planner);
        } catch (AwsFailure failure) {
            sources.forEach(source -> reported(SnapshotStep.failed(source, failure)));
            plan = SnapshotPlan.NOTHING;
        }
        plan.existing().forEach((source, snapshot) -> reported(SnapshotStep.already(source, snapshot)));
        SetFindings.impossible(plan).forEach(report()::add);
        if (dryRun) {
            plan.calls().forEach(call -> call.sources().forEach(source -> reported(SnapshotStep.planned(source))));
            return new OfCluster(judged, sources, taker, plan, plan.existing());
        }
        Map<SnapshotPlan.Source, Snapshot> snapshots = taker.take(plan);
        taker.strays().forEach(report()::add);
        taker.labelsLeftOut(snapshots.keySet()).forEach(report()::add);
        snapshots.putAll(plan.former());
        if (keepFor != null) {
            taker.keep(snapshots, KeepUntil.after(report().startedAt(), keepFor.duration()));
        }
        Optional.ofNullable(lockDays).ifPresent(days -> taker.lock(snapshots, days));
        return new OfCluster(judged, sources, taker, plan, snapshots);
    }

    /** The snapshots that the named set already has. Asking by volume needs no search of the region. */
    private List<Snapshot> existing(Clusters index, String cluster, List<SnapshotPlan.Source> sources) {
        if (set == null) {
            return List.of();
        }
        Set<String> volumes = new TreeSet<>(index.everHad(cluster));
        sources.forEach(source -> volumes.add(source.volume().id()));
        List<Snapshot> existing = new ArrayList<>(session().queries().snapshotsOfSet(set, cluster, volumes));
        if (mayProtectOldSet()) {
            session().queries().snapshotsOfCluster(cluster).stream()
                    .filter(snapshot -> SnapshotRecord.isOfSet(snapshot, set, cluster) && !volumes.contains(snapshot.volume()))
                    .forEach(existing::add);
        }
        return existing;
    }

    /** All its snapshots must be found then, even those of volumes that nothing else remembers. */
    private boolean mayProtectOldSet() {
        return set != null && (keepFor != null || lockDays != null);
    }

    /** Older snapshots in the set would look like a new backup otherwise. They may be of former volumes. */
    private void warnIfReused(Clusters index, String cluster) {
        List<Snapshot> existing = new ArrayList<>(taken.get(cluster).plan.existing().values());
        index.records(cluster).stream().filter(record -> SnapshotRecord.isOfSet(record, setId, cluster)).forEach(existing::add);
        int newer = taken.get(cluster).plan.leftOut().size();
        String leftOut = newer == 0 ? "" : ". It gets no snapshot of " + Plural.of(newer, "newer volume");
        Times.earliest(existing.stream().filter(snapshot -> !snapshot.isFailed()).toList(), Snapshot::startAt)
                .map(at -> "snapshot set " + set + " already existed. Its snapshots from " + TimeText.withAge(at, report().startedAt())
                        + ", were reused and lack all later writes" + leftOut)
                .ifPresent(summary -> report().add(Problem.warning(ProblemCode.SET_REUSED, set, summary)));
    }

    /** Comes after all snapshots, since a store may be slow. What the set had before may be older than the version of today. */
    private void recordVersions(OfCluster of) {
        BackupStores.Versions versions = stores.versions(session().connection(), console().env(), of.judged.get(0).cluster(),
                of.judged.stream().map(EtcdCluster::etcd).toList(), report()::add);
        of.taker.add(source -> SnapshotTags.versions(versions.etcd().getOrDefault(source.etcd(), ""), versions.kops()));
    }

    /** Puts a step into the report and says it on stderr, once it is true. */
    private void reported(SnapshotStep step) {
        firstFailure = firstFailure == null ? step.failure().orElse(null) : firstFailure;
        lastFailure = step.failure().orElse(lastFailure);
        anyDone |= step.isDone();
        report().changes().add(step.change());
        step.problem().ifPresent(report()::add);
        step.line().ifPresent(this::say);
    }

    private void await(List<OfCluster> all) {
        if (!noWait && !dryRun) {
            SnapshotTaker.SnapshotWatch watch = new SnapshotTaker.SnapshotWatch(session().queries());
            new ProgressBar(console(), "Completing").await(stop(), report().startedAt(), timeout,
                    () -> watch.renewed(all.stream().map(OfCluster::snapshots).toList()));
        }
    }

    private List<SnapshotSet> sets(List<OfCluster> all) {
        return all.stream().filter(c -> !dryRun).flatMap(c -> sets(c).stream()).toList();
    }

    private List<SnapshotSet> sets(OfCluster of) {
        return of.plan.isOfOtherVolumes() ? SnapshotSets.of(of.judged.get(0).cluster(), List.copyOf(of.snapshots.values()))
                : SnapshotSet.of(setId, of.judged, of.snapshots);
    }

    /** Snapshots of volumes without tags are of no set, and count all the same. */
    private void report(List<OfCluster> all) {
        List<SnapshotSet> sets = sets(all);
        report().sets().replace(sets);
        report().count("snapshots", dryRun ? 0 : all.stream().mapToInt(c -> c.snapshots.size()).sum());
        SnapshotSets.byVerdict(sets).forEach(report()::count);
        report().count("skew_ms", sets.stream().mapToLong(s -> s.skew().toMillis()).max().orElse(0));
        findings(sets).forEach(report()::add);
    }

    private List<Problem> findings(List<SnapshotSet> sets) {
        return SetFindings.of(sets, !noWait, Optional.ofNullable(maxSkew));
    }

    private void next(List<String> clusters, List<SnapshotSet> sets) {
        List<String> of = clusters.size() == 1 ? List.of("--cluster", clusters.get(0)) : List.of();
        List<String> safety = invocation().safetyOptions();
        report().next(dryRun ? commands().of(List.of("snapshot-all"), of, safety) : commands().of(List.of("verify-quorum-volumes"), of));
        if (sets.stream().anyMatch(s -> s.verdict() != SnapshotSet.Verdict.RESTORABLE)) {
            List<String> resumed = leavesOutVolumes() ? List.of() : List.of("--set", setId);
            report().next(commands().of(List.of("snapshot-all"), of, resumed, stores.again(), safety));
        }
    }

    private Outcome outcome(List<OfCluster> all) {
        if (dryRun) {
            return Outcome.DRY_RUN;
        }
        List<SnapshotSet> sets = sets(all);
        if (fallsShort(all, sets)) {
            return Outcome.PARTIAL;
        }
        boolean isHealthy = all.stream().flatMap(c -> c.judged.stream()).allMatch(e -> e.verdict() == Verdict.HEALTHY);
        if (!isHealthy || has(sets, SnapshotSet.Verdict.INCOMPLETE)) {
            return Outcome.DEGRADED;
        }
        return anyDone ? Outcome.DONE : Outcome.UNCHANGED;
    }

    /** Whether a snapshot is missing that the sets should have, or a set is not as it was asked for. */
    private boolean fallsShort(List<OfCluster> all, List<SnapshotSet> sets) {
        if (firstFailure != null || has(sets, SnapshotSet.Verdict.FAILED)) {
            return true;
        }
        if (all.stream().anyMatch(c -> !c.plan.impossible().isEmpty())) {
            return true;
        }
        return findings(sets).stream().anyMatch(f -> f.severity() == Problem.Severity.ERROR);
    }

    private static boolean has(List<SnapshotSet> sets, SnapshotSet.Verdict verdict) {
        return sets.stream().anyMatch(set -> set.verdict() == verdict);
    }

    public static void main(String[] args) {
        main(new SnapshotAll(), args);
    }
}
