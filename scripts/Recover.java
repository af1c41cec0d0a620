///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Recover etcd, from lost quorum to running API servers. Shows a plan first.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES FixTags.java
//SOURCES RestoreVolume.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES recovery/package-info.java

package scripts;

import cluster.Facts;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.VolumeSummary;

import com.fasterxml.jackson.databind.node.ObjectNode;

import command.ClusterOptions;
import command.OpsCommand;
import command.PlanOptions;
import command.ReportingCommand;

import ec2.Ec2Writer;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import report.Console;
import report.Foreseen;
import report.Launcher;
import report.Outcome;
import report.Report;
import report.Row;
import report.RowText;
import report.Rows;
import report.TerminalText;

import scripts.recovery.CommandsFile;
import scripts.recovery.Diagnosis;
import scripts.recovery.Examiner;
import scripts.recovery.Incident;
import scripts.recovery.NodeCommands;
import scripts.recovery.Preflight;
import scripts.recovery.RecoverView;
import scripts.recovery.StepRunner;
import scripts.recovery.StepRunner.Halt;

import steps.Step;

import store.BackupStores;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Checks that a recovery can finish, asks for confirmation, and carries out its steps. */
@Command(
        name = "recover",
        description = {
            "Recover etcd, from lost quorum to running API servers. Shows a plan first.",
            "Nothing is changed without --yes or a confirmation on a terminal.",
            "On a healthy cluster, it checks whether a recovery from this machine would work."
        },
        exitCodeList = {
            "0:the plan was shown, the cluster was recovered, or it is healthy and all checks "
                    + "passed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:a check failed, a decision is needed, or etcd has no leader; nothing was changed",
            "21:the recovery stopped partway, or a member does not respond",
            "22:AWS API error",
            "130:interrupted; re-run the command to continue"
        },
        footer = {
            "  ./jbang recover --cluster k8s.mycompany.tld",
            "  ./jbang recover --cluster k8s.mycompany.tld --yes --plan 3f9a1c2b77aa"
        })
public final class Recover extends OpsCommand {
    @Mixin private ClusterOptions.WholeCluster clusterOptions;
    @Mixin private BackupStores stores;
    @Mixin private PlanOptions plan;

    private final Optional<NodeCommands> givenNodes;
    private NodeCommands nodes;
    private Incident incident;
    private StepRunner runner;
    private List<Preflight.Check> checks = List.of();
    private Map<String, List<String>> logs = Map.of();
    private boolean isPlanShown;
    private boolean isApplying;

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
        String cluster = resolveCluster();
        nodes = inAccount(cluster);
        String subject = String.join(" ", report().account(), report().region(), cluster);
        incident = Incident.of(subject, console().env(), report().startedAt());
        Examiner examiner = new Examiner(survey(), stores, nodes, console());
        runner = new StepRunner(examiner, incident, nodes, this::runCommand, this::say, stop());
        try {
            return recover();
        } catch (Halt halt) {
            if (stop().isAsked()) {
                report().next(commands().same(List.of()));
                return Outcome.INTERRUPTED;
            }
            throw halted(halt);
        } catch (IOException | UncheckedIOException e) {
            String cause = "Cannot write to " + incident.folder() + ": " + e.getMessage();
            throw halted(
                    new Halt(ProblemCode.CHECK_FAILED, cause + ". Set EVIDENCE to a directory."));
        } finally {
            describe(report());
        }
    }

    private String resolveCluster() {
        Facts seen = session().queries().facts();
        List<String> clusters = names().clusters(seen);
        names().mustHaveTrace(survey().withRecords(seen, clusters), clusters.get(0));
        return clusters.get(0);
    }

    /** The AWS CLI must use this run's region. Version 1 reads only AWS_DEFAULT_REGION. */
    private NodeCommands inAccount(String cluster) {
        NodeCommands shell = givenNodes.orElseGet(() -> new CommandsFile(console().env(), stop()));
        Map<String, String> account = new HashMap<>(commands().aws().asVariables());
        account.put("AWS_REGION", report().region());
        account.put("AWS_DEFAULT_REGION", report().region());
        account.put("AWS_PAGER", "");
        account.put("KOPS_CLUSTER_NAME", cluster);
        return (variables, call, output) -> {
            Map<String, String> all = new HashMap<>(account);
            all.putAll(variables);
            return shell.run(all, call, output);
        };
    }

    private Outcome recover() throws Halt, IOException {
        Diagnosis now = runner.now();
        checks = new Preflight(now, !hasWork(), nodes, new Ec2Writer(session().connection())).run();
        Optional<Preflight.Check> failed =
                checks.stream().filter(c -> c.isRequired() && !c.failures().isEmpty()).findFirst();
        boolean isReachable = now.isEveryNodeReachable();
        if (!hasWork() && isReachable && !now.silent().isEmpty()) {
            throw new Halt(ProblemCode.ETCD_SILENT, now.silence());
        }
        if (failed.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, failed.get().failures().get(0));
        }
        if (!hasWork()) {
            runner.compareData();
            return Outcome.HEALTHY;
        }
        runner.check();
        boolean isCurrent = plan.named().filter(now.planId()::equals).isPresent();
        if (plan.isNamed() && !isCurrent && !incident.hasConfirmed(plan.named().get())) {
            throw new Halt(ProblemCode.PLAN_DIFFERS, "The plan has changed. Review it again.");
        }
        if (!plan.isYes() && !isConfirmedOnTerminal()) {
            report().next(confirmation());
            return Outcome.PLANNED;
        }
        // --yes alone accepts the data loss of a first plan, but no sign of newer data.
        boolean hasSeenPlan = isCurrent || !plan.isYes();
        if (!hasSeenPlan && (incident.hasBegun() || !now.risks().isEmpty())) {
            runner.checkConfirmed();
        }
        return apply(hasSeenPlan || !incident.hasBegun());
    }

    /** A recovery that was interrupted can have healthy volumes and still lack its last steps. */
    private boolean hasWork() {
        Diagnosis now = runner.now();
        return !now.steps().isEmpty()
                || incident.hasBegun()
                || now.silent().isEmpty() && !now.runsAllApiServers();
    }

    private Outcome apply(boolean isNewConfirmation) throws Halt, IOException {
        try (Incident open = incident) {
            if (!open.open()) {
                throw new Halt(ProblemCode.CHECK_FAILED, "Another recovery is in progress.");
            }
            if (isNewConfirmation) {
                open.confirm(runner.now(), console().time().instant());
            }
            isApplying = true;
            say("Evidence: " + open.folder());
            runner.run();
        }
        report().next("kubectl get --raw /readyz");
        if (incident.hasRestored()) {
            report().next(afterRestore());
        }
        return Outcome.DONE;
    }

    private String afterRestore() {
        boolean wentBack =
                incident.recoveryPoints(runner.now()).stream().anyMatch(p -> p.revisionGoesBack());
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

    private Report runCommand(List<String> words, Optional<String> store, PrintStream progress) {
        ReportingCommand command =
                switch (words.get(0)) {
                    case "snapshot-all" -> new SnapshotAll();
                    case "verify-quorum-volumes" -> new VerifyQuorumVolumes();
                    case "fix-tags" -> new FixTags();
                    case "restore-volume" -> new RestoreVolume();
                    default -> throw new IllegalStateException("not a recovery step: " + words);
                };
        List<String> arguments = new ArrayList<>(words.subList(1, words.size()));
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
                    default -> commands().same(List.of());
                };
        report().next(next);
        if (halt.code() == ProblemCode.DECISION_NEEDED) {
            now.recovery().aid().ifPresent(aid -> report().next(line(aid)));
        }
        Outcome outcome = isApplying ? Outcome.PARTIAL : Outcome.REFUSED;
        if (halt.code() == ProblemCode.ETCD_SILENT || halt.code() == ProblemCode.STEP_FAILED) {
            logs = runner.lastLogLines();
            outcome = isApplying ? outcome : now.hasLeaders() ? Outcome.DEGRADED : Outcome.LOST;
        }
        Problem problem =
                checks.stream()
                        .flatMap(check -> check.problems().stream())
                        .filter(failed -> failed.summary().equals(halt.getMessage()))
                        .findFirst()
                        .orElse(Problem.error(halt.code(), "", halt.getMessage()));
        return new Foreseen(outcome, problem, halt.getMessage(), next);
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
        report.recovery(incident.recoveryPoints(now));
        List<VolumeSummary> volumes = now.recovery().inQuestion();
        report.way(recoverySteps().describe(now.steps(), volumes, now.cluster(), stores.again()));
        report.changes(runner.changes());
        if (!incident.isFinished() && hasWork()) {
            report.planId(now.planId());
        }
        checks.forEach(check -> check.problems().forEach(report::add));
        now.risks().forEach(report::add);
        incident.followUps().forEach(report::add);
    }

    @Override
    protected void fill(ObjectNode json) {
        if (runner != null) {
            view().fill(json);
        }
    }

    private RecoverView view() {
        return new RecoverView(runner, incident, checks, logs);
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
        List<Row> next = report().next().stream().map(Row::line).toList();
        if (!next.isEmpty()) {
            new RowText(out, console().hasColour(), console().width())
                    .print(new Rows("Next", next));
        }
    }

    private void print(Report report, PrintWriter out) {
        RowText text = new RowText(out, console().hasColour(), console().width());
        text.headline(report);
        view().blocks(report, isApplying, hasWork()).forEach(text::print);
    }

    public static void main(String[] args) {
        main(new Recover(), args);
    }
}
