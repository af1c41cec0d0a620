package history;

import java.util.List;

/**
 * What is known about a database's key-value store without reading it again.
 *
 * @param applied the Raft index up to which it has the log
 * @param compacted up to this revision, it may have dropped outdated records
 * @param purged up to this revision, it has dropped all of them
 * @param newest its last {@link #TAIL} records, newest first. Empty if they are read on demand
 */
public record StoredKeys(
        long revision, long applied, long compacted, long purged, List<StoredWrite> newest) {
    /** Enough to have a Lease and the master leases, and little enough to read from a snapshot. */
    public static final int TAIL = 200;
}
