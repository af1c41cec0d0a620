package data;

import com.google.protobuf.ByteString;

import etcd.PeerUrls;

import history.RaftPosition;

import image.DatabaseFile;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Member;
import image.Message;
import image.WalEntry;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * The part of a copied member's WAL that etcd needs to continue a database, up to its first damage.
 *
 * <p>It is written as a new WAL, because the member's own Raft snapshots may be damaged or, with
 * etcd 3.7, too new.
 */
final class CopiedWal {
    private static final String NUMBERED = "[0-9a-f]{16}-[0-9a-f]{16}\\.";

    private final long applied;
    private final boolean hasOwnDatabase;

    private final List<Path> segments = new ArrayList<>();
    private final NavigableMap<Long, Long> termsByFirstIndex = new TreeMap<>();
    private final BitSet laterWrites = new BitSet();
    private long entries;
    private byte[] metadata = new byte[0];
    private long member;

    private long last;
    private long commit;

    private boolean hasState;
    private boolean hasCleanEnd;
    private boolean hasTornEnd;
    private boolean hasHole;
    private String damage = "";

    /**
     * Changes nothing.
     *
     * @param folder as {@link MemberFiles} writes it
     * @param applied the index up to which the database has the log
     * @param hasOwnDatabase whether that database is from the same folder, and so of the same time
     */
    CopiedWal(Path folder, long applied, boolean hasOwnDatabase) throws IOException {
        this.applied = applied;
        this.hasOwnDatabase = hasOwnDatabase;

        List<Path> all = segmentsIn(folder);
        int begun = (int) all.stream().filter(file -> indexInName(file) <= applied).count();
        read(all.subList(Math.max(0, begun - 1), all.size()));
    }

    /** Oldest first. */
    static List<Path> segmentsIn(Path folder) throws IOException {
        return files(folder, "wal");
    }

    private static List<Path> files(Path folder, String kind) throws IOException {
        Path parent = folderOf(folder, kind);
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().matches(NUMBERED + kind))
                    .sorted()
                    .toList();
        }
    }

    private static Path folderOf(Path folder, String kind) {
        return folder.resolve(MemberFiles.DATA).resolve("member").resolve(kind);
    }

    private static long indexInName(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(17, 33), 16);
    }

    private void read(List<Path> needed) throws IOException {
        LogRecords records = new LogRecords(this::take);
        for (Path segment : needed) {
            hasState = false;
            boolean isLast = segment.equals(needed.getLast());
            try (ImageFile file = new ImageFile(segment)) {
                Image bytes = new Image(file);
                records.read(bytes, isLast);
                boolean isEndOfWal = isLast && hasState;
                boolean isIntactToEnd = isEndOfWal && !isDamaged();
                WalEnd end = WalEnd.at(bytes, records.end());
                boolean mayLackNextFile = records.end() == bytes.size() && !isEndConfirmed();
                hasCleanEnd = isEndOfWal && end == WalEnd.CLEAN && !mayLackNextFile;
                hasTornEnd = isIntactToEnd && end == WalEnd.TORN;
                hasHole |= end == WalEnd.HOLE;
            } catch (Flaw flaw) {
                damage = flaw.getMessage();
            }
            if (hasState) { // Otherwise it lacks its own header.
                segments.add(segment);
            }
            if (isDamaged()) {
                return;
            }
        }
    }

    /**
     * A closed file looks the same whether etcd could not create the next one, or that one is lost.
     * Only the member's own database tells, because it would have entries of the lost file.
     */
    private boolean isEndConfirmed() {
        return hasOwnDatabase && last >= applied;
    }

    private void take(int type, byte[] data) {
        Message record = new Message(data);
        switch (type) {
            case LogRecords.METADATA -> {
                member = record.number(1);
                metadata = data;
            }
            case LogRecords.STATE -> {
                commit = record.number(3);
                hasState = true;
            }
            case LogRecords.SNAPSHOT -> {
                if (record.number(1) > last) { // The leader has sent a whole database.
                    append(record.number(2), record.number(1), record.number(1));
                }
            }
            case LogRecords.ENTRY -> {
                WalEntry entry = WalEntry.parse(data);
                append(entry.term(), entry.index(), entry.index() - 1);
                entries++;
                if (last > applied) {
                    laterWrites.set((int) (last - applied), !entry.writes().isEmpty());
                }
            }
            default -> throw Flaw.damaged("the WAL has a record of an unknown type");
        }
    }

    /** A new leader can overwrite the end of the log. */
    private void append(long term, long index, long needed) {
        long known = Math.max(last, applied);
        if (needed > known) {
            // The reader of the records can take the flaw for a torn last write.
            damage = "the WAL lacks the entries from " + (known + 1) + " to " + needed;
            throw Flaw.damaged(damage);
        }
        termsByFirstIndex.tailMap(index).clear();
        if (termAt(index) != term) {
            termsByFirstIndex.put(index, term);
        }
        last = index;
    }

    /** 0 if the WAL does not reach back to this entry. */
    long termAt(long index) {
        Map.Entry<Long, Long> found = termsByFirstIndex.floorEntry(index);
        return found == null ? 0 : found.getValue();
    }

    long last() {
        return last;
    }

    long commit() {
        return Math.min(commit, last);
    }

    /** Empty if no header is intact. */
    Optional<String> memberId() {
        return Optional.of(member).filter(id -> id != 0).map(Long::toHexString);
    }

    /** The write requests after the database's index, up to this one. */
    long writesUntil(long index) {
        return laterWrites.get(0, (int) Math.max(0, index - applied + 1)).cardinality();
    }

    boolean isDamaged() {
        return !damage.isEmpty();
    }

    /** Whether nothing suggests that the member had later entries. */
    boolean isReadToItsEnd() {
        return hasCleanEnd && last >= applied;
    }

    /** Whether it has every record that was written in full. A torn one was never acknowledged. */
    boolean endsAsWritten() {
        return hasCleanEnd || hasTornEnd;
    }

    /** etcd starts from such a WAL, without the entries after the hole. */
    boolean hasHole() {
        return hasHole;
    }

    /** Why etcd cannot start from the database with this WAL. */
    Optional<String> gap() {
        if (last < applied || segments.isEmpty()) {
            return Optional.of(isDamaged() ? damage : "the WAL ends before entry " + applied);
        }
        return Optional.empty();
    }

    /**
     * Writes the entries that the database lacks as a WAL of their own, with a Raft snapshot before
     * them. They are marked as committed, because --force-new-cluster drops all other entries.
     *
     * @param target has the database, and may be the folder that was read
     * @param members those that the database lists
     */
    void commitInto(Path target, long index, List<Member.Peer> members) throws IOException {
        if (segments.isEmpty()) {
            throw Flaw.damaged("the WAL does not record its Raft term");
        }
        long term = termAt(applied) > 0 ? termAt(applied) : termAt(applied + 1);
        RaftSnapshot start =
                new RaftSnapshot(
                        new RaftPosition(term, applied),
                        members,
                        DatabaseFile.clusterVersion(MemberFiles.database(target)));
        Path part = Files.createDirectories(folderOf(target, "wal")).resolve("replay.tmp");
        try (OutputStream out = new BufferedOutputStream(Files.newOutputStream(part))) {
            WalFile wal =
                    WalFile.begin(
                            out,
                            ByteString.copyFrom(metadata),
                            applied > 0 ? start.walRecord() : WalFile.message(0, 0));
            copyEntries(wal, index);
            wal.append(LogRecords.STATE, WalFile.message(termAt(index), 0, index));
        }
        for (String kind : List.of("wal", "snap")) {
            for (Path old : files(target, kind)) {
                Files.delete(old);
            }
        }
        Files.move(part, part.resolveSibling(WalFile.FIRST_SEGMENT));
        if (applied > 0) {
            start.writeInto(folderOf(target, "snap"));
        }
    }

    /** Those that were read before the first damage, after the database's and up to this index. */
    private void copyEntries(WalFile wal, long index) throws IOException {
        AtomicLong left = new AtomicLong(entries);
        LogRecords records =
                new LogRecords((type, data) -> {
                    boolean isIntact = type == LogRecords.ENTRY && left.getAndDecrement() > 0;
                    long at = isIntact ? new Message(data).number(3) : 0;
                    try {
                        if (at > applied && at <= index) {
                            wal.append(type, withHarmlessPeers(data));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
        for (Path segment : segments) {
            try (ImageFile file = new ImageFile(segment)) {
                records.read(new Image(file), true);
            } catch (UncheckedIOException e) {
                throw e.getCause();
            } catch (Flaw expected) {
                // The first reading has ended at the same damage.
            }
        }
    }

    /** Field 1 of an entry is its type, which is 0 unless it changes the members. */
    private static ByteString withHarmlessPeers(byte[] entry) {
        boolean changesMembers = new Message(entry).number(1) != 0;
        return ByteString.copyFrom(changesMembers ? PeerUrls.harmless(entry) : entry);
    }
}
