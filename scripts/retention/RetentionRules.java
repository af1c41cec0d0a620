package scripts.retention;

import account.Snapshot;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context;

import ec2.Ec2Queries;

import inventory.Protection;

import report.Problem;

import store.StoreContents;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What stays fixed during a run of prune-snapshots. The plan and every recheck decide by it.
 *
 * @param isUnreviewed whether --yes was given without --plan
 * @param unusableKeys the KMS keys with which no volume can be created
 * @param store empty for a deleted cluster
 * @param now the time of every decision, so that a long run does not change its own plan
 */
public record RetentionRules(
        Situation situation,
        Policy policy,
        Duration maxAge,
        int maxDelete,
        boolean onlyCopies,
        boolean isUnreviewed,
        Set<String> unusableKeys,
        Optional<StoreContents> store,
        Instant now) {

    /** Where the cluster runs. That decides when nothing may be deleted at all. */
    public enum Situation {
        /** Here. It is pruned only while it has a quorum and a recent snapshot set. */
        LIVE_CLUSTER,

        /** Elsewhere. Only copies are deleted, and only while new ones arrive. */
        BACKUP_REGION,

        /** Nowhere. Even its last snapshot set may go, so the plan must be reviewed first. */
        DELETED_CLUSTER
    }

    /** Reads the snapshots, their locks and their AMIs, and decides which snapshot sets stay. */
    public Retention decide(Context ops, Facts facts) {
        String cluster = ops.namedCluster();
        Ec2Queries queries = ops.session().queries();
        List<EtcdCluster> etcds =
                situation == Situation.DELETED_CLUSTER
                        ? List.of()
                        : QuorumJudgement.judge(facts, cluster, ops.scope().generation(), Set.of());
        List<Snapshot> snapshots = queries.snapshotsOfCluster(cluster);
        Protection.Holds holds =
                new Protection.Holds(queries.lockedSnapshots(), ops.loader().imagesOf(snapshots));
        RetentionPlanner.Seen seen =
                new RetentionPlanner.Seen(facts, etcds, snapshots, holds, unusableKeys, store);

        boolean keepsOriginals = onlyCopies || situation == Situation.BACKUP_REGION;
        RetentionPlanner planner = new RetentionPlanner(policy, cluster, seen, keepsOriginals, now);
        Retention retention =
                switch (situation) {
                    case LIVE_CLUSTER -> planner.ofLiveCluster(maxAge);
                    case BACKUP_REGION -> planner.ofCopies(maxAge);
                    case DELETED_CLUSTER ->
                            planner.ofDeletedCluster(refusalsForDeleted(facts, cluster));
                };
        return retention.atMost(maxDelete);
    }

    private List<Problem> refusalsForDeleted(Facts facts, String cluster) {
        List<Problem> refusals = new ArrayList<>();
        Optional<String> trace = Clusters.traces(facts, cluster).stream().findFirst();
        if (trace.isPresent()) {
            String why = "the cluster still exists: " + trace.get() + " belongs to " + cluster;
            // kops delete cluster would also remove the IAM roles and DNS records that a cluster of
            // this name uses in another region.
            String hint = "run verify-quorum-volumes, which shows what is left of it";
            refusals.add(Problem.error(ProblemCode.QUORUM_IN_DOUBT, trace.get(), why, hint));
        }
        if (isUnreviewed) {
            String why = "deleting all snapshot sets of a cluster requires a reviewed plan";
            String hint = "run without --yes to review the plan, then add --plan ID";
            refusals.add(Problem.error(ProblemCode.SET_NOT_NAMED, cluster, why, hint));
        }
        return refusals;
    }
}
