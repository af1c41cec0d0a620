package support;

import java.util.concurrent.Callable;

/** The one way in which tests wait: until a condition is true. A test that waits for a time fails on a busy machine. */
public final class Await {
    private static final int PAUSE_MS = 20;
    private static final int LOOKS = 3 * 60 * 1000 / PAUSE_MS;

    private Await() {
    }

    /** Fails when it was not so for three minutes. */
    public static void until(String what, Callable<Boolean> condition) throws Exception {
        for (int look = 0; !condition.call(); look++) {
            if (look == LOOKS) {
                throw new AssertionError("waited in vain for " + what);
            }
            Thread.sleep(PAUSE_MS);
        }
    }
}
