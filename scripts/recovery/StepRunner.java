package scripts.recovery;

import cluster.EtcdCluster;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;

import process.Stop;

import report.Outcome;
import report.Report;

import sets.SnapshotSet;

import steps.CommandStep;
import steps.CommandStep.Command;
import steps.NodeStep;
import steps.NodeStep.Effect;
import steps.QuestionStep;
import steps.Step;

import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Carries out the recovery steps. It runs only the first step of a plan, then plans again. */
public final class StepRunner {
    /** Saving and reading recur in one recovery, but no step is needed more often than this. */
    private static final int MOST_REPEATS = 4;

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

    /** A step that was begun. */
    record Taken(String does, Duration took, boolean isDone) {}

    private interface Action {
        void run() throws Halt;
    }

    private final Examiner examiner;
    private final Incident incident;
    private final NodeActions nodes;
    private final StoppedPrograms stopped = new StoppedPrograms();
    private final Commands commands;
    private final Consumer<String> progress;
    private final Stop stop;
    private final List<Taken> taken = new ArrayList<>();
    private final List<Report.Change> changes = new ArrayList<>();
    private Diagnosis now;
    private List<PlannedChange> justDone = List.of();
    private Optional<String> newSet = Optional.empty();

    public StepRunner(
            Examiner examiner,
            Diagnosis first,
            Incident incident,
            NodeCommands nodes,
            Commands commands,
            Consumer<String> progress,
            Stop stop) {
        this.examiner = examiner;
        this.incident = incident;
        this.commands = commands;
        this.progress = progress.andThen(incident::log);
        this.stop = stop;
        this.nodes = new NodeActions(nodes, incident.folder(), this.progress);
        this.now = first;
        stopped.observe(first);
    }

    public StoppedPrograms stopped() {
        return stopped;
    }

    /** Reads the state again. */
    public void refresh() {
        now = examiner.examine(justDone, incident.retags());
        justDone = List.of();
        stopped.observe(now);
    }

    /** The latest state of the cluster. */
    public Diagnosis now() {
        return now;
    }

    List<Taken> taken() {
        return List.copyOf(taken);
    }

    public List<Report.Change> changes() {
        return List.copyOf(changes);
    }

    public Optional<String> newSet() {
        return newSet;
    }

    /** Throws if these steps must not begin. It is checked before every step. */
    public void check() throws Halt {
        if (!now.steps().isEmpty() && now.steps().get(0) instanceof QuestionStep) {
            throw new Halt(ProblemCode.DECISION_NEEDED, "Decide: " + now.steps().get(0).does());
        }
        for (Step step : now.steps()) {
            Optional<EtcdCluster> serving = new EtcdGuard(now).endangeredBy(step);
            if (serving.isPresent()) {
                throw new Halt(
                        ProblemCode.QUORUM_ANSWERS,
                        serving.get().etcd()
                                + " has a leader, but its volumes suggest that it needs a restore."
                                + " Does it have the data that you expect?");
            }
        }
    }

    public void run() throws Halt {
        saveCopies();
        refresh(); // The confirmation and the copies can take minutes.
        List<Object> history = new ArrayList<>();
        Diagnosis before = now;
        while (!now.steps().isEmpty()) {
            checkAgain();
            Step step = now.steps().get(0);
            Object name = identity(step);
            boolean isStuck =
                    !history.isEmpty()
                            && history.get(history.size() - 1).equals(name)
                            && before.facts().volumes().equals(now.facts().volumes());
            if (isStuck || Collections.frequency(history, name) >= MOST_REPEATS) {
                throw new Halt(ProblemCode.STEP_REPEATS, "This step had no effect: " + step.does());
            }
            if (!awaitLeaders(step)) {
                history.add(name);
                before = now;
                take(step.does(), () -> execute(step));
            }
            refresh();
            incident.rememberVolumes(now);
        }
        finish();
    }

    /** Equal for steps that would do the same. A proposal also holds the facts, which change. */
    private static Object identity(Step step) {
        return step instanceof CommandStep.Change change ? change.proposal().plan().id() : step;
    }

    private void checkAgain() throws Halt {
        check();
        for (Preflight.Check check : Preflight.beforeEachStep(now)) {
            if (!check.failures().isEmpty()) {
                throw new Halt(ProblemCode.CHECK_FAILED, check.failures().get(0));
            }
        }
        checkConfirmed();
    }

    /** Throws if the steps from here can lose more data than the operator has accepted. */
    public void checkConfirmed() throws Halt {
        Optional<String> unconfirmed = incident.unconfirmed(now);
        if (unconfirmed.isPresent()) {
            throw new Halt(ProblemCode.LOSS_NOT_CONFIRMED, unconfirmed.get() + " Restore anyway?");
        }
    }

    /** The etcd clusters whose quorum will be restored, and of which no copy was kept yet. */
    List<EtcdCluster> uncopied() {
        return now.etcds().stream().filter(etcd -> !missingCopies(etcd).isEmpty()).toList();
    }

    private List<SafetyCopy> missingCopies(EtcdCluster etcd) {
        return SafetyCopy.neededFor(etcd, now).stream()
                .filter(copy -> !incident.hasCopied(copy))
                .toList();
    }

    static String copying(EtcdCluster etcd) {
        return "copy data and S3 backup of " + etcd.etcd();
    }

    /** These copies are in addition to the snapshots of the first step, so they may fail. */
    private void saveCopies() throws Halt {
        for (EtcdCluster etcd : uncopied()) {
            take(copying(etcd), () -> copy(etcd));
        }
    }

    private void copy(EtcdCluster etcd) throws Halt {
        for (SafetyCopy copy : missingCopies(etcd)) {
            if (attempt("A safety copy", () -> copy.make(nodes))) {
                incident.copied(copy);
            }
        }
    }

    /** Returns whether it succeeded. A failure is only a warning. */
    private boolean attempt(String what, Action action) throws Halt {
        try {
            action.run();
            return true;
        } catch (Halt failed) {
            stopIfAsked();
            warn(what + " failed: " + failed.getMessage());
            return false;
        }
    }

    /** Returns whether it waited. The plan is out of date then. */
    private boolean awaitLeaders(Step step) throws Halt {
        List<EtcdCluster> awaited = new EtcdGuard(now).awaitedBy(step);
        for (EtcdCluster etcd : awaited) {
            String does = "wait for a leader of " + etcd.etcd();
            if (taken.stream().filter(each -> each.does.equals(does)).count() >= MOST_REPEATS) {
                throw new Halt(ProblemCode.STEP_REPEATS, etcd.etcd() + " keeps losing its leader.");
            }
            take(does, () -> nodes.awaitLeader(etcd.etcd(), now.holders(etcd)));
        }
        return !awaited.isEmpty();
    }

    private void execute(Step step) throws Halt {
        if (step instanceof NodeStep onNodes) {
            executeOnNodes(onNodes);
        } else if (step instanceof CommandStep.Change change) {
            apply(change);
        } else if (step instanceof CommandStep.Save save) {
            takeSafetySet(save);
        } else {
            CommandStep other = (CommandStep) step;
            // An unhealthy cluster is expected here, and has other outcomes than these.
            haltOn(command(other.command(), other.arguments()), FAILURES);
        }
    }

    /** Scheduled retention would otherwise delete it within a day. */
    private void takeSafetySet(CommandStep.Save step) throws Halt {
        List<String> protection = List.of("--keep-for", "30d");
        Report report = command(step.command(), join(step.arguments(), protection));
        haltOn(report, FAILURES);
        for (SnapshotSet set : report.sets()) {
            if (set.etcd().equals("main") && !set.snapshots().isEmpty()) {
                incident.savedMain(set.set());
            }
        }
    }

    private void executeOnNodes(NodeStep step) throws Halt {
        if (step.has(Effect.STOPS)) {
            stopped.stopping(step.targets(), step.etcds(), now);
        }
        nodes.execute(step);
        incident.forgetRetags(step.targets(), step.etcds());
        if (step.has(Effect.BOOTS)) {
            nodes.awaitBoot();
        }
    }

    private void apply(CommandStep.Change step) throws Halt {
        step.recoveryPoints().forEach(incident::restoring);
        for (PlannedChange change : step.proposal().plan().changes()) {
            Retag.of(change, now).ifPresent(incident::retagging);
        }
        List<String> confirmation = List.of("--yes", "--plan", step.proposal().plan().id());
        Report report = command(step.command(), join(step.arguments(), confirmation));
        justDone = done(report);
        for (Problem problem : report.problems()) {
            boolean isImport = problem.code().equals(ProblemCode.TERRAFORM.word());
            boolean isOfNewVolume =
                    problem.code().equals(ProblemCode.ENCRYPTION_DIFFERS.word())
                            || problem.code().equals(ProblemCode.LABELS_LEFT_OUT.word());
            if (isOfNewVolume || isImport && !problem.resource().isEmpty()) {
                incident.followUp(problem);
            }
        }
        haltOn(report, FAILURES);
        haltOn(report, Set.of(Outcome.PARTIAL));
    }

    private static void haltOn(Report report, Set<Outcome> outcomes) throws Halt {
        if (outcomes.contains(report.outcome())) {
            String cause = report.failure().map(Problem::summary).orElse(report.outcome().word());
            throw new Halt(ProblemCode.STEP_FAILED, cause);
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

    /** The volumes are healthy now, but only etcd can say whether the cluster is. */
    private void finish() throws Halt {
        checkAgain();
        take("check etcd and start the API servers", this::startServing);
        take("take a new snapshot set", this::takeSet);
        refresh();
        if (!now.hasLeaders()) {
            throw new Halt(ProblemCode.ETCD_SILENT, "etcd has lost its leader again.");
        }
        if (!now.allNodes().stream().allMatch(Node::isApiServerReady)) {
            take("check the API servers again", () -> nodes.awaitApiServers(apiServers()));
            refresh();
        }
        incident.finish();
    }

    private void startServing() throws Halt {
        for (EtcdCluster etcd : now.etcds()) {
            nodes.awaitMembers(etcd.etcd(), now.holders(etcd));
        }
        nodes.startApiServers(apiServers());
        nodes.awaitApiServers(apiServers());
    }

    private List<String> apiServers() {
        return now.allNodes().stream().map(Node::id).toList();
    }

    private void takeSet() throws Halt {
        // etcd-manager does not sync the keys of a new member, so an early snapshot can lack them.
        for (String node : now.nodeIds()) {
            attempt("sync on " + node, () -> nodes.syncFiles(node));
        }
        Report report = command(Command.SNAPSHOT_ALL, List.of("--cluster", now.cluster()));
        boolean isRestorable =
                report.sets().stream().allMatch(s -> s.verdict() == SnapshotSet.Verdict.RESTORABLE);
        newSet = report.sets().stream().map(SnapshotSet::set).findFirst().filter(s -> isRestorable);
        stopIfAsked();
        if (newSet.isEmpty()) {
            warn("etcd is up, but the new snapshot set failed. Run snapshot-all.");
        }
    }

    private void warn(String summary) {
        String code = ProblemCode.STEP_FAILED.word();
        incident.followUp(new Problem(code, Problem.Severity.WARNING, "", summary, ""));
    }

    private void stopIfAsked() throws Halt {
        if (stop.isAsked()) {
            throw new Halt(ProblemCode.STEP_FAILED, "Interrupted.");
        }
    }

    private void take(String does, Action action) throws Halt {
        stopIfAsked();
        Instant start = stop.clock().instant();
        progress.accept("Step " + (taken.size() + 1) + ": " + does);
        boolean isDone = false;
        try {
            action.run();
            isDone = true;
        } catch (Halt failed) {
            throw new Halt(
                    failed.code(),
                    "Step %d failed (%s): %s"
                            .formatted(taken.size() + 1, does, failed.getMessage()));
        } finally {
            taken.add(new Taken(does, Duration.between(start, stop.clock().instant()), isDone));
        }
    }

    private Report command(Command command, List<String> arguments) {
        String file =
                Report.RUN_TIME.format(stop.clock().instant()) + "-" + command.alias() + ".json";
        List<String> saved = List.of("--report", incident.folder().resolve(file).toString());
        Lines shown =
                new Lines(
                        line -> {
                            if (!line.startsWith("Account ") && !line.startsWith("Read snap-")) {
                                progress.accept("  " + line);
                            }
                        });
        PrintStream stream = new PrintStream(shown, true, StandardCharsets.UTF_8);
        Report report = commands.run(command, join(arguments, saved), now.stateStore(), stream);
        changes.addAll(report.changes());
        return report;
    }

    static List<String> join(List<String> first, List<String> second) {
        List<String> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
