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
import image.KeyCopy;
import image.KubeSystem;
import image.PackedDatabase;
import image.Revisions;
import image.Revisions.Revision;
import image.SnapshotReader;

import report.Console;

import scripts.recovery.plan.Readings;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.UnusableCopy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies backups and snapshot contents to this machine, once per run, and verifies them. They
 * contain every Secret, so they are deleted when the process ends.
 */
public final class Databases implements AutoCloseable {

    private interface Copying<T> {
        T into(Path folder) throws IOException;
    }

    private interface Query<T> {
        T on(Path database) throws IOException;
    }

    private final Connection connection;
    private final Console console;
    private final Once<LocalCopy> copies = new Once<>();
    private final Once<Optional<KubeSystem>> namespaces = new Once<>();
    private final Map<Optional<Path>, Once<Readings.Salvaged>> salvagedByBase = new HashMap<>();
    private final Once<KeyCopy> keyCopies = new Once<>();
    private final Map<KeyCopy, Once<Boolean>> gaps = new HashMap<>();
    private Optional<PrivateFolder> folder = Optional.empty();

    public Databases(Connection connection, Console console) {
        this.connection = connection;
        this.console = console;
    }

    /**
     * @param url of the backup's folder
     */
    LocalCopy backup(String url) throws Halt, UnusableCopy {
        return once(copies, url, into -> download(url, into));
    }

    LocalCopy member(Inspected snapshot) throws Halt, UnusableCopy {
        return once(copies, snapshot.resource(), into -> extract(snapshot, into));
    }

    Readings.Salvaged salvage(Inspected snapshot, Optional<LocalCopy> base)
            throws Halt, UnusableCopy {
        Optional<Path> database = base.map(LocalCopy::path);
        return once(
                salvagedByBase.computeIfAbsent(database, any -> new Once<>()),
                snapshot.resource(),
                into -> {
                    MemberFiles.extractAll(images(), snapshot, activeCopy(snapshot), into);
                    return Salvaging.join(into, snapshot.data().version(), database, newFolder());
                });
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

    private <T> T once(Once<T> known, String location, Copying<T> copying)
            throws Halt, UnusableCopy {
        return known.get(
                location,
                () -> {
                    try {
                        announce(location);
                        return copying.into(newFolder());
                    } catch (Flaw damaged) {
                        throw new UnusableCopy(
                                location + " is not restorable: " + damaged.getMessage() + ".");
                    } catch (AwsFailure failure) {
                        if (ReadFailures.isFinal(failure)) {
                            throw new UnusableCopy(failure.getMessage() + ".");
                        }
                        throw ReadFailures.ofAws(failure);
                    } catch (IOException | UncheckedIOException e) {
                        throw ReadFailures.ofThisMachine(location, e);
                    }
                });
    }

    /** Empty if the database does not have the namespace. */
    Optional<KubeSystem> kubeSystem(LocalCopy copy) throws Halt, UnusableCopy {
        return namespaces.get(copy.path().toString(), () -> read(copy, KubeSystem::in));
    }

    KeyCopy keyCopy(LocalCopy copy) throws Halt, UnusableCopy {
        return keyCopies.get(
                copy.path().toString(),
                () -> replay(copy, new KeyCopy()).endingAt(copy.contents().revision()));
    }

    boolean lacksKeys(KeyCopy restored, LocalCopy replaced) throws Halt, UnusableCopy {
        return gaps.computeIfAbsent(restored, any -> new Once<>())
                .get(
                        replaced.path().toString(),
                        () ->
                                replay(replaced, restored.comparison())
                                        .showsMissingKeys(keyCopy(replaced)));
    }

    private static <T extends Consumer<Revision>> T replay(LocalCopy copy, T listener)
            throws Halt, UnusableCopy {
        return read(
                copy,
                database -> {
                    Revisions.read(database, listener);
                    return listener;
                });
    }

    private static <T> T read(LocalCopy copy, Query<T> query) throws Halt, UnusableCopy {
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
        String version = OpenedBackup.recordedVersion(connection, url, into).text();
        try {
            OpenedBackup opened = OpenedBackup.download(connection, url, into);
            return new LocalCopy(
                    opened.packed(), version, Files.size(opened.database()), opened.verify());
        } finally {
            Files.deleteIfExists(MemberFiles.database(into));
        }
    }

    private static Copy activeCopy(Inspected snapshot) {
        return snapshot.activeCopy().orElseThrow(() -> Flaw.damaged("it has no data directory"));
    }

    private Workplace.ImageSource images() {
        return (of, reading) -> SnapshotReader.open(connection, of.resource(), console, reading);
    }

    private LocalCopy extract(Inspected snapshot, Path into) throws IOException {
        Copy copy = activeCopy(snapshot);
        MemberFiles.extract(images(), snapshot, copy, into);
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
