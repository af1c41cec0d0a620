package disk;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class ToolTest {
    @TempDir Path folder;

    @AfterEach
    void clearInterrupt() {
        Thread.interrupted();
    }

    @Test
    void an_interrupt_is_reported_even_if_the_program_has_already_exited() {
        // The child keeps the output open until the JVM has reaped the shell.
        String script = "while kill -0 $$ 2>/dev/null; do sleep 0.1; done &";
        Thread.currentThread().interrupt();
        assertThrows(IOException.class, () -> Tool.SH.run("-c", script));
        assertTrue(Thread.interrupted());
    }

    /** Cleanup depends on this: an interrupted snapshot must still send SIGCONT to its writers. */
    @Test
    void an_interrupted_thread_still_runs_the_program() {
        Path file = folder.resolve("ran");
        Thread.currentThread().interrupt();
        assertThrows(IOException.class, () -> Tool.SH.run("-c", ": > \"$0\"", file));
        assertTrue(Files.exists(file));
    }
}
