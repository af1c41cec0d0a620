package scripts.recovery.plan;

import account.Volume;

import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Switchover;

import steps.NodeStep;
import steps.Step;

import java.util.List;

/** The members that one step stops and lets run, in any etcd cluster of its nodes. */
public record Impact(PlannedStep step, RecoveryPlan plan) {
    private Observation now() {
        return plan.now();
    }

    /** The nodes on which this etcd cluster is stopped at the same time. */
    List<String> stopped(String etcd) {
        boolean isConcerned =
                step.etcds().contains(etcd) || step.action().stops == Action.Stops.WHOLE_NODES;
        if (!isConcerned) {
            return List.of();
        }
        return switch (step.action().stops) {
            case NOBODY -> List.of();
            case ON_NODES, ONLY_ETCD, WHOLE_NODES -> step.nodes();
            case TO_UNMOUNT ->
                    failedVolumes().stream()
                            .flatMap(each -> each.holder().stream())
                            .map(Node::id)
                            .toList();
            case TO_RESTORE_VOLUME ->
                    plan.volumesOf(etcd).mustDetach() ? now().nodeIds() : List.of();
            case REPLACED ->
                    MemberDisk.nodeIds(
                            now().disks(
                                            etcd,
                                            disk ->
                                                    disk.is(MemberDisk.Kind.EMPTY)
                                                            || now().unfit(etcd).contains(disk)));
            case UNSWITCHED ->
                    MemberDisk.nodeIds(
                            Switchover.of(etcd, now())
                                    .map(Switchover::unswitched)
                                    .orElse(List.of()));
            case AS_DECLARED -> onVolumes().stops(etcd);
        };
    }

    /**
     * The nodes on which it may restart, one at a time. A container that was started after a mount
     * keeps a copy of it, so an unmount can restart the node's other etcd-managers.
     */
    List<String> restarted(String etcd) {
        if (!step.etcds().contains(etcd)) {
            return switch (step.action().stops) {
                case TO_UNMOUNT, TO_RESTORE_VOLUME, AS_DECLARED -> unmounting();
                case NOBODY, ON_NODES, ONLY_ETCD, WHOLE_NODES, REPLACED, UNSWITCHED -> List.of();
            };
        }
        return step.onVolumes().orElse(null) instanceof NodeStep onNodes
                        && onNodes.has(NodeStep.Effect.RESTARTS)
                ? onNodes.targets()
                : List.of();
    }

    private List<String> unmounting() {
        return step.etcds().stream()
                .flatMap(etcd ->
                        stopped(etcd).stream().filter(now().holders(now().etcd(etcd))::contains))
                .toList();
    }

    List<String> stoppedApiServers() {
        List<String> ofMembers =
                step.etcds().stream().flatMap(etcd -> stopped(etcd).stream()).toList();
        return switch (step.action().stops) {
            case NOBODY, ONLY_ETCD, TO_UNMOUNT -> List.of();
            case ON_NODES, WHOLE_NODES -> step.nodes();
            case REPLACED -> ofMembers;
            case UNSWITCHED -> stopped("main");
            case TO_RESTORE_VOLUME, AS_DECLARED ->
                    startsDataBeforeItsBump() ? now().nodeIds() : ofMembers;
        };
    }

    /** A waiting node starts restored data by itself, and a running API server would read it. */
    public boolean startsDataBeforeItsBump() {
        if (step.action().stops == Action.Stops.TO_RESTORE_VOLUME) {
            return step.etcds().stream()
                    .anyMatch(etcd -> plan.volumesOf(etcd).restoresOnlyMember());
        }
        return step.onVolumes().isPresent() && plan.bumps().stream().anyMatch(step::formsQuorum);
    }

    /** The members that may start because of it. */
    List<MemberDisk> started(String etcd) {
        boolean isOwn = step.etcds().contains(etcd);
        return now().disks(
                        etcd,
                        disk ->
                                switch (step.action().starts) {
                                    case NOBODY -> false;
                                    case ALL, ON_CHOSEN_DATA -> isOwn;
                                    case STOPPED -> isOwn && disk.isStopped(etcd);
                                    case UNMOUNTED -> isOwn && disk.is(MemberDisk.Kind.UNMOUNTED);
                                    case ON_FAILED_VOLUME ->
                                            disk.volume()
                                                    .map(Volume::id)
                                                    .filter(step.volumes()::contains)
                                                    .isPresent();
                                    case IN_ZONES, ON_REPLACED_NODES ->
                                            now().placement(etcd).absent().contains(disk);
                                    case AS_DECLARED -> onVolumes().starts(etcd);
                                });
    }

    /** Whether a member may start on data of its own, and vote with it. */
    public boolean startsVoters(String etcd) {
        // Once the failed volume is gone, its node mounts the spare.
        if (failedVolumes().stream()
                .anyMatch(each -> each.etcd().equals(etcd) && each.hasSpare())) {
            return true;
        }
        return step.action().starts != Action.Starts.ON_CHOSEN_DATA
                && started(etcd).stream()
                        .anyMatch(disk -> !disk.is(MemberDisk.Kind.MISSING, MemberDisk.Kind.EMPTY));
    }

    public boolean stopsAnyone() {
        return !stoppedApiServers().isEmpty() || !failedVolumes().isEmpty();
    }

    /** Whether a stop is its purpose, and no side effect. */
    public boolean isForSwitch() {
        return step.action().stops == Action.Stops.ON_NODES;
    }

    /** The failed volumes that it unmounts, or whose node it stops. */
    public List<FailedVolume> failedVolumes() {
        return plan.failedVolumes().stream()
                .filter(each ->
                        step.action().stops == Action.Stops.TO_UNMOUNT
                                ? step.volumes().contains(each.id())
                                : step.action().stops == Action.Stops.WHOLE_NODES
                                        && each.isOnNodeToStop())
                .toList();
    }

    private Step onVolumes() {
        return step.onVolumes().orElseThrow();
    }
}
