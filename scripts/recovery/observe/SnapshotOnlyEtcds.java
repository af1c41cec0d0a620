package scripts.recovery.observe;

import account.Snapshot;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;

import command.ClusterState;

import report.Problem;

import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;

import store.BackupStore;

import tags.EtcdTag;
import tags.ProblemCode;
import tags.ValueForms;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Leaves out the etcd clusters that only snapshots name. They were removed, or never existed, and
 * must not block the recovery of the others.
 */
record SnapshotOnlyEtcds(ClusterState state, List<Node> nodes) {
    /** The state without their snapshots and backup stores. */
    ClusterState leftOut() {
        List<String> kept = new ArrayList<>(QuorumJudgement.etcds(state.index(), state.cluster()));
        List<Snapshot> ignored = new ArrayList<>();
        for (String etcd : List.copyOf(kept)) {
            if (!isKnownToKops(etcd) && !mayRunOnNodes(etcd) && !hasVolumes(etcd)) {
                kept.remove(etcd);
                ignored.addAll(snapshotsOf(etcd));
            }
        }
        if (ignored.isEmpty()) {
            return state;
        }
        Clusters index = new Clusters(state.facts().withoutSnapshots(ignored));
        return new ClusterState(index, state.store().only(kept));
    }

    /** kops writes a spec into each backup store. One that could not be read may have it. */
    private boolean isKnownToKops(String etcd) {
        return EtcdTag.REQUIRED_ETCDS.contains(etcd)
                || state.facts().specified().containsKey(etcd)
                || state.store().backupsOf(etcd).filter(SnapshotOnlyEtcds::isEmpty).isEmpty();
    }

    private static boolean isEmpty(BackupStore store) {
        return store.marker() == BackupStore.Marker.MISSING
                && store.members() == 0
                && store.backups().isEmpty();
    }

    private boolean mayRunOnNodes(String etcd) {
        return nodes.stream().anyMatch(node -> mayHavePod(node.member(etcd)));
    }

    private static boolean mayHavePod(NodeMember member) {
        return member.pod().whyUnread().isPresent()
                || member.hasManifest()
                || member.backupStore().isPresent()
                || member.manager().isPresent();
    }

    private boolean hasVolumes(String etcd) {
        return QuorumJudgement.judge(state.index(), state.cluster(), Optional.empty(), Set.of(etcd))
                .stream()
                .anyMatch(judged -> !judged.claims().isEmpty());
    }

    private List<Snapshot> snapshotsOf(String etcd) {
        return state.index().records(state.cluster(), etcd);
    }

    /** Names the latest snapshot of each etcd cluster that is not among these. */
    List<Problem> notes(List<EtcdCluster> judged) {
        Set<String> others = new TreeSet<>();
        for (Snapshot snapshot : state.index().records(state.cluster())) {
            snapshot.record().etcd().filter(ValueForms::isEtcdName).ifPresent(others::add);
        }
        judged.forEach(etcd -> others.remove(etcd.etcd()));
        return others.stream().map(this::note).toList();
    }

    private Problem note(String etcd) {
        Snapshot latest =
                snapshotsOf(etcd).stream()
                        .max(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id))
                        .orElseThrow();
        return Problem.note(
                ProblemCode.CLUSTER_GONE,
                latest.id(),
                "This snapshot is tagged for the etcd cluster %s, which %s does not have. It is not restored."
                        .formatted(etcd, state.cluster()),
                "");
    }
}
