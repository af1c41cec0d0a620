package scripts.snapshots;

import account.Snapshot;
import account.SnapshotRecord;

import aws.AwsFailure;
import aws.Retries;

import cluster.Facts;
import cluster.Plural;

import command.Context;
import command.KeepTime;
import command.Names;

import ec2.Ec2Queries;
import ec2.Ec2Writer;

import output.ChangeSection.Change;
import output.ChangeSection.Change.Status;
import output.EtcdReport;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import sets.KeepUntil;
import sets.OtherTools;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.OwnTags;
import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The steps of --protect. It reads only snapshots, because a set is needed most once its volumes
 * are gone. A longer protection is never shortened.
 */
public final class SetProtection {
    /** EC2 shows a change with a delay. */
    private static final List<Duration> READS = Retries.seconds(0, 1, 2, 3);

    /**
     * A lock ends by EC2's clock. EC2 rejects the requests of a client whose clock differs more.
     */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(5);

    private final Context ops;
    private final EtcdReport report;
    private final SnapshotRun.Request request;
    private final Ec2Queries queries;
    private final Ec2Writer writer;
    private final List<AwsFailure> failures = new ArrayList<>();

    /** As last read. */
    private List<Snapshot> snapshots = List.of();

    public SetProtection(Context ops, SnapshotRun.Request request) {
        this.ops = ops;
        this.request = request;
        report = ops.report();
        queries = ops.session().queries();
        writer = new Ec2Writer(ops.session().connection());
        writer.backoff().retryFor(request.timeout());
    }

    public Outcome apply() {
        snapshots = find();
        report.sets().replace(sets());
        request.keepFor().ifPresent(this::keep);
        request.lockDays().ifPresent(this::lock);

        List<SnapshotSet> sets = sets();
        report.sets().replace(sets);
        report.count("snapshots", snapshots.size());
        SnapshotSets.byVerdict(sets).forEach(report::count);
        report.count(
                "skew_ms", sets.stream().mapToLong(set -> set.skew().toMillis()).max().orElse(0));
        return outcome(sets);
    }

    private List<Snapshot> find() {
        List<Snapshot> all = queries.snapshotsOfSets(ops.scope().cluster());
        List<Snapshot> ofSet =
                all.stream().filter(snapshot -> request.set().equals(setOf(snapshot))).toList();
        List<String> clusters =
                ops.scope()
                        .cluster()
                        .map(List::of)
                        .orElseGet(() -> List.copyOf(SnapshotSets.byCluster(ofSet).keySet()));
        Facts facts = new Facts(List.of(), Map.of(), Map.of()).withSnapshots(ofSet);
        ops.names().clusters(facts, clusters, false);
        List<Snapshot> selected = ofSet.stream().filter(this::isOfSelectedEtcd).toList();
        if (selected.isEmpty()) {
            throw refuseUnknown(all);
        }
        return selected;
    }

    private static String setOf(Snapshot snapshot) {
        return snapshot.tags().getOrDefault(OwnTags.SET, "");
    }

    private boolean isOfSelectedEtcd(Snapshot snapshot) {
        Set<String> etcds = ops.scope().etcds();
        return etcds.isEmpty() || etcds.contains(snapshot.record().etcd().orElse(""));
    }

    private Foreseen refuseUnknown(List<Snapshot> all) {
        Names existing =
                new Names(
                        all.stream()
                                .filter(this::isOfSelectedEtcd)
                                .map(SetProtection::setOf)
                                .toList());
        String summary =
                "no snapshot set has this name; found in %s: %s"
                        .formatted(report.region(), existing.nearestInWords(request.set()));
        Problem problem =
                OtherTools.refusalOf(request.set(), all, "protected")
                        .orElse(Problem.error(ProblemCode.NO_SNAPSHOT, request.set(), summary));
        return ops.refuse(List.of(problem), listCommand());
    }

    private String listCommand() {
        List<String> cluster =
                ops.scope().cluster().map(name -> List.of("--cluster", name)).orElse(List.of());
        return ops.commands().of(List.of("list-snapshots"), cluster, ops.commands().stateStore());
    }

    private void keep(Duration time) {
        Instant until = KeepUntil.after(report.startedAt(), time).time();
        Map<String, String> tags = Map.of(OwnTags.KEEP_UNTIL, until.toString());
        Supplier<List<Snapshot>> unprotected =
                () -> {
                    reread();
                    return without(each -> KeepUntil.inEffect(List.of(each), until).isPresent());
                };
        if (protect("tag", tags, id -> writer.tag(List.of(id), tags), unprotected)) {
            ops.say(
                    "The snapshot set is protected from pruning for at least "
                            + KeepTime.inWords(time));
        }
    }

    private void lock(int days) {
        Instant until = report.startedAt().plus(Duration.ofDays(days)).minus(MAX_CLOCK_SKEW);
        Map<String, String> after = Map.of("lock_days", Integer.toString(days));
        Supplier<List<Snapshot>> unprotected =
                () -> {
                    reread();
                    Map<String, Instant> ends = Retries.asked(ops.stop(), queries::lockEnds);
                    return without(
                            each -> ends.getOrDefault(each.id(), Instant.MIN).isAfter(until));
                };
        if (protect("lock", after, id -> writer.lock(id, days), unprotected)) {
            ops.say("The snapshot set is locked for at least " + Plural.of(days, "day"));
        }
    }

    /** Pruning may delete a snapshot meanwhile. */
    private void reread() {
        List<String> ids = snapshots.stream().map(Snapshot::id).toList();
        Map<String, Snapshot> read = new HashMap<>();
        Retries.asked(ops.stop(), () -> queries.snapshots(ids))
                .forEach(snapshot -> read.put(snapshot.id(), snapshot));
        snapshots =
                snapshots.stream()
                        .map(old -> read.getOrDefault(old.id(), old.inState(Snapshot.GONE)))
                        .toList();
    }

    /** A failed snapshot has no data to protect, and EC2 does not lock it. */
    private List<Snapshot> without(Predicate<Snapshot> protection) {
        return snapshots.stream()
                .filter(each -> !each.isFailed() && !protection.test(each))
                .toList();
    }

    /**
     * Returns whether EC2 shows the protection on every snapshot.
     *
     * @param write takes a snapshot's id
     * @param unprotected reads EC2 on each call
     */
    private boolean protect(
            String action,
            Map<String, String> after,
            Consumer<String> write,
            Supplier<List<Snapshot>> unprotected) {
        List<Snapshot> due = unprotected.get();
        Set<String> written = new HashSet<>();
        for (Snapshot snapshot : due) {
            Status status = request.isDryRun() ? Status.PLANNED : write(snapshot.id(), write);
            SnapshotRecord record = snapshot.record();
            String etcd = record.etcd().orElse("");
            String member = record.member().orElse("");
            report.changes()
                    .add(
                            new Change(
                                    action,
                                    snapshot.id(),
                                    etcd,
                                    member,
                                    "",
                                    Map.of(),
                                    after,
                                    status));
            if (status == Status.DONE) {
                written.add(snapshot.id());
            }
        }
        return isReadBack(written, unprotected) && written.size() == due.size();
    }

    private Status write(String snapshot, Consumer<String> write) {
        if (ops.stop().isAsked()) {
            return Status.NOT_REACHED;
        }
        try {
            Retries.make(ops.stop(), () -> writer.backoff().run(() -> write.accept(snapshot)));
            return Status.DONE;
        } catch (AwsFailure failure) {
            fail(snapshot, failure);
            return Status.FAILED;
        }
    }

    private boolean isReadBack(Set<String> written, Supplier<List<Snapshot>> unprotected) {
        Set<String> unseen = new TreeSet<>(written);
        for (Duration pause : READS) {
            if (!unseen.isEmpty()) {
                ops.stop().pause(pause);
                unseen.retainAll(unprotected.get().stream().map(Snapshot::id).toList());
            }
        }
        unseen.forEach(id -> fail(id, AwsFailure.notSeen("reading back the protection of " + id)));
        return unseen.isEmpty();
    }

    private void fail(String snapshot, AwsFailure failure) {
        failures.add(failure);
        report.add(
                new Problem(
                        failure.code(),
                        Problem.Severity.ERROR,
                        snapshot,
                        failure.getMessage(),
                        ""));
    }

    private List<SnapshotSet> sets() {
        return SnapshotSets.byCluster(snapshots).values().stream().flatMap(List::stream).toList();
    }

    private Outcome outcome(List<SnapshotSet> sets) {
        boolean hasChangedAws =
                report.changes().all().stream().anyMatch(change -> change.status() == Status.DONE);
        if (!failures.isEmpty()) {
            if (!hasChangedAws) {
                throw failures.get(0);
            }
            String work = "The protection of snapshot set " + request.set();
            String again = ops.commands().same(List.of());
            throw ops.awsErrors().unfinished(work, failures.get(0), Outcome.PARTIAL, again);
        }
        if (request.isDryRun()) {
            report.next(ops.commands().without("--dry-run"));
            return Outcome.DRY_RUN;
        }
        report.next(listCommand());
        if (sets.isEmpty() || !sets.stream().allMatch(SnapshotSet::isRestorableOnceCompleted)) {
            return Outcome.DEGRADED;
        }
        return hasChangedAws ? Outcome.DONE : Outcome.UNCHANGED;
    }
}
