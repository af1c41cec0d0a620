package sets;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

import cluster.Facts;
import cluster.LeftBehind;
import tags.OwnTags;
import account.Snapshot;
import cluster.QuorumJudgement;
import account.SnapshotRecord;
import account.Volume;

/** The sets that a cluster's snapshots make up, by what was recorded on them. */
public final class SnapshotSets {
    private SnapshotSets() {
    }

    private record Recorded(Snapshot snapshot, SnapshotRecord record) {
    }

    /** Newest first, by the newest moment in each; one per set and etcd cluster. */
    public static List<SnapshotSet> of(String cluster, List<Snapshot> snapshots) {
        Map<List<String>, List<Recorded>> groups = new LinkedHashMap<>();
        for (Snapshot s : snapshots) {
            SnapshotRecord record = s.record();
            boolean isOfSet = record.set().isPresent() && record.etcd().isPresent();
            if (isOfSet && record.cluster().equals(Optional.of(cluster))) {
                String set = record.set().get();
                groups.computeIfAbsent(List.of(set, record.etcd().get()), k -> new ArrayList<>()).add(new Recorded(s, record));
            }
        }
        List<SnapshotSet> sets = new ArrayList<>();
        groups.forEach((key, of) -> sets.add(set(cluster, key.get(0), key.get(1), of)));
        return newestFirst(sets);
    }

    /** The option with which none of these sets is too old, with a day to spare for reading the plan. */
    public static List<String> maxAgeAllowing(List<SnapshotSet> sets, Instant now) {
        Instant oldest = sets.stream().flatMap(set -> set.oldestStartAt().stream()).min(Comparator.naturalOrder()).orElse(now);
        return List.of("--max-age", (Duration.between(oldest, now).toDays() + 2) + "d");
    }

    /** Our sets and the runs of other tools in one list, newest first. */
    public static List<SnapshotSet> merged(List<SnapshotSet> ours, List<SnapshotSet> runs) {
        List<SnapshotSet> all = new ArrayList<>(ours);
        all.addAll(runs);
        return newestFirst(all);
    }

    /** By the newest moment in all etcd clusters of a set, so that these stay together in the list. */
    private static List<SnapshotSet> newestFirst(List<SnapshotSet> sets) {
        Map<String, Instant> newest = new HashMap<>();
        for (SnapshotSet set : sets) {
            newest.merge(set.set(), set.newestStartAt().orElse(Instant.MIN), SnapshotSets::later);
        }
        Comparator<SnapshotSet> byTime = Comparator.comparing(set -> newest.get(set.set()));
        sets.sort(byTime.reversed().thenComparing(SnapshotSet::set).thenComparing(QuorumJudgement.byEtcd(SnapshotSet::etcd)));
        return sets;
    }

    /**
     * The same, with what other tools saved since the newest set that holds data for certain. What a restore was begun from is there
     * as well.
     *
     * @param facts with the snapshots of the cluster's volumes, whoever took them
     * @param named the set that somebody asks for. It is there even if another snapshot looks like the newest by now
     */
    public static List<SnapshotSet> withOtherTools(String cluster, Facts facts, Optional<String> named) {
        Set<String> begun = new TreeSet<>();
        named.ifPresent(begun::add);
        for (Volume volume : facts.volumes()) {
            volume.tag(OwnTags.RUN).map(OwnTags::sourceOf).ifPresent(begun::add);
        }
        List<Snapshot> ignored = LeftBehind.in(facts).stream()
                .filter(copy -> !begun.contains(copy.tags().getOrDefault(OwnTags.SET, ""))).toList();
        Facts used = ignored.isEmpty() ? facts : facts.withoutSnapshots(ignored);
        Collection<Snapshot> snapshots = used.snapshots().values();
        List<SnapshotSet> sets = new ArrayList<>(used.ofSnapshots(List.of("sets", cluster), () -> of(cluster, List.copyOf(snapshots))));
        List<SnapshotSet> all = new ArrayList<>();
        new OtherTools(cluster, sets, SavedData.of(used), facts).newest()
                .ifPresent(newest -> all.addAll(upTo(newest, cluster, used)));
        for (int n = 0; n < all.size(); n++) { // The earlier volumes may have been blank too.
            all.get(n).beforeReplacement(used).filter(last -> all.stream().noneMatch(set -> set.set().equals(last.id())))
                    .ifPresent(last -> all.addAll(upTo(last, cluster, used)));
        }
        for (String name : begun) {
            if (used.snapshots().containsKey(name) && all.stream().noneMatch(set -> set.set().equals(name))) {
                all.addAll(upTo(used.snapshots().get(name), cluster, used));
            }
        }
        if (all.isEmpty()) {
            return sets;
        }
        sets.removeAll(all);
        all.addAll(sets);
        return newestFirst(all);
    }

    /** What came later is left out, so that the same name always means the same snapshots. */
    private static List<SnapshotSet> upTo(Snapshot last, String cluster, Facts facts) {
        List<Snapshot> until = facts.ofSnapshots(List.of("until", last.id()),
                () -> facts.snapshots().values().stream().filter(s -> !s.startAt().isAfter(last.startAt())).toList());
        List<SnapshotSet> sets = facts.ofSnapshots(List.of("sets until", last.id(), cluster), () -> of(cluster, until));
        return new OtherTools(cluster, sets, SavedData.among(until, facts), facts).upTo(last);
    }

    /** The same among these snapshots. */
    public static List<SnapshotSet> upTo(Snapshot last, String cluster, Collection<Snapshot> snapshots, Facts facts) {
        List<Snapshot> until = snapshots.stream().filter(s -> !s.startAt().isAfter(last.startAt())).toList();
        return new OtherTools(cluster, of(cluster, until), SavedData.among(until, facts), facts).upTo(last);
    }

    private static Instant later(Instant one, Instant other) {
        return one.isAfter(other) ? one : other;
    }

    /** The newest set of each etcd cluster that could bring a quorum back. */
    public static List<SnapshotSet> newest(List<SnapshotSet> newestFirst) {
        Map<String, SnapshotSet> newest = new LinkedHashMap<>();
        for (SnapshotSet set : newestFirst) {
            if (!newest.containsKey(set.etcd()) && mayBringQuorum(set)) {
                newest.putIfAbsent(set.etcd(), set);
            }
        }
        return List.copyOf(newest.values());
    }

    /**
     * Whether the set has snapshots of a quorum, and of only one volume per member. Unlike {@link
     * SnapshotSet#hasCompletedQuorum}, it counts pending and failed snapshots too.
     */
    public static boolean mayBringQuorum(SnapshotSet set) {
        if (set.membersExpected().isEmpty() || set.isMarked() || set.isMaybeEmpty()) {
            return false;
        }
        long members = set.parts().stream().map(SnapshotSet.Part::member).distinct().count();
        return members == set.parts().size() && members >= set.quorum();
    }

    /** The sets of each cluster that the snapshots name. */
    public static SortedMap<String, List<SnapshotSet>> byCluster(List<Snapshot> snapshots) {
        SortedMap<String, List<Snapshot>> groups = new TreeMap<>();
        for (Snapshot snapshot : snapshots) {
            Optional<String> cluster = snapshot.record().cluster();
            cluster.ifPresent(c -> groups.computeIfAbsent(c, key -> new ArrayList<>()).add(snapshot));
        }
        SortedMap<String, List<SnapshotSet>> sets = new TreeMap<>();
        groups.forEach((cluster, of) -> sets.put(cluster, of(cluster, of)));
        return sets;
    }

    /** How many sets have each verdict, by its word. */
    public static Map<String, Long> byVerdict(List<SnapshotSet> sets) {
        Map<String, Long> counts = new LinkedHashMap<>();
        for (SnapshotSet.Verdict verdict : SnapshotSet.Verdict.values()) {
            counts.put(verdict.word(), sets.stream().filter(s -> s.verdict() == verdict).count());
        }
        return counts;
    }

    private static SnapshotSet set(String cluster, String set, String etcd, List<Recorded> snapshots) {
        Map<List<String>, Integer> lists = new LinkedHashMap<>();
        List<SnapshotSet.Part> parts = new ArrayList<>();
        for (Recorded each : snapshots) {
            each.record.members().ifPresent(members -> lists.merge(members, 1, Integer::sum));
            String member = each.record.member().orElse("");
            parts.add(new SnapshotSet.Part(member, each.record.zone().orElse(""), each.snapshot));
        }
        Optional<Map.Entry<List<String>, Integer>> most = lists.entrySet().stream().max(Map.Entry.comparingByValue());
        return new SnapshotSet(set, cluster, etcd, most.map(Map.Entry::getKey).orElse(List.of()), parts);
    }
}
