package scripts.recovery.state;

import java.util.Locale;
import java.util.Optional;

/**
 * A line of {@code last_entries} or {@code find_entries} in {@code runbooks/on-a-node.sh}.
 *
 * @param term 0 if it is unknown
 * @param checksum empty if it is unknown
 */
public record LogEntry(State state, long index, long term, String checksum) {
    public enum State {
        COMMITTED,
        LOGGED,
        FOUND,
        MISSING
    }

    public static Optional<LogEntry> parse(String line) {
        if (!line.matches("(committed|logged|found|missing)( \\d{1,18}){1,2}( [0-9a-f]{64})?")) {
            return Optional.empty();
        }
        String[] words = line.split(" ");
        return Optional.of(
                new LogEntry(
                        State.valueOf(words[0].toUpperCase(Locale.ROOT)),
                        Long.parseLong(words[1]),
                        words.length > 2 ? Long.parseLong(words[2]) : 0,
                        words.length > 3 ? words[3] : ""));
    }

    /** A member that has lost its data forgets its vote, so even a term can be used twice. */
    public boolean isFoundAs(LogEntry other) {
        return other.state == State.FOUND
                && other.index == index
                && (term == 0 || other.term == term)
                && (checksum.isEmpty() || other.checksum.equals(checksum));
    }
}
