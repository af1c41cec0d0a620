package scripts.inspect;

import store.BackupStore;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The data that the command line names. Exactly one of the first three is given.
 *
 * @param set a snapshot set or an S3 backup
 * @param budget how many blocks of each snapshot may be fetched
 */
public record Request(
        List<String> snapshots,
        Optional<String> set,
        List<Path> files,
        boolean isDeep,
        int budget) {

    public static boolean isBackup(String name) {
        return BackupStore.time(name).isPresent();
    }

    public Optional<String> s3Backup() {
        return set.filter(Request::isBackup);
    }

    /** The files that are backups, and not volume images. */
    public List<Path> backupFiles() {
        return files.stream().filter(ImageFiles::isBackup).toList();
    }

    public boolean isOfFiles() {
        return !files.isEmpty();
    }
}
