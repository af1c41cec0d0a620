package history;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The writes that a copy shows after an anchor. A write can repeat byte for byte, so each one
 * accounts for only one write of another copy.
 */
final class ShownWrites {
    private final Map<Write, Integer> counts = new HashMap<>();

    ShownWrites(List<LoggedEntry> entries, Stream<StoredWrite> records) {
        Stream.concat(
                        entries.stream().flatMap(entry -> entry.writes().stream()),
                        records.map(StoredWrite::write))
                .forEach(write -> counts.merge(write, 1, Integer::sum));
    }

    /** By write, the index of its entry. One that the WAL has twice can be no anchor, and has 0. */
    static Map<Write, Long> indexesOf(List<LoggedEntry> wal) {
        Map<Write, Long> indexes = new HashMap<>();
        for (LoggedEntry entry : wal) {
            entry.writes().forEach(write -> indexes.merge(write, entry.index(), (one, next) -> 0L));
        }
        return indexes;
    }

    /** Returns whether one was left. */
    boolean take(Write write) {
        return counts.merge(write, -1, Integer::sum) >= 0;
    }

    /** Takes the writes of these entries in turn, and returns those for which none was left. */
    List<LoggedEntry> takeAll(List<LoggedEntry> entries) {
        return entries.stream()
                .filter(entry -> !entry.writes().stream().allMatch(this::take))
                .toList();
    }
}
