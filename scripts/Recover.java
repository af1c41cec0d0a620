///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Recover etcd, from lost quorum to running API servers. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES FixTags.java
//SOURCES RestoreVolume.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES export/package-info.java
//SOURCES proof/package-info.java
//SOURCES recovery/package-info.java

package scripts;

import aws.AwsFailure;
import aws.Connection;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.NameOptions;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.VolumeSummary;

import com.fasterxml.jackson.databind.node.ObjectNode;

import command.ClusterOptions;
import command.OpsCommand;
import command.PlanOptions;
import command.ReportingCommand;
import command.TextForm;

import ec2.Ec2Writer;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Console;
import report.Foreseen;
import report.Launcher;
import report.Outcome;
import report.Report;
import report.Row;
import report.RowText;
import report.Rows;
import report.TerminalText;

import scripts.recovery.Causes;
import scripts.recovery.ClusterLock;
import scripts.recovery.ClusterShell;
import scripts.recovery.CommandsFile;
import scripts.recovery.Databases;
import scripts.recovery.Diagnosis;
import scripts.recovery.Examiner;
import scripts.recovery.Halt;
import scripts.recovery.HungNodes;
import scripts.recovery.Incident;
import scripts.recovery.NodeCommands;
import scripts.recovery.NodeQueries;
import scripts.recovery.Preflight;
import scripts.recovery.Progress;
import scripts.recovery.RecoverView;
import scripts.recovery.StepRunner;
import scripts.recovery.VolumeActions;
import scripts.recovery.Workers;

import steps.CommandStep;
import steps.Step;

import store.BackupStores;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Checks that a recovery can finish, asks for confirmation, and carries out its steps. */
@Command(
        name = "recover",
        description = {
            "Recover etcd, from lost quorum to running API servers. Shows a plan first.",
            "It restores from a snapshot set, a surviving volume or an S3 backup.",
            "Nothing is changed without --yes or a confirmation on a terminal.",
            "On a healthy cluster, it checks whether a recovery from this machine would work."
        },
        exitCodeList = {
            "0:the plan was shown, the cluster was recovered, or it is healthy and all checks "
                    + "passed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:a check failed, a decision is needed, or etcd has no leader; nothing was changed",
            "21:the recovery stopped partway, a member does not respond, or an alarm is active",
            "22:AWS API error",
            "130:interrupted; re-run the command to continue"
        },
        footer = {
            "  ./jbang recover --cluster k8s.mycompany.tld",
            "  ./jbang recover --cluster k8s.mycompany.tld --to night-1"
        })
public final class Recover extends OpsCommand {
    @Mixin private ClusterOptions.WholeCluster clusterOptions;
    @Mixin private BackupStores stores;
    @Mixin private PlanOptions plan;

    @Option(
            names = "--to",
            paramLabel = "NAME",
            converter = PointName.class,
            description =
                    "go back to this snapshot set or S3 backup from list-snapshots, losing all later writes; needs a terminal or --plan")
    private Optional<String> target = Optional.empty();

    @Option(
            names = "--stop-node",
            paramLabel = "INSTANCE",
            converter = InstanceId.class,
            description =
                    "have EC2 force-stop this hung control-plane node first; repeatable; needs a terminal or --plan")
    private List<String> stopNodes = new ArrayList<>();

    @Option(
            names = "--init-rate",
            paramLabel = "MIBPS",
            converter = RestoreVolume.Rate.class,
            description =
                    "initialize restored volumes at this rate, 100 to 300 MiB/s; costs extra (default: load blocks on first read)")
    private Optional<Integer> initRate = Optional.empty();

    @Option(
            names = "--no-instance-connect",
            description =
                    "do not send a temporary ssh key if your own ssh configuration fails (or set INSTANCE_CONNECT=no)")
    private boolean avoidsInstanceConnect;

    private final Optional<NodeCommands> givenNodes;
    private NodeQueries nodes;
    private Incident incident;
    private StepRunner runner;
    private List<Preflight.Check> checks = List.of();
    private Map<String, List<String>> logs = Map.of();
    private boolean isPlanShown;
    private boolean isApplying;
    private boolean hasSavedLogs;

    public Recover() {
        givenNodes = Optional.empty();
    }

    /** Uses these functions instead of those of {@code runbooks/commands.sh}. */
    public Recover(NodeCommands nodes) {
        givenNodes = Optional.of(nodes);
    }

    @Override
    protected ClusterOptions options() {
        return clusterOptions;
    }

    @Override
    protected void checkUsage() {
        namedCluster();
    }

    @Override
    protected Outcome work() {
        try (CommandsFile file = new CommandsFile(console().env(), stop());
                Databases databases = new Databases(session().connection(), console())) {
            prepare(resolveCluster(), givenNodes.orElse(file), databases);
            return recoverOrExplain();
        }
    }

    private void prepare(String cluster, NodeCommands functions, Databases databases) {
        ClusterShell shell =
                new ClusterShell(functions, awsVariables(), report().region(), cluster);
        if (avoidsInstanceConnect) {
            shell.turnOffInstanceConnect();
        }
        nodes = new NodeQueries(shell, session().queries());
        incident = Incident.of(subject(cluster), console().env(), report().startedAt());
        Examiner examiner = new Examiner(survey(), stores, nodes, databases, request(), console());
        Diagnosis first = examiner.examine(incident);
        if (incident.isOfEarlierOutage(first)) {
            incident = Incident.fresh(subject(cluster), console().env(), report().startedAt());
            first = examiner.examine(incident);
        }
        Consumer<String> stderr = this::say;
        Progress progress = new Progress(stderr.andThen(incident::log), stop());
        VolumeActions volumes =
                new VolumeActions(
                        this::runCommand,
                        session().queries(),
                        incident,
                        progress,
                        stop(),
                        initRate);
        runner =
                new StepRunner(
                        examiner, first, incident, shell, nodes, volumes, hungNodes(), progress);
    }

    private HungNodes hungNodes() {
        return new HungNodes(session().queries(), new Ec2Writer(session().connection()));
    }

    /** A script that passes only --yes must stop where it stopped before there were rebuilds. */
    private Examiner.Request request() {
        boolean isNewUsage = target.isPresent() || !stopNodes.isEmpty();
        return new Examiner.Request(
                target, isNewUsage || !plan.isYes() || plan.isNamed(), stopNodes);
    }

    private Outcome recoverOrExplain() {
        try {
            return recover();
        } catch (Halt halt) {
            if (stop().isAsked()) {
                report().next(commands().same(List.of()));
                return Outcome.INTERRUPTED;
            }
            Foreseen failure = halted(halt);
            if (isExplainedOnScreen(halt)) {
                report().add(failure.problem());
                return failure.outcome();
            }
            throw failure;
        } catch (AwsFailure failure) {
            throw isApplying ? cutOff(failure) : failure;
        } catch (IOException | UncheckedIOException e) {
            String cause = "Cannot write to " + incident.folder() + ": " + e.getMessage();
            throw halted(
                    new Halt(ProblemCode.CHECK_FAILED, cause + ". Set EVIDENCE to a directory."));
        } finally {
            describe(report());
            if (isApplying) {
                runner.stopped().lines().forEach(line -> say("Still stopped on " + line));
            }
        }
    }

    /** On a terminal, an error about the symptom would come before the cause. */
    private boolean isExplainedOnScreen(Halt halt) {
        boolean isOnScreen = console().outIsTerminal() && console().errIsTerminal();
        return isOnScreen
                && !isApplying
                && halt.code() == ProblemCode.ETCD_SILENT
                && !new Causes(runner.now()).isEmpty();
    }

    private String subject(String cluster) {
        return String.join(" ", report().account(), report().region(), cluster);
    }

    /** All local simulators have the same account id, so their ports tell them apart. */
    private ClusterLock lock() throws IOException {
        Optional<URI> simulator =
                Connection.endpointOf(awsVariables())
                        .filter(url -> "127.0.0.1".equals(url.getHost()));
        return new ClusterLock(
                subject(runner.now().cluster()) + simulator.map(URI::toString).orElse(""));
    }

    private Map<String, String> awsVariables() {
        Map<String, String> variables = new HashMap<>(console().env());
        variables.putAll(commands().aws().asVariables(console().env()));
        return variables;
    }

    /** AWS cannot be read any more, for example because the credentials expired. */
    private Foreseen cutOff(AwsFailure failure) {
        Foreseen cause = awsErrors().explain(failure);
        report().next(cause.tryCommand());
        report().next(commands().same(List.of()));
        return new Foreseen(
                Outcome.PARTIAL,
                cause.problem(),
                "The recovery is unfinished: " + cause.getMessage(),
                cause.tryCommand());
    }

    private String resolveCluster() {
        Facts seen = session().queries().facts();
        List<String> clusters = names().clusters(seen, !hasOnlyNodes(seen));
        names().mustHaveTrace(survey().withRecords(seen, clusters), clusters.get(0));
        return clusters.get(0);
    }

    /** Running nodes show that the account and the region are right, even without any volume. */
    private boolean hasOnlyNodes(Facts seen) {
        String cluster = namedCluster();
        return !QuorumJudgement.clusters(seen).contains(cluster)
                && !survey().withRecords(seen, List.of(cluster)).runningNodes(cluster).isEmpty();
    }

    private Outcome recover() throws Halt, IOException {
        Diagnosis now = runner.now();
        now.checkTarget();
        checkStopNodes();
        if (incident.hasBegun() && !plan.isYes() && now.isUp()) {
            closeIncident();
        }
        saveLogs();
        Ec2Writer writer = new Ec2Writer(session().connection());
        boolean isDrill = !hasWork() && new Causes(now).isEmpty();
        checks = new ArrayList<>(new Preflight(now, isDrill, nodes, writer).run());
        checks.addAll(runner.furtherChecks(isDrill));
        Optional<Preflight.Check> failed =
                checks.stream().filter(Preflight.Check::preventsRecovery).findFirst();
        boolean isDown = now.isEveryMemberKnown() && !now.silent().isEmpty() || now.hasAlarm();
        if (!hasWork() && isDown) {
            throw new Halt(ProblemCode.ETCD_SILENT, now.silence());
        }
        if (failed.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, failed.get().failures().get(0));
        }
        if (!hasWork()) {
            compareData();
            return Outcome.HEALTHY;
        }
        runner.check();
        boolean isCurrent = plan.named().filter(now.planId()::equals).isPresent();
        if (plan.isNamed() && !isCurrent && !incident.hasConfirmed(plan.named().get())) {
            throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
        }
        if (!plan.isYes() && !isConfirmedOnTerminal()) {
            now.backupAhead().ifPresent(name -> report().next(goingBackTo(name)));
            report().next(confirmation());
            return now.isRepair() ? unrepaired() : Outcome.PLANNED;
        }
        // --yes alone accepts the data loss of a first plan, but no sign of newer data.
        boolean hasSeenPlan = isCurrent || !plan.isYes();
        if (!hasSeenPlan && (incident.hasBegun() || now.needsReview())) {
            runner.checkConfirmed();
        }
        return apply(hasSeenPlan || !incident.hasBegun());
    }

    /** Monitoring must not see exit 0 for this state just because a repair can be planned. */
    private Outcome unrepaired() {
        report().add(Problem.error(ProblemCode.ETCD_SILENT, "", runner.now().silence()));
        return runner.now().hasLeaders() ? Outcome.DEGRADED : Outcome.LOST;
    }

    /** In a recovery that has begun, the node may have been replaced already. */
    private void checkStopNodes() throws Halt {
        Diagnosis now = runner.now();
        for (String id : incident.hasBegun() ? List.<String>of() : stopNodes) {
            if (now.facts().nodes(now.cluster()).stream().noneMatch(node -> node.id().equals(id))) {
                throw new Halt(
                        ProblemCode.CHECK_FAILED,
                        id + " is not a control-plane node of " + now.cluster() + ".");
            }
        }
    }

    private void saveLogs() {
        if (!new Causes(runner.now()).isEmpty()) {
            hasSavedLogs |= nodes.saveLogs(runner.now(), incident.folder());
        }
    }

    private void compareData() throws Halt {
        for (EtcdCluster etcd : runner.now().etcds()) {
            Optional<String> failure = nodes.checkSameData(etcd, runner.now());
            if (failure.isPresent()) {
                throw new Halt(ProblemCode.ETCD_SILENT, failure.get());
            }
        }
    }

    /** The recovery was finished by hand, or was interrupted when only its snapshots were left. */
    private void closeIncident() throws Halt, IOException {
        try (ClusterLock lock = lock()) {
            if (lock.acquire()) {
                compareData();
                incident.finish();
                report().next(
                                commands()
                                        .of(
                                                List.of(
                                                        "snapshot-all",
                                                        "--cluster",
                                                        runner.now().cluster()),
                                                stores.again()));
                suggestFollowUp();
            }
        }
    }

    /** A recovery that was interrupted can have healthy volumes and still lack its last steps. */
    private boolean hasWork() {
        Diagnosis now = runner.now();
        return !now.steps().isEmpty()
                || now.hasRebuilds()
                || !now.toStop().isEmpty()
                || !now.emptyMembers().isEmpty()
                || incident.hasBegun() && !incident.isFinished()
                || now.silent().isEmpty() && !now.hasAlarm() && !now.runsAllApiServers();
    }

    private Outcome apply(boolean isNewConfirmation) throws Halt, IOException {
        try (ClusterLock lock = lock()) {
            if (!lock.acquire()) {
                throw new Halt(ProblemCode.CHECK_FAILED, "Another recovery is in progress.");
            }
            incident.createFolder();
            if (isNewConfirmation) {
                incident.confirm(runner.now(), target, console().time().instant());
            }
            isApplying = true;
            view().access().ifPresent(method -> say("Access: " + method));
            say("Evidence: " + incident.folder());
            runner.run();
        }
        report().next("kubectl get --raw /readyz");
        suggestFollowUp();
        return Outcome.DONE;
    }

    private void suggestFollowUp() {
        if (incident.hasRestored()) {
            kubeletRestart().ifPresent(report()::next);
            report().next(afterRestore());
            comparison().ifPresent(report()::next);
        }
        incident.returnSet().ifPresent(set -> report().undo(goingBackTo(set)));
    }

    /** Reports the workers that have lost their Node object, and returns the command for them. */
    private Optional<String> kubeletRestart() {
        Workers workers = new Workers(session().queries(), nodes);
        List<String> missing = workers.check(runner.now(), runner.recoveryPoints(), report()::add);
        if (missing.isEmpty()) {
            return Optional.empty();
        }
        String[] call = NodeCommands.call(missing, "restart_kubelets").toArray(String[]::new);
        return Optional.of(commands().onNodes(runner.now().cluster(), "main", call));
    }

    /** It has no --yes, so it shows its plan first. */
    private String goingBackTo(String name) {
        return commands()
                .withStore(List.of("recover", "--cluster", runner.now().cluster(), "--to", name));
    }

    /** The command that lists the keys which the restore lost. */
    private Optional<String> comparison() {
        Optional<String> before = incident.safetySet();
        Optional<String> after = runner.newSet();
        if (before.isEmpty() || after.isEmpty()) {
            return Optional.empty();
        }
        List<String> command = List.of("inspect-snapshot", "--cluster", runner.now().cluster());
        List<String> sets = List.of("--set", before.get(), "--not-in", after.get());
        return Optional.of(commands().of(command, List.of("--etcd", "main"), sets));
    }

    private String afterRestore() {
        boolean wentBack = runner.recoveryPoints().stream().anyMatch(p -> p.revisionGoesBack());
        String page = Launcher.pathOf("runbooks/after-a-restore.md", console().env());
        return wentBack
                ? "# Read "
                        + page
                        + ", Procedure: restart the API servers, controllers and kubelets"
                : "# Read " + page + ", Follow-up";
    }

    private boolean isConfirmedOnTerminal() {
        if (!console().isInteractive()) {
            return false;
        }
        Report preview = new Report(name(), console().time());
        preview.where(report().account(), report().region(), report().cluster());
        describe(preview);
        preview.end(Outcome.PLANNED, console().time());
        PrintWriter out = new TerminalText(console().err());
        print(preview, out);
        out.flush();
        isPlanShown = true;
        return console()
                .ask("Type yes to recover " + report().cluster() + ": ", stop())
                .equals("yes");
    }

    private String confirmation() {
        return commands().same(List.of("--yes", "--plan", runner.now().planId()));
    }

    private Report runCommand(
            CommandStep.Command which,
            List<String> given,
            Optional<String> store,
            PrintStream progress) {
        ReportingCommand command =
                switch (which) {
                    case SNAPSHOT_ALL -> new SnapshotAll();
                    case VERIFY_QUORUM_VOLUMES -> new VerifyQuorumVolumes();
                    case FIX_TAGS -> new FixTags();
                    case RESTORE_VOLUME -> new RestoreVolume();
                    case INSPECT_SNAPSHOT ->
                            throw new IllegalStateException("only suggested, never run");
                };
        List<String> arguments = new ArrayList<>(NameOptions.joined(given));
        arguments.addAll(commands().aws().asArguments());
        Map<String, String> env = new HashMap<>(console().env());
        store.ifPresent(url -> env.put("KOPS_STATE_STORE", url));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console around = new Console(nowhere, progress, false, false, env, console().time());
        return command.runWithin(stop(), arguments, around);
    }

    private Foreseen halted(Halt halt) {
        Diagnosis now = runner.now();
        String next =
                switch (halt.code()) {
                    case DECISION_NEEDED -> line(now.steps().get(0));
                    case LOSS_NOT_CONFIRMED -> confirmation();
                    case QUORUM_ANSWERS -> "kubectl get namespaces";
                    case NO_SNAPSHOT -> listing();
                    case QUOTA_TOO_SMALL ->
                            "# Read "
                                    + Launcher.pathOf("runbooks/quota-exceeded.md", console().env())
                                    + ", Raise the quota";
                    case ETCD_SILENT, CHECK_FAILED -> afterDiagnosis();
                    default -> commands().same(List.of());
                };
        if (halt.code() == ProblemCode.DECISION_NEEDED && isRebuildWithheld()) {
            report().next(commands().same(List.of()));
        }
        report().next(next);
        if (halt.code() == ProblemCode.DECISION_NEEDED) {
            now.recovery().aid().ifPresent(aid -> report().next(line(aid)));
        }
        Outcome outcome = isApplying ? Outcome.PARTIAL : Outcome.REFUSED;
        if (halt.code() == ProblemCode.ETCD_SILENT || halt.code() == ProblemCode.STEP_FAILED) {
            readLogs();
            outcome = isApplying ? outcome : now.hasLeaders() ? Outcome.DEGRADED : Outcome.LOST;
        }
        Problem problem =
                checks.stream()
                        .flatMap(check -> check.problems().stream())
                        .filter(failed -> failed.summary().equals(halt.getMessage()))
                        .findFirst()
                        .orElse(Problem.error(halt.code(), "", halt.getMessage()));
        return new Foreseen(outcome, problem, halt.getMessage(), report().next().get(0));
    }

    /** What helps against the cause. Without a finding, the command is simply repeated. */
    private String afterDiagnosis() {
        List<String> hung = stopNodes.isEmpty() ? hungNodes().suggested(runner.now()) : List.of();
        List<String> options = new ArrayList<>();
        for (String node : hung) {
            ProblemCode code = ProblemCode.NODE_HUNG;
            String summary = node + " accepts no login, and fails EC2's status checks.";
            report().add(
                            Problem.warning(
                                    code, node, summary, "Have EC2 stop it, with --stop-node."));
            options.addAll(List.of("--stop-node", node));
        }
        Causes causes = new Causes(runner.now());
        boolean isRepairWithheld = !request().offersRebuilds() && causes.mayBeRepaired();
        String again = commands().same(options);
        if (!hung.isEmpty() || isRepairWithheld || runner.now().hasRebuilds()) {
            return again;
        }
        return causes.runbook(console().env()).orElse(again);
    }

    /** Whether recover would plan a rebuild if it were run without --yes. */
    private boolean isRebuildWithheld() {
        return !request().offersRebuilds() && runner.now().asksForBackup();
    }

    private String listing() {
        List<String> words =
                new ArrayList<>(List.of("list-snapshots", "--cluster", runner.now().cluster()));
        runner.now().stateStore().ifPresent(url -> words.addAll(List.of("--state-store", url)));
        return commands().of(words);
    }

    /** If this fails too, the failed step remains the error of the run. */
    private void readLogs() {
        try {
            if (isApplying) {
                runner.refresh();
                saveLogs();
            }
            logs = nodes.lastLogLines(runner.now());
        } catch (AwsFailure failure) {
            Foreseen cause = awsErrors().explain(failure);
            report().add(
                            new Problem(
                                    cause.problem().code(),
                                    Problem.Severity.WARNING,
                                    "",
                                    "The state shown is from before the failed step: "
                                            + cause.getMessage(),
                                    cause.tryCommand()));
        }
    }

    private String line(Step step) {
        return recoverySteps().line(step, runner.now().cluster(), stores.again());
    }

    private void describe(Report report) {
        Diagnosis now = runner.now();
        report.judged(now.etcds());
        now.stores()
                .forEach(
                        store ->
                                report.backups(
                                        now.cluster(), store.etcd(), incident.newestBackup(store)));
        report.backupsCompared(incident.isBackupAhead(now));
        report.recovery(runner.recoveryPoints());
        List<VolumeSummary> volumes = now.recovery().inQuestion();
        report.way(recoverySteps().describe(now.steps(), volumes, now.cluster(), stores.again()));
        report.changes(runner.changes());
        if (!incident.isFinished() && hasWork()) {
            report.planId(now.planId());
            Workers.forecast(runner.recoveryPoints()).ifPresent(report::add);
        }
        new Causes(now).problems().forEach(report::add);
        checks.forEach(check -> check.problems().forEach(report::add));
        now.risks().forEach(report::add);
        now.notes().forEach(report::add);
        runner.revisionWarnings().forEach(report::add);
        now.differingSettings().forEach(report::add);
        incident.followUps().forEach(report::add);
    }

    @Override
    protected void fill(ObjectNode json) {
        if (runner != null) {
            view().fill(json);
        }
    }

    private RecoverView view() {
        return new RecoverView(runner, incident, checks, logs, hasSavedLogs);
    }

    @Override
    protected void table(PrintWriter out) {
        if (runner == null) {
            super.table(out);
            return;
        }
        if (!isPlanShown || isApplying) {
            print(report(), out);
        }
        List<String> next = new ArrayList<>(report().next());
        next.removeAll(report().undo());
        List<Row> undo = report().undo().stream().map(Row::line).toList();
        RowText text = new RowText(out, console().hasColour(), console().width());
        if (!hasWork() && !new Causes(runner.now()).isEmpty()) {
            next.removeIf(line -> line.startsWith("# Read ")); // It is shown with the cause.
        }
        if (!next.isEmpty()) {
            text.print(new Rows("Next", next.stream().map(Row::line).toList()));
        }
        if (!undo.isEmpty()) {
            text.print(new Rows("To return to the replaced data (shows a plan first)", undo));
        }
    }

    private void print(Report report, PrintWriter out) {
        RowText text = new RowText(out, console().hasColour(), console().width());
        text.headline(report);
        view().blocks(report, isApplying, isApplying || hasWork()).forEach(text::print);
    }

    static final class InstanceId extends TextForm {
        InstanceId() {
            super("i-[0-9a-f]{8,17}", "is not an instance ID such as i-0123456789abcdef0");
        }
    }

    /** The name of a snapshot set or of an S3 backup. */
    static final class PointName extends TextForm {
        PointName() {
            super("[\\w.:+-]+", "is not a name from list-snapshots");
        }
    }

    public static void main(String[] args) {
        main(new Recover(), args);
    }
}
