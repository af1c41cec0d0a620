package scripts.recovery.state;

/**
 * What a member that does not serve may hold, and the serving quorum lacks. A member that has lost
 * its data joins again by itself, and can then give one with older data a quorum.
 */
public record Lead(Kind kind, String evidence) {

    public enum Kind {
        /** The member knows that a quorum had the entry. */
        COMMITTED,
        /** The entry may have been acknowledged, or the comparison has failed. */
        POSSIBLE,
        /** Its WAL was not read to its end. */
        UNREAD,
        /** The WALs of the quorum do not reach back to the member's last entry. */
        TOO_OLD
    }
}
