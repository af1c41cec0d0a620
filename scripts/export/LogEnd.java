package scripts.export;

import static java.nio.file.StandardOpenOption.WRITE;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;

import image.Crc32c;
import image.Flaw;
import image.Image;
import image.ImageFile;
import image.LogRecords;
import image.Message;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;

/**
 * The end of a copied log, to which records are added as etcd adds them (v3.6.12,
 * server/storage/wal/encoder.go). No log of a cluster is ever changed.
 */
public final class LogEnd {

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
     * Says that a quorum has the log up to this entry.
     *
     * @param segment the newest file of the log; a record that was written in part only is cut off
     */
    static void commit(Path segment, long index) throws IOException {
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

    private void append(int type, UnknownFieldSet.Builder message) throws IOException {
        ByteString data = message.build().toByteString();
        int sum = Crc32c.update(records.crc(), data.toByteArray());
        ByteString record =
                numbers(type, Integer.toUnsignedLong(sum))
                        .mergeLengthDelimitedField(3, data)
                        .build()
                        .toByteString();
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

    /** A protobuf message of numbers, which begin with field 1. */
    private static UnknownFieldSet.Builder numbers(long... values) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int n = 0; n < values.length; n++) {
            message.addField(
                    n + 1, UnknownFieldSet.Field.newBuilder().addVarint(values[n]).build());
        }
        return message;
    }
}
