package scripts.freshness;

import account.Snapshot;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;

import command.Context;

import inventory.Copies;
import inventory.Freshness;

import report.Problem;
import report.Problem.Severity;

import sets.VanishedCluster;

import tags.EtcdTag;
import tags.ProblemCode;
import tags.Reason;

import java.util.List;
import java.util.Optional;

/**
 * Reports what to do if a cluster, an etcd cluster or a member has no volumes, so that snapshot-all
 * cannot help.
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
        boolean hasMembers =
                cluster.members().values().stream().anyMatch(names -> !names.isEmpty());
        boolean hasUnselectedVolumes = !ops.scope().etcds().isEmpty() && cluster.hasVolumes();
        Optional<Snapshot> copy = Copies.newestIfCopy(cluster.snapshots());
        boolean hasSetsOfOurs = !cluster.snapshots().isEmpty();
        if (!hasMembers && copy.isPresent()) {
            adviseNewCopy(copy.get());
        } else if (hasMembers || hasUnselectedVolumes || !hasSetsOfOurs || hasNodes()) {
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

    private boolean hasNodes() {
        Facts facts = ops.session().queries().withNodes(cluster.index().facts());
        return !facts.nodes(cluster.name()).isEmpty();
    }

    /**
     * Stale copies may be the last backup of a cluster that runs elsewhere, so they need a newer
     * copy and no pruning.
     */
    private void adviseNewCopy(Snapshot copy) {
        String here = ops.session().connection().region();
        String[] words = {"copy-snapshots", "--cluster", cluster.name(), "--to-region", here};
        for (Snapshot withAllTags : ops.session().queries().snapshots(List.of(copy.id()))) {
            Copies.sourceRegion(withAllTags)
                    .map(source -> ops.commands().inRegion(source, Optional.empty(), words))
                    .ifPresent(ops.report()::next);
        }
    }

    private void adviseOnEtcd(Freshness gone) {
        String name = cluster.name();
        boolean isRequired = EtcdTag.REQUIRED_ETCDS.contains(gone.etcd());
        boolean isKnownToBeRemoved = cluster.index().isRemoved(name, gone.etcd());
        if (isRequired || cluster.store().isPresent() || isKnownToBeRemoved) {
            String what = "no volumes remain for " + gone.etcd() + " of " + name;
            String hint = "run verify-quorum-volumes";
            ops.report().add(Problem.error(ProblemCode.CLUSTER_GONE, name, what, hint));
            ops.report().next(ops.commands().verify(name));
        } else {
            String options = ops.commands().awsOptions();
            adviseIfRemoved(gone.etcd(), VanishedCluster.markRemoved(gone.all(), options));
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
                        + command.orElse(VanishedCluster.WAIT);
        ops.report().add(Problem.error(ProblemCode.CLUSTER_GONE, name, what, hint));
        command.ifPresent(ops.report()::next);
    }

    /**
     * New snapshot sets are incomplete while a member has no volume. kops update creates one, which
     * does harm without a quorum.
     */
    void warnOfMembers(EtcdCluster etcd) {
        List<String> missing =
                etcd.members().stream()
                        .filter(member -> member.claims().isEmpty())
                        .map(member -> CommandWords.quoted(member.name()))
                        .toList();
        if (missing.isEmpty()) {
            return;
        }
        String who = String.join(" and ", missing);
        String what =
                "%s of %s: new snapshot sets are incomplete, because there is no volume for %s"
                        .formatted(etcd.etcd(), etcd.cluster(), who);
        boolean hasQuorum = etcd.running(cluster.index().facts()).size() >= etcd.quorum();
        String verify = ops.commands().of("verify-quorum-volumes", "--cluster", etcd.cluster());
        String hint =
                hasQuorum
                        ? "if you removed "
                                + who
                                + " intentionally, update the cluster spec; kops update cluster then rewrites the member list"
                        : "do not run kops update or kops reconcile until quorum is restored. Start with: "
                                + verify;
        String code = Reason.Code.NO_VOLUME.word();
        ops.report().add(new Problem(code, Severity.WARNING, etcd.etcd(), what, hint));
    }
}
