package scripts.recovery.run;

import aws.Connection;

import cluster.Clusters;
import cluster.PlannedChange;

import command.Context;

import image.ClusterIdentity;

import output.ChangeSection.Change;
import output.EtcdReport;

import report.Outcome;
import report.Problem;
import report.Report;

import restore.Proposal;
import restore.RestoreRequest.GuardOverride;

import scripts.recovery.nodes.Lines;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.RestorePoint;
import scripts.recovery.state.Retag;

import sets.ConfirmedData;
import sets.RecoveryPoint;
import sets.SnapshotSet;

import steps.CommandStep;

import tags.ProblemCode;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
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

    void execute(CommandStep step) throws Halt {
        if (step instanceof CommandStep.Change change) {
            for (RecoveryPoint point : change.recoveryPoints()) {
                seen.record().of(point.etcd()).restoring(RestorePoint.of(point));
            }
            seen.record().changingVolumes();
            announce(change.proposal());
            seen.changed(finish(run(change, options(change.proposal()))));
        } else if (step instanceof CommandStep.Save) {
            awaitReads(startSet(List.of()).runId());
        } else {
            EtcdReport report = run(step, List.of());
            // An unread fact fails a check, but must not block a restore.
            if (!report.check().isConcluded() || report.outcome() == Outcome.INTERRUPTED) {
                haltOn(report, FAILURES);
            }
        }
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
            List<String> options = options(proposal);
            options.add(GuardOverride.FOR_REBUILD.option());
            running.add(
                    Connection.beside(
                            () -> run(new CommandStep.Change(proposal, false, "", 0), options)));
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
        List<String> options = options(proposal);
        options.addAll(List.of("--failed", failed.id()));
        finish(run(new CommandStep.Change(proposal, false, "", 0), options));
    }

    /**
     * Starts a snapshot set, whose name is the run id of the report.
     *
     * @param etcds empty for all
     */
    EtcdReport startSet(List<String> etcds) throws Halt {
        List<String> options = new ArrayList<>(List.of("--no-wait"));
        etcds.forEach(etcd -> options.add("--etcd=" + etcd));
        EtcdReport report = run(new CommandStep.Save(seen.now().cluster(), ""), options);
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

    private void awaitReads(String set) throws Halt {
        String cluster = seen.now().cluster();
        Set<String> volumes = new Clusters(seen.now().facts()).everHad(cluster);
        waits().awaitSurvivors(ops.session().queries().snapshotsOfSet(set, cluster, volumes));
    }

    /** Returns the name of the new snapshot set, if it is restorable. */
    Optional<String> takeSet() {
        // The operator has confirmed this data, so verify-snapshots must not take it for a reset.
        List<String> options =
                seen.record().of(ClusterIdentity.ETCD).hasNewData()
                        ? ConfirmedData.options(progress.clock().instant())
                        : List.of();
        List<SnapshotSet> sets =
                run(new CommandStep.Save(seen.now().cluster(), "", false), options).sets().all();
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

    private List<String> options(Proposal proposal) {
        List<String> options = new ArrayList<>(List.of("--yes", "--plan", proposal.plan().id()));
        if (proposal.kind() == Proposal.Kind.RESTORE) {
            initRate.ifPresent(rate -> options.add("--init-rate=" + rate));
        }
        return options;
    }

    private List<PlannedChange> finish(EtcdReport report) throws Halt {
        report.problems().stream()
                .filter(VolumeActions::needsFollowUp)
                .forEach(seen.record()::followUp);
        haltOn(report, FAILURES);
        haltOn(report, Set.of(Outcome.PARTIAL));
        return done(report);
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

    private static List<PlannedChange> done(EtcdReport report) {
        List<PlannedChange> done = new ArrayList<>();
        for (Change c : report.changes().all()) {
            boolean isOfVolume = Set.of("create_volume", "tag", "untag").contains(c.action());
            if (isOfVolume && c.status() == Change.Status.DONE) {
                done.add(
                        new PlannedChange(
                                PlannedChange.Action.valueOf(c.action().toUpperCase(Locale.ROOT)),
                                c.resource(),
                                c.resource(),
                                c.etcd(),
                                c.member(),
                                c.reason(),
                                c.before(),
                                c.after()));
            }
        }
        return done;
    }

    private EtcdReport run(CommandStep step, List<String> options) {
        List<String> arguments = new ArrayList<>(step.words());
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
