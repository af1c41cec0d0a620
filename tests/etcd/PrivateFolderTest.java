package etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.OutputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** A private folder is deleted as soon as the input of its cleanup shell ends. */
class PrivateFolderTest {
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
