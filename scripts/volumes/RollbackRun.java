package scripts.volumes;

import change.PlanOptions;
import change.PlanResult;

import cluster.Clusters;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.ClusterState;
import command.Context;

import restore.Proposal;
import restore.Proposals;

import java.util.List;
import java.util.Set;
import java.util.function.Function;

/**
 * Moves the discovery tags from the volumes of a restore back to the old volumes.
 *
 * @param restore its name
 */
public record RollbackRun(Context ops, ClusterState state, String restore) {
    public PlanResult showOrApply(PlanOptions plan) {
        state.store().problems().forEach(ops.report()::add);
        ops.report().restore(restore);
        Set<String> etcds = ops.scope().etcds();
        Proposal proposal = proposals(state.facts()).ofRollback(restore, etcds);
        if (proposal.plan().isEmpty() && !proposal.refusals().isEmpty()) {
            throw VolumeChanges.refuse(ops, proposal.refusals().get(0));
        }
        Function<Facts, Proposal> planner = now -> proposals(now).ofBegunRollback(restore, etcds);
        PlanResult result =
                new VolumeChanges(ops, plan).showOrApplyTags(proposal, planner, Set.of());
        if (!result.done().isEmpty()) {
            ops.report().next(ops.commands().verify(ops.namedCluster()));
        }
        return result;
    }

    private Proposals proposals(Facts facts) {
        QuorumJudgement status =
                new QuorumJudgement(
                        new Clusters(facts), ops.namedCluster(), ops.scope().generation());
        return new Proposals(status, List.of(), Proposals.Options.NONE);
    }
}
