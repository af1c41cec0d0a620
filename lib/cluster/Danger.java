package cluster;

import report.Problem;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Warns against what destroys data while a quorum is lost or in doubt, and chooses the runbook. */
public final class Danger {
    public static final String CODE = "NO_KOPS_UPDATE";

    private Danger() {}

    /**
     * @param deleted the kops clusters that have neither volumes nor nodes
     */
    public static Optional<Problem> of(List<EtcdCluster> judged, Set<String> deleted) {
        return judged.stream()
                .max(Comparator.comparing(EtcdCluster::verdict))
                .filter(worst -> worst.verdict().compareTo(Verdict.AT_RISK) >= 0)
                .map(worst -> warning(runbook(worst, deleted)));
    }

    private static Problem warning(String runbook) {
        return new Problem(
                CODE,
                Problem.Severity.WARNING,
                "",
                "kops and Terraform can create empty volumes, which nodes mount in place of the missing ones",
                "do not run kops update, kops reconcile or terraform apply until the cluster is"
                        + " healthy. Runbook: "
                        + runbook);
    }

    private static String runbook(EtcdCluster worst, Set<String> deleted) {
        if (deleted.contains(worst.cluster())) {
            return "runbooks/cluster-deleted.md";
        }
        if (worst.verdict() != Verdict.LOST) {
            return "runbooks/volumes-not-mounted.md";
        }
        return "runbooks/quorum-lost.md";
    }
}
