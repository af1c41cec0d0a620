package cluster;

import account.SnapshotRecord;
import account.Volume;

import tags.EtcdTag;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Recognises an etcd cluster that kops has created, and etcd-manager has not yet formed. It does
 * that as soon as a quorum has mounted its volumes (v3.0.20260707, pkg/controller/newcluster.go).
 */
public final class NewEtcd {
    /** Nodes mount the volumes of an added etcd cluster only after a rolling update. */
    private static final Duration WAIT_OF_ADDED = Duration.ofDays(30);

    private NewEtcd() {}

    /** Whether EC2 has no sign that a quorum of its volumes had data at this time. */
    public static boolean mayBeUnformed(Clusters index, String cluster, String etcd, Instant at) {
        List<Volume> volumes = new Ledger(index, cluster, Optional.empty()).tagged(etcd);
        Instant by = at.minus(BlankSuspects.ONE_RUN);
        Duration wait = EtcdTag.REQUIRED_ETCDS.contains(etcd) ? Duration.ofDays(1) : WAIT_OF_ADDED;
        long used =
                volumes.stream()
                        .filter(v ->
                                v.createdAt().plus(wait).isBefore(by)
                                        || hadData(index.facts(), v, by))
                        .count();
        return !volumes.isEmpty() && used <= volumes.size() / 2;
    }

    private static boolean hadData(Facts facts, Volume volume, Instant by) {
        return !volume.snapshot().isEmpty()
                || volume.isAttachedSince(by)
                || facts.snapshotsOf(volume.id()).stream()
                        .anyMatch(s ->
                                s.startAt().isBefore(by)
                                        && SnapshotRecord.isOfVolumeOnNode(s, volume));
    }
}
