package scripts.recovery.state;

import cluster.Plural;

import output.TimeText;

import java.time.Instant;

/**
 * What is saved from a member's files. The record stores it.
 *
 * @param base the backup or snapshot to which the WAL is applied, or {@link Rebuild.Data#CURRENT}
 *     for the member's own database
 * @param index of the last entry that is saved
 * @param writes the write requests that the WAL adds to the database
 * @param isWhole whether the WAL was read to its end
 * @param trashedAt when etcd-manager replaced the etcd cluster of these files, in milliseconds; 0
 *     if it has not
 */
public record Salvage(
        String member,
        Rebuild.Data base,
        long index,
        long writes,
        boolean isWhole,
        long trashedAt) {
    public boolean isFromTrashcan() {
        return trashedAt > 0;
    }

    public boolean usesOwnDatabase() {
        return base.equals(Rebuild.Data.CURRENT);
    }

    public Rebuild.Data asData(String name) {
        long at = isFromTrashcan() ? trashedAt : base.at();
        return new Rebuild.Data(name, at, name + " " + base.location(), this);
    }

    String sentences() {
        if (!isFromTrashcan()) {
            return databaseAndWal();
        }
        String reset =
                "Just before the reset at "
                        + TimeText.minute(Instant.ofEpochMilli(trashedAt))
                        + " UTC";
        return isWhole ? reset : reset + ". " + databaseAndWal();
    }

    private String databaseAndWal() {
        String database =
                usesOwnDatabase()
                        ? "The database of member " + member
                        : "The %s of %s UTC"
                                .formatted(
                                        base.isInS3() ? "S3 backup" : "snapshot",
                                        TimeText.minute(Instant.ofEpochMilli(base.at())));
        String end = isWhole ? "was read to its end" : "is unreadable after entry " + index;
        return "%s, plus %s from the WAL of %s, which %s"
                .formatted(database, Plural.of(writes, "later write"), member, end);
    }
}
