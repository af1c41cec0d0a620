package scripts.recovery.observe;

import data.JoinedData;
import data.LocalRecords;
import data.MemberFiles;

import history.Position;
import history.RaftPosition;
import history.Writes;

import image.DatabaseFile;
import image.Flaw;
import image.PackedDatabase;
import image.Revisions;

import scripts.recovery.copies.Readings;
import scripts.recovery.state.LocalCopy;

import store.BackupFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Builds, from a copy of a member's files, the data that a node can replay or restore.
 *
 * <p>To replace a damaged database, the WAL must reach back to a backup or snapshot. etcd keeps at
 * least five WAL files of 64 MB.
 */
public final class Salvaging {
    private Salvaging() {}

    /**
     * @param base a packed backup, or a folder with a snapshot's files; empty for the member's own
     *     database
     * @throws Flaw if the database is damaged, or the WAL does not provably continue it
     */
    public static Readings.Salvaged join(
            Path member, String version, Optional<Path> base, Path into) throws IOException {
        JoinedData joined = JoinedData.of(member, base, into);
        LocalCopy files = forNode(joined, version);
        RaftPosition end = joined.entries() == 0 ? ofDatabase(files).end() : joined.end();
        Position position = position(files, end, joined.commit(), base.isEmpty());
        return new Readings.Salvaged(files, position, joined.writes(), joined.isWhole());
    }

    /**
     * @param files with the WAL that continues their database, if they are a folder
     */
    private static Position position(
            LocalCopy files, RaftPosition end, long commit, boolean hasOwnDatabase)
            throws IOException {
        Position database = ofDatabase(files);
        if (!Files.isDirectory(files.path())) {
            return database;
        }
        Writes writes = database.writes().withWal(JoinedData.entriesIn(files.path()));
        return new Position(end, commit, database.revision(), writes)
                .with(hasOwnDatabase ? Position.Files.INTACT : Position.Files.ROLLED_FORWARD);
    }

    static Position ofDatabase(LocalCopy copy) {
        return copy.contents().position(LocalRecords.of(copy.path()));
    }

    /** A node replays a folder, and restores a packed database. */
    static LocalCopy forNode(JoinedData joined, String version) throws IOException {
        Path folder = joined.folder();
        if (joined.entries() > 0) {
            return new LocalCopy(folder, version, MemberFiles.size(folder), joined.contents());
        }
        Path database = MemberFiles.database(folder);
        Path packed = folder.resolve(BackupFiles.DATA);
        PackedDatabase.pack(database, packed);
        return new LocalCopy(packed, version, Files.size(database), joined.contents());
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
