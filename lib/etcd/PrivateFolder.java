package etcd;

import process.ExitCode;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A folder for the Secrets of a cluster, which only its owner may enter. It goes away with this
 * process, however the process ends. A shell waits for that and deletes the folder: after SIGKILL
 * nothing of a process can do so itself. If the shell dies too, the next run deletes it.
 *
 * @param lock on the marker. Unlike a process id, it means the same in every container
 */
public record PrivateFolder(Path path, Process deleting, FileChannel lock)
        implements AutoCloseable {
    private static final Pattern NAME = Pattern.compile("etcd-ops-\\w+-[\\w.]+");

    /** A process loses its lock when it closes any descriptor of the file (fcntl(2)). */
    private static final Set<Path> OWN_NAMES = ConcurrentHashMap.newKeySet();

    /** A write to a FIFO fails if no process has it open for reading. */
    private static final String HAS_NO_READER =
            """
            trap '' PIPE
            exec 3<>"$1" 4>"$1" 3<&-
            ! echo >&4
            """;

    /** Its input ends with the process that holds the other end. */
    private static final String DELETE =
            """
            trap '' HUP INT TERM
            while read -r _; do :; done
            for _ in 1 2 3 4 5 6 7 8 9 10; do rm -rf "$1" && exit; sleep 1; done
            """;

    /** Where temporary files go. */
    public static Path parent(Map<String, String> env) {
        return Path.of(env.getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
    }

    /** Makes a folder, after a {@link #sweep}. */
    public static PrivateFolder in(Path parent) throws IOException {
        sweep(parent);
        if (!Files.isDirectory(parent) || !Files.isWritable(parent)) {
            throw new IOException(parent + " is not a writable folder");
        }
        Path path = Files.createTempDirectory(parent, "etcd-ops-data-");
        OWN_NAMES.add(path.getFileName());
        Process deleting = deleting(path);
        try {
            // Another run must never see the marker without its lock.
            Path unnamed = Files.createFile(path.resolve("lock"));
            FileChannel lock = FileChannel.open(unnamed, StandardOpenOption.WRITE);
            lock.lock();
            Files.move(unnamed, marker(path));
            return new PrivateFolder(path, deleting, lock);
        } catch (IOException noRoom) {
            end(deleting);
            throw noRoom;
        }
    }

    /** Deletes the folders whose owners were ended by a power loss, or with their container. */
    public static synchronized void sweep(Path parent) {
        try (Stream<Path> files = Files.list(parent)) {
            for (Path left : files.filter(PrivateFolder::isLeftOver).toList()) {
                end(deleting(left));
            }
        } catch (IOException unusable) {
            // A run that needs the folder says so.
        }
    }

    /**
     * Shows that we made this very folder, so a renamed or copied one is kept. The file is empty,
     * because contents may not survive a power loss.
     */
    private static Path marker(Path folder) {
        return folder.resolve(folder.getFileName() + ".temporary");
    }

    private static boolean isLeftOver(Path folder) {
        return NAME.matcher(folder.getFileName().toString()).matches()
                && !OWN_NAMES.contains(folder.getFileName())
                && Files.exists(marker(folder))
                && isPrivate(folder)
                && isReleased(marker(folder));
    }

    /** A shell cannot lock a file, so the marker of open_copy in commands.sh is an open FIFO. */
    private static boolean isReleased(Path marker) {
        try {
            if (!Files.isRegularFile(marker)) {
                return holds(HAS_NO_READER, marker);
            }
            try (FileChannel file = FileChannel.open(marker)) {
                return file.tryLock(0, Long.MAX_VALUE, true) != null;
            }
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Whether this is a folder, not a link, that belongs to this user and has mode 0700. */
    private static boolean isPrivate(Path folder) {
        try {
            PosixFileAttributes found =
                    Files.readAttributes(
                            folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            // java.base cannot identify a user without an entry in /etc/passwd, as in many
            // containers.
            return found.isDirectory()
                    && PosixFilePermissions.toString(found.permissions()).equals("rwx------")
                    && holds("[ -O \"$1\" ]\n", folder);
        } catch (IOException gone) {
            return false;
        }
    }

    private static boolean holds(String condition, Path file) throws IOException {
        List<String> arguments = List.of(file.toAbsolutePath().toString());
        Process test = DetachedProcess.shell(condition, arguments).start();
        return ExitCode.of(test) == 0;
    }

    private static Process deleting(Path folder) throws IOException {
        return DetachedProcess.shell(DELETE, List.of(folder.toAbsolutePath().toString()))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    private static void end(Process deleting) throws IOException {
        deleting.getOutputStream().close();
        ExitCode.of(deleting);
    }

    @Override
    public void close() throws IOException {
        end(deleting);
        if (Files.exists(path)) { // somebody killed the shell
            end(deleting(path));
        }
        lock.close();
        OWN_NAMES.remove(path.getFileName());
        if (Files.exists(path)) {
            throw new IOException(path + " contains Secrets and could not be deleted");
        }
    }
}
