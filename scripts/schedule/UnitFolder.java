package scripts.schedule;

import command.OutputFile;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A directory of systemd units, which may have those of another cluster. */
public record UnitFolder(Path path) {
    /** Where the runbook has the operator copy the units. */
    public static final UnitFolder INSTALLED = new UnitFolder(Path.of("/etc/systemd/system"));

    private static final Pattern CLUSTER =
            Pattern.compile("(?m)^ExecStart=.* --cluster[ =]['\"]?([a-z0-9.-]+)");

    /** Says which of these units exists for another cluster. */
    public Optional<String> conflict(Collection<String> units, String cluster) throws IOException {
        for (String unit : units) {
            Path file = path.resolve(unit);
            if (Files.isRegularFile(file) && Files.isReadable(file)) {
                Matcher named =
                        CLUSTER.matcher(Files.readString(file, StandardCharsets.ISO_8859_1));
                if (named.find() && !named.group(1).equals(cluster)) {
                    return Optional.of(file + " belongs to the cluster " + named.group(1));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * @param units their texts by file name
     */
    public void write(Map<String, String> units) throws IOException {
        Files.createDirectories(path);
        for (Map.Entry<String, String> unit : units.entrySet()) {
            new OutputFile(path.resolve(unit.getKey())).write(unit.getValue().stripTrailing());
        }
    }
}
