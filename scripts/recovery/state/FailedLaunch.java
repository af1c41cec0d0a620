package scripts.recovery.state;

import java.time.Duration;
import java.time.Instant;

/**
 * An availability zone in which no node was launched in time. The record stores it.
 *
 * @param at in milliseconds
 * @param reason what EC2 or Auto Scaling reported
 * @param set the snapshot set that was taken during the wait; empty if there is none
 */
public record FailedLaunch(String zone, long at, String reason, String set) {
    /** After this time, the node may have come and gone, so its snapshot proves nothing. */
    private static final Duration VALID_FOR = Duration.ofHours(1);

    boolean isRecent(Instant now) {
        return Instant.ofEpochMilli(at).plus(VALID_FOR).isAfter(now);
    }

    public String sentences() {
        return "No node was launched in " + zone + " within three minutes. " + reason;
    }
}
