package scripts.listing;

import account.Snapshot;

import cluster.Clusters;
import cluster.Facts;
import cluster.Times;

import inventory.Freshness;
import inventory.OtherToolRuns;
import inventory.Protection;

import scripts.listing.Backup.Kind;
import scripts.listing.Backup.Status;

import sets.KeepUntil;
import sets.SnapshotSet;
import sets.SnapshotSets;

import store.BackupFiles;
import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the recovery points of one cluster.
 *
 * @param members the current members, by etcd cluster
 * @param unusableKeys the KMS keys that EC2 cannot use
 */
public record Inventory(
        String cluster,
        Facts facts,
        Map<String, List<String>> members,
        Protection.Holds holds,
        Set<String> unusableKeys,
        Instant now) {
    private static final Protection KEPT =
            new Protection(Protection.Kind.KEPT_BACKUP, "kept", "etcd-manager never deletes it");

    /**
     * The recovery points of the selected etcd clusters, newest first.
     *
     * @param listsAll whether to include every S3 backup
     */
    public List<Backup> backups(
            List<BackupStore> stores, Predicate<String> isSelected, boolean listsAll) {
        List<SnapshotSet> own = SnapshotSets.of(cluster, List.copyOf(facts.snapshots().values()));
        List<Backup> all = new ArrayList<>(ofSets(own, Kind.SNAPSHOT_SET, isSelected));
        all.addAll(
                ofSets(
                        OtherToolRuns.of(cluster, new Clusters(facts)),
                        Kind.OTHER_TOOL,
                        isSelected));
        all.addAll(
                ofStores(
                        stores.stream().filter(s -> isSelected.test(s.etcd())).toList(), listsAll));
        all.sort(Comparator.comparing(Backup::at).reversed().thenComparing(Backup::name));
        return all;
    }

    private List<Backup> ofSets(List<SnapshotSet> sets, Kind kind, Predicate<String> isSelected) {
        return sets.stream().collect(Collectors.groupingBy(SnapshotSet::set)).values().stream()
                .map(parts -> ofSet(parts, kind, isSelected))
                .filter(backup -> !backup.etcds().isEmpty())
                .toList();
    }

    private Backup ofSet(List<SnapshotSet> parts, Kind kind, Predicate<String> isSelected) {
        Map<String, Status> etcds = new LinkedHashMap<>();
        List<Snapshot> snapshots = new ArrayList<>();
        for (SnapshotSet part : parts) {
            snapshots.addAll(part.snapshots());
            if (isSelected.test(part.etcd())) {
                etcds.put(part.etcd(), status(part));
            }
        }
        Instant first = Times.earliest(snapshots, Snapshot::startAt).orElseThrow();
        Instant last = Times.latest(snapshots, Snapshot::startAt).orElseThrow();
        return new Backup(
                cluster,
                parts.get(0).set(),
                kind,
                last,
                Duration.between(first, last),
                etcds,
                Protection.of(snapshots, facts, holds, now),
                KeepUntil.inEffect(snapshots, now).filter(KeepUntil::isReadable));
    }

    /** Applies the checks of verify-snapshots, so that the two commands agree. */
    private Status status(SnapshotSet set) {
        if (set.verdict() != SnapshotSet.Verdict.RESTORABLE) {
            return Status.valueOf(set.verdict().name());
        }
        List<String> current = members.getOrDefault(set.etcd(), List.of());
        Optional<Freshness.Passed> objection = Freshness.against(set, current, unusableKeys);
        if (objection.isEmpty()) {
            return Status.RESTORABLE;
        }
        return switch (objection.get().code()) {
            case MEMBERS_CHANGED -> Status.OTHER_MEMBERS;
            case KEY_UNUSABLE -> Status.KEY_UNUSABLE;
            default -> Status.UNKNOWN_AGE;
        };
    }

    /** By default only the newest of etcd-manager's own, because it retains hundreds. */
    private List<Backup> ofStores(List<BackupStore> stores, boolean listsAll) {
        Map<String, Map<String, Status>> byName = new HashMap<>();
        for (BackupStore store : stores) {
            for (String name : store.backups()) {
                boolean isByHand = name.startsWith(BackupStore.KEPT) || BackupStore.isExport(name);
                if (listsAll || isByHand || store.newest().orElseThrow().equals(name)) {
                    byName.computeIfAbsent(name, key -> new LinkedHashMap<>())
                            .put(store.etcd(), status(store.files().get(name)));
                }
            }
        }
        List<Backup> backups = new ArrayList<>();
        byName.forEach((name, etcds) -> ofS3(name, etcds).ifPresent(backups::add));
        return backups;
    }

    private static Status status(BackupFiles files) {
        if (!files.isComplete()) {
            return Status.INCOMPLETE;
        }
        return files.isArchived() ? Status.ARCHIVED : Status.RESTORABLE;
    }

    private Optional<Backup> ofS3(String name, Map<String, Status> etcds) {
        List<Protection> kept = name.startsWith(BackupStore.KEPT) ? List.of(KEPT) : List.of();
        return BackupStore.time(name)
                .map(at ->
                        new Backup(
                                cluster,
                                name,
                                Kind.S3_BACKUP,
                                at,
                                Duration.ZERO,
                                etcds,
                                kept,
                                Optional.empty()));
    }
}
