package command;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A file that a command writes at its end. A regular file is replaced atomically, so that nobody
 * reads half of it, and keeps its mode. Anything else is appended to, as with {@code >>}.
 */
public record OutputFile(Path file) {
    static final OutputFile STDOUT = new OutputFile(Path.of("/dev/stdout"));

    /** These cannot be opened again by name if they are sockets, as under systemd. */
    private static final Map<String, FileDescriptor> STREAMS =
            Map.of("1", FileDescriptor.out, "2", FileDescriptor.err);

    /** Linux gives up after as many (path_resolution(7)). */
    private static final int MAX_LINKS = 40;

    /** A file that cannot be written is a usage error, so this is asked before any work. */
    public boolean isWritable() {
        try {
            Path target = target();
            if (isDescriptor(target)) {
                // Java has its jars open for reading. The link's mode shows that (proc_pid_fd(5)).
                return Files.getPosixFilePermissions(target, NOFOLLOW_LINKS).contains(OWNER_WRITE);
            }
            if (Files.exists(target) && !Files.isWritable(target)) {
                return false;
            }
            return isRegularOrNew(target)
                    ? Files.isDirectory(target.getParent()) && Files.isWritable(target.getParent())
                    : !Files.isDirectory(target) && !isBlockDevice(target);
        } catch (IOException e) {
            return false;
        }
    }

    /** Whether the user can read the text here afterwards. */
    boolean keepsText() {
        return Files.isRegularFile(file) && !file.startsWith("/dev") && !file.startsWith("/proc");
    }

    boolean isSame(OutputFile other) {
        try {
            Path one = target();
            Path two = other.target();
            return Files.exists(one) && Files.exists(two)
                    ? Files.isSameFile(one, two)
                    : one.endsWith(two.getFileName())
                            && Files.isSameFile(one.getParent(), two.getParent());
        } catch (IOException e) {
            return false;
        }
    }

    public void write(String text) throws IOException {
        Path target = target();
        byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
        if (isDescriptor(target) && Files.isSameFile(target.getParent(), Path.of("/dev/fd"))) {
            FileDescriptor own = STREAMS.get(target.getFileName().toString());
            if (own != null) {
                new FileOutputStream(own).write(bytes); // It stays open for the rest of the run.
                return;
            }
        }
        if (!isRegularOrNew(target)) {
            Files.write(target, bytes, StandardOpenOption.APPEND);
            return;
        }
        String random = Long.toHexString(ThreadLocalRandom.current().nextLong());
        Path part = target.resolveSibling(".report-" + random + ".part");
        try {
            // Unlike createTempFile, this gives a new file the mode that the umask leaves.
            try (OutputStream out = Files.newOutputStream(part, StandardOpenOption.CREATE_NEW)) {
                if (Files.exists(target)) {
                    Files.setPosixFilePermissions(part, Files.getPosixFilePermissions(target));
                }
                out.write(bytes);
            }
            try {
                Files.move(part, target, StandardCopyOption.ATOMIC_MOVE);
            } catch (FileSystemException _) {
                // A file that is mounted into a container cannot be replaced.
                Files.write(target, bytes);
            }
        } finally {
            Files.deleteIfExists(part);
        }
    }

    /** Follows symbolic links, also to a file that does not exist yet, but not a descriptor. */
    private Path target() throws IOException {
        Path at = file.toAbsolutePath();
        for (int links = 0; Files.isSymbolicLink(at) && !isDescriptor(at); links++) {
            if (links == MAX_LINKS) {
                throw new IOException("too many symbolic links");
            }
            at = at.resolveSibling(Files.readSymbolicLink(at));
        }
        return at;
    }

    private static boolean isDescriptor(Path path) throws IOException {
        Path folder = path.getParent();
        return folder != null && folder.toRealPath().toString().matches("/dev/fd|/proc/.*/fd");
    }

    private static boolean isRegularOrNew(Path target) throws IOException {
        return !isDescriptor(target) && (Files.isRegularFile(target) || !Files.exists(target));
    }

    /** A report would destroy the disk. */
    private static boolean isBlockDevice(Path target) throws IOException {
        return ((int) Files.getAttribute(target, "unix:mode") & 0170000) == 0060000;
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
