package cluster;

import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Reason.Code;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which members of an etcd cluster run, and whether they are a quorum. EC2 shows only which nodes
 * hold the volumes, not whether etcd has a leader.
 */
public record RunningQuorum(Facts facts, EtcdCluster etcd) {
    /** How many of the running members satisfy the condition. */
    public int count(Predicate<Member> condition) {
        return (int) etcd.running(facts).stream().filter(condition).count();
    }

    /** Whether a quorum may have a leader now. */
    public boolean isServing() {
        return etcd.verdict() != Verdict.LOST && isQuorumRun(etcd.running(facts));
    }

    /**
     * Whether nodes run a quorum that is not known to be blank, whatever the tags say. A node may
     * run a member that several volumes claim.
     */
    public boolean mayServe() {
        return isQuorumRun(etcd.members());
    }

    private boolean isQuorumRun(List<Member> members) {
        List<Claim> claims = new ArrayList<>();
        members.forEach(member -> claims.addAll(member.claims()));
        claims.removeIf(claim -> claim.has(Code.FOREIGN_ATTACHMENT));
        etcd.nearMisses().stream().filter(this::mayRun).forEach(claims::add);
        claims.removeIf(claim -> facts.isBlank(claim.volume().id()));
        Set<String> nodes = new HashSet<>();
        claims.forEach(claim -> facts.runningHolderOf(claim.volume()).ifPresent(nodes::add));
        // If nothing proves the members, one of them may be all there are.
        return nodes.size() >= (etcd.agreed() ? etcd.quorum() : 1);
    }

    /**
     * Whether a node may run a member on a volume that no tag names. A node takes a volume only
     * while it runs none. So one that has taken another since does not run this one.
     */
    private boolean mayRun(Claim untagged) {
        Volume volume = untagged.volume();
        if (untagged.has(Code.RETIRED) || facts.runningHolderOf(volume).isEmpty()) {
            return false; // a restore retires no volume that a node runs on
        }
        return count(member -> member.volume().orElseThrow().displaces(volume)) == 0;
    }

    /** Whether a node runs the member on a volume whose tags do not name it. */
    public boolean runsOnAnother(String member) {
        Optional<Membership> its = Optional.of(new Membership(etcd.etcd(), member));
        for (Claim claim : etcd.nearMisses()) {
            boolean hasItsData = facts.memberByData(claim.volume()).equals(its);
            if (mayRun(claim) && (hasItsData || claim.member().equals(member))) {
                return true;
            }
        }
        for (Member other : etcd.members()) {
            for (Claim claim : other.claims()) {
                boolean hasItsData = facts.memberByData(claim.volume()).equals(its);
                boolean isRun = facts.runningHolderOf(claim.volume()).isPresent();
                if (isRun && hasItsData && !other.name().equals(member)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** A node may hold a blank, failed or unusable volume. Such a member cannot elect a leader. */
    public int voters() {
        return count(
                member -> {
                    boolean mayBeBlank = member.has(Code.BLANK_SUSPECT) && !member.counted();
                    boolean isBroken =
                            member.volume().orElseThrow().isInError()
                                    || member.has(Code.DATA_UNFIT);
                    return !isBlank(member) && !mayBeBlank && !isBroken;
                });
    }

    /** The members that wait on empty volumes next to a quorum, if there are several. */
    public List<Member> keptOut() {
        List<Member> waiting = new ArrayList<>(etcd.running(facts));
        waiting.removeIf(member -> member.counted() || !member.hasOnly(Code.BLANK_SUSPECT));
        int full = count(member -> !waiting.contains(member) && !isBlank(member));
        return waiting.size() > 1 && full >= etcd.quorum() ? waiting : List.of();
    }

    private boolean isBlank(Member member) {
        return facts.isBlank(member.volume().orElseThrow().id());
    }

    /**
     * Whether a running node holds a volume of the member alongside a quorum of the others. That
     * quorum fills the volume, if it is blank or has only missed some writes.
     */
    public boolean isFilled(String member) {
        for (Claim claim : etcd.claimsNotRetired()) {
            boolean isHeld = facts.runningHolderOf(claim.volume()).isPresent();
            boolean canJoin =
                    !claim.has(Code.DATA_UNFIT, Code.BEHIND_QUORUM, Code.FOREIGN_ATTACHMENT);
            if (claim.member().equals(member) && isHeld && canJoin && !claim.isUntold()) {
                return isQuorumWithout(member);
            }
        }
        return false;
    }

    /** Whether the other members run, and are a quorum. */
    public boolean isQuorumWithout(String member) {
        return count(other -> other.counted() && !other.name().equals(member)) >= etcd.quorum();
    }
}
