package scripts.recovery.plan;

import java.util.List;

/**
 * One line of a plan, and of the run that follows it.
 *
 * @param etcds the etcd clusters that it acts on; empty if it concerns none in particular
 */
public record PlannedStep(Action action, List<String> etcds, String does) {
    /** How long it usually takes. */
    public int seconds() {
        return action.seconds;
    }
}
