package scripts.tags;

import change.PlanResult;

import cluster.Facts;

import command.Context;

import restore.Proposal;
import restore.Proposals;

import tags.OwnTags;

import java.util.List;

/** Plans to take the discovery tags from a volume that no member needs. */
public record Retirement(Context ops, String volume) {
    public Proposal propose(Facts facts) {
        return new Proposals(facts, ops.namedCluster(), List.of()).ofSpare(volume);
    }

    public void reportUndo(Proposal proposal, PlanResult result) {
        if (result.done().isEmpty()) {
            return;
        }
        String name = proposal.plan().changes().get(0).after().get(OwnTags.RETIRED_BY);
        List<String> rollback =
                List.of("restore-volume", "--cluster", proposal.cluster(), "--rollback", name);
        ops.report().undo(ops.commands().withStore(rollback));
    }
}
