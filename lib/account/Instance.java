package account;

import java.time.Instant;
import java.util.Map;

import tags.Tagged;

/**
 * One EC2 instance, as DescribeInstances said.
 *
 * @param account    the owner of its reservation
 * @param launchedAt when it was started last; {@link Instant#MAX} if EC2 does not tell
 */
public record Instance(
        String id, String state, String zone, String rootDevice, String account, Map<String, String> tags, Instant launchedAt)
        implements Tagged {

    public Instance {
        tags = Map.copyOf(tags);
    }

    public boolean isRunning() {
        return state.equals("running");
    }

    /** False if EC2 does not tell. */
    public boolean wasStartedAfter(Instant time) {
        return launchedAt.isAfter(time) && launchedAt.isBefore(Instant.MAX);
    }

    /** The same instance after somebody has started it. */
    public Instance started() {
        return new Instance(id, "running", zone, rootDevice, account, tags, launchedAt);
    }

    public Instance stopped() {
        return new Instance(id, "stopped", zone, rootDevice, account, tags, launchedAt);
    }

    public Instance terminated() {
        return new Instance(id, "terminated", zone, rootDevice, account, tags, launchedAt);
    }

    /** Whether it runs or could be started again. */
    public boolean isThere() {
        return !state.equals("terminated") && !state.equals("shutting-down");
    }

    /** Nothing of it can run before somebody starts it again. */
    public boolean isOff() {
        return state.equals("stopped") || state.equals("terminated");
    }
}
