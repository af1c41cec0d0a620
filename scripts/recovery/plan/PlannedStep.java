package scripts.recovery.plan;

import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import steps.CommandStep;
import steps.NodeStep;
import steps.QuestionStep;
import steps.Step;

import java.util.List;
import java.util.Optional;

/**
 * One step of a plan. The table, the report, the guards and the loop all read these values.
 *
 * @param etcds the etcd clusters that it acts on; empty if it concerns none in particular
 * @param seconds how long it usually takes
 * @param onVolumes the step of {@code steps.RecoveryPlanner} that it stands for
 */
public record PlannedStep(
        Action action,
        List<String> etcds,
        Targets targets,
        String does,
        int seconds,
        Optional<Step> onVolumes) {
    /** As far as they are known in advance: instances, zones to launch in, and failed volumes. */
    record Targets(List<String> nodes, List<String> zones, List<String> volumes) {
        static final Targets NONE = new Targets(List.of(), List.of(), List.of());
    }

    public List<String> nodes() {
        return targets.nodes;
    }

    public List<String> volumes() {
        return targets.volumes;
    }

    static PlannedStep of(Step step) {
        boolean asks = step instanceof QuestionStep;
        return new PlannedStep(
                asks ? Action.DECIDE : Action.ON_VOLUMES,
                step instanceof NodeStep onNodes ? onNodes.etcds() : List.of(),
                Targets.NONE,
                (asks ? "stop for your decision: " : "") + step.does(),
                step.seconds(),
                Optional.of(step));
    }

    /** A printed start also replaces the lost member. In recover, the next step does that. */
    PlannedStep before(PlannedStep replacement) {
        boolean startsIt =
                onVolumes.orElse(null) instanceof NodeStep step
                        && !step.has(NodeStep.Effect.BOOTS)
                        && replacement.etcds.stream().anyMatch(step::starts);
        return startsIt
                ? new PlannedStep(
                        action,
                        etcds,
                        targets,
                        "start etcd " + String.join(" and ", etcds),
                        seconds,
                        onVolumes)
                : this;
    }

    /** For a step that acts on exactly one etcd cluster. */
    public String etcd() {
        return etcds.get(0);
    }

    boolean is(Action kind, String etcd) {
        return action == kind && etcds.contains(etcd);
    }

    boolean formsQuorum(String etcd) {
        return onVolumes.filter(step -> step.restoresQuorum(etcd)).isPresent();
    }

    /** Equal for steps that would do the same. A proposal also holds the facts, which change. */
    public Object identity() {
        return onVolumes.orElse(null) instanceof CommandStep.Change change
                ? change.proposal().plan().id()
                : this;
    }

    /** Empty without --stop-node. */
    static Optional<PlannedStep> stopping(Observation now) {
        List<String> hung = now.toStop().stream().map(Node::id).toList();
        String does = "have EC2 force-stop " + String.join(" and ", hung);
        return Optional.of(Action.STOP_NODES.on(List.of(), hung, does))
                .filter(any -> !hung.isEmpty());
    }

    static PlannedStep launching(List<String> etcds, Observation now) {
        List<String> zones =
                etcds.stream()
                        .flatMap(etcd -> now.placement(etcd).zonesToLaunch().stream())
                        .distinct()
                        .sorted()
                        .toList();
        return Action.LAUNCH_NODES.on(
                etcds,
                new Targets(List.of(), zones, List.of()),
                "start the nodes in " + String.join(", ", zones));
    }

    /** The availability zones in which it launches nodes. */
    public List<String> zones() {
        if (onVolumes.orElse(null) instanceof NodeStep step && step.has(NodeStep.Effect.BOOTS)) {
            return step.targets();
        }
        return targets.zones;
    }
}
