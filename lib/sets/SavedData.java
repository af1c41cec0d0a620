package sets;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.Facts;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The completed snapshots that are not known or suspected to be empty, newest first.
 *
 * @param outsideSets those that name no snapshot set
 */
record SavedData(
        List<Snapshot> all, Map<String, List<Snapshot>> bySource, List<Snapshot> outsideSets) {
    /** Of all snapshots. The steps of a plan share it. */
    static SavedData of(Facts facts) {
        List<String> key = new ArrayList<>(List.of("saved data"));
        facts.contents().keySet().stream().filter(facts::isBlank).sorted().forEach(key::add);
        return facts.ofSnapshots(key, () -> among(facts.snapshots().values(), facts));
    }

    static SavedData among(Collection<Snapshot> snapshots, Facts facts) {
        List<Snapshot> all =
                snapshots.stream()
                        .filter(each -> each.isCompleted() && !facts.isBlank(each.volume()))
                        .filter(each -> !SnapshotRecord.isMaybeEmpty(each))
                        .sorted(Comparator.comparing(Snapshot::startAt).reversed())
                        .toList();
        return new SavedData(
                all,
                all.stream().collect(Collectors.groupingBy(Snapshot::source)),
                all.stream().filter(each -> each.record().set().isEmpty()).toList());
    }
}
