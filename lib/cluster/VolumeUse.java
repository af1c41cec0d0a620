package cluster;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Decides whether etcd has run on a volume, and whether that has settled. An attachment ends with
 * its node, so the snapshots and S3 backups that were taken meanwhile count too.
 *
 * <p>Use ends only the doubts that come from circumstances, such as a late creation or an old
 * volume that was left behind. It does not outweigh a sign that the volume has the wrong data.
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
     * Whether a quorum has run on these volumes, of which none is older than the restore. Backups
     * count only after a week, because nodes keep using the old volumes until they restart.
     */
    static boolean hasQuorumRun(Facts facts, String etcd, List<Volume> restored, int quorum) {
        Instant backup = facts.served().getOrDefault(etcd, Instant.MIN);
        return quorum
                <= restored.stream()
                        .filter(
                                volume ->
                                        hasRun(facts, volume)
                                                || volume.createdAt()
                                                        .plus(SnapshotRecord.SETTLED)
                                                        .isBefore(backup))
                        .count();
    }

    /** Whether nodes had a quorum of the members' volumes attached after this time. */
    static boolean wasQuorumOnNodesAfter(Facts facts, EtcdCluster etcd, Instant time) {
        return etcd.quorum()
                <= etcd.volumes().stream().filter(v -> wasOnNodeAfter(facts, v, time)).count();
    }

    /** Other tools' snapshots do not show this, because they do not record the attachment. */
    private static boolean wasOnNodeAfter(Facts facts, Volume volume, Instant time) {
        boolean isAttachedSince = volume.attachedAt().filter(time::isBefore).isPresent();
        boolean isOnNode =
                facts.holderOf(volume)
                        .filter(node -> Clusters.hasRole(node.tags()))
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
