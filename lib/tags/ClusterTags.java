package tags;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/** Reads which kops cluster a resource's tags name, and whether they are a control-plane node's. */
public final class ClusterTags {
    private ClusterTags() {}

    /** kops tags control-plane nodes with a role key: master until 1.25, and both since. */
    public static boolean hasRole(Map<String, String> tags) {
        return tags.containsKey(LiveTags.ROLE_MASTER)
                || tags.containsKey(LiveTags.ROLE_CONTROL_PLANE);
    }

    /** Whether the resource has the tags of a control-plane node of the cluster. */
    public static boolean isNodeOf(String cluster, Tagged resource) {
        return hasRole(resource.tags()) && names(cluster, resource);
    }

    public static boolean names(String cluster, Tagged resource) {
        return resource.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster)
                || resource.tag(LiveTags.clusterKey(cluster)).isPresent();
    }

    /** Every cluster that the volume's tags name, once for each tag. */
    public static List<String> evidence(Tagged volume) {
        List<String> named = new ArrayList<>();
        volume.tag(LiveTags.KUBERNETES_CLUSTER).ifPresent(named::add);
        // While the volume is being retired, it has the tag twice.
        volume.tag(OwnTags.parked(LiveTags.KUBERNETES_CLUSTER))
                .filter(stashed -> !named.contains(stashed))
                .ifPresent(named::add);
        for (String key : new TreeSet<>(volume.tags().keySet())) {
            if (LiveTags.isClusterKey(key)) {
                named.add(LiveTags.clusterOfKey(key));
            }
        }
        VolumeName.currentOrStashed(volume).map(VolumeName::cluster).ifPresent(named::add);
        named.replaceAll(Characters::trimmed);
        // Our snapshots have an empty tag, which a volume may have inherited.
        named.removeIf(String::isEmpty);
        return named;
    }
}
