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

import scripts.recovery.plan.Readings;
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
 * contain every Secret, so they are deleted when the process ends, unless its plan awaits a
 * confirmation.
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

    private final Handover handover;
    private final KeptReadings kept;
    private Optional<Path> evidence = Optional.empty();

    /** The latest backup stays unpacked, because a WAL may be applied to it next. */
    private Optional<OpenedBackup> unpacked = Optional.empty();

    /**
     * @param subject tells the cluster from all others
     */
    public Databases(Connection connection, Console console, String subject) {
        PrivateFolder.sweep(PrivateFolder.parent(console.env()));
        this.handover = new Handover(new EvidenceFolders(console.env()), subject);
        this.kept = new KeptReadings(handover, this);
        this.connection = connection;
        this.console = console;
    }

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt, UnusableCopy {
        return copies.get(
                url,
                () -> {
                    Optional<BackupStores.Stamp> stamp = stamp(url);
                    long bytes = stamp.map(BackupStores.Stamp::bytes).orElse(0L);
                    return kept.copy(
                            stamp.map(found -> url + " " + found),
                            copying(url, into -> download(url, bytes, into)));
                });
    }

    /** If the listing fails, the download says why. */
    private Optional<BackupStores.Stamp> stamp(String url) {
        try {
            return BackupStores.stamp(connection, url);
        } catch (AwsFailure unknown) {
            return Optional.empty();
        }
    }

    /** Shares no copy with this one, or with another run. */
    Databases scratch() {
        return new Databases(connection, console, "scratch");
    }

    KeptReadings kept() {
        return kept;
    }

    public void keepNothing() {
        evidence = Optional.empty();
    }

    /** The copies are moved there when the run ends. */
    void keepIn(Path evidenceFolder) {
        evidence = Optional.of(evidenceFolder);
    }

    LocalCopy member(Inspected snapshot) throws Halt, UnusableCopy {
        String id = snapshot.resource();
        return copies.get(
                id, () -> kept.copy(Optional.of(id), copying(id, into -> extract(snapshot, into))));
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
                .get(id, () -> kept.salvage(Optional.of(id), base, copying(id, join)));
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

    private LocalCopy download(String url, long bytes, Path into) throws IOException {
        if (unpacked.isPresent()) {
            Files.delete(unpacked.get().database());
            unpacked = Optional.empty();
        }
        String version = OpenedBackup.recordedVersion(connection, url, into).text();
        Download shown =
                new Download("S3", into.resolve(BackupFiles.DATA), bytes, console::progress);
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
        PrivateFolder temporary = folder.orElse(null);
        try (temporary) {
            handover.deleteEarlier();
            if (evidence.isPresent()) {
                handover.store(evidence.get())
                        .ifPresent(path ->
                                console.err()
                                        .println(
                                                "Kept for up to an hour, with every Secret: "
                                                        + path));
            }
        } catch (IOException | UncheckedIOException left) {
            console.err().println("WARNING: " + left.getMessage());
        }
    }
}
