package scripts.schedule;

import command.DurationForm;
import command.TextForm;

import output.Console;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import scripts.backups.BackupCheck;
import scripts.copies.Destination;
import scripts.retention.KeepOptions;

import store.BackupStores;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The options of scheduled that all kinds of deployment share: the cluster, and what its jobs do.
 */
public final class ScheduleOptions {
    @Option(
            names = "--cluster",
            paramLabel = "NAME",
            converter = TextForm.ClusterName.class,
            description = "the kops cluster (default: KOPS_CLUSTER_NAME)")
    private String cluster;

    @Option(
            names = "--name",
            paramLabel = "NAME",
            converter = Prefix.class,
            description =
                    "the prefix of the units, CronJobs or Lambda functions; each cluster needs its own (default: "
                            + Prefix.DEFAULT
                            + ", or the stack's name)")
    private String name;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            converter = TextForm.Region.class,
            description =
                    "with --cronjob or --systemd: the cluster's AWS region (default: AWS_REGION or AWS_DEFAULT_REGION)")
    private String region;

    @Option(
            names = "--state-store",
            paramLabel = "s3://BUCKET",
            converter = StateStoreUrl.class,
            description =
                    "the kops state store, to check the S3 backups and to record the etcd and kops versions "
                            + "(default: KOPS_STATE_STORE)")
    private String stateStore;

    @Option(
            names = "--checks-only",
            description =
                    "deploy only the checks, with read-only roles, because another tool takes the snapshots")
    private boolean hasOnlyChecks;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            defaultValue = "1h",
            description =
                    "the time between snapshot sets: "
                            + Schedule.INTERVALS
                            + "; with --checks-only, that of the other tool (default: ${DEFAULT-VALUE})")
    private Duration interval;

    @Option(
            names = "--max-backup-age",
            paramLabel = "DURATION",
            converter = DurationForm.class,
            description =
                    "fail the hourly check if etcd-manager's latest S3 backup is older than this, missing or unusable "
                            + "(default with a state store: 2h)")
    private Duration maxBackupAge;

    @Option(
            names = "--to-region",
            paramLabel = "REGION",
            converter = TextForm.DestinationRegion.class,
            description =
                    "also copy the latest snapshot set to this region daily, apply the retention there, and fail if the latest "
                            + "copy is older than "
                            + SecondRegion.MAX_AGE)
    private String toRegion;

    @Option(
            names = "--kms-key",
            paramLabel = "ARN",
            converter = KmsKey.class,
            description =
                    "with --to-region: encrypt the copies with this KMS key in that region (default: the key that EBS uses there)")
    private String kmsKey;

    @Mixin private KeepOptions keep;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    /** Kubernetes allows 52 characters in a CronJob's name, and -verify-snapshots takes 17. */
    static final class Prefix extends TextForm {
        static final String DEFAULT = "etcd-ops";

        Prefix() {
            super(
                    "[a-z]([a-z0-9-]{0,33}[a-z0-9])?",
                    "is not a valid name: use up to 35 lowercase letters, digits and dashes, "
                            + "beginning with a letter");
        }

        /** The hash tells apart clusters whose names begin alike. */
        static String of(String cluster) {
            return "%s-%.20s-%04x"
                    .formatted(DEFAULT, cluster.split("\\.")[0], cluster.hashCode() & 0xffff);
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

    public Optional<String> name() {
        return Optional.ofNullable(name);
    }

    public String prefix() {
        return name().orElse(Prefix.DEFAULT);
    }

    /** Whether any option was given that changes the jobs or their times. */
    public boolean changeJobs() {
        boolean setsInterval = spec.commandLine().getParseResult().hasMatchedOption("--interval");
        boolean setsRetention = !keep.arguments(Map.of()).isEmpty();
        boolean setsChecks = hasOnlyChecks || maxBackupAge != null;
        boolean addsCopies = toRegion != null;
        return setsInterval || setsRetention || setsChecks || addsCopies;
    }

    /** Throws a usage error if the options do not fit together. */
    public Schedule schedule(
            Map<String, String> env, boolean testsRestore, Optional<Path> metrics) {
        if (hasOnlyChecks) {
            checkOptionsOfChecks();
        } else if (!Schedule.supports(interval)) {
            throw wrongUsage(
                    "--interval must be at least 5m, and divide an hour or a day evenly. Use one of "
                            + Schedule.INTERVALS);
        }
        Optional<SecondRegion> copies = secondRegion(env);
        Duration limit = Objects.requireNonNullElse(maxBackupAge, BackupCheck.DEFAULT_MAX_AGE);
        Optional<Duration> backupAge = stateStore(env).map(any -> limit);
        if (maxBackupAge != null && backupAge.isEmpty()) {
            throw wrongUsage("--max-backup-age needs --state-store or KOPS_STATE_STORE");
        }
        List<String> retention =
                hasOnlyChecks ? List.of() : keep.arguments(Schedule.DEFAULT_RETENTION);
        return new Schedule(
                hasOnlyChecks, interval, retention, backupAge, copies, testsRestore, metrics);
    }

    private void checkOptionsOfChecks() {
        if (toRegion != null || kmsKey != null || !keep.arguments(Map.of()).isEmpty()) {
            throw wrongUsage(
                    "--checks-only neither copies nor prunes snapshots. Remove --to-region, --kms-key and the --keep options");
        }
        if (interval.toMinutes() < 5) {
            throw wrongUsage("--interval must be at least 5m");
        }
    }

    private Optional<SecondRegion> secondRegion(Map<String, String> env) {
        if (toRegion == null) {
            if (kmsKey != null) {
                throw wrongUsage("--kms-key requires --to-region");
            }
            return Optional.empty();
        }
        if (toRegion.equals(region(env))) {
            throw wrongUsage("--to-region must differ from the cluster's region");
        }
        Optional<String> key = Optional.ofNullable(kmsKey);
        Optional<String> wrongKey = key.flatMap(arn -> Destination.wrongKey(arn, toRegion));
        if (wrongKey.isPresent()) {
            throw wrongUsage(wrongKey.get());
        }
        return Optional.of(new SecondRegion(toRegion, key));
    }

    /** Warns of each setting that neither the options nor the shell have. */
    public Target target(Console console) {
        return new Target(cluster(console.env()), regionOrWarn(console), stateStoreOrWarn(console));
    }

    /** Throws a usage error if there is no valid name. */
    public String cluster(Map<String, String> env) {
        String missing = "no cluster specified: use --cluster or set KOPS_CLUSTER_NAME";
        String named =
                Optional.ofNullable(cluster)
                        .or(() -> TextForm.ClusterName.ofVariable(spec.commandLine(), env))
                        .orElseThrow(() -> wrongUsage(missing));
        if (!TextForm.ClusterName.isPossible(named)) {
            throw wrongUsage("the cluster name is not valid for kops");
        }
        return named;
    }

    private String region(Map<String, String> env) {
        return region != null
                ? region
                : TextForm.Region.ofVariables(spec.commandLine(), false, env).orElse("");
    }

    private String regionOrWarn(Console console) {
        String named = region(console.env());
        if (!named.isEmpty()) {
            return named;
        }
        String warning =
                "no AWS region is set, so the jobs must get it from their environment. Add --region REGION.";
        console.err().println("Warning: " + warning);
        return "";
    }

    /** Empty unless it is in S3. */
    private Optional<String> stateStore(Map<String, String> env) {
        String url =
                stateStore != null ? stateStore : BackupStores.ofVariable(spec.commandLine(), env);
        return url.matches(BackupStores.BUCKET) ? Optional.of(url) : Optional.empty();
    }

    public String stateStoreOrWarn(Console console) {
        Optional<String> url = stateStore(console.env());
        if (url.isEmpty()) {
            String warning =
                    "no S3 state store is set, so S3 backups are not checked, and snapshot sets will not "
                            + "record the etcd version. Add --state-store s3://BUCKET.";
            console.err().println("Warning: " + warning);
        }
        return url.orElse("");
    }

    private ParameterException wrongUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }
}
