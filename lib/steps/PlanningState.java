package steps;

import account.Snapshot;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.RunningQuorum;

import sets.SetProof;
import sets.SnapshotSet;

import tags.Generation;
import tags.Reason;

import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * A kops cluster during planning: as it was loaded, or as predicted after some steps.
 *
 * @param facts including all snapshots of the cluster
 * @param etcds the selected etcd clusters; empty for all
 * @param generation the kops generation whose tags are required; empty to detect it
 * @param isInspected whether the volumes' snapshots were read, except for {@link Facts#unread}
 * @param inspections what is known about the data in each snapshot set
 * @param nodeReports by etcd cluster; empty unless the nodes were asked
 */
public record PlanningState(
        Facts facts,
        String cluster,
        Set<String> etcds,
        Optional<Generation> generation,
        boolean isInspected,
        Function<SnapshotSet, SetProof> inspections,
        Map<String, NodeReport> nodeReports,
        Instant now) {

    /**
     * Per level of {@link cluster.Verdict}. It exceeds what one member can add, so a better status
     * outweighs a worse member.
     */
    private static final int STATUS_WEIGHT = 10;

    /**
     * For an etcd cluster with no known member. It exceeds what seven members can add, so a restore
     * that reveals missing members is still progress.
     */
    private static final int UNKNOWN_MEMBERS_WEIGHT = 50;

    /**
     * It exceeds the weights of a stopped member and of wrong tags together, because those are
     * fixed without restoring data.
     */
    private static final int UNUSABLE_WEIGHT = 3;

    /**
     * Added to {@link #UNUSABLE_WEIGHT}, so that creating an empty volume is progress before it has
     * resynced.
     */
    private static final int NO_VOLUME_WEIGHT = 2;

    /**
     * For a stopped member, wrong tags or a leftover volume. Any positive value keeps the planner
     * going until they are fixed.
     */
    private static final int MINOR_WEIGHT = 1;

    /** The same state, with only these etcd clusters selected. */
    public PlanningState selecting(Set<String> selected) {
        return new PlanningState(
                facts, cluster, selected, generation, isInspected, inspections, nodeReports, now);
    }

    PlanningState with(Facts changed) {
        return new PlanningState(
                changed, cluster, etcds, generation, isInspected, inspections, nodeReports, now);
    }

    public NodeReport nodeReport(String etcd) {
        return nodeReports.getOrDefault(etcd, NodeReport.NONE);
    }

    Collection<Snapshot> snapshots() {
        return facts.snapshots().values();
    }

    QuorumJudgement judgement() {
        return new QuorumJudgement(new Clusters(facts), cluster, generation);
    }

    List<Member> running(EtcdCluster etcd) {
        return etcd.running(facts);
    }

    /** Whether a quorum may have a leader now. */
    boolean isUp(EtcdCluster etcd) {
        return quorum(etcd).isUp();
    }

    RunningQuorum quorum(EtcdCluster etcd) {
        return etcd.serving(facts);
    }

    /** The number of removed members' volumes that a node could still attach. */
    private int leftoverVolumes(EtcdCluster etcd) {
        int count = 0;
        Nodes nodes = new Nodes(facts, cluster, etcd.generation());
        for (EtcdCluster.Claim claim : etcd.nearMisses()) {
            boolean isLeftover = claim.volume().isFree() && claim.has(Reason.Code.LEFT_OVER);
            if (isLeftover && nodes.discovers(claim.volume(), etcd.etcd())) {
                count++;
            }
        }
        return count;
    }

    /**
     * How far the cluster is from healthy; zero if every member runs on a usable volume. The
     * planner accepts a restore only if it reduces the distance, which keeps it from replacing
     * volumes in a loop. The distance does not rank candidates: their order is fixed.
     */
    int distance(List<EtcdCluster> statuses) {
        int distance = 0;
        for (EtcdCluster etcd : statuses) {
            distance += etcd.verdict().ordinal() * STATUS_WEIGHT;
            if (etcd.members().isEmpty()) {
                distance += UNKNOWN_MEMBERS_WEIGHT;
            }
            distance += leftoverVolumes(etcd) * MINOR_WEIGHT;
            for (Member member : etcd.members()) {
                distance += distance(etcd, member);
            }
        }
        return distance;
    }

    private int distance(EtcdCluster etcd, Member member) {
        int distance = running(etcd).contains(member) ? 0 : MINOR_WEIGHT;
        boolean canResync = isUp(etcd) && !quorum(etcd).runsOnAnother(member.name());
        boolean isResyncing =
                canResync
                        && member.hasOnly(Reason.Code.BLANK_SUSPECT)
                        && !quorum(etcd).blockedFromJoining().contains(member);
        if (!member.counted() && !isResyncing) {
            distance += UNUSABLE_WEIGHT;
        }
        if (member.claims().isEmpty()) {
            distance += NO_VOLUME_WEIGHT;
        }
        if (member.needsTags()) {
            distance += MINOR_WEIGHT;
        }
        return distance;
    }
}
