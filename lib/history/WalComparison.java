package history;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks for the other copy's last writes in this copy's WAL. A WAL is never compacted, so it shows
 * every request after the first one that both have.
 */
record WalComparison(Position own, Position other) {

    /** Empty if this WAL does not decide. */
    Optional<CopyOrder> result() throws Writes.Unreadable {
        List<LoggedEntry> wal = own.usableWal(0);
        if (wal.isEmpty()) {
            return Optional.empty();
        }
        Optional<CopyOrder> result = byEntries();
        if (result.isEmpty() && other.writes().keys().isPresent()) {
            result = byRecords(wal);
        }
        boolean isDatabaseAhead = own.writes().applied() > wal.getLast().index();
        return result.filter(order -> order.isYes() || !isDatabaseAhead);
    }

    /** Two logs that share an entry share all earlier ones (Raft, 5.3). */
    private Optional<CopyOrder> byEntries() {
        List<LoggedEntry> theirs = other.writes().wal();
        if (theirs.isEmpty() || theirs.getLast().index() < other.writes().applied()) {
            return Optional.empty();
        }
        for (int n = theirs.size() - 1; n >= 0; n--) {
            LoggedEntry entry = theirs.get(n);
            List<LoggedEntry> ours = own.usableWal(entry.index() - 1);
            boolean isShared =
                    entry.request() != 0
                            && !ours.isEmpty()
                            && ours.get(0).index() == entry.index()
                            && ours.get(0).request() == entry.request();
            if (isShared) {
                return Optional.of(
                        theirs.subList(n + 1, theirs.size()).stream()
                                .filter(later -> !later.writes().isEmpty())
                                .findFirst()
                                .map(lacked -> ofLacked(own, other, lacked))
                                .orElse(CopyOrder.INCLUDES));
            }
        }
        return Optional.empty();
    }

    /** An entry that a later leader has replaced may never have been acknowledged. */
    static CopyOrder ofLacked(Position own, Position other, LoggedEntry first) {
        boolean isReplaced = first.index() > other.commit() && own.index() >= first.index();
        return isReplaced ? CopyOrder.CANNOT_TELL : CopyOrder.LACKS;
    }

    private Optional<CopyOrder> byRecords(List<LoggedEntry> wal) throws Writes.Unreadable {
        Map<Write, Long> indexes = ShownWrites.indexesOf(wal);
        // Outside Kubernetes, a key can be created again later with the same bytes.
        Predicate<Long> isInDatabase = index -> index > 0 && index <= other.writes().applied();
        List<StoredWrite> tail = other.writes().tail();
        List<StoredWrite> shared =
                tail.stream()
                        .filter(StoredWrite::isUnique)
                        .filter(it -> isInDatabase.test(indexes.getOrDefault(it.write(), 0L)))
                        .toList();
        if (shared.isEmpty()) {
            return Optional.empty();
        }
        StoredWrite first = shared.getLast();
        StoredWrite anchor = shared.get(0);
        ShownWrites shown =
                new ShownWrites(own.usableWal(indexes.get(anchor.write()) - 1), Stream.empty());
        // A compaction beyond the anchor can have dropped the record of a deletion.
        boolean isCertain = other.writes().keys().orElseThrow().compacted() <= anchor.revision();
        for (StoredWrite record : tail.subList(0, tail.indexOf(first))) {
            Write write = record.write();
            if (record.isAfter(anchor) ? shown.take(write) : indexes.containsKey(write)) {
                continue;
            }
            if (!write.isDeletion()) {
                return Optional.of(CopyOrder.LACKS);
            }
            // The WAL does not name the keys that a range or an expired lease has deleted.
            isCertain &= !record.isAfter(anchor) || write.isHeartbeat();
        }
        List<LoggedEntry> lacked = shown.takeAll(other.writes().unapplied());
        if (!lacked.isEmpty()) {
            return Optional.of(ofLacked(own, other, lacked.get(0)));
        }
        return isCertain ? Optional.of(CopyOrder.INCLUDES) : Optional.empty();
    }
}
