package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import process.Clock;
import process.Stop;

import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;

class SlowCallsTest {
    private final ManualClock clock = new ManualClock();
    private final List<String> printed = new ArrayList<>();

    @Test
    void a_call_is_reported_after_five_seconds() {
        call(Duration.ofSeconds(5));
        assertEquals(List.of("Still waiting for AWS: describing volumes"), printed);
    }

    @Test
    void a_faster_call_is_never_reported() {
        call(Duration.ofMillis(4_999));
        clock.advance(Duration.ofMinutes(1));
        assertTrue(printed.isEmpty(), printed::toString);
    }

    /** The call only advances the clock. It sends no request. */
    private void call(Duration duration) {
        Stop stop = new Stop();
        stop.goBy(clock);
        Connection.open(
                        Optional.of("eu-central-1"),
                        Optional.empty(),
                        Optional.of(URI.create("http://127.0.0.1:1")),
                        Map.of())
                .until(stop, printed::add)
                .ask("describing volumes", () -> clock.advance(duration));
    }

    /** Holds one scheduled task, and runs it when the test advances the time far enough. */
    private static final class ManualClock implements Clock {
        private Instant now = Instant.EPOCH;
        private Instant due = Instant.MAX;
        private FutureTask<Void> scheduled;

        Instant advance(Duration duration) {
            now = now.plus(duration);
            if (!now.isBefore(due)) {
                scheduled.run();
            }
            return now;
        }

        @Override
        public Future<?> schedule(ScheduledExecutorService timer, Runnable task, Duration delay) {
            due = now.plus(delay);
            scheduled = new FutureTask<>(task, null);
            return scheduled;
        }

        @Override
        public Instant instant() {
            return now;
        }

        @Override
        public long nanos() {
            return Duration.between(Instant.EPOCH, now).toNanos();
        }

        @Override
        public void await(Object monitor, Duration longest) {
            advance(longest);
        }
    }
}
