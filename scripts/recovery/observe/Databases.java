package scripts.recovery.observe;

import aws.AwsFailure;
import aws.Connection;

import cluster.ProblemCode;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;

import etcd.PrivateFolder;

import image.Copy;
import image.DatabaseFile;
import image.Flaw;
import image.Inspected;
import image.SnapshotReader;

import report.Console;

import scripts.export.Backup;
import scripts.export.CopiedWal;
import scripts.proof.MemberFiles;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;

import store.BackupStores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies backups and snapshot contents to this machine, once per run, and verifies them. They
 * contain every Secret, so they are deleted when the process ends.
 */
public final class Databases implements AutoCloseable {

    private interface Copying {
        LocalCopy into(Path folder) throws IOException;
    }

    private final Connection connection;
    private final Console console;
    private final Once<LocalCopy> copies = new Once<>();
    private Optional<PrivateFolder> folder = Optional.empty();

    public Databases(Connection connection, Console console) {
        this.connection = connection;
        this.console = console;
    }

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt {
        return once(url, into -> download(url, into));
    }

    LocalCopy member(Inspected snapshot) throws Halt {
        return once(snapshot.resource(), into -> extract(snapshot, into));
    }

    /** A new private folder. */
    public Path newFolder() throws IOException {
        if (folder.isEmpty()) {
            folder = Optional.of(PrivateFolder.in(PrivateFolder.parent(console.env())));
        }
        return Files.createTempDirectory(folder.get().path(), "copy").toAbsolutePath();
    }

    /** Announces a read that can take long. */
    Path folderFor(String location) throws IOException {
        console.err().println("Reading " + location);
        return newFolder();
    }

    private LocalCopy once(String location, Copying copying) throws Halt {
        return copies.get(
                location,
                () -> {
                    try {
                        return copying.into(folderFor(location));
                    } catch (Flaw damaged) {
                        throw new Halt(
                                ProblemCode.CHECK_FAILED,
                                location + " is not restorable: " + damaged.getMessage() + ".");
                    } catch (AwsFailure unreadable) {
                        throw new Halt(ProblemCode.CHECK_FAILED, unreadable.getMessage() + ".");
                    } catch (IOException | UncheckedIOException e) {
                        throw cannotCopy(location, e);
                    }
                });
    }

    static Halt cannotCopy(String location, Exception cause) {
        return new Halt(
                ProblemCode.CHECK_FAILED,
                "Cannot copy %s: %s. Set TMPDIR to a folder with more space."
                        .formatted(location, cause.getMessage()));
    }

    private LocalCopy download(String url, Path into) throws IOException {
        for (String name : List.of(Backup.META, Backup.DATA)) {
            BackupStores.download(connection, url + "/" + name, into.resolve(name));
        }
        Path database = into.resolve("db");
        try {
            Backup.unpack(into.resolve(Backup.DATA), database);
            return new LocalCopy(
                    into.resolve(Backup.DATA),
                    version(into.resolve(Backup.META)),
                    Files.size(database),
                    DatabaseFile.of(database));
        } finally {
            Files.deleteIfExists(database);
        }
    }

    private static String version(Path meta) throws IOException {
        try {
            return new ObjectMapper().readTree(meta.toFile()).path("etcdVersion").asText();
        } catch (JsonProcessingException malformed) {
            throw Flaw.damaged(Backup.META + " is not valid JSON");
        }
    }

    /** The WAL is marked as committed to its end, as it would be in a restored quorum. */
    private LocalCopy extract(Inspected snapshot, Path into) throws IOException {
        Copy copy =
                snapshot.copies().stream()
                        .filter(each -> each.token().equals(snapshot.data().token()))
                        .filter(each -> !each.isTrashed())
                        .findFirst()
                        .orElseThrow(() -> Flaw.damaged("it has no data directory"));
        MemberFiles.extract(
                (of, reading) -> SnapshotReader.open(connection, of.resource(), console, reading),
                snapshot,
                copy,
                into);
        DatabaseFile contents = DatabaseFile.of(MemberFiles.database(into));
        CopiedWal wal = new CopiedWal(into, copy.applied());
        if (wal.last() < copy.data().lastIndex()) {
            throw Flaw.damaged("its WAL is damaged after entry " + wal.last());
        }
        wal.commitInto(into, wal.last());
        return new LocalCopy(into, snapshot.data().version(), size(into), contents);
    }

    static long size(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    @Override
    public void close() {
        try {
            if (folder.isPresent()) {
                folder.get().close();
            }
        } catch (IOException left) {
            console.err().println("WARNING: " + left.getMessage());
        }
    }
}
