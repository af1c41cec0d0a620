package scripts.recovery;

import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;

import ec2.Ec2Queries;

import process.Stop;

import report.Outcome;
import report.Report;

import restore.Proposal;
import restore.RestoreRequest.GuardOverride;

import sets.SnapshotSet;

import steps.CommandStep;
import steps.CommandStep.Command;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Carries out the steps that are commands of etcd-ops, and keeps their reports as evidence. */
public final class VolumeActions {
    private static final Duration LONGEST_SNAPSHOT = Duration.ofHours(1);

    /** An unhealthy cluster is expected, and has other outcomes than these. */
    private static final Set<Outcome> FAILURES =
            Set.of(Outcome.REFUSED, Outcome.UNKNOWN, Outcome.CRASHED, Outcome.INTERRUPTED);

    /** Runs another command of etcd-ops in this process. */
    public interface Commands {
        Report run(
                Command command,
                List<String> arguments,
                Optional<String> stateStore,
                PrintStream progress);
    }

    private final Commands commands;
    private final Ec2Queries ec2;
    private final Incident incident;
    private final Progress progress;
    private final Stop stop;
    private final Optional<Integer> initRate;
    private final List<Report.Change> changes = new ArrayList<>();

    /**
     * @param initRate in MiB/s, for the volumes that are restored from snapshots
     */
    public VolumeActions(
            Commands commands,
            Ec2Queries ec2,
            Incident incident,
            Progress progress,
            Stop stop,
            Optional<Integer> initRate) {
        this.commands = commands;
        this.ec2 = ec2;
        this.incident = incident;
        this.progress = progress;
        this.stop = stop;
        this.initRate = initRate;
    }

    List<Report.Change> changes() {
        return List.copyOf(changes);
    }

    /** Returns the changes that the step made to volumes. */
    List<PlannedChange> execute(CommandStep step, Diagnosis now) throws Halt {
        if (step instanceof CommandStep.Change change) {
            change.recoveryPoints().forEach(incident::restoring);
            return apply(change, List.of(), now);
        }
        if (step instanceof CommandStep.Save) {
            awaitReads(startSet(now), now);
        } else {
            haltOn(run(step, List.of(), now), FAILURES);
        }
        return List.of();
    }

    /** Creates one volume for a rebuild. */
    void create(Proposal proposal, Diagnosis now) throws Halt {
        CommandStep.Change step = new CommandStep.Change(proposal, false, "", 0);
        apply(step, List.of(GuardOverride.FOR_REBUILD.option()), now);
    }

    /** Snapshots every etcd volume, and returns the name of the snapshot set. */
    String startSet(Diagnosis now) throws Halt {
        CommandStep step = new CommandStep.Save(now.cluster(), "");
        // Scheduled retention would otherwise delete the set within a day.
        Report report = run(step, List.of("--no-wait", "--keep-for", "30d"), now);
        haltOn(report, FAILURES);
        for (SnapshotSet set : report.sets()) {
            if (set.etcd().equals("main") && !set.snapshots().isEmpty()) {
                incident.savedMain(set.set());
            }
        }
        return report.runId();
    }

    /**
     * A snapshot's contents are fixed when it starts, so only those that are read must complete.
     */
    void awaitReads(String set, Diagnosis now) throws Halt {
        await(now.pendingReads(ec2.snapshotsOfSet(set, now.cluster())), now);
    }

    /** After the time limit, the planner treats the snapshots as unread. */
    void await(List<String> snapshots, Diagnosis now) throws Halt {
        Instant limit = stop.clock().instant().plus(LONGEST_SNAPSHOT);
        List<String> pending = snapshots;
        for (int round = 0; !pending.isEmpty() && stop.clock().instant().isBefore(limit); round++) {
            if (round % 15 == 0) {
                progress.detail("Waiting to read " + String.join(", ", pending));
            }
            stop.pause(Duration.ofSeconds(round < 15 ? 1 : 4));
            progress.haltIfInterrupted();
            pending = now.pendingReads(ec2.snapshots(pending));
        }
    }

    /** Returns the name of the new snapshot set, if it is restorable. */
    Optional<String> takeSet(Diagnosis now) {
        List<SnapshotSet> sets =
                run(new CommandStep.Save(now.cluster(), ""), List.of(), now).sets();
        boolean isRestorable =
                sets.stream().allMatch(set -> set.verdict() == SnapshotSet.Verdict.RESTORABLE);
        return isRestorable ? sets.stream().map(SnapshotSet::set).findFirst() : Optional.empty();
    }

    private List<PlannedChange> apply(CommandStep.Change step, List<String> more, Diagnosis now)
            throws Halt {
        Proposal proposal = step.proposal();
        for (PlannedChange change : proposal.plan().changes()) {
            Retag.of(change, now).ifPresent(incident::retagging);
        }
        List<String> options = new ArrayList<>(List.of("--yes", "--plan", proposal.plan().id()));
        options.addAll(more);
        if (proposal.kind() == Proposal.Kind.RESTORE) {
            initRate.ifPresent(rate -> options.add("--init-rate=" + rate));
        }
        Report report = run(step, options, now);
        report.problems().stream().filter(VolumeActions::needsFollowUp).forEach(incident::followUp);
        haltOn(report, FAILURES);
        haltOn(report, Set.of(Outcome.PARTIAL));
        return done(report);
    }

    private static boolean needsFollowUp(Problem problem) {
        boolean isImport = problem.is(ProblemCode.TERRAFORM) && !problem.resource().isEmpty();
        return isImport || problem.is(ProblemCode.ENCRYPTION_DIFFERS, ProblemCode.LABELS_LEFT_OUT);
    }

    private static void haltOn(Report report, Set<Outcome> outcomes) throws Halt {
        if (outcomes.contains(report.outcome())) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    report.failure().map(Problem::summary).orElse(report.outcome().word()));
        }
    }

    private static List<PlannedChange> done(Report report) {
        List<PlannedChange> done = new ArrayList<>();
        for (Report.Change c : report.changes()) {
            boolean isOfVolume = Set.of("create_volume", "tag", "untag").contains(c.action());
            if (isOfVolume && c.status() == Report.Change.Status.DONE) {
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

    private Report run(CommandStep step, List<String> options, Diagnosis now) {
        String file =
                Report.RUN_TIME.format(stop.clock().instant())
                        + "-"
                        + step.command().alias()
                        + ".json";
        List<String> arguments = new ArrayList<>(step.arguments());
        arguments.addAll(options);
        arguments.addAll(List.of("--report", incident.folder().resolve(file).toString()));
        PrintStream stderr = new PrintStream(new Lines(this::show), true, StandardCharsets.UTF_8);
        Report report = commands.run(step.command(), arguments, now.stateStore(), stderr);
        changes.addAll(report.changes());
        return report;
    }

    /** Leaves out the lines that every step would repeat. */
    private void show(String line) {
        if (!line.startsWith("Account ") && !line.startsWith("Read snap-")) {
            progress.detail(line);
        }
    }
}
