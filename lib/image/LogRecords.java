package image;

import java.util.Arrays;

/**
 * Reads the records of a member's log, file by file. The rules are those of etcd,
 * server/storage/wal/decoder.go of v3.6.12.
 */
public final class LogRecords {
    public static final int METADATA = 1;
    public static final int ENTRY = 2;
    public static final int STATE = 3;
    public static final int CRC = 4;
    public static final int SNAPSHOT = 5;

    /**
     * How much is fetched ahead: a call takes some 20 ms or more, and many are under way at once.
     */
    static final long AHEAD = 12 << 20;

    private static final int SECTOR = 512;

    /**
     * A segment is cut at 64 MB (SegmentSizeBytes), and etcd takes no request above 10 MiB without
     * a warning.
     */
    private static final long LONGEST = 32 << 20;

    /** Is told of each record but the checksums, in the order of the log. */
    public interface Listener {
        void record(int type, byte[] data);
    }

    private final Listener listener;
    private int crc;
    private long end;

    public LogRecords(Listener listener) {
        this.listener = listener;
    }

    /** Where the last whole record of the file ends that was read last. */
    public long end() {
        return end;
    }

    /** The checksum of all that was read, from which the next record goes on. */
    public int crc() {
        return crc;
    }

    public void read(Content segment, boolean isLast) {
        end = 0;
        long expected = 0;
        while (end + 8 <= segment.size()) {
            if (end >= expected) {
                segment.expect(end, 2 * AHEAD);
                expected = end + AHEAD;
            }
            long frame = Bytes.little("the WAL", segment.read(end, 8)).i64(0);
            if (frame == 0) {
                return; // preallocated
            }
            long length = frame & 0xFFFFFFFFFFFFFFL;
            long padding = frame < 0 ? frame >>> 56 & 7 : 0;
            if (length + padding > segment.size() - end - 8) {
                torn(isLast, "a record extends past the end of its file");
                return;
            }
            if (length > LONGEST) {
                throw Flaw.damaged("a WAL record is too large for etcd");
            }
            byte[] bytes = segment.read(end + 8, (int) (length + padding));
            try {
                record(new Message(padding == 0 ? bytes : Arrays.copyOf(bytes, (int) length)));
            } catch (Flaw flaw) {
                if (flaw.kind() == Flaw.Kind.UNREADABLE) {
                    throw flaw; // whole, and of a form that only a newer etcd knows
                }
                torn(isLast && hasEmptySector(bytes, end + 8), flaw.getMessage());
                return;
            }
            end += 8 + length + padding;
        }
        if (end < segment.size()) {
            torn(isLast, "a file ends in the middle of a record");
        }
    }

    /** A last record that was written in part only was never acknowledged: etcd cuts it off. */
    private static void torn(boolean mayBe, String why) {
        if (!mayBe) {
            throw Flaw.damaged("the WAL is damaged: " + why);
        }
    }

    /** A write that was cut short leaves whole sectors of zeros (isTornEntry). */
    private static boolean hasEmptySector(byte[] bytes, long at) {
        for (int from = 0; from < bytes.length; ) {
            int to = (int) Math.min(bytes.length, from + SECTOR - (at + from) % SECTOR);
            if (Arrays.equals(bytes, from, to, new byte[SECTOR], 0, to - from)) {
                return true;
            }
            from = to;
        }
        return false;
    }

    private void record(Message record) {
        int sum = (int) record.number(2);
        if (record.number(1) == CRC) { // begins a file, and says how the file before ended
            if (crc != 0 && crc != sum) {
                throw Flaw.damaged("a WAL file does not continue the previous one");
            }
            crc = sum;
            return;
        }
        byte[] data = record.bytes(3);
        int now = Crc32c.update(crc, data);
        if (now != sum) {
            throw Flaw.damaged("a record has an invalid checksum");
        }
        crc = now;
        listener.record((int) record.number(1), data);
    }
}
