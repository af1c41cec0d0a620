package scripts.export;

import history.RecordSource;

import image.Copy;
import image.DatabaseFile;
import image.FilePlace;
import image.Inspected;
import image.Member;

import store.BackupFiles;
import store.BackupStore;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Where a backup is stored.
 *
 * @param location its folder in S3, or its file
 * @param etcd empty for a file, whose data tells it
 */
public record BackupPlace(String location, Optional<String> etcd, Optional<Instant> takenAt) {
    /**
     * A downloaded backup is still in a folder with its name. Otherwise the file's time must do.
     */
    public static BackupPlace of(Path file) throws IOException {
        Optional<Instant> named =
                Optional.ofNullable(file.toAbsolutePath().getParent().getFileName())
                        .flatMap(folder -> BackupStore.time(folder.toString()));
        Instant at = named.orElse(Files.getLastModifiedTime(file).toInstant());
        return new BackupPlace(file.toString(), Optional.empty(), Optional.of(at));
    }

    /** The backup as a copy. Its members tell whether one of the volumes is of the same cluster. */
    Inspected with(
            DatabaseFile contents, RecordSource records, String version, List<FoundCopy> volumes) {
        List<String> members = contents.members().stream().map(Member.Peer::id).sorted().toList();
        String cluster =
                volumes.stream()
                        .filter(copy -> copy.hasAnyOf(members))
                        .map(FoundCopy::cluster)
                        .findFirst()
                        .orElse(String.join(" ", members));
        Member data = Member.ofBackup(cluster, contents, version);
        Copy copy =
                new Copy(
                        "",
                        "",
                        Optional.empty(),
                        takenAt,
                        data,
                        BackupFiles.DATA,
                        contents.position(records).writes(),
                        FilePlace.NONE);
        return new Inspected(location, etcd, Optional.empty(), data, List.of(copy), true, 0);
    }
}
