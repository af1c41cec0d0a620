package cluster;

import account.Volume;

import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;

import tags.Membership;
import tags.Reason.Code;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Which members of an etcd cluster are running, and whether they form a quorum. EC2 shows only
 * which nodes have the volumes attached, not whether etcd has a leader.
 */
public record RunningQuorum(Facts facts, EtcdCluster etcd) {
    /** How many of the running members satisfy the condition. */
    public int count(Predicate<Member> condition) {
        return (int) etcd.running(facts).stream().filter(condition).count();
    }

    /** Whether a quorum may have a leader now. */
    public boolean isUp() {
        return etcd.verdict() != Verdict.LOST && isQuorumRunning(etcd.running(facts));
    }

    /**
     * Whether nodes run a quorum that is not known to be blank or to have failed, regardless of the
     * tags. This includes members for which several volumes are tagged.
     */
    public boolean mayBeUp() {
        return isQuorumRunning(etcd.members());
    }

    private boolean isQuorumRunning(List<Member> members) {
        List<Claim> claims = new ArrayList<>();
        members.forEach(member -> claims.addAll(member.claims()));
        claims.removeIf(claim -> claim.has(Code.FOREIGN_ATTACHMENT));
        etcd.nearMisses().stream().filter(this::mayRun).forEach(claims::add);
        claims.removeIf(claim -> facts.isBlank(claim.volume().id()));
        claims.removeIf(claim -> claim.has(Code.VOLUME_UNUSABLE));
        Set<String> nodes = new HashSet<>();
        claims.forEach(claim -> facts.runningHolderOf(claim.volume()).ifPresent(nodes::add));
        // If the membership is unknown, a single member may be the whole etcd cluster.
        return nodes.size() >= (etcd.agreed() ? etcd.quorum() : 1);
    }

    /**
     * Whether a node may be running a member on an untagged volume. A node attaches a volume only
     * while it runs none, so it does not run this one if it has attached another since.
     */
    private boolean mayRun(Claim untagged) {
        Volume volume = untagged.volume();
        if (untagged.has(Code.RETIRED) || facts.runningHolderOf(volume).isEmpty()) {
            return false; // A restore never retires a volume that is in use.
        }
        return count(member -> member.volume().orElseThrow().displaces(volume)) == 0;
    }

    /** Whether a node runs the member on a volume whose tags do not name it. */
    public boolean runsOnAnother(String member) {
        Optional<Membership> membership = Optional.of(new Membership(etcd.etcd(), member));
        for (Claim claim : etcd.nearMisses()) {
            boolean hasItsData = facts.memberByData(claim.volume()).equals(membership);
            if (mayRun(claim) && (hasItsData || claim.member().equals(member))) {
                return true;
            }
        }
        for (Member other : etcd.members()) {
            for (Claim claim : other.claims()) {
                boolean hasItsData = facts.memberByData(claim.volume()).equals(membership);
                boolean isRunning = facts.runningHolderOf(claim.volume()).isPresent();
                if (isRunning && hasItsData && !other.name().equals(member)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Excludes members on a blank, failed or unusable volume, because they cannot vote. */
    public int voters() {
        return count(member -> {
            boolean mayBeBlank = member.has(Code.BLANK_SUSPECT) && !member.counted();
            boolean isBroken = member.has(Code.VOLUME_UNUSABLE, Code.DATA_UNFIT);
            return !isBlank(member) && !mayBeBlank && !isBroken;
        });
    }

    /** The members that wait on empty volumes alongside a quorum, if there are several. */
    public List<Member> blockedFromJoining() {
        List<Member> waiting = new ArrayList<>(etcd.running(facts));
        waiting.removeIf(member -> member.counted() || !member.hasOnly(Code.BLANK_SUSPECT));
        int withData = count(member -> !waiting.contains(member) && !isBlank(member));
        return waiting.size() > 1 && withData >= etcd.quorum() ? waiting : List.of();
    }

    private boolean isBlank(Member member) {
        return facts.isBlank(member.volume().orElseThrow().id());
    }

    /**
     * Whether a running node has a volume of the member attached, alongside a quorum of the others.
     * The volume then resyncs if it is blank or has only missed some writes.
     */
    public boolean isResyncing(String member) {
        for (Claim claim : etcd.claimsNotRetired()) {
            boolean isAttached = facts.runningHolderOf(claim.volume()).isPresent();
            boolean canJoin =
                    !claim.has(
                            Code.VOLUME_UNUSABLE,
                            Code.DATA_UNFIT,
                            Code.BEHIND_QUORUM,
                            Code.MEMBER_NOT_IN_LIST,
                            Code.FOREIGN_ATTACHMENT);
            if (claim.member().equals(member) && isAttached && canJoin && !claim.isUntold()) {
                return isQuorumWithout(member);
            }
        }
        return false;
    }

    /** Whether the other running members form a quorum. */
    public boolean isQuorumWithout(String member) {
        return count(other -> other.counted() && !other.name().equals(member)) >= etcd.quorum();
    }
}
