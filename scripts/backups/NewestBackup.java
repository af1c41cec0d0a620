package scripts.backups;

import data.DatabaseSummary;

import store.BackupFiles;

import tags.Worded;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The newest S3 backup that etcd-manager took of one etcd cluster.
 *
 * @param store the URL of the backup store
 * @param found empty if there is none, or the store was not read
 * @param maxAge the limit that applies to this etcd cluster
 * @param isDue whether etcd-manager should be taking backups. If not, their age is no problem
 */
public record NewestBackup(
        String cluster,
        String etcd,
        String store,
        Status status,
        Optional<Found> found,
        Duration maxAge,
        boolean isDue) {

    public enum Status implements Worded {
        COMPLETE,
        /** A file is missing or empty. */
        INCOMPLETE,
        ARCHIVED,
        /** It failed the check of its contents, or the restore test. */
        DAMAGED,
        MISSING,
        /** The backup store was not read. */
        UNKNOWN,
        /** kops runs this etcd cluster without etcd-manager. */
        UNMANAGED
    }

    /**
     * @param contents empty unless they were read and are intact
     * @param isStarted whether it passed the restore test
     */
    public record Found(
            String name,
            Instant at,
            Duration age,
            BackupFiles files,
            Optional<DatabaseSummary> contents,
            boolean isStarted) {
        Found with(DatabaseSummary read, boolean started) {
            return new Found(name, at, age, files, Optional.of(read), started);
        }
    }

    /** Whether backups are expected, and the store was read. */
    public boolean isChecked() {
        return status != Status.UNKNOWN && status != Status.UNMANAGED;
    }

    /** Whether it looks usable, but its contents are unknown. */
    boolean isUnread() {
        return status == Status.COMPLETE && keys().isEmpty();
    }

    boolean isOld() {
        return isDue && found.filter(backup -> backup.age.compareTo(maxAge) > 0).isPresent();
    }

    boolean isFresh() {
        return status == Status.MISSING ? !isDue : status == Status.COMPLETE && !isOld();
    }

    public Optional<Long> keys() {
        return found.flatMap(Found::contents).map(DatabaseSummary::keys);
    }
}
