package scripts.recovery.audit;

import scripts.recovery.state.DataCopy;

import java.time.Instant;

/**
 * One copy in the {@link Inventory}, as its listing shows it.
 *
 * @param name as {@link DataCopy#name} has it
 * @param member empty if nothing names one
 * @param volume that holds it, or from which its snapshot was taken; otherwise empty
 * @param time after which it has no writes
 */
public record Item(Type type, String name, String member, String volume, Instant time) {
    /** Where it is listed. */
    public enum Type {
        VOLUME,
        SNAPSHOT,
        S3_BACKUP,
        TRASHCAN,
        /** A volume or snapshot in the Recycle Bin. */
        DELETED
    }

    public boolean is(Type wanted) {
        return type == wanted;
    }

    /** Whether both are S3 backups, or snapshots of one volume. */
    boolean isInSeriesWith(Item other) {
        boolean isPeriodic = is(Type.SNAPSHOT) || is(Type.S3_BACKUP);
        return isPeriodic && other.is(type) && volume.equals(other.volume);
    }
}
