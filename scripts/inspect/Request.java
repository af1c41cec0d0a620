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

    static boolean isBackup(String name) {
        return BackupStore.time(name).isPresent();
    }

    Optional<String> s3Backup() {
        return set.filter(Request::isBackup);
    }

    boolean isOfFiles() {
        return !files.isEmpty();
    }
}
