package scripts.recovery.copies;

import scripts.recovery.state.DataCopy;

import store.BackupStore;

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
        /** In the Recycle Bin, like the next. */
        DELETED_VOLUME,
        DELETED_SNAPSHOT
    }

    public boolean is(Type wanted) {
        return type == wanted;
    }

    boolean isDeleted() {
        return is(Type.DELETED_VOLUME) || is(Type.DELETED_SNAPSHOT);
    }

    /** Whether both are snapshots of one volume, or backups that etcd-manager took in turn. */
    boolean isInSeriesWith(Item other) {
        if (is(Type.S3_BACKUP)) {
            return isPeriodicBackup() && other.isPeriodicBackup();
        }
        boolean areSnapshots =
                is(Type.SNAPSHOT) && (other.is(Type.SNAPSHOT) || other.is(Type.DELETED_SNAPSHOT));
        return areSnapshots && volume.equals(other.volume);
    }

    boolean isPeriodicBackup() {
        return is(Type.S3_BACKUP) && BackupStore.isPeriodic(name);
    }
}
