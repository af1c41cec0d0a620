package cluster;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Warns against what destroys data while a quorum is lost or in doubt, and chooses the runbook. */
public final class Danger {
    public static final String CODE = "NO_KOPS_UPDATE";

    private Danger() {}

    public static Optional<Problem> of(List<EtcdCluster> judged) {
        return judged.stream()
                .max(Comparator.comparing(EtcdCluster::verdict))
                .filter(worst -> worst.verdict().compareTo(Verdict.AT_RISK) >= 0)
                .map(Danger::of);
    }

    private static Problem of(EtcdCluster worst) {
        return new Problem(
                CODE,
                Problem.Severity.WARNING,
                "",
                "kops and Terraform can create empty volumes, which nodes mount in place of the missing ones",
                "do not run kops update, kops reconcile or terraform apply until the cluster is"
                        + " healthy. Runbook: "
                        + runbook(worst));
    }

    private static String runbook(EtcdCluster worst) {
        if (worst.verdict() != Verdict.LOST) {
            return "runbooks/volumes-not-mounted.md";
        }
        boolean isSingle = worst.membersExpected().size() == 1;
        return isSingle ? "runbooks/single-master.md" : "runbooks/quorum-lost.md";
    }
}
