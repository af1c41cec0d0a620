package year;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeMap;

/**
 * The emails that a stack's alarms send. CloudWatch sends one only when an alarm changes its state.
 * Tests skip most hours, so a job's data points last until its next run.
 */
public final class Inbox {
    /**
     * @param alarm its logical id
     * @param state the one that it has changed to
     * @param text the alarm's description
     */
    public record Email(String alarm, State state, String text) {
        /** False for the end of an alarm, and for the first good data point of a new one. */
        public boolean isPage() {
            return state != State.OK;
        }

        /** Released stacks name none. */
        public Optional<String> command() {
            int start = text.indexOf("./jbang ");
            return start < 0 ? Optional.empty() : Optional.of(text.substring(start));
        }
    }

    public enum State {
        OK("OKActions"),
        ALARM("AlarmActions"),
        INSUFFICIENT_DATA("InsufficientDataActions");

        private final String actions;

        State(String actions) {
            this.actions = actions;
        }
    }

    private record Metric(String namespace, String name, Map<String, String> dimensions) {}

    private final Map<String, JsonNode> alarms = new TreeMap<>();
    private final Map<String, State> states = new HashMap<>();
    private final Map<String, Map<Metric, Double>> byJob = new HashMap<>();
    private final List<Email> unread = new ArrayList<>();
    private final String cluster;

    Inbox(JsonNode resources, String cluster) {
        this.cluster = cluster;
        resources.forEachEntry((id, resource) -> {
            if (resource.get("Type").asString().equals("AWS::CloudWatch::Alarm")) {
                alarms.put(id, resource.get("Properties"));
                states.put(id, State.INSUFFICIENT_DATA);
            }
        });
    }

    void ran(Deployment.Job job, Deployment.Run run) {
        Map<Metric, Double> points = new HashMap<>();
        Metric errors = new Metric("AWS/Lambda", "Errors", Map.of("FunctionName", job.function()));
        points.put(errors, run.error().isPresent() ? 1.0 : 0.0);
        run.log().lines().filter(line -> line.startsWith("{\"_aws\"")).forEach(l -> add(l, points));
        byJob.put(job.name(), points);
        evaluate();
    }

    public void missed(Deployment.Job job) {
        byJob.remove(job.name());
        evaluate();
    }

    /** Returns the emails since the last call. */
    public List<Email> read() {
        List<Email> emails = List.copyOf(unread);
        unread.clear();
        return emails;
    }

    private static void add(String embeddedMetric, Map<Metric, Double> points) {
        JsonNode line;
        line = new ObjectMapper().readTree(embeddedMetric);
        JsonNode metric = line.at("/_aws/CloudWatchMetrics/0");
        Map<String, String> dimensions = new HashMap<>();
        for (JsonNode key : metric.at("/Dimensions/0")) {
            dimensions.put(key.asString(), line.get(key.asString()).asString());
        }
        String name = metric.at("/Metrics/0/Name").asString();
        points.put(
                new Metric(metric.get("Namespace").asString(), name, dimensions),
                line.get(name).asDouble());
    }

    private void evaluate() {
        alarms.forEach((id, alarm) -> {
            State state = stateOf(alarm, states.get(id));
            if (states.put(id, state) != state && alarm.has(state.actions)) {
                unread.add(new Email(id, state, alarm.get("AlarmDescription").asString()));
            }
        });
    }

    private State stateOf(JsonNode alarm, State before) {
        Metric metric = metricOf(alarm);
        OptionalDouble highest =
                byJob.values().stream()
                        .filter(points -> points.containsKey(metric))
                        .mapToDouble(points -> points.get(metric))
                        .max();
        if (highest.isPresent()) {
            return highest.getAsDouble() > alarm.get("Threshold").asDouble()
                    ? State.ALARM
                    : State.OK;
        }
        return switch (alarm.get("TreatMissingData").asString()) {
            // CloudWatch goes on evaluating the last data point for an unspecified time.
            case "ignore", "notBreaching" -> before;
            case "breaching" ->
                    before == State.INSUFFICIENT_DATA && alarm.has("WarmUpConfiguration")
                            ? before
                            : State.ALARM;
            default -> State.INSUFFICIENT_DATA;
        };
    }

    private Metric metricOf(JsonNode alarm) {
        Map<String, String> dimensions = new HashMap<>();
        for (JsonNode dimension : alarm.get("Dimensions")) {
            String reference = dimension.at("/Value/Ref").asString();
            dimensions.put(
                    dimension.get("Name").asString(),
                    reference.equals("Cluster") ? cluster : reference);
        }
        return new Metric(
                alarm.get("Namespace").asString(), alarm.get("MetricName").asString(), dimensions);
    }
}
