package process;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The time that a command goes by. A test has its own, which each wait turns forward, so that no
 * wait takes long.
 */
public interface Clock extends InstantSource {
    Clock SYSTEM =
            new Clock() {
                @Override
                public Instant instant() {
                    return Instant.now();
                }

                @Override
                public long nanos() {
                    return System.nanoTime();
                }

                @Override
                public void await(Object monitor, Duration longest) throws InterruptedException {
                    long millis = longest.plusNanos(999_999).toMillis(); // 0 would mean for ever
                    if (millis > 0) {
                        monitor.wait(millis);
                    }
                }
            };

    /** What only tells the time waits as this machine does. */
    static Clock of(InstantSource time) {
        return time instanceof Clock clock ? clock : SYSTEM;
    }

    /** For measuring how long something takes. Unlike the date, nobody corrects it. */
    long nanos();

    /** Waits so long, or until the monitor is notified. The caller holds the monitor. */
    void await(Object monitor, Duration longest) throws InterruptedException;

    /** Runs the task on the timer after the delay, unless it is cancelled first. */
    default Future<?> schedule(ScheduledExecutorService timer, Runnable task, Duration delay) {
        return timer.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    }
}
