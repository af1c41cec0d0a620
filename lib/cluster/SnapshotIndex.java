package cluster;

import account.MemberSnapshot;
import account.Snapshot;
import account.SnapshotRecord;

import tags.OwnTags;

import java.time.Instant;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * The snapshots of {@link Facts} by id, grouped in every way in which rules look them up. A plan
 * predicts dozens of facts with other volumes, and all of them share one index.
 */
final class SnapshotIndex extends AbstractMap<String, Snapshot> {
    private final Map<String, Snapshot> byId;
    private final Map<String, List<Snapshot>> bySource = new HashMap<>();
    private final Map<String, Instant> savedInUseAt = new HashMap<>();
    private final Map<String, List<Snapshot>> bySet = new HashMap<>();
    private final Map<String, List<Snapshot>> byCluster = new HashMap<>();
    private final Map<List<String>, List<Snapshot>> byEtcd = new HashMap<>();
    private final Map<String, List<MemberSnapshot>> ofMembers = new HashMap<>();
    private final Recorded recorded = new Recorded();
    private final Instant newest;
    private final Map<List<String>, Object> derived = new ConcurrentHashMap<>();

    private SnapshotIndex(Map<String, Snapshot> snapshots) {
        byId = Collections.unmodifiableMap(new LinkedHashMap<>(snapshots));
        byId.values().forEach(this::add);
        newest = Times.latest(byId.values(), Snapshot::startAt).orElse(Instant.EPOCH);
    }

    static SnapshotIndex of(Map<String, Snapshot> snapshots) {
        return snapshots instanceof SnapshotIndex index ? index : new SnapshotIndex(snapshots);
    }

    private void add(Snapshot snapshot) {
        SnapshotRecord record = snapshot.record();
        add(bySource, snapshot.source(), snapshot);
        if (!snapshot.tags().containsKey(OwnTags.AT_REST)) {
            savedInUseAt.merge(
                    snapshot.source(), snapshot.startAt(), (a, b) -> a.isAfter(b) ? a : b);
        }
        record.set().ifPresent(set -> add(bySet, set, snapshot));
        if (record.cluster().isPresent()) {
            String cluster = record.cluster().get();
            add(byCluster, cluster, snapshot);
            record.etcd().ifPresent(etcd -> add(byEtcd, List.of(cluster, etcd), snapshot));
        }
        recorded.add(snapshot, record);
        MemberSnapshot.of(snapshot).ifPresent(of -> add(ofMembers, of.cluster(), of));
    }

    private static <K, V> void add(Map<K, List<V>> groups, K key, V value) {
        groups.computeIfAbsent(key, any -> new ArrayList<>()).add(value);
    }

    private static <K, V> List<V> group(Map<K, List<V>> groups, K key) {
        return Collections.unmodifiableList(groups.getOrDefault(key, List.of()));
    }

    List<Snapshot> ofVolume(String id) {
        return group(bySource, id);
    }

    boolean isSavedInUseAfter(String volume, Instant time) {
        return savedInUseAt.getOrDefault(volume, Instant.MIN).isAfter(time);
    }

    List<Snapshot> ofSet(String set) {
        return group(bySet, set);
    }

    List<Snapshot> ofCluster(String cluster) {
        return group(byCluster, cluster);
    }

    List<Snapshot> ofEtcd(String cluster, String etcd) {
        return group(byEtcd, List.of(cluster, etcd));
    }

    List<MemberSnapshot> ofMembers(String cluster) {
        return group(ofMembers, cluster);
    }

    /** The caller may add copies of volumes to it. */
    Recorded recorded() {
        return new Recorded(recorded);
    }

    /** Not computeIfAbsent, which forbids that one value is derived from another. */
    @SuppressWarnings("unchecked")
    <T> T derived(List<String> key, Supplier<T> value) {
        if (!derived.containsKey(key)) {
            derived.put(key, value.get());
        }
        return (T) derived.get(key);
    }

    Instant newest() {
        return newest;
    }

    @Override
    public Snapshot get(Object id) {
        return byId.get(id);
    }

    @Override
    public boolean containsKey(Object id) {
        return byId.containsKey(id);
    }

    @Override
    public Collection<Snapshot> values() {
        return byId.values();
    }

    @Override
    public Set<Entry<String, Snapshot>> entrySet() {
        return byId.entrySet();
    }
}
