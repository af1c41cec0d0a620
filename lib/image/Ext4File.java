package image;

import java.util.List;

/**
 * The bytes of a file, as a mount would show them.
 *
 * @param extents in the order of the file
 */
record Ext4File(Ext4 volume, long size, List<Extent> extents) implements Content {
    /** Blocks of a file that follow each other on the volume too. An unwritten extent is there and reads as zeros. */
    record Extent(long first, long length, long at, boolean isWritten) {
    }


    @Override
    public byte[] read(long at, int length) {
        if (at < 0 || length < 0 || at > size - length) {
            throw Flaw.damaged("a file is truncated");
        }
        byte[] bytes = new byte[length];
        int blockSize = volume.blockSize();
        for (int done = 0; done < length; ) {
            long block = (at + done) / blockSize;
            int from = (int) ((at + done) % blockSize);
            int count = Math.min(length - done, blockSize - from);
            Extent extent = extent(block);
            if (extent != null && extent.isWritten) {
                volume.read(extent.at + block - extent.first, from, count, bytes, done);
            }
            done += count;
        }
        return bytes;
    }

    @Override
    public void expect(long at, long length) {
        long from = at / volume.blockSize();
        long to = from + length / volume.blockSize();
        for (Extent extent = extent(from); extent != null && from < to; extent = extent(from)) {
            long end = Math.min(to, extent.first + extent.length);
            if (extent.isWritten) {
                volume.expect(extent.at + from - extent.first, end - from);
            }
            from = end;
        }
    }

    private Extent extent(long block) {
        int low = 0;
        int high = extents.size() - 1;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            Extent extent = extents.get(middle);
            if (block < extent.first) {
                high = middle - 1;
            } else if (block >= extent.first + extent.length) {
                low = middle + 1;
            } else {
                return extent;
            }
        }
        return null;
    }
}
