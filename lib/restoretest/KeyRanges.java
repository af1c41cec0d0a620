package restoretest;

import image.Flaw;
import image.Revisions;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Divides the keys of a database into small ranges. For a request with a limit, etcd counts every
 * key of the range, and loads the values of those that it returns (c34dc7ee0, mvcc/index.go,
 * Revisions). Paging through one range would take quadratic time.
 */
final class KeyRanges implements Consumer<Revisions.Revision> {
    private static final int BYTES_PER_RANGE = 1 << 20;
    private static final int BYTES_PER_RECORD = 200;

    private final SortedSet<String> starts = new TreeSet<>();
    private long bytes;

    private KeyRanges() {}

    /** The keys at which a new range begins. No etcd may have the file open. */
    static SortedSet<String> startsIn(Path database) throws IOException {
        KeyRanges ranges = new KeyRanges();
        try {
            Revisions.read(database, ranges);
        } catch (Flaw damaged) {
            // Any division is correct, and whether the data is usable is for etcd to say.
        }
        return ranges.starts;
    }

    @Override
    public void accept(Revisions.Revision write) {
        bytes += BYTES_PER_RECORD + write.value().length;
        if (bytes > BYTES_PER_RANGE) {
            starts.add(write.key());
            bytes = 0;
        }
    }
}
