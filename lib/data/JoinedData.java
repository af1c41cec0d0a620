package data;

import history.LoggedEntry;
import history.RaftPosition;

import image.Copy;
import image.DatabaseFile;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.Log;
import image.PackedDatabase;
import image.Revisions;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A checked database, with the part of a member's WAL that provably continues it. etcd checks none
 * of this, so the export, the restore test and recover all come here. Each factory throws a {@link
 * Flaw} if the database is damaged, or the WAL does not belong to it.
 */
public final class JoinedData {
    private final Path folder;
    private final DatabaseFile contents;
    private final CopiedWal wal;
    private final long applied;

    /**
     * @param knownIndex a database that came with a Raft snapshot has its entries, without saying
     *     so
     */
    private JoinedData(
            Path folder, Path database, Path member, long knownIndex, boolean isOwnDatabase)
            throws IOException {
        this.folder = folder;
        contents = Revisions.verify(database);
        applied = Math.max(contents.applied(), knownIndex);
        if (applied == 0 && contents.revision() > 1) {
            // etcd would apply the WAL from its start, on top of newer data.
            throw Flaw.damaged("the database has keys, but has lost its Raft index");
        }
        wal = new CopiedWal(member, applied, isOwnDatabase);
        CommonHistory.checkIdentity(wal, contents);
    }

    /** Checks the files from {@link MemberFiles#extractAll}, and changes none. */
    public static void check(Path folder, Copy copy) throws IOException {
        if (copy.hasDatabase()) {
            Path database =
                    folder.resolve(MemberFiles.DATA).resolve("member").resolve(copy.database());
            CopiedWal wal = new JoinedData(folder, database, folder, copy.applied(), true).wal;
            if (wal.hasHole()) {
                throw Flaw.damaged("the WAL has a hole after entry " + wal.last());
            }
        }
    }

    /** Joins the files from {@link MemberFiles#extract} in their folder. */
    public static JoinedData of(Path folder, Copy copy) throws IOException {
        DatabaseFile.repairMetaPages(MemberFiles.database(folder));
        return new JoinedData(folder, MemberFiles.database(folder), folder, copy.applied(), true)
                .written();
    }

    /**
     * Joins in another folder, so that the member's WAL can be tried with several databases.
     *
     * @param base a packed backup, or a folder with a snapshot's files; empty for the member's own
     *     database
     */
    public static JoinedData of(Path member, Optional<Path> base, Path into) throws IOException {
        Path database = MemberFiles.database(into);
        Files.createDirectories(database.getParent());
        try {
            place(base.orElse(member), database);
            JoinedData joined = new JoinedData(into, database, member, 0, base.isEmpty());
            if (base.isPresent()) {
                CommonHistory.prove(member, joined.wal, database, joined.contents);
            }
            return joined.written();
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

    private JoinedData written() throws IOException {
        if (entries() > 0) {
            wal.commitInto(folder, lastIndex(), contents.members());
        }
        return this;
    }

    /** The entries that etcd must still apply in a folder that was joined. */
    public static List<LoggedEntry> entriesIn(Path folder) throws IOException {
        try (ImageFile wal = new ImageFile(CopiedWal.segmentsIn(folder).get(0))) {
            return Log.of(List.of(new Image(wal)), true).entries();
        }
    }

    /** In an unreadable part, a new leader may have overwritten the entries after the commit. */
    public long lastIndex() {
        long end =
                wal.endsAsWritten() || contents.members().size() == 1 ? wal.last() : wal.commit();
        return wal.gap().isPresent() ? applied : Math.max(applied, end);
    }

    /** How many entries etcd must still apply. If there are any, it can start from the folder. */
    public long entries() {
        return lastIndex() - applied;
    }

    /** How many of those entries are write requests. */
    public long writes() {
        return wal.writesUntil(lastIndex());
    }

    /** The last of those entries. */
    public RaftPosition end() {
        return new RaftPosition(wal.termAt(lastIndex()), lastIndex());
    }

    public long commit() {
        return wal.commit();
    }

    /** Whether nothing suggests that the member had later entries. */
    public boolean isWhole() {
        return wal.isReadToItsEnd();
    }

    /**
     * The same for a volume that was copied while etcd wrote. Its last record can be torn, and its
     * database can be ahead of its WAL.
     */
    public boolean isWholeAtCrash() {
        return wal.endsAsWritten();
    }

    public DatabaseFile contents() {
        return contents;
    }

    public Path folder() {
        return folder;
    }
}
