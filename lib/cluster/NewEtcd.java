package cluster;

import tags.EtcdTag;
import account.Volume;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Recognises an etcd cluster that kops has just created, and that has no data to lose yet. */
public final class NewEtcd {
    private NewEtcd() {}

    /**
     * Whether etcd-manager may still have to form it. That takes a quorum of nodes, which attach
     * the volumes of an added etcd cluster only after a rolling update.
     */
    public static boolean mayBeUnformed(Clusters index, String cluster, String etcd) {
Facts facts = index.facts();
List<Volume> volumes = new Ledger(index, cluster, Optional.empty()).tagged(etcd);
boolean areNew = volumes.stream().allMatch(volume -> isNew(facts, volume));
long used = volumes.stream().filter(volume -> wasLongOnNode(facts, volume, etcd)).count();
return areNew && !volumes.isEmpty() && used <= volumes.size() / 2;
}

private static boolean isNew(Facts facts, Volume volume) {
        return volume.snapshot().isEmpty() && !VolumeUse.hasSettled(facts, volume.createdAt());
    }

    /** Nodes mount the volumes of main and events as they boot, so a later snapshot has data. */
private static boolean wasLongOnNode(Facts facts, Volume volume, String etcd) {
Instant later = volume.createdAt().plus(BlankSuspects.ONE_RUN);
        return volume.isAttachedSince(facts.readAt().minus(BlankSuspects.ONE_RUN))
                || EtcdTag.REQUIRED_ETCDS.contains(etcd) && facts.snapshotsOf(volume.id()).stream()
                        .anyMatch(
                                s -> s.startAt().isAfter(later) && VolumeUse.showsData(s, volume));
    }
}
