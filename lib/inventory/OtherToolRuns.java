package inventory;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.Clusters;
import cluster.Facts;

import sets.MemberVolumes;
import sets.OtherTools;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Groups other tools' snapshots into snapshot sets, under names that restore-volume accepts. */
public final class OtherToolRuns {
    private OtherToolRuns() {}

    /**
     * The runs that have snapshots for a quorum, newest first, with one entry per etcd cluster. The
     * newest run of an etcd cluster is there even if it has too few, so that it can be explained.
     *
     * @param region may have the volumes and snapshots of other clusters too
     */
    public static List<SnapshotSet> of(String cluster, Clusters region) {
        Map<String, Snapshot> snapshots = new LinkedHashMap<>();
        region.records(cluster).forEach(each -> snapshots.put(each.id(), each));
        for (String volume : region.everHad(cluster)) {
            region.facts().snapshotsOf(volume).forEach(each -> snapshots.put(each.id(), each));
        }
        if (snapshots.values().stream().allMatch(each -> each.record().set().isPresent())) {
            return List.of();
        }
        return of(cluster, new Facts(region.volumes(cluster), Map.of(), snapshots));
    }

    private static List<SnapshotSet> of(String cluster, Facts facts) {
        MemberVolumes volumes = new MemberVolumes(cluster, facts);
        List<Snapshot> all =
                facts.snapshots().values().stream()
                        .filter(each -> !volumes.isOfUnusedVolume(each))
                        .filter(each -> !each.source().equals(SnapshotRecord.OF_COPY))
                        .toList();
        TreeSet<Snapshot> ungrouped =
                new TreeSet<>(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id));
        for (Snapshot snapshot : all) {
            if (snapshot.isCompleted() && snapshot.record().set().isEmpty()) {
                ungrouped.add(snapshot);
            }
        }
        Collection<NavigableMap<Instant, Snapshot>> series = series(cluster, all);
        List<SnapshotSet> runs = new ArrayList<>();
        Set<String> etcds = new HashSet<>();
        while (!ungrouped.isEmpty()) {
            Snapshot last = ungrouped.last();
            Instant start = last.startAt().minus(OtherTools.ONE_RUN);
            for (SnapshotSet set :
                    SnapshotSets.upTo(last, cluster, latest(series, last, facts), facts)) {
                // An etcd cluster that this run skipped is filled in with older snapshots.
                List<Snapshot> ofRun =
                        set.snapshots().stream()
                                .filter(s -> ungrouped.contains(s) && s.startAt().isAfter(start))
                                .toList();
                ofRun.forEach(ungrouped::remove);
                if (!ofRun.isEmpty()
                        && (etcds.add(set.etcd()) || SnapshotSets.mayBringQuorum(set))) {
                    runs.add(set);
                }
            }
            ungrouped.remove(last);
        }
        return runs;
    }

    /** Within a series, a later snapshot can stand for every earlier one. */
    private static Collection<NavigableMap<Instant, Snapshot>> series(
            String cluster, Collection<Snapshot> all) {
        Set<String> inQuorumSet = new HashSet<>();
        SnapshotSets.of(cluster, List.copyOf(all)).stream()
                .filter(SnapshotSets::mayBringQuorum)
                .forEach(
                        set -> set.snapshots().forEach(snapshot -> inQuorumSet.add(snapshot.id())));
        Map<List<Object>, NavigableMap<Instant, Snapshot>> series = new HashMap<>();
        for (Snapshot each : all) {
            Object tags =
                    each.record().set().isEmpty() ? each.record() : inQuorumSet.contains(each.id());
            List<Object> kind =
                    List.of(
                            each.volume(),
                            each.source(),
                            each.isCompleted(),
                            SnapshotRecord.isMaybeEmpty(each),
                            tags);
            series.computeIfAbsent(kind, any -> new TreeMap<>()).putIfAbsent(each.startAt(), each);
        }
        return series.values();
    }

    /**
     * The few snapshots that decide what a run consists of: the last of each series, with their
     * whole sets. It takes two, because the run may end in the middle of a set.
     */
    private static Collection<Snapshot> latest(
            Collection<NavigableMap<Instant, Snapshot>> series, Snapshot last, Facts facts) {
        Map<String, Snapshot> latest = new TreeMap<>(Map.of(last.id(), last));
        series.stream()
                .flatMap(each ->
                        Stream.iterate(
                                        each.floorEntry(last.startAt()),
                                        Objects::nonNull,
                                        entry -> each.lowerEntry(entry.getKey()))
                                .limit(2))
                .map(Map.Entry::getValue)
                .flatMap(each ->
                        each
                                .record()
                                .set()
                                .map(facts::snapshotsOfSet)
                                .orElse(List.of(each))
                                .stream())
                .forEach(each -> latest.put(each.id(), each));
        return latest.values();
    }
}
