package scripts.recovery.copies;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Content;
import cluster.EtcdCluster;

import history.CopyOrder;
import history.Position;

import restore.RolledBackData;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;

import store.BackupStore;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The only reasons for which a copy leaves the list.
 *
 * <p>1. It is the kept data, or the kept data is restored from it.
 *
 * <p>2. It was read, and the kept data includes it, or includes a later snapshot of the same member
 * from another history.
 *
 * <p>3. It is older than a periodic S3 backup that was read, or than an intact snapshot of the same
 * member. That newer copy is audited instead. A member or snapshot whose WAL was read to its end
 * counts as older if its last write is before the backup's. An export or a 0-kept- backup cannot
 * replace a copy in this way, because its time does not show that a quorum had no later writes.
 * Neither can a backup of etcd 3.4 with exactly a survivor's data, because that member may have
 * made it alone.
 *
 * <p>4. It was taken from the kept data, which has been serving ever since. A healthy cluster
 * therefore needs no download. If no API server runs on a quorum, and a member got its volume or
 * data directory in the last week, that holds only for copies from before its last write. A backup
 * or snapshot that a serving member includes is left to the audit of that member.
 *
 * <p>5. The operator has given it up, by confirming a plan or by restoring other data that has
 * served since. If it was read and has the same ids, our tags must show that. For example, a volume
 * that somebody created from last week's snapshot gives up nothing until a node serves from it. The
 * same holds for a volume that we restored, unless the operator gave --discard-survivors. A
 * snapshot that the recovery takes of a volume is given up with that volume.
 *
 * <p>Proofs 3 and 4 go by time, so they do not apply to a copy in which later writes were found. No
 * proof removes one of the {@link Signs} that other checks add.
 */
final class Proofs {
    /** A backup is named once it is streamed (etcd-manager v3.0.20260707, pkg/backup/vfs.go). */
    private static final Duration BACKUP_TAKES = Duration.ofMinutes(5);

    private final String etcd;
    private final Observation now;
    private final Kept kept;
    private final Knowledge known;
    private final Histories histories;
    private final List<Item> trashcans;

    Proofs(Inventory inventory, Kept kept, Knowledge known) {
        this.etcd = inventory.etcd();
        this.now = inventory.now();
        this.kept = kept;
        this.known = known;
        histories = new Histories(etcd, now.etcd(etcd).quorum(), known.readings());
        trashcans = inventory.trashcans();
    }

    /** For a copy of which nothing is known but its listing. */
    boolean includes(Item unread) {
        return kept.names().contains(unread.name())
                || isEmptyVolume(unread.name())
                || isOlderThanIncluded(unread)
                || isOfAuditedCopy(unread)
                || hasServedSince(unread)
                || isGivenUp(unread);
    }

    /** A reading that shows later writes outranks whatever the listing suggests. */
    boolean includes(Item item, DataCopy reading) {
        if (kept.source().equals(Optional.of(reading))) {
            return !reading.hasDamagedWal();
        }
        if (isKeptMember(reading)
                || hasNoLaterEntry(reading)
                || isInItsVolume(item, reading)
                || isInServingMember(reading)
                || isOfGivenUpVolume(item, reading)) {
            return true;
        }
        if (!isOfKeptHistory(reading)) {
            return histories.isReplacedOnPurpose(reading) && !isLaterThanReadTrashcan(item);
        }
        if (isAhead(reading) || isUndecided(reading)) {
            return histories.isGivenUp(reading)
                    || isBeforeLaterSnapshot(reading)
                    || !isAhead(reading) && isOlderThanIncluded(item);
        }
        if (!reading.isRead()) {
            // The snapshot of an absent member stands for its volume, and not the other way round.
            return reading.is(DataCopy.Kind.ABSENT_MEMBER) ? hasServedSince(item) : includes(item);
        }
        // The fsck before a remount can cut a WAL.
        boolean mayHaveLostWrites = kept.names().stream().anyMatch(this::hasFailed);
        return isOlderThanIncluded(item) || hasServedSince(item) && !mayHaveLostWrites;
    }

    /** Whether it is known to have writes that the kept data lacks. */
    boolean isAhead(DataCopy copy) {
        if (kept.source().isEmpty() || copy.position().isEmpty()) {
            return false;
        }
        DataCopy source = kept.source().get();
        if (!isOfKeptHistory(copy)) {
            return true;
        }
        if (isComparable(copy)) {
            return source.isRead() && source.lacksWritesOf(copy);
        }
        return kept.is(Kept.Basis.COPY)
                && copy.is(DataCopy.Kind.S3_BACKUP)
                && source.revision() > 0
                && copy.revision() > source.revision();
    }

    /** Whether both were read, and their contents do not show if the kept data has its writes. */
    boolean isUndecided(DataCopy copy) {
        return copy.isRead()
                && isComparable(copy)
                && kept.source()
                        .filter(DataCopy::isRead)
                        .filter(source -> source.orderWith(copy) == CopyOrder.CANNOT_TELL)
                        .isPresent();
    }

    private boolean isComparable(DataCopy copy) {
        return keptMembers().allMatch(DataCopy::isRead)
                || kept.is(Kept.Basis.COPY) && !copy.isRead();
    }

    boolean isOfKeptHistory(DataCopy copy) {
        return kept.source().map(source -> histories.mayBeOfOneHistory(source, copy)).orElse(true);
    }

    /**
     * Whether its member has gone on in the kept history, as a later snapshot shows. That one
     * stands for the member's earlier snapshots, whether or not they happen to be read.
     */
    private boolean isBeforeLaterSnapshot(DataCopy copy) {
        return copy.is(DataCopy.Kind.SNAPSHOT)
                && known.readings().stream()
                        .filter(later -> later.is(DataCopy.Kind.SNAPSHOT) && later.isRead())
                        .filter(later -> later.member().equals(copy.member()))
                        .filter(later -> later.seenAt().isAfter(copy.seenAt()))
                        .filter(later -> !copy.includes(later) && !copy.isWrittenAfter(later))
                        .anyMatch(this::hasNoLaterEntry);
    }

    /** A trashcan cannot have replaced a history that began after its move. */
    private boolean isLaterThanReadTrashcan(Item item) {
        return trashcans.stream()
                .filter(trashcan -> !known.of(trashcan.name()).isEmpty())
                .anyMatch(trashcan -> item.time().isAfter(trashcan.time()));
    }

    private Stream<DataCopy> keptMembers() {
        return known.readings().stream().filter(this::isKeptMember);
    }

    private boolean isKeptMember(DataCopy copy) {
        return copy.is(DataCopy.Kind.MEMBER) && kept.names().contains(copy.name());
    }

    private boolean hasNoLaterEntry(DataCopy copy) {
        boolean hasNoEntry = copy.position().filter(at -> at.index() == 0).isPresent();
        if (hasNoEntry && copy.is(DataCopy.Kind.SNAPSHOT)) {
            return true;
        }
        Stream<DataCopy> keptCopies = Stream.concat(kept.source().stream(), keptMembers());
        return isOfKeptHistory(copy) && keptCopies.anyMatch(own -> own.includes(copy));
    }

    /** Whether the volume of this snapshot was read too, and has as much. */
    private boolean isInItsVolume(Item item, DataCopy reading) {
        return item.is(Item.Type.SNAPSHOT)
                && known.of(item.volume()).stream()
                        .filter(volume -> volume.identity().matches(reading.identity()))
                        .anyMatch(volume -> volume.includes(reading));
    }

    /**
     * Our snapshot of a volume is given up with that volume, unless only the snapshot shows that it
     * is ahead.
     */
    private boolean isOfGivenUpVolume(Item item, DataCopy reading) {
        return item.is(Item.Type.SNAPSHOT)
                && isTakenByRecovery(item)
                && now.record().confirmation().risks().stream()
                        .filter(key -> key.endsWith(" " + item.volume()))
                        .anyMatch(
                                key -> !key.startsWith(ListedCopy.UNREAD_KEY) || !isAhead(reading));
    }

    /**
     * A quorum that is about to be replaced still takes backups. Its members are audited instead.
     */
    private boolean isInServingMember(DataCopy stored) {
        return !stored.isOfMember()
                && now.disks(etcd, disk -> disk.serves(etcd)).stream()
                        .flatMap(disk -> known.of(disk.volumeId()).stream())
                        .anyMatch(member ->
                                member.isRead()
                                        && member.identity().matches(stored.identity())
                                        && member.includes(stored));
    }

    private boolean isEmptyVolume(String id) {
        return now.facts().isBlank(id) || isEmptyOnNode(id);
    }

    private boolean isEmptyOnNode(String id) {
        return now.mounted(etcd, id).filter(disk -> disk.is(MemberDisk.Kind.EMPTY)).isPresent();
    }

    private boolean isOlderThanIncluded(Item item) {
        return known.readings().stream()
                .filter(later -> !later.isOfMember())
                .filter(later -> isOfKeptHistory(later) || histories.isReplaced(later))
                .filter(later -> !isKnownToLack(later, item))
                .anyMatch(later ->
                        later.seenAt().isAfter(item.time()) && hasWritesOfItsTime(later, item)
                                || followsLastWriteOf(item, later));
    }

    /**
     * A volume, and its snapshots, can be much younger than its last write. A damaged WAL hides
     * that write.
     */
    private boolean followsLastWriteOf(Item item, DataCopy backup) {
        List<DataCopy> readings = known.of(item.name());
        return !readings.isEmpty()
                && isOfQuorum(backup)
                && readings.stream()
                        .allMatch(reading ->
                                reading.showsItsLastWrite()
                                        && histories.mayBeOfOneHistory(backup, reading)
                                        && backup.isWrittenAfter(reading));
    }

    private boolean isOfQuorum(DataCopy backup) {
        return backup.isRead()
                && BackupStore.isPeriodic(backup.name())
                && histories.showsQuorum(backup);
    }

    /** A time proves nothing against a reading. Two databases of one history can be compared. */
    private boolean isKnownToLack(DataCopy later, Item item) {
        return known.of(item.name()).stream()
                .filter(reading -> reading.identity().matches(later.identity()))
                .filter(reading -> !later.includes(reading))
                .anyMatch(reading ->
                        later.lacksWritesOf(reading)
                                || reading.position().filter(Position::hasOwnDatabase).isPresent());
    }

    /**
     * One member can lag behind the others, and the quorum of a backup cannot. A new volume or a
     * copied snapshot can have data that is much older than itself.
     */
    private boolean hasWritesOfItsTime(DataCopy later, Item item) {
        if (later.is(DataCopy.Kind.S3_BACKUP)) {
            return standsFor(later, item);
        }
        Snapshot snapshot = now.facts().snapshots().get(later.name());
        if (SnapshotRecord.hidesItsAge(snapshot)) {
            return false;
        }
        if (snapshot.source().equals(item.volume()) && later.isRead()) {
            return later.data().salvage() == null && !isOfFailedVolume(item);
        }
        boolean isNewVolume =
                later.volume().filter(each -> each.createdAt().isAfter(item.time())).isPresent();
        // If no snapshot can be read, a restore of volumes goes by their times alone.
        boolean isComparable =
                later.isRead()
                        ? later.member().equals(item.member())
                        : known.of(item.name()).stream().noneMatch(DataCopy::isRead);
        return kept.source().equals(Optional.of(later))
                && isComparable
                && !isNewVolume
                && !later.mayBeIdleAt(item.time())
                && later.seenAt().minus(Content.ONE_SET).isAfter(item.time());
    }

    private boolean standsFor(DataCopy backup, Item item) {
        boolean isInTurn = item.is(Item.Type.S3_BACKUP) && !BackupStore.isExport(item.name());
        Instant begun = backup.seenAt().minus(isInTurn ? Duration.ZERO : BACKUP_TAKES);
        return isOfQuorum(backup) && begun.isAfter(item.time());
    }

    /** Whether a volume and its snapshot have the same writes, so that one stands for both. */
    private boolean isOfAuditedCopy(Item item) {
        if (item.is(Item.Type.VOLUME)) {
            return known.readings().stream()
                    .filter(copy -> copy.is(DataCopy.Kind.ABSENT_MEMBER))
                    .filter(copy -> !copy.name().equals(item.name()))
                    .anyMatch(copy -> copy.member().equals(item.member()));
        }
        if (!item.is(Item.Type.SNAPSHOT)) {
            return item.is(Item.Type.DELETED_SNAPSHOT) && wasRead(item.volume());
        }
        Snapshot snapshot = now.facts().snapshots().get(item.name());
        boolean isLatestOfFailed = snapshotOfFailed(item.volume()).equals(Optional.of(snapshot));
        return isLatestOfFailed || isSafetyCopy(item) || wasRead(item.volume());
    }

    /** Whether it was taken during this recovery, of a volume that has kept its files since. */
    private boolean isSafetyCopy(Item snapshot) {
        boolean hadData =
                now.record().of(etcd).walEnds().containsKey(snapshot.member())
                        || now.record().of(etcd).floor().stream()
                                .anyMatch(group -> group.containsKey(snapshot.volume()));
        boolean wasWiped = hadData && isEmptyOnNode(snapshot.volume());
        return isTakenByRecovery(snapshot) && !wasWiped;
    }

    /** Of a volume that still exists, and has not failed. */
    private boolean isTakenByRecovery(Item snapshot) {
        Instant begun = now.record().startedAt().truncatedTo(ChronoUnit.SECONDS);
        return now.record().isOpen()
                && !snapshot.time().isBefore(begun)
                && now.facts().volume(snapshot.volume()).isPresent()
                && !isOfFailedVolume(snapshot);
    }

    /** A rejoin of an earlier release has emptied a volume only after the comparison. */
    private boolean wasRead(String volume) {
        return known.hasWholeWalOf(volume)
                || now.mounted(etcd, volume)
                        .filter(disk -> disk.is(MemberDisk.Kind.EMPTY))
                        .filter(disk -> isSetAsideByRejoin(disk.member()))
                        .isPresent();
    }

    private boolean isSetAsideByRejoin(String member) {
        return now.record()
                .of(etcd)
                .begun()
                .filter(begun -> begun.rejoins() && begun.discarded().contains(member))
                .isPresent();
    }

    boolean hasFailed(String volume) {
        return now.record().of(etcd).volumeRepair(volume).isPresent();
    }

    private boolean isOfFailedVolume(Item item) {
        return item.is(Item.Type.SNAPSHOT)
                && now.record().of(etcd).isOfFailedVolume(now.facts().snapshots().get(item.name()));
    }

    /** The latest one that this recovery has taken of a failed volume. */
    Optional<Snapshot> snapshotOfFailed(String volume) {
        return now.record().of(etcd).volumeRepair(volume).flatMap(it -> it.snapshot(now.facts()));
    }

    /** Whether neither a node nor its snapshot has shown the last writes of a failed volume. */
    boolean isFailedAndUnread(Item volume) {
        boolean isSnapshotRead =
                snapshotOfFailed(volume.name()).stream()
                        .flatMap(snapshot -> known.of(snapshot.id()).stream())
                        .anyMatch(copy -> copy.position().filter(at -> at.index() > 0).isPresent());
        boolean isCompared = kept.source().isPresent() || kept.is(Kept.Basis.NOTHING);
        return isCompared && !wasRead(volume.name()) && !isSnapshotRead;
    }

    /**
     * A quorum that keeps its own data has every write since that data began to serve, and whoever
     * restored it has given up the earlier ones. A second volume of a member is not such a restore.
     */
    private boolean hasServedSince(Item item) {
        if (item.is(Item.Type.VOLUME) && hasTwin(item)) {
            return wasNeverAttached(item);
        }
        if (kept.is(Kept.Basis.MEMBERS) && now.hasNewServingMember(etcd)) {
            // It commits, but no API server runs on it. Only its last write shows that one has.
            return kept.source()
                    .flatMap(DataCopy::lastWriteAt)
                    .filter(item.time()::isBefore)
                    .isPresent();
        }
        return kept.is(Kept.Basis.SERVING)
                || kept.is(Kept.Basis.MEMBERS)
                        && now.etcd(etcd).members().stream().noneMatch(this::keepsOnlySpare);
    }

    private boolean keepsOnlySpare(EtcdCluster.Member member) {
        List<Volume> volumes =
                member.claims().stream()
                        .map(EtcdCluster.Claim::volume)
                        .filter(volume -> kept.names().contains(volume.id()))
                        .toList();
        return !volumes.isEmpty() && volumes.stream().allMatch(this::mayBeSpare);
    }

    /** The listings can show that it has served, without a reading. */
    private boolean mayBeSpare(Volume volume) {
        Optional<Instant> newestBackup = now.store(etcd).flatMap(BackupStore::newestAt);
        return histories.mayBeSpare(volume)
                && newestBackup.filter(volume::isAttachedSince).isEmpty()
                && !now.facts().wasOnNode(volume);
    }

    private Stream<Volume> keptVolumes() {
        return kept.names().stream().flatMap(name -> now.facts().volume(name).stream());
    }

    private boolean hasTwin(Item volume) {
        return now.etcd(etcd).claimsOfMembers().stream()
                .filter(claim -> claim.volume().id().equals(volume.name()))
                .anyMatch(now.etcd(etcd)::hasSeveral);
    }

    /** Whether the member's node has held the kept volume since before this one was created. */
    private boolean wasNeverAttached(Item twin) {
        Volume spare = now.facts().volume(twin.name()).orElseThrow();
        return spare.isFree()
                && keptVolumes()
                        .filter(volume -> volume.zone().equals(spare.zone()))
                        .anyMatch(volume -> volume.isAttachedSince(spare.createdAt()));
    }

    /**
     * By a plan that somebody has confirmed, in this recovery or in another command. A trashcan is
     * given up too, unless it is found to be from a reset.
     */
    private boolean isGivenUp(Item item) {
        if (item.isDeleted()) {
            boolean isDated = item.time().isBefore(Instant.MAX);
            return kept.is(Kept.Basis.NOTHING)
                    || isDated && (kept.is(Kept.Basis.BEGUN) || isBeforeRecoveryPoint(item));
        }
        if (kept.is(Kept.Basis.BEGUN)
                || isBeforeRecoveryPoint(item)
                || isNoLaterThanRestored(item)) {
            return true;
        }
        boolean isUnread = known.of(item.name()).isEmpty();
        return isUnread && (wasDiscardedEarlier(item) || isSetAsideByRejoin(item.member()));
    }

    /** If the kept data was not read, only its time can be compared. */
    private boolean isBeforeRecoveryPoint(Item item) {
        return kept.source().isEmpty() && kept.recoveryPoint().isPresent() && !kept.discards(item);
    }

    /** The confirmed snapshots have become the kept volume, because none could be read. */
    private boolean isNoLaterThanRestored(Item item) {
        return keptVolumes().anyMatch(volume -> !volume.snapshot().isEmpty())
                && now.record()
                        .of(etcd)
                        .restored()
                        .filter(point -> point.survivors().isEmpty())
                        .map(point -> Instant.ofEpochMilli(point.at()).plus(Content.ONE_SET))
                        .filter(item.time()::isBefore)
                        .isPresent();
    }

    /** By a restore, a rollback or etcd-manager. */
    private boolean wasDiscardedEarlier(Item item) {
        Optional<Volume> volume = now.facts().volume(item.volume());
        return switch (item.type()) {
            case VOLUME -> volume.map(Trace::of).filter(Trace::isRetired).isPresent();
            case SNAPSHOT -> volume.filter(RolledBackData::isOn).isPresent();
            case TRASHCAN -> !kept.discards(item);
            case S3_BACKUP, DELETED_VOLUME, DELETED_SNAPSHOT -> false;
        };
    }
}
