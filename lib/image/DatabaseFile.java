package image;

import history.Position;
import history.RaftPosition;
import history.RecordSource;
import history.StoredKeys;
import history.Writes;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * What a database in a file of its own holds.
 *
 * @param revision of the key-value store
 * @param applied up to here it has the log
 * @param term of the last entry that it has; 0 where etcd is older than 3.5, and does not say
 * @param members of the cluster
 * @param store what a comparison needs first
 */
public record DatabaseFile(
        long revision,
        long applied,
        long term,
        List<Member.Peer> members,
        Set<Alarm> alarms,
        StoredKeys store) {
    /** A database keeps its alarms through a backup and a restore. */
    public enum Alarm {
        NOSPACE,
        CORRUPT
    }

    /**
     * @param older reads the records before the last ones
     */
    public Position position(RecordSource older) {
        return new Position(
                new RaftPosition(term, applied),
                applied,
                OptionalLong.of(revision),
                Writes.ofDatabase(store, older));
    }

    /**
     * Looks at every page, as etcd does at its start.
     *
     * @throws Flaw where the database is damaged
     */
    public static DatabaseFile of(Path file) throws IOException {
        try (ImageFile source = new ImageFile(file)) {
            Database database = Database.of(new Image(source));
            database.check();
            StoredRecords records = new StoredRecords(database);
            return new DatabaseFile(
                    database.revision(),
                    database.consistentIndex(),
                    database.term(),
                    MemberData.peers(database),
                    database.alarms().stream()
                            .map(type -> type == 1 ? Alarm.NOSPACE : Alarm.CORRUPT)
                            .collect(Collectors.toSet()),
                    records.keys(database.consistentIndex(), records.tail()));
        }
    }

    /**
     * etcd starts with one intact meta page, but the programs that restore a database need both.
     */
    public static void repairMetaPages(Path file) throws IOException {
        ByteBuffer pages;
        try (ImageFile source = new ImageFile(file)) {
            pages = Database.of(new Image(source)).metaPages();
        }
        try (FileChannel target = FileChannel.open(file, StandardOpenOption.WRITE)) {
            while (pages.hasRemaining()) {
                target.write(pages);
            }
        }
    }

    /** The minor version of the etcd cluster that wrote it, such as 3.5.0. Empty if it has none. */
    public static String clusterVersion(Path file) throws IOException {
        try (ImageFile source = new ImageFile(file)) {
            byte[] version =
                    Database.of(new Image(source))
                            .records("cluster")
                            .getOrDefault("clusterVersion", new byte[0]);
            return new String(version, StandardCharsets.UTF_8);
        }
    }
}
