package scripts.recovery.observe;

import cluster.RaftPosition;

import image.DatabaseFile;
import image.Flaw;
import image.PackedDatabase;
import image.Revisions;

import scripts.export.CommonHistory;
import scripts.export.CopiedWal;
import scripts.proof.MemberFiles;
import scripts.recovery.plan.Readings;
import scripts.recovery.state.LocalCopy;
import scripts.recovery.state.Position;

import store.BackupFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.OptionalLong;

/** Builds, from a copy of a member's files, the data that a node can replay or restore. */
public final class Salvaging {
    private Salvaging() {}

    /**
     * @param base a packed backup, or a folder with a snapshot's files; empty for the member's own
     *     database
     * @throws Flaw if the database is damaged, or the WAL does not provably continue it
     */
    public static Readings.Salvaged join(
            Path member, String version, Optional<Path> base, Path into) throws IOException {
        Path database = MemberFiles.database(into);
        Files.createDirectories(database.getParent());
        try {
            place(base.orElse(member), database);
            DatabaseFile contents = Revisions.verify(database);
            if (contents.applied() == 0 && contents.revision() > 1) {
                // etcd would apply the WAL from its start, on top of newer data.
                throw Flaw.damaged("the database has keys, but has lost its Raft index");
            }
            CopiedWal wal = new CopiedWal(member, contents.applied());
            if (base.isPresent()) {
                CommonHistory.prove(member, wal, database, contents);
            } else {
                CommonHistory.checkIdentity(wal, contents);
            }
            return withWal(new LocalCopy(into, version, Files.size(database), contents), wal);
        } catch (Flaw unfit) {
            Files.deleteIfExists(database);
            throw unfit;
        }
    }

    private static void place(Path source, Path database) throws IOException {
        if (!Files.isDirectory(source)) {
            PackedDatabase.unpack(source, database);
        } else if (Files.isRegularFile(MemberFiles.database(source))) {
            Files.createLink(database, MemberFiles.database(source));
            DatabaseFile.repairMetaPages(database);
        } else {
            throw Flaw.damaged("the database is missing");
        }
    }

    private static Readings.Salvaged withWal(LocalCopy database, CopiedWal wal) throws IOException {
        DatabaseFile contents = database.contents();
        Path folder = database.path();
        // In the unreadable part, a new leader may have overwritten the entries after the commit.
        long end =
                wal.isReadToItsEnd() || contents.members().size() == 1 ? wal.last() : wal.commit();
        if (end <= contents.applied() || wal.gap().isPresent()) {
            Path packed = folder.resolve(BackupFiles.DATA);
            PackedDatabase.pack(MemberFiles.database(folder), packed);
            boolean isWhole = wal.isReadToItsEnd() && end == contents.applied();
            return new Readings.Salvaged(
                    new LocalCopy(packed, database.version(), database.bytes(), contents),
                    Position.of(contents),
                    0,
                    isWhole);
        }
        wal.commitInto(folder, end, contents.members());
        Position position =
                new Position(
                        new RaftPosition(wal.termAt(end), end),
                        wal.commit(),
                        OptionalLong.of(contents.revision()));
        return new Readings.Salvaged(
                new LocalCopy(folder, database.version(), Databases.size(folder), contents),
                position,
                wal.writesUntil(end),
                wal.isReadToItsEnd());
    }

    /**
     * Checks the whole database that a node has replayed.
     *
     * @param index of the last entry that it must have
     * @throws Flaw if it is damaged or incomplete
     * @throws IOException also if the file did not arrive as etcd has written it
     */
    public static DatabaseFile verify(Path packed, long index) throws IOException {
        Path database = Path.of(packed + ".db");
        try {
            unpackReceived(packed, database);
            DatabaseFile contents = Revisions.verify(database);
            if (contents.applied() < index) {
                throw Flaw.damaged("etcd applied the WAL only up to entry " + contents.applied());
            }
            return contents;
        } finally {
            Files.deleteIfExists(database);
        }
    }

    private static void unpackReceived(Path packed, Path database) throws IOException {
        try {
            PackedDatabase.unpack(packed, database);
        } catch (Flaw cutOff) {
            throw new IOException("the file from the node is incomplete", cutOff);
        }
    }
}
