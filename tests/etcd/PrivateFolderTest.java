package etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A private folder is deleted when its process ends, or by the next run. No other folder is. */
class PrivateFolderTest {
    /** Linux and macOS have no such process id. */
    private static final String OF_DEAD_PROCESS = "etcd-ops-99999999-";

    @TempDir private Path parent;

    private Path folder(String name, String mode) throws IOException {
        Path folder = Files.createDirectory(parent.resolve(name));
        Files.writeString(folder.resolve("db"), "data");
        return Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString(mode));
    }

    private static Path marked(Path folder, String name) throws IOException {
        Files.createFile(folder.resolve(name + ".temporary"));
        return folder;
    }

    private Path leftover(String name, String mode) throws IOException {
        return marked(folder(name, mode), name);
    }

    @Test
    void a_new_folder_is_private_and_has_its_marker() throws IOException {
        try (PrivateFolder made = PrivateFolder.in(parent)) {
            assertEquals(
                    "rwx------",
                    PosixFilePermissions.toString(Files.getPosixFilePermissions(made.path())));
            assertEquals(
                    List.of(made.path().getFileName() + ".temporary"),
                    List.of(made.path().toFile().list()));
        }
    }

    @Test
    void what_a_power_loss_has_left_is_deleted() throws IOException {
        leftover(OF_DEAD_PROCESS + "123", "rwx------");
        leftover(OF_DEAD_PROCESS + "copy.aB3xYz", "rwx------");
        leftover("etcd-ops-1-123", "rwx------"); // of a container, and a PID 1 is always alive

        PrivateFolder.in(parent).close();

        assertEquals(List.of(), List.of(parent.toFile().list()));
    }

    /** Holds a folder until it is killed. */
    public static void main(String[] args) throws IOException {
        try (PrivateFolder made = PrivateFolder.in(Path.of(args[0]))) {
            PrivateFolder.sweep(Path.of(args[0])); // must not release its own lock
            System.out.println(made.path());
            System.in.read();
        }
    }

    /** Kills the owner with its children, as the end of a container does. */
    private void assertKeptOnlyWhileOwned(String... command) throws Exception {
        Process owner = new ProcessBuilder(command).start();
        Path folder = Path.of(owner.inputReader().readLine());
        PrivateFolder.sweep(parent);
        assertTrue(Files.exists(folder));

        owner.descendants().forEach(ProcessHandle::destroyForcibly);
        owner.destroyForcibly().waitFor();
        PrivateFolder.sweep(parent);
        assertFalse(Files.exists(folder));
    }

    @Test
    void the_folder_of_another_run_is_kept_as_long_as_it_lives() throws Exception {
        assertKeptOnlyWhileOwned(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                getClass().getName(),
                parent.toString());
    }

    @Test
    void the_folder_of_a_shell_is_kept_as_long_as_its_fifo_is_open() throws Exception {
        Path folder = folder(OF_DEAD_PROCESS + "copy.aB3xYz", "rwx------");
        String holding = "m=$0/${0##*/}.temporary && mkfifo $m && exec 9<>$m && echo $0 && read _";
        assertKeptOnlyWhileOwned("sh", "-c", holding, folder.toString());
    }

    @Test
    void a_folder_that_only_looks_like_a_leftover_is_kept() throws IOException {
        String link = OF_DEAD_PROCESS + "link";
        List<Path> kept =
                List.of(
                        folder("etcd-ops-2026-11-21-export", "rwx------"),
                        folder(OF_DEAD_PROCESS + "unmarked", "rwx------"),
                        marked(
                                folder(OF_DEAD_PROCESS + "renamed", "rwx------"),
                                OF_DEAD_PROCESS + "123"),
                        leftover(OF_DEAD_PROCESS + "shared", "rwxr-xr-x"),
                        Files.createSymbolicLink(
                                parent.resolve(link), marked(folder("target", "rwx------"), link)));

        PrivateFolder.in(parent).close();

        kept.forEach(folder -> assertTrue(Files.exists(folder.resolve("db")), folder.toString()));
    }

    @Test
    @Tag("ci")
    void root_keeps_the_folder_of_another_user() throws IOException {
        assumeTrue(Files.getAttribute(parent, "unix:uid").equals(0), "chown needs root");
        Path foreign = leftover(OF_DEAD_PROCESS + "123", "rwx------");
        Files.setAttribute(foreign, "unix:uid", 65534);

        PrivateFolder.in(parent).close();

        assertTrue(Files.exists(foreign.resolve("db")));
    }

    @Test
    void a_shell_keeps_its_input_on_a_machine_without_setsid() throws Exception {
        Process shell =
                DetachedProcess.inGroup("cat", List.of()).redirectError(Redirect.DISCARD).start();
        try (OutputStream input = shell.getOutputStream()) {
            input.write("open".getBytes(StandardCharsets.UTF_8));
        }
        byte[] echoed = shell.getInputStream().readAllBytes();
        assertEquals("open", new String(echoed, StandardCharsets.UTF_8));
    }
}
