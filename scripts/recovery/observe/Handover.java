package scripts.recovery.observe;

import cluster.Plan;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.databind.ObjectMapper;

import etcd.PrivateFolder;

import report.Report;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/**
 * Passes what a plan has read to the next run, through the evidence folder. An entry is a JSON
 * value and perhaps files, under a key that changes whenever its source does. An entry that is
 * missing, damaged or from another release is simply read again. Other users may be able to write
 * to the evidence folder, so only a private folder in it is read, written or deleted.
 */
final class Handover {
    private static final ObjectMapper JSON =
            new ObjectMapper()
                    .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                    .setVisibility(PropertyAccessor.IS_GETTER, Visibility.NONE);
    private static final String FACTS = "facts.json";
    private static final String FILES = "files";

    /**
     * @param files a file or a folder
     */
    record Entry<T>(T facts, Optional<Path> files) {}

    private final String name;
    private final List<Path> earlier;
    private final Map<String, Entry<?>> entries = new HashMap<>();

    /**
     * @param subject tells the cluster from all others
     */
    Handover(EvidenceFolders folders, String subject) {
        name = "copies-" + Plan.fingerprint(List.of(subject));
        earlier =
                folders.all().stream()
                        .map(folder -> folder.resolve(name))
                        .filter(PrivateFolder::isPrivate)
                        .toList();
    }

    void put(String key, Entry<?> entry) {
        entries.put(key, entry);
    }

    /** Moves the files of an earlier run into a new private folder. */
    <T> Optional<Entry<T>> take(String key, Class<T> type, Databases databases) {
        for (Path folder : earlier) {
            Path stored = folder.resolve(nameOf(key));
            try {
                if (!entries.containsKey(key) && Files.isDirectory(stored)) {
                    entries.put(key, load(stored, type, databases.newFolder()));
                }
            } catch (IOException | UncheckedIOException damaged) {
                // Its source is read again.
            }
        }
        return Optional.ofNullable(entries.get(key))
                .map(entry -> new Entry<>(type.cast(entry.facts), entry.files));
    }

    private static <T> Entry<T> load(Path stored, Class<T> type, Path into) throws IOException {
        move(stored, into);
        if (!Files.readString(Path.of(stored + ".crc")).equals(checksum(into))) {
            Databases.delete(into);
            throw new IOException("wrong checksum");
        }
        return new Entry<>(
                JSON.readValue(into.resolve(FACTS).toFile(), type),
                Optional.of(into.resolve(FILES)).filter(Files::exists));
    }

    /** Moves all entries into the evidence folder. Returns their folder if it has a database. */
    Optional<Path> store(Path evidence) throws IOException {
        Path folder = evidence.resolve(name);
        if (entries.isEmpty() || !createPrivate(folder)) {
            return Optional.empty();
        }
        try {
            for (Map.Entry<String, Entry<?>> entry : entries.entrySet()) {
                store(entry.getValue(), folder.resolve(nameOf(entry.getKey())));
            }
        } catch (IOException | UncheckedIOException noRoom) {
            deleteIfExists(folder);
            return Optional.empty();
        }
        return Optional.of(folder)
                .filter(
                        any ->
                                entries.values().stream()
                                        .anyMatch(entry -> entry.files.isPresent()));
    }

    private static boolean createPrivate(Path folder) {
        try {
            Files.createDirectories(
                    folder,
                    PosixFilePermissions.asFileAttribute(
                            PosixFilePermissions.fromString("rwx------")));
            return PrivateFolder.isPrivate(folder);
        } catch (IOException noRoom) {
            return false;
        }
    }

    private static void store(Entry<?> entry, Path stored) throws IOException {
        Files.createDirectories(stored);
        JSON.writeValue(stored.resolve(FACTS).toFile(), entry.facts);
        if (entry.files.isPresent()) {
            move(entry.files.get(), stored.resolve(FILES));
        }
        Files.writeString(Path.of(stored + ".crc"), checksum(stored));
    }

    /** Deletes what earlier runs have left, and each evidence folder that had nothing else. */
    void deleteEarlier() throws IOException {
        for (Path folder : earlier) {
            deleteIfExists(folder);
            if (folder.getParent().getFileName().toString().startsWith("incident-")) {
                folder.getParent().toFile().delete();
            }
        }
    }

    private static void deleteIfExists(Path folder) throws IOException {
        if (Files.exists(folder)) {
            Databases.delete(folder);
        }
    }

    private static String nameOf(String key) {
        return UUID.nameUUIDFromBytes(
                        (Report.TOOL_VERSION + " " + key).getBytes(StandardCharsets.UTF_8))
                .toString();
    }

    /** File by file, because the target can be on another file system. */
    private static void move(Path from, Path to) throws IOException {
        for (Path file : filesIn(from)) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(target.getParent());
            Files.move(file, target);
        }
    }

    private static String checksum(Path folder) throws IOException {
        CRC32C sum = new CRC32C();
        for (Path file : filesIn(folder)) {
            sum.update(folder.relativize(file).toString().getBytes(StandardCharsets.UTF_8));
            Files.copy(file, new CheckedOutputStream(OutputStream.nullOutputStream(), sum));
        }
        return Long.toHexString(sum.getValue());
    }

    private static List<Path> filesIn(Path folder) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }
}
