///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Recover etcd, from lost quorum to running API servers. Shows a plan first.
//JAVA 25+
//SOURCES FixTags.java
//SOURCES RestoreVolume.java
//SOURCES SnapshotAll.java
//SOURCES ../lib/data/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES recovery/copies/package-info.java
//SOURCES recovery/nodes/package-info.java
//SOURCES recovery/observe/package-info.java
//SOURCES recovery/plan/package-info.java
//SOURCES recovery/run/package-info.java
//SOURCES recovery/state/package-info.java
//SOURCES recovery/view/package-info.java

package scripts;

import aws.AwsFailure;

import change.PlanOptions;

import cluster.CommandWords;

import command.ClusterOptions;
import command.Context;
import command.ReportingCommand;
import command.TextForm;

import output.Console;
import output.EtcdReport;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import report.Outcome;

import scripts.recovery.copies.Request;
import scripts.recovery.nodes.ClusterShell;
import scripts.recovery.nodes.CommandsFile;
import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.observe.Databases;
import scripts.recovery.observe.Subject;
import scripts.recovery.run.RecoveryRun;
import scripts.recovery.run.RecoveryRun.Result;
import scripts.recovery.state.Check;
import scripts.recovery.state.Halt;
import scripts.recovery.view.Dialogue;
import scripts.volumes.RestoreValues;

import store.BackupStores;

import tools.jackson.databind.node.ObjectNode;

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
            "It restores from a snapshot set, a surviving volume or an S3 backup.",
            "No data is changed without --yes or a confirmation on a terminal.",
            "On a healthy cluster, it checks whether a recovery from this machine would work.",
            "",
            "EXPERIMENTAL: it has run only against a simulated AWS. It deletes no data. If etcd "
                    + "was reset or restored by mistake and has taken writes since, recover may "
                    + "keep that data, because it is the newest. Before you type yes, check the "
                    + "account, the time of the last write, and each row named Other writes."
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
            split = TextForm.LIST,
            hideParamSyntax = true,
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
    private Optional<Dialogue> view = Optional.empty();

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
    protected Outcome run(Context ops) {
        Subject subject = Subject.find(ops);
        try (CommandsFile file = new CommandsFile(ops.console().env(), ops.stop());
                Databases databases = new Databases(ops.session().connection(), ops.console())) {
            RecoveryRun recovery = observeAndPlan(ops, subject, givenNodes.orElse(file), databases);
            Dialogue dialogue = new Dialogue(ops, recovery, stores, showsTable());
            view = Optional.of(dialogue);
            try (recovery) {
                recovery.checkRequest();
                Check lock = recovery.checkLock();
                boolean isClosed = false;
                if (!plan.isYes() && !lock.preventsRecovery()) {
                    // Locks, and closes the record of a recovery whose cluster is up again.
                    // With --yes, that recovery takes its last steps below instead.
                    isClosed = recovery.closeIfUp();
                }
                recovery.checkPrerequisites(lock);
                if (!recovery.plan().hasWork()) {
                    recovery.compareData();
                    recovery.unlock();
                    return dialogue.conclude(isClosed ? Result.CLOSED : Result.HEALTHY);
                }

                recovery.checkPlan();
                if (!plan.isYes()) {
                    recovery.countCosts();
                    if (!dialogue.isConfirmedOnTerminal()) {

                        return dialogue.conclude(Result.PLANNED);
                    }
                }
                boolean hasSeenPlan =
                        !plan.isYes() || plan.named().equals(Optional.of(recovery.plan().id()));
                if (!hasSeenPlan) {
                    recovery.checkYesIsEnough();
                }

                // From here on, the cluster is changed.
                recovery.lock();
                recovery.saveEvidence(dialogue.planText());
                recovery.recordConsent(hasSeenPlan);
                recovery.takeSteps();
                recovery.unlock();
                return dialogue.conclude(Result.DONE);
            } catch (Halt halt) {
                return dialogue.explain(halt);
            } catch (AwsFailure failure) {
                return dialogue.explain(failure);
            } catch (IOException | UncheckedIOException failure) {
                throw dialogue.cannotWriteEvidence(failure.getMessage());
            } finally {
                dialogue.reportState();
            }
        }
    }

    /** Reads EC2, the nodes and the record of an unfinished recovery. It changes nothing. */
    private RecoveryRun observeAndPlan(
            Context ops, Subject subject, NodeCommands functions, Databases databases) {
        ClusterShell shell =
                new ClusterShell(
                        functions,
                        subject.awsVariables(),
                        ops.report().region(),
                        subject.cluster());
        if (avoidsInstanceConnect) {
            shell.turnOffInstanceConnect();
        }
        Request request = new Request(target, stopNodes, isAbort, Request.GoBack.NEW);
        RecoveryRun.Options options =
                new RecoveryRun.Options(request, plan.named(), stores, initRate, isVerbose());
        return new RecoveryRun(ops, options, subject, shell, databases, Recover::runCommand);
    }

    /** Runs another script as a step of the recovery. */
    private static EtcdReport runCommand(
            Context ops,
            String which,
            List<String> given,
            Optional<String> store,
            PrintStream progress) {
        ReportingCommand command =
                switch (which) {
                    case "snapshot-all" -> new SnapshotAll();

                    case "fix-tags" -> new FixTags();
                    case "restore-volume" -> new RestoreVolume();
                    default -> throw new IllegalStateException(which + " is only suggested");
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
        view.ifPresent(dialogue -> dialogue.fill(json));
    }

    @Override
    protected void table(PrintWriter out) {
        view.ifPresentOrElse(dialogue -> dialogue.printTable(out), () -> super.table(out));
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
