package image;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Numbers in bytes that nobody may trust: a place outside the bytes is a {@link Flaw}. */
public final class Bytes {
    private final String what;
    private final ByteBuffer bytes;

    /** @param what the name of these bytes in a sentence, such as "the superblock" */
    public Bytes(String what, byte[] bytes, ByteOrder order) {
        this.what = what;
        this.bytes = ByteBuffer.wrap(bytes).order(order);
    }

    public static Bytes little(String what, byte[] bytes) {
        return new Bytes(what, bytes, ByteOrder.LITTLE_ENDIAN);
    }

    public int size() {
        return bytes.capacity();
    }

    private int place(long at, long length) {
        if (at < 0 || length < 0 || at > size() - length) {
            throw Flaw.damaged(what + " has an out-of-range offset");
        }
        return (int) at;
    }

    /** @throws Flaw where these bytes are not all there */
    public void within(long at, long length) {
        place(at, length);
    }

    public int u8(long at) {
        return Byte.toUnsignedInt(bytes.get(place(at, 1)));
    }

    public int u16(long at) {
        return Short.toUnsignedInt(bytes.getShort(place(at, 2)));
    }

    public long u32(long at) {
        return Integer.toUnsignedLong(bytes.getInt(place(at, 4)));
    }

    public long i64(long at) {
        return bytes.getLong(place(at, 8));
    }

    public byte[] part(long at, long length) {
        int from = place(at, length);
        return Arrays.copyOfRange(bytes.array(), from, from + (int) length);
    }

    public String text(long at, long length) {
        return new String(part(at, length), StandardCharsets.UTF_8);
    }
}
