package report;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import output.Console;

import process.Clock;
import process.Stop;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;

/** While recover waits for a yes, it holds copies of every Secret. */
class UnansweredQuestionTest {
    /** Presses Ctrl-C after an hour. */
    private static final class Hour implements Clock {
        private Duration passed = Duration.ZERO;

        @Override
        public Instant instant() {
            return Instant.EPOCH.plus(passed);
        }

        @Override
        public long nanos() {
            return passed.toNanos();
        }

        @Override
        public void await(Object monitor, Duration longest) {
            passed = passed.plus(longest);
            if (passed.toHours() > 0) {
                ((Stop) monitor).ask();
            }
        }
    }

    @Test
    void silence_is_a_no_within_an_hour() throws IOException {
        ByteArrayOutputStream shown = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(shown, true, StandardCharsets.UTF_8);
        Hour clock = new Hour();
        Stop stop = new Stop();
        stop.goBy(clock);
        Console console = new Console(stream, stream, false, false, Map.of(), clock);

        try (PipedOutputStream keyboard = new PipedOutputStream()) {
            InputStream silent = new PipedInputStream(keyboard);
            assertEquals("", console.ask("Type yes: ", silent, stop));
        }

        assertEquals(0, clock.passed.toHours());
        assertTrue(shown.toString(StandardCharsets.UTF_8).contains("No answer"));
    }
}
