package scripts.recovery.run;

import scripts.recovery.plan.Action;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;

import java.util.ArrayList;
import java.util.List;

/** Lists the steps that are due for a plan, and changes nothing. */
final class Listing extends Steps {
    private final RecoveryPlan plan;
    private final List<PlannedStep> steps = new ArrayList<>();

    Listing(RecoveryPlan plan) {
        this.plan = plan;
    }

    List<PlannedStep> steps() {
        return List.copyOf(steps);
    }

    @Override
    RecoveryPlan plan() {
        return plan;
    }

    @Override
    Observation now() {
        return plan.expected();
    }

    @Override
    List<MemberDisk> withNodes(String etcd) {
        Placement placement = now().placement(etcd);
        return now().disks(
                        etcd,
                        disk ->
                                placement.present().contains(disk)
                                        || placement
                                                .zoneToLaunch(disk)
                                                .filter(zone -> hasDone(Action.LAUNCH_NODES, zone))
                                                .isPresent());
    }

    @Override
    void take(PlannedStep step, Work work) {
        once(step.action());
        steps.add(step);
    }

    @Override
    void note(Work work) {}

    @Override
    void review() {}

    @Override
    void agree() {}
}
