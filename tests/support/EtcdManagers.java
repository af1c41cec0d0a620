package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

import node.Programs;

/** The programs of etcd-manager that tests run: {@code etcd-manager-VERSION} on the PATH. */
public final class EtcdManagers {
    /** Of kops 1.36. */
    public static final String NEWEST = "20260707";
    /** Of kops 1.34.3 and 1.35.1. It is the last one that does not replace an empty member by itself. */
    public static final String WITHOUT_REPLACEMENT = "20260512";
    /** Of kops 1.33; it does not replace an empty member by itself, and cannot restore a backup of etcd 3.6. */
    public static final String OLDER = "20250803";

    private EtcdManagers() {
    }

    /** The line of etcd that the kops of this etcd-manager runs; empty for the newest. */
    public static String etcd(String version) {
        return version.equals(OLDER) ? "3.5" : "";
    }

    /** Skips the test where there is none, and where a node cannot be a machine of its own. */
    public static Path needs(String version) throws IOException {
        String lacks = Programs.lacks();
        assumeTrue(lacks.isEmpty(), lacks);
        return program("etcd-manager-" + version);
    }

    /** A folder with {@code etcd-manager-ctl} of this version, for the PATH. */
    public static Path ctl(String version, Path folder) throws IOException {
        Path program = program("etcd-manager-ctl-" + version);
        Path tools = Files.createDirectories(folder.resolve("ctl-" + version));
        Files.deleteIfExists(tools.resolve("etcd-manager-ctl"));
        Files.createSymbolicLink(tools.resolve("etcd-manager-ctl"), program);
        return tools;
    }

    /** Skips the test if this program, for example {@code etcd-manager-ctl-20260707}, is not on the PATH. */
    public static Path program(String name) {
        Optional<Path> installed = Programs.onPath(name);
        assumeTrue(installed.isPresent(), name + " is not on the PATH");
        return installed.get();
    }
}
