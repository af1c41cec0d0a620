package scripts.freshness;

import account.Snapshot;

import aws.KeyStates;

import cluster.Clusters;
import cluster.Facts;
import cluster.LeftBehind;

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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The region's volumes, nodes and snapshot sets at the start of a run.
 *
 * @param selected the named cluster, otherwise every cluster that is here or has just vanished
 * @param sets ours, by cluster, newest first
 * @param runs the same for other tools, only of selected clusters
 * @param unusableKeys the state of each KMS key with which no volume can be created
 * @param unreadKeys the error code for each key that KMS did not describe
 * @param lost without --cluster, the selected clusters that have no volume. They fail the check,
 *     however recent their last snapshot set is
 * @param since an older snapshot exceeds --max-age
 */
public record Survey(
        List<String> selected,
        Clusters index,
        Map<String, List<SnapshotSet>> sets,
        Map<String, List<SnapshotSet>> runs,
        Map<String, String> unusableKeys,
        Map<String, String> unreadKeys,
        Set<String> lost,
        Instant since,
        Instant now) {
    /** Refuses a named cluster of which the region has no trace. */
    public static Survey read(Context ops, Duration maxAge) {
        Optional<String> named = ops.scope().cluster();
        Facts seen = ops.session().queries().volumesAndNodes();
        List<Snapshot> found = new ArrayList<>(ops.session().queries().snapshotsOfEtcd(seen));
        Facts all = seen.withSnapshots(ours(found, named));
        LeftBehind.warnings(all, ops.scope().clusters(seen)).forEach(ops.report()::add);
        found.removeAll(Set.copyOf(LeftBehind.in(all)));
        List<Snapshot> snapshots = ours(found, named);
        Map<String, List<SnapshotSet>> sets = SnapshotSets.byCluster(snapshots);
        Clusters index = new Clusters(seen.withSnapshots(snapshots));
        Clusters withOthers =
                found.size() == snapshots.size() ? index : new Clusters(seen.withSnapshots(found));
        Instant now = ops.now();
        Instant since = now.minus(maxAge);
        Set<String> names = new TreeSet<>(ops.scope().clusters(seen));
        Set<String> lost = new TreeSet<>();
        if (named.isEmpty()) {
            lost.addAll(withOthers.withOnlyNodes());
            names.addAll(lost);
            for (VanishedCluster gone : vanished(withOthers, sets, names, since)) {
                ops.report().add(gone.problem(ops.commands().awsOptions()));
                lost.add(gone.name());
                names.add(gone.name());
            }
        }
        Map<String, List<SnapshotSet>> runs = new HashMap<>();
        names.forEach(name -> runs.put(name, OtherToolRuns.of(name, withOthers)));
        List<Snapshot> ofRuns =
                runs.values().stream()
                        .flatMap(List::stream)
                        .flatMap(run -> run.snapshots().stream())
                        .toList();
        List<String> selected = List.copyOf(names);
        List<Snapshot> ofNamed = named.isPresent() ? snapshots : List.of();
        boolean expectsVolumes = Copies.newestIfCopy(ofNamed).isEmpty();
        ops.names().clusters(seen, selected, expectsVolumes);
        List<Snapshot> checked = Stream.concat(snapshots.stream(), ofRuns.stream()).toList();
        named.ifPresent(name -> ops.names().mustHaveTrace(seen.withSnapshots(checked), name));
        ops.loader().checkClock(checked, now);

        List<String> keys = new ArrayList<>(checked.stream().map(Snapshot::kmsKey).toList());
        selected.forEach(name -> index.volumes(name).forEach(volume -> keys.add(volume.kmsKey())));
        KeyStates states = new KeyStates(ops.session().connection());
        Map<String, String> unusable = states.unusable(keys);
        return new Survey(selected, index, sets, runs, unusable, states.untold(), lost, since, now);
    }

    private static List<Snapshot> ours(List<Snapshot> all, Optional<String> cluster) {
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

    /** The selected clusters, and those of which only older snapshot sets or copies remain. */
    public Set<String> clusters() {
        Set<String> names = new TreeSet<>(selected);
        names.addAll(sets.keySet());
        return names;
    }
}
