package recovery;

import nodes.EtcdData;

import java.util.ArrayList;
import java.util.List;

/** What else a cluster of the model writes, besides one numbered key in each hour. */
enum Load {
    /** Nothing, so that one WAL file has the whole history. */
    QUIET,

    /** Two WAL files in each hour, a Lease, and an object that the next compaction drops. */
    BUSY,

    /** The same without Leases, so that no copy shows when it was written. */
    BUSY_UNDATED;

    /** All writes up to the end of this hour. The last of all is a numbered key. */
    List<String> writes(int hours) {
        if (this == QUIET) {
            return Combination.keys(hours);
        }
        List<String> writes = new ArrayList<>();
        for (int hour = 1; hour <= hours; hour++) {
            writes.add(EtcdData.rotation(2 * hour));
            writes.add(EtcdData.rotation(2 * hour + 1));
            if (this == BUSY) {
                writes.add(EtcdData.lease(ModelOutage.timeOf(hour)));
            }
            writes.add(Combination.keys(hour).getLast());
            if (hour < Combination.ALL) {
                writes.add(EtcdData.shortLived(hour));
            }
        }
        return writes;
    }

    boolean isBackground(String key) {
        return writes(Combination.ALL).contains(key)
                && !Combination.keys(Combination.ALL).contains(key);
    }
}
