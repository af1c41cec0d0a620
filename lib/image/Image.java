package image;

import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** The bytes of a volume, fetched in the blocks of EBS, each only when it is needed. */
public final class Image implements Content {
    /** The size of a block in the EBS direct APIs. */
    public static final int BLOCK = 512 << 10;
    /** 32 MiB: several images are read at once, and a damaged one may ask for anything. */
    private static final int KEPT = 64;

    /** Where blocks come from. */
    public interface Source {
        long size();

        /** A whole block; shorter only at the end of the image. */
        byte[] block(int index);

        /** Says that this block is read soon. */
        default void expect(int index) {
        }

        /** Is given the bytes of a block that nobody reads any more, for the next block. */
        default void reuse(byte[] block) {
        }
    }

    private final Source source;
    private final Function<Integer, byte[]> load;
    private final BitSet read = new BitSet();
    private final Map<Integer, byte[]> kept = new LinkedHashMap<>(KEPT, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Integer, byte[]> eldest) {
            if (size() > KEPT) {
                source.reuse(eldest.getValue());
            }
            return size() > KEPT;
        }
    };
    private int lastIndex = -1;
    private byte[] last;

    public Image(Source source) {
        this.source = source;
        load = source::block;
    }

    @Override
    public long size() {
        return source.size();
    }

    @Override
    public byte[] read(long at, int length) {
        byte[] bytes = new byte[length];
        read(at, length, bytes, 0);
        return bytes;
    }

    /** Reads into a part of {@code bytes}. */
    public void read(long at, int length, byte[] bytes, int to) {
        if (at < 0 || length < 0 || at > size() - length) {
            throw Flaw.damaged("the file system points past the end of the volume");
        }
        for (int done = 0; done < length; ) {
            long place = at + done;
            int index = (int) (place / BLOCK);
            if (index != lastIndex) {
                last = kept.computeIfAbsent(index, load);
                lastIndex = index;
                read.set(index);
            }
            int from = (int) (place % BLOCK);
            int count = Math.min(length - done, last.length - from);
            System.arraycopy(last, from, bytes, to + done, count);
            done += count;
        }
    }

    @Override
    public void expect(long at, long length) {
        long end = Math.min(size(), at + length);
        for (long place = at; place >= 0 && place < end; place = (place / BLOCK + 1) * BLOCK) {
            if (!kept.containsKey((int) (place / BLOCK))) {
                source.expect((int) (place / BLOCK));
            }
        }
    }

    /** How many different blocks were looked at. */
    public int blocksRead() {
        return read.cardinality();
    }
}
