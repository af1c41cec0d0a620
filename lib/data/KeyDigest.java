package data;

import history.Write;

import image.DatabaseFile;
import image.Flaw;
import image.Revisions;
import image.Revisions.Revision;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * The keys of a database, each with its revisions and a hash of its value. It keeps no value,
 * because those include every Secret, and takes about 120 MB for a million keys.
 */
public final class KeyDigest {
    /** Of the heap, for two digests and their differences: a million keys per GiB of memory. */
    private static final int BYTES_PER_KEY = 480;

    /**
     * The last write to a key.
     *
     * @param folder the key up to its last slash, which many keys share
     * @param createdAt 0 if the write has deleted it
     */
    record Key(String folder, byte[] name, long createdAt, long writtenAt, long valueHash) {
        static final Comparator<Key> BY_NAME =
                Comparator.comparing(Key::folder).thenComparing(Key::name, Arrays::compareUnsigned);

        boolean exists() {
            return createdAt > 0;
        }

        String text() {
            return folder + new String(name, StandardCharsets.ISO_8859_1);
        }

        /** The same key in a copy that has no record of it. */
        Key absent() {
            return new Key(folder, name, 0, 0, 0);
        }
    }

    /** In the order of their names, without heartbeats. */
    final List<Key> keys;

    /** The revision of each record, oldest first. */
    final long[] revisions;

    /** Stands for the key and the value of each record. Odd if two histories can both have it. */
    final long[] records;

    /** The newest revision that has no record. A deletion up to there may have left no trace. */
    final long lastGap;

    private KeyDigest(Builder read, long lastGap) {
        keys = read.keys;
        revisions = read.revisions.build().toArray();
        records = read.records.build().toArray();
        this.lastGap = lastGap;
    }

    /**
     * @throws Flaw if the database is damaged
     */
    public static KeyDigest of(Path database) throws IOException {
        Builder builder = new Builder();
        DatabaseFile contents = Revisions.verify(database, builder);
        return builder.endingAt(contents.revision());
    }

    /** Takes the revisions of a database, oldest first. */
    public static final class Builder implements Consumer<Revision> {
        private final Map<String, String> folders = new HashMap<>();
        private final LongStream.Builder revisions = LongStream.builder();
        private final LongStream.Builder records = LongStream.builder();
        private List<Key> keys = new ArrayList<>();
        private final long mostKeys = Runtime.getRuntime().maxMemory() / BYTES_PER_KEY;
        private int distinctKeys;
        private long last = 1;
        private long lastGap;

        @Override
        public void accept(Revision write) {
            String key = write.key();
            Write hashed = Write.put(key, write.value());
            boolean mayRepeat =
                    write.isDeletion()
                            || hashed.kind() == Write.Kind.MASTER_LEASE
                            || hashed.kind() == Write.Kind.COMPACTION;
            revisions.add(write.number());
            records.add((hashed.key() + hashed.value()) << 1 | (mayRepeat ? 1 : 0));
            lastGap = write.number() > last + 1 ? write.number() - 1 : lastGap;
            last = write.number();
            if (hashed.kind() != Write.Kind.OBJECT) {
                return;
            }
            int slash = key.lastIndexOf('/') + 1;
            keys.add(
                    new Key(
                            folders.computeIfAbsent(key.substring(0, slash), folder -> folder),
                            key.substring(slash).getBytes(StandardCharsets.ISO_8859_1),
                            write.isDeletion() ? 0 : write.createdAt(),
                            write.number(),
                            hashed.value()));
            if (keys.size() > Math.min(2L * distinctKeys, mostKeys + mostKeys / 4)) {
                dropSuperseded();
            }
        }

        /** The sort is stable, so the last write to a key stays behind its earlier ones. */
        private void dropSuperseded() {
            keys.sort(Key.BY_NAME);
            List<Key> newest = new ArrayList<>();
            for (int n = 0; n < keys.size(); n++) {
                if (n + 1 == keys.size()
                        || Key.BY_NAME.compare(keys.get(n), keys.get(n + 1)) != 0) {
                    newest.add(keys.get(n));
                }
            }
            keys = newest;
            distinctKeys = newest.size();
            if (distinctKeys > mostKeys) {
                // Java would collect garbage for minutes before it came to the same end.
                throw new OutOfMemoryError("more than " + mostKeys + " keys to compare");
            }
        }

        public KeyDigest endingAt(long revision) {
            dropSuperseded();
            return new KeyDigest(this, revision > last ? revision : lastGap);
        }
    }
}
