package ec2;

import account.Snapshot;

import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;

import java.util.List;
import java.util.Optional;

/**
 * The snapshots of a region whose tags mention etcd, and the filters that find them. EC2 cuts a
 * page before it applies a tag filter (boto/boto3#1776), so each search takes as many calls as
 * listing the whole account. It also cannot combine different filters with "or". One search
 * therefore asks for all that may qualify, and the selection happens here.
 */
record EtcdSnapshots(List<Snapshot> all) {
    /** Some tools copy only the Name tag of a volume. */
    static final List<String> TAG_KEYS = List.of("*etcd*", LiveTags.NAME);

    static boolean includes(Snapshot snapshot) {
        return hasEtcdKey(snapshot) || name(snapshot).contains(".etcd-");
    }

    /** Those with our own tags, or with a copy of the volume's etcd tag. */
    List<Snapshot> records() {
        return all.stream().filter(EtcdSnapshots::hasEtcdKey).toList();
    }

    /** Those with our tag for this cluster. */
    List<Snapshot> recordedFor(String cluster) {
        return all.stream().filter(snapshot -> isRecordedFor(cluster, snapshot)).toList();
    }

    /** Those of the cluster, whichever tool took them. */
    List<Snapshot> of(String cluster) {
        return all.stream().filter(snapshot -> isOf(cluster, snapshot)).toList();
    }

    private static boolean isOf(String cluster, Snapshot snapshot) {
        boolean hasVolumeTags =
                snapshot.record().cluster().equals(Optional.of(cluster))
                        && snapshot.tags().keySet().stream().anyMatch(EtcdTag::isKey);
        String name = name(snapshot);
        boolean hasVolumeName = name.contains(".etcd-") && name.endsWith("." + cluster);
        return isRecordedFor(cluster, snapshot) || hasVolumeTags || hasVolumeName;
    }

    private static boolean isRecordedFor(String cluster, Snapshot snapshot) {
        return cluster.equals(snapshot.tags().get(OwnTags.CLUSTER));
    }

    private static boolean hasEtcdKey(Snapshot snapshot) {
        return snapshot.tags().keySet().stream().anyMatch(key -> key.contains("etcd"));
    }

    private static String name(Snapshot snapshot) {
        return snapshot.tags().getOrDefault(LiveTags.NAME, "");
    }
}
