package image;

import history.LoggedEntry;
import history.Position;
import history.RaftPosition;
import history.Writes;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;

/**
 * What a member's write-ahead log says: who the member is, and how far its log goes.
 *
 * @param member the member's id
 * @param term the newest term that the member knew
 * @param commit up to here the member knew that a quorum has the entries; what is on disk lags
 *     behind
 * @param firstIndex of the files that were read; 0 where the whole log was
 * @param unbrokenAfter no entry after this one is missing, as far as these files tell
 * @param snapshots the entries at which the member could begin, in the order of the log
 * @param entries the last ones in the files that were read
 * @param damage why the log ends here, though it went on; empty where it is whole
 */
public record Log(
        long member,
        long cluster,
        long term,
        long commit,
        long lastTerm,
        long lastIndex,
        long firstIndex,
        long unbrokenAfter,
        List<Long> snapshots,
        List<LoggedEntry> entries,
        String damage) {

    /**
     * Reads the newest segments until one holds an entry: each begins with the member's ids and
     * state.
     *
     * @param segments in their order; not empty
     * @param all whether every segment is read, as etcd does at its start
     */
    public static Log of(List<Content> segments, boolean all) {
        for (int from = all ? 0 : segments.size() - 1; ; from--) {
            Reader reader = new Reader();
            LogRecords records = new LogRecords(reader);
            String damage = "";
            try {
                for (int n = from; n < segments.size(); n++) {
                    records.read(segments.get(n), n == segments.size() - 1);
                }
            } catch (Flaw flaw) {
                if (flaw.kind() != Flaw.Kind.DAMAGED || from == 0 && reader.metadata == null) {
                    throw flaw;
                }
                damage = flaw.getMessage();
            }
            if (from == 0 || reader.last.index() > 0) {
                return reader.log(from == 0 ? 0 : reader.first, damage);
            }
        }
    }

    /** Its last entry. */
    public RaftPosition end() {
        return new RaftPosition(lastTerm, lastIndex);
    }

    /**
     * @param revision the least that the member is known to have
     */
    public Position position(OptionalLong revision) {
        return new Position(end(), commit, revision, Writes.ofWal(entries));
    }

    private static final class Reader implements LogRecords.Listener {
        private final List<RaftPosition> snapshots = new ArrayList<>();
        private final LoggedWrites writes = new LoggedWrites();
        private RaftPosition last = new RaftPosition(0, 0);
        private long first;
        private long unbrokenAfter;
        private byte[] metadata;
        private long term;
        private long commit;

        @Override
        public void record(int type, byte[] data) {
            Message message = new Message(data);
            switch (type) {
                case LogRecords.METADATA -> {
                    if (metadata != null && !Arrays.equals(metadata, data)) {
                        throw Flaw.damaged("two WAL files belong to different members");
                    }
                    metadata = data;
                }
                case LogRecords.ENTRY -> {
                    RaftPosition entry = new RaftPosition(message.number(2), message.number(3));
                    if (first > 0 && entry.index() > last.index() + 1) {
                        unbrokenAfter = entry.index() - 1;
                    }
                    last = entry;
                    writes.add(data);
                    first = first == 0 ? last.index() : first;
                }
                case LogRecords.STATE -> {
                    term = message.number(1);
                    commit = message.number(3);
                }
                case LogRecords.SNAPSHOT ->
                        snapshots.add(new RaftPosition(message.number(2), message.number(1)));
                default -> throw Flaw.unreadable("the WAL has a record of an unknown type");
            }
        }

        Log log(long from, String damage) {
            if (metadata == null) {
                throw Flaw.damaged("the WAL has no member metadata");
            }
            // A snapshot counts once its entry is committed (wal.go, ValidSnapshotEntries).
            snapshots.removeIf(snapshot -> snapshot.index() > commit);
            RaftPosition end = last;
            for (RaftPosition snapshot : snapshots) {
                // A member that received a whole snapshot has no entries from before it, and
                // perhaps none after it. An older one of its own may be written down later.
                if (snapshot.index() > end.index()) {
                    end = snapshot;
                    unbrokenAfter = snapshot.index();
                }
            }
            Message ids = new Message(metadata);
            return new Log(
                    ids.number(1),
                    ids.number(2),
                    term,
                    commit,
                    end.term(),
                    end.index(),
                    from,
                    unbrokenAfter,
                    snapshots.stream().map(RaftPosition::index).toList(),
                    writes.endingAt(end.index()),
                    damage);
        }
    }
}
