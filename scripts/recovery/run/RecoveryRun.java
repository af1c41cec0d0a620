package scripts.recovery.run;

import account.Instance;

import aws.AwsFailure;

import output.ChangeSection.Change;

import process.Clock;

import report.Report;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.nodes.NodeLocks;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.observe.Cost;
import scripts.recovery.observe.RecordSearch;
import scripts.recovery.observe.StoredRecords;
import scripts.recovery.observe.Workers;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.EtcdGuard;
import scripts.recovery.plan.Planner;
import scripts.recovery.plan.RebuildChecks;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.plan.Request;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.RecoveryRecord.Status;

import tags.ClusterTags;
import tags.ProblemCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One run of recover: it checks that the plan can finish, has it confirmed, and carries it out. */
public final class RecoveryRun {
    /**
     * What the operator has agreed to.
     *
     * @param planId after --plan
     * @param onTerminal shows the plan and asks. False if there is no terminal
     * @param planText the plan as it was shown, or as it would have been
     */
    public record Answer(
            boolean isYes,
            Optional<String> planId,
            BooleanSupplier onTerminal,
            Supplier<String> planText) {}

    /** How a run can end without a {@link Halt}. */
    public enum Result {
        HEALTHY,
        /** The cluster is up, so the unfinished recovery was closed. */
        CLOSED,
        PLANNED,
        DONE
    }

    private final Request request;
    private final Wiring tools;
    private final StoredRecords stored;
    private final Watch seen;
    private final Evidence evidence;
    private final Progress progress;
    private final NodeLocks locks;
    private final Journal journal;
    private final VolumeActions volumes;
    private final StepActions actions;
    private final RecoveryPlan firstPlan;
    private List<Check> checks = List.of();
    private List<NodeQueries.LogTail> logs = List.of();
    private List<Cost> costs = List.of();
    private String countedPlan = "";

    /** How the files of this run begin in the evidence folder, which later runs share. */
    private String filePrefix = "";

    private boolean isApplying;
    private boolean hasSavedLogs;

    /** Reads the cluster and its records, and plans. */
    public RecoveryRun(Request request, Optional<String> planId, Wiring tools) {
        this.request = request;
        this.tools = tools;
        Clock clock = tools.stop().clock();
        Planner planner = new Planner(request, tools.observer().readings());
        String operator = tools.operator();
        RecordSearch.Found found =
                new RecordSearch(tools.observer(), planner, tools.folders())
                        .find(tools.subject(), operator, clock.instant());
        RecoveryRecord record = found.now().record();
        stored = found.stored();
        seen = new Watch(tools.observer(), planner.forRun(planId, found.now()), found.now());
        firstPlan = seen.plan();
        evidence = new Evidence(stored.folderOf(record).orElse(tools.folders().newFolder(record)));
        progress = new Progress(tools.stderr(), evidence::log, tools.isVerbose(), tools.stop());
        locks = new NodeLocks(tools.shell(), operator, clock.instant());
        NodeActions nodes =
                new NodeActions(tools.shell(), evidence.folder(), locks.run(), progress::detail);
        journal = new Journal(seen, nodes, evidence, clock);
        volumes = new VolumeActions(tools, seen, journal, evidence, progress);
        Programs programs =
                new Programs(seen, nodes, journal, new MemberWaits(seen, nodes, progress));
        actions = new StepActions(programs, volumes, hungNodes(), tools.databases(), progress);
    }

    public Result run(Answer answer) throws Halt, IOException {
        if (plan().refusal().isPresent()) {
            throw plan().refusal().get();
        }
        if (!plan().hasWork() || plan().onlyCloses()) {
            Promises.beforeSuccess(plan());
        }
        checkStopNodes();
        try (ClusterLock lock =
                new ClusterLock(new MachineLock(tools.lockName()), locks, progress.clock())) {
            Check lockCheck = lock.check(now());
            boolean isClosed = !answer.isYes() && !lockCheck.preventsRecovery() && closeIfUp(lock);
            check(lockCheck);
            if (!plan().hasWork()) {
                compareData();
                return isClosed ? Result.CLOSED : Result.HEALTHY;
            }
            return confirmAndApply(answer, lock);
        } catch (Halt stopped) {
            if (Set.of(ProblemCode.LOSS_NOT_CONFIRMED, ProblemCode.PLAN_DIFFERS)
                    .contains(stopped.code())) {
                seen.readings().keepIn(evidence.folder());
            }
            throw stopped;
        }
    }

    /** In a recovery that has begun, the node may have been replaced already. */
    private void checkStopNodes() throws Halt {
        String cluster = now().cluster();
        for (String id : record().isOpen() ? List.<String>of() : request.stopNodes()) {
            Instance node = now().facts().instances().get(id);
            if (node == null || !ClusterTags.isNodeOf(cluster, node)) {
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
                        id + " is not a control-plane node of " + cluster + ".");
            }
        }
    }

    /** The recovery was finished by hand, or was interrupted when only its snapshots were left. */
    private boolean closeIfUp(ClusterLock lock) throws Halt, IOException {
        boolean isUp =
                now().acceptsWrites()
                        && now().isEveryMemberKnown()
                        && now().areApiServersReady()
                        && now().etcdNames().stream().allMatch(now()::hasAllMembers);
        if (!record().isOpen()
                || !plan().onlyCloses()
                || !isUp
                || new Consent(plan()).unconfirmedCopy().isPresent()
                || stored.formatCheck().isPresent()) {
            return false;
        }
        lock.acquire(now());
        compareData();
        plan().strategy().notes().stream()
                .filter(note -> note.is(ProblemCode.GO_BACK_CANCELLED))
                .forEach(record()::followUp);
        journal.end(Status.FINISHED);
        return true;
    }

    private void check(Check lockCheck) throws Halt {
        saveLogs();
        boolean hasWork = plan().hasWork();
        boolean isDrill = !hasWork && plan().causes().isEmpty();
        checks = new ArrayList<>();
        // What another run is doing would fail the other checks.
        if (lockCheck.preventsRecovery()) {
            checks.add(lockCheck);
            throw new Halt(ProblemCode.CHECK_FAILED, lockCheck.failures().get(0));
        }
        checks.addAll(new Preflight(plan(), isDrill, tools.queries(), tools.writer()).run());
        checks.addAll(furtherChecks(isDrill));
        stored.formatCheck().ifPresent(checks::add);
        if (hasWork) {
            checks.add(lockCheck);
        }
        boolean isDown =
                now().isEveryMemberKnown() && !now().silent().isEmpty()
                        || now().hasAlarm()
                        || plan().causes().mayBeRepaired();
        if (!hasWork && isDown) {
            throw new Halt(ProblemCode.ETCD_SILENT, now().silence());
        }
        Optional<Check> failed = checks.stream().filter(Check::preventsRecovery).findFirst();
        if (failed.isPresent()) {
            if (isDrill && now().isEveryMemberKnown()) {
                checks.add(
                        new Check(
                                "same data",
                                differences(),
                                Remedy.troubleshooting("Damaged data"),
                                true));
            }
            throw new Halt(ProblemCode.CHECK_FAILED, failed.get().failures().get(0));
        }
    }

    /** The checks that only some plans need. They read the backups. */
    private List<Check> furtherChecks(boolean isDrill) {
        List<Check> further = new ArrayList<>();
        if (!now().toStop().isEmpty()) {
            further.add(hungNodes().check(now()));
        }
        RebuildChecks ofRebuilds = new RebuildChecks(seen.sources(), plan().expected());
        if (plan().strategy().hasRebuilds()) {
            further.add(ofRebuilds.of(plan().rebuilds()));
        }
        if (isDrill && now().silent().isEmpty()) {
            further.add(ofRebuilds.readiness());
        }
        if (!plan().isAbort()) {
            ofRebuilds.replacement(plan().strategy()).ifPresent(further::add);
        }
        return further;
    }

    private Result confirmAndApply(Answer answer, ClusterLock lock) throws Halt, IOException {
        EtcdGuard.check(plan());
        Consent consent = new Consent(plan());
        if (answer.planId().filter(id -> !consent.knows(id)).isPresent()) {
            countCosts();
            throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
        }
        if (!answer.isYes()) {
            countCosts();
        }
        if (!answer.isYes() && !answer.onTerminal().getAsBoolean()) {
            seen.readings().keepIn(evidence.folder());
            return Result.PLANNED;
        }
        boolean hasSeenPlan = !answer.isYes() || answer.planId().equals(Optional.of(plan().id()));
        Optional<Halt> objection = consent.objectionAtStart(request.target());
        if (!hasSeenPlan && objection.isPresent()) {
            countCosts();
            throw objection.get();
        }
        lock.acquire(now());
        evidence.create();
        evidence.keepDamaged(stored.damagedFiles());
        filePrefix = "recover-" + Report.second(progress.clock().instant()).replaceAll("[-:]", "");
        save("-plan.txt", answer.planText().get() + "\nPlan id: " + plan().id() + "\n");
        if (hasSeenPlan || !record().confirmation().isGiven()) {
            confirm(consent);
        }
        record().become(plan().isAbort() ? Status.ABORTING : Status.RUNNING);
        isApplying = true;
        now().access().ifPresent(how -> tools.stderr().accept("Access: " + how));
        tools.stderr().accept("Evidence: " + evidence.folder());
        if (hasSeenPlan) {
            seen.reviewed();
        }
        try {
            new ControlLoop(seen, actions, journal, lock, progress).run();
        } catch (Halt | AwsFailure failed) {
            evidence.log("Error: " + failed.getMessage());
            throw failed;
        }
        return Result.DONE;
    }

    /** Only for a plan that awaits a decision, because it reads whole databases. */
    private void countCosts() {
        costs = seen.readings().costsOf(plan());
        countedPlan = plan().id();
    }

    /** Empty if this run has not counted them, or if another plan is open by now. */
    public List<Cost> costs() {
        return !plan().hasWork() || countedPlan.equals(plan().id()) ? costs : List.of();
    }

    /** Does nothing unless the run has passed the confirmation. */
    public void saveReport(String json) {
        if (isApplying) {
            save("-report.json", json);
        }
    }

    /** A full disk on this machine is no reason to stop. */
    private void save(String suffix, String text) {
        try {
            evidence.save(filePrefix + suffix, text);
        } catch (IOException e) {
            tools.stderr()
                    .accept("WARNING: cannot save " + filePrefix + suffix + ": " + e.getMessage());
        }
    }

    private void confirm(Consent consent) {
        record().announced(plan().announcedDowntime());
        record().confirm(consent.accepted(progress.clock().instant()));
        for (String etcd : now().etcdNames()) {
            now().revision(etcd).ifPresent(record().of(etcd)::sawRevision);
            now().store(etcd).flatMap(plan()::newestBackup).ifPresent(record().of(etcd)::sawBackup);
        }
    }

    private void compareData() throws Halt {
        List<String> differences = differences();
        if (!differences.isEmpty()) {
            throw new Halt(ProblemCode.ETCD_SILENT, differences.get(0));
        }
    }

    private List<String> differences() {
        return now().etcds().stream()
                .filter(etcd -> now().lacksComparison(etcd.etcd()) || !now().serves(etcd.etcd()))
                .flatMap(etcd -> tools.queries().checkSameData(etcd, now()).stream())
                .toList();
    }

    private void saveLogs() {
        Causes causes = plan().causes();
        if (!causes.isEmpty()) {
            hasSavedLogs |= tools.queries().saveLogs(now(), causes, evidence.folder());
        }
    }

    /** After a failure, reads what the members that do not answer have logged. */
    public void readLogs() {
        if (isApplying) {
            seen.refresh();
            saveLogs();
        }
        logs = tools.queries().lastLogLines(now());
    }

    public HungNodes hungNodes() {
        return new HungNodes(tools.ec2(), tools.writer());
    }

    public Workers workers() {
        return new Workers(tools.ec2(), tools.queries());
    }

    public Request request() {
        return request;
    }

    public RecoveryPlan plan() {
        return seen.plan();
    }

    /** The plan with which this run began. */
    public RecoveryPlan firstPlan() {
        return firstPlan;
    }

    public boolean canAbort() {
        return seen.abortPlan().refusal().isEmpty();
    }

    public Observation now() {
        return seen.now();
    }

    public RecoveryRecord record() {
        return seen.record();
    }

    public StoppedPrograms stopped() {
        return seen.stopped();
    }

    public List<Check> checks() {
        return checks;
    }

    /** By node and etcd cluster, the last log lines of a member that does not answer. */
    public List<NodeQueries.LogTail> logs() {
        return logs;
    }

    public List<Progress.Taken> taken() {
        return progress.taken();
    }

    public List<Change> changes() {
        return volumes.changes();
    }

    public Optional<String> newSet() {
        return actions.newSet();
    }

    /** Whether it has passed the confirmation. */
    public boolean isApplying() {
        return isApplying;
    }

    public boolean hasSavedLogs() {
        return hasSavedLogs;
    }

    public Path evidence() {
        return evidence.folder();
    }
}
