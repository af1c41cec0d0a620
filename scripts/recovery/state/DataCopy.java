package scripts.recovery.state;

import account.Snapshot;
import account.Trace;
import account.Volume;

import cluster.Facts;

import history.CopyOrder;
import history.Position;

import restore.RolledBackData;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/**
 * A member, a snapshot or an S3 backup, and what was read from it.
 *
 * @param member empty for a backup
 * @param volume that holds it, or from which its snapshot was taken, if that still exists
 * @param position empty if it could not be read
 * @param flaw why it cannot be used, or why its position is only a lower bound; otherwise empty
 */
public record DataCopy(
        Kind kind,
        String member,
        Rebuild.Data data,
        Optional<Volume> volume,
        Identity identity,
        Optional<Position> position,
        String flaw) {
    /** Among copies with the same data, the first kind is preferred. */
    public enum Kind {
        MEMBER,
        /** The snapshot of a member whose node did not launch. */
        ABSENT_MEMBER,
        SNAPSHOT,
        S3_BACKUP,
        /** A member's files from before etcd-manager replaced the etcd cluster. */
        TRASHCAN,
        /** A damaged member's WAL, applied to the database of a backup or snapshot. */
        ROLLED_FORWARD,
        /** A damaged member's database, with as much of its WAL as can be read. */
        MEMBER_DATABASE,
        /** What a damaged member's WAL shows. It cannot be restored by itself. */
        DAMAGED_MEMBER
    }

    public static final String DAMAGED = "Its data is damaged.";

    public static DataCopy unread(
            Kind kind, String member, Rebuild.Data data, Optional<Volume> volume, String why) {
        return new DataCopy(kind, member, data, volume, Identity.UNKNOWN, Optional.empty(), why);
    }

    public static Rebuild.Data dataOf(Snapshot snapshot, Facts facts) {
        String name = snapshot.record().set().orElse(snapshot.id());
        return dataOf(name, snapshot, facts);
    }

    public static Rebuild.Data dataOf(String name, Snapshot snapshot, Facts facts) {
        Instant time = new RolledBackData(facts).timeOf(snapshot);
        return new Rebuild.Data(name, time.toEpochMilli(), snapshot.id());
    }

    public DataCopy as(Kind other) {
        return new DataCopy(other, member, data, volume, identity, position, flaw);
    }

    public DataCopy withFlaw(String why) {
        return new DataCopy(kind, member, data, volume, identity, position, why);
    }

    public DataCopy at(Position other) {
        return new DataCopy(kind, member, data, volume, identity, Optional.of(other), flaw);
    }

    public DataCopy withData(Rebuild.Data other) {
        return new DataCopy(kind, member, other, volume, identity, position, flaw);
    }

    public boolean is(Kind... kinds) {
        return List.of(kinds).contains(kind);
    }

    /** Whether a member's volume holds it now. */
    public boolean isOfMember() {
        return !is(Kind.SNAPSHOT, Kind.S3_BACKUP);
    }

    public boolean isRolledBack() {
        return is(Kind.SNAPSHOT) && volume.filter(RolledBackData::isOn).isPresent();
    }

    public boolean isRead() {
        return position.isPresent() && flaw.isEmpty();
    }

    /** The latest time at which it is known to have been in this cluster. */
    public Instant seenAt() {
        return isOfMember() ? Instant.MAX : Instant.ofEpochMilli(data.at());
    }

    /** The least revision that it has. 0 if it is unknown. */
    public long revision() {
        return position.map(at -> at.revision().orElse(0)).orElse(0L);
    }

    /** Whether it has every write of another copy with the same ids. */
    public CopyOrder orderWith(DataCopy other) {
        return position.isPresent() && other.position.isPresent()
                ? CopyOrder.of(position.get(), other.position.get())
                : CopyOrder.CANNOT_TELL;
    }

    public boolean includes(DataCopy other) {
        return equals(other) && position.isPresent() || orderWith(other).isYes();
    }

    public boolean lacksWritesOf(DataCopy other) {
        return orderWith(other) == CopyOrder.LACKS;
    }

    /** If the writes of one are unread, an election would go by the Raft logs. */
    public boolean isPreferredTo(DataCopy other) {
        return compares(
                other,
                (own, its) ->
                        own.hasWrites() && its.hasWrites()
                                ? CopyOrder.isPreferred(own, its)
                                : own.end().isAfter(its.end()));
    }

    /** Whether each is known to have writes that the other lacks. */
    public boolean hasOtherHistoryThan(DataCopy other) {
        return lacksWritesOf(other) && other.lacksWritesOf(this);
    }

    /** For two readings of one member's files, which have the same log. */
    public boolean reaches(DataCopy earlier) {
        return compares(earlier, (own, its) -> !its.end().isAfter(own.end()));
    }

    /** Empty if its data does not show it. */
    public Optional<Instant> lastWriteAt() {
        return position.flatMap(Position::lastWriteAt);
    }

    /**
     * Whether its member may have written to another volume at this time. A volume can be
     * snapshotted long after its last write.
     */
    public boolean mayBeIdleAt(Instant time) {
        return lastWriteAt()
                .map(time::isAfter)
                .orElse(volume.map(Trace::of).filter(Trace::isRetired).isPresent());
    }

    /** False if a time is unknown, or both are within seconds. */
    public boolean isWrittenAfter(DataCopy other) {
        return compares(other, CopyOrder::isWrittenLater);
    }

    /** False if either position is unknown. */
    private boolean compares(DataCopy other, BiPredicate<Position, Position> claim) {
        return position.isPresent()
                && other.position.isPresent()
                && claim.test(position.get(), other.position.get());
    }

    /** An export's time is that of a file, and does not show that its cluster was up then. */
    public boolean isBackupByManager() {
        return is(Kind.S3_BACKUP) && !BackupStore.isExport(data.name());
    }

    /** For a backup that was read. Only later versions store the Raft term in the database. */
    public boolean isBeforeEtcd35() {
        return position.filter(at -> at.end().term() == 0).isPresent();
    }

    public Rebuild.Origin origin() {
        return switch (kind) {
            case SNAPSHOT, ABSENT_MEMBER -> Rebuild.Origin.SNAPSHOT_SET;
            case S3_BACKUP -> Rebuild.Origin.S3_BACKUP;
            case MEMBER, TRASHCAN, ROLLED_FORWARD, MEMBER_DATABASE, DAMAGED_MEMBER ->
                    Rebuild.Origin.MEMBER_FILES;
        };
    }

    public ProblemCode codeIfNewer() {
        return is(Kind.S3_BACKUP) ? ProblemCode.BACKUP_NEWER : ProblemCode.NEWEST_SET;
    }

    /** Selects exactly this copy after --to. */
    public String name() {
        return is(Kind.SNAPSHOT, Kind.ABSENT_MEMBER) ? data.location() : data.name();
    }

    public String description() {
        return switch (kind) {
            case MEMBER -> "member " + member;
            case ABSENT_MEMBER -> "snapshot of the absent member " + member;
            case SNAPSHOT ->
                    "snapshot of "
                            + member
                            + (data.name().equals(name()) ? ", " : " in ")
                            + data.name();
            case S3_BACKUP -> "S3 backup " + data.name();
            case TRASHCAN -> "old data of " + member;
            case ROLLED_FORWARD -> "backup plus the WAL of " + member;
            case MEMBER_DATABASE -> "database of the damaged member " + member;
            case DAMAGED_MEMBER -> "damaged member " + member;
        };
    }

    /** Whether its WAL was read to the end. */
    public boolean showsItsLastWrite() {
        return !hasDamagedWal()
                && position.filter(at -> at.files() != Position.Files.DAMAGED_WAL).isPresent();
    }

    /** Whether it was saved from a WAL that could not be read to its end. */
    public boolean hasDamagedWal() {
        return data.salvage() != null && !data.salvage().isWhole();
    }
}
