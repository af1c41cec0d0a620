package scripts.metrics;

import tags.ProblemCode;
import output.CheckResult;
import report.Problem;
import report.Report;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import image.ClusterIdentity;
import inventory.Freshness;
import scripts.backups.NewestBackup;
import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTool;

/**
 * Sets as OpenMetrics text. Times are given and no ages, since an age would stand still once nobody looks any more. A time of 0
 * stands for no set, so that one rule of an alert finds both.
 */
public final class SetMetrics {
    private static final String OURS = "etcd_ops_";

    private final List<String> lines = new ArrayList<>();
    private final String region;
    private final List<Freshness> all;

    private SetMetrics(String region, List<Freshness> all) {
        this.region = region;
        this.all = all;
    }

    /**
     * @param cluster empty if all were checked. With it, node_exporter accepts one file per cluster
     * @param report  with the problems that the check has found
     * @param failed  the snapshot sets that have failed the restore test
     */
    public record Run(Optional<String> cluster, Instant at, Report report, Set<SnapshotSet> failed) {}

    public static String of(String region, List<Freshness> all, List<NewestBackup> backups, Run run) {
        SetMetrics metrics = new SetMetrics(region, all);
        metrics.gauge("newest_restorable_set_start_timestamp_seconds", "Earliest snapshot start time in the latest restorable snapshot set",
                f -> f.counts().filter(set -> !run.failed().contains(set)).flatMap(SnapshotSet::oldestStartAt).orElse(Instant.EPOCH)
                        .getEpochSecond());
        metrics.gauge("newest_restorable_set_skew_seconds",
                "Time between the first and last snapshot in the latest restorable snapshot set",
                f -> f.counts().map(s -> s.skew().toMillis() / 1000.0).orElse(0.0));
        metrics.gauge("newest_restorable_set_by_other_tool", "1 if another tool took the latest restorable snapshot set",
                f -> f.counts().filter(set -> !SnapshotTool.isOurs(set)).isPresent() ? 1 : 0);
        if (all.stream().anyMatch(f -> f.proof().isRead())) {
            metrics.gauge("newest_restorable_set_startable_members",
                    "Members that can start from the latest restorable snapshot set, based on its data",
                    f -> f.proof().newestFirst().size());
        }
        metrics.head("sets", "Number of snapshot sets by status");
        for (Freshness of : all) {
            SnapshotSets.byVerdict(of.all()).forEach((verdict, count) ->
                    metrics.sample("sets", metrics.labels(of) + ",verdict=\"" + verdict + "\"", count));
        }
        metrics.ofBackups(backups.stream().filter(NewestBackup::isChecked).toList());
        List<Problem> dangers = run.report().problems().stream().filter(CheckResult::isAlarming).toList();
        List<String> reset = dangers.stream().filter(problem -> problem.is(ProblemCode.CLUSTER_RESET))
                .map(problem -> run.report().subjectOf(problem).cluster()).toList();
        metrics.gauge("cluster_reset", "1 if the cluster may have been emptied", all.stream().map(Freshness::cluster).distinct().toList(),
                cluster -> metrics.labels(cluster, ClusterIdentity.ETCD), cluster -> reset.contains(cluster) ? 1 : 0);
        Map<String, Long> counts = dangers.stream().collect(
                Collectors.groupingBy(problem -> metrics.labels(problem, run.report()), TreeMap::new, Collectors.counting()));
        metrics.gauge("problems", "Number of errors, and of warnings that are precautions", counts.keySet(), labels -> labels, counts::get);
        String ofRun = "region=\"" + escaped(region) + "\"" + run.cluster().map(name -> ",cluster=\"" + escaped(name) + "\"").orElse("");
        metrics.head("recovery_dangers", "Number of problems that fail the check or endanger a recovery");
        metrics.sample("recovery_dangers", ofRun, dangers.size());
        metrics.head("verify_timestamp_seconds", "Time when the snapshot sets were last checked");
        metrics.sample("verify_timestamp_seconds", ofRun, run.at().getEpochSecond());
        metrics.lines.add("# EOF");
        return String.join("\n", metrics.lines);
    }

    private void gauge(String name, String help, Function<Freshness, Number> value) {
        head(name, help);
        all.forEach(of -> sample(name, labels(of), value.apply(of)));
    }

    private void ofBackups(List<NewestBackup> backups) {
        Function<NewestBackup, String> labels = backup -> labels(backup.cluster(), backup.etcd());
        gauge("newest_s3_backup_timestamp_seconds", "Time of etcd-manager's latest S3 backup", backups, labels,
                backup -> backup.found().map(NewestBackup.Found::at).orElse(Instant.EPOCH).getEpochSecond());
        gauge("newest_s3_backup_max_age_seconds", "Age beyond which the latest S3 backup is too old", backups, labels,
                backup -> backup.isDue() ? backup.maxAge().toSeconds() : "+Inf");
        gauge("newest_s3_backup_size_bytes", "Compressed size of the latest S3 backup", backups, labels,
                backup -> backup.found().map(found -> found.files().bytes()).orElse(0L));
        gauge("newest_s3_backup_complete", "1 if the latest S3 backup has both files, and is neither archived nor damaged", backups,
                labels, backup -> backup.status() == NewestBackup.Status.COMPLETE ? 1 : 0);
        gauge("newest_s3_backup_keys", "Keys in the latest S3 backup", backups.stream().filter(b -> b.keys().isPresent()).toList(),
                labels, backup -> backup.keys().orElseThrow());
    }

    /** Writes nothing without samples. */
    private <T> void gauge(String name, String help, Collection<T> samples, Function<T, String> labels, Function<T, Object> value) {
        if (!samples.isEmpty()) {
            head(name, help);
            samples.forEach(of -> sample(name, labels.apply(of), value.apply(of)));
        }
    }

    private void head(String name, String help) {
        lines.add("# TYPE " + OURS + name + " gauge");
        lines.add("# HELP " + OURS + name + " " + help + ".");
    }

    private void sample(String name, String labels, Object value) {
        lines.add(OURS + name + "{" + labels + "} " + value);
    }

    private String labels(Problem problem, Report report) {
        Report.Subject of = report.subjectOf(problem);
        String code = problem.code().split(":")[0];
        return labels(of.cluster(), of.etcd())
                + ",code=\"%s\",severity=\"%s\"".formatted(escaped(code), problem.isError() ? "error" : "warning");
    }

    private String labels(Freshness of) {
        return labels(of.cluster(), of.etcd());
    }

    private String labels(String cluster, String etcd) {
        return "region=\"" + escaped(region) + "\",cluster=\"" + escaped(cluster) + "\",etcd=\"" + escaped(etcd) + "\"";
    }

    /** A cluster's name comes from a tag, which may hold anything. */
    private static String escaped(String value) {
        return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
