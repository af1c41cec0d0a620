package steps;

import cluster.EtcdCluster;

import restore.PendingSet;

import java.util.List;
import java.util.Optional;

/**
 * Ends the steps that an operator takes by hand with a wait, if they would go on to restore older
 * data than that of a pending snapshot set. recover waits for such a set by itself.
 *
 * <p>This is not one of the planner's rules, because recover shares those. A rule could also not
 * drop an earlier step that stops etcd only for that restore.
 *
 * @param before the steps that need not wait
 */
public record PendingWait(List<Step> before, PendingSet pending) {
    public static Optional<PendingWait> among(List<Step> steps, PlanningState state) {
        if (steps.isEmpty()) {
            return Optional.empty();
        }
        PlanBuilder plan = new PlanBuilder(state);
        // Events are not worth keeping the API down for.
        boolean isMainDown = steps.stream().anyMatch(step -> step.starts("main"));
        for (int n = 0; n < steps.size(); n++) {
            Step step = steps.get(n);
            List<String> etcds =
                    plan.selected().stream()
                            .map(EtcdCluster::etcd)
                            .filter(etcd -> !isMainDown || !etcd.equals("events"))
                            .filter(etcd -> step.restoresQuorum(etcd) || step.asksForBackup())
                            .toList();
            Optional<PendingSet> pending = plan.proposals().pendingSet(etcds);
            if (pending.isPresent()) {
                return Optional.of(new PendingWait(untilStop(steps.subList(0, n)), pending.get()));
            }
        }
        return Optional.empty();
    }

    /** The API may be up, and must not be stopped only to wait for EC2. */
    private static List<Step> untilStop(List<Step> steps) {
        if (steps.stream().anyMatch(step -> !step.recoveryPoints().isEmpty())) {
            return steps;
        }
        return steps.stream().takeWhile(step -> !step.leavesEtcdStopped()).toList();
    }
}
