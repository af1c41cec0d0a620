///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Recover etcd, from lost quorum to running API servers. Shows a plan first.
//JAVA 17+
//SOURCES FixTags.java
//SOURCES RestoreVolume.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES recovery/audit/package-info.java
//SOURCES recovery/nodes/package-info.java
//SOURCES recovery/observe/package-info.java
//SOURCES recovery/plan/package-info.java
//SOURCES recovery/run/package-info.java
//SOURCES recovery/state/package-info.java
//SOURCES recovery/view/package-info.java

package scripts;

import aws.AwsFailure;
import aws.Connection;

import change.PlanOptions;

import cluster.CommandWords;
import cluster.Facts;
import cluster.ProblemCode;
import cluster.QuorumJudgement;

import com.fasterxml.jackson.databind.node.ObjectNode;

import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;
import command.TextForm;

import ec2.Ec2Queries;
import ec2.Ec2Writer;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Console;
import report.Foreseen;
import report.Outcome;
import report.Report;
import report.TerminalText;

import scripts.recovery.nodes.ClusterShell;
import scripts.recovery.nodes.CommandsFile;
import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.observe.Databases;
import scripts.recovery.observe.EvidenceFolders;
import scripts.recovery.observe.FollowedCluster;
import scripts.recovery.observe.Observer;
import scripts.recovery.plan.Request;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.run.Wiring;
import scripts.recovery.state.Halt;
import scripts.recovery.view.Advice;
import scripts.recovery.view.LastLines;
import scripts.recovery.view.RecoverReport;
import scripts.recovery.view.RecoverView;
import scripts.volumes.RestoreValues;

import steps.CommandStep;
import steps.RecoverySteps;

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
            "0:the plan was shown, the recovery was finished or aborted, or the cluster is "
                    + "healthy and all checks passed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:a check failed, a decision is needed, etcd has no leader, or --abort is refused; "
                    + "nothing was changed",
            "21:the recovery stopped partway, a member is absent or does not respond, or an alarm is active",
            "22:AWS API error",
            "130:interrupted; re-run the command to continue"
        },
        footer = {
            "  ./jbang recover --cluster k8s.mycompany.tld",
            "  ./jbang recover --cluster k8s.mycompany.tld --to night-1"
        })
public final class Recover extends ReportingCommand {
    @Mixin private ClusterOptions.WholeCluster clusterOptions;
    @Mixin private BackupStores stores;
    @Mixin private PlanOptions plan;

    @Option(
            names = "--to",
            paramLabel = "NAME",
            converter = PointName.class,
            description =
                    "go back to this snapshot set or S3 backup from list-snapshots, or to a copy that a plan names, losing all later writes; needs a terminal or --plan")
    private Optional<String> target = Optional.empty();

    @Option(
            names = "--abort",
            description =
                    "return an unfinished recovery to the old data, and restart what it stopped; refused once the new data may have served")
    private boolean isAbort;

    @Option(
            names = "--stop-node",
            paramLabel = "INSTANCE",
            converter = InstanceId.class,
            description =
                    "have EC2 force-stop this control-plane node first, because it or its etcd volume hangs; repeatable; needs a terminal or --plan")
    private List<String> stopNodes = new ArrayList<>();

    @Option(
            names = "--init-rate",
            paramLabel = "MIBPS",
            converter = RestoreValues.Rate.class,
            description =
                    "initialize restored volumes at this rate, 100 to 300 MiB/s; costs extra (default: load blocks on first read)")
    private Optional<Integer> initRate = Optional.empty();

    @Option(
            names = "--no-instance-connect",
            description =
                    "do not send a temporary ssh key if your own ssh configuration fails (or set INSTANCE_CONNECT=no)")
    private boolean avoidsInstanceConnect;

    private final Optional<NodeCommands> givenNodes;
    private Context ops;
    private Optional<RecoveryRun> run = Optional.empty();
    private Optional<Foreseen> stoppedBy = Optional.empty();
    private boolean isPlanShown;

    public Recover() {
        givenNodes = Optional.empty();
    }

    /** Uses these functions instead of those of {@code runbooks/commands.sh}. */
    public Recover(NodeCommands nodes) {
        givenNodes = Optional.of(nodes);
    }

    @Override
    protected void checkUsage(Context ops) {
        ops.namedCluster();
        if (isAbort && (target.isPresent() || !stopNodes.isEmpty())) {
            throw ops.wrongUsage("--abort cannot be combined with --to or --stop-node");
        }
    }

    @Override
    protected Outcome run(Context context) {
        ops = context;
        String cluster = resolveCluster();
        try (CommandsFile file = new CommandsFile(ops.console().env(), ops.stop());
                Databases databases =
                        new Databases(
                                ops.session().connection(),
                                ops.console(),
                                nameOnThisMachine(cluster))) {
            Wiring wiring = wire(cluster, givenNodes.orElse(file), databases);
            run = Optional.of(new RecoveryRun(request(), plan.named(), wiring));
            Outcome outcome = runOrExplain(run.get());
            if (isPlanShown && !run.get().isApplying()) {
                databases.keepNothing(); // The operator has said no.
            }
            return outcome;
        }
    }

    /** A script that passes only --yes must stop where it stopped before there were rebuilds. */
    private Request request() {
        boolean isNewUsage = target.isPresent() || !stopNodes.isEmpty();
        return new Request(
                target, isNewUsage || !plan.isYes() || plan.isNamed(), stopNodes, isAbort, false);
    }

    private Wiring wire(String cluster, NodeCommands functions, Databases databases) {
        ClusterShell shell =
                new ClusterShell(functions, awsVariables(), ops.report().region(), cluster);
        if (avoidsInstanceConnect) {
            shell.turnOffInstanceConnect();
        }
        NodeQueries queries =
                new NodeQueries(shell, ops.session().queries(), line -> ops.say("  " + line));
        return new Wiring(
                subject(cluster),
                nameOnThisMachine(cluster),
                new Observer(ops.loader(), stores, queries, databases, stopNodes, ops.console()),
                shell,
                queries,
                databases,
                ops.session().queries(),
                new Ec2Writer(ops.session().connection()),
                this::runCommand,
                ops.commands()::withStore,
                initRate,
                new EvidenceFolders(ops.console().env()),
                ops::say,
                isVerbose(),
                ops.stop());
    }

    private String subject(String cluster) {
        return String.join(" ", ops.report().account(), ops.report().region(), cluster);
    }

    /** All local simulators have the same account id, so their ports tell them apart. */
    private String nameOnThisMachine(String cluster) {
        Optional<URI> simulator =
                Connection.endpointOf(awsVariables())
                        .filter(url -> "127.0.0.1".equals(url.getHost()));
        return subject(cluster) + simulator.map(URI::toString).orElse("");
    }

    private Outcome runOrExplain(RecoveryRun recovery) {
        Advice advice =
                new Advice(
                        recovery,
                        ops.report(),
                        ops.commands(),
                        new RecoverySteps(ops),
                        ops.awsErrors(),
                        stores.again(),
                        ops.console());
        try {
            return advice.after(
                    recovery.run(
                            new RecoveryRun.Answer(
                                    plan.isYes(),
                                    plan.named(),
                                    () -> isConfirmedOnTerminal(recovery))));
        } catch (Halt halt) {
            if (ops.stop().isAsked()) {
                ops.report().next(ops.commands().same(List.of()));
                return Outcome.INTERRUPTED;
            }
            Foreseen failure = advice.halted(halt);
            return stopWith(failure, advice.isExplainedOnScreen(halt) || endsInTable(recovery));
        } catch (AwsFailure failure) {
            if (!recovery.isApplying()) {
                throw failure;
            }
            return stopWith(advice.cutOff(failure), endsInTable(recovery));
        } catch (IOException | UncheckedIOException e) {
            String cause = "Cannot write to " + recovery.evidence() + ": " + e.getMessage();
            throw advice.halted(
                    new Halt(ProblemCode.CHECK_FAILED, cause + ". Set EVIDENCE to a directory."));
        } finally {
            new RecoverReport(recovery)
                    .describe(ops.report(), new RecoverySteps(ops), stores.again());
            boolean hasStopped = stoppedBy.isPresent() || ops.stop().isAsked();
            if (recovery.isApplying() && hasStopped && !endsInTable(recovery)) {
                new LastLines(recovery).asMessages().forEach(ops::say);
            }
        }
    }

    /** Whether the table says why the run has stopped, on the terminal that shows stderr too. */
    private boolean endsInTable(RecoveryRun recovery) {
        return recovery.isApplying()
                && showsTable()
                && ops.console().outIsTerminal()
                && ops.console().errIsTerminal();
    }

    private Outcome stopWith(Foreseen failure, boolean isInTable) {
        stoppedBy = Optional.of(failure);
        if (!isInTable) {
            throw failure;
        }
        ops.report().add(failure.problem());
        return failure.outcome();
    }

    private boolean isConfirmedOnTerminal(RecoveryRun recovery) {
        if (!ops.console().isInteractive()) {
            return false;
        }
        Report preview = ops.scratchReport();
        preview.where(ops.report().account(), ops.report().region(), ops.report().cluster());
        new RecoverReport(recovery).describe(preview, new RecoverySteps(ops), stores.again());
        preview.end(Outcome.PLANNED, ops.console().time());
        PrintWriter out = new TerminalText(ops.console().err());
        new RecoverView(recovery, ops.console(), Optional.empty()).printState(preview, out);
        out.flush();
        isPlanShown = true;
        String verb = recovery.plan().isAbort() ? "abort the recovery of " : "recover ";
        return ops.console()
                .ask("Type yes to " + verb + ops.report().cluster() + ": ", ops.stop())
                .equals("yes");
    }

    /** This is the only search of the whole region. */
    private String resolveCluster() {
        Ec2Queries ec2 = ops.session().queries();
        Facts region = ec2.facts();
        String cluster = ops.names().clusters(region, !hasOnlyNodes(region)).get(0);
        Facts all = ec2.withAllOf(List.of(cluster), region);
        ops.names().mustHaveTrace(all, cluster);
        ops.session().searchWith(new FollowedCluster(ec2, cluster, all));
        return cluster;
    }

    /** Running nodes show that the account and the region are right, even without any volume. */
    private boolean hasOnlyNodes(Facts seen) {
        String cluster = ops.namedCluster();
        return !QuorumJudgement.clusters(seen).contains(cluster)
                && !ops.session().queries().withNodes(seen).runningNodes(cluster).isEmpty();
    }

    private Map<String, String> awsVariables() {
        Map<String, String> variables = new HashMap<>(ops.console().env());
        variables.putAll(ops.commands().aws().asVariables(ops.console().env()));
        return variables;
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
        List<String> arguments = new ArrayList<>(CommandWords.joined(given));
        arguments.addAll(ops.commands().aws().asArguments());
        Map<String, String> env = new HashMap<>(ops.console().env());
        store.ifPresent(url -> env.put("KOPS_STATE_STORE", url));
        PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
        Console around =
                new Console(
                        nowhere,
                        progress,
                        false,
                        false,
                        env,
                        ops.console().time(),
                        Console.Verbosity.WITHOUT_ROUTINE);
        return command.runWithin(ops.session(), arguments, around);
    }

    @Override
    protected void fill(ObjectNode json) {
        run.ifPresent(recovery -> new RecoverReport(recovery).fill(json));
    }

    @Override
    protected void table(PrintWriter out) {
        if (run.isEmpty()) {
            super.table(out);
            return;
        }
        RecoverView view = new RecoverView(run.get(), ops.console(), stoppedBy);
        if (!isPlanShown || run.get().isApplying()) {
            view.printState(ops.report(), out);
        }
        view.printNext(ops.report(), out);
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
