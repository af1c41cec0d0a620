package sets;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;
import account.Volume;

/** The tags that a snapshot must carry: our record, and the source volume's own tags, as far as the limits of EC2 allow. */
public record SnapshotTags(Map<String, String> wanted, List<String> leftOut) {
    /** Room for the tags that are written later: the two {@link #versions}, keep-until, and the mark for deletion. */
    private static final int KEPT_FREE = 4;

    /** Our record first, then the live tags, then the rest by name; `aws:` keys are AWS's and cannot be written. */
    public static SnapshotTags of(String set, String cluster, SnapshotPlan.Source source) {
        Map<String, String> wanted = new LinkedHashMap<>(record(set, cluster, source));
        Map<String, String> live = new TreeMap<>();
        Map<String, String> rest = new TreeMap<>();
        for (Map.Entry<String, String> tag : source.volume().tags().entrySet()) {
            String key = tag.getKey();
            boolean makesPartOfSet = source.etcd().isEmpty() && EtcdTag.isKey(key);
            boolean isCopied = !key.startsWith("aws:") && !key.startsWith(OwnTags.PREFIX) && !makesPartOfSet;
            if (isCopied && !Labels.isCleanupMark(key, tag.getValue())) {
                (LiveTags.isLive(key) ? live : rest).put(key, tag.getValue());
            }
        }
        live.forEach(wanted::put);
        hideFromCluster(wanted);
        wanted.putAll(rest);
        List<String> leftOut = Labels.trim(wanted, Labels.MOST_TAGS - KEPT_FREE);
        return new SnapshotTags(wanted, leftOut);
    }

    /**
     * With snapshotController, kops lets the cluster delete every snapshot whose KubernetesCluster tag names it (v1.36.2,
     * iam_builder.go, addSnapshotPermissions). The tag is emptied, because EC2 copies it from the volume, and our policies allow no
     * DeleteTags on snapshots.
     */
    private static void hideFromCluster(Map<String, String> tags) {
        tags.replace(LiveTags.KUBERNETES_CLUSTER, "");
    }

    /** How many labels do not fit. */
    public int dropped() {
        return leftOut.size();
    }

    /** The Recycle Bin shows this text of a deleted snapshot, and no tag. */
    public static String description(String cluster, String set) {
        return "etcd of " + cluster + ", set " + set;
    }

    /** Our own tags, with which a snapshot can be restored by who knows nothing else. An unknown value is left out. */
    private static Map<String, String> record(String set, String cluster, SnapshotPlan.Source source) {
        Volume volume = source.volume();
        Map<String, String> tags = common(set, cluster);
        put(tags, OwnTags.ETCD, source.etcd());
        put(tags, OwnTags.MEMBER, source.member());
        put(tags, OwnTags.MEMBERS, String.join(",", source.members()));
        tags.put(OwnTags.ZONE, volume.zone());
        tags.put(OwnTags.SOURCE_VOLUME, volume.id());
        tags.put(OwnTags.VOLUME_TYPE, volume.type());
        tags.put(OwnTags.SIZE_GIB, Integer.toString(volume.sizeGib()));
        put(tags, OwnTags.IOPS, volume.iops() == 0 ? "" : Integer.toString(volume.iops()));
        put(tags, OwnTags.THROUGHPUT, volume.throughput() == 0 ? "" : Integer.toString(volume.throughput()));
        put(tags, OwnTags.KMS_KEY, volume.kmsKey());
        put(tags, OwnTags.MAYBE_EMPTY, source.isMaybeEmpty() ? "true" : "");
        put(tags, OwnTags.AT_REST, volume.state().equals("available") ? "true" : "");
        return tags;
    }

    /** The versions that the cluster's state store names, as tags. An unknown version is left out. */
    public static Map<String, String> versions(String etcd, String kops) {
        Map<String, String> tags = new LinkedHashMap<>();
        put(tags, OwnTags.ETCD_VERSION, etcd);
        put(tags, OwnTags.KOPS_VERSION, kops);
        return tags;
    }

    private static void put(Map<String, String> tags, String key, String value) {
        // EC2 takes no more than 256 characters for a value; a longer value is no name that kops could have written.
        if (!value.isEmpty() && value.length() <= 256) {
            tags.put(key, value);
        }
    }

    /** The tags that are the same for every volume of one call. By them a set finds its own snapshots again. */
    public static Map<String, String> common(String set, String cluster) {
        Map<String, String> tags = new LinkedHashMap<>();
        tags.put(OwnTags.SET, set);
        tags.put(OwnTags.RUN, set);
        tags.put(OwnTags.CLUSTER, cluster);
        return tags;
    }

    /** What is still to be written. */
    public Map<String, String> missingFrom(Map<String, String> present) {
        Map<String, String> missing = new LinkedHashMap<>();
        wanted.forEach((key, value) -> {
            if (!value.equals(present.get(key))) {
                missing.put(key, value);
            }
        });
        return missing;
    }
}
