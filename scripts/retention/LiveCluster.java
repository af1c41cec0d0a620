package scripts.retention;

import account.Snapshot;

import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context;

import report.Foreseen;
import report.Problem;

import store.BackupStores;

import tags.ProblemCode;

import java.time.Duration;
import java.util.List;

/**
 * The cluster runs in this region. It is pruned only while it has a quorum and a recent snapshot
 * set.
 */
public final class LiveCluster implements PruningCase {
    private final RetentionInputs inputs;
    private final Duration maxAge;

    private LiveCluster(RetentionInputs inputs, Duration maxAge) {
        this.inputs = inputs;
        this.maxAge = maxAge;
    }

    /** Refuses a cluster without volumes. */
    public static LiveCluster read(
            Context ops,
            Facts seen,
            List<Snapshot> snapshots,
            KeepOptions keep,
            BackupStores stores,
            Duration maxAge) {
        ops.names().clusters(seen);
        if (!QuorumJudgement.clusters(seen).contains(ops.namedCluster())) {
            throw snapshots.isEmpty()
                    ? ops.names().refuseForWantOfVolumes()
                    : refuseLastCopy(ops, seen);
        }
        return new LiveCluster(
                RetentionInputs.ofRunningCluster(ops, seen, snapshots, keep, stores), maxAge);
    }

    /**
     * The cluster may have been deleted by mistake, so only --deleted-cluster deletes its snapshot
     * sets.
     */
    private static Foreseen refuseLastCopy(Context ops, Facts seen) {
        String cluster = ops.namedCluster();
        String why =
                cluster
                        + " has snapshot sets but no volumes. They may be the only copy of its data";
        if (!ops.session().queries().withNodes(seen).nodes(cluster).isEmpty()) {
            String hint = "it still has nodes. Run verify-quorum-volumes";
            Problem lost = Problem.error(ProblemCode.CLUSTER_GONE, cluster, why, hint);
            return ops.refuse(List.of(lost), ops.commands().verify(cluster));
        }
        List<String> words = List.of("prune-snapshots", "--cluster", cluster, "--deleted-cluster");
        String deleteAll = ops.commands().of(words, ops.invocation().safetyOptions());
        ops.report().next(deleteAll);
        String hint = "if it was deleted intentionally: " + deleteAll;
        Problem gone = Problem.error(ProblemCode.CLUSTER_GONE, cluster, why, hint);
        return ops.refuse(List.of(gone), deleteAll);
    }

    @Override
    public Facts facts() {
        return inputs.facts();
    }

    @Override
    public Retention decide(Facts current) {
        return inputs.planner(current, inputs.etcds(current), false).ofLiveCluster(maxAge);
    }

    @Override
    public boolean expectsVolumes(Facts current) {
        return true;
    }
}
