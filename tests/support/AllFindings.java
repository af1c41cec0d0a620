package support;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Findings;

import report.Problem;

import java.util.List;
import java.util.Set;

/** The findings of all etcd clusters in one list, as a report has them. */
public final class AllFindings {
    private AllFindings() {}

    public static List<Problem> of(List<EtcdCluster> judged, Set<String> wanted, Facts facts) {
        return Findings.of(judged, wanted, facts).values().stream().flatMap(List::stream).toList();
    }
}
