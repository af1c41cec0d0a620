package scripts.recovery.observe;

import aws.AwsFailure;
import aws.Connection;

import data.JoinedData;
import data.MemberFiles;
import data.OpenedBackup;
import data.Workplace;

import etcd.PrivateFolder;

import image.Copy;
import image.Flaw;
import image.Inspected;
import image.PackedDatabase;
import image.SnapshotReader;

import output.Console;

import scripts.recovery.copies.Readings;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.UnusableCopy;

import store.BackupFiles;
import store.BackupStores;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Copies backups and snapshot contents to this machine, once per run, and verifies them. They
 * contain every Secret, so they are deleted when the process ends.
 */
public final class Databases implements AutoCloseable {

    private interface Copying<T> {
        T into(Path folder) throws IOException;
    }

    interface Query<T> {
        T on(Path database) throws IOException;
    }

    private final Connection connection;
    private final Console console;
    private final Once<LocalCopy> copies = new Once<>();
    private final Map<Optional<Path>, Once<Readings.Salvaged>> salvagedByBase = new HashMap<>();
    private Optional<PrivateFolder> folder = Optional.empty();

    /** The latest backup stays unpacked, because a WAL may be applied to it next. */
    private Optional<OpenedBackup> unpacked = Optional.empty();

    public Databases(Connection connection, Console console) {
        PrivateFolder.sweep(PrivateFolder.parent(console.env()));
        this.connection = connection;
        this.console = console;
    }

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt, UnusableCopy {
        return copies.get(url, copying(url, into -> download(url, into)));
    }

    /** Only for the progress. If the listing fails, the download says why. */
    private long sizeOf(String url) {
        try {
            return BackupStores.size(connection, url);
        } catch (AwsFailure unknown) {
            return 0;
        }
    }

    /** Shares no copy with this one. */
    Databases scratch() {
        return new Databases(connection, console);
    }

    LocalCopy member(Inspected snapshot) throws Halt, UnusableCopy {
        String id = snapshot.resource();
        return copies.get(id, copying(id, into -> extract(snapshot, into)));
    }

    Readings.Salvaged salvage(Inspected snapshot, Optional<LocalCopy> base)
            throws Halt, UnusableCopy {
        Optional<Path> database = base.map(LocalCopy::path);
        String id = snapshot.resource();
        Copying<Readings.Salvaged> join =
                into -> {
                    MemberFiles.extractAll(images(into), snapshot, activeCopy(snapshot), into);
                    return Salvaging.join(into, snapshot.data().version(), database, newFolder());
                };
        return salvagedByBase
                .computeIfAbsent(database, any -> new Once<>())
                .get(id, copying(id, join));
    }

    /** A new private folder. */
    public Path newFolder() throws IOException {
        if (folder.isEmpty()) {
            folder = Optional.of(PrivateFolder.in(PrivateFolder.parent(console.env())));
        }
        return Files.createTempDirectory(folder.get().path(), "copy").toAbsolutePath();
    }

    /** Announces a read that can take long. */
    void announce(String location) {
        console.err().println("Reading " + location);
    }

    private <T> Once.Reading<T> copying(String location, Copying<T> copying) {
        return () -> {
            try {
                announce(location);
                return copying.into(newFolder());
            } catch (Flaw damaged) {
                throw new UnusableCopy(
                        location + " is not restorable: " + damaged.getMessage() + ".", damaged);
            } catch (AwsFailure failure) {
                if (ReadFailures.isFinal(failure)) {
                    throw new UnusableCopy(failure.getMessage() + ".");
                }
                throw ReadFailures.ofAws(failure);
            } catch (IOException | UncheckedIOException e) {
                throw ReadFailures.ofThisMachine(location, e);
            }
        };
    }

    static <T> T read(LocalCopy copy, Query<T> query) throws Halt, UnusableCopy {
        try {
            return Files.isDirectory(copy.path())
                    ? query.on(MemberFiles.database(copy.path()))
                    : readPacked(copy.path(), query);
        } catch (Flaw damaged) {
            throw new UnusableCopy(damaged.getMessage() + ".");
        } catch (IOException | UncheckedIOException e) {
            throw ReadFailures.ofThisMachine(copy.path().toString(), e);
        }
    }

    private static <T> T readPacked(Path copy, Query<T> query) throws IOException {
        Path database = Path.of(copy + ".db");
        try {
            PackedDatabase.unpack(copy, database);
            return query.on(database);
        } finally {
            Files.deleteIfExists(database);
        }
    }

    static void delete(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        }
    }

    private LocalCopy download(String url, Path into) throws IOException {
        if (unpacked.isPresent()) {
            Files.delete(unpacked.get().database());
            unpacked = Optional.empty();
        }
        String version = OpenedBackup.recordedVersion(connection, url, into).text();
        Download shown =
                new Download("S3", into.resolve(BackupFiles.DATA), sizeOf(url), console::progress);
        try (shown) {
            OpenedBackup opened = OpenedBackup.download(connection, url, into);
            LocalCopy copy =
                    new LocalCopy(
                            opened.packed(),
                            version,
                            Files.size(opened.database()),
                            opened.verify());
            unpacked = Optional.of(opened);
            return copy;
        } finally {
            if (unpacked.isEmpty()) {
                Files.deleteIfExists(MemberFiles.database(into));
            }
        }
    }

    /** Where its database is read fastest. */
    Path sourceOf(LocalCopy copy) {
        boolean isUnpacked =
                unpacked.filter(backup -> backup.packed().equals(copy.path())).isPresent();
        return isUnpacked ? copy.path().getParent() : copy.path();
    }

    private static Copy activeCopy(Inspected snapshot) {
        return snapshot.activeCopy().orElseThrow(() -> Flaw.damaged("it has no data directory"));
    }

    private Workplace.ImageSource images(Path into) {
        return (of, reading) -> {
            Download shown =
                    new Download(
                            of.resource(),
                            MemberFiles.database(into),
                            of.data().databaseBytes(),
                            console::progress);
            try (shown) {
                SnapshotReader.open(connection, of.resource(), console.quiet(), reading);
            }
        };
    }

    private LocalCopy extract(Inspected snapshot, Path into) throws IOException {
        Copy copy = activeCopy(snapshot);
        MemberFiles.extract(images(into), snapshot, copy, into);
        JoinedData joined = JoinedData.of(into, copy);
        // The plan has ranked the snapshot by the end of its WAL.
        if (joined.lastIndex() < Math.min(copy.data().commit(), copy.data().lastIndex())) {
            throw Flaw.damaged("its WAL is damaged after entry " + joined.lastIndex());
        }
        return Salvaging.forNode(joined, snapshot.data().version());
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
