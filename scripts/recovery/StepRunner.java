package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Instance;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;

import report.Report;

import sets.RecoveryPoint;

import steps.CommandStep;
import steps.NodeStep;
import steps.NodeStep.Effect;
import steps.QuestionStep;
import steps.Step;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** Carries out the recovery steps. It runs only the first step of a plan, then plans again. */
public final class StepRunner {
    /** Saving and reading recur in one recovery, but no step is needed more often than this. */
    private static final int MOST_REPEATS = 4;

    private static final String LAST_STEP = "take a new snapshot set";

    /** etcd-manager takes a backup within this time once all members are up. */
    private static final Duration FIRST_BACKUP = Duration.ofMinutes(2);

    private static final Duration UPGRADE = Duration.ofMinutes(5);

    private final Observations seen;
    private final Incident incident;
    private final NodeQueries queries;
    private final NodeActions nodes;
    private final VolumeActions volumes;
    private final RebuildSteps rebuilding;
    private final HungNodes hungNodes;
    private final Progress progress;
    private final Map<String, Integer> leaderWaits = new HashMap<>();
    private List<PlannedChange> justDone = List.of();

    /** The etcd clusters of which the last step compared all members. */
    private List<String> justCompared = List.of();

    private Optional<String> newSet = Optional.empty();

    public StepRunner(
            Examiner examiner,
            Diagnosis first,
            Incident incident,
            NodeCommands shell,
            NodeQueries queries,
            VolumeActions volumes,
            HungNodes hungNodes,
            Progress progress) {
        this.hungNodes = hungNodes;
        this.seen = new Observations(examiner, incident, first);
        this.incident = incident;
        this.queries = queries;
        this.nodes = new NodeActions(shell, incident.folder(), progress);
        this.volumes = volumes;
        this.progress = progress;
        this.rebuilding =
                new RebuildSteps(
                        seen,
                        incident,
                        examiner.sources(),
                        queries,
                        nodes,
                        volumes,
                        progress.clock());
    }

    /** The remaining steps, as the plan lists them. */
    List<String> plan() {
        List<String> plan = new ArrayList<>();
        stoppingNodes().ifPresent(plan::add);
        uncopied().forEach(etcd -> plan.add(copying(etcd)));
        rebuilding.list().forEach(step -> plan.add(step.does()));
        plan.addAll(planAfterRebuilds());
        return plan;
    }

    private Optional<String> stoppingNodes() {
        List<String> ids = now().toStop().stream().map(Instance::id).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("have EC2 force-stop " + String.join(" and ", ids));
    }

    private List<String> planAfterRebuilds() {
        List<String> plan = new ArrayList<>();
        for (Step step : now().steps()) {
            plan.add(
                    step instanceof QuestionStep
                            ? "stop for your decision: " + step.does()
                            : step.does());
        }
        if (!now().endsWithQuestion()) {
            bumps().due().forEach(etcd -> plan.add(rebuilding.bump(etcd).does()));
            plan.addAll(List.of(finishing(), LAST_STEP));
        }
        return plan;
    }

    /** How long the remaining steps usually take, without the last two. */
    long seconds() {
        List<RebuildSteps.Planned> more = new ArrayList<>(rebuilding.list());
        bumps().due().forEach(etcd -> more.add(rebuilding.bump(etcd)));
        return now().steps().stream().mapToLong(Step::seconds).sum()
                + more.stream().mapToLong(RebuildSteps.Planned::seconds).sum();
    }

    private RevisionBumps bumps() {
        return new RevisionBumps(now(), incident, queries);
    }

    /** The results of the restores so far, and of those that are still planned. */
    public List<RecoveryPoint> recoveryPoints() {
        return bumps().recoveryPoints();
    }

    public List<Problem> revisionWarnings() {
        return bumps().warnings();
    }

    /** The checks that only some plans need. They read the backups. */
    public List<Preflight.Check> furtherChecks(boolean isDrill) {
        List<Preflight.Check> checks = new ArrayList<>();
        if (!now().toStop().isEmpty()) {
            checks.add(hungNodes.check(now()));
        }
        RebuildChecks ofRebuilds = new RebuildChecks(rebuilding.sources(), queries, now());
        if (now().hasRebuilds()) {
            checks.add(ofRebuilds.run(incident));
        }
        if (isDrill && now().silent().isEmpty()) {
            checks.add(ofRebuilds.readiness());
        }
        ofRebuilds.replacement().ifPresent(checks::add);
        return checks;
    }

    private String finishing() {
        List<String> empty = now().emptyMembers();
        String first =
                empty.isEmpty()
                        ? "check etcd"
                        : "replace the lost member " + String.join(" and ", empty);
        boolean restarts = now().etcds().stream().anyMatch(etcd -> !leftStopped(etcd).isEmpty());
        return (restarts ? "start the stopped members, " : "")
                + first
                + ", wait for the API servers";
    }

    public StoppedPrograms stopped() {
        return seen.stopped();
    }

    /** Reads the state again. */
    public void refresh() {
        seen.refresh(justDone);
        justDone = List.of();
    }

    /** The latest state of the cluster. */
    public Diagnosis now() {
        return seen.now();
    }

    List<Progress.Taken> taken() {
        return progress.taken();
    }

    public List<Report.Change> changes() {
        return volumes.changes();
    }

    public Optional<String> newSet() {
        return newSet;
    }

    /** Throws if these steps must not begin. It is checked before every step. */
    public void check() throws Halt {
        boolean asks = !now().steps().isEmpty() && now().steps().get(0) instanceof QuestionStep;
        if (asks && !now().hasRebuilds() && now().toStop().isEmpty()) {
            throw new Halt(ProblemCode.DECISION_NEEDED, "Decide: " + now().steps().get(0).does());
        }
        for (Step step : now().steps()) {
            Optional<EtcdCluster> serving = new EtcdGuard(now()).endangeredBy(step);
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
        progress.begin();
        if (stoppingNodes().isPresent()) {
            progress.step(stoppingNodes().get(), plan().size() - 1, this::stopNodes);
        }
        saveCopies();
        // The confirmation and the copies can take minutes. Only saving is safe on an old state.
        if (now().hasRebuilds()) {
            rebuild();
        } else if (now().steps().isEmpty() || !(now().steps().get(0) instanceof CommandStep.Save)) {
            awaitEarlierSnapshots();
            refresh();
        }
        List<Object> history = new ArrayList<>();
        Diagnosis before = now();
        while (!now().steps().isEmpty() || now().hasRebuilds()) {
            checkAgain();
            if (now().hasRebuilds()) {
                rebuild();
                continue;
            }
            Step step = now().steps().get(0);
            Object name = identity(step);
            boolean isStuck =
                    !history.isEmpty()
                            && history.get(history.size() - 1).equals(name)
                            && before.facts().volumes().equals(now().facts().volumes());
            if (isStuck || Collections.frequency(history, name) >= MOST_REPEATS) {
                throw new Halt(ProblemCode.STEP_REPEATS, "This step had no effect: " + step.does());
            }
            if (!awaitLeaders(step)) {
                history.add(name);
                before = now();
                progress.step(step.does(), planAfterRebuilds().size() - 1, () -> execute(step));
            }
            refresh();
            incident.rememberVolumes(now());
        }
        finish();
    }

    private void stopNodes() throws Halt {
        seen.recheck();
        checkConfirmed();
        hungNodes.stop(now(), progress);
        incident.update(log -> now().toStop().forEach(node -> log.stopped.add(node.id())));
        refresh();
    }

    /** Each step checks that the rebuilds are still those which were confirmed. */
    private void rebuild() throws Halt {
        List<String> planned = keys();
        List<RebuildSteps.Planned> steps = rebuilding.list();
        int later = steps.size() + planAfterRebuilds().size();
        for (RebuildSteps.Planned step : steps) {
            seen.recheck();
            List<String> open = new ArrayList<>(planned);
            incident.rebuilds().done().forEach(done -> open.remove(done.key()));
            if (!keys().containsAll(open)) {
                throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
            }
            checkConfirmed();
            incident.rememberVolumes(now());
            progress.step(step.does(), --later, step.action());
        }
        refresh();
        incident.rememberVolumes(now());
    }

    private List<String> keys() {
        return now().rebuilds().stream().map(Rebuild::key).toList();
    }

    /** An interrupted run may have started them. */
    private void awaitEarlierSnapshots() throws Halt {
        List<String> pending = now().pendingReads(now().facts().snapshots().values());
        if (!pending.isEmpty()) {
            progress.unplanned(
                    "wait for the survivors' snapshots", () -> volumes.await(pending, now()));
        }
    }

    /** Equal for steps that would do the same. A proposal also holds the facts, which change. */
    private static Object identity(Step step) {
        return step instanceof CommandStep.Change change ? change.proposal().plan().id() : step;
    }

    private void checkAgain() throws Halt {
        check();
        Preflight.checkBeforeStep(now());
        checkConfirmed();
    }

    /** Throws if the steps from here can lose more data than the operator has accepted. */
    public void checkConfirmed() throws Halt {
        Optional<String> unconfirmed = incident.unconfirmed(now());
        if (unconfirmed.isPresent()) {
            throw new Halt(ProblemCode.LOSS_NOT_CONFIRMED, unconfirmed.get() + " Continue?");
        }
    }

    /** The etcd clusters whose quorum will be restored, and of which no copy was kept yet. */
    private List<EtcdCluster> uncopied() {
        return now().etcds().stream().filter(etcd -> !missingCopies(etcd).isEmpty()).toList();
    }

    private List<SafetyCopy> missingCopies(EtcdCluster etcd) {
        return SafetyCopy.neededFor(etcd, now()).stream()
                .filter(copy -> !incident.hasCopied(copy))
                .toList();
    }

    private String copying(EtcdCluster etcd) {
        String what =
                now().plan().replacesData(etcd.etcd()) ? "keep a copy of the" : "copy data and";
        return what + " S3 backup of " + etcd.etcd();
    }

    /** These copies are in addition to the snapshots of the first step, so they may fail. */
    private void saveCopies() throws Halt {
        int later = plan().size();
        for (EtcdCluster etcd : uncopied()) {
            later--;
            progress.step(copying(etcd), later, () -> copy(etcd));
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
    private boolean attempt(String what, Progress.Action action) throws Halt {
        try {
            action.run();
            return true;
        } catch (Halt failed) {
            progress.haltIfInterrupted();
            warn(what + " failed: " + failed.getMessage());
            return false;
        }
    }

    /** Returns whether it waited. The plan is out of date then. */
    private boolean awaitLeaders(Step step) throws Halt {
        List<EtcdCluster> awaited = new EtcdGuard(now()).awaitedBy(step);
        for (EtcdCluster etcd : awaited) {
            String does = "wait for a leader of " + etcd.etcd();
            if (leaderWaits.merge(etcd.etcd(), 1, Integer::sum) > MOST_REPEATS) {
                throw new Halt(ProblemCode.STEP_REPEATS, etcd.etcd() + " keeps losing its leader.");
            }
            progress.unplanned(does, () -> nodes.awaitLeader(etcd.etcd(), now().holders(etcd)));
        }
        return !awaited.isEmpty();
    }

    private void execute(Step step) throws Halt {
        justCompared = List.of();
        List<String> due = bumps().due();
        // A waiting node starts restored data by itself, and a running API server would read it.
        if (due.stream().anyMatch(step::restoresQuorum)) {
            rebuilding.stopApiServers();
        }
        if (step instanceof NodeStep onNodes) {
            executeOnNodes(onNodes);
        } else {
            justDone = volumes.execute((CommandStep) step, now());
        }
    }

    private void executeOnNodes(NodeStep step) throws Halt {
        if (step.has(Effect.STOPS)) {
            seen.stopped().stopping(step.targets(), step.etcds(), now());
        }
        nodes.execute(step, !bumps().due().isEmpty());
        incident.forgetRetags(step.targets(), step.etcds());
        if (step.has(Effect.COMPARES) && step.targets().containsAll(now().nodeIds())) {
            justCompared = step.etcds();
        }
        if (step.has(Effect.BOOTS)) {
            nodes.awaitBoot();
        }
    }

    /** The volumes are healthy now(), but only etcd can say whether the cluster is. */
    private void finish() throws Halt {
        checkAgain();
        if (isUpgrading()) {
            progress.unplanned("wait until etcd-manager has upgraded etcd", this::awaitUpgrade);
        }
        bumpRevisions();
        progress.step(finishing(), 1, this::startServing);
        progress.step(LAST_STEP, 0, this::takeSet);
        refresh();
        if (!now().hasLeaders()) {
            throw new Halt(ProblemCode.ETCD_SILENT, "etcd has lost its leader again.");
        }
        if (!now().allNodes().stream().allMatch(Node::isApiServerReady)) {
            progress.unplanned(
                    "check the API servers again", () -> nodes.awaitApiServers(apiServers()));
            refresh();
        }
        if (now().hasAlarm()) {
            throw new Halt(ProblemCode.ETCD_SILENT, "etcd is up, but an alarm blocks all writes.");
        }
        incident.finish();
    }

    private boolean isUpgrading() {
        return incident.rebuilds().finished.values().stream()
                .filter(Rebuild::restoresBackup)
                .anyMatch(restore -> now().versions(restore.etcd()).isUpgrading());
    }

    /** The upgrade restarts every member, so the result can be checked only afterwards. */
    private void awaitUpgrade() throws Halt {
        waitWhile(this::isUpgrading, UPGRADE);
        justCompared = List.of();
        if (isUpgrading()) {
            warn("etcd-manager has not upgraded the restored data yet. Check its log.");
        }
    }

    private void bumpRevisions() throws Halt {
        List<String> due = bumps().due();
        int later = due.size() + 2;
        for (String etcd : due) {
            RebuildSteps.Planned bump = rebuilding.bump(etcd);
            progress.step(bump.does(), --later, bump.action());
            justCompared = List.of();
            refresh();
        }
    }

    private void startServing() throws Halt {
        for (EtcdCluster etcd : now().etcds()) {
            if (!leftStopped(etcd).isEmpty()) {
                nodes.startEtcd(etcd.etcd(), leftStopped(etcd));
            }
            if (!justCompared.contains(etcd.etcd()) || now().silent().contains(etcd)) {
                nodes.awaitMembers(etcd.etcd(), now().holders(etcd));
            }
        }
        if (justCompared.isEmpty() || !now().runsAllApiServers()) {
            nodes.startApiServers(apiServers());
        }
        nodes.awaitApiServers(apiServers());
        progress.announce("Ready", "The Kubernetes API is back.");
    }

    /** The nodes on which a discontinued rebuild has stopped this etcd cluster. */
    private List<String> leftStopped(EtcdCluster etcd) {
        String name = etcd.etcd();
        if (!incident.rebuilds().toRestart.contains(name) || now().plan().covers(name)) {
            return List.of();
        }
        return now().nodes().stream()
                .filter(node -> node.manager(name).isEmpty())
                .map(Node::id)
                .toList();
    }

    private List<String> apiServers() {
        return now().allNodes().stream().map(Node::id).toList();
    }

    private void takeSet() throws Halt {
        // etcd-manager does not sync the keys of a new member, so an early snapshot can lack them.
        attempt("sync", () -> nodes.syncFiles(now().nodeIds()));
        waitWhile(this::awaitsBackup, FIRST_BACKUP);
        newSet = volumes.takeSet(now());
        progress.haltIfInterrupted();
        if (newSet.isEmpty()) {
            warn("etcd is up, but the new snapshot set failed. Run snapshot-all.");
        }
    }

    private void waitWhile(BooleanSupplier condition, Duration longest) throws Halt {
        Instant limit = progress.clock().instant().plus(longest);
        while (condition.getAsBoolean() && progress.clock().instant().isBefore(limit)) {
            progress.pause(Duration.ofSeconds(5));
            refresh();
        }
    }

    /**
     * Only a backup shows snapshot-all and verify-quorum-volumes that empty volumes were filled.
     */
    private boolean awaitsBackup() {
        Map<String, Instant> served = BackupStore.served(now().stores());
        for (String etcd : incident.rebuilds().finished.keySet()) {
            Instant last = served.getOrDefault(etcd, Instant.MAX);
            if (!now().etcd(etcd).volumes().stream().allMatch(v -> v.isAttachedSince(last))) {
                return true;
            }
        }
        return false;
    }

    private void warn(String summary) {
        String code = ProblemCode.STEP_FAILED.word();
        incident.followUp(new Problem(code, Problem.Severity.WARNING, "", summary, ""));
    }
}
