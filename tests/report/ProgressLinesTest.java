package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import output.Console;
import output.ProgressBar;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** On a terminal, no word or command of a progress line is broken, and the bar overwrites none. */
public class ProgressLinesTest {
    private static final String STEP =
            "Step 3/9 [0:12] Stop etcd and the API servers on all three control-plane nodes, and detach their volumes";

    private static List<String> printed(String line, boolean isTerminal) {
        return printed(isTerminal, 80, console -> console.progress(line));
    }

    private static List<String> printed(boolean isTerminal, int columns, Consumer<Console> run) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        Map<String, String> env = Map.of("COLUMNS", "" + columns);
        run.accept(
                new Console(stream, stream, isTerminal, isTerminal, env, InstantSource.system()));
        return screen(bytes.toString(StandardCharsets.UTF_8));
    }

    /** The lines that a terminal shows: text after a carriage return overwrites its line. */
    public static List<String> screen(String sent) {
        List<String> lines = new ArrayList<>();
        for (String line : sent.split("\n")) {
            StringBuilder shown = new StringBuilder();
            for (String part : line.split("\r")) {
                shown.replace(0, part.length(), part);
            }
            lines.add(shown.toString().stripTrailing());
        }
        return lines;
    }

    @Test
    void whatever_is_logged_replaces_the_bar() {
        Consumer<Console> run =
                console -> {
                    ProgressBar bar = new ProgressBar(console, "Reading");
                    bar.show(10, "21 blocks");
                    console.routine("Read snap-1");
                    bar.show(20, "42 blocks");
                    console.quiet().err().println("WARNING");
                    bar.show(30, "63 blocks");
                    console.error("denied", "aws");
                };
        assertEquals(
                List.of("Read snap-1", "WARNING", "Error: denied", "Try: aws"),
                printed(true, 80, run));
    }

    @Test
    void a_read_that_ends_late_does_not_draw_over_the_report() {
        Consumer<Console> run =
                console -> {
                    ProgressBar bar = new ProgressBar(console, "Reading");
                    bar.done();
                    bar.show(99, "84 blocks");
                    console.out().println("HEALTHY");
                };
        assertEquals(List.of("HEALTHY"), printed(true, 80, run));
    }

    @Test
    void the_bar_does_not_wrap_on_a_narrow_terminal() {
        String bar =
                printed(
                                true,
                                50,
                                console ->
                                        new ProgressBar(console, "Reading").show(50, "1000 blocks"))
                        .get(0);
        assertTrue(bar.length() < 50 && bar.endsWith("] 50%  1000 blocks"), bar);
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
