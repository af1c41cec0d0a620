package scripts.schedule;

import cluster.CommandWords;

import command.DurationForm;

import report.Report;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.CRC32;

/**
 * How often snapshot sets are taken and which are kept. All deployments get their jobs from here.
 *
 * @param hasOnlyChecks whether another tool takes the snapshots, at this interval, and deletes them
 * @param retention the --keep options for prune-snapshots
 * @param maxBackupAge empty if no state store is known
 * @param testsRestore whether a daily job starts etcd from the newest snapshot set
 * @param metrics the file that the hourly verify-snapshots writes
 */
public record Schedule(
        boolean hasOnlyChecks,
        Duration interval,
        List<String> retention,
        Optional<Duration> maxBackupAge,
        Optional<SecondRegion> copies,
        boolean testsRestore,
        Optional<Path> metrics) {
    /** Each option overrides only its own default, so that adding one never deletes more. */
    static final Map<String, Integer> DEFAULT_RETENTION =
            Map.of("--keep-hourly", 24, "--keep-daily", 7, "--keep-weekly", 5);

    /** The age check fails once this many snapshot sets in a row are missing. */
    private static final int MISSED_RUNS = 3;

    /**
     * Another tool's failures raise no alarm of ours, so its first missing snapshot fails the
     * check. Data Lifecycle Manager may start an hour late (its API reference, CreateRule), and the
     * snapshots get another hour to complete.
     */
    private static final Duration OTHER_TOOLS_DELAY = Duration.ofHours(2);

    /** Pruning starts at one of this many times, five minutes apart. */
    private static final int PRUNE_SLOTS = 36;

    /** Cron fields restart every hour and day, so only their divisors give evenly spaced runs. */
    public static final String INTERVALS =
            "5m, 6m, 10m, 12m, 15m, 20m, 30m, 1h, 2h, 3h, 4h, 6h, 8h, 12h, 1d";

    public static boolean supports(Duration interval) {
        return List.of(INTERVALS.split(", ")).contains(DurationForm.shortest(interval));
    }

    private List<String> metricsOptions() {
        return metrics.map(file -> List.of("--metrics", file.toString())).orElse(List.of());
    }

    /** What templates and CronJobs record, so that an upgrade can tell edits by hand from ours. */
    Map<String, Object> origin(List<String> mode, Target target, String name) {
        return Stack.map(
                "etcd-ops/command",
                commandLine(mode, target, name),
                "etcd-ops/version",
                Report.TOOL_VERSION);
    }

    /** The limit for the S3 backups. */
    private List<String> backupOptions() {
        return maxBackupAge
                .map(age -> List.of("--max-backup-age", DurationForm.shortest(age)))
                .orElse(List.of());
    }

    /**
     * The command line that generates this schedule again, whatever the shell's variables and the
     * defaults of a later release are. runbooks/schedule.jq reads it from --cluster on.
     *
     * @param mode the option that selects the deployment, with its value
     * @param name empty if none was given
     */
    String commandLine(List<String> mode, Target target, String name) {
        List<String> words = new ArrayList<>(mode);
        words.addAll(target.options());
        if (!name.isEmpty()) {
            words.addAll(List.of("--name", name));
        }
        if (hasOnlyChecks) {
            words.add("--checks-only");
        }
        words.addAll(List.of("--interval", DurationForm.shortest(interval)));
        words.addAll(retention);
        words.addAll(backupOptions());
        copies.ifPresent(second -> words.addAll(second.options()));
        if (testsRestore) {
            words.add("--start");
        }
        words.addAll(metricsOptions());
        return "scheduled " + CommandWords.quoted(words);
    }

    /** The job that takes the snapshots comes first. */
    List<Job> jobs(String cluster) {
        if (hasOnlyChecks) {
            return testsRestore
                    ? List.of(check(cluster), restoreTest(cluster))
                    : List.of(check(cluster));
        }
        List<String> prune = new ArrayList<>(List.of("prune-snapshots", "--cluster", cluster));
        prune.addAll(retention);
        prune.add("--yes");
        Duration delay = pruneDelay(cluster);

        List<Job> others = new ArrayList<>();
        others.add(check(cluster));
        others.add(new Job("prune", "Prune", Recurrence.daily(3, 0).plus(delay), prune));
        copies.ifPresent(second -> others.addAll(second.jobs(cluster, retention, delay)));
        if (testsRestore) {
            others.add(restoreTest(cluster));
        }

        List<String> take = List.of("snapshot-all", "--cluster", cluster);
        List<Job> jobs =
                new ArrayList<>(List.of(new Job("snapshot", "Snapshot", snapshots(), take)));
        others.stream().map(this::betweenSnapshots).forEach(jobs::add);
        return jobs;
    }

    Job check(String cluster) {
        List<String> words = new ArrayList<>(List.of("verify-snapshots", "--cluster", cluster));
        words.addAll(ageOptions());
        words.addAll(backupOptions());
        words.addAll(metricsOptions());
        return new Job("verify-snapshots", "Verify", Recurrence.hourly(35), words);
    }

    private List<String> ageOptions() {
        Duration maxAge =
                hasOnlyChecks
                        ? interval.plus(OTHER_TOOLS_DELAY)
                        : interval.multipliedBy(MISSED_RUNS);
        return List.of("--max-age", DurationForm.shortest(maxAge));
    }

    /** Our own snapshots are at least daily, which the default --max-age allows for. */
    private Job restoreTest(String cluster) {
        List<String> words =
                new ArrayList<>(
                        List.of("verify-snapshots", "--cluster", cluster, "--start", "--inspect"));
        if (hasOnlyChecks) {
            words.addAll(ageOptions());
        }
        words.addAll(backupOptions());
        return new Job("prove", "Verify", Recurrence.daily(5, 20), words);
    }

    /** A job that starts together with a snapshot set would find only a part of it. */
    private Job betweenSnapshots(Job job) {
        return job.at(job.when().avoiding(snapshots()));
    }

    private Recurrence snapshots() {
        return new Recurrence(interval, Duration.ofMinutes(5));
    }

    /** Up to three hours, because all clusters of an account share EC2's rate limits. */
    private static Duration pruneDelay(String cluster) {
        CRC32 hash = new CRC32();
        hash.update(cluster.getBytes(StandardCharsets.UTF_8));
        return Duration.ofMinutes(5 * (hash.getValue() % PRUNE_SLOTS));
    }
}
