package scripts.recovery.copies;

import account.Snapshot;
import account.SnapshotRecord;

import restore.RolledBackData;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import store.BackupStore;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Reads the snapshots and S3 backups of the inventory that are most likely the best. How many does
 * not depend on the number of old ones. The audit asks for any other that may have later writes.
 *
 * @param until later ones are left out
 */
record StoredCopies(RebuildSources sources, Observation now, String etcd, Instant until) {
    /** The latest snapshots of a damaged volume can have damage that only a full read finds. */
    private static final int SNAPSHOTS_OF_DAMAGED = 3;

    private static final int MOST_SNAPSHOTS = 10;
    private static final int MOST_BACKUPS = 3;

    private CopyReader reader() {
        return new CopyReader(sources, now, etcd);
    }

    /** The newest readable S3 backups, and the same among each member's snapshots. */
    List<DataCopy> restorable() throws Halt {
        List<DataCopy> copies = newest(List.of());
        copies.removeIf(CopyReader::isTorn);
        return copies;
    }

    /** The same, and for each member a later snapshot whose WAL may be worth rolling forward. */
    List<DataCopy> newest(List<MemberDisk> survivors) throws Halt {
        List<DataCopy> copies = new ArrayList<>(backups(!survivors.isEmpty()));
        // A survivor usually has all that its snapshots have, so they must not hide other ones.
        List<MemberDisk> live = new ArrayList<>(survivors);
        live.removeAll(now.placement(etcd).leftOut());
        live.removeIf(any -> !MemberDisk.areOfOneCluster(now.disks(etcd)));
        List<String> volumes = live.stream().map(MemberDisk::volumeId).toList();
        for (MemberDisk disk : now.disks(etcd)) {
            List<Snapshot> snapshots = new ArrayList<>(snapshotsOf(disk));
            snapshots.removeIf(each -> volumes.contains(each.source()));
            copies.addAll(newestOf(disk, snapshots));
        }
        return copies;
    }

    private List<DataCopy> newestOf(MemberDisk disk, List<Snapshot> snapshots) {
        List<DataCopy> copies = new ArrayList<>();
        int wanted = disk.is(MemberDisk.Kind.DAMAGED) ? SNAPSHOTS_OF_DAMAGED : 1;
        for (Snapshot snapshot : snapshots) {
            // A later snapshot of a failed volume can lack what an fsck has removed.
            boolean isWanted =
                    wanted > 0
                            || now.record().of(etcd).isOfFailedVolume(snapshot)
                            || mayHaveLaterWrites(snapshot, copies);
            // One snapshot of a rolled-back volume is compared, but it must not hide earlier ones.
            boolean isRepeated =
                    new RolledBackData(now.facts()).isIn(snapshot)
                            && copies.stream().anyMatch(it -> it.isRolledBack() && it.isRead());
            if (!isWanted || isRepeated) {
                continue;
            }
            DataCopy copy = reader().snapshot(disk.member(), snapshot);
            if (isWorthRanking(copy, snapshot, copies)) {
                copies.add(copy);
            }
            if (sources.readings().failures().containsKey(snapshot.id())) {
                break; // Each attempt takes a while.
            }
            wanted -= copy.isRead() && !copy.isRolledBack() ? 1 : 0;
        }
        return copies;
    }

    /** For an earlier snapshot of another volume of the same member. */
    private boolean mayHaveLaterWrites(Snapshot snapshot, List<DataCopy> later) {
        String volume = snapshot.source();
        return later.stream()
                .filter(DataCopy::isRead)
                .allMatch(copy ->
                        !volume.equals(now.facts().snapshots().get(copy.name()).source())
                                && copy.mayBeIdleAt(snapshot.startAt()));
    }

    private static boolean isWorthRanking(DataCopy copy, Snapshot snapshot, List<DataCopy> later) {
        if (CopyReader.isDamaged(copy)) {
            return CopyReader.isTorn(copy) && later.stream().noneMatch(it -> it.includes(copy));
        }
        return copy.position().isPresent() || !SnapshotRecord.isMaybeEmpty(snapshot);
    }

    /** The newest completed one of the member's present volume. */
    Optional<DataCopy> ofOwnVolume(MemberDisk disk) {
        return snapshotsOf(disk).stream()
                .filter(each -> each.isCompleted() && each.volume().equals(disk.volumeId()))
                .findFirst()
                .map(snapshot -> reader().snapshot(disk.member(), snapshot));
    }

    /** Newest first, including pending ones. */
    List<Snapshot> snapshotsOf(MemberDisk disk) {
        List<Snapshot> all = snapshots(item -> item.member().equals(disk.member()));
        long rolledBack = all.stream().filter(new RolledBackData(now.facts())::isIn).count();
        return all.stream().limit(MOST_SNAPSHOTS + rolledBack).toList();
    }

    /** Those that are ready to be restored, or will be. Newest first. */
    List<Snapshot> snapshots(Predicate<Item> wanted) {
        Inventory inventory = new Inventory(etcd, now);
        return inventory.snapshots().stream()
                .filter(item -> wanted.test(item) && !item.time().isAfter(until))
                .map(inventory::snapshot)
                .filter(each -> each.state().equals("pending") || isAvailable(each))
                .toList();
    }

    private static boolean isAvailable(Snapshot snapshot) {
        return snapshot.isCompleted()
                && !snapshot.isArchived()
                && !SnapshotRecord.isMarked(snapshot)
                && !SnapshotRecord.hidesItsAge(snapshot);
    }

    /** Newest first. */
    List<Rebuild.Data> backups() {
        return new Inventory(etcd, now)
                .backups().stream()
                        .filter(backup -> !Instant.ofEpochMilli(backup.at()).isAfter(until))
                        .toList();
    }

    /** The newest that etcd-manager took, and the exports and kept copies from after it. */
    private List<DataCopy> backups(boolean hasSurvivor) throws Halt {
        List<Rebuild.Data> periodic = new ArrayList<>(backups());
        periodic.removeIf(backup -> !BackupStore.isPeriodic(backup.name()));
        if (hasSurvivor && now.serves(etcd) && !periodic.isEmpty()) {
            dropRepeats(periodic);
        }
        List<DataCopy> copies = read(periodic, hasSurvivor, read -> hasNewest(read, hasSurvivor));
        long readUntil =
                copies.stream()
                        .filter(DataCopy::isRead)
                        .mapToLong(copy -> copy.data().at())
                        .min()
                        .orElse(0);
        List<Rebuild.Data> others = new ArrayList<>(backups());
        others.removeIf(backup -> BackupStore.isPeriodic(backup.name()) || backup.at() < readUntil);
        copies.addAll(read(others, hasSurvivor, read -> false));
        return copies;
    }

    /**
     * Leaves only the newest of the backups that an idle quorum has taken of the same data. It can
     * be idle for days, so their end is found by bisection.
     */
    private void dropRepeats(List<Rebuild.Data> periodic) throws Halt {
        DataCopy newest = reader().backup(periodic.getFirst());
        // Their revisions can differ, because expired master leases are deleted.
        int same = 0;
        int other =
                (int) periodic.stream().filter(backup -> isAfterLastWrite(backup, newest)).count();
        while (other - same > 1) {
            int middle = (same + other) / 2;
            if (reader().backup(periodic.get(middle)).lastWriteAt().equals(newest.lastWriteAt())) {
                same = middle;
            } else {
                other = middle;
            }
        }
        periodic.subList(1, same + 1).clear();
    }

    private static boolean isAfterLastWrite(Rebuild.Data backup, DataCopy copy) {
        return copy.lastWriteAt().filter(Instant.ofEpochMilli(backup.at())::isAfter).isPresent();
    }

    /**
     * The last ones can all be of stale data: of a quorum that no API server has written to, or
     * before etcd 3.5 of a lone survivor.
     */
    private boolean hasNewest(List<DataCopy> backups, boolean hasSurvivor) {
        List<DataCopy> intact = backups.stream().filter(DataCopy::isRead).toList();
        boolean mayBeOfLoneMember =
                hasSurvivor
                        && now.etcd(etcd).quorum() > 1
                        && intact.stream().anyMatch(DataCopy::isBeforeEtcd35);
        boolean mayBeStale =
                mayBeOfLoneMember
                        || hasSurvivor
                                && now.serves(etcd)
                                && intact.stream().anyMatch(this::endsBeforeEarlierBackup);
        return intact.stream().map(DataCopy::revision).distinct().count() > (mayBeStale ? 1 : 0);
    }

    private boolean endsBeforeEarlierBackup(DataCopy backup) {
        return backups().stream()
                .anyMatch(other ->
                        other.at() < backup.data().at() && isAfterLastWrite(other, backup));
    }

    private List<DataCopy> read(
            List<Rebuild.Data> backups, boolean hasSurvivor, Predicate<List<DataCopy>> isEnough)
            throws Halt {
        List<DataCopy> copies = new ArrayList<>();
        for (Rebuild.Data backup : backups) {
            try {
                copies.add(reader().backup(backup));
            } catch (Halt failed) {
                // --to names the survivor of one etcd cluster only, and events are not worth an
                // outage.
                if (!hasSurvivor || !Observation.isExpendable(etcd)) {
                    throw failed;
                }
                copies.add(CopyReader.unreadBackup(backup, failed.getMessage()));
                break;
            }
            if (isEnough.test(copies) || countOf(copies) >= MOST_BACKUPS) {
                break;
            }
        }
        return copies;
    }

    /** etcd-manager backs up the same data for as long as nothing writes to it. */
    private long countOf(List<DataCopy> backups) {
        Predicate<DataCopy> mayRepeat =
                backup ->
                        backup.isRead()
                                && BackupStore.isPeriodic(backup.name())
                                && !Observation.isExpendable(etcd);
        return backups.stream().filter(mayRepeat).map(DataCopy::revision).distinct().count()
                + backups.stream().filter(mayRepeat.negate()).count();
    }
}
