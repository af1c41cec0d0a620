package cluster;

import account.Volume;

import java.time.Instant;
import java.util.List;

/** Recognises an etcd cluster that kops has just created, and that has no data to lose yet. */
public final class NewEtcd {
    private NewEtcd() {}

    /**
     * Whether etcd-manager may still have to form it. That takes a quorum of nodes, which attach
     * the volumes of an added etcd cluster only after a rolling update.
     */
    public static boolean mayBeUnformed(Facts facts, EtcdCluster etcd) {
        List<Volume> volumes = etcd.volumes();
        boolean areNew = volumes.stream().allMatch(volume -> isNew(facts, volume));
        long used = volumes.stream().filter(volume -> wasLongOnNode(facts, volume)).count();
        return areNew && volumes.size() >= etcd.quorum() && used < etcd.quorum();
    }

    private static boolean isNew(Facts facts, Volume volume) {
        return volume.snapshot().isEmpty() && !VolumeUse.hasSettled(facts, volume.createdAt());
    }

    private static boolean wasLongOnNode(Facts facts, Volume volume) {
        Instant later = volume.createdAt().plus(BlankSuspects.ONE_RUN);
        return volume.isAttachedSince(facts.readAt().minus(BlankSuspects.ONE_RUN))
                || facts.snapshotsOf(volume.id()).stream()
                        .anyMatch(
                                s -> s.startAt().isAfter(later) && VolumeUse.showsData(s, volume));
    }
}
