package history;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** An etcd in memory, for histories that are too long for a real one. */
final class WrittenCopy {
    private final List<StoredWrite> records = new ArrayList<>();
    private final List<LoggedEntry> wal = new ArrayList<>();
    private final Map<String, Long> creations = new HashMap<>();
    private long revision = 1;
    private long compacted;
    private long time = 1_800_000_000L;

    /** The same data, restored from volumes this much later. */
    WrittenCopy restoredAfter(long seconds) {
        WrittenCopy copy = new WrittenCopy();
        copy.records.addAll(records);
        copy.wal.addAll(wal);
        copy.creations.putAll(creations);
        copy.revision = revision;
        copy.compacted = compacted;
        copy.time = time + seconds;
        return copy;
    }

    /** A value that shows its time, a second after the last one. */
    WrittenCopy write(String key) {
        return put(key, "at " + ++time, time);
    }

    WrittenCopy writeUndated(String key, String value) {
        return put(key, value, 0);
    }

    WrittenCopy renewLeases(int count) {
        for (int n = 0; n < count; n++) {
            write("/registry/leases/" + n % 5);
        }
        return this;
    }

    private WrittenCopy put(String key, String value, long shownTime) {
        creations.putIfAbsent(key, revision + 1);
        Write write = Write.put(key, value.getBytes(StandardCharsets.UTF_8));
        return add(write, creations.get(key), shownTime);
    }

    WrittenCopy delete(String key) {
        creations.remove(key);
        return add(Write.deletion(key), 0, 0);
    }

    private WrittenCopy add(Write write, long createdAt, long shownTime) {
        StoredWrite.Revision at = new StoredWrite.Revision(++revision, 0);
        records.add(new StoredWrite(at, createdAt, write, shownTime));
        wal.add(new LoggedEntry(revision, 2, ++time, List.of(write), true, shownTime));
        return this;
    }

    WrittenCopy compact() {
        compacted = revision;
        Map<Long, StoredWrite> latest = new HashMap<>();
        records.forEach(record -> latest.put(record.write().key(), record));
        records.removeIf(it -> it.write().isDeletion() || !latest.get(it.write().key()).equals(it));
        return this;
    }

    Position backup() {
        return withWalOf(0);
    }

    /** With its database, and so many of its last entries. */
    Position withWalOf(int entries) {
        List<StoredWrite> newest = new ArrayList<>(records);
        Collections.reverse(newest);
        RecordSource source =
                (bounds, count) -> {
                    List<StoredWrite> found = new ArrayList<>();
                    for (StoredWrite.Revision bound : bounds) {
                        newest.stream()
                                .filter(record -> record.at().compareTo(bound) <= 0)
                                .limit(count)
                                .forEach(found::add);
                    }
                    return Optional.of(found);
                };
        StoredKeys keys = new StoredKeys(revision, revision, compacted, compacted, List.of());
        Writes writes =
                Writes.ofDatabase(keys, source)
                        .withWal(List.copyOf(wal.subList(wal.size() - entries, wal.size())));
        return new Position(
                new RaftPosition(2, revision), revision, OptionalLong.of(revision), writes);
    }
}
