package scripts.quorum;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Verdict;

import command.ClusterState;
import command.ClusterStateLoader;
import command.Context;
import command.Context.Scope;

import image.Inspection;

import process.Stop;

import report.Report;

import java.time.Duration;
import java.util.List;

/**
 * Waits until every etcd cluster is healthy. It reports nothing of what it sees meanwhile.
 *
 * @param stateStore its URL; empty if there is none
 */
public record HealthWait(Context ops, String stateStore, Inspection inspection) {
    private static final Duration INTERVAL = Duration.ofSeconds(15);

    public void atMost(Duration limit) {
        Stop stop = ops.stop();
        long until = stop.nanos() + limit.toNanos();
        while (!stop.isAsked() && stop.nanos() < until && !isHealthy()) {
            ops.say("Not healthy yet. Checking again in " + INTERVAL.toSeconds() + " s");
            stop.pause(INTERVAL);
        }
        if (stop.nanos() >= until) {
            // The recovery steps must not name a set that was deleted during the wait.
            ops.session().queries().forgetSnapshots();
        }
    }

    private boolean isHealthy() {
        Facts seen = ops.session().search().facts();
        List<String> clusters = ops.scope().clusters(seen);
        Report discarded = ops.scratchReport();
        ClusterStateLoader loader = ops.loader().reportingTo(discarded);
        Inspection reader = inspection.reportingTo(discarded);
        List<ClusterState> states =
                loader.loadFleet(seen, clusters, stateStore, reader::withContents);
        return !clusters.isEmpty() && states.stream().allMatch(this::isHealthy);
    }

    private boolean isHealthy(ClusterState state) {
        Scope scope = ops.scope();
        List<EtcdCluster> etcds =
                QuorumJudgement.judge(
                        state.index(), state.cluster(), scope.generation(), scope.etcds());
        return !etcds.isEmpty()
                && etcds.stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY);
    }
}
