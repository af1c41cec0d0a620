package image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/**
 * The blocks that a mount would write from the journal to their places. A snapshot of a mounted volume is like the disk after a
 * power cut: without these blocks, not even the folders are there. The rules are those of Linux, fs/jbd2/recovery.c.
 */
final class Journal {
    static final long MAGIC = 0xC03B3998L;
    private static final int DESCRIPTOR = 1;
    private static final int COMMIT = 2;
    private static final int REVOKE = 5;

    private static final int WIDE = 0x2;
    private static final int CHECKSUM_2 = 0x8;
    private static final int CHECKSUM_3 = 0x10;
    /** revoke, 64bit, async_commit, checksums of the second and the third form. */
    private static final int KNOWN = 0x1 | WIDE | 0x4 | CHECKSUM_2 | CHECKSUM_3;

    private static final int ESCAPED = 0x1;
    private static final int SAME_UUID = 0x2;
    private static final int LAST = 0x8;

    /** 2 GiB with blocks of 4 KiB; mke2fs makes 1 GiB at most by itself (get_journal_size in lib/ext2fs/mkjournal.c). */
    private static final long MOST_BLOCKS = 1 << 19;

    /** How much is fetched ahead: the journal of a volume in use is mostly full. */
    private static final int AHEAD = 16 * Image.BLOCK;

    /** Where the journal has the newest content of a block. */
    record Copy(long at, boolean isEscaped, long transaction) {
    }

    private final Ext4File file;
    private final int blockSize;
    private final long first;
    private final long end;
    private final boolean wide;
    private final boolean hasChecksums;
    private final int tagSize;
    private final boolean isThird;
    private final byte[] id;
    private final Map<Long, Copy> copies = new HashMap<>();

    private Journal(Ext4File file, int blockSize, Bytes head) {
        this.file = file;
        this.blockSize = blockSize;
        long features = head.u32(4) == 4 ? head.u32(0x28) : 0;
        if ((features & ~KNOWN) != 0) {
            throw Flaw.unreadable("the journal has unsupported features: 0x"
                    + Long.toHexString(features & ~KNOWN));
        }
        first = head.u32(0x14);
        end = head.u32(0x10);
        if (head.u32(0xC) != blockSize || first == 0 || first >= end || end > MOST_BLOCKS || end > file.size() / blockSize) {
            throw Flaw.ruined("the journal superblock is damaged");
        }
        wide = (features & WIDE) != 0;
        isThird = (features & CHECKSUM_3) != 0;
        hasChecksums = isThird || (features & CHECKSUM_2) != 0;
        tagSize = isThird ? 16 : 8 + (wide ? 4 : 0) + (hasChecksums ? 2 : 0); // journal_tag_bytes in fs/jbd2/journal.c
        id = head.part(0x30, 16);
    }

    /** By the number of the block in the file system. */
    static Map<Long, Copy> copies(Ext4File file, int blockSize) {
        Bytes head = new Bytes("the journal", file.read(0, blockSize), ByteOrder.BIG_ENDIAN);
        if (head.u32(0) != MAGIC) {
            throw Flaw.ruined("the journal has no superblock");
        }
        if (head.u32(0x1C) == 0) {
            return Map.of(); // s_start: nothing to write
        }
        Journal journal = new Journal(file, blockSize, head);
        journal.scan(head.u32(0x1C), head.u32(0x18));
        return journal.copies;
    }

    private long after(long block, long steps) {
        long next = block + steps;
        return next >= end ? next - (end - first) : next;
    }

    /** Takes a transaction when its commit block is there. What follows the last commit block never happened. */
    private void scan(long start, long sequence) {
        if (start < first || start >= end) {
            throw Flaw.ruined("the journal's start block is out of range");
        }
        Map<Long, Copy> open = new HashMap<>();
        Map<Long, Long> revoked = new HashMap<>();
        Map<Long, Long> openRevoked = new HashMap<>();
        long transaction = sequence;
        long committedAt = 0;
        boolean isSound = true;
        long block = start;
        for (long scanned = 0; scanned < end - first; ) {
            file.expect(block * blockSize, AHEAD);
            byte[] bytes = file.read(block * blockSize, blockSize);
            Bytes b = new Bytes("a journal block", bytes, ByteOrder.BIG_ENDIAN);
            if (b.u32(0) != MAGIC || b.u32(8) != transaction) {
                break;
            }
            long kind = b.u32(4);
            long data = 0;
            if (kind == DESCRIPTOR) {
                isSound &= isSound(bytes, blockSize - 4);
                data = tags(b, block, transaction, open);
            } else if (kind == REVOKE) {
                isSound &= isSound(bytes, blockSize - 4);
                revokes(b, transaction, openRevoked);
            } else if (kind == COMMIT) {
                isSound &= isSound(bytes, 0x10);
                if (!isSound) {
                    if (b.i64(0x30) < committedAt) {
                        break; // left from an earlier use of these blocks
                    }
                    throw Flaw.ruined("a journal transaction is damaged");
                }
                committedAt = b.i64(0x30);
                copies.putAll(open);
                revoked.putAll(openRevoked);
                open.clear();
                openRevoked.clear();
                transaction = transaction + 1 & 0xFFFFFFFFL;
            } else {
                break;
            }
            block = after(block, 1 + data);
            scanned += 1 + data;
        }
        // A revoked block may since hold the data of a file, which the journal never sees.
        revoked.forEach((number, by) -> copies.computeIfPresent(number,
                (n, copy) -> (int) (copy.transaction - by) > 0 ? copy : null));
    }

    /** The checksum of a block of the journal's own, with zeros where the checksum stands. */
    private boolean isSound(byte[] bytes, int checksumAt) {
        if (!hasChecksums) {
            return true;
        }
        CRC32C sum = new CRC32C();
        sum.update(id);
        sum.update(bytes, 0, checksumAt);
        sum.update(new byte[4]);
        sum.update(bytes, checksumAt + 4, blockSize - checksumAt - 4);
        return ~(int) sum.getValue() == ByteBuffer.wrap(bytes).getInt(checksumAt); // Linux inverts nothing at the end
    }

    /** Returns how many blocks of data follow. */
    private long tags(Bytes b, long descriptor, long transaction, Map<Long, Copy> into) {
        long count = 0;
        int tail = blockSize - (hasChecksums ? 4 : 0);
        for (int at = 12; at + tagSize <= tail; ) {
            long flags = isThird ? b.u32(at + 4) : b.u16(at + 6);
            long number = b.u32(at) + (wide ? b.u32(at + 8) << 32 : 0);
            count++;
            if (count >= end - first) {
                throw Flaw.ruined("a transaction is longer than the journal");
            }
            into.put(number, new Copy(after(descriptor, count), (flags & ESCAPED) != 0, transaction));
            at += tagSize + ((flags & SAME_UUID) != 0 ? 0 : 16);
            if ((flags & LAST) != 0) {
                break;
            }
        }
        return count;
    }

    private void revokes(Bytes b, long transaction, Map<Long, Long> into) {
        int size = wide ? 8 : 4;
        long to = Math.min(b.u32(12), blockSize);
        for (int at = 16; at + size <= to; at += size) {
            into.put(wide ? b.i64(at) : b.u32(at), transaction);
        }
    }
}
