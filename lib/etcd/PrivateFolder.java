package etcd;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A folder for the Secrets of a cluster, which only its owner may enter. It goes away with this
 * process, however the process ends. A shell waits for that and deletes the folder: after SIGKILL
 * nothing of a process can do so itself.
 */
public record PrivateFolder(Path path, Process deleting) implements AutoCloseable {
    private static final String PREFIX = "etcd-ops-";
    private static final Pattern NAME = Pattern.compile(PREFIX + "(\\d{1,9})-[\\w.]+");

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

    /** Makes a folder. One that was left by a loss of power goes away first. */
    public static PrivateFolder in(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            for (Path left : files.filter(PrivateFolder::isLeftOver).toList()) {
                end(deleting(left));
            }
        }
        String prefix = PREFIX + ProcessHandle.current().pid() + "-";
        Path path = Files.createTempDirectory(parent, prefix);
        PrivateFolder made = new PrivateFolder(path, deleting(path));
        try {
            Files.createFile(marker(path));
        } catch (IOException noRoom) {
            made.close();
            throw noRoom;
        }
        return made;
    }

    /**
     * Shows that we made this very folder, so a renamed or copied one is kept. The file is empty,
     * because contents may not survive a power loss. open_copy in commands.sh creates it too.
     */
    private static Path marker(Path folder) {
        return folder.resolve(folder.getFileName() + ".temporary");
    }

    private static boolean isLeftOver(Path folder) {
        Matcher name = NAME.matcher(folder.getFileName().toString());
        return name.matches()
                && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty()
                && Files.exists(marker(folder))
                && isPrivate(folder);
    }

    /** Whether this is a folder, not a link, that belongs to this user and has mode 0700. */
    public static boolean isPrivate(Path folder) {
        try {
            PosixFileAttributes found =
                    Files.readAttributes(
                            folder, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            return found.isDirectory()
                    && PosixFilePermissions.toString(found.permissions()).equals("rwx------")
                    && isOwned(folder);
        } catch (IOException gone) {
            return false;
        }
    }

    /** Java 17 cannot identify a user without an entry in /etc/passwd, as in many containers. */
    private static boolean isOwned(Path folder) throws IOException {
        List<String> arguments = List.of(folder.toAbsolutePath().toString());
        Process test = DetachedProcess.shell("[ -O \"$1\" ]\n", arguments).start();
        return test.onExit().join().exitValue() == 0;
    }

    private static Process deleting(Path folder) throws IOException {
        return DetachedProcess.shell(DELETE, List.of(folder.toAbsolutePath().toString()))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    private static void end(Process deleting) throws IOException {
        deleting.getOutputStream().close();
        deleting.onExit().join();
    }

    @Override
    public void close() throws IOException {
        end(deleting);
        if (Files.exists(path)) { // somebody killed the shell
            end(deleting(path));
        }
        if (Files.exists(path)) {
            throw new IOException(path + " contains Secrets and could not be deleted");
        }
    }
}
