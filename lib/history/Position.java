package history;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * How far a copy of etcd's data goes. Compare two with {@link CopyOrder}.
 *
 * @param end its last entry of the Raft log
 * @param commit up to this index, a quorum is known to have had the entries
 * @param revision the least revision that it has
 * @param included another copy whose writes it is known to have
 */
public record Position(
        RaftPosition end,
        long commit,
        OptionalLong revision,
        Writes writes,
        Files files,
        Optional<Position> included) {

    /** How its database and its WAL belong together. */
    public enum Files {
        INTACT,
        /** Only the entries up to the commit can be used. */
        DAMAGED_WAL,
        /** The database is from elsewhere, so that the WAL can be far ahead of it. */
        ROLLED_FORWARD
    }

    public Position(RaftPosition end, long commit, OptionalLong revision, Writes writes) {
        this(end, commit, revision, writes, Files.INTACT, Optional.empty());
    }

    /** For a copy whose writes were not read. */
    public Position(RaftPosition end, long commit, OptionalLong revision) {
        this(end, commit, revision, Writes.UNREAD);
    }

    /** If only the end of a WAL is known. */
    public static Position ofWal(long term, long index) {
        return new Position(new RaftPosition(term, index), 0, OptionalLong.empty());
    }

    public Position with(Files state) {
        return new Position(end, commit, revision, writes, state, included);
    }

    /** The same WAL, with the database of another reading of its files. */
    public Position withDatabaseOf(Position other) {
        return new Position(end, commit, other.revision, other.writes.withWal(writes.wal()));
    }

    /** It then includes whatever the other one does, even where its own WAL does not reach. */
    public Position including(Position other) {
        return new Position(end, commit, revision, writes, files, Optional.of(other));
    }

    /** Without the entries that a later leader may have replaced. */
    Position committed() {
        return new Position(end, commit, revision, writes.withWal(writes.wal(0, commit)))
                .with(files);
    }

    public long index() {
        return end.index();
    }

    public boolean hasWrites() {
        return writes.isRead();
    }

    /** Whether the member's own database was read, and not only its WAL. */
    public boolean hasOwnDatabase() {
        return writes.keys().isPresent() && files != Files.ROLLED_FORWARD;
    }

    /** Whether its WAL goes on after the revision. */
    public boolean hasLaterEntries() {
        return writes.keys().filter(keys -> keys.applied() < index()).isPresent();
    }

    /** Empty if none of its last writes shows a time. */
    public Optional<Instant> lastWriteAt() {
        return writes.lastWriteAt(lastUsable());
    }

    /** The entries after this index that etcd would apply. */
    List<LoggedEntry> usableWal(long after) {
        return writes.wal(after, lastUsable());
    }

    private long lastUsable() {
        return files == Files.DAMAGED_WAL ? commit : Long.MAX_VALUE;
    }
}
