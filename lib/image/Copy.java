package image;

import history.Position;
import history.RaftPosition;
import history.StoredKeys;
import history.Writes;

import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One copy of a member's data on a volume, whether or not etcd-manager would start it.
 *
 * @param folder holds the folders wal and snap
 * @param token by which etcd-manager knows the cluster; empty for an older kops
 * @param movedAt when etcd-manager moved the data to data-trashcan; empty where it did not
 * @param writtenAt when the member last wrote
 * @param data without what only etcd-manager minds
 * @param database the file with the newest database, below the folder
 * @param place of this database on the volume
 */
public record Copy(
        String folder,
        String token,
        Optional<Instant> movedAt,
        Optional<Instant> writtenAt,
        Member data,
        String database,
        Writes writes,
        FilePlace place) {

    /** Up to here its database has the log. */
    public long applied() {
        return writes.keys().map(StoredKeys::applied).orElse(0L);
    }

    /** Of its database. */
    public long revision() {
        return writes.keys().map(StoredKeys::revision).orElse(0L);
    }

    /** A comparison can then read the records of its database. */
    Copy readFrom(FilePlace.Opener volume) {
        Writes readable = writes.readFrom(place.in(volume));
        return new Copy(folder, token, movedAt, writtenAt, data, database, readable, place);
    }

    public boolean isTrashed() {
        return movedAt.isPresent();
    }

    /** Whether keys can be had from it at all. */
    public boolean hasDatabase() {
        return !database.isEmpty();
    }

    /**
     * A database can be ahead of its WAL, if that is damaged or was copied while etcd wrote.
     * Without a database, this says only how far the WAL goes.
     */
    public Position position() {
        if (!hasDatabase()) {
            return new Position(data.end(), data.commit(), OptionalLong.empty(), writes);
        }
        long applied = applied();
        return new Position(
                        data.lastIndex() >= applied
                                ? data.end()
                                : RaftPosition.withUnknownTerm(applied),
                        Math.max(data.commit(), applied),
                        OptionalLong.of(revision()),
                        writes)
                .with(data.canStart() ? Position.Files.INTACT : Position.Files.DAMAGED_WAL);
    }

    /** How many entries of the log the database lacks; empty where the log cannot be read. */
    public OptionalLong entriesAfterDatabase() {
        return data.id().isEmpty()
                ? OptionalLong.empty()
                : OptionalLong.of(Math.max(0, data.lastIndex() - applied()));
    }
}
