package scripts.copies;

import account.Snapshot;

import aws.AwsFailure;
import aws.Connection;

import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import change.ProposedPlan;
import change.StepGuard;

import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;

import command.Context;

import report.Outcome;
import report.Problem;

import sets.Labels;
import sets.SetFindings;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Plans the copy of one snapshot set, and shows or applies that plan. */
public final class SetCopy {
    private final Context ops;
    private final Source source;
    private final SetToCopy chosen;
    private final boolean isNamed;
    private final Destination destination;
    private final List<String> zones;
    private final Map<String, String> labels;

    /** What the destination had of the snapshot set before this run. */
    private final List<Snapshot> existing;

    private final CopyPlan first;

    /**
     * Reads the destination's zones, and the copies that it already has.
     *
     * @param isNamed whether --set has chosen the snapshot set
     */
    public SetCopy(Source source, SetToCopy chosen, boolean isNamed, Destination destination) {
        this.ops = source.ops();
        this.source = source;
        this.chosen = chosen;
        this.isNamed = isNamed;
        this.destination = destination;
        zones = destination.zones();
        labels = Labels.current(source.facts(), source.cluster());
        existing = destination.of(chosen.name());
        first = plan(existing);
    }

    /** Without --set, a snapshot set that is not restorable is copied as far as possible. */
    private boolean isPartial() {
        return !isNamed && !chosen.isRestorable();
    }

    private List<SnapshotSet> parts() {
        return isPartial() ? chosen.copyable() : chosen.parts();
    }

    private CopyPlan plan(List<Snapshot> atDestination) {
        String from = source.region();
        String to = destination.region();
        CopyPlan plan = CopyPlan.of(parts(), from, to, zones, atDestination, labels);
        return plan.withUnrestorable(chosen.unrestorable(), isPartial());
    }

    public void reportWarnings() {
        List<SnapshotSet> copies = SnapshotSets.of(source.cluster(), existing);
        first.warnings().forEach(ops.report()::add);
        SetFindings.failed(chosen.parts(), Problem.Severity.WARNING).forEach(ops.report()::add);
        SetFindings.failed(copies, Problem.Severity.WARNING).forEach(ops.report()::add);
    }

    /** Refuses unless the profile's account may copy each snapshot that has no copy yet. */
    public void mustBeSharedWith(String profile) {
        List<String> uncopied =
                parts().stream()
                        .flatMap(set -> set.parts().stream())
                        .map(part -> part.snapshot().id())
                        .filter(id -> CopyPlan.copyOf(id, source.region(), existing).isEmpty())
                        .toList();
        new Sharing(ops, source.region(), profile).refuseUnshared(chosen.name(), uncopied);
    }

    /** With --yes, it starts one copy at a time, and plans again before each. */
    public PlanResult showOrApply(PlanOptions options, Connection there, SnapshotCopier.How how) {
        SnapshotCopier copier =
                new SnapshotCopier(there, how, first.tags(), destination, chosen.name(), ops::say);
        Facts facts = source.facts();
        Lookout lookout = new Lookout(ops.session().queries(), facts, Set.of());
        StepGuard guard = new StepGuard(ops, lookout, now -> proposeAgain(now, copier.copied()));
        ProposedPlan proposal = proposal(facts, first.plan(), first.refusals());
        PlanResult result =
                new PlanRunner(ops, options).showOrApply(proposal, lookout, guard, copier);
        copier.labelsLeftOut().forEach(ops.report()::add);

        // An earlier run may have started all copies, and ended before they were completed and
        // locked.
        boolean wasComplete =
                result.outcome() == Outcome.UNCHANGED && first.plan().open(facts).isEmpty();
        if (wasComplete) {
            awaitEarlierRun(copier, options.isYes());
        }
        if (options.isYes() && wasComplete) {
            List<String> copies =
                    first.plan().changes().stream().map(PlannedChange::resource).toList();
            String permission = "ec2:DescribeLockedSnapshots";
            copier.finishLocks(
                    copies, why -> ops.loader().noteUnknown(chosen.name(), why, permission));
        }
        return result;
    }

    private void awaitEarlierRun(SnapshotCopier copier, boolean isYes) {
        try {
            existing.stream()
                    .filter(Snapshot::isPending)
                    .map(Snapshot::id)
                    .forEach(copier::awaitCompletion);
        } catch (AwsFailure failure) {
            String again = ops.commands().same(isYes ? List.of("--yes") : List.of());
            throw ops.awsErrors()
                    .unfinished(
                            "The copy of snapshot set " + chosen.name(),
                            failure,
                            Outcome.PARTIAL,
                            again);
        }
    }

    /**
     * @param copied the snapshots that this run has copied. EC2 may not show their copies yet
     */
    private ProposedPlan proposeAgain(Facts now, Set<String> copied) {
        CopyPlan again = plan(destination.of(chosen.name()));
        List<PlannedChange> left =
                again.plan().changes().stream()
                        .filter(change -> !copied.contains(change.target()))
                        .toList();
        return proposal(now, new Plan(left), again.refusals());
    }

    private ProposedPlan proposal(Facts facts, Plan plan, List<Problem> refusals) {
        // --set accepts only a restorable snapshot set. The plan id pins any other.
        List<String> toName = isNamed || isPartial() ? List.of() : List.of("--set", chosen.name());
        return new ProposedPlan(facts, source.cluster(), plan, refusals, toName);
    }

    /** Prints the commands that check and restore the copies. */
    public void reportNext(Optional<String> profile) {
        String region = destination.region();
        String cluster = source.cluster();
        String[] verify = {"verify-snapshots", "--cluster", cluster};
        String[] restore = {"restore-volume", "--cluster", cluster, "--set", chosen.name()};
        ops.report().next(ops.commands().inRegion(region, profile, verify));
        ops.report().next(ops.commands().inRegion(region, profile, restore));
    }
}
