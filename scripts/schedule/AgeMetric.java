package scripts.schedule;

import static scripts.schedule.Stack.map;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The ages of the newest snapshot set and S3 backup, as CloudWatch Logs turns it into a metric of its own accord: "embedded metric format".
 * This needs no call and no permission.
 */
public final class AgeMetric {
    private AgeMetric() {
    }

    /** A line of the log for each etcd cluster of the report that has a snapshot set, and for each that has a backup. */
    public static List<Map<String, Object>> lines(JsonNode report, Instant now) {
        return Stream.concat(lines("NewestSetAge", report.path("freshness"), now),
                lines("NewestBackupAge", report.path("s3_backups"), now)).toList();
    }

    private static Stream<Map<String, Object>> lines(String name, JsonNode entries, Instant now) {
        return StreamSupport.stream(entries.spliterator(), false).filter(f -> f.path("age_s").isNumber())
                .map(f -> map("_aws", map("Timestamp", now.toEpochMilli(), "CloudWatchMetrics", List.of(map(
                                "Namespace", "etcd-ops", "Dimensions", List.of(List.of("Cluster", "Etcd")),
                                "Metrics", List.of(map("Name", name, "Unit", "Seconds"))))),
                        "Cluster", f.path("cluster").asText(), "Etcd", f.path("etcd").asText(), name, f.path("age_s").asLong()));
    }
}
