package history;

import java.util.List;
import java.util.Optional;

/** Reads a few records of one database, which may be far away. */
public interface RecordSource {
    RecordSource NONE = (bounds, count) -> Optional.empty();

    /**
     * For each bound in turn, so many records at or below it, newest first. Empty if they cannot be
     * read.
     */
    Optional<List<StoredWrite>> read(List<StoredWrite.Revision> bounds, int count);
}
