package sets;

import account.Instance;
import account.Trace;
import account.Volume;

import cluster.Facts;

import report.Problem;

import tags.Characters;
import tags.ClusterTags;
import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;
import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * Labels are the user's own tags, such as a cost centre. kops puts the cluster's cloudLabels on
 * every etcd volume and node (kops 268927e, pkg/model/master_volumes.go and context.go). Policies
 * of an organisation may require or restrict them, but etcd-manager reads none.
 */
public final class Labels {
    /** Tags per resource (EC2 User Guide, "Tag restrictions"). */
    public static final int MOST_TAGS = 50;

    /** The tags that kops generates for an instance group (CloudTagsForInstanceGroup). */
    private static final String OF_INSTANCE_GROUP =
            "(k8s\\.io|kops\\.k8s\\.io|aws-node-termination-handler)/.*";

    /**
     * Cloud Custodian schedules an action with a tag, and would soon delete a new volume that
     * inherits an overdue one. A policy chooses the key and the message. The value ends like ":
     * delete@2026/11/21", optionally with a time (0.9.52, c7n/tags.py, TagActionFilter).
     */
    private static final Pattern CLEANUP_MARK =
            Pattern.compile("(?s).*:\\s*[\\w-]+@\\d{4}[/-]\\d\\d?[/-]\\d\\d?[^:]*");

    private Labels() {}

    public static boolean isLabel(String key) {
        return !LiveTags.isLive(key) && !key.startsWith(OwnTags.PREFIX) && !key.startsWith("aws:");
    }

    /** The labels among these tags that a new resource may inherit, sorted by key. */
    public static Map<String, String> of(Map<String, String> tags) {
        Map<String, String> labels = new TreeMap<>(tags);
        labels.keySet().removeIf(key -> !isLabel(key));
        labels.keySet().removeAll(cleanupMarks(tags).keySet());
        return labels;
    }

    /** The cluster's cloudLabels today: the labels on most of its volumes, or else of its nodes. */
    public static Map<String, String> current(Facts facts, String cluster) {
        List<Volume> volumes = references(facts, cluster);
        if (!volumes.isEmpty()) {
            return shared(volumes.stream().map(Volume::tags).toList());
        }
        Map<String, String> labels =
                shared(facts.nodes(cluster).stream().map(Instance::tags).toList());
        labels.keySet().removeIf(key -> key.matches(OF_INSTANCE_GROUP));
        return labels;
    }

    /** The etcd volumes that show the current labels. Restored ones may still have older labels. */
    public static List<Volume> references(Facts facts, String cluster) {
        List<Volume> volumes = new ArrayList<>();
        for (Volume volume : facts.volumes()) {
            boolean isEtcd = volume.exists() && EtcdTag.isOn(volume);
            if (isEtcd && ClusterTags.evidence(volume).contains(cluster)) {
                volumes.add(volume);
            }
        }
        List<Volume> ofKops =
                volumes.stream().filter(v -> Trace.of(v).createdBy().isEmpty()).toList();
        return ofKops.isEmpty() ? volumes : ofKops;
    }

    /** The labels that more than half of the resources have with the same value. */
    private static Map<String, String> shared(List<Map<String, String>> resources) {
        Map<Map.Entry<String, String>, Integer> counts = new HashMap<>();
        for (Map<String, String> tags : resources) {
            of(tags).forEach((key, value) -> counts.merge(Map.entry(key, value), 1, Integer::sum));
        }
        Map<String, String> shared = new TreeMap<>();
        counts.forEach((label, count) -> {
            if (2 * count > resources.size()) {
                shared.put(label.getKey(), label.getValue());
            }
        });
        return shared;
    }

    /**
     * Adds the labels whose keys are not taken yet. Case is ignored, because a tag policy allows
     * only one capitalisation of a key.
     */
    public static void addMissing(Map<String, String> tags, Map<String, String> labels) {
        TreeSet<String> taken = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        taken.addAll(tags.keySet());
        labels.forEach((key, value) -> {
            if (!taken.contains(key)) {
                tags.put(key, value);
            }
        });
    }

    /** Removes the last labels until at most this many tags remain, and returns their keys. */
    public static List<String> trim(Map<String, String> tags, int most) {
        List<String> keys = tags.keySet().stream().filter(Labels::isLabel).toList();
        int excess = Math.min(keys.size(), Math.max(0, tags.size() - most));
        List<String> removed = keys.subList(keys.size() - excess, keys.size());
        removed.forEach(tags::remove);
        return removed;
    }

    static boolean isCleanupMark(String key, String value) {
        return isLabel(key) && CLEANUP_MARK.matcher(value).matches();
    }

    public static Map<String, String> cleanupMarks(Map<String, String> tags) {
        Map<String, String> marks = new TreeMap<>(tags);
        marks.entrySet().removeIf(tag -> !isCleanupMark(tag.getKey(), tag.getValue()));
        return marks;
    }

    /**
     * One warning for each mark.
     *
     * @param sources by id, the tags of the resources from which new ones inherit
     */
    public static List<Problem> marksLeftOut(Map<String, Map<String, String>> sources) {
        Map<String, Set<String>> marked = new TreeMap<>();
        for (String id : sources.keySet()) {
            for (String mark : shown(cleanupMarks(sources.get(id)))) {
                marked.computeIfAbsent(mark, any -> new TreeSet<>()).add(id);
            }
        }
        List<Problem> warnings = new ArrayList<>();
        marked.forEach((mark, ids) -> warnings.add(markLeftOut(mark, ids)));
        return warnings;
    }

    private static Problem markLeftOut(String mark, Set<String> ids) {
        String summary =
                "New volumes and snapshots do not inherit the Cloud Custodian mark %s. It is still on %s."
                        .formatted(mark, String.join(", ", ids));
        return Problem.warning(ProblemCode.CLEANUP_MARK, "", summary);
    }

    /** Each as key=value. */
    public static List<String> shown(Map<String, String> labels) {
        return labels.entrySet().stream()
                .map(label -> Characters.shown(label.getKey() + "=" + label.getValue()))
                .toList();
    }

    /** The warning for labels that exceed EC2's limit, if there are any. */
    public static Optional<Problem> overLimit(String resource, Collection<String> keys) {
        return leftOut(resource, keys, "EC2 allows only " + MOST_TAGS + " tags");
    }

    public static Optional<Problem> leftOut(String resource, Collection<String> keys, String why) {
        if (keys.isEmpty()) {
            return Optional.empty();
        }
        String summary = "Tags left out because " + why + ": " + String.join(", ", keys);
        return Optional.of(Problem.warning(ProblemCode.LABELS_LEFT_OUT, resource, summary));
    }
}
