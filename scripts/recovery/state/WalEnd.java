package scripts.recovery.state;

import image.Log;

/**
 * The last entry of a member's WAL when it was read. The record stores it.
 *
 * @param term 0 if it is unknown
 */
public record WalEnd(long term, long index) {
    public static WalEnd of(Position position) {
        return new WalEnd(position.term(), position.index());
    }

    public boolean isEndOf(Log wal) {
        return wal.lastIndex() == index && (term == 0 || wal.lastTerm() == term);
    }
}
