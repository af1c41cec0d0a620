package scripts.recovery.observe;

import scripts.recovery.state.RecoveryRecord;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** The evidence folders on this machine. */
public record EvidenceFolders(Map<String, String> env) {
    /** The copy of a record that no node could store yet. */
    public static final String UNSAVED = "recover-record.json";

    /** The folder for a recovery that has none here yet. It has the name that commands.sh uses. */
    public Path newFolder(RecoveryRecord record) {
        Path named = home().resolve(record.id());
        return Files.isDirectory(named) ? named : variable("EVIDENCE").orElse(named);
    }

    List<Path> all() {
        List<Path> folders = new ArrayList<>(variable("EVIDENCE").stream().toList());
        try (Stream<Path> entries = Files.list(home())) {
            entries.filter(entry -> entry.getFileName().toString().startsWith("incident-"))
                    .sorted()
                    .forEach(folders::add);
        } catch (IOException none) {
            // Without a home directory, this machine has no earlier folders.
        }
        return folders.stream().distinct().toList();
    }

    private Path home() {
        return variable("INCIDENTS")
                .or(() -> variable("HOME"))
                .orElse(Path.of("").toAbsolutePath());
    }

    private Optional<Path> variable(String name) {
        return Optional.ofNullable(env.get(name))
                .filter(value -> !value.isEmpty())
                .map(value -> Path.of(value).toAbsolutePath());
    }
}
