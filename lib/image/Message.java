package image;

import java.util.ArrayList;
import java.util.List;

/** The fields of a protobuf message, by number. Of a field that comes again the last one counts, as protobuf has it. */
public final class Message {
    private final Bytes bytes;
    private long at;

    public Message(byte[] bytes) {
        this.bytes = Bytes.little("a protobuf message", bytes);
        fields(0, null); // whatever is asked later, a message that is cut is found now
    }

    /** A number; 0 where there is none. */
    public long number(int field) {
        return fields(field, null);
    }

    /** The bytes of a field; empty where there are none. */
    public byte[] bytes(int field) {
        List<byte[]> all = all(field);
        return all.isEmpty() ? new byte[0] : all.get(all.size() - 1);
    }

    public List<byte[]> all(int field) {
        List<byte[]> all = new ArrayList<>();
        fields(field, all);
        return all;
    }

    private long fields(int wanted, List<byte[]> parts) {
        long number = 0;
        for (at = 0; at < bytes.size(); ) {
            long key = varint();
            boolean isWanted = key >>> 3 == wanted;
            switch ((int) (key & 7)) {
                case 0 -> {
                    long value = varint();
                    number = isWanted ? value : number;
                }
                case 1 -> skip(8);
                case 2 -> {
                    long length = varint();
                    long from = at;
                    skip(length);
                    if (isWanted && parts != null) {
                        parts.add(bytes.part(from, length));
                    }
                }
                case 5 -> skip(4);
                default -> throw Flaw.damaged("a protobuf message has a field of an unknown type");
            }
        }
        return number;
    }

    private void skip(long length) {
        if (length < 0 || length > bytes.size() - at) {
            throw Flaw.damaged("a protobuf message is truncated");
        }
        at += length;
    }

    private long varint() {
        long value = 0;
        for (int shift = 0; shift < 70; shift += 7) {
            int next = bytes.u8(at++);
            value |= shift < 64 ? (long) (next & 0x7F) << shift : 0;
            if (next < 0x80) {
                return value;
            }
        }
        throw Flaw.damaged("a protobuf message has a varint that is too long");
    }
}
