package image;

import history.RecordSource;
import history.StoredWrite;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;

/** Reads and checks every stored revision of a database file. The values include every Secret. */
public final class Revisions {
    /** Eight bytes, an underscore and eight bytes. A deletion has one more. */
    private static final int NAME_LENGTH = 17;

    /**
     * A write to one key (etcd 3.5.35, api/mvccpb/kv.proto).
     *
     * @param createdAt the revision that created the key
     * @param version how often the key was written since, including then
     */
    public record Revision(
            long number,
            String key,
            long createdAt,
            long version,
            byte[] value,
            boolean isDeletion) {}

    private final Consumer<Revision> listener;
    private byte[] previous = new byte[0];

    private Revisions(Consumer<Revision> listener) {
        this.listener = listener;
    }

    /**
     * Checks every page and every revision. bbolt has no checksums, so a changed byte inside a key
     * or a value goes unnoticed.
     *
     * @throws Flaw if the database is damaged
     */
    public static DatabaseFile verify(Path file) throws IOException {
        return verify(file, revision -> {});
    }

    /** The same, and the listener is given each revision. */
    public static DatabaseFile verify(Path file, Consumer<Revision> listener) throws IOException {
        DatabaseFile contents = DatabaseFile.of(file);
        read(file, listener);
        return contents;
    }

    /** Oldest first. */
    public static void read(Path file, Consumer<Revision> listener) throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            Database.of(new PageReader(channel)).revisions(new Revisions(listener)::take);
        }
    }

    /** Stands for a key where the names would not fit into memory. */
    public static long hash(String key) {
        return UUID.nameUUIDFromBytes(key.getBytes(StandardCharsets.ISO_8859_1))
                .getLeastSignificantBits();
    }

    /** Reads the records that a comparison asks for, as a {@link RecordSource} does. */
    public static List<StoredWrite> read(Path file, List<StoredWrite.Revision> bounds, int count)
            throws IOException {
        try (FileChannel channel = FileChannel.open(file)) {
            return new StoredRecords(Database.of(new PageReader(channel))).read(bounds, count);
        }
    }

    private void take(byte[] name, byte[] stored) {
        if (Arrays.compareUnsigned(previous, name) >= 0) {
            throw Flaw.damaged("the database has an invalid revision");
        }
        previous = name;
        parse(name, stored).ifPresent(listener);
    }

    /** Empty for the record that a revision bump leaves. */
    static Optional<Revision> parse(byte[] name, byte[] stored) {
        boolean isDeletion = name.length == NAME_LENGTH + 1 && name[NAME_LENGTH] == 't';
        if (!isDeletion && name.length != NAME_LENGTH || name[Long.BYTES] != '_') {
            throw Flaw.damaged("the database has an invalid revision");
        }
        if (stored.length == 0) {
            return Optional.empty();
        }
        long number = ByteBuffer.wrap(name).getLong();
        Message pair = new Message(stored);
        String key = new String(pair.bytes(1), StandardCharsets.ISO_8859_1);
        if (key.isEmpty() || !isDeletion && pair.number(3) != number) {
            throw Flaw.damaged("the database has an invalid record at revision " + number);
        }
        return Optional.of(
                new Revision(
                        number, key, pair.number(2), pair.number(4), pair.bytes(5), isDeletion));
    }

    /**
     * The leaves are scattered over the file, so a cache of large blocks would read it many times.
     */
    private static final class PageReader implements Content {
        private static final int PAGE = 4096;

        private final FileChannel file;
        private final long size;
        private long keptAt;
        private byte[] kept = new byte[0];

        PageReader(FileChannel file) throws IOException {
            this.file = file;
            size = file.size();
        }

        @Override
        public long size() {
            return size;
        }

        @Override
        public byte[] read(long at, int length) {
            if (at < 0 || at > size - length) {
                throw Flaw.damaged("the database points past its end");
            }
            int from = (int) (at % PAGE);
            if (length > PAGE - from) {
                return fetch(at, length);
            }
            if (kept.length == 0 || keptAt != at - from) {
                keptAt = at - from;
                kept = fetch(keptAt, (int) Math.min(PAGE, size - keptAt));
            }
            return Arrays.copyOfRange(kept, from, from + length);
        }

        private byte[] fetch(long at, int length) {
            ByteBuffer bytes = ByteBuffer.allocate(length);
            try {
                while (bytes.hasRemaining()) {
                    if (file.read(bytes, at + bytes.position()) < 0) {
                        throw Flaw.damaged("the database points past its end");
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes.array();
        }
    }
}
