package data;

import history.RecordSource;
import history.StoredWrite;

import image.Flaw;
import image.PackedDatabase;
import image.Revisions;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Reads records of a copy on this machine. A packed one is unpacked when it is first asked.
 *
 * @param folder a private one, which has the database or gets it
 */
public record LocalRecords(Path packed, Path folder) implements RecordSource {
    /**
     * @param copy a packed database in a private folder, or a folder with a member's files
     */
    public static LocalRecords of(Path copy) {
        return new LocalRecords(copy, Files.isDirectory(copy) ? copy : copy.getParent());
    }

    @Override
    public Optional<List<StoredWrite>> read(List<StoredWrite.Revision> bounds, int count) {
        try {
            return Optional.of(Revisions.read(database(), bounds, count));
        } catch (Flaw | IOException | UncheckedIOException unreadable) {
            return Optional.empty();
        }
    }

    private Path database() throws IOException {
        Path database = MemberFiles.database(folder);
        if (!Files.exists(database)) {
            Path part = Files.createDirectories(database.getParent()).resolve("db.part");
            try {
                PackedDatabase.unpack(packed, part);
                Files.move(part, database);
            } finally {
                Files.deleteIfExists(part);
            }
        }
        return database;
    }
}
