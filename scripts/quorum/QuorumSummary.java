package scripts.quorum;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Plural;
import cluster.Verdict;

import command.ClusterState;
import command.VolumeCheck;

import output.EtcdReport;

import report.Outcome;

import tags.ProblemCode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/** The totals and the outcome of all clusters that were checked. */
public record QuorumSummary(List<ClusterState> clusters, List<EtcdCluster> etcds) {
    /** These can lose data although every member has a usable volume. */
    private static final ProblemCode[] ENDANGER_DATA = {
        ProblemCode.MARKER_MISSING,
        ProblemCode.MARKER_EMPTY,
        ProblemCode.MARKER_EXPIRES,
        ProblemCode.COMMAND_WAITING,
        ProblemCode.BACKUPS,
        ProblemCode.NEWEST_SET
    };

    public void addTo(EtcdReport report) {
        report.count("clusters", clusters.size());
        report.count("etcd_clusters", etcds.size());
        for (Verdict verdict : Verdict.values()) {
            report.count(verdict.word(), sum(etcd -> etcd.verdict() == verdict ? 1 : 0));
        }
        report.count("members_expected", sum(etcd -> etcd.membersExpected().size()));
        report.count("members_counted", sum(EtcdCluster::counted));
        report.count("near_misses", sum(etcd -> etcd.nearMisses().size()));
        report.count("volumes_read", facts().volumes().size());
        addNodes(report);
    }

    /** Nodes do not change the outcome, so a healthy headline must say if etcd cannot be up. */
    private void addNodes(EtcdReport report) {
        int expected = expectedNodes();
        int running =
                clusters.stream()
                        .mapToInt(state -> facts().runningNodes(state.cluster()).size())
                        .sum();
        int unattached = sum(etcd -> etcd.members().size() - etcd.running(facts()).size());
        report.count("nodes_expected", expected);
        report.count("nodes_running", running);
        if (unattached > 0 && etcds.stream().allMatch(etcd -> etcd.verdict() == Verdict.HEALTHY)) {
            String nodes = running + " of " + Plural.of(expected, "node") + " running";
            String idle =
                    running < expected
                            ? ""
                            : ", " + Plural.of(unattached, "volume") + " not attached";
            report.qualify("volumes fine, " + nodes + idle);
        }
    }

    /** A cluster has one node for each member of its largest etcd cluster. */
    private int expectedNodes() {
        Map<String, Integer> byCluster = new HashMap<>();
        for (EtcdCluster etcd : etcds) {
            byCluster.merge(etcd.cluster(), etcd.membersExpected().size(), Math::max);
        }
        return byCluster.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** Each state has the facts of the whole region. */
    private Facts facts() {
        return clusters.get(0).facts();
    }

    private int sum(ToIntFunction<EtcdCluster> count) {
        return etcds.stream().mapToInt(count).sum();
    }

    /** The outcome of the check. It is no better than the worst status of the volumes. */
    public Outcome conclude(EtcdReport report) {
        return report.check()
                .conclude(
                        VolumeCheck.worst(etcds),
                        error -> error.is(ENDANGER_DATA) ? Outcome.AT_RISK : Outcome.DEGRADED);
    }
}
