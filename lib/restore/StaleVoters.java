package restore;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;
import cluster.QuorumJudgement;

import report.Problem;

import tags.ProblemCode;
import tags.Reader;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Finds the volumes that could elect a leader without the newest WAL. It needs their data. */
public record StaleVoters(Ledger ledger, EtcdCluster etcd) {
    /** A refusal for each etcd cluster in which the waiting nodes would attach such volumes. */
    static List<Problem> addedBy(Proposal proposal, QuorumJudgement before) {
        Facts facts = proposal.facts();
        if (facts.contents().isEmpty() || !proposal.wouldChange()) {
            return List.of();
        }
        QuorumJudgement after = before.at(proposal.after(before.clusters().lastSeen()));
        List<Problem> refusals = new ArrayList<>();
        for (EtcdCluster etcd : before.judge(Set.of())) {
            EtcdCluster changed = after.judge(Set.of(etcd.etcd())).getFirst();
            Set<String> added = new StaleVoters(after.ledger(), changed).onRunningNodes();
            added.removeAll(new StaleVoters(before.ledger(), etcd).onRunningNodes());
            if (!added.isEmpty() && !before.ledger().holdings().hasFormed(etcd.etcd())) {
                refusals.add(refusal(etcd.etcd(), added));
            }
        }
        return refusals;
    }

    private static Problem refusal(String etcd, Set<String> volumes) {
        return Problem.error(
                ProblemCode.START_ORDER,
                etcd,
                "%s could then elect a leader on %s, although another volume has later writes."
                        .formatted(etcd, String.join(" and ", volumes)),
                "See runbooks/restore-troubleshooting.md, Members must start in order.");
    }

    private Set<String> onRunningNodes() {
        return among(volume -> volume.isFree() && etcd.isAwaitedIn(volume.zone(), ledger.facts()));
    }

    /**
     * @param getsNode which volumes run, in addition to those that are attached already
     */
    public Set<String> among(Predicate<Volume> getsNode) {
        Predicate<Volume> isMountable =
                v -> Reader.isMountable(v, etcd.generation(), etcd.cluster(), etcd.etcd());
        return ledger.holdings()
                .staleVoters(etcd.etcd(), getsNode.and(isMountable).or(ledger::isHeldByNode));
    }
}
