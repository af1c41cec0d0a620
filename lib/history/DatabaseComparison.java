package history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Looks for the other copy's last writes in this copy's database. The newest write that both have
 * is the anchor, and this copy has everything up to it. It must show the other's later writes too,
 * unless it has compacted them. That takes a few hundred records of each, whatever their size.
 */
final class DatabaseComparison {
    /** How many records at the other's end are checked one by one. */
    private static final int CHECKED = 32;

    /** How far back a write is searched whose revision is unknown. */
    private static final int SEARCHED = 2000;

    private final Position own;
    private final Position other;
    private final StoredKeys keys;

    /** The entries in this copy's WAL that its database does not have yet. */
    private final List<LoggedEntry> unapplied;

    /** The same for the other copy. */
    private final List<LoggedEntry> pending;

    DatabaseComparison(Position own, Position other) {
        this.own = own;
        this.other = other;
        keys = own.writes().keys().orElseThrow();
        unapplied = own.usableWal(keys.applied());
        pending = other.writes().unapplied();
    }

    CopyOrder result() throws Writes.Unreadable {
        Optional<StoredKeys> theirs = other.writes().keys();
        return theirs.isPresent() ? withDatabase(theirs.get()) : withWalAlone();
    }

    private CopyOrder withWalAlone() throws Writes.Unreadable {
        Optional<Window> window = afterAnchorIn(own.writes().tail());
        if (window.isEmpty() && keys.applied() > other.index()) {
            window = afterAnchorIn(own.writes().upTo(Long.MAX_VALUE, SEARCHED));
        }
        if (window.isEmpty()) {
            boolean lacksAll =
                    keys.revision() <= 1 && !shownWith(Stream.empty()).takeAll(pending).isEmpty();
            return lacksAll ? CopyOrder.LACKS : CopyOrder.CANNOT_TELL;
        }
        return ofMissed(window.get())
                .orElse(window.get().hasObject() ? CopyOrder.CANNOT_TELL : CopyOrder.INCLUDES);
    }

    /**
     * Entries of the other's WAL with a write that this copy does not show.
     *
     * @param revision after which this copy would have those writes
     */
    private record Window(List<LoggedEntry> entries, long revision) {
        boolean hasObject() {
            return entries.stream()
                    .flatMap(entry -> entry.writes().stream())
                    .anyMatch(write -> !write.isHeartbeat());
        }
    }

    /** Empty if none of these records has an anchor in the other's WAL. */
    private Optional<Window> afterAnchorIn(List<StoredWrite> records) {
        Map<Write, Long> indexes = ShownWrites.indexesOf(pending);
        for (StoredWrite anchor : records) {
            long index = indexes.getOrDefault(anchor.write(), 0L);
            if (anchor.isUnique() && index > 0 && index <= own.index()) {
                ShownWrites shown =
                        shownWith(records.stream().filter(it -> it.revision() > anchor.revision()));
                List<LoggedEntry> later = other.writes().wal(index, Long.MAX_VALUE);
                return Optional.of(new Window(shown.takeAll(later), anchor.revision()));
            }
        }
        return Optional.empty();
    }

    private ShownWrites shownWith(Stream<StoredWrite> records) {
        return new ShownWrites(unapplied, records);
    }

    /**
     * Empty if this copy can have had every write of the window. It may have compacted them, and an
     * entry that it has passed can have been a transaction that failed.
     */
    private Optional<CopyOrder> ofMissed(Window window) {
        return window.entries.stream()
                .filter(entry -> keys.compacted() <= window.revision)
                .filter(entry -> entry.hasCertainPut() || entry.index() > own.index())
                .findFirst()
                .map(entry -> WalComparison.ofLacked(own, other, entry));
    }

    private CopyOrder withDatabase(StoredKeys theirs) throws Writes.Unreadable {
        List<StoredWrite> tail = other.writes().tail();
        List<StoredWrite> later = recordsAfter(theirs.revision());
        ShownWrites shown = shownWith(later.stream());
        List<StoredWrite> beyond =
                tail.stream()
                        .filter(it -> it.revision() > keys.revision() && !shown.take(it.write()))
                        .toList();
        // An unapplied entry can delete keys without naming them.
        if (beyond.stream().anyMatch(it -> !it.write().isDeletion() || unapplied.isEmpty())) {
            return CopyOrder.LACKS;
        }
        long last = tail.isEmpty() ? 0 : tail.get(0).revision();
        List<StoredWrite> near = own.writes().upTo(last, CHECKED);
        List<StoredWrite> matches =
                other.writes().records(near.stream().map(StoredWrite::at).toList(), 1);
        if (differs(near, matches, theirs) || lacksAny(tail, near) || recreates(tail, last)) {
            return CopyOrder.LACKS;
        }
        Optional<Window> anchored = afterAnchorIn(later);
        Window window = anchored.orElse(new Window(shown.takeAll(pending), theirs.revision()));
        Optional<CopyOrder> missed = ofMissed(window);
        if (missed.isPresent() || anchored.isPresent() && !window.hasObject()) {
            return missed.orElse(CopyOrder.INCLUDES);
        }
        Optional<StoredWrite> anchor =
                near.stream()
                        .filter(record -> isAnchor(record) && has(matches, record))
                        .findFirst();
        boolean hasWholeWal =
                theirs.applied() >= other.index()
                        || !pending.isEmpty() && pending.get(0).index() == theirs.applied() + 1;
        boolean showsWal = hasWholeWal && !window.hasObject();
        boolean showsEnd = beyond.stream().allMatch(record -> record.write().isHeartbeat());
        if (showsWal && showsEnd && showsAllAfter(anchor, tail, near, theirs)) {
            return CopyOrder.INCLUDES;
        }
        // etcd saves a member's database every 100 ms, so its WAL is only a moment ahead.
        boolean isCovered = showsWal || other.hasOwnDatabase();
        // Events expire within an hour, and leave no record that could be an anchor.
        boolean hasExpired =
                near.stream().noneMatch(DatabaseComparison::isAnchor)
                        && CopyOrder.isWrittenLater(own, other);
        return (anchor.isPresent() || hasExpired) && isCovered && continues(theirs)
                ? CopyOrder.PROBABLY
                : CopyOrder.CANNOT_TELL;
    }

    private static boolean has(List<StoredWrite> records, StoredWrite wanted) {
        return records.stream()
                .anyMatch(each ->
                        each.at().equals(wanted.at()) && each.write().equals(wanted.write()));
    }

    /** Whether one of this copy's records is not the other's, and cannot have been compacted. */
    private boolean differs(List<StoredWrite> near, List<StoredWrite> matches, StoredKeys theirs) {
        for (StoredWrite record : near) {
            boolean isTaken = matches.stream().anyMatch(each -> each.at().equals(record.at()));
            // A put that has outlasted this copy's compaction was not outdated at an earlier one.
            boolean isCurrent = !record.write().isDeletion() && keys.purged() >= theirs.compacted();
            boolean mustBeThere = isTaken || isCurrent || record.revision() > theirs.compacted();
            if (mustBeThere && !has(matches, record)) {
                return true;
            }
        }
        return false;
    }

    /** The same for the other's records. */
    private boolean lacksAny(List<StoredWrite> tail, List<StoredWrite> near) {
        return tail.stream()
                .filter(record -> near.size() < CHECKED || record.isAfter(near.get(CHECKED - 1)))
                .filter(record -> record.revision() > keys.compacted())
                .anyMatch(record -> record.revision() <= keys.revision() && !has(near, record));
    }

    /**
     * Whether a key that existed at the other's end has another creation there. An API server
     * creates its master lease again when it starts, so this shows most restores after a
     * compaction.
     */
    private boolean recreates(List<StoredWrite> tail, long last) throws Writes.Unreadable {
        Map<Long, Long> creations = new HashMap<>();
        tail.forEach(record -> creations.putIfAbsent(record.write().key(), record.createdAt()));
        return own.writes().tail().stream()
                .filter(record -> record.revision() > last && !record.write().isDeletion())
                .filter(record -> record.createdAt() <= last)
                .anyMatch(record ->
                        creations.getOrDefault(record.write().key(), record.createdAt())
                                != record.createdAt());
    }

    /** Those that the other's pending entries can have written. Each adds at most one revision. */
    private List<StoredWrite> recordsAfter(long revision) throws Writes.Unreadable {
        long writes = pending.stream().mapToLong(entry -> entry.writes().size()).sum();
        if (writes == 0 || keys.revision() <= revision) {
            return List.of();
        }
        int count = (int) Math.min(SEARCHED, writes + pending.size());
        return own.writes().upTo(revision + pending.size(), count).stream()
                .filter(record -> record.revision() > revision)
                .toList();
    }

    private static boolean isAnchor(StoredWrite record) {
        return !record.write().isDeletion() && record.write().kind() != Write.Kind.COMPACTION;
    }

    /** Whether the other's database has nothing but heartbeats that this copy does not show. */
    private boolean showsAllAfter(
            Optional<StoredWrite> anchor,
            List<StoredWrite> tail,
            List<StoredWrite> near,
            StoredKeys theirs) {
        List<StoredWrite> later =
                tail.stream().filter(record -> anchor.map(record::isAfter).orElse(true)).toList();
        // A compaction beyond the anchor can have dropped the record of a deletion.
        boolean hidesDeletions = theirs.compacted() > anchor.map(StoredWrite::revision).orElse(1L);
        return later.size() < StoredKeys.TAIL
                && !hidesDeletions
                && later.stream().allMatch(record -> isShown(record, near));
    }

    private boolean isShown(StoredWrite record, List<StoredWrite> near) {
        return record.write().isHeartbeat()
                || record.revision() > keys.revision()
                || has(near, record);
    }

    /** An entry adds at most one revision, and time does not run back. Most restores break that. */
    private boolean continues(StoredKeys theirs) {
        long revisions = keys.revision() - theirs.revision();
        return revisions >= 0
                && revisions <= keys.applied() - theirs.applied()
                && !CopyOrder.isWrittenLater(other, own);
    }
}
