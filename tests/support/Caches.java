package support;

import java.nio.file.Path;

/**
 * The cache folders, found as ./jbang and .ci/tools find them. Java's user.home comes from
 * /etc/passwd, and differs from HOME in a GitHub container job.
 */
public final class Caches {
    private Caches() {}

    public static Path ofLauncher() {
        return base().resolve("etcd-ops");
    }

    public static Path ofTestTools() {
        return base().resolve("etcd-ops-test-tools");
    }

    private static Path base() {
        String chosen = System.getenv().getOrDefault("XDG_CACHE_HOME", "");
        return Path.of(chosen.isEmpty() ? System.getenv("HOME") + "/.cache" : chosen);
    }
}
