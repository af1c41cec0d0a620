package node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;

/**
 * An ssh that hides the user's own. The scenarios' addresses are in kops' default VPC range, so the
 * real ssh could reach a real node.
 *
 * <p>It is not deleted with the simulator. A shell with the printed variables, or a child of
 * COMMAND, can outlive the simulator, and would then find the real ssh.
 */
final class SimulatorSsh {
    private static final String SCRIPT =
            """
            #!/bin/sh
            # Written by etcd-ops practice-cloud. The stub of a rehearsal calls only the simulator.
            set -f
            IFS=:
            for folder in $PATH; do
                case ${folder%/} in
                    stand-ins | */stand-ins)
                        if [ -f "$folder/.recorded" ] && [ -x "$folder/ssh" ]; then
                            exec "$folder/ssh" "$@"
                        fi
                        ;;
                esac
            done
            echo "ssh is disabled in the local AWS simulator, unless its nodes are running" \\
                "(--etcd --etcd-manager FILE). For real hosts, open a new shell" >&2
            exit 255
            """;

    private SimulatorSsh() {}

    /** Returns the folder to put on the PATH. */
    static Path install(Map<String, String> env) throws IOException {
        String cache = env.getOrDefault("XDG_CACHE_HOME", "");
        String home = env.getOrDefault("HOME", System.getProperty("user.home"));
        Path base = cache.isEmpty() ? Path.of(home, ".cache") : Path.of(cache);
        try {
            return installIn(base.resolve("etcd-ops/simulator").toAbsolutePath());
        } catch (IOException unusable) {
            return installIn(Files.createTempDirectory("etcd-ops-simulator").toAbsolutePath());
        }
    }

    private static Path installIn(Path folder) throws IOException {
        if (folder.toString().contains(":")) {
            throw new IOException("cannot put " + folder + " on the PATH, because it has a colon");
        }
        // The launcher shares this cache, and uses it only if it is private.
        var ownerOnly =
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));
        Files.createDirectories(folder, ownerOnly);
        Path draft = Files.createTempFile(folder, "ssh", ".new", ownerOnly);
        try {
            // On a noexec mount, a shell would skip this ssh and run the next one.
            if (!Files.isExecutable(Files.writeString(draft, SCRIPT))) {
                throw new IOException("cannot disable ssh, because " + folder + " is noexec");
            }
            // Another simulator may be using the file.
            Files.move(draft, folder.resolve("ssh"), StandardCopyOption.ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(draft);
        }
        return folder;
    }
}
