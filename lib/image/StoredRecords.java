package image;

import history.StoredKeys;
import history.StoredWrite;
import history.StoredWrite.Revision;
import history.Write;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Reads some records of a key-value store for a comparison, without names and values. */
record StoredRecords(Database database) {

    /**
     * @param applied the Raft index up to which the database has the log
     */
    StoredKeys keys(long applied, List<StoredWrite> newest) {
        return new StoredKeys(
                database.revision(), applied, database.compacted(), database.purged(), newest);
    }

    List<StoredWrite> tail() {
        return read(List.of(Revision.endOf(Long.MAX_VALUE)), StoredKeys.TAIL);
    }

    /** For each bound in turn, so many records at or below it, newest first. */
    List<StoredWrite> read(List<Revision> bounds, int count) {
        List<StoredWrite> found = new ArrayList<>();
        for (Revision bound : bounds) {
            int wanted = found.size() + count;
            ByteBuffer last = ByteBuffer.allocate(18).putLong(bound.main()).put((byte) '_');
            database.revisionsDownFrom(
                    last.putLong(bound.sub()).put((byte) 't').array(),
                    (name, stored) -> {
                        Revisions.parse(name, stored).ifPresent(it -> found.add(of(name, it)));
                        return found.size() < wanted;
                    });
        }
        return found;
    }

    private static StoredWrite of(byte[] name, Revisions.Revision revision) {
        long sub = new Bytes("a revision", name, ByteOrder.BIG_ENDIAN).i64(Long.BYTES + 1);
        Write write =
                revision.isDeletion()
                        ? Write.deletion(revision.key())
                        : Write.put(revision.key(), revision.value());
        return new StoredWrite(
                new Revision(revision.number(), sub),
                revision.createdAt(),
                write,
                WriteTime.seconds(write, revision.value()));
    }
}
