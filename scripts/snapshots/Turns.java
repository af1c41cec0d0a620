package scripts.snapshots;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a blocked cluster from delaying the others. Clusters start one after the other, because
 * calls that queue at the region's limits would spread the snapshot times of every set. A cluster's
 * turn ends early if one of its calls is blocked or hangs. Its calls then go on in their threads.
 *
 * <p>Snapshots that EC2 refuses because too many are pending start later than the rest of their
 * set, which SKEWED_SET reports.
 */
final class Turns {
    /** EC2 usually answers within a second. */
    private static final Duration LONGEST_CALL = Duration.ofSeconds(2);

    private final CountDownLatch allStarted = new CountDownLatch(1);
    private volatile boolean isAbandoned;

    /** From now on, blocked calls need not give way. */
    void markAllStarted() {
        allStarted.countDown();
    }

    /** From now on, no call is repeated. */
    void abandon() {
        isAbandoned = true;
        markAllStarted();
    }

    boolean isAbandoned() {
        return isAbandoned;
    }

    /** One cluster's turn. Its calls end it from their threads. */
    final class Turn {
        private final CountDownLatch ended = new CountDownLatch(1);
        private volatile boolean isRegionBusy;

        void end() {
            ended.countDown();
        }

        /** The next cluster's calls would be refused too, so the turn may last. */
        void waitForRegion() {
            isRegionBusy = true;
        }

        /** Ends the turn, and leaves the rate limits to the other clusters' first calls. */
        void giveWay(Duration longest) {
            end();
            await(allStarted, longest);
        }

        void awaitEnd() {
            boolean hasEnded = await(ended, LONGEST_CALL);
            while (!hasEnded && isRegionBusy) {
                hasEnded = await(ended, LONGEST_CALL);
            }
        }
    }

    /** Returns false if the time has passed. It waits for threads, so it goes by the real clock. */
    private static boolean await(CountDownLatch latch, Duration longest) {
        try {
            return latch.await(longest.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
