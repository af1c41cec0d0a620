package scripts.freshness;

import account.Snapshot;

import aws.KeyStates;

import cluster.Clusters;
import cluster.Facts;
import cluster.LeftBehind;

import command.ClusterState;
import command.ClusterStateLoader.ContentReader;
import command.Context;

import inventory.Copies;
import inventory.OtherToolRuns;

import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.VanishedCluster;

import tags.OwnTags;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The region's volumes, nodes and snapshot sets at the start of a run.
 *
 * @param selected the named cluster, otherwise every cluster that is here or has just vanished,
 *     each with its state store
 * @param sets ours, by cluster, newest first
 * @param runs the same for other tools, only of selected clusters
 * @param unusableKeys the state of each KMS key with which no volume can be created
 * @param unreadKeys the error code for each key that KMS did not describe
 * @param since an older snapshot exceeds --max-age
 */
public record Survey(
        Map<String, ClusterState> selected,
        Clusters index,
        Map<String, List<SnapshotSet>> sets,
        Map<String, List<SnapshotSet>> runs,
        Map<String, String> unusableKeys,
        Map<String, String> unreadKeys,
        Instant since,
        Instant now) {
    /** Refuses a named cluster of which the region has no trace. */
    public static Survey read(Context ops, Duration maxAge, String stateStore) {
        Optional<String> named = ops.scope().cluster();
        Facts all = ops.session().queries().wholeRegion();
        Clusters index = new Clusters(LeftBehind.without(all));
        List<Snapshot> snapshots = ours(index.facts().snapshots().values(), named);
        Map<String, List<SnapshotSet>> sets = SnapshotSets.byCluster(snapshots);
        Instant now = ops.now();
        Instant since = now.minus(maxAge);

        Set<String> names = new TreeSet<>(ops.scope().clusters(all));

        if (named.isEmpty()) {
            for (VanishedCluster gone : vanished(index, sets, names, since)) {
                ops.report().add(gone.problem(ops.commands().awsOptions()));
                names.add(gone.name());
            }
        }
        List<String> selected = List.copyOf(names);
        boolean expectsVolumes = named.isEmpty() || Copies.newestIfCopy(snapshots).isEmpty();
        ops.names().clusters(all, selected, expectsVolumes);
        named.ifPresent(name -> ops.names().mustHaveTrace(all, name));

        Map<String, List<SnapshotSet>> runs = new HashMap<>();
        List<Snapshot> checked = new ArrayList<>(snapshots);
        for (String name : names) {
            runs.put(name, OtherToolRuns.of(name, index));
            runs.get(name).forEach(run -> checked.addAll(run.snapshots()));
        }
        ops.loader().checkClock(checked, now);

        Map<String, ClusterState> states = new TreeMap<>();
        Map<String, String> unusable = new HashMap<>();
        Set<String> keys = new TreeSet<>(checked.stream().map(Snapshot::kmsKey).toList());
        for (ClusterState state :
                ops.loader().complete(all, selected, stateStore, ContentReader.NONE)) {
            states.put(state.cluster(), state);
            // The keys of its volumes have been read with them.
            unusable.putAll(state.facts().troubles());
            index.volumes(state.cluster()).forEach(volume -> keys.remove(volume.kmsKey()));
        }
        KeyStates kms = new KeyStates(ops.session().connection());
        unusable.putAll(kms.unusable(keys));
        return new Survey(states, index, sets, runs, unusable, kms.untold(), since, now);
    }

    private static List<Snapshot> ours(Collection<Snapshot> all, Optional<String> cluster) {
        return all.stream()
                .filter(each -> each.tags().containsKey(OwnTags.SET))
                .filter(each -> cluster.isEmpty() || cluster.equals(each.record().cluster()))
                .toList();
    }

    private static List<VanishedCluster> vanished(
            Clusters region,
            Map<String, List<SnapshotSet>> ours,
            Set<String> present,
            Instant since) {
        Map<String, List<SnapshotSet>> sets = new TreeMap<>(ours);
        region.facts().snapshots().values().stream()
                .filter(each -> each.startAt().isAfter(since))
                .flatMap(each -> each.record().cluster().stream())
                .distinct()
                .filter(name -> !present.contains(name))
                .forEach(name ->
                        sets.merge(name, OtherToolRuns.of(name, region), SnapshotSets::merged));
        return VanishedCluster.find(sets, present, since);
    }

    /** Our own snapshots of the cluster. */
    List<Snapshot> snapshots(String cluster) {
        return sets.getOrDefault(cluster, List.of()).stream()
                .flatMap(set -> set.snapshots().stream())
                .toList();
    }

    /** Whether the cluster runs elsewhere. Any volumes here are what a drill has left. */
    public boolean hasOnlyCopies(String cluster) {
        return Copies.isAfterDrill(index.facts(), cluster, snapshots(cluster));
    }

    /** The selected clusters, and those of which only older snapshot sets or copies remain. */
    public Set<String> clusters() {
        Set<String> names = new TreeSet<>(selected.keySet());
        names.addAll(sets.keySet());
        return names;
    }
}
