package process;

import java.time.Duration;

/** The request of Ctrl-C to stop. After it no new call to AWS is begun, and every pause ends at once. */
public final class Stop {
    private Clock clock = Clock.SYSTEM;
    private boolean asked;

    /** From now on, pauses take their time from this clock. */
    public synchronized void goBy(Clock other) {
        clock = other;
    }

    public synchronized Clock clock() {
        return clock;
    }

    public synchronized void ask() {
        asked = true;
        notifyAll();
    }

    public synchronized boolean isAsked() {
        return asked;
    }

    /** The time that pauses take, for whoever pauses until a certain moment. */
    public synchronized long nanos() {
        return clock.nanos();
    }

    /** Waits that long, or until asked to stop. */
    public synchronized void pause(Duration duration) {
        long until = clock.nanos() + duration.toNanos();
        while (!asked) {
            long left = until - clock.nanos();
            if (left <= 0) {
                return;
            }
            try {
                clock.await(this, Duration.ofNanos(left));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                asked = true;
            }
        }
    }
}
