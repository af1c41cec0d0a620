///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Run a local AWS simulator, for one command or until stopped.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//SOURCES ../lib/account/package-info.java
//SOURCES ../lib/cluster/package-info.java
//SOURCES ../lib/etcd/package-info.java
//SOURCES ../lib/history/package-info.java
//SOURCES ../lib/output/package-info.java
//SOURCES ../lib/process/package-info.java
//SOURCES ../lib/report/package-info.java
//SOURCES ../lib/sets/package-info.java
//SOURCES ../lib/tags/package-info.java
//SOURCES ../tests/rehearsal/disk/package-info.java
//SOURCES ../tests/rehearsal/iam/package-info.java
//SOURCES ../tests/rehearsal/node/package-info.java
//SOURCES ../tests/rehearsal/practice/package-info.java
//SOURCES ../tests/rehearsal/s3/package-info.java

package scripts;

import cluster.CommandWords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

import disk.NoDisks;
import iam.Policy;
import node.NodeOptions;
import node.PracticeCluster;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import practice.CommandRunner;
import practice.Fault;
import practice.Refusal;
import practice.Settings;
import practice.World;
import practice.Worlds;
import output.Console;
import output.HelpLayout;
import output.Launcher;
import report.Outcome;
import report.Report;

/** Runs the practice cloud. Nothing leaves the machine, and no AWS setting of the user reaches COMMAND. */
@Command(name = "practice-cloud",
        customSynopsis = {"practice-cloud [OPTION...] [-- COMMAND ARG...]", "       practice-cloud --list-worlds",
            "       practice-cloud ssh NODE [COMMAND...]"},
        mixinStandardHelpOptions = true, version = "etcd-ops " + Report.TOOL_VERSION,
        sortOptions = false,
        description = {
            "Run a local AWS simulator, for one command or until stopped.",
            "It listens on the loopback interface. Without COMMAND, it prints the variables that point a shell at it, and runs until "
                    + "Ctrl-C. With COMMAND, it runs the command against the simulator and returns its exit code.",
            "",
            "'ssh' runs a command or a shell on a node of a running simulator whose nodes run etcd-manager. NODE is an instance ID, "
                    + "private IP address or private DNS name."},
        exitCodeList = {
            "0:the list was printed, or COMMAND exited 0",
            "2:usage error or unknown scenario",
            "22:the port is in use, etcd is missing, or COMMAND could not be started",
            "130:stopped by Ctrl-C",
            "other:the exit code of COMMAND"},
        footer = {
            "  ./jbang practice-cloud -- ./jbang verify-quorum-volumes",
            "  ./jbang practice-cloud --etcd -- bash"})
public final class PracticeCloud implements Callable<Integer> {

    @Option(names = "--world", paramLabel = "NAME", defaultValue = "three-masters",
            description = "the scenario that the account starts in (default: ${DEFAULT-VALUE})")
    private String worldName;

    @Option(names = "--list-worlds", description = "list the scenarios and exit")
    private boolean listWorlds;

    @Option(names = "--etcd",
            description = "run real etcd on the nodes, with real data on the volumes; etcdctl connects to the main etcd cluster")
    private boolean etcd;

    @Mixin
    private NodeOptions nodes;

    @Option(names = "--port", paramLabel = "N", defaultValue = "0", description = "the port to listen on (default: any free port)")
    private int port;

    @Option(names = "--snapshot-seconds", paramLabel = "S", defaultValue = "8",
            description = "how many seconds a snapshot stays pending (default: ${DEFAULT-VALUE})")
    private int snapshotSeconds;

    @Option(names = "--faults", paramLabel = "FILE", description = "inject the faults in this file, one per line, such as nth=2 CreateTags "
            + "REPLY_LOST, or chance=5%% seed=7 * THROTTLED")
    private Optional<Path> faults = Optional.empty();

    @Option(names = "--journal", paramLabel = "FILE",
            description = "log every request and response to this file, one JSON object per line")
    private Optional<Path> journal = Optional.empty();

    @Option(names = "--policy", paramLabel = "FILE",
            description = "allow only what this IAM policy allows, such as the output of --iam-policy")
    private Optional<Path> policy = Optional.empty();

    @Option(names = "--refuse", paramLabel = "RULE", description = "simulate a restriction of a corporate account; repeatable. Rules: "
            + Refusal.FORMS)
    private List<String> rules = new ArrayList<>();

    @Parameters(paramLabel = "COMMAND", arity = "0..*", description = "the command to run and its arguments, after --")
    private List<String> command = List.of();

    @Spec
    private CommandLine.Model.CommandSpec spec;

    private final Console console;

    public PracticeCloud(Console console) {
        this.console = console;
    }

    public static void main(String[] args) {
        System.exit(run(args, Console.system()));
    }

    public static int run(String[] args, Console console) {
        PracticeCloud cloud = new PracticeCloud(console);
        if (args.length > 0 && args[0].equals("ssh")) {
            return cloud.ssh(List.of(args).subList(1, args.length));
        }
        return console.run(HelpLayout.installIn(new CommandLine(cloud)).setStopAtPositional(true), args);
    }

    private int ssh(List<String> words) {
        try {
            List<String> line = new ArrayList<>(List.of(PracticeCluster.ssh(console.env()).orElseThrow(() -> new IOException(
                    "cannot find the node: exactly one local AWS simulator must be running nodes with etcd-manager")).toString()));
            line.addAll(words);
            return new ProcessBuilder(line).inheritIO().start().waitFor();
        } catch (IOException cannot) {
            return failed(Outcome.UNKNOWN.exitCode(), cannot.getMessage(), "--etcd --etcd-manager FILE");
        } catch (InterruptedException interrupted) {
            return Outcome.INTERRUPTED.exitCode();
        }
    }

    @Override
    public Integer call() {
        if (listWorlds) {
            Worlds.all().forEach(w -> console.out().printf("%-18s %s%n", w.name(), w.description()));
            return 0;
        }
        if (port < 0 || port > 65_535 || snapshotSeconds < 0) {
            throw new ParameterException(spec.commandLine(), "--port must be 0 to 65535, and --snapshot-seconds must be 0 or more");
        }
        World world;
        List<Fault> given;
        List<Refusal> refusals;
        String allowed;
        try {
            world = Worlds.named(worldName);
            given = faults.isPresent() ? Fault.read(faults.get()) : List.of();
            refusals = rules.stream().map(Refusal::parse).toList();
            allowed = policy.isPresent() ? Files.readString(policy.get()) : "";
            if (policy.isPresent()) {
                Policy.of(allowed);
            }
        } catch (IllegalArgumentException | IOException wrong) {
            return failed(Outcome.USAGE, wrong.getMessage(), "--list-worlds");
        }
        Settings settings = Settings.defaults().port(port).snapshotTakes(Duration.ofSeconds(snapshotSeconds));
        settings = journal.isPresent() ? settings.journal(journal.get()) : settings;
        try (PracticeCluster cluster = etcd ? PracticeCluster.withEtcd(world, settings, nodes.tier(), nodes.etcdManager(),
                nodes.etcdVersion(), console.err()::println)
                : PracticeCluster.open(world, settings.disks(NoDisks.unreadable()))) {
            given.forEach(cluster.cloud()::fault);
            refusals.forEach(cluster.cloud()::refuse);
            cluster.cloud().policy(allowed);
            console.err().println("Local AWS simulator at " + cluster.cloud().endpoint() + ", scenario " + world.name() + ": "
                    + world.description());
            if (!etcd) {
                explainLimits();
            }
            CommandRunner runner = new CommandRunner(cluster.cloud(), world, cluster.userEnvironment(Worlds.CLUSTER));
            cluster.atEnd(() -> {
                runner.end();
                cluster.cloud().leftBehind().forEach(line -> console.err().println("Left behind: " + line));
            });
            return command.isEmpty() ? serve(runner) : runner.run(command);
        } catch (IOException cannot) {
            return failed(Outcome.UNKNOWN.exitCode(), cannot.getMessage(), "--world " + world.name());
        }
    }

    private void explainLimits() {
        console.err().println("Volume contents and nodes are not simulated: --inspect reports DATA_UNREAD, and");
        console.err().println("the trial ends at the first runbooks/commands.sh step. Do not run those steps.");
        console.err().println("For a complete recovery with etcd, run: " + Launcher.of(console.env()).command("game-day"));
    }

    /** Ends by Ctrl-C only, hence with 130, as the JVM does then: whoever waits for the command sees that it was stopped. */
    private int serve(CommandRunner runner) {
        runner.settings().forEach((name, value) -> console.out().println("export " + name + "="
                + (name.equals("PATH") ? beforeOwnPath(value) : value)));
        console.out().println("unset AWS_PROFILE AWS_DEFAULT_PROFILE AWS_SESSION_TOKEN AWS_ENDPOINT_URL_EC2 AWS_ENDPOINT_URL_STS "
                + "AWS_ENDPOINT_URL_S3 AWS_IGNORE_CONFIGURED_ENDPOINT_URLS");
        console.out().flush();
        try {
            Thread.currentThread().join();
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return 130;
    }

    /** The line is pasted into another shell, which must keep its own PATH. */
    private static String beforeOwnPath(String path) {
        String added = path.substring(0, path.length() - PracticeCluster.inheritedPath().length() - 1);
        return CommandWords.quoted(added) + ":\"$PATH\"";
    }

    private int failed(int code, String error, String options) {
        console.error(error, Launcher.of(console.env()).command("practice-cloud") + " " + options);
        return code;
    }
}
