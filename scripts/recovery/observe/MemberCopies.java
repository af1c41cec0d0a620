package scripts.recovery.observe;

import data.MemberFiles;

import image.DatabaseFile;
import image.Flaw;

import scripts.recovery.copies.Readings;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.nodes.NodeQueries.Part;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.UnusableCopy;

import store.BackupFiles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Copies a member's files to this machine, once per run, and joins its WAL with a database. The
 * files on the node stay as they are.
 */
final class MemberCopies {
    /** One member's files. */
    private static final class Fetched {

        private Optional<Path> folder = Optional.empty();
        private boolean hasDatabase;
    }

    private final NodeQueries nodes;
    private final Databases databases;
    private final Map<String, Fetched> fetched = new HashMap<>();
    private final Once<Readings.Salvaged> results = new Once<>();

    MemberCopies(NodeQueries nodes, Databases databases) {
        this.nodes = nodes;
        this.databases = databases;
    }

    Readings.Salvaged salvage(
            String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt, UnusableCopy {
        String name = member.locationOf(token);
        boolean isServing = member.serves(etcd) && member.starts(token);
        Once.Reading<Readings.Salvaged> reading =
                () -> {
                    try {
                        return isServing && base.isEmpty()
                                ? saveSnapshot(etcd, member, name)
                                : join(etcd, member, token, base);
                    } catch (Flaw unfit) {
                        throw new UnusableCopy(unfit.getMessage() + ".", unfit);
                    } catch (IOException | UncheckedIOException e) {
                        throw ReadFailures.ofThisMachine(name, e);
                    }
                };
        return results.get(name + base.map(LocalCopy::path), reading);
    }

    void forget(MemberDisk member, String token) {
        fetched.remove(member.locationOf(token));
        results.forgetAllOf(member.locationOf(token));
    }

    /** The files of a serving member change while they are read. */
    private Readings.Salvaged saveSnapshot(String etcd, MemberDisk member, String name)
            throws Halt, IOException {
        databases.announce(name);
        Path folder =
                ReadFailures.fetch(
                        name,
                        databases,
                        into ->
                                nodes.fetchDatabase(
                                        etcd, member.nodeId(), into.resolve(BackupFiles.DATA)));
        Path packed = folder.resolve(BackupFiles.DATA);
        DatabaseFile contents = Salvaging.verify(packed, 0);
        long bytes = member.status(etcd).orElseThrow().databaseBytes();
        LocalCopy copy = new LocalCopy(packed, member.state().version(), bytes, contents);
        return new Readings.Salvaged(copy, Salvaging.ofDatabase(copy), 0, true);
    }

    private Readings.Salvaged join(
            String etcd, MemberDisk member, String token, Optional<LocalCopy> base)
            throws Halt, IOException {
        Path files = files(etcd, member, token, base.isEmpty());
        // The state file describes only the data that it starts.
        String version = member.starts(token) ? member.state().version() : versionOf(files, base);
        return Salvaging.join(files, version, base.map(databases::sourceOf), databases.newFolder());
    }

    private static String versionOf(Path files, Optional<LocalCopy> base) throws IOException {
        if (base.isPresent()) {
            return base.get().version();
        }
        Path database = MemberFiles.database(files);
        return Files.isRegularFile(database) ? DatabaseFile.clusterVersion(database) : "";
    }

    /** With another database, only the WAL is copied. */
    private Path files(String etcd, MemberDisk member, String token, boolean needsDatabase)
            throws Halt, IOException {
        Fetched files = fetched.computeIfAbsent(member.locationOf(token), any -> new Fetched());
        if (files.folder.isEmpty()) {
            files.folder =
                    Optional.of(fetch(etcd, member, token, needsDatabase ? Part.ALL : Part.WAL));
        } else if (needsDatabase && !files.hasDatabase) {
            Path database = MemberFiles.database(fetch(etcd, member, token, Part.SNAP));
            Path target = MemberFiles.database(files.folder.get());
            if (Files.exists(database)) {
                Files.createDirectories(target.getParent());
                Files.move(database, target, StandardCopyOption.REPLACE_EXISTING);
            }
        }
        files.hasDatabase |= needsDatabase;
        return files.folder.get();
    }

    private Path fetch(String etcd, MemberDisk member, String token, Part part)
            throws Halt, IOException {
        String name = member.locationOf(token);
        databases.announce(part == Part.SNAP ? "the database of " + name : name);
        return ReadFailures.fetch(
                name, databases, into -> nodes.fetchMember(etcd, member, token, part, into));
    }
}
