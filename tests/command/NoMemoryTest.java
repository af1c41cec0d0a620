package command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import output.Console;

import picocli.CommandLine.Command;

import report.Outcome;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** A heap that is too small is no bug, whichever thread runs out of it. */
class NoMemoryTest {
    @Command(name = "large")
    private static final class Large extends ReportingCommand {
        private final boolean isInOtherThread;

        Large(boolean isInOtherThread) {
            this.isInOtherThread = isInOtherThread;
        }

        @Override
        protected Outcome run(Context ops) {
            return isInOtherThread ? CompletableFuture.supplyAsync(Large::fill).join() : fill();
        }

        private static Outcome fill() {
            throw new OutOfMemoryError("Java heap space");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void it_is_reported_as_no_memory(boolean isInOtherThread) {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(both, true, StandardCharsets.UTF_8);
        Console console =
                new Console(stream, stream, false, false, Map.of(), InstantSource.system());

        int code = new Large(isInOtherThread).run(new String[0], console);

        String shown = both.toString(StandardCharsets.UTF_8);
        assertEquals(22, code, shown);
        assertTrue(shown.contains("NO_MEMORY"), shown);
    }
}
