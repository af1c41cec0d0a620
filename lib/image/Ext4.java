package image;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import image.Ext4File.Extent;

/**
 * The folders and files of an ext4 file system, as they would be after a mount. Nothing is written: what the journal still holds
 * is read from there. The format is described in Linux, Documentation/filesystems/ext4.
 *
 * @param journal     by the number of a block, where the journal has its newest content
 * @param journalFile is read past the journal, since a damaged one could send us to itself
 */
public record Ext4(Image image, Superblock about, Map<Long, Journal.Copy> journal, Ext4File journalFile) {
    private static final int ROOT = 2;
    private static final int FOLDER = 0x4000;
    private static final int FILE = 0x8000;
    private static final int KIND = 0xF000;
    private static final long HAS_EXTENTS = 0x80000;
    private static final int EXTENTS_MAGIC = 0xF30A;
    /** EXT4_MAX_EXTENT_DEPTH in fs/ext4/ext4_extents.h. */
    private static final int MOST_LEVELS = 5;
    /** A file of 16 GiB whose extents are all as small as 256 KiB. */
    private static final int MOST_EXTENTS = 1 << 16;
    /** The folders of etcd hold tens of files; these are tens of thousands. */
    private static final int LARGEST_FOLDER = 4 << 20;

    private record Inode(int kind, long size, byte[] map, Instant changedAt, Instant modifiedAt) {
    }

    /** @throws Flaw where the volume has no ext4, or one that this reader does not know */
    public static Ext4 of(Image image) {
        Superblock about = Superblock.of(image);
        Ext4 asItIs = new Ext4(image, about, Map.of(), null);
        if (!about.needsRecovery() || about.journal() == 0) {
            return asItIs;
        }
        Ext4File file = asItIs.file(asItIs.inode(about.journal()));
        return new Ext4(image, about, Journal.copies(file, about.blockSize()), file);
    }

    int blockSize() {
        return about.blockSize();
    }

    private byte[] block(long number) {
        byte[] bytes = new byte[blockSize()];
        read(number, 0, blockSize(), bytes, 0);
        return bytes;
    }

    /** Reads a part of a block into a part of {@code bytes}. */
    void read(long number, int from, int count, byte[] bytes, int to) {
        Journal.Copy copy = journal.get(number);
        if (copy != null) {
            System.arraycopy(journaled(copy), from, bytes, to, count);
            return;
        }
        if (number < 0 || number >= about.blocks()) {
            throw Flaw.ruined("the file system references a block out of range");
        }
        image.read(number * blockSize() + from, count, bytes, to);
    }

    private byte[] journaled(Journal.Copy copy) {
        byte[] bytes = journalFile.read(copy.at() * blockSize(), blockSize());
        if (copy.isEscaped()) { // these four bytes would be taken for a block of the journal's own
            ByteBuffer.wrap(bytes).putInt((int) Journal.MAGIC);
        }
        return bytes;
    }

    void expect(long first, long blocks) {
        image.expect(first * blockSize(), blocks * blockSize());
    }

    /** The content of a file; empty where there is no such file. */
    public Optional<Content> file(String path) {
        return find(path).filter(inode -> inode.kind == FILE).map(this::file);
    }

    /** The names in a folder; empty where there is no such folder. */
    public List<String> names(String path) {
        return find(path).filter(inode -> inode.kind == FOLDER).map(inode -> List.copyOf(entries(inode).keySet()))
                .orElse(List.of());
    }

    /** When the name or anything else of a file or folder last changed: a move counts. */
    public Optional<Instant> changedAt(String path) {
        return find(path).map(Inode::changedAt);
    }

    /** When the content of a file or folder last changed. */
    public Optional<Instant> modifiedAt(String path) {
        return find(path).map(Inode::modifiedAt);
    }

    private Optional<Inode> find(String path) {
        Inode at = inode(ROOT);
        for (String name : path.split("/")) {
            if (at.kind != FOLDER) {
                return Optional.empty();
            }
            Long next = name.isEmpty() ? Long.valueOf(ROOT) : entries(at).get(name);
            if (next == null) {
                return Optional.empty();
            }
            at = inode(next);
        }
        return Optional.of(at);
    }

    private Inode inode(long number) {
        if (number < 1 || number > about.inodes()) {
            throw Flaw.ruined("the file system references an inode that does not exist");
        }
        long group = (number - 1) / about.inodesPerGroup();
        long place = group * about.groupSize();
        Bytes groups = Bytes.little("a block group descriptor", block(about.firstGroup() + place / blockSize()));
        long at = place % blockSize();
        long table = groups.u32(at + 8) + (about.groupSize() >= 64 ? groups.u32(at + 0x28) << 32 : 0);
        long offset = (number - 1) % about.inodesPerGroup() * about.inodeSize();
        Bytes b = Bytes.little("an inode", block(table + offset / blockSize()));
        long from = offset % blockSize();
        int kind = b.u16(from) & KIND;
        if ((b.u32(from + 0x20) & HAS_EXTENTS) == 0 && (kind == FILE || kind == FOLDER)) {
            throw Flaw.unreadable("a file uses ext3 block maps; only extents are supported");
        }
        long size = b.u32(from + 4) + (b.u32(from + 0x6C) << 32);
        if (size < 0) {
            throw Flaw.ruined("a file has an invalid size");
        }
        boolean isLarge = about.inodeSize() >= 0x8C;
        return new Inode(kind, size, b.part(from + 0x28, 60), time(b.u32(from + 0xC), isLarge ? b.u32(from + 0x84) : 0),
                time(b.u32(from + 0x10), isLarge ? b.u32(from + 0x88) : 0));
    }

    /** @param more two bits for the years after 2038, and nanoseconds */
    private static Instant time(long seconds, long more) {
        return Instant.ofEpochSecond((int) seconds + ((more & 3) << 32), (more >>> 2) % 1_000_000_000);
    }

    private Ext4File file(Inode inode) {
        List<Extent> extents = new ArrayList<>();
        extents(Bytes.little("a file's extent tree", inode.map), MOST_LEVELS, new int[] {MOST_EXTENTS}, extents);
        return new Ext4File(this, inode.size, extents);
    }

    /** @param left how many more entries may be read: a damaged tree can name one block again and again */
    private void extents(Bytes node, int levels, int[] left, List<Extent> into) {
        int count = node.u16(2);
        int depth = node.u16(6);
        if (node.u16(0) != EXTENTS_MAGIC || depth > levels) {
            throw Flaw.ruined("a file's extent tree is damaged");
        }
        for (int n = 0; n < count; n++) {
            long at = 12 + 12L * n;
            if (--left[0] < 0) {
                throw Flaw.ruined("a file has too many extents");
            }
            if (depth > 0) {
                long child = node.u32(at + 4) + ((long) node.u16(at + 8) << 32);
                extents(Bytes.little("a file's extent tree", block(child)), depth - 1, left, into);
                continue;
            }
            int length = node.u16(at + 4); // more than 32768 means unwritten
            Extent extent = new Extent(node.u32(at), length > 32768 ? length - 32768 : length,
                    node.u32(at + 8) + ((long) node.u16(at + 6) << 32), length <= 32768);
            if (!into.isEmpty() && extent.first() < into.get(into.size() - 1).first() + into.get(into.size() - 1).length()) {
                throw Flaw.ruined("a file's extents are out of order");
            }
            into.add(extent);
        }
    }

    /** The blocks of a folder's index look like entries without a file, so all of them can be read alike. */
    private Map<String, Long> entries(Inode folder) {
        if (folder.size > LARGEST_FOLDER) {
            throw Flaw.ruined("a directory is too large for an etcd volume");
        }
        Ext4File file = file(folder);
        Map<String, Long> entries = new TreeMap<>();
        for (long from = 0; from + blockSize() <= folder.size; from += blockSize()) {
            Bytes b = Bytes.little("a directory", file.read(from, blockSize()));
            for (int at = 0; at + 8 <= blockSize(); ) {
                int length = b.u16(at + 4);
                if (length < 8 || length % 4 != 0) {
                    throw Flaw.ruined("a directory is damaged");
                }
                if (b.u32(at) != 0) {
                    entries.put(b.text(at + 8, b.u8(at + 6)), b.u32(at));
                }
                at += length;
            }
        }
        entries.keySet().removeAll(Set.of(".", ".."));
        return entries;
    }
}
