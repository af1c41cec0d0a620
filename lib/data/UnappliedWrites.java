package data;

import history.Write;

import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.WalEntry;

import java.io.IOException;
import java.nio.file.Path;
import java.util.NavigableSet;
import java.util.TreeSet;

/** Counts the write requests that a {@link KeyDigest} lacks, because only the WAL has them. */
public final class UnappliedWrites {
    private final NavigableSet<Long> indexes = new TreeSet<>();

    private UnappliedWrites() {}

    /**
     * Heartbeats do not count.
     *
     * @param folder of a {@link JoinedData} with entries, whose WAL begins after its database
     */
    public static long in(Path folder) throws IOException {
        UnappliedWrites writes = new UnappliedWrites();
        LogRecords records = new LogRecords(writes::take);
        for (Path segment : CopiedWal.segmentsIn(folder)) {
            try (ImageFile file = new ImageFile(segment)) {
                records.read(new Image(file), true);
            }
        }
        return writes.indexes.size();
    }

    private void take(int type, byte[] data) {
        if (type == LogRecords.ENTRY) {
            WalEntry entry = WalEntry.parse(data);
            indexes.tailSet(entry.index()).clear(); // A new leader can overwrite the end.
            if (entry.writes().stream()
                    .anyMatch(write -> Write.Kind.of(write.key()) == Write.Kind.OBJECT)) {
                indexes.add(entry.index());
            }
        }
    }
}
