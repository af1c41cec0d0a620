package image;

import history.LoggedEntry;
import history.Write;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;

/** Collects the last unbroken entries of a WAL, without names and values. */
final class LoggedWrites {
    /** About 20 MB of memory. A large cluster writes fewer between two S3 backups. */
    private static final int MOST_ENTRIES = 200_000;

    /**
     * @param isCapped whether the alarm NOSPACE is known to be active after it
     */
    private record Taken(LoggedEntry entry, boolean isCapped) {}

    private final Deque<Taken> taken = new ArrayDeque<>();

    void add(byte[] record) {
        Message fields = new Message(record);
        long index = fields.number(3);
        // A new leader can overwrite the end of the log.
        while (!taken.isEmpty() && taken.getLast().entry.index() >= index) {
            taken.removeLast();
        }
        if (!taken.isEmpty() && taken.getLast().entry.index() < index - 1) {
            taken.clear();
        }
        try {
            byte[] request = fields.number(1) == 0 ? fields.bytes(4) : new byte[0];
            add(WalEntry.parse(record), request.length == 0 ? 0 : Write.checksum(request));
        } catch (Flaw unknownRequest) {
            taken.clear();
        }
        if (taken.size() > MOST_ENTRIES) {
            taken.removeFirst();
        }
    }

    /** Under NOSPACE, etcd logs a put and then rejects it (3.5.35, applierV3Capped). */
    private void add(WalEntry entry, long request) {
        boolean isCapped = entry.quotaAlarm().orElse(!taken.isEmpty() && taken.getLast().isCapped);
        List<Write> writes = new ArrayList<>();
        long time = 0;
        for (WalEntry.Write asked : entry.writes()) {
            Optional<byte[]> value = asked.value();
            Write write =
                    value.isEmpty()
                            ? Write.deletion(asked.key())
                            : Write.put(asked.key(), value.get());
            writes.add(write);
            time = Math.max(time, value.map(bytes -> WriteTime.seconds(write, bytes)).orElse(0L));
        }
        if (isCapped && !writes.stream().allMatch(Write::isDeletion)) {
            writes.clear();
        }
        LoggedEntry logged =
                new LoggedEntry(
                        entry.index(),
                        entry.term(),
                        request,
                        List.copyOf(writes),
                        entry.isConditional(),
                        time);
        taken.add(new Taken(logged, isCapped));
    }

    /** None if the log goes on without them, as after a database from the leader. */
    List<LoggedEntry> endingAt(long index) {
        boolean isCurrent = !taken.isEmpty() && taken.getLast().entry.index() == index;
        return isCurrent ? taken.stream().map(Taken::entry).toList() : List.of();
    }
}
