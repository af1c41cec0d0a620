package scripts.schedule;

import static scripts.schedule.Stack.map;

import output.CheckResult;

import report.Problem;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Log lines that CloudWatch turns into metrics ("embedded metric format"), which needs no call and
 * no permission.
 */
final class LogMetrics {
    static final String NAMESPACE = "etcd-ops";
    static final String PRECAUTIONS = "RecoveryPrecautions";

    private LogMetrics() {}

    /**
     * @param areCopies whether the report is of the second region, whose ages would be taken for
     *     the cluster's own
     */
    static List<Map<String, Object>> lines(JsonNode report, boolean areCopies, Instant now) {
        List<Map<String, Object>> lines =
                new ArrayList<>(
                        ages(
                                areCopies ? "NewestCopyAge" : "NewestSetAge",
                                report.path("freshness"),
                                now));
        lines.addAll(ages("NewestBackupAge", report.path("s3_backups"), now));
        if (!areCopies && !report.path("freshness").isEmpty()) {
            lines.addAll(dangers(report, now));
        }
        return lines;
    }

    private static List<Map<String, Object>> dangers(JsonNode report, Instant now) {
        List<Problem> dangers =
                report.path("problems")
                        .valueStream()
                        .map(LogMetrics::problem)
                        .filter(CheckResult::isAlarming)
                        .toList();
        Map<String, Object> cluster = map("Cluster", report.path("cluster").asString());
        List<Map<String, Object>> lines = new ArrayList<>();
        lines.add(line("RecoveryDangers", "Count", dangers.size(), cluster, now));

        // A 0 ends the alarm, so it needs a check that has read everything.
        long precautions = dangers.stream().filter(danger -> !danger.isError()).count();
        boolean hasEndedEarly = report.path("summary").isEmpty();
        boolean isComplete = !hasEndedEarly && dangers.stream().noneMatch(CheckResult::isUnread);
        if (precautions > 0 || isComplete) {
            lines.add(line(PRECAUTIONS, "Count", precautions, cluster, now));
        }
        return lines;
    }

    private static Problem problem(JsonNode json) {
        Problem.Severity severity =
                Problem.Severity.valueOf(json.path("severity").asString().toUpperCase(Locale.ROOT));
        return new Problem(json.path("code").asString(), severity, "", "", "");
    }

    private static List<Map<String, Object>> ages(String name, JsonNode entries, Instant now) {
        return entries.valueStream()
                .filter(entry -> entry.path("age_s").isNumber())
                .map(entry ->
                        line(
                                name,
                                "Seconds",
                                entry.path("age_s").asLong(),
                                map(
                                        "Cluster",
                                        entry.path("cluster").asString(),
                                        "Etcd",
                                        entry.path("etcd").asString()),
                                now))
                .toList();
    }

    private static Map<String, Object> line(
            String name, String unit, long value, Map<String, Object> dimensions, Instant now) {
        Map<String, Object> metric =
                map(
                        "Namespace",
                        NAMESPACE,
                        "Dimensions",
                        List.of(List.copyOf(dimensions.keySet())),
                        "Metrics",
                        List.of(map("Name", name, "Unit", unit)));
        Map<String, Object> line =
                map(
                        "_aws",
                        map("Timestamp", now.toEpochMilli(), "CloudWatchMetrics", List.of(metric)));
        line.putAll(dimensions);
        line.put(name, value);
        return line;
    }
}
