package data;

import com.google.protobuf.ByteString;

import history.RaftPosition;

import image.DatabaseFile;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Member;
import image.Message;
import image.Revisions;
import image.WalEntry;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Proves that a WAL continues a database. etcd does not check this, and serves wrong data
 * otherwise. Ids and terms are not enough, because a restore of volumes reuses both. So the
 * database's newest writes must be those of the WAL at that index.
 */
final class CommonHistory {
    private static final int COMPARED_WRITES = 20;

    private record Put(String key, ByteString value) {}

    private final long applied;
    private final Map<String, Long> revisions = new HashMap<>();
    private final Deque<Put> newest = new ArrayDeque<>();
    private final Map<Put, Long> indexInWal = new HashMap<>();

    /** The latest entry whose write the database would have to show, and does not. */
    private long unapplied;

    /** Under the alarm NOSPACE, etcd logs a put and then rejects it (3.5.35, applierV3Capped). */
    private boolean rejectsPuts;

    /** How many entries of term 1 the WAL begins with. */
    private long restoreEntries;

    /** Whether the WAL begins with a restore, so that it has none of the restored writes. */
    private boolean beginsWithRestore;

    private CommonHistory(long applied) {
        this.applied = applied;
    }

    /** Enough for the member's own database. Throws a {@link Flaw} with the reason. */
    static void checkIdentity(CopiedWal wal, DatabaseFile database) {
        List<String> ids = database.members().stream().map(Member.Peer::id).toList();
        if (ids.isEmpty() || wal.memberId().filter(id -> !ids.contains(id)).isPresent()) {
            throw Flaw.damaged("the database does not list the WAL's member");
        }
        long term = wal.commit() < database.applied() ? 0 : wal.termAt(database.applied());
        RaftPosition applied = new RaftPosition(database.term(), database.applied());
        if (!applied.isSameAs(new RaftPosition(term, database.applied()))) {
            throw Flaw.damaged("the WAL has another Raft term at entry " + database.applied());
        }
    }

    /** What a database from elsewhere needs in addition. Throws a {@link Flaw} with the reason. */
    static void prove(Path member, CopiedWal wal, Path database, DatabaseFile contents)
            throws IOException {
        if (wal.gap().isPresent()) {
            throw Flaw.damaged(wal.gap().get());
        }
        CommonHistory history = new CommonHistory(contents.applied());
        Revisions.read(database, history::takeRevision);
        for (Path segment : CopiedWal.segmentsIn(member)) {
            try (ImageFile file = new ImageFile(segment)) {
                new LogRecords(history::takeRecord).read(new Image(file), true);
            } catch (Flaw damaged) {
                // Each segment can be read by itself, and only the writes that are found count.
            }
        }
        history.compare();
    }

    private void takeRevision(Revisions.Revision revision) {
        if (revision.isDeletion()) {
            revisions.remove(revision.key());
            return;
        }
        revisions.put(revision.key(), revision.number());
        newest.add(new Put(revision.key(), ByteString.copyFrom(revision.value())));
        if (newest.size() > COMPARED_WRITES) {
            newest.removeFirst();
        }
    }

    private void takeRecord(int type, byte[] data) {
        if (type == LogRecords.SNAPSHOT) {
            // A restore adds each member with an entry of term 1, and then takes a Raft snapshot.
            Message snapshot = new Message(data);
            beginsWithRestore |= snapshot.number(1) == restoreEntries && restoreEntries > 0;
        }
        if (type != LogRecords.ENTRY) {
            return;
        }
        WalEntry entry = WalEntry.parse(data);
        if (entry.index() > applied) {
            return;
        }
        // A new leader can overwrite the end of the log.
        indexInWal.values().removeIf(index -> index >= entry.index());
        unapplied = Math.min(unapplied, entry.index() - 1);
        restoreEntries += entry.term() == 1 && entry.index() == restoreEntries + 1 ? 1 : 0;
        rejectsPuts = entry.quotaAlarm().orElse(rejectsPuts);
        if (rejectsPuts && entry.writes().stream().anyMatch(write -> write.value().isPresent())) {
            return;
        }
        for (WalEntry.Write write : entry.writes()) {
            Optional<Put> put =
                    write.value().map(value -> new Put(write.key(), ByteString.copyFrom(value)));
            put.filter(newest::contains).ifPresent(found -> indexInWal.put(found, entry.index()));
            if (write.changes(revisions)) {
                unapplied = entry.index();
            }
        }
    }

    /**
     * The oldest of the compared writes can be from before the WAL begins, and after a restore all
     * of them. The ids of a restored cluster are new, so they then show that the database is from
     * after it.
     */
    private void compare() {
        List<Put> reached = newest.stream().dropWhile(put -> !indexInWal.containsKey(put)).toList();
        boolean mustBeReached = !newest.isEmpty() && !beginsWithRestore;
        if (reached.isEmpty() && mustBeReached || !indexInWal.keySet().containsAll(reached)) {
            throw Flaw.damaged("the WAL lacks the database's newest writes");
        }
        if (unapplied > indexInWal.getOrDefault(newest.peekLast(), 0L)) {
            throw Flaw.damaged("the database lacks the WAL's write at entry " + unapplied);
        }
    }
}
