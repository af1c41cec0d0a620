package inventory;

import cluster.Clusters;
import cluster.EtcdCluster;

import sets.SnapshotSet;

import tags.EtcdTag;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Finds the etcd clusters that have snapshot sets, but were removed on purpose. Missing volumes do
 * not show that, because they may have been lost.
 *
 * <p>Without a state store, a removed etcd cluster fails the checks for a week, unless the operator
 * tags its last snapshots, which works only for ours. In a backup region it counts as removed once
 * two later copies lack it, so the check of the copies can fail for one more day. Its older sets
 * expire as the other etcd clusters get new ones.
 */
public final class RemovedEtcds {
    /** One copy may lack an etcd cluster because it was interrupted. */
    private static final int LATER_COPIES = 2;

    private RemovedEtcds() {}

    /**
     * @param index with the cluster's snapshots, and with its spec if that is known
     * @param newestFirst the cluster's snapshot sets
     */
    public static Set<String> of(
            Clusters index,
            String cluster,
            List<EtcdCluster> judged,
            List<SnapshotSet> newestFirst) {
        Set<String> removed =
                newestFirst.stream()
                        .map(SnapshotSet::etcd)
                        .collect(Collectors.toCollection(TreeSet::new));
        judged.stream()
                .filter(etcd -> !etcd.claimsNotRetired().isEmpty())
                .forEach(etcd -> removed.remove(etcd.etcd()));
        boolean lacksSpec = index.facts().specified().isEmpty();
        removed.removeIf(etcd ->
                !index.isRemoved(cluster, etcd)
                        && !(lacksSpec && isNoLongerCopied(etcd, newestFirst)));
        return removed;
    }

    /** A backup region has no spec. The cluster's own region still notices a loss. */
    private static boolean isNoLongerCopied(String etcd, List<SnapshotSet> newestFirst) {
        SnapshotSet last =
                newestFirst.stream().filter(set -> set.etcd().equals(etcd)).findFirst().get();
        long later =
                newestFirst.stream()
                        .takeWhile(set -> !set.set().equals(last.set()))
                        .filter(set -> set.etcd().equals("main") && Copies.isCopy(set))
                        .count();
        return later >= LATER_COPIES && !EtcdTag.REQUIRED_ETCDS.contains(etcd);
    }
}
