package support;

import practice.PracticeClock;

import process.Clock;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;

/**
 * The clock of a practice cloud, for a command that runs against it. Whoever waits turns it
 * forward, so that no test waits and what EC2 does later comes in time.
 */
record CloudClock(PracticeClock cloud) implements Clock {
    @Override
    public Instant instant() {
        return cloud.now();
    }

    @Override
    public long nanos() {
        return Duration.between(Instant.EPOCH, cloud.now()).toNanos();
    }

    /**
     * Waits that begin side by side pass side by side. An interrupt ends a wait, as it does on the
     * real clock.
     */
    @Override
    public void await(Object monitor, Duration longest) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        cloud.advanceTo(
                cloud.now()
                        .plus(longest)
                        .plusNanos(999_999)); // the cloud's time is in whole milliseconds
    }

    /** Never runs the task: a timer counts wall time, which depends on the load of the machine. */
    @Override
    public Future<?> schedule(ScheduledExecutorService timer, Runnable task, Duration delay) {
        return new CompletableFuture<Void>();
    }
}
