package scripts.volumes;

import apply.VolumeChanges;

import change.PlanResult;

import cluster.Clusters;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import command.ClusterState;
import command.Context;

import report.Outcome;

import restore.Proposal;
import restore.Proposals;
import restore.SpecComparison;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Moves the discovery tags from the volumes of a restore back to the old volumes.
 *
 * @param restore its name
 */
public record RollbackRun(Context ops, ClusterState state, String restore) {
    public PlanResult showOrApply(VolumeChanges changes) {
        state.store().problems().forEach(ops.report()::add);
        ops.report().restore(restore);
        Set<String> etcds = ops.scope().etcds();
        Proposal proposal = proposals(state.facts()).ofRollback(restore, etcds);
        if (proposal.plan().isEmpty() && !proposal.refusals().isEmpty()) {
            throw VolumeChanges.refuse(ops, proposal.refusals().get(0));
        }
        Function<Facts, Proposal> planner = now -> proposals(now).ofBegunRollback(restore, etcds);
        PlanResult result = changes.showOrApplyTags(proposal, planner, Set.of());
        if (result.outcome() == Outcome.DONE) {
            reportOldVolumes(proposal);
        }
        if (!result.done().isEmpty()) {
            ops.report().next(ops.commands().verify(ops.namedCluster()));
        }
        return result;
    }

    /** Since the restore, the spec and Terraform's state may have been changed for its volumes. */
    private void reportOldVolumes(Proposal applied) {
        Facts after = applied.after(ops.now());
        applied.plan().changes().stream()
                .map(PlannedChange::resource)
                .distinct()
                .flatMap(id -> after.volume(id).stream())
                .flatMap(volume ->
                        SpecComparison.ofMemberVolume(volume, ops.namedCluster(), after).stream())
                .forEach(old -> old.followUps("old").forEach(ops.report()::add));
    }

    private Proposals proposals(Facts facts) {
        QuorumJudgement status =
                new QuorumJudgement(
                        new Clusters(facts), ops.namedCluster(), ops.scope().generation());
        return new Proposals(status, List.of(), Proposals.Options.NONE);
    }
}
