package scripts.recovery.run;

import aws.Connection;

import cluster.PlannedChange;

import command.Context;

import image.ClusterIdentity;

import output.ChangeSection.Change;
import output.EtcdReport;

import report.Outcome;
import report.Problem;
import report.Report;

import restore.Proposal;
import restore.RecoveryPoints;
import restore.RestoreRequest.GuardOverride;

import scripts.recovery.nodes.Lines;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.Retag;

import sets.ConfirmedData;
import sets.RecoveryPoint;
import sets.SnapshotSet;

import tags.ProblemCode;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Carries out the steps that are commands of etcd-ops, and keeps their reports as evidence. */
public final class VolumeActions {

    /** An unhealthy cluster is expected, and has other outcomes than these. */
    private static final Set<Outcome> FAILURES =
            Set.of(Outcome.REFUSED, Outcome.UNKNOWN, Outcome.CRASHED, Outcome.INTERRUPTED);

    /** Runs another command of etcd-ops in this process. */
    public interface Commands {
        EtcdReport run(
                Context ops,
                String command,
                List<String> arguments,
                Optional<String> stateStore,
                PrintStream progress);
    }

    private final Context ops;
    private final Commands commands;
    private final Optional<Integer> initRate;
    private final Watch seen;
    private final Journal journal;
    private final Evidence evidence;
    private final Progress progress;
    private final List<Change> changes = new CopyOnWriteArrayList<>();
    private final AtomicInteger runs = new AtomicInteger();

    VolumeActions(
            Context ops,
            Commands commands,
            Optional<Integer> initRate,
            Watch seen,
            Journal journal,
            Evidence evidence,
            Progress progress) {
        this.ops = ops;
        this.commands = commands;
        this.initRate = initRate;
        this.seen = seen;
        this.journal = journal;
        this.evidence = evidence;
        this.progress = progress;
    }

    List<Change> changes() {
        return List.copyOf(changes);
    }

    /** Runs fix-tags, or finishes a run of restore-volume. */
    void change(Proposal proposal) throws Halt {
        for (RecoveryPoint point : RecoveryPoints.of(proposal)) {
            if (point.source().isPresent()) {
                seen.record().of(point.etcd()).restoring(RestorePoint.of(point));
            }
        }
        if (proposal.restore().isPresent()) {
            create(List.of(proposal));
            return;
        }
        seen.record().changingVolumes();
        announce(proposal);
        // The data shows which volume is whose.
        finish(
                apply(
                        proposal,
                        seen.now().facts().contents().isEmpty()
                                ? List.of()
                                : List.of("--inspect")));
    }

    /**
     * Creates volumes for a rebuild, all at once. Empty ones can stay if the recovery is aborted.
     */
    void create(List<Proposal> proposals) throws Halt {
        for (Proposal proposal : proposals) {
            if (proposal.kind() == Proposal.Kind.RESTORE) {
                seen.record().changingVolumes();
            }
            announce(proposal);
        }
        List<Supplier<EtcdReport>> running = new ArrayList<>();
        for (Proposal proposal : proposals) {
            running.add(
                    Connection.beside(
                            () -> apply(proposal, List.of(GuardOverride.FOR_REBUILD.option()))));
        }
        for (EtcdReport report : running.stream().map(Supplier::get).toList()) {
            finish(report);
        }
    }

    /** fix-tags does not ask the nodes, so it is told that the volume has failed. */
    void retire(FailedVolume failed) throws Halt {
        Proposal proposal = failed.retirement();
        seen.record().changingVolumes();
        journal.save();
        finish(apply(proposal, List.of("--failed", failed.id())));
    }

    /**
     * Starts a snapshot set, whose name is the run id of the report.
     *
     * @param etcds empty for all
     */
    EtcdReport startSet(List<String> etcds) throws Halt {
        List<String> options = new ArrayList<>(List.of("--keep-for", "30d", "--no-wait"));
        etcds.forEach(etcd -> options.add("--etcd=" + etcd));
        // Scheduled retention would otherwise delete the set within a day.
        EtcdReport report = snapshotAll(options);
        haltOn(report, FAILURES);
        seen.record().startedSet(report.runId());
        for (SnapshotSet set : report.sets().all()) {
            if (set.etcd().equals("main") && !set.snapshots().isEmpty()) {
                seen.record().savedMain(set.set());
            }
        }
        return report;
    }

    /** The same for snapshots without which the recovery goes on. Returns the name of the set. */
    Optional<String> tryStartingSet(List<String> etcds) throws Halt {
        try {
            return Optional.of(startSet(etcds).runId());
        } catch (Halt failed) {
            progress.haltIfInterrupted();
            progress.detail("Continuing without these snapshots: " + failed.getMessage());
            return Optional.empty();
        }
    }

    SnapshotWaits waits() {
        return new SnapshotWaits(ops, seen, progress);
    }

    /** Returns the name of the new snapshot set, if it is restorable. */
    Optional<String> takeSet() {
        // The operator has confirmed this data, so verify-snapshots must not take it for a reset.
        List<String> options =
                seen.record().of(ClusterIdentity.ETCD).hasNewData()
                        ? ConfirmedData.options(progress.clock().instant())
                        : List.of();
        List<SnapshotSet> sets = snapshotAll(options).sets().all();
        boolean isRestorable =
                sets.stream()
                        .filter(set -> seen.now().etcdNames().contains(set.etcd()))
                        .allMatch(set -> set.verdict() == SnapshotSet.Verdict.RESTORABLE);
        return isRestorable ? sets.stream().map(SnapshotSet::set).findFirst() : Optional.empty();
    }

    /** The record names the tags before they change. */
    private void announce(Proposal proposal) throws Halt {
        for (PlannedChange change : proposal.plan().changes()) {
            Retag.of(change, seen.now().facts(), seen.now().nodes())
                    .ifPresent(seen.record()::retagging);
        }
        journal.save();
    }

    private EtcdReport snapshotAll(List<String> options) {
        return run(List.of("snapshot-all", "--cluster", seen.now().cluster()), options);
    }

    private EtcdReport apply(Proposal proposal, List<String> more) {
        List<String> options = new ArrayList<>(List.of("--yes", "--plan", proposal.plan().id()));
        if (proposal.kind() == Proposal.Kind.RESTORE) {
            initRate.ifPresent(rate -> options.add("--init-rate=" + rate));
        }
        options.addAll(more);
        return run(proposal.words(), options);
    }

    private void finish(EtcdReport report) throws Halt {
        report.problems().stream()
                .filter(VolumeActions::needsFollowUp)
                .forEach(seen.record()::followUp);
        haltOn(report, FAILURES);
        haltOn(report, Set.of(Outcome.PARTIAL));
    }

    private static boolean needsFollowUp(Problem problem) {
        if (problem.is(ProblemCode.TERRAFORM, ProblemCode.ENCRYPTION_DIFFERS)) {
            // The others are general notes, or concern a volume that is only planned.
            return problem.resource().startsWith("vol-");
        }
        return problem.is(ProblemCode.LABELS_LEFT_OUT);
    }

    private static void haltOn(EtcdReport report, Set<Outcome> outcomes) throws Halt {
        if (outcomes.contains(report.outcome())) {
            // The report also lists the outage itself, which is not why the step has failed.
            Optional<Problem> ofAws =
                    report.problems().stream().filter(VolumeActions::isAwsError).findFirst();
            String why =
                    ofAws.or(report::failure).map(Problem::summary).orElse(report.outcome().word());
            throw Halt.stepFailed(why, workaround(report));
        }
    }

    /** The steps of recover have neither option, so only a workaround does. */
    private static Optional<String> workaround(EtcdReport report) {
        return report.next().stream()
                .filter(line -> line.contains(" --volume-type ") || line.contains(" --kms-key "))
                .findFirst();
    }

    private static boolean isAwsError(Problem problem) {
        boolean isOfAws =
                problem.id().isEmpty()
                        || problem.is(ProblemCode.NO_CREDENTIALS, ProblemCode.VOLUME_FAILED);
        return isOfAws && problem.severity() == Problem.Severity.ERROR;
    }

    private EtcdReport run(List<String> words, List<String> options) {
        List<String> arguments = new ArrayList<>(words);
        String command = arguments.removeFirst();
        String file =
                "%s-%d-%s.json"
                        .formatted(
                                Report.RUN_TIME.format(progress.clock().instant()),
                                runs.incrementAndGet(),
                                command);
        arguments.addAll(options);
        arguments.addAll(List.of("--report", evidence.folder().resolve(file).toString()));
        PrintStream stderr =
                new PrintStream(new Lines(progress::detail), true, StandardCharsets.UTF_8);
        EtcdReport report = commands.run(ops, command, arguments, seen.now().stateStore(), stderr);
        changes.addAll(report.changes().all());
        return report;
    }
}
