package scripts.recovery.plan;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The steps for failed volumes, which come before all others. Each is saved, remounted once if that
 * can help, and otherwise retired. The rest of the plan is that of the expected state, in which a
 * retired volume is as good as deleted.
 */
record VolumeRepairs(List<FailedVolume> failed, Observation now, History history) {
    /**
     * @param offersRebuilds false for a plain --yes, whose steps on volumes replace a failed volume
     *     that no node holds
     */
    static VolumeRepairs of(Observation now, History history, boolean offersRebuilds) {
        List<FailedVolume> failed = new ArrayList<>(FailedVolume.in(now));
        failed.removeIf(
                each ->
                        !offersRebuilds
                                && each.node().isEmpty()
                                && !now.record().of(each.etcd()).hasFailedVolume());
        return new VolumeRepairs(
                history.has(Action.START_SERVING) ? List.of() : failed, now, history);
    }

    Observation expected() {
        Observation expected = now;
        for (FailedVolume each : failed) {
            expected = expected.afterRepairing(each.id());
        }
        return expected;
    }

    /** These steps, followed by those of the expected state. */
    List<PlannedStep> before(List<PlannedStep> rest) {
        List<PlannedStep> steps = new ArrayList<>(savingAndStopping());
        retiring().ifPresent(steps::add);
        remounting().ifPresent(steps::add);
        // The first step saves all volumes.
        rest.stream()
                .filter(
                        step ->
                                step.action() != Action.STOP_NODES
                                        && step.action() != Action.SAVE_VOLUMES)
                .forEach(steps::add);
        return steps;
    }

    /** The steps that give up no data, for a plan that cannot go further yet. */
    List<PlannedStep> harmless() {
        boolean isBlocked = obstacle().isPresent();
        List<PlannedStep> steps = new ArrayList<>();
        // Saving alone is worth a plan only once. After that, the operator must see the obstacle.
        boolean isNew = failed.stream().anyMatch(each -> each.mayRecover() || !each.isRecorded());
        if (!isBlocked && isNew || !now.toStop().isEmpty()) {
            steps.addAll(savingAndStopping());
        }
        boolean hasStopped = !now.toStop().isEmpty() || history.has(Action.STOP_NODES);
        if (hasStopped && !isBlocked) {
            // The node would mount the volume again, and need another stop.
            retiring().ifPresent(steps::add);
        }
        if (!isBlocked) {
            remounting().ifPresent(steps::add);
        }
        PlannedStep launch = PlannedStep.launching(now.etcdNames(), now);
        if (hasStopped && !launch.zones().isEmpty()) {
            steps.add(launch);
        }
        return steps;
    }

    /**
     * etcd-manager runs fsck at the next mount, and formats a volume that it does not recognise.
     */
    private List<PlannedStep> savingAndStopping() {
        List<PlannedStep> steps = new ArrayList<>();
        step(Action.SAVE_FAILED, this::isUnsaved, "snapshot the failed %s, and all others")
                .ifPresent(steps::add);
        PlannedStep.stopping(now).ifPresent(steps::add);
        return steps;
    }

    /** After a remount, its member may have accepted writes again. */
    private boolean isUnsaved(FailedVolume volume) {
        boolean isSaved = volume.repair().isUnderWay();
        for (PlannedStep step : history.steps()) {
            boolean isOfVolume = step.nodes().contains(volume.id());
            if (isOfVolume || step.action() == Action.STOP_NODES) {
                isSaved = step.action() == Action.SAVE_FAILED || volume.repair().isUnderWay();
            }
        }
        return !isSaved;
    }

    private Optional<PlannedStep> retiring() {
        return step(
                Action.RETIRE_FAILED,
                each -> !each.mayRecover(),
                "detach and retire the failed %s");
    }

    /** The stop of its node remounts a volume too. */
    private Optional<PlannedStep> remounting() {
        return step(
                Action.REMOUNT_FAILED,
                each -> each.mayRecover() && !each.isOnNodeToStop(),
                "remount the %s");
    }

    private Optional<PlannedStep> step(Action action, Predicate<FailedVolume> wanted, String does) {
        List<FailedVolume> targets = failed.stream().filter(wanted).toList();
        if (targets.isEmpty()) {
            return Optional.empty();
        }
        String volumes = targets.size() == 1 ? "volume of " : "volumes of ";
        String names = String.join(" and ", targets.stream().map(FailedVolume::name).toList());
        return Optional.of(
                action.on(
                        targets.stream().map(FailedVolume::etcd).distinct().toList(),
                        targets.stream().map(FailedVolume::id).toList(),
                        does.formatted(volumes + names)));
    }

    /** Why the members cannot be stopped as they are. */
    Optional<Halt> obstacle() {
        for (FailedVolume each : failed) {
            Optional<Node> blocked = each.blockedNode();
            if (blocked.isPresent()) {
                return Optional.of(
                        new Halt(
                                ProblemCode.VOLUME_UNUSABLE,
                                "%s hangs, so etcd on %s cannot be killed. EC2 must stop the node."
                                        .formatted(each.id(), blocked.get().id())));
            }
        }
        return now.etcds().stream()
                .filter(this::needsFailedMember)
                .findFirst()
                .map(
                        etcd ->
                                new Halt(
                                        ProblemCode.QUORUM_ANSWERS,
                                        "The quorum of "
                                                + etcd.etcd()
                                                + " still serves from a volume that EC2 reports as failed."));
    }

    private boolean needsFailedMember(EtcdCluster etcd) {
        List<String> left = new ArrayList<>(now.serving(etcd));
        List<String> holders =
                failed.stream()
                        .filter(each -> each.etcd().equals(etcd.etcd()))
                        .flatMap(each -> each.node().map(Node::id).stream())
                        .toList();
        return left.removeAll(holders) && left.size() < etcd.quorum();
    }
}
