package scripts.schedule;

import static scripts.schedule.Stack.map;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * The age of the newest set that counts, as CloudWatch Logs turns it into a metric of its own accord: "embedded metric format".
 * This needs no call and no permission.
 */
public final class AgeMetric {
    private static final String NAME = "NewestSetAge";

    private AgeMetric() {
    }

    /** A line of the log for each etcd cluster of the report that has such a set. */
    public static List<Map<String, Object>> lines(JsonNode report, Instant now) {
        return StreamSupport.stream(report.path("freshness").spliterator(), false).filter(f -> f.path("age_s").isNumber())
                .map(f -> map("_aws", map("Timestamp", now.toEpochMilli(), "CloudWatchMetrics", List.of(map(
                                "Namespace", "etcd-ops", "Dimensions", List.of(List.of("Cluster", "Etcd")),
                                "Metrics", List.of(map("Name", NAME, "Unit", "Seconds"))))),
                        "Cluster", f.path("cluster").asText(), "Etcd", f.path("etcd").asText(), NAME, f.path("age_s").asLong()))
                .toList();
    }
}
