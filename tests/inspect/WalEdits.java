package inspect;

import com.google.protobuf.ByteString;

import data.WalFile;

import image.Image;
import image.ImageFile;
import image.Log;
import image.LogRecords;
import image.Message;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Damages a WAL, or changes it as etcd would have in a situation that is hard to bring about. */
final class WalEdits {
    private WalEdits() {}

    /** Records a Raft snapshot after the last entry. */
    static void addSnapshot(Path segment, long term, long index) throws IOException {
        LogRecords records = new LogRecords((type, data) -> {});
        try (ImageFile file = new ImageFile(segment)) {
            records.read(new Image(file), true);
        }
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(records.end()).position(records.end());
            new WalFile(Channels.newOutputStream(file), records.crc())
                    .append(LogRecords.SNAPSHOT, WalFile.message(index, term));
        }
    }

    /** Flips a bit in the record that follows the write of this key. */
    static void flipAfter(Path segment, String key) throws IOException {
        long checksum = endOfWrite(segment, key) + 11;
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.seek(checksum);
            int old = file.read();
            file.seek(checksum);
            file.write(old ^ 1);
        }
    }

    /** Ends the file with the write of this key. */
    static void cutAfter(Path segment, String key) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(endOfWrite(segment, key));
        }
    }

    /** Leaves a gap of ten entries after the last one of an earlier copy of the file. */
    static void removeAfter(Path segment, Path earlier) throws IOException {
        long last;
        try (ImageFile file = new ImageFile(earlier)) {
            last = Log.of(List.of(new Image(file)), true).lastIndex();
        }
        List<Map.Entry<Integer, byte[]>> kept = new ArrayList<>();
        try (ImageFile file = new ImageFile(segment)) {
            new LogRecords((type, data) -> kept.add(Map.entry(type, data)))
                    .read(new Image(file), true);
        }
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            long size = file.length();
            file.setLength(0);
            WalFile wal = new WalFile(Channels.newOutputStream(file.getChannel()), 0);
            for (Map.Entry<Integer, byte[]> record : kept) {
                boolean isEntry = record.getKey() == LogRecords.ENTRY;
                long index = isEntry ? new Message(record.getValue()).number(3) : 0;
                if (index <= last || index > last + 10) {
                    wal.append(record.getKey(), ByteString.copyFrom(record.getValue()));
                }
            }
            file.setLength(size);
        }
    }

    private static long endOfWrite(Path segment, String key) throws IOException {
        try (ImageFile file = new ImageFile(segment)) {
            ByteBuffer bytes = ByteBuffer.wrap(new Image(file).read(0, 1 << 20));
            int at = new String(bytes.array(), StandardCharsets.ISO_8859_1).lastIndexOf(key);
            int end = 0;
            while (end <= at) {
                long frame = bytes.order(ByteOrder.LITTLE_ENDIAN).getLong(end);
                int padding = frame < 0 ? (int) (frame >>> 56 & 7) : 0;
                end += Long.BYTES + (int) frame + padding;
            }
            return end;
        }
    }
}
