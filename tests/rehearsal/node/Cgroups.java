package node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A child of this process's cgroup in every hierarchy, so the limits of the caller still apply.
 * When this process ends, however it ends, everything in these cgroups is killed and removed.
 */
final class Cgroups implements AutoCloseable {

    private static final Path ROOT = Path.of("/sys/fs/cgroup");

    /** Waits for the end of its input. A frozen process ignores SIGKILL until it is thawed. */
    private static final String CLEAN_UP =
            """
            trap '' HUP INT TERM
            cat > /dev/null
            for attempt in $(seq 600); do
                find "$@" -name freezer.state -exec sh -c 'echo THAWED > "$1"' sh {} ';'
                find "$@" -name cgroup.procs -exec cat {} + | sort -u | xargs -r kill -KILL
                find "$@" -depth -type d -exec rmdir {} +
                left=''
                for cgroup; do [ ! -e "$cgroup" ] || left=yes; done
                [ "$left" ] || exit 0
                sleep 0.2
            done
            exit 1
            """;

    private final Map<String, Path> byHierarchy = new TreeMap<>();
    private final Process cleanUp;

    Cgroups(String name) throws IOException {
        own().forEach((hierarchy, parent) -> byHierarchy.put(hierarchy, parent.resolve(name)));
        List<String> command = new ArrayList<>(List.of("sh", "-c", CLEAN_UP, "sh"));
        byHierarchy.values().forEach(cgroup -> command.add(cgroup.toString()));
        cleanUp =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
        for (Path cgroup : byHierarchy.values()) {
            Files.createDirectory(cgroup);
        }
    }

    /** Whether this machine has cgroup v1 hierarchies in which this process may create cgroups. */
    static boolean areAvailable() throws IOException {
        Map<String, Path> own = own();
        return own.containsKey("freezer") && own.values().stream().allMatch(Files::isWritable);
    }

    /** The cgroups of this process, by the folder name of their hierarchy. */
    private static Map<String, Path> own() throws IOException {
        Map<String, Path> own = new TreeMap<>();
        for (String line : Files.readAllLines(Path.of("/proc/self/cgroup"))) {
            String[] fields = line.split(":", 3);
            String hierarchy = fields[1].isEmpty() ? "unified" : fields[1].replace("name=", "");
            if (Files.isDirectory(ROOT.resolve(hierarchy))) {
                own.put(hierarchy, Path.of(ROOT.resolve(hierarchy) + fields[2]));
            }
        }
        return own;
    }

    /** One line for each cgroup: the hierarchy, a space, and the path. */
    List<String> lines() {
        return byHierarchy.entrySet().stream().map(e -> e.getKey() + " " + e.getValue()).toList();
    }

    @Override
    public void close() {
        try {
            cleanUp.getOutputStream().close();
            if (cleanUp.onExit().join().exitValue() != 0) {
                throw new IOException("cannot remove the cgroups " + byHierarchy.values());
            }
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }
}
