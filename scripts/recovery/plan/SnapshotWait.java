package scripts.recovery.plan;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** Places the wait for the pending copies as late as it can be. */
record SnapshotWait(RecoveryPlan plan, History history) {
    private static final Set<Action> OF_REPAIR =
            Set.of(Action.RESUME_API, Action.SAVE_FAILED, Action.STOP_NODES, Action.REMOUNT_FAILED);

    /** They suit any data, so a member's files are compared with all copies only afterwards. */
    private static final Set<Action> BEFORE_STAGING =
            Set.of(
                    Action.RETIRE_FAILED,
                    Action.KEEP_COPIES,
                    Action.SAVE_VOLUMES,
                    Action.LAUNCH_NODES,
                    Action.PROVIDE_VOLUMES);

    List<PlannedStep> steps() {
        List<ListedCopy> awaited = plan.copies().awaited();
        boolean mayEndRefusal =
                plan.strategy().selections().stream().anyMatch(found -> found.used().isEmpty())
                        && plan.failedVolumes().stream()
                                .allMatch(each -> each.blockedNode().isEmpty());
        if (awaited.isEmpty() || !plan.hasWork() && !mayEndRefusal) {
            return plan.steps();
        }
        List<String> etcds = awaited.stream().map(ListedCopy::etcd).distinct().toList();
        List<String> volumes = awaited.stream().map(ListedCopy::name).distinct().toList();
        boolean useMembers = etcds.stream().allMatch(this::usesMember);
        List<PlannedStep> steps = new ArrayList<>(plan.steps());
        // A stopped node would mount its volume again.
        boolean retiresFirst = !plan.now().toStop().isEmpty() || history.has(Action.STOP_NODES);
        long before =
                steps.stream()
                        .takeWhile(step -> !endangers(step, volumes))
                        .map(PlannedStep::action)
                        .takeWhile(action ->
                                OF_REPAIR.contains(action)
                                        || useMembers && BEFORE_STAGING.contains(action)
                                        || retiresFirst && action == Action.RETIRE_FAILED)
                        .count();

        steps.add(
                (int) before,
                Action.AWAIT_FAILED_SNAPSHOTS.on(
                        etcds,
                        List.of(),
                        "wait for the snapshots of " + String.join(" and ", volumes)));
        return steps;
    }

    private boolean usesMember(String etcd) {
        return !plan.now().serves(etcd)
                && plan.strategy()
                        .plans(
                                etcd,
                                each ->
                                        each.origin() == Rebuild.Origin.MEMBER_FILES
                                                && !each.isGoBack());
    }

    /** Whether it stops or retires a volume of which the snapshot must decide that. */
    private boolean endangers(PlannedStep step, List<String> awaited) {
        return new Impact(step, plan)
                .failedVolumes().stream()
                        .filter(volume -> awaited.contains(volume.id()))
                        .anyMatch(volume ->
                                volume.needsSnapshotFirst() || volume.mayBeAheadOfQuorum());
    }
}
