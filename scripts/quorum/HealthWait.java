package scripts.quorum;

import cluster.EtcdCluster;
import cluster.Facts;

import command.ClusterState;
import command.Context;
import command.VolumeCheck;

import image.Inspection;

import output.CheckResult;

import process.Stop;

import report.Outcome;
import report.Problem;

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
            // The next step must not name a set that was deleted during the wait.
            ops.session().queries().forgetSnapshots();
        }
    }

    /** Waiting does not help against a fact that cannot be read, so that ends it too. */
    private boolean isHealthy() {
        Facts seen = ops.session().search().facts();
        List<String> clusters = ops.scope().clusters(seen);
        Context scratch = ops.scratch();
        Inspection reader = inspection.reportingTo(scratch.report());
        for (ClusterState state :
                scratch.loader().loadFleet(seen, clusters, stateStore, reader::withContents)) {
            VolumeCheck check = new VolumeCheck(scratch, state);
            List<EtcdCluster> etcds = check.checkVolumes();
            if (VolumeCheck.worst(etcds) != Outcome.HEALTHY) {
                return false;
            }
            check.checkControlFiles();
        }
        return !clusters.isEmpty()
                && scratch.report().problems().stream()
                        .filter(Problem::isError)
                        .allMatch(CheckResult::isUnread);
    }
}
