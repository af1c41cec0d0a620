///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Generate a Lambda, systemd or CronJob deployment for scheduled snapshots.
//JAVA 17+
//RUNTIME_OPTIONS -XX:TieredStopAtLevel=1
//JAVAC_OPTIONS --release 17
//SOURCES CopySnapshots.java
//SOURCES PruneSnapshots.java
//SOURCES SnapshotAll.java
//SOURCES VerifyQuorumVolumes.java
//SOURCES VerifySnapshots.java
//SOURCES schedule/package-info.java

package scripts;

import cluster.CommandWords;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import com.fasterxml.jackson.databind.ObjectMapper;
import aws.AwsSettings;
import command.TextForm;
import picocli.CommandLine.Mixin;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import report.Console;
import report.HelpLayout;
import report.Launcher;
import report.Outcome;
import report.Report;
import command.Typed;
import scripts.backups.BackupCheck;
import scripts.retention.KeepOptions;
import scripts.schedule.CronJobs;
import scripts.schedule.Dockerfile;
import scripts.schedule.Schedule;
import scripts.schedule.SecondRegion;
import scripts.schedule.Stack;
import scripts.schedule.Target;
import scripts.schedule.TemplateText;
import scripts.schedule.UnitFolder;
import scripts.schedule.Units;
import scripts.schedule.Zip;
import store.BackupStores;

/** Prints what an engine needs to run the commands on a schedule. */
@Command(name = "scheduled", mixinStandardHelpOptions = true, version = "etcd-ops " + Report.TOOL_VERSION, sortOptions = false,
        description = {
            "Generate a Lambda, systemd or CronJob deployment for scheduled snapshots.",
            "The jobs take, verify, copy and prune snapshot sets. They never restore anything.",
            "Retention defaults to --keep-hourly 24 --keep-daily 7 --keep-weekly 5.",
            "Each --keep option overrides only its own default.",
            "For setup and alerting, see runbooks/scheduled-backups.md.",
            "To replace a deployed schedule, see runbooks/upgrade-a-schedule.md."},
        exitCodeList = {
            "0:the files were written, or the output was printed",
            "1:internal error, or JBang could not build the script",
            "2:usage error",
            "20:refused: the directory has units with these names for another cluster",
            "22:a file could not be written",
            "130:interrupted"},
        footer = {
            "  ./jbang scheduled --zip etcd-ops.zip",
            "  ./jbang scheduled --template --cluster k8s.mycompany.tld > etcd-ops.json"})
public final class Scheduled implements Callable<Integer> {
    @Option(names = "--zip", paramLabel = "FILE", description = "write the AWS Lambda deployment package (reproducible)")
    private Path zip;

    @Option(names = "--template", description = "print the CloudFormation template: schedules, functions, roles, alarms")
    private boolean template;

    @Option(names = "--fleet",
            description = "print the CloudFormation template for a central account that invokes the functions of many accounts in "
                    + "parallel, using AWS Step Functions")
    private boolean fleet;

    @Option(names = "--systemd", paramLabel = "FOLDER", description = "write systemd services and timers to this directory")
    private Path systemd;

    @Option(names = "--cronjob", paramLabel = "IMAGE", description = "print CronJobs and their ServiceAccounts, for a "
            + "Kubernetes cluster other than the one being backed up. Build IMAGE with --dockerfile")
    private String image;

    @Option(names = "--start",
            description = "with --cronjob: run a daily restore test of the latest snapshot set (verify-snapshots --start); the image must "
                    + "include etcd")
    private boolean starts;

    @Option(names = "--dockerfile", description = "print the Dockerfile of the image for --cronjob")
    private boolean dockerfile;

    @Option(names = "--cluster", paramLabel = "NAME", converter = TextForm.ClusterName.class, description = "the kops cluster (default: KOPS_CLUSTER_NAME)")
    private String cluster;

    @Option(names = "--name", paramLabel = "NAME", converter = Prefix.class,
            description = "the prefix of the units, CronJobs or Lambda functions; each cluster needs its own (default: " + Prefix.DEFAULT
                    + ", or the stack's name)")
    private String name;

    @Option(names = "--region", paramLabel = "REGION", converter = TextForm.Region.class,
            description = "with --cronjob or --systemd: the cluster's AWS region (default: AWS_REGION or AWS_DEFAULT_REGION)")
    private String region;

    @Option(names = "--state-store", paramLabel = "s3://BUCKET", converter = StateStoreUrl.class,
            description = "the kops state store, to check the S3 backups and to record the etcd and kops versions "
                    + "(default: KOPS_STATE_STORE)")
    private String stateStore;

    @Option(names = "--interval", paramLabel = "DURATION", converter = TextForm.DurationForm.class, defaultValue = "1h",
            description = "the time between snapshot sets: " + Schedule.INTERVALS + " (default: ${DEFAULT-VALUE})")
    private Duration interval;

    @Option(names = "--max-backup-age", paramLabel = "DURATION", converter = TextForm.DurationForm.class,
            description = "fail the hourly check if etcd-manager's latest S3 backup is older than this, missing or unusable "
                    + "(default with a state store: 2h)")
    private Duration maxBackupAge;

    @Option(names = "--to-region", paramLabel = "REGION", converter = TextForm.DestinationRegion.class,
            description = "also copy the latest snapshot set to this region daily, apply the retention there, and fail if the latest "
                    + "copy is older than " + SecondRegion.MAX_AGE)
    private String toRegion;

    @Option(names = "--kms-key", paramLabel = "ARN", converter = KmsKey.class,
            description = "with --to-region: encrypt the copies with this KMS key in that region (default: the key that EBS uses there)")
    private String kmsKey;

    @Mixin
    private KeepOptions keep;

    /** Kubernetes allows 52 characters in a CronJob's name, and -verify-snapshots takes 17. */
    static final class Prefix extends TextForm {
        static final String DEFAULT = "etcd-ops";

        Prefix() {
            super("[a-z]([a-z0-9-]{0,33}[a-z0-9])?", "is not a valid name: use up to 35 lowercase letters, digits and dashes, "
                    + "beginning with a letter");
        }

        /** The hash tells apart clusters whose names begin alike. */
        static String of(String cluster) {
            return "%s-%.20s-%04x".formatted(DEFAULT, cluster.split("\\.")[0], cluster.hashCode() & 0xffff);
        }
    }

    /** It has no character that CloudFormation or Kubernetes would expand. */
    static final class KmsKey extends TextForm {
        KmsKey() {
            super("[\\w][\\w:/-]*", "is not the ARN, id or alias of a KMS key");
        }
    }

    static final class StateStoreUrl extends TextForm {
        StateStoreUrl() {
            super(BackupStores.BUCKET, "is not a state store URL such as s3://my-kops-state");
        }
    }

    @Spec
    private CommandLine.Model.CommandSpec spec;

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
        if (Stream.of(zip != null, template, fleet, systemd != null, image != null, dockerfile).filter(given -> given).count() != 1) {
            throw new ParameterException(spec.commandLine(),
                    "specify exactly one of --zip, --template, --fleet, --systemd, --cronjob or --dockerfile");
        }
        if (starts && image == null) {
            throw new ParameterException(spec.commandLine(), "--start requires --cronjob, because the Lambda function has no etcd binary");
        }
        if (name != null && (zip != null || dockerfile)) {
            throw new ParameterException(spec.commandLine(), "--name requires --template, --fleet, --systemd or --cronjob");
        }
        String prefix = Objects.requireNonNullElse(name, Prefix.DEFAULT);
        Schedule schedule = schedule();
        keep.ambiguity().ifPresent(unit -> console.err().println("Warning: " + unit.summary() + " Instead, " + unit.hint() + "."));
        if (dockerfile) {
            console.out().print(Dockerfile.text());
            return 0;
        }
        if (zip != null) {
            Zip.pack(Scheduled.class, zip);
            return 0;
        }
        if (fleet) {
            console.out().println(new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(Stack.Fleet.template(prefix)));
            return 0;
        }
        String named = Objects.requireNonNullElse(cluster, console.env().getOrDefault("KOPS_CLUSTER_NAME", ""));
        if (!TextForm.ClusterName.isPossible(named)) {
            throw new ParameterException(spec.commandLine(), named.isEmpty()
                    ? "no cluster specified: use --cluster or set KOPS_CLUSTER_NAME"
                    : "the cluster name is not valid for kops");
        }
        if (systemd != null) {
            Units units = new Units(this::launcher, System.getProperty("user.name"), console.env());
            return writeUnits(named, units.of(prefix, target(named), schedule));
        }
        console.out().println(template
                ? TemplateText.of(Stack.template(named, stateStore(), schedule, Objects.requireNonNullElse(name, "")))
                : new ObjectMapper().writerWithDefaultPrettyPrinter().writeValueAsString(CronJobs.of(prefix, target(named), schedule, image, starts)));
        return 0;
    }

    private int writeUnits(String named, Map<String, String> units) throws IOException {
        UnitFolder folder = new UnitFolder(systemd);
        Optional<String> conflict = folder.conflict(units.keySet(), named);
        if (conflict.isPresent()) {
            console.error(conflict.get() + ". Give each cluster its own --name", withOwnName(named));
            return Outcome.REFUSED.exitCode();
        }
        folder.write(units);
        UnitFolder.INSTALLED.conflict(units.keySet(), named).ifPresent(installed -> console.err().println("Warning: " + installed
                + ". Do not copy the new units over it. Use: " + withOwnName(named)));
        return 0;
    }

    /** This command line with a name that is derived from the cluster's. */
    private String withOwnName(String named) {
        List<String> words = new ArrayList<>(spec.commandLine().getParseResult().originalArgs());
        int given = words.indexOf("--name");
        if (given >= 0) {
            words.subList(given, given + 2).clear();
        }
        words.removeIf(word -> word.startsWith("--name="));
        words.addAll(List.of("--name", Prefix.of(named)));
        return Launcher.of(console.env()).command("scheduled") + " " + CommandWords.quoted(words);
    }

    private Schedule schedule() {
        boolean isCustom = spec.commandLine().getParseResult().hasMatchedOption("--interval") || maxBackupAge != null
                || toRegion != null || !keep.arguments(Map.of()).isEmpty();
        if (isCustom && (zip != null || fleet || dockerfile)) {
            throw new ParameterException(spec.commandLine(), "--interval, --max-backup-age, --to-region and the --keep options require --template, --systemd or --cronjob");
        }
        if (!Schedule.supports(interval)) {
            throw new ParameterException(spec.commandLine(),
                    "--interval must be at least 5m, and divide an hour or a day evenly. Use one of " + Schedule.INTERVALS);
        }
        Schedule schedule = Schedule.of(interval, keep, secondRegion());
        if (namedStateStore().isPresent()) {
            return schedule.checkingBackups(Objects.requireNonNullElse(maxBackupAge, BackupCheck.DEFAULT_MAX_AGE));
        }
        if (maxBackupAge != null) {
            throw new ParameterException(spec.commandLine(), "--max-backup-age needs --state-store or KOPS_STATE_STORE");
        }
        return schedule;
    }

    private Optional<SecondRegion> secondRegion() {
        if (toRegion == null) {
            if (kmsKey != null) {
                throw new ParameterException(spec.commandLine(), "--kms-key requires --to-region");
            }
            return Optional.empty();
        }
        if (toRegion.equals(region != null ? region : AwsSettings.region(false, console.env()).orElse(""))) {
            throw new ParameterException(spec.commandLine(), "--to-region must differ from the cluster's region");
        }
        Optional<String> wrong = Optional.ofNullable(kmsKey).flatMap(key -> scripts.copies.Destination.wrongKey(key, toRegion));
        if (wrong.isPresent()) {
            throw new ParameterException(spec.commandLine(), wrong.get());
        }
        return Optional.of(new SecondRegion(toRegion, Optional.ofNullable(kmsKey)));
    }

    private Target target(String named) {
        return new Target(named, region(), stateStore());
    }

    private String region() {
        String name = region != null ? region : AwsSettings.region(false, console.env()).orElse("");
        if (AwsSettings.isRegion(name)) {
            return name;
        }
        console.err().println("Warning: no AWS region is set, so the jobs must get it from their environment. Add --region REGION.");
        return "";
    }

    private Optional<String> namedStateStore() {
        return Optional.of(Objects.requireNonNullElse(stateStore, console.env().getOrDefault("KOPS_STATE_STORE", "")))
                .filter(url -> url.matches(BackupStores.BUCKET));
    }

    private String stateStore() {
        if (namedStateStore().isPresent()) {
            return namedStateStore().get();
        }
        console.err().println("Warning: no S3 state store is set, so S3 backups are not checked, and snapshot sets will not "
                + "record the etcd version. Add --state-store s3://BUCKET.");
        return "";
    }

    /** The words that start a command from any directory. systemd wants an absolute path. */
    private List<String> launcher(String command) {
        Launcher launcher = Launcher.of(console.env());
        // Launcher has the path as a shell needs it. A folder of links has no space behind it, and a program for each command.
        String typed = launcher.before().strip().replaceFirst("(?s)^'(.*)'$", "$1").replace("'\\''", "'");
        List<String> words = new ArrayList<>(launcher.before().endsWith(" ") ? List.of(typed, command + launcher.after())
                : List.of(typed + command));
        if (words.get(0).contains("/")) {
            words.set(0, Path.of(words.get(0)).toAbsolutePath().normalize().toString());
        } else {
            Launcher.workingFolder(console.env()).ifPresent(folder -> words.addAll(0, List.of("-C", folder)));
            words.add(0, "/usr/bin/env");
        }
        return words;
    }

    public static int run(String[] typed, Console around) {
        Console console = around.with(TextForm.TypedVariables.meant(around.env()));
        CommandLine line = new CommandLine(new Scheduled(console)).setExecutionExceptionHandler((failure, of, given) -> {
            if (failure instanceof FileSystemException refused) {
                Path folder = Path.of(refused.getFile()).toAbsolutePath().getParent();
                console.error("cannot write " + refused.getFile() + ": " + Objects.requireNonNullElse(refused.getReason(),
                        "its folder is missing or read-only, or a file is in the way"), "ls -la " + CommandWords.quoted(folder.toString()));
            } else if (failure instanceof IOException) {
                console.error("cannot write the files: " + failure.getMessage(), "df -h .");
            } else {
                throw failure;
            }
            return Outcome.UNKNOWN.exitCode();
        });
        return console.run(HelpLayout.installIn(line), Typed.Words.meant(line.getCommandSpec(), typed));
    }

    public static void main(String[] args) {
        System.exit(run(args, Console.system()));
    }
}
