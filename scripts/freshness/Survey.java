package scripts.freshness;

import aws.KeyStates;

import cluster.Clusters;
import cluster.Facts;
import cluster.LeftBehind;
import cluster.Snapshot;

import command.Context;

import inventory.Copies;

import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.VanishedCluster;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The region's volumes, nodes and snapshot sets at the start of a run.
 *
 * @param selected the named cluster, otherwise every cluster that is here or has just vanished
 * @param sets by cluster, newest first
 * @param unusableKeys the state of each KMS key with which no volume can be created
 * @param unreadKeys the error code for each key that KMS did not describe
 * @param lost without --cluster, the selected clusters that have no volume. They fail the check,
 *     however recent their last snapshot set is
 */
public record Survey(
        List<String> selected,
        Clusters index,
        Map<String, List<SnapshotSet>> sets,
        Map<String, String> unusableKeys,
        Map<String, String> unreadKeys,
        Set<String> lost,
        Instant now) {
    /** Refuses a named cluster of which the region has no trace. */
    public static Survey read(Context ops, Duration maxAge) {
        Optional<String> named = ops.scope().cluster();
        Facts seen = ops.session().queries().volumesAndNodes();
        List<Snapshot> snapshots = new ArrayList<>(ops.session().queries().snapshotsOfSets(named));
        Facts all = seen.withSnapshots(snapshots);
        LeftBehind.warnings(all, ops.scope().clusters(seen)).forEach(ops.report()::add);
        snapshots.removeAll(Set.copyOf(LeftBehind.in(all)));
        Map<String, List<SnapshotSet>> sets = SnapshotSets.byCluster(snapshots);
        Clusters index = new Clusters(seen.withSnapshots(snapshots));
        Instant now = ops.now();

        Set<String> names = new TreeSet<>(ops.scope().clusters(seen));
        Set<String> lost = new TreeSet<>();
        if (named.isEmpty()) {
            lost.addAll(index.withOnlyNodes());
            names.addAll(lost);
            for (VanishedCluster gone : VanishedCluster.find(sets, names, now.minus(maxAge))) {
                ops.report().add(gone.problem(ops.commands().awsOptions()));
                lost.add(gone.name());
                names.add(gone.name());
            }
        }
        List<String> selected = List.copyOf(names);
        List<Snapshot> ofNamed = named.isPresent() ? snapshots : List.of();
        boolean expectsVolumes = Copies.newestIfCopy(ofNamed).isEmpty();
        ops.names().clusters(seen, selected, expectsVolumes);
        named.ifPresent(name -> ops.names().mustHaveTrace(seen.withSnapshots(ofNamed), name));
        ops.loader().checkClock(snapshots, now);

        List<String> keys = new ArrayList<>(snapshots.stream().map(Snapshot::kmsKey).toList());
        selected.forEach(name -> index.volumes(name).forEach(volume -> keys.add(volume.kmsKey())));
        KeyStates states = new KeyStates(ops.session().connection());
        Map<String, String> unusable = states.unusable(keys);
        return new Survey(selected, index, sets, unusable, states.untold(), lost, now);
    }

    /** The selected clusters, and those of which only older snapshot sets or copies remain. */
    public Set<String> clusters() {
        Set<String> names = new TreeSet<>(selected);
        names.addAll(sets.keySet());
        return names;
    }
}
