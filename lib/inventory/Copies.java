package inventory;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.Facts;

import sets.SnapshotSet;

import tags.OwnTags;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Tells a backup region, which has copies of snapshot sets, from the region of the cluster.
 *
 * <p>In a backup region, a cluster's volumes count as those of a drill while no node runs, and are
 * not checked. After a failover, one run of snapshot-all there ends that, also if another tool
 * takes the snapshots. Pruning deletes only copies there, and after a restore only once a later
 * copy has arrived.
 */
public final class Copies {
    private Copies() {}

    public static boolean isCopy(SnapshotSet set) {
        return set.snapshots().stream().allMatch(SnapshotRecord::isCopy);
    }

    /**
     * The newest snapshot of a cluster, if it is a copy. The cluster then runs in another region or
     * account, so it is normal that it has no volumes here.
     */
    public static Optional<Snapshot> newestIfCopy(List<Snapshot> ofCluster) {
        return ofCluster.stream()
                .max(
                        Comparator.comparing(Snapshot::startAt)
                                .thenComparing(s -> !SnapshotRecord.isCopy(s)))
                .filter(SnapshotRecord::isCopy);
    }

    /**
     * Whether the cluster's volumes here are only what a restore drill has left in a backup region.
     * After a failover they would have nodes, or snapshots of their own.
     */
    public static boolean isAfterDrill(Facts facts, String cluster, List<Snapshot> ofCluster) {
        return newestIfCopy(ofCluster).isPresent()
                && facts.nodes(cluster).isEmpty()
                && facts.volumes().stream().noneMatch(volume -> hasOwnSnapshot(volume, ofCluster));
    }

    /** Whether it was snapshotted in this region, as a schedule does after a failover. */
    public static boolean hasOwnSnapshot(Volume volume, List<Snapshot> ofCluster) {
        return ofCluster.stream()
                .anyMatch(s -> !SnapshotRecord.isCopy(s) && s.volume().equals(volume.id()));
    }

    public static Optional<String> sourceRegion(Snapshot copy) {
        return Optional.ofNullable(copy.tags().get(OwnTags.COPY_OF))
                .filter(source -> source.matches("[a-z0-9-]+/snap-\\w+"))
                .map(source -> source.split("/")[0]);
    }
}
