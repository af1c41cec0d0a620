package scripts.volumes;

import change.PlanOptions;
import change.PlanResult;

import cluster.Clusters;
import cluster.Facts;
import cluster.LiveTags;
import cluster.QuorumJudgement;
import cluster.Volume;
import cluster.VolumeName;

import command.ClusterState;
import command.Context;

import report.Outcome;

import restore.Proposal;
import restore.Proposals;
import restore.SpecComparison;
import restore.VolumeSpec;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
        compareWithSpec(proposal, result.outcome() == Outcome.DONE);
        if (!result.done().isEmpty()) {
            ops.report().next(ops.commands().verify(ops.namedCluster()));
        }
        return result;
    }

    /** Since the restore, the spec and Terraform's state may have been changed for its volumes. */
    private void compareWithSpec(Proposal proposal, boolean isApplied) {
        List<SpecComparison> returning = returningVolumes(proposal);
        returning.forEach(old -> old.encryptionWarning("").ifPresent(ops.report()::add));
        if (isApplied) {
            returning.forEach(old -> ops.report().add(old.terraformImport("old")));
        }
    }

    /** The old volumes that are a member's after the rollback, by their Name as kops finds them. */
    private List<SpecComparison> returningVolumes(Proposal proposal) {
        Facts after = proposal.after(ops.now());
        Set<String> changed = new TreeSet<>();
        proposal.plan().changes().forEach(change -> changed.add(change.resource()));
        List<SpecComparison> returning = new ArrayList<>();
        for (String id : changed) {
            Volume volume = after.volume(id).orElseThrow();
            volume.tag(LiveTags.NAME)
                    .flatMap(VolumeName::parse)
                    .filter(name -> name.cluster().equals(ops.namedCluster()))
                    .map(
                            name ->
                                    new SpecComparison(
                                            name,
                                            id,
                                            VolumeSpec.of(volume),
                                            after.specOf(name.etcd(), name.member())))
                    .ifPresent(returning::add);
        }
        return returning;
    }

    private Proposals proposals(Facts facts) {
        QuorumJudgement status =
                new QuorumJudgement(
                        new Clusters(facts), ops.namedCluster(), ops.scope().generation());
        return new Proposals(status, List.of(), Proposals.Options.NONE);
    }
}
