package scripts.recovery.run;

import account.Instance;

import aws.AwsFailure;

import command.Context;

import ec2.Ec2Writer;

import output.ChangeSection.Change;

import process.Clock;

import report.Report;

import scripts.recovery.copies.RebuildChecks;
import scripts.recovery.copies.Request;
import scripts.recovery.nodes.ClusterShell;
import scripts.recovery.nodes.NodeActions;
import scripts.recovery.nodes.NodeLocks;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.observe.Cost;
import scripts.recovery.observe.Databases;
import scripts.recovery.observe.EvidenceFolders;
import scripts.recovery.observe.Observer;
import scripts.recovery.observe.RecordSearch;
import scripts.recovery.observe.StoredRecords;
import scripts.recovery.observe.Subject;
import scripts.recovery.observe.Workers;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.Plans;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Check;
import scripts.recovery.state.Check.Remedy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.RecoveryRecord.Status;

import store.BackupStores;

import tags.ClusterTags;
import tags.ProblemCode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The steps of one run of recover, and what they have found. The script calls them in order. Each
 * throws a {@link Halt} if the run must not go on.
 */
public final class RecoveryRun implements AutoCloseable {
    /**
     * What the command line asks for.
     *
     * @param planId after --plan
     * @param initRate in MiB/s, for the volumes that are restored from snapshots
     */
    public record Options(
            Request request,
            Optional<String> planId,
            BackupStores stores,
            Optional<Integer> initRate,
            boolean isVerbose) {}

    /** How a run can end without a {@link Halt}. */
    public enum Result {
        HEALTHY,
        /** The cluster is up, so the unfinished recovery was closed. */
        CLOSED,
        PLANNED,
        DONE
    }

    private final Context ops;
    private final Options options;
    private final NodeQueries queries;
    private final Ec2Writer writer;
    private final StoredRecords stored;
    private final Watch seen;
    private final Evidence evidence;
    private final Progress progress;
    private final ClusterLock lock;
    private final Journal journal;
    private final VolumeActions volumes;
    private final Actions actions;
    private final RecoveryPlan firstPlan;
    private RecoveryPlan plan;
    private List<Check> checks = List.of();
    private List<NodeQueries.LogTail> logs = List.of();
    private List<Cost> costs = List.of();
    private String countedPlan = "";

    /** How the files of this run begin in the evidence folder, which later runs share. */
    private String filePrefix = "";

    private boolean isApplying;
    private boolean hasSavedLogs;
    private boolean isUnlocked;

    /** Reads EC2, the nodes and the record of an unfinished recovery, and plans. */
    public RecoveryRun(
            Context ops,
            Options options,
            Subject subject,
            ClusterShell shell,
            Databases databases,
            VolumeActions.Commands commands) {
        this.ops = ops;
        this.options = options;
        queries = new NodeQueries(shell, ops.session().queries(), line -> ops.say("  " + line));
        writer = new Ec2Writer(ops.session().connection());
        Clock clock = ops.stop().clock();
        String operator = operator();
        EvidenceFolders folders = new EvidenceFolders(ops.console().env());

        Observer observer =
                new Observer(
                        ops.loader(),
                        options.stores(),
                        queries,
                        databases,
                        request().stopNodes(),
                        ops.console());
        Plans plans = new Plans(request(), observer.readings());
        RecordSearch.Found found =
                new RecordSearch(observer, folders).find(subject.name(), operator, clock.instant());
        stored = found.stored();
        seen = new Watch(observer, plans.forRun(options.planId(), found.now()), found.now());
        firstPlan = Procedure.listed(seen.plan());
        plan = firstPlan;

        evidence = new Evidence(stored.folderOf(record()).orElse(folders.newFolder(record())));
        progress = new Progress(ops::say, evidence::log, options.isVerbose(), ops.stop());
        NodeLocks locks = new NodeLocks(shell, operator, clock.instant());
        lock = new ClusterLock(new MachineLock(subject.nameOnThisMachine()), locks, clock);
        NodeActions nodes =
                new NodeActions(shell, evidence.folder(), locks.run(), progress::detail);
        journal = new Journal(seen, nodes, evidence, clock);
        volumes =
                new VolumeActions(
                        ops, commands, options.initRate(), seen, journal, evidence, progress);
        Programs programs =
                new Programs(seen, nodes, journal, new MemberWaits(seen, nodes, progress));
        actions = Actions.of(programs, volumes, hungNodes(), databases, progress);
    }

    /** Who runs it, as one shell word. */
    private static String operator() {
        return (System.getProperty("user.name") + "@" + host()).replaceAll("[^\\w.@-]", "_");
    }

    /** Asking the resolver for it can take many seconds. */
    private static String host() {
        try {
            Process uname = new ProcessBuilder("uname", "-n").start();
            return new String(uname.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                    .strip();
        } catch (IOException none) {
            return "unknown";
        }
    }

    /** Refuses a request that has no plan, or that names a node of another cluster. */
    public void checkRequest() throws Halt {
        if (plan().refusal().isPresent()) {
            throw plan().refusal().get();
        }
        if (!plan().hasWork() || plan().onlyCloses()) {
            Ending.checkData(plan());
        }
        checkStopNodes();
    }

    /** In a recovery that has begun, the node may have been replaced already. */
    private void checkStopNodes() throws Halt {
        String cluster = now().cluster();
        for (String id : record().isOpen() ? List.<String>of() : request().stopNodes()) {
            Instance node = now().facts().instances().get(id);
            if (node == null || !ClusterTags.isNodeOf(cluster, node)) {
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
                        id + " is not a control-plane node of " + cluster + ".");
            }
        }
    }

    /** Whether another recovery is running. It takes no lock. */
    public Check checkLock() throws IOException {
        return lock.check(now());
    }

    /**
     * Closes the record of a recovery that was finished by hand, or was interrupted when only its
     * snapshots were left. Returns whether it did.
     */
    public boolean closeIfUp() throws Halt, IOException {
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
        lock();
        compareData();
        plan().strategy().notes().stream()
                .filter(note -> note.is(ProblemCode.GO_BACK_CANCELLED))
                .forEach(record()::followUp);
        journal.end(Status.FINISHED);
        seen.replan();
        plan = seen.plan();
        return true;
    }

    /** Checks that the plan can finish, or on a healthy cluster that a recovery could. */
    public void checkPrerequisites(Check lockCheck) throws Halt {
        saveLogs();
        boolean hasWork = plan().hasWork();
        boolean isDrill =
                !hasWork
                        && plan().causes().isEmpty()
                        && now().etcds().stream()
                                .allMatch(etcd ->
                                        etcd.isAtHome(now().facts())
                                                || now().hasAllMembers(etcd.etcd()));
        checks = new ArrayList<>();
        // What another run is doing would fail the other checks.
        if (lockCheck.preventsRecovery()) {
            checks.add(lockCheck);
            throw new Halt(ProblemCode.CHECK_FAILED, lockCheck.failures().get(0));
        }
        checks.addAll(new Preflight(plan(), isDrill, queries, writer).run());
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
            ofRebuilds.replacement(plan().rebuilds()).ifPresent(further::add);
        }
        return further;
    }

    /** Refuses a plan that --plan does not name. */
    public void checkPlan() throws Halt {

        Consent consent = new Consent(plan());
        if (options.planId().filter(id -> !consent.knows(id)).isPresent()) {
            countCosts();

            throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
        }
    }

    /** Refuses a plan that the operator must see first, for example because it loses writes. */
    public void checkYesIsEnough() throws Halt {
        Optional<Halt> objection = new Consent(plan()).objectionAtStart(request().target());
        if (objection.isPresent()) {
            countCosts();

            throw objection.get();
        }
    }

    /** Keeps other recoveries out, on this machine and on every node that answers. */
    public void lock() throws Halt, IOException {
        lock.acquire(now());
    }

    public void unlock() throws IOException {
        if (!isUnlocked) {
            isUnlocked = true;
            lock.close();
        }
    }

    @Override
    public void close() throws IOException {
        unlock();
    }

    /** Creates the evidence folder, with the plan and any damaged records from the nodes. */
    public void saveEvidence(String planText) throws IOException {
        evidence.create();
        evidence.keepDamaged(stored.damagedFiles());
        filePrefix = "recover-" + Report.second(progress.clock().instant()).replaceAll("[-:]", "");
        save("-plan.txt", planText + "\nPlan id: " + plan().id() + "\n");
    }

    /** Notes what the operator has agreed to. No later plan of this recovery may lose more. */
    public void recordConsent(boolean hasSeenPlan) {
        if (hasSeenPlan || !record().confirmation().isGiven()) {
            confirm(new Consent(plan()));
        }
        record().become(plan().isAbort() ? Status.ABORTING : Status.RUNNING);
    }

    /** Changes the cluster, one step at a time. See {@link Procedure}. */
    public void takeSteps() throws Halt {
        isApplying = true;
        now().access().ifPresent(how -> ops.say("Access: " + how));
        ops.say("Evidence: " + evidence.folder());
        progress.begin(plan.steps());
        boolean hasTakenAll = false;
        try {
            new Taking(actions, lock).run();
            hasTakenAll = true;
            new Ending(actions).end();
        } catch (Halt | AwsFailure failed) {
            evidence.log("Error: " + failed.getMessage());
            throw failed;
        } finally {
            plan = hasTakenAll ? seen.plan() : left();
        }
    }

    /**
     * An interrupted run reads nothing more, so its latest choice can be from before some steps.
     */
    private RecoveryPlan left() {
        RecoveryPlan next = Procedure.listed(seen.plan());
        List<PlannedStep> done =
                taken().stream().filter(Progress.Taken::isDone).map(Progress.Taken::step).toList();
        return next.now() == now()
                ? next
                : next.with(next.steps().stream().filter(step -> !done.contains(step)).toList());
    }

    /**
     * Counts the objects that the plan gives up. It reads whole databases, so it is only for a plan
     * that awaits a decision.
     */
    public void countCosts() {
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
            ops.say("WARNING: cannot save " + filePrefix + suffix + ": " + e.getMessage());
        }
    }

    private void confirm(Consent consent) {
        consent.accept(progress.clock().instant());
        for (String etcd : now().etcdNames()) {
            now().revision(etcd).ifPresent(record().of(etcd)::sawRevision);
            now().store(etcd).flatMap(plan()::newestBackup).ifPresent(record().of(etcd)::sawBackup);
        }
    }

    /** Fails if the members of an etcd cluster have different data. */
    public void compareData() throws Halt {
        List<String> differences = differences();
        if (!differences.isEmpty()) {
            throw new Halt(ProblemCode.ETCD_SILENT, differences.get(0));
        }
    }

    private List<String> differences() {
        return now().etcds().stream()
                .filter(etcd -> now().lacksComparison(etcd.etcd()) || !now().serves(etcd.etcd()))
                .flatMap(etcd -> queries.checkSameData(etcd, now()).stream())
                .toList();
    }

    private void saveLogs() {
        Causes causes = plan().causes();
        if (!causes.isEmpty()) {
            hasSavedLogs |= queries.saveLogs(now(), causes, evidence.folder());
        }
    }

    /** After a failure, reads what the members that do not answer have logged. */
    public void readLogs() {
        if (isApplying) {
            seen.refresh();
            saveLogs();
        }
        logs = queries.lastLogLines(now());
    }

    public HungNodes hungNodes() {
        return new HungNodes(ops.session().queries(), writer);
    }

    public Workers workers() {
        return new Workers(ops.session().queries(), queries);
    }

    public Request request() {
        return options.request();
    }

    /** After a run, what is left to do. */
    public RecoveryPlan plan() {
        return plan;
    }

    /** The plan with which this run began. */
    public RecoveryPlan firstPlan() {
        return firstPlan;
    }

    public boolean canAbort() {
        return seen.canAbort();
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
        return actions.closing().newSet();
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
