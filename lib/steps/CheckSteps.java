package steps;

import account.Snapshot;

import java.util.List;
import java.util.Optional;

/** Creates the steps that only read. It does not add them to the plan. */
record CheckSteps(PlanBuilder plan) {
    Step inspection() {
        return new CommandStep.Verify(
                cluster(), true, "inspect the data on the suspect volumes", 60);
    }

    /** The command that reads another tool's snapshots, if the first step asks about them. */
    Optional<Step> inspectOtherToolsSnapshots() {
        if (plan.steps().isEmpty() || !Question.WHICH_SNAPSHOTS.isAskedBy(plan.steps().get(0))) {
            return Optional.empty();
        }
        RemainingData remaining = new RemainingData(plan.facts(), plan.worst());
        List<String> snapshots =
                remaining.snapshotsOfOtherTools().stream().map(Snapshot::id).toList();
        return Optional.of(new CommandStep.Inspect(cluster(), snapshots));
    }

    /** Without --inspect, verify does not know what an earlier run has read, and starts over. */
    Step recheck() {
        boolean needsData = plan.state().isInspected() || plan.hasInspectionStep();
        return new CommandStep.Verify(cluster(), needsData, "show the remaining steps", 10);
    }

    Step verifyAll() {
        return new CommandStep.Verify(
                cluster(), false, "check all etcd clusters, because a node starts them all", 10);
    }

    private String cluster() {
        return plan.state().cluster();
    }
}
