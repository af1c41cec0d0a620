package scripts.recovery.state;

import cluster.Plural;

import report.TimeText;

import java.time.Instant;

/**
 * What is saved from a member's files. The record stores it.
 *
 * @param base the backup or snapshot to which the WAL is applied, or {@link Rebuild.Data#CURRENT}
 *     for the member's own database
 * @param index of the last entry that is saved
 * @param writes the write requests that the WAL adds to the database
 * @param isWhole whether the WAL was read to its end
 */
public record Salvage(String member, Rebuild.Data base, long index, long writes, boolean isWhole) {
    public boolean usesOwnDatabase() {
        return base.equals(Rebuild.Data.CURRENT);
    }

    public Rebuild.Data asData(String volume) {
        return new Rebuild.Data(volume, base.at(), volume + " " + base.location(), this);
    }

    String sentences() {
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
