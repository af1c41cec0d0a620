package history;

import history.StoredWrite.Revision;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The writes of one copy: those in its database, and then those in its WAL. Either part may be
 * missing. Records are read when a comparison first needs them, and only once.
 *
 * <p>Only checksums of keys and values are kept. Leases, master leases and compact_rev_key are
 * <i>heartbeats</i>, whose loss costs nothing. Snapshots are read on demand, with at most 600 more
 * blocks each.
 */
public final class Writes {
    public static final Writes UNREAD = ofWal(List.of());

    /** A record could not be read. */
    static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1L;
    }

    private record Query(List<Revision> bounds, int count) {}

    /** What copies with the same database share. */
    private record Database(
            StoredKeys keys, RecordSource source, Map<Query, Optional<List<StoredWrite>>> read) {}

    private final Optional<Database> database;
    private final List<LoggedEntry> wal;
    private final Map<Writes, CopyOrder> answers = new IdentityHashMap<>();

    private Writes(Optional<Database> database, List<LoggedEntry> wal) {
        this.database = database;
        this.wal = wal;
    }

    /**
     * @param entries without a gap, oldest first
     */
    public static Writes ofWal(List<LoggedEntry> entries) {
        return new Writes(Optional.empty(), entries);
    }

    public static Writes ofDatabase(StoredKeys keys, RecordSource source) {
        return new Writes(Optional.of(new Database(keys, source, new HashMap<>())), List.of());
    }

    public Writes withWal(List<LoggedEntry> entries) {
        return new Writes(database, entries);
    }

    public Writes readFrom(RecordSource source) {
        return new Writes(
                database.map(own -> new Database(own.keys, source, new HashMap<>(own.read))), wal);
    }

    public Optional<StoredKeys> keys() {
        return database.map(Database::keys);
    }

    public List<LoggedEntry> wal() {
        return wal;
    }

    boolean isRead() {
        return database.isPresent() || !wal.isEmpty();
    }

    /** The entries after the first index, up to the second. */
    List<LoggedEntry> wal(long after, long until) {
        long before = wal.isEmpty() ? 0 : wal.get(0).index() - 1;
        int from = (int) Math.max(0, Math.min(wal.size(), after - before));
        return wal.subList(from, (int) Math.max(from, Math.min(wal.size(), until - before)));
    }

    /** The entries that its database does not have. */
    List<LoggedEntry> unapplied() {
        return wal(applied(), Long.MAX_VALUE);
    }

    /** 0 without a database. */
    long applied() {
        return keys().map(StoredKeys::applied).orElse(0L);
    }

    /** The last records of its database, newest first. */
    List<StoredWrite> tail() throws Unreadable {
        return upTo(Long.MAX_VALUE, StoredKeys.TAIL);
    }

    /** So many records at or below this revision, newest first. */
    List<StoredWrite> upTo(long revision, int count) throws Unreadable {
        return records(List.of(Revision.endOf(revision)), count);
    }

    List<StoredWrite> records(List<Revision> bounds, int count) throws Unreadable {
        Database own = database.orElseThrow();
        List<StoredWrite> newest = own.keys.newest();
        boolean isAll = !newest.isEmpty() && newest.size() < StoredKeys.TAIL;
        List<StoredWrite> found = new ArrayList<>();
        for (Revision bound : bounds) {
            newest.stream()
                    .filter(record -> record.at().compareTo(bound) <= 0)
                    .limit(count)
                    .forEach(found::add);
        }
        if (isAll || own.keys.revision() <= 1 || found.size() == bounds.size() * count) {
            return found;
        }
        return own.read
                .computeIfAbsent(new Query(bounds, count), any -> own.source.read(bounds, count))
                .orElseThrow(Unreadable::new);
    }

    CopyOrder answerFor(Writes other, Supplier<CopyOrder> comparison) {
        if (!answers.containsKey(other)) {
            answers.put(other, comparison.get());
        }
        return answers.get(other);
    }

    /**
     * The time of the newest Lease, or of a later object, among the last writes. Only the newest
     * Lease counts, because each has the time of another machine's clock.
     *
     * @param until the last entry that counts
     */
    Optional<Instant> lastWriteAt(long until) {
        record Dated(Write write, long time) {}
        List<Dated> last = new ArrayList<>();
        List<LoggedEntry> later = wal(0, until);
        boolean isDatabaseAhead = later.isEmpty() || later.getLast().index() < applied();
        for (int n = later.size() - 1;
                !isDatabaseAhead && n >= 0 && last.size() < StoredKeys.TAIL;
                n--) {
            LoggedEntry entry = later.get(n);
            entry.writes().forEach(write -> last.add(new Dated(write, entry.time())));
        }
        try {
            if (database.isPresent() && last.size() < StoredKeys.TAIL) {
                tail().forEach(record -> last.add(new Dated(record.write(), record.time())));
            }
        } catch (Unreadable unknown) {
            return Optional.empty();
        }
        // Without a Lease, an object's time can be from long before the undated writes after it.
        boolean hasLease = last.stream().anyMatch(it -> it.time > 0 && it.write.isHeartbeat());
        boolean endsUndated =
                last.stream()
                        .filter(each -> !each.write.isHeartbeat() && !each.write.isDeletion())
                        .limit(1)
                        .anyMatch(each -> each.time == 0);
        last.removeIf(each -> each.time == 0 || !hasLease && endsUndated);
        return Stream.concat(
                        last.stream().filter(each -> each.write.isHeartbeat()).limit(1),
                        last.stream().filter(each -> !each.write.isHeartbeat()))
                .map(each -> Instant.ofEpochSecond(each.time))
                .max(Instant::compareTo);
    }
}
