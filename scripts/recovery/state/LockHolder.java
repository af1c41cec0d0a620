package scripts.recovery.state;

import java.time.Duration;
import java.time.Instant;

/**
 * The run that holds, or last held, the lock on a node.
 *
 * @param left until the lock expires, unless it is renewed
 * @param machine a random name of the machine on which it runs
 */
public record LockHolder(
        Duration left, String run, String machine, Instant since, String operator) {

    public boolean isLive() {
        return left.compareTo(Duration.ZERO) > 0;
    }
}
