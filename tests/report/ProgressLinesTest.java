package report;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;

/** A terminal of 80 columns breaks no word of a progress line, and no command is split. */
class ProgressLinesTest {
    private static final String STEP =
            "Step 3/9 [0:12] Stop etcd and the API servers on all three control-plane nodes, and detach their volumes";

    private static List<String> printed(String line, boolean isTerminal) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        new Console(
                        stream,
                        stream,
                        isTerminal,
                        isTerminal,
                        Map.of("COLUMNS", "80"),
                        InstantSource.system())
                .progress(line);
        return bytes.toString(StandardCharsets.UTF_8).lines().toList();
    }

    @Test
    void a_long_line_continues_indented() {
        assertEquals(
                List.of(
                        "Step 3/9 [0:12] Stop etcd and the API servers on all three control-plane nodes,",
                        "    and detach their volumes"),
                printed(STEP, true));
    }

    @Test
    void a_command_and_a_line_in_a_pipe_stay_whole() {
        String command = "sh runbooks/commands.sh stop_etcd" + " i-0123456789abcdef0".repeat(3);
        assertEquals(List.of(command), printed(command, true));
        assertEquals(List.of(STEP), printed(STEP, false));
    }
}
