package scripts.recovery.run;

import scripts.recovery.observe.EvidenceFolders;
import scripts.recovery.observe.IncidentFile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/** The folder on this machine with the log, the reports and the safety copies of a recovery. */
public record Evidence(Path folder) {
    void create() throws IOException {
        Files.createDirectories(
                folder,
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    public void log(String line) {
        try {
            Path file = folder.resolve("recover.log");
            Files.writeString(
                    file, line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException ignored) {
            // The same line is on stderr, so a full disk is no reason to stop.
        }
    }

    /** Saves a file that only its owner can read, because the folder may be the operator's own. */
    void save(String name, String text) throws IOException {
        save(name, text.getBytes(StandardCharsets.UTF_8));
    }

    private void save(String name, byte[] bytes) throws IOException {
        Path part = Files.createTempFile(folder, name, ".part");
        try {
            Files.write(part, bytes);
            Files.move(part, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** The next record replaces the damaged ones on the nodes. */
    void keepDamaged(Map<String, byte[]> records) throws IOException {
        for (Map.Entry<String, byte[]> record : records.entrySet()) {
            String name = "damaged-" + record.getKey().replaceAll("[^\\w-]+", "_");
            save(name, record.getValue());
        }
    }

    void keepUnsaved(byte[] record) throws IOException {
        save(EvidenceFolders.UNSAVED, record);
    }

    /** The cluster has the record, so a copy here could only become outdated. */
    void dropRecords() throws IOException {
        Files.deleteIfExists(folder.resolve(EvidenceFolders.UNSAVED));
        IncidentFile.close(folder);
    }
}
