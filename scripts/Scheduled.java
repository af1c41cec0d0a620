///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Generate a Lambda, systemd or CronJob deployment for scheduled snapshots.
//JAVA 25+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//JAVAC_OPTIONS --release 25
//SOURCES CopySnapshots.java
//SOURCES PruneSnapshots.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES VerifySnapshots.java
//SOURCES schedule/package-info.java

package scripts;

import command.Invocation;
import command.OutputFile;

import output.Console;
import output.HelpLayout;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import report.Report;

import scripts.schedule.CronJobs;
import scripts.schedule.Dockerfile;
import scripts.schedule.Schedule;
import scripts.schedule.ScheduleOptions;
import scripts.schedule.Stack;
import scripts.schedule.Target;
import scripts.schedule.UnitWriter;
import scripts.schedule.WriteErrors;
import scripts.schedule.Zip;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Generates what AWS Lambda, systemd or Kubernetes needs to run the commands on a schedule. */
@Command(
        name = "scheduled",
        mixinStandardHelpOptions = true,
        version = "etcd-ops " + Report.TOOL_VERSION,
        sortOptions = false,
        description = {
            "Generate a Lambda, systemd or CronJob deployment for scheduled snapshots.",
            "The jobs take, verify, copy and prune snapshot sets. They never restore anything.",
            "Retention defaults to --keep-hourly 24 --keep-daily 7 --keep-weekly 5.",
            "Each --keep option overrides only its own default.",
            "For setup and alerting, see runbooks/scheduled-backups.md.",
            "To replace a deployed schedule, see runbooks/upgrade-a-schedule.md."
        },
        exitCodeList = {
            "0:the files were written, or the output was printed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: the directory has units with these names for another cluster",
            "22:a file could not be written",
            "130:interrupted"
        },
        footer = {
            "  ./jbang scheduled --zip etcd-ops.zip",
            "  ./jbang scheduled --template --cluster k8s.mycompany.tld > etcd-ops.json",
            "  ./jbang scheduled --template --checks-only --interval 12h > etcd-ops.json"
        })
public final class Scheduled implements Callable<Integer> {
    @Option(
            names = "--zip",
            paramLabel = "FILE",
            description = "write the AWS Lambda deployment package (reproducible)")
    private Path zip;

    @Option(names = "--template", description = "print the CloudFormation template")
    private boolean template;

    @Option(
            names = "--fleet",
            description =
                    "print the CloudFormation template for an account that invokes the functions of many others")
    private boolean fleet;

    @Option(
            names = "--systemd",
            paramLabel = "FOLDER",
            description = "write systemd services and timers to this directory")
    private Path systemd;

    @Option(
            names = "--cronjob",
            paramLabel = "IMAGE",
            description =
                    "print CronJobs and their ServiceAccounts, for another Kubernetes cluster")
    private String image;

    @Option(
            names = "--start",
            description =
                    "with --cronjob or --systemd: run a daily restore test (verify-snapshots --start), which needs etcd on the PATH")
    private boolean starts;

    @Option(
            names = "--metrics",
            paramLabel = "FILE",
            description =
                    "with --systemd: have the hourly verify-snapshots write OpenMetrics to this file")
    private Path metrics;

    @Option(names = "--dockerfile", description = "print the Dockerfile of the image for --cronjob")
    private boolean dockerfile;

    @Mixin private ScheduleOptions options;

    @Spec private CommandLine.Model.CommandSpec spec;

    private final Console console;

    /** For picocli, which lists the options of a class. */
    public Scheduled() {
        this(Console.system());
    }

    public Scheduled(Console console) {
        this.console = console;
    }

    @Override
    public Integer call() throws IOException {
        checkMode();
        Optional<Path> metricsFile = Optional.ofNullable(metrics).map(Path::toAbsolutePath);
        Schedule schedule = options.schedule(console.env(), starts, metricsFile);

        String prefix = options.prefix();
        if (dockerfile) {
            console.out().print(Dockerfile.text());
        } else if (zip != null) {
            Zip.pack(Scheduled.class, zip);
        } else if (fleet) {
            console.out().println(json(Stack.Fleet.template(prefix)));
        } else if (template) {
            printTemplate(schedule);
        } else if (image != null) {
            Target target = options.target(console);
            console.out().println(json(CronJobs.of(prefix, target, schedule, image)));
        } else {
            schedule.metrics().ifPresent(this::warnIfUnwritable);
            List<String> typed = spec.commandLine().getParseResult().originalArgs();
            UnitWriter units = new UnitWriter(console, typed);
            return units.write(systemd, prefix, options.target(console), schedule);
        }
        return 0;
    }

    private void checkMode() {
        List<Boolean> modes =
                List.of(zip != null, template, fleet, systemd != null, image != null, dockerfile);
        if (Collections.frequency(modes, true) != 1) {
            throw wrongUsage(
                    "specify exactly one of --zip, --template, --fleet, --systemd, --cronjob or --dockerfile");
        }
        if (starts && image == null && systemd == null) {
            throw wrongUsage(
                    "--start requires --cronjob or --systemd, because the restore test needs etcd");
        }
        if (metrics != null && systemd == null) {
            throw wrongUsage("--metrics requires --systemd, because only units keep their files");
        }
        if (metrics != null && Files.isDirectory(metrics)) {
            throw wrongUsage(
                    "--metrics needs a file, but " + metrics.toAbsolutePath() + " is a directory");
        }
        if (options.name().isPresent() && (zip != null || dockerfile)) {
            throw wrongUsage("--name requires --template, --fleet, --systemd or --cronjob");
        }
        boolean hasJobs = template || systemd != null || image != null;
        if (!hasJobs && options.changeJobs()) {
            throw wrongUsage(
                    "--checks-only, --interval, --max-backup-age, --to-region and the --keep options require --template, --systemd or --cronjob");
        }
    }

    private void warnIfUnwritable(Path file) {
        if (!new OutputFile(file).isWritable()) {
            console.err().println("Warning: the hourly check fails until you can write " + file);
        }
    }

    private ParameterException wrongUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    private void printTemplate(Schedule schedule) {
        String cluster = options.cluster(console.env());
        String stateStore = options.stateStoreOrWarn(console);
        String name = options.name().orElse("");
        String json = json(Stack.template(cluster, stateStore, schedule, name));
        // Indented, a template with a second region exceeds the 51,200 bytes that CloudFormation
        // accepts in a request (API reference, CreateStack).
        json.lines().map(String::strip).forEach(console.out()::println);
    }

    private static String json(Map<String, Object> tree) {
        return new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(tree);
    }

    public static int run(String[] typed, Console console) {
        CommandLine line = new CommandLine(new Scheduled(console));
        line.setExecutionExceptionHandler(new WriteErrors(console));
        return console.run(HelpLayout.installIn(line), Invocation.prepare(line, typed));
    }

    public static void main(String[] args) {
        System.exit(run(args, Console.system()));
    }
}
