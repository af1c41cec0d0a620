package steps;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Generation;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.RunningQuorum;
import cluster.Snapshot;

import sets.SetProof;
import sets.SnapshotSet;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A kops cluster at one point of the way: as EC2 shows it, or as the steps before have left it.
 *
 * @param facts with all snapshots of the cluster
 * @param etcds the etcd clusters that are meant; empty: all
 * @param asked the generation whose readers must be satisfied; empty: the newest that shows
 * @param isRead whether the snapshots of the volumes were read, except for {@link Facts#unread}
 * @param proofs what is known of the data in sets
 */
public record PlanningState(
        Facts facts,
        String cluster,
        Set<String> etcds,
        Optional<Generation> asked,
        boolean isRead,
        Function<SnapshotSet, SetProof> proofs,
        Instant now) {

    PlanningState with(Facts changed) {
        return new PlanningState(changed, cluster, etcds, asked, isRead, proofs, now);
    }

    Collection<Snapshot> snapshots() {
        return facts.snapshots().values();
    }

    QuorumJudgement judgement() {
        return new QuorumJudgement(new Clusters(facts), cluster, asked);
    }

    List<Member> running(EtcdCluster etcd) {
        return etcd.running(facts);
    }

    /** Whether a quorum may have a leader now. */
    boolean isServing(EtcdCluster etcd) {
        return serving(etcd).isServing();
    }

    /** Which members run, and whether they are a quorum. */
    RunningQuorum serving(EtcdCluster etcd) {
        return etcd.serving(facts);
    }

    /** How many volumes of removed members a node could still take. */
    private int leftOver(EtcdCluster etcd) {
        int count = 0;
        Nodes nodes = new Nodes(facts, cluster, etcd.generation());
        for (EtcdCluster.Claim claim : etcd.nearMisses()) {
            boolean isLeft = claim.volume().isFree() && claim.has(Reason.Code.LEFT_OVER);
            if (isLeft && nodes.finds(claim.volume(), etcd.etcd())) {
                count++;
            }
        }
        return count;
    }

    /** Where nothing is left, nobody knows yet how many members there are. */
    private static final int UNKNOWN = 50;

    /**
     * How far it is from a cluster in which every member counts and runs. A step that brings
     * nothing nearer is none.
     */
    int distance(List<EtcdCluster> judged) {
        int distance = 0;
        for (EtcdCluster etcd : judged) {
            distance += etcd.verdict().ordinal() * 10;
            if (etcd.members().isEmpty()) {
                distance += UNKNOWN;
            }
            distance += leftOver(etcd);
            for (Member member : etcd.members()) {
                distance += distance(etcd, member);
            }
        }
        return distance;
    }

    private int distance(EtcdCluster etcd, Member member) {
        int distance = running(etcd).contains(member) ? 0 : 1;
        boolean isFilled = isServing(etcd) && !serving(etcd).runsOnAnother(member.name());
        boolean isBeingFilled =
                isFilled
                        && member.hasOnly(Reason.Code.BLANK_SUSPECT)
                        && !serving(etcd).keptOut().contains(member);
        if (!member.counted() && !isBeingFilled) {
            distance += 3;
        }
        if (member.claims().isEmpty()) {
            distance += 2;
        }
        if (member.needsTags()) {
            distance++;
        }
        return distance;
    }
}
