package store;

import cluster.CommandWords;

import report.Problem;

import software.amazon.awssdk.services.s3.model.S3Object;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The two files of an S3 backup, as a listing shows them (etcd-manager v3.0.20260707,
 * pkg/backup/vfs.go).
 *
 * @param url of the backup's folder
 * @param bytes the size of the compressed database; 0 if it is missing
 * @param archived the files that S3 does not serve until they are restored from Glacier
 */
public record BackupFiles(String url, long bytes, boolean isComplete, List<String> archived) {
    /** The compressed etcd snapshot. */
    public static final String DATA = "etcd.backup.gz";

    /** etcd-manager lists a backup once this file exists, so it is written last. */
    public static final String META = "_etcd_backup.meta";

    /**
     * @param folder the backup's key below the store
     */
    static BackupFiles of(String store, String folder, Map<String, S3Object> listing) {
        S3Object data = listing.get(folder + "/" + DATA);
        S3Object meta = listing.get(folder + "/" + META);
        long bytes = data == null ? 0 : data.size();
        boolean hasMeta = meta != null && meta.size() > 0;
        List<String> archived =
                Stream.of(DATA, META)
                        .filter(file -> listing.containsKey(folder + "/" + file))
                        .filter(file -> StoreReader.isArchived(listing.get(folder + "/" + file)))
                        .toList();
        return new BackupFiles(store + "/" + folder, bytes, bytes > 0 && hasMeta, archived);
    }

    public boolean isArchived() {
        return !archived.isEmpty();
    }

    /** Says how to get the archived files back. */
    public Problem archivedProblem(Problem.Severity severity) {
        List<String> commands = new ArrayList<>();
        for (String file : archived) {
            StoreReader.Place place = StoreReader.Place.of(url + "/" + file);
            commands.add(
                    "aws s3api restore-object --bucket %s --key %s --restore-request Days=7"
                            .formatted(place.bucket(), CommandWords.quoted(place.key())));
        }
        return new Problem(
                ProblemCode.BACKUP_IN_ARCHIVE.word(),
                severity,
                url,
                "The backup is in Glacier, so etcd-manager cannot restore it. Getting it back takes"
                        + " 3 to 12 hours.",
                String.join(" && ", commands));
    }
}
