package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import tags.ClusterTags;
import tags.EtcdTag;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides whether etcd has run on a volume, and whether that has settled. An attachment ends with
 * its node, so the snapshots that were taken meanwhile count too, and after a week its age.
 *
 * <p>Use ends only the doubts that come from circumstances, such as a late creation or an old
 * volume that was left behind. It does not outweigh a sign that the volume has the wrong data.
 *
 * <p>Without snapshots, a single member that was refilled from S3 is therefore reported as lost if
 * its node is replaced in its first week, until the next backup. Time ends only three findings:
 * doubts about a volume in its first week, a reset after 30 days, and the region's alarm about a
 * deleted cluster.
 */
public final class VolumeUse {
    private VolumeUse() {}

    /** Whether a node has the volume attached, or a snapshot shows that one had. */
    public static boolean hasRun(Facts facts, Volume volume) {
        return wasOnNodeAfter(facts, volume, Instant.MIN)
                || snapshotsOf(facts, volume)
                        .anyMatch(snapshot -> SnapshotRecord.showsUse(snapshot, volume));
    }

    /** Whether something happened so long ago that an outage since then would be known. */
    static boolean hasSettled(Facts facts, Instant since) {
        return since.plus(SnapshotRecord.SETTLED).isBefore(facts.readAt());
    }

    /**
     * Whether the volume is old enough to be taken as used without a sign of that. A snapshot set
     * from its first week that shows it idle or empty rules that out. A later one does not, because
     * nodes may only have been stopped for a night.
     */
    static boolean hasSettled(Facts facts, Volume volume) {
        Instant settledAt = volume.createdAt().plus(SnapshotRecord.SETTLED);
        List<Snapshot> early =
                snapshotsOf(facts, volume)
                        .filter(s -> SnapshotRecord.isOwn(s) && s.startAt().isBefore(settledAt))
                        .toList();
        return hasSettled(facts, volume.createdAt())
                && (early.isEmpty() || early.stream().anyMatch(s -> showsData(s, volume)));
    }

    /** Other tools' snapshots do not show this, because they do not record the attachment. */
    static boolean wasOnNodeAfter(Facts facts, Volume volume, Instant time) {
        boolean isAttachedSince = volume.attachedAt().filter(time::isBefore).isPresent();
        boolean isOnNode =
                facts.holderOf(volume)
                        .filter(node -> ClusterTags.hasRole(node.tags()))
                        .filter(node -> node.isRunning() || isAttachedSince)
                        .isPresent();
        return isOnNode
                || snapshotsOf(facts, volume)
                        .anyMatch(s -> s.startAt().isAfter(time) && showsData(s, volume));
    }

    /** The snapshot that it was restored from is no sign of use, whichever volume that names. */
    private static Stream<Snapshot> snapshotsOf(Facts facts, Volume volume) {
        return facts.snapshotsOf(volume.id()).stream()
                .filter(snapshot -> !snapshot.id().equals(volume.snapshot()));
    }

    /**
     * Whether snapshot-all found the volume on a node, and did not take it for empty. A node also
     * mounts a volume that is tagged with a wrong member, but cannot start etcd on it.
     */
    static boolean showsData(Snapshot snapshot, Volume volume) {
        return SnapshotRecord.isOfVolumeOnNode(snapshot, volume)
                && !SnapshotRecord.isMaybeEmpty(snapshot)
                && snapshot.tags().keySet().stream()
                        .filter(key -> EtcdTag.isKey(key) && volume.tag(key).isPresent())
                        .allMatch(key -> isSameMember(snapshot.tags(), volume.tags(), key));
    }

    private static boolean isSameMember(
            Map<String, String> then, Map<String, String> now, String key) {
        return EtcdTag.identity(then.get(key)).equals(EtcdTag.identity(now.get(key)));
    }
}
