package history;

import java.util.Comparator;

/**
 * A record of a database's key-value store.
 *
 * @param createdAt the revision that created the key; 0 for a deletion
 * @param time the one that the value shows, in seconds since 1970; otherwise 0
 */
public record StoredWrite(Revision at, long createdAt, Write write, long time) {
    /**
     * @param sub counts the writes of one transaction
     */
    public record Revision(long main, long sub) implements Comparable<Revision> {
        private static final Comparator<Revision> ORDER =
                Comparator.comparingLong(Revision::main).thenComparingLong(Revision::sub);

        /** After every write of this transaction. */
        public static Revision endOf(long main) {
            return new Revision(main, Long.MAX_VALUE);
        }

        @Override
        public int compareTo(Revision other) {
            return ORDER.compare(this, other);
        }
    }

    long revision() {
        return at.main();
    }

    boolean isAfter(StoredWrite other) {
        return at.compareTo(other.at) > 0;
    }

    /**
     * Whether two histories cannot both have made this write. A new object has a new UID, and a
     * Lease has the time in microseconds. Other writes can repeat byte for byte.
     */
    boolean isUnique() {
        boolean createsObject = !write.isHeartbeat() && createdAt == revision();
        return !write.isDeletion() && (createsObject || write.kind() == Write.Kind.LEASE);
    }
}
