package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import tags.ClusterTags;
import tags.LiveTags;
import tags.Membership;
import tags.OwnTags;
import tags.VolumeName;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Identifies whose data a snapshot contains. If another tool did not tag it, the answer comes from
 * its source volume or from another snapshot of that volume.
 */
public final class SnapshotSource {
    private SnapshotSource() {}

    public static SnapshotRecord of(Snapshot snapshot, Facts facts) {
        SnapshotRecord own = snapshot.record();
        boolean isIdentified = own.cluster().isPresent() && own.etcd().isPresent();
        if (isIdentified || SnapshotRecord.hidesItsAge(snapshot)) {
            return own; // A copied snapshot does not name its source volume.
        }
        Optional<SnapshotRecord> ofVolume =
                facts.volume(snapshot.volume())
                        .map(SnapshotSource::tagsOf)
                        .filter(SnapshotSource::agree)
                        .map(SnapshotRecord::of)
                        .filter(record -> record.etcd().isPresent());
        return ofVolume.or(() -> ofSibling(snapshot, facts))
                .map(other -> completed(own, other))
                .orElse(own);
    }

    /**
     * Uses the snapshot's tags, or otherwise those of its volume, which EC2 still lists in the
     * state error.
     */
    public static boolean isOfMember(
            Snapshot snapshot, String cluster, Membership member, Facts facts) {
        SnapshotRecord record = snapshot.record();
        if (record.cluster().equals(Optional.of(cluster))) {
            return record.membership().equals(Optional.of(member));
        }
        return facts.volume(snapshot.source())
                .filter(source -> ClusterTags.evidence(source).contains(cluster))
                .filter(source -> Trace.of(source).of().equals(member))
                .isPresent();
    }

    private static SnapshotRecord completed(SnapshotRecord own, SnapshotRecord other) {
        return new SnapshotRecord(
                own.set(),
                own.cluster().or(other::cluster),
                own.etcd().or(other::etcd),
                own.member().or(other::member),
                own.members().or(other::members),
                own.zone().or(other::zone),
                own.kmsKey().or(other::kmsKey));
    }

    /** If the Name and the etcd tag name different members, either may be the wrong one. */
    private static boolean agree(Map<String, String> tags) {
        Optional<Membership> named =
                VolumeName.parse(tags.getOrDefault(LiveTags.NAME, "")).map(VolumeName::membership);
        return named.isEmpty() || named.equals(SnapshotRecord.of(tags).membership());
    }

    /** The volume's tags before it was retired: a stashed tag replaces the current one. */
    private static Map<String, String> tagsOf(Volume volume) {
        Map<String, String> tags = new TreeMap<>(volume.tags());
        volume.tags().keySet().stream()
                .filter(OwnTags::isParked)
                .forEach(key -> tags.put(OwnTags.unpark(key), tags.remove(key)));
        return tags;
    }

    private static Optional<SnapshotRecord> ofSibling(Snapshot snapshot, Facts facts) {
        return facts.snapshotsOf(snapshot.volume()).stream()
                .filter(sibling -> agree(sibling.tags()))
                .map(Snapshot::record)
                .filter(record -> record.etcd().isPresent())
                .findFirst();
    }
}
