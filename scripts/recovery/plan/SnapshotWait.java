package scripts.recovery.plan;

import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.VolumeRepair;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The snapshots of the volumes that are given up may have the latest writes. The plan waits for
 * them as late as it can.
 */
record SnapshotWait(RecoveryPlan plan, History history) {
    private static final Set<Action> OF_REPAIR =
            Set.of(Action.RESUME_API, Action.SAVE_FAILED, Action.STOP_NODES, Action.REMOUNT_FAILED);

    /**
     * A rejoin is compared with all copies until its quorum runs, and these steps suit any other
     * data too.
     */
    private static final Set<Action> BEFORE_REJOIN =
            Set.of(
                    Action.RETIRE_FAILED,
                    Action.KEEP_COPIES,
                    Action.SAVE_VOLUMES,
                    Action.LAUNCH_NODES,
                    Action.PROVIDE_VOLUMES,
                    Action.CHECK_SURVIVORS);

    List<PlannedStep> steps() {
        List<String> etcds =
                plan.now().etcdNames().stream().filter(etcd -> !awaited(etcd).isEmpty()).toList();
        if (etcds.isEmpty() || !plan.hasWork() && !history.has(Action.SAVE_FAILED)) {
            return plan.steps();
        }
        boolean areRejoins = etcds.stream().allMatch(this::rejoins);
        List<PlannedStep> steps = new ArrayList<>(plan.steps());
        // A stopped node would mount its volume again.
        boolean retiresFirst = !plan.now().toStop().isEmpty() || history.has(Action.STOP_NODES);
        long before =
                steps.stream()
                        .map(PlannedStep::action)
                        .takeWhile(
                                action ->
                                        OF_REPAIR.contains(action)
                                                || areRejoins && BEFORE_REJOIN.contains(action)
                                                || retiresFirst && action == Action.RETIRE_FAILED)
                        .count();
        List<String> volumes = etcds.stream().flatMap(etcd -> awaited(etcd).stream()).toList();
        steps.add(
                (int) before,
                Action.AWAIT_FAILED_SNAPSHOTS.on(
                        etcds,
                        volumes,
                        "wait for the snapshots of the failed volumes, to compare them"));
        return steps;
    }

    private boolean rejoins(String etcd) {
        return plan.strategy()
                .rebuild(etcd)
                .filter(each -> each.origin() == Rebuild.Origin.SURVIVORS)
                .isPresent();
    }

    private List<String> awaited(String etcd) {

        Observation now = plan.now();
        return now.record().of(etcd).volumeRepairs().stream()
                .filter(
                        repair ->
                                mayHaveLaterWrites(etcd, repair)
                                        && repair.isBeingSaved(now.facts()))
                .map(VolumeRepair::volume)
                .filter(volume -> !wasAwaited(volume))
                .toList();
    }

    private boolean mayHaveLaterWrites(String etcd, VolumeRepair repair) {
        if (!plan.strategy().comparesCopies(etcd)) {
            return plan.failedVolumes().stream()
                    .anyMatch(
                            each -> each.id().equals(repair.volume()) && each.mayBeAheadOfQuorum());
        }
        // The fsck of a remount that has worked can have removed files.
        return plan.givesUp(repair)
                || plan.strategy().rebuild(etcd).filter(Rebuild::replacesDatabase).isPresent();
    }

    private boolean wasAwaited(String volume) {
        return history.steps().stream()
                .anyMatch(
                        step ->
                                step.action() == Action.AWAIT_FAILED_SNAPSHOTS
                                        && step.nodes().contains(volume));
    }
}
