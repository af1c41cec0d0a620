package scripts.recovery.state;

import image.KeyCopy;
import image.Revisions.Revision;

import java.util.List;

/**
 * The keys of a serving member, without their values.
 *
 * @param writes the last write to each key, oldest first
 */
public record ListedKeys(List<Revision> writes, long revision) {

    /** 0 if the key is not listed. */
    public long versionOf(String key) {
        return writes.stream()
                .filter(write -> write.key().equals(key))
                .mapToLong(Revision::version)
                .sum();
    }

    public KeyCopy toCopy() {
        KeyCopy copy = new KeyCopy();
        writes.forEach(copy);
        return copy.endingAt(revision);
    }
}
