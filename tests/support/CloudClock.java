package support;

import practice.Cloud;
import practice.PracticeClock;

import process.Clock;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;

/**
 * The clock of a practice cloud, for a command that runs against it. Whoever waits turns it
 * forward, so that no test waits and what EC2 does later comes in time.
 */
record CloudClock(PracticeClock cloud, Supplier<Duration> shortestWait) implements Clock {
    CloudClock(PracticeClock cloud) {
        this(cloud, () -> Duration.ZERO);
    }

    /** Sleeps longer while a command only polls snapshots, because every poll costs real time. */
    static CloudClock withFewPolls(Cloud cloud) {
        return new CloudClock(cloud.clock(), () -> Duration.ofSeconds(isPolling(cloud) ? 45 : 0));
    }

    /** Sleeps for minutes once EC2 has refused a snapshot because its volume has too many. */
    static CloudClock withFewRetries(Cloud cloud) {
        return new CloudClock(cloud.clock(), () -> Duration.ofMinutes(isBlocked(cloud) ? 8 : 0));
    }

    private static boolean isBlocked(Cloud cloud) {
        return cloud.journal().stream()
                .anyMatch(call -> call.outcome().equals("ConcurrentSnapshotLimitExceeded"));
    }

    private static boolean isPolling(Cloud cloud) {
        List<Cloud.Request> calls = cloud.journal();
        return calls.size() > 3
                && calls.subList(calls.size() - 3, calls.size()).stream()
                        .allMatch(call -> call.action().equals("DescribeSnapshots"));
    }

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
                        .plus(Collections.max(List.of(longest, shortestWait.get())))
                        .plusNanos(999_999)); // the cloud's time is in whole milliseconds
    }

    /** Never runs the task: a timer counts wall time, which depends on the load of the machine. */
    @Override
    public Future<?> schedule(ScheduledExecutorService timer, Runnable task, Duration delay) {
        return new CompletableFuture<Void>();
    }
}
