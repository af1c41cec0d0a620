package report;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/** The cache of {@code ./jbang}, for commands that JBang starts. {@code ./jbang} also clears it. */
public final class OwnCache {
    private OwnCache() {}

    /**
     * Makes it where there is none. What it holds is executed. So it must belong to this user, and
     * nobody else may be able to write there.
     */
    public static Path open() throws IOException {
        String caches = System.getenv("XDG_CACHE_HOME");
        if (caches == null || caches.isEmpty()) {
            caches = System.getenv("HOME") + "/.cache";
        }
        Path cache = Path.of(caches, "etcd-ops");
        if (!cache.isAbsolute()) {
            throw new IOException("no HOME");
        }
        Set<PosixFilePermission> ours = PosixFilePermissions.fromString("rwx------");
        if (!Files.exists(cache)) {
            Files.createDirectories(cache.getParent());
            Files.createDirectory(cache, PosixFilePermissions.asFileAttribute(ours));
        }
        String owner = Files.getOwner(cache).getName();
        boolean isOurs = owner.equals(ProcessHandle.current().info().user().orElse(owner));
        if (!isOurs || !Files.getPosixFilePermissions(cache).equals(ours)) {
            throw new IOException(cache + " can be written by others");
        }
        return cache;
    }

    /** With all that is in it. What a link leads to stays. */
    public static void delete(File file) {
        File[] inside = Files.isSymbolicLink(file.toPath()) ? null : file.listFiles();
        for (File each : inside == null ? new File[0] : inside) {
            delete(each);
        }
        file.delete();
    }
}
