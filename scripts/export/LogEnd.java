package scripts.export;

import static java.nio.file.StandardOpenOption.WRITE;

import image.Crc32c;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Message;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;

/**
 * The end of a copied log, to which records are added as etcd adds them (v3.6.12,
 * server/storage/wal/encoder.go). No log of a cluster is ever changed.
 */
public final class LogEnd {
    private static final int BYTES = 2;

    private final LogRecords records = new LogRecords(this::take);
    private final Path segment;
    private Message state;

    private LogEnd(Path segment) throws IOException {
        this.segment = segment;
        try (ImageFile file = new ImageFile(segment)) {
            records.read(new Image(file), true);
        }
    }

    private void take(int type, byte[] data) {
        if (type == LogRecords.STATE) {
            state = new Message(data);
        }
    }

    /**
     * Cuts a log off where it is damaged, since etcd would not start from it.
     *
     * @param segments the files of the log in their order
     * @return the last entry that is left; empty where nothing is damaged
     */
    public static OptionalLong cut(List<Path> segments) throws IOException {
        long[] last = new long[1];
        LogRecords records =
                new LogRecords(
                        (type, data) -> {
                            if (type == LogRecords.ENTRY) {
                                last[0] = new Message(data).number(3);
                            }
                        });
        for (int n = 0; n < segments.size(); n++) {
            long before = last[0];
            try (ImageFile file = new ImageFile(segments.get(n))) {
                records.read(new Image(file), n == segments.size() - 1);
            } catch (Flaw damaged) {
                if (damaged.kind() != Flaw.Kind.DAMAGED) {
                    throw damaged;
                }
                boolean isOfUse = last[0] > before || n == 0; // else it may lack its own beginning
                for (Path rest : segments.subList(isOfUse ? n + 1 : n, segments.size())) {
                    Files.delete(rest);
                }
                if (isOfUse) {
                    try (FileChannel file = FileChannel.open(segments.get(n), WRITE)) {
                        file.truncate(records.end());
                    }
                }
                return OptionalLong.of(last[0]);
            }
        }
        return OptionalLong.empty();
    }

    /**
     * Says that a quorum has the log up to this entry.
     *
     * @param segment the newest file of the log; a record that was written in part only is cut off
     */
    public static void commit(Path segment, long index) throws IOException {
        LogEnd end = new LogEnd(segment);
        if (end.state == null) {
            throw Flaw.damaged("the WAL does not record its Raft term");
        }
        end.append(LogRecords.STATE, numbers(end.state.number(1), end.state.number(2), index));
    }

    /** Says that the member took a snapshot at this entry. */
    public static void snapshot(Path segment, long term, long index) throws IOException {
        new LogEnd(segment).append(LogRecords.SNAPSHOT, numbers(index, term));
    }

    private void append(int type, ByteArrayOutputStream message) throws IOException {
        byte[] data = message.toByteArray();
        int sum = Crc32c.update(records.crc(), data);
        ByteArrayOutputStream record = numbers(type, Integer.toUnsignedLong(sum));
        varint(record, 3 << 3 | BYTES);
        varint(record, data.length);
        record.writeBytes(data);
        int padding = (8 - record.size() % 8) % 8;
        long frame = record.size() | (padding == 0 ? 0 : (0x80L | padding) << 56);
        ByteBuffer bytes =
                ByteBuffer.allocate(8 + record.size() + padding).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(frame).put(record.toByteArray()).rewind();
        try (FileChannel file = FileChannel.open(segment, WRITE)) {
            file.truncate(records.end()).position(records.end());
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        }
    }

    /** A protobuf message of numbers: the first one is field 1. */
    private static ByteArrayOutputStream numbers(long... values) {
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        for (int n = 0; n < values.length; n++) {
            varint(message, n + 1L << 3);
            varint(message, values[n]);
        }
        return message;
    }

    private static void varint(ByteArrayOutputStream out, long value) {
        long rest = value;
        while (rest >>> 7 != 0) {
            out.write((int) (rest & 0x7F | 0x80));
            rest >>>= 7;
        }
        out.write((int) rest);
    }
}
