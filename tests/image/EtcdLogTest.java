package image;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Which damage etcd takes for a write that was cut short, and how far a log then goes. */
class EtcdLogTest {
    private static final int FILE = 16 << 10;

    /** Writes a log as etcd does: a record has a length, a checksum that goes on from the record before, and padding. */
    private static final class Files {
        private final ByteArrayOutputStream file = new ByteArrayOutputStream();
        private int crc;

        Files(int before) {
            crc = before;
            record(4, new byte[0], before);
            data(1, numbers(1, 0xA, 2, 0xC));
            state(2, 5);
        }

        static byte[] numbers(long... fieldsAndValues) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            for (int n = 0; n < fieldsAndValues.length; n += 2) {
                varint(out, fieldsAndValues[n] << 3);
                varint(out, fieldsAndValues[n + 1]);
            }
            return out.toByteArray();
        }

        private static void varint(ByteArrayOutputStream out, long value) {
            long rest = value;
            while (rest >>> 7 != 0) {
                out.write((int) (rest & 0x7F | 0x80));
                rest >>>= 7;
            }
            out.write((int) rest);
        }

        private void data(int type, byte[] data) {
            crc = Crc32c.update(crc, data);
            record(type, data, crc);
        }

        private void record(int type, byte[] data, int sum) {
            ByteArrayOutputStream record = new ByteArrayOutputStream();
            record.writeBytes(numbers(1, type, 2, Integer.toUnsignedLong(sum)));
            record.write(3 << 3 | 2);
            varint(record, data.length);
            record.writeBytes(data);
            int padding = (8 - record.size() % 8) % 8;
            long frame = record.size() | (padding == 0 ? 0 : (0x80L | padding) << 56);
            file.writeBytes(ByteBuffer.allocate(8).order(ByteOrder.LITTLE_ENDIAN).putLong(frame).array());
            file.writeBytes(record.toByteArray());
            file.writeBytes(new byte[padding]);
        }

        Files state(long term, long commit) {
            data(3, numbers(1, term, 2, 0xA, 3, commit));
            return this;
        }

        Files entry(long term, long index, int length) {
            ByteArrayOutputStream entry = new ByteArrayOutputStream();
            entry.writeBytes(numbers(1, 0, 2, term, 3, index));
            byte[] data = new byte[length];
            Arrays.fill(data, (byte) 'v');
            entry.write(4 << 3 | 2);
            varint(entry, length);
            entry.writeBytes(data);
            data(2, entry.toByteArray());
            return this;
        }

        Files snapshot(long term, long index) {
            data(5, numbers(1, index, 2, term));
            return this;
        }

        int size() {
            return file.size();
        }

        byte[] bytes() {
            return Arrays.copyOf(file.toByteArray(), FILE);
        }
    }

    private static String read(boolean all, byte[]... files) {
        try {
            Log log = Log.of(Stream.of(files).map(Held::new).map(Content.class::cast).toList(), all);
            if (!log.damage().isEmpty()) {
                return "DAMAGED: " + log.damage();
            }
            return log.lastTerm() + "/" + log.lastIndex() + " commit " + log.commit();
        } catch (Flaw flaw) {
            return flaw.kind() + ": " + flaw.getMessage();
        }
    }

    record Row(String name, UnaryOperator<byte[]> damage, String expected) {
        @Override
        public String toString() {
            return name;
        }
    }

    private static UnaryOperator<byte[]> zeros(int from, int to) {
        return bytes -> {
            Arrays.fill(bytes, from, to, (byte) 0);
            return bytes;
        };
    }

    private static final Files TWO = new Files(0).entry(2, 6, 100);
    private static final int LAST = TWO.size();
    private static final int END = TWO.entry(2, 7, 2000).size();
    private static final String WRONG = "DAMAGED: the WAL is damaged: a record has an invalid checksum";

    static List<Row> rows() {
        return List.of(
                new Row("nothing", bytes -> bytes, "2/7 commit 5"),
                new Row("from a sector on nothing was written", zeros(LAST / 512 * 512 + 1024, END), "2/6 commit 5"),
                new Row("one whole sector in the middle is missing", zeros(LAST / 512 * 512 + 512, LAST / 512 * 512 + 1024),
                        "2/6 commit 5"),
                new Row("less than a sector is missing at the end", zeros(END - 60, END), WRONG),
                new Row("less than a sector is missing in the middle", zeros(LAST / 512 * 512 + 513, LAST / 512 * 512 + 1024),
                        WRONG),
                new Row("a bit is flipped", bytes -> {
                    bytes[LAST + 1000] ^= 1;
                    return bytes;
                }, WRONG),
                new Row("the file is cut within the record", bytes -> Arrays.copyOf(bytes, END - 9), "2/6 commit 5"),
                new Row("the file is cut within the length", bytes -> Arrays.copyOf(bytes, LAST + 3), "2/6 commit 5"),
                new Row("the record was never written", zeros(LAST, END), "2/6 commit 5"),
                new Row("all is zeros", zeros(0, END), "DAMAGED: the WAL has no member metadata"));
    }

    @ParameterizedTest
    @MethodSource("rows")
    void the_last_file_ends_as_etcd_would_end_it(Row row) {
        assertEquals(row.expected, read(false, row.damage.apply(TWO.bytes())));
    }

    @Test
    void only_the_last_file_may_end_early() {
        byte[] torn = zeros(LAST / 512 * 512 + 1024, END).apply(TWO.bytes());
        byte[] next = new Files(TWO.crc).entry(2, 8, 10).bytes();
        assertEquals(WRONG, read(true, torn, next));
        assertEquals("2/8 commit 5", read(true, TWO.bytes(), next));
        assertEquals("2/8 commit 5", read(false, torn, next));
    }

    @Test
    void a_file_follows_the_file_before_it() {
        assertEquals("DAMAGED: the WAL is damaged: a WAL file does not continue the previous one",
                read(true, TWO.bytes(), new Files(7).entry(2, 8, 10).bytes()));
    }

    @Test
    void a_file_that_was_just_begun_sends_the_reader_to_the_file_before() {
        assertEquals("2/7 commit 9", read(false, TWO.bytes(), new Files(TWO.crc).state(3, 9).bytes()));
    }

    @Test
    void an_entry_that_comes_again_replaces_what_followed_it() {
        assertEquals("3/6 commit 5", read(false, new Files(0).entry(2, 6, 9).entry(2, 7, 9).entry(3, 6, 9).bytes()));
    }

    @Test
    void a_received_snapshot_is_the_end_until_an_entry_follows() {
        Files received = new Files(0).entry(2, 6, 9).snapshot(4, 900).state(4, 900);
        assertEquals("4/900 commit 900", read(false, received.bytes()));
        assertEquals("4/901 commit 900", read(false, received.entry(4, 901, 9).bytes()));
    }

    /** A member takes a snapshot of its own beside the raft loop, which may write down a received one meanwhile. */
    @Test
    void a_received_snapshot_is_the_end_although_an_older_one_was_written_down_after_it() {
        Files files = new Files(0).entry(2, 6, 9).snapshot(4, 900).state(4, 900).snapshot(2, 6);
        assertEquals("4/900 commit 900", read(false, files.bytes()));
    }

    @Test
    void a_snapshot_without_its_commit_does_not_count() {
        assertEquals("2/6 commit 5", read(false, new Files(0).entry(2, 6, 9).snapshot(4, 900).bytes()));
    }

    @Test
    void records_that_are_nonsense_under_a_right_checksum_end_in_a_verdict() {
        Random random = new Random(1);
        for (int seed = 0; seed < 5000; seed++) {
            Files files = new Files(0).entry(2, 6, 9);
            byte[] data = new byte[random.nextInt(40)];
            random.nextBytes(data);
            files.data(random.nextInt(7), data);
            assertTrue(read(true, files.bytes()).matches("-?\\d+/-?\\d+ commit -?\\d+|(DAMAGED|UNREADABLE): .*"));
        }
    }

    /** A checksum over a whole is that over its parts, one after the other. */
    @Test
    void a_checksum_goes_on_from_any_value() {
        Random random = new Random(1);
        for (int n = 0; n < 1000; n++) {
            byte[] all = new byte[random.nextInt(64)];
            random.nextBytes(all);
            int cut = random.nextInt(all.length + 1);
            CRC32C whole = new CRC32C();
            whole.update(all);
            assertEquals((int) whole.getValue(), Crc32c.update(Crc32c.update(0, Arrays.copyOf(all, cut)),
                    Arrays.copyOfRange(all, cut, all.length)));
        }
    }

    /** A file of the log, as a volume would hold it. */
    private record Held(byte[] bytes) implements Content {
        @Override
        public long size() {
            return bytes.length;
        }

        @Override
        public byte[] read(long at, int length) {
            return Bytes.little("a file", bytes).part(at, length);
        }
    }
}
