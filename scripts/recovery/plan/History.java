package scripts.recovery.plan;

import cluster.PlannedChange;

import steps.NodeStep;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The steps that this run has taken. It is not stored: a step whose effect cannot be observed, such
 * as a check or a wait, is simply repeated by the next run.
 *
 * @param lastChanges the changes that the last step made to volumes
 * @param stuck the failed volumes that a step could not release
 */
public record History(List<PlannedStep> steps, List<PlannedChange> lastChanges, Set<String> stuck) {
    public static final History NONE = new History(List.of(), List.of(), Set.of());

    public History then(PlannedStep step, List<PlannedChange> changes) {
        List<PlannedStep> all = new ArrayList<>(steps);
        all.add(step);
        return new History(List.copyOf(all), changes, stuck);
    }

    public History withStuck(Set<String> volumes) {
        return new History(steps, lastChanges, Set.copyOf(volumes));
    }

    public Optional<PlannedStep> last() {
        return steps.isEmpty() ? Optional.empty() : Optional.of(steps.getLast());
    }

    public boolean has(Action action) {
        return steps.stream().anyMatch(step -> step.action() == action);
    }

    boolean has(Action action, String etcd) {
        return steps.stream().anyMatch(step -> step.is(action, etcd));
    }

    /** The etcd clusters of which the last step compared the members on all these nodes. */
    public List<String> justCompared(List<String> nodes) {
        if (last().flatMap(PlannedStep::onVolumes).orElse(null) instanceof NodeStep step
                && step.has(NodeStep.Effect.COMPARES)
                && step.targets().containsAll(nodes)) {
            return step.etcds();
        }
        return List.of();
    }
}
