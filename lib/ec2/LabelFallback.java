package ec2;

import aws.AwsFailure;

import report.Problem;

import sets.Labels;

import tags.LiveTags;
import tags.ProblemCode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Repeats a refused request with fewer labels, so that no label blocks a restore or a backup. A
 * refused request has no effect, so repeating it creates nothing twice.
 */
public final class LabelFallback {
    private static final String TAG_POLICY = "TagPolicyViolation";

    /** A snapshot gets this tag with an empty value, and is complete without that. */
    private static final String EMPTIED = LiveTags.KUBERNETES_CLUSTER;

    /** By resource, the labels that the successful request did not have. */
    private final Map<String, Set<String>> leftOut = new TreeMap<>();

    /** Whether a policy refused the request, which its tags may have caused. */
    public static boolean mayBeAboutTags(AwsFailure failure) {
        return failure.code().equals(TAG_POLICY) || failure.code().equals("UnauthorizedOperation");
    }

    public <T> T send(
            List<String> resources,
            Map<String, String> tags,
            Function<Map<String, String>, T> request) {
        return send(resources, tags, Set.of(), request);
    }

    /**
     * @param resources what the report names if labels are left out
     * @param doubtful the labels to leave out first if AWS does not name the one that it refuses
     * @throws AwsFailure the first refusal, if fewer labels do not help
     */
    public <T> T send(
            List<String> resources,
            Map<String, String> tags,
            Set<String> doubtful,
            Function<Map<String, String>, T> request) {
        Map<String, String> sent = new LinkedHashMap<>(tags);
        List<AwsFailure> refusals = new ArrayList<>();
        while (true) {
            try {
                T result = request.apply(sent);
                Set<String> missing = new TreeSet<>(tags.keySet());
                missing.removeAll(sent.keySet());
                resources.forEach(resource -> remember(resource, missing));
                return result;
            } catch (AwsFailure failure) {
                if (!mayBeAboutTags(failure)) {
                    throw failure;
                }
                refusals.add(failure);
                if (!sent.keySet().removeAll(suspects(failure, sent, doubtful))) {
                    throw refusals.get(0);
                }
            }
        }
    }

    /** A tag policy names the key in quotes. IAM and service control policies name none. */
    private static Set<String> suspects(
            AwsFailure refusal, Map<String, String> sent, Set<String> doubtful) {
        Set<String> labels = Labels.of(sent).keySet();
        Set<String> emptied = "".equals(sent.get(EMPTIED)) ? Set.of(EMPTIED) : Set.of();
        Set<String> named = new TreeSet<>(labels);
        named.addAll(emptied);
        named.removeIf(key -> !refusal.getMessage().contains("'" + key + "'"));
        Set<String> first = new TreeSet<>(labels);
        first.retainAll(doubtful);
        return Stream.of(named, first, labels)
                .filter(keys -> !keys.isEmpty())
                .findFirst()
                .orElse(emptied);
    }

    private synchronized void remember(String resource, Set<String> keys) {
        leftOut.computeIfAbsent(resource, name -> new TreeSet<>()).addAll(keys);
    }

    public synchronized Set<String> leftOut(String resource) {
        return Set.copyOf(leftOut.getOrDefault(resource, Set.of()));
    }

    public synchronized List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        String why = "an account policy rejected the request that included them";
        leftOut.forEach((resource, keys) -> {
            List<String> labels = keys.stream().filter(Labels::isLabel).toList();
            Labels.leftOut(resource, labels, why).ifPresent(warnings::add);
        });
        if (leftOut.values().stream().anyMatch(keys -> keys.contains(EMPTIED))) {
            warnings.add(
                    Problem.warning(
                            ProblemCode.LABELS_LEFT_OUT,
                            EMPTIED,
                            "An account policy rejected an empty KubernetesCluster tag on the snapshots.",
                            "If kops' snapshotController is enabled, the cluster may delete those that have its name in that tag. Add --lock to prevent that."));
        }
        return warnings;
    }
}
