package scripts.freshness;

import aws.KeyStates;

import cluster.Clusters;
import cluster.Facts;
import cluster.Snapshot;

import command.Context;

import inventory.Copies;

import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The region's volumes, nodes and snapshot sets at the start of a run.
 *
 * @param selected the named cluster, otherwise every cluster with volumes or running nodes
 * @param sets by cluster, newest first
 * @param unusableKeys the KMS keys with which no volume can be created
 * @param lost without --cluster, the clusters whose nodes run without any volume. They fail the
 *     check, however recent their last snapshot set is
 */
public record Survey(
        List<String> selected,
        Clusters index,
        Map<String, List<SnapshotSet>> sets,
        Set<String> unusableKeys,
        Set<String> lost,
        Instant now) {

    /** Refuses a named cluster of which the region has no trace. */
    public static Survey read(Context ops) {
        Optional<String> named = ops.scope().cluster();
        Facts seen = ops.session().queries().volumesAndNodes();
        List<String> selected = ops.scope().clusters(seen);
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfSets(named);

        List<Snapshot> ofNamed = named.isPresent() ? snapshots : List.of();
        boolean expectsVolumes = Copies.newestIfCopy(ofNamed).isEmpty();
        ops.names().clusters(seen, selected, expectsVolumes);
        selected.forEach(name -> ops.names().mustHaveTrace(seen.withSnapshots(ofNamed), name));

        Clusters index = new Clusters(seen.withSnapshots(snapshots));
        Set<String> lost = named.isPresent() ? Set.of() : new Clusters(seen).withOnlyNodes();
        Instant now = ops.now();
        ops.loader().checkClock(snapshots, now);
        // A key that KMS does not describe counts as usable, so kms:DescribeKey is optional.
        List<String> keys = snapshots.stream().map(Snapshot::kmsKey).toList();
        Set<String> unusable = new KeyStates(ops.session().connection()).unusable(keys).keySet();
        return new Survey(selected, index, SnapshotSets.byCluster(snapshots), unusable, lost, now);
    }

    /** The selected clusters, and those of which only snapshot sets remain. */
    public Set<String> clusters() {
        Set<String> names = new TreeSet<>(selected);
        names.addAll(sets.keySet());
        return names;
    }
}
