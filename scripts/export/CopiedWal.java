package scripts.export;

import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Message;

import scripts.proof.MemberFiles;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The part of a copied member's WAL that etcd needs to continue a database, up to its first damage.
 * The export and recover both have etcd apply it.
 */
public final class CopiedWal {
    private static final String NUMBERED = "[0-9a-f]{16}-[0-9a-f]{16}\\.";

    private final Path folder;
    private final long applied;
    private final long start;
    private final List<Path> segments = new ArrayList<>();
    private final NavigableMap<Long, Long> termsByFirstIndex = new TreeMap<>();
    private final BitSet laterWrites = new BitSet();
    private long intactBytes;
    private long member;

    private long last;
    private long commit;
    private boolean hasStart;
    private boolean hasState;
    private boolean hasCleanEnd;
    private String damage = "";

    /**
     * Changes nothing.
     *
     * @param folder as {@link MemberFiles} writes it
     * @param applied the index up to which the database has the log
     */
    public CopiedWal(Path folder, long applied) throws IOException {
        this.folder = folder;
        this.applied = applied;
        start =
                files(folder, "snap").stream()
                        .mapToLong(CopiedWal::indexInName)
                        .filter(index -> index <= applied)
                        .max()
                        .orElse(0);
        List<Path> all = files(folder, "wal");
        int begun = (int) all.stream().filter(file -> indexInName(file) <= start).count();
        read(all.subList(Math.max(0, begun - 1), all.size()));
    }

    /** The WAL segments or the Raft snapshots, oldest first. */
    static List<Path> files(Path folder, String kind) throws IOException {
        Path parent = folder.resolve(MemberFiles.DATA).resolve("member").resolve(kind);
        if (!Files.isDirectory(parent)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(parent)) {
            return files.filter(file -> file.getFileName().toString().matches(NUMBERED + kind))
                    .sorted()
                    .toList();
        }
    }

    private static long indexInName(Path file) {
        return Long.parseUnsignedLong(file.getFileName().toString().substring(17, 33), 16);
    }

    private void read(List<Path> needed) throws IOException {
        LogRecords records = new LogRecords(this::take);
        for (Path segment : needed) {
            hasState = false;
            boolean isLast = segment.equals(needed.get(needed.size() - 1));
            try (ImageFile file = new ImageFile(segment)) {
                Image bytes = new Image(file);
                records.read(bytes, isLast);
                hasCleanEnd = isLast && hasState && isUnwrittenFrom(bytes, records.end());
            } catch (Flaw flaw) {
                damage = flaw.getMessage();
            }
            if (hasState) { // Otherwise it lacks its own header.
                segments.add(segment);
                intactBytes = records.end();
            }
            if (isDamaged()) {
                return;
            }
        }
    }

    /**
     * etcd allocates its newest segment in advance. A hole or a truncation only looks like the end.
     */
    private static boolean isUnwrittenFrom(Image segment, long end) {
        for (long at = end; at < segment.size(); at += Image.BLOCK) {
            int length = (int) Math.min(Image.BLOCK, segment.size() - at);
            if (!Arrays.equals(segment.read(at, length), new byte[length])) {
                return false;
            }
        }
        return end < segment.size();
    }

    private void take(int type, byte[] data) {
        Message record = new Message(data);
        switch (type) {
            case LogRecords.METADATA -> member = record.number(1);
            case LogRecords.STATE -> {
                commit = record.number(3);
                hasState = true;
            }
            case LogRecords.SNAPSHOT -> {
                hasStart |= record.number(1) == start;
                if (record.number(1) > last) { // The leader has sent a whole database.
                    append(record.number(2), record.number(1), record.number(1));
                }
            }
            case LogRecords.ENTRY -> {
                WalEntry entry = WalEntry.parse(data);
                append(entry.term(), entry.index(), entry.index() - 1);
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
    public long termAt(long index) {
        Map.Entry<Long, Long> found = termsByFirstIndex.floorEntry(index);
        return found == null ? 0 : found.getValue();
    }

    public long last() {
        return last;
    }

    public long commit() {
        return Math.min(commit, last);
    }

    /** Empty if no header is intact. */
    public Optional<String> memberId() {
        return Optional.of(member).filter(id -> id != 0).map(Long::toHexString);
    }

    /** The write requests after the database's index, up to this one. */
    public long writesUntil(long index) {
        return laterWrites.get(0, (int) Math.max(0, index - applied + 1)).cardinality();
    }

    boolean isDamaged() {
        return !damage.isEmpty();
    }

    /** Whether nothing suggests that the member had later entries. */
    public boolean isReadToItsEnd() {
        return hasCleanEnd && last >= applied;
    }

    /** Why etcd cannot start from the database with this WAL. */
    public Optional<String> gap() {
        if (last < applied || segments.isEmpty()) {
            return Optional.of(isDamaged() ? damage : "the WAL ends before entry " + applied);
        }
        return hasStart
                ? Optional.empty()
                : Optional.of("the member has no Raft snapshot from before entry " + applied);
    }

    /**
     * Writes the WAL to a folder in which etcd can apply it. It is cut at its damage and marked as
     * committed, because --force-new-cluster drops all other entries. etcd would panic on a Raft
     * snapshot that is ahead of the database.
     *
     * @param target may be the folder that was read
     */
    public void commitInto(Path target, long index) throws IOException {
        if (segments.isEmpty()) {
            throw Flaw.damaged("the WAL does not record its Raft term");
        }
        List<Path> snapshots = new ArrayList<>(files(folder, "snap"));
        snapshots.removeIf(file -> indexInName(file) > applied);
        keepOnly(snapshots, target, "snap");
        keepOnly(segments, target, "wal");
        Path newest = files(target, "wal").get(segments.size() - 1);
        try (FileChannel file = FileChannel.open(newest, StandardOpenOption.WRITE)) {
            file.truncate(intactBytes);
        }
        LogEnd.commit(newest, index);
    }

    private void keepOnly(List<Path> kept, Path target, String kind) throws IOException {
        for (Path file : files(target, kind)) {
            if (!kept.contains(file)) {
                Files.delete(file);
            }
        }
        for (Path file : kept) {
            Path copy = target.resolve(folder.relativize(file));
            Files.createDirectories(copy.getParent());
            Files.copy(file, copy); // It does nothing if both are the same file.
        }
    }
}
