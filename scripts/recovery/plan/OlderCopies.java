package scripts.recovery.plan;

import cluster.Snapshot;
import cluster.SnapshotRecord;

import image.ClusterIdentity;
import image.KubeSystem;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.UnusableCopy;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds a reset that has left no trashcan: the cluster is younger than its own backups. The
 * listings show that, unless its namespace has no readable creation time.
 */
record OlderCopies(RebuildSources sources, Observation now) {
    /** etcd-manager backs up a new cluster before any API server has created the namespace. */
    private static final Duration FIRST_START = Duration.ofHours(1);

    /** Names the latest copy from before the serving data, unless somebody has chosen that data. */
    Optional<String> before(ClusterIdentity served) throws Halt {
        List<MemberDisk> members =
                now.disks(Reset.ETCD).stream().filter(disk -> disk.serves(Reset.ETCD)).toList();
        boolean isChosen =
                members.stream()
                        .anyMatch(
                                disk ->
                                        disk.isAccepted()
                                                || RecoveryRecord.timeOfToken(disk.token())
                                                        .isPresent());
        Optional<Instant> namespace = served.namespace().flatMap(KubeSystem::createdAt);
        if (isChosen || served.namespace().isEmpty() && !served.isBlank()) {
            return Optional.empty();
        }
        Stream<Instant> directories =
                members.stream()
                        .flatMap(
                                disk ->
                                        disk
                                                .node()
                                                .orElseThrow()
                                                .member(Reset.ETCD)
                                                .joinedAt()
                                                .stream());
        Optional<Instant> born =
                Stream.concat(namespace.stream(), directories)
                        .min(Comparator.naturalOrder())
                        .filter(time -> time.plus(ClusterIdentity.KEPT_AFTER).isAfter(now.time()));
        Optional<String> older = born.flatMap(this::before);
        boolean isUndated = served.namespace().isPresent() && namespace.isEmpty();
        return older.isPresent() && isUndated && isInCopy(served, born.get().minusSeconds(1))
                ? Optional.empty()
                : older;
    }

    /** New data directories can also hold restored data. The namespace is then the same. */
    private boolean isInCopy(ClusterIdentity served, Instant until) throws Halt {
        for (DataCopy copy : new CopySearch(sources, now, Reset.ETCD).stored(List.of(), until)) {
            if (copy.isRead() && namespaceIn(copy).equals(served.namespace())) {
                return true;
            }
        }
        return false;
    }

    private Optional<KubeSystem> namespaceIn(DataCopy copy) throws Halt {
        try {
            return sources.readings().kubeSystem(sources.fetch(Reset.ETCD, copy.data(), now));
        } catch (UnusableCopy damaged) {
            return Optional.empty();
        }
    }

    private Optional<String> before(Instant born) {
        NavigableMap<Instant, String> copies = new TreeMap<>();
        for (String backup : now.store(Reset.ETCD).map(BackupStore::backups).orElse(List.of())) {
            BackupStore.time(backup).ifPresent(at -> copies.put(at, "S3 backup " + backup));
        }
        if (!copies.isEmpty() && copies.firstKey().plus(FIRST_START).isAfter(born)) {
            copies.pollFirstEntry();
        }
        for (MemberDisk disk : now.disks(Reset.ETCD)) {
            for (Snapshot snapshot :
                    RebuildSources.latestSnapshots(
                            now.etcd(Reset.ETCD), disk.member(), born, now)) {
                SnapshotRecord.of(snapshot)
                        .set()
                        .ifPresent(set -> copies.put(snapshot.startAt(), "snapshot set " + set));
            }
        }
        return Optional.ofNullable(copies.lowerEntry(born))
                .map(copy -> "The serving cluster is younger than the " + copy.getValue() + ".");
    }
}
