package image;

import java.nio.ByteOrder;

/**
 * What an ext4 file system says of itself (Linux, Documentation/filesystems/ext4/super.rst). Whoever cannot be read for sure is
 * refused here, by name.
 */
public record Superblock(
        int blockSize, long blocks, long firstGroup, long inodesPerGroup, long inodes, int inodeSize, int groupSize,
        long journal, boolean needsRecovery) {

    public static final int AT = 1024;
    public static final int MAGIC = 0xEF53;

    private static final int HAS_JOURNAL = 0x4;
    private static final int RECOVER = 0x4;
    private static final int WIDE = 0x80;
    /** filetype, recover, extents, 64bit, mmp, flex_bg, ea_inode, metadata_csum_seed, largedir. */
    private static final int KNOWN = 0x2 | RECOVER | 0x40 | WIDE | 0x100 | 0x200 | 0x400 | 0x2000 | 0x4000;

    public static Superblock of(Image image) {
        if (image.size() < 2 * AT) {
            throw Flaw.noFileSystem("the volume is too small for a file system");
        }
        Bytes b = Bytes.little("the superblock", image.read(AT, AT));
        if (b.u16(0x38) != MAGIC) {
            throw otherThanExt4(image);
        }
        long compatible = b.u32(0x5C);
        long incompatible = b.u32(0x60);
        refuse(compatible, 0x400, "fast_commit");
        refuse(incompatible, 0x10, "meta_bg");
        refuse(incompatible, 0x8000, "inline_data");
        refuse(b.u32(0x64), 0x200, "bigalloc");
        if ((incompatible & ~KNOWN) != 0) {
            throw Flaw.unreadable("the file system has unsupported features: 0x"
                    + Long.toHexString(incompatible & ~KNOWN));
        }
        boolean hasJournal = (compatible & HAS_JOURNAL) != 0;
        if (hasJournal && b.u32(0xE0) == 0) {
            throw Flaw.unreadable("the file system has an external journal");
        }
        boolean wide = (incompatible & WIDE) != 0;
        long log = b.u32(0x18);
        int inodeSize = b.u32(0x4C) == 0 ? 128 : b.u16(0x58);
        int groupSize = wide ? b.u16(0xFE) : 32;
        if (log > 6 || inodeSize < 128 || inodeSize > AT << log || groupSize < 32 || groupSize > 1024 || b.u32(0x28) == 0) {
            throw Flaw.ruined("the superblock is damaged");
        }
        return new Superblock(AT << log, b.u32(0x4) + (wide ? b.u32(0x150) << 32 : 0), b.u32(0x14) + 1, b.u32(0x28), b.u32(0),
                inodeSize, groupSize, hasJournal ? b.u32(0xE0) : 0, (incompatible & RECOVER) != 0);
    }

    private static void refuse(long features, int feature, String name) {
        if ((features & feature) != 0) {
            throw Flaw.unreadable("the file system has the unsupported feature " + name);
        }
    }

    /** etcd-manager formats a volume on which blkid finds nothing (mount-utils, GetDiskFormat). What blkid finds, it leaves. */
    private static Flaw otherThanExt4(Image image) {
        byte[] head = image.read(0, AT);
        Bytes b = new Bytes("the first sector", head, ByteOrder.BIG_ENDIAN);
        if (b.u32(0) == 0x4C554B53 && b.u16(4) == 0xBABE) {
            return Flaw.unreadable("the volume is encrypted with LUKS");
        }
        if (b.u32(0) == 0x58465342) {
            return Flaw.unreadable("the volume has an XFS file system; only ext4 is supported");
        }
        if (b.u16(510) == 0x55AA) {
            return Flaw.unreadable("the volume has a partition table, which etcd-manager never creates");
        }
        return Flaw.noFileSystem("the volume has no file system; etcd-manager would format it without warning");
    }
}
