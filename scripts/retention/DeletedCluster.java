package scripts.retention;

import account.Snapshot;
import account.Volume;

import change.PlanOptions;

import cluster.Clusters;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context;

import report.Problem;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The cluster was deleted intentionally. Even its last snapshot set may go, so the plan must be
 * reviewed first.
 */
public final class DeletedCluster implements PruningCase {
    private final String cluster;
    private final RetentionInputs inputs;
    private final PlanOptions plan;
    private final boolean onlyCopies;

    private DeletedCluster(
            String cluster, RetentionInputs inputs, PlanOptions plan, boolean onlyCopies) {
        this.cluster = cluster;
        this.inputs = inputs;
        this.plan = plan;
        this.onlyCopies = onlyCopies;
    }

    /** Refuses a cluster without snapshots. */
    public static DeletedCluster read(
            Context ops, Facts seen, KeepOptions keep, PlanOptions plan, boolean onlyCopies) {
        String cluster = ops.names().clusters(seen).get(0);
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(cluster);
        if (snapshots.isEmpty()) {
            throw ops.names().refuseForWantOfVolumes();
        }
        keep.resolveNames(set -> ops.names().set(set, cluster, snapshots));
        // The cluster exists while any of its nodes does, so every instance with a volume is read.
        Set<String> attached =
                seen.volumes().stream()
                        .filter(volume -> volume.attachedTo().isPresent())
                        .map(Volume::id)
                        .collect(Collectors.toSet());
        Facts facts = ops.session().queries().facts(attached);
        RetentionInputs inputs =
                new RetentionInputs(ops, facts, keep.policy(), Set.of(), ops.report().startedAt());
        return new DeletedCluster(cluster, inputs, plan, onlyCopies);
    }

    @Override
    public Facts facts() {
        return inputs.facts();
    }

    @Override
    public Retention decide(Facts current) {
        return inputs.planner(current, List.of(), onlyCopies).ofDeletedCluster(refusals(current));
    }

    private List<Problem> refusals(Facts current) {
        List<Problem> refusals = new ArrayList<>();
        Optional<String> trace = Clusters.traces(current, cluster).stream().findFirst();
        if (trace.isPresent()) {
            String why = "the cluster still exists: " + trace.get() + " belongs to " + cluster;
            // kops delete cluster would also remove the IAM roles and DNS records that a cluster of
            // this name uses in another region.
            String hint = "run verify-quorum-volumes, which shows what is left of it";
            refusals.add(Problem.error(ProblemCode.QUORUM_IN_DOUBT, trace.get(), why, hint));
        }
        if (plan.isYes() && !plan.isNamed()) {
            String why = "deleting all snapshot sets of a cluster requires a reviewed plan";
            String hint = "run without --yes to review the plan, then add --plan ID";
            refusals.add(Problem.error(ProblemCode.SET_NOT_NAMED, cluster, why, hint));
        }
        return refusals;
    }

    @Override
    public boolean expectsVolumes(Facts current) {
        return QuorumJudgement.clusters(current).contains(cluster);
    }
}
