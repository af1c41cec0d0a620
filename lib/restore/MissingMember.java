package restore;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Verdict;

import report.Problem;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The answer to a restore from a snapshot set when the quorum is intact and only a member lacks its
 * volume.
 *
 * @param refusal the refusal, with advice that fits
 * @param instead the command that gives the member an empty volume, unless it would be refused
 */
public record MissingMember(Problem refusal, Optional<Proposal> instead) {

    public static Optional<MissingMember> of(
            Problem refusal, Set<String> etcds, Proposals proposals) {
        List<EtcdCluster> statuses = proposals.statuses(etcds);
        boolean haveQuorum =
                statuses.stream().allMatch(etcd -> etcd.verdict().compareTo(Verdict.DEGRADED) <= 0);
        if (!haveQuorum || !refusal.is(ProblemCode.NOTHING_LOST, ProblemCode.NO_RESTORABLE_SET)) {
            return Optional.empty();
        }
        for (EtcdCluster etcd : statuses) {
            for (EtcdCluster.Member member : etcd.members()) {
                if (member.lacksVolume()) {
                    Proposal empty = proposals.ofNothing(etcds, member.name());
                    return Optional.of(of(refusal, etcd, member.name(), empty));
                }
            }
        }
        return Optional.empty();
    }

    private static MissingMember of(
            Problem refusal, EtcdCluster etcd, String member, Proposal empty) {
        // A volume that only lost its tags needs those tags, not a replacement.
        boolean mayBeMistagged = etcd.nearMisses().stream().anyMatch(EtcdCluster.Claim::isUntold);
        Optional<Proposal> instead =
                Optional.of(empty).filter(p -> p.wouldChange() && !mayBeMistagged);
        String summary =
                "%s has a quorum, so no snapshot set is needed. Member %s has no usable volume."
                        .formatted(etcd.etcd(), member);
        String hint =
                instead.isPresent()
                        ? "Give it an empty volume to resync from the others: --member %s --empty"
                                .formatted(CommandWords.quoted(member))
                        : "Run verify-quorum-volumes for the recovery steps.";
        return new MissingMember(
                new Problem(refusal.code(), refusal.severity(), refusal.resource(), summary, hint),
                instead);
    }
}
