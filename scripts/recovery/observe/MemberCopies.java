package scripts.recovery.observe;

import data.MemberFiles;

import image.DatabaseFile;
import image.Flaw;

import scripts.recovery.copies.Readings;
import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Halt;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.UnusableCopy;

import store.BackupFiles;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Copies a member's files to this machine, once per run, and joins its WAL with a database. The
 * files on the node stay as they are.
 */
final class MemberCopies {
    private static final OptionalLong WHOLE_WAL = OptionalLong.of(0);

    private record Fetched(String location, OptionalLong walFrom) {}

    private final NodeQueries nodes;
    private final Databases databases;
    private final Map<Fetched, Path> fetched = new HashMap<>();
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
        fetched.keySet().removeIf(files -> files.location.equals(member.locationOf(token)));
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
        if (base.isEmpty()) {
            return join(etcd, member, token, base, OptionalLong.empty());
        }
        if (!fetched.containsKey(new Fetched(member.locationOf(token), WHOLE_WAL))) {
            try {
                return join(
                        etcd,
                        member,
                        token,
                        base,
                        OptionalLong.of(base.get().contents().applied()));
            } catch (Flaw _) {
                // Under a quota alarm, the database's last writes can be many WAL files back.
            }
        }
        return join(etcd, member, token, base, WHOLE_WAL);
    }

    private Readings.Salvaged join(
            String etcd,
            MemberDisk member,
            String token,
            Optional<LocalCopy> base,
            OptionalLong walFrom)
            throws Halt, IOException {
        Path files = files(etcd, member, token, walFrom);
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

    private Path files(String etcd, MemberDisk member, String token, OptionalLong walFrom)
            throws Halt, IOException {
        Fetched files = new Fetched(member.locationOf(token), walFrom);
        if (!fetched.containsKey(files)) {
            databases.announce(
                    walFrom.isPresent() ? "the WAL of " + files.location : files.location);
            fetched.put(
                    files,
                    ReadFailures.fetch(
                            files.location,
                            databases,
                            into -> nodes.fetchMember(etcd, member, token, walFrom, into)));
        }
        return fetched.get(files);
    }
}
