package scripts.freshness;

import account.Snapshot;

import command.Context;

import inventory.Copies;
import inventory.Freshness;

import report.Problem;

import sets.VanishedCluster;

import tags.EtcdTag;
import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/**
 * Reports what to do if a cluster or an etcd cluster has no volumes, so that snapshot-all cannot
 * help.
 */
record MissingVolumes(Context ops, CheckedCluster cluster) {
    void noteRemoved(String etcd) {
        String what =
                etcd
                        + " of "
                        + cluster.name()
                        + " counts as removed, because the spec, a tag or the latest copies say so. Its snapshot sets were skipped";
        ops.report().add(Problem.note(ProblemCode.CLUSTER_GONE, cluster.name(), what, ""));
    }

    void noteSkipped(String etcd) {
        ProblemCode code = ProblemCode.CLUSTER_GONE;
        String what =
                "%s of %s has no volumes in this region, so its snapshot sets were skipped"
                        .formatted(etcd, cluster.name());
        ops.report().add(Problem.note(code, cluster.name(), what, code.remedy()));
    }

    /**
     * @param gone the etcd clusters of which only snapshot sets remain
     */
    void adviseOn(List<Freshness> gone) {
        Optional<Snapshot> copy = Copies.newestIfCopy(cluster.snapshots());
        boolean hasNodes = !cluster.index().facts().nodes(cluster.name()).isEmpty();
        boolean hasSetsOfOurs = !cluster.snapshots().isEmpty();
        if (copy.isPresent() && !cluster.isUnhealthy()) {
            adviseNewCopy(copy.get());
        } else if (cluster.hasVolumes() || !hasSetsOfOurs || hasNodes) {
            gone.forEach(this::adviseOnEtcd);
        } else {
            String prune =
                    ops.commands()
                            .of(
                                    "prune-snapshots",
                                    "--cluster",
                                    cluster.name(),
                                    "--deleted-cluster");
            adviseIfRemoved("the cluster", Optional.of(prune));
        }
    }

    /**
     * Stale copies may be the last backup of a cluster that runs elsewhere, so they need a newer
     * copy and no pruning.
     */
    private void adviseNewCopy(Snapshot copy) {
        String here = ops.session().connection().region();
        String[] words = {"copy-snapshots", "--cluster", cluster.name(), "--to-region", here};
        Copies.sourceRegion(copy)
                .map(source -> ops.commands().inRegion(source, Optional.empty(), words))
                .ifPresent(ops.report()::next);
    }

    /** Without the cluster spec, only the operator knows whether an etcd cluster was removed. */
    private void adviseOnEtcd(Freshness gone) {
        if (!EtcdTag.REQUIRED_ETCDS.contains(gone.etcd()) && cluster.store().isEmpty()) {
            adviseIfRemoved(
                    gone.etcd(),
                    VanishedCluster.markRemoved(gone.all(), ops.commands().awsOptions()));
        }
    }

    /** Otherwise the check fails for ever, because no new snapshot set can be taken. */
    private void adviseIfRemoved(String subject, Optional<String> command) {
        String name = cluster.name();
        String what = "snapshot sets of " + name + " exist, but no volumes remain for " + subject;
        String hint =
                "if you removed "
                        + subject
                        + " intentionally: "
                        + command.orElse("add --state-store, or wait for a week");
        ops.report().add(Problem.error(ProblemCode.CLUSTER_GONE, name, what, hint));
        command.ifPresent(ops.report()::next);
    }
}
