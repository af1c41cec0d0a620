package scripts.recovery.state;

/**
 * An entry of the Raft log, as one member has it.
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

    /** A member that has lost its data forgets its vote, so even a term can be used twice. */
    public boolean isFoundAs(LogEntry other) {
        return other.state == State.FOUND
                && other.index == index
                && (term == 0 || other.term == term)
                && (checksum.isEmpty() || other.checksum.equals(checksum));
    }
}
