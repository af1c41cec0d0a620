package scripts.freshness;

import account.Snapshot;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.QuorumJudgement;
import cluster.Verdict;

import command.Context;

import inventory.Copies;
import inventory.RemovedEtcds;

import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTool;

import store.StoreContents;

import tags.EtcdTag;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * One kops cluster: the etcd clusters that need a recent snapshot set, and their current members.
 */
public final class CheckedCluster {
    private final Context.Scope scope;
    private final String name;
    private final Clusters index;
    private final List<SnapshotSet> ours;
    private final List<SnapshotSet> sets;
    private final boolean isLost;
    private final Optional<StoreContents> store;
    private final boolean isAfterDrill;
    private final List<EtcdCluster> etcds;
    private final Set<String> removed;

    public CheckedCluster(
            Context.Scope scope, Survey survey, String name, Optional<StoreContents> store) {
        this.scope = scope;
        this.name = name;
        index = store.map(contents -> contents.addTo(survey.index())).orElse(survey.index());
        ours = survey.sets().getOrDefault(name, List.of());
        isLost = survey.lost().contains(name);
        this.store = store;
        isAfterDrill = hasVolumes() && Copies.isAfterDrill(index.facts(), name, snapshots());
        // The volumes that a drill has left in a backup region say nothing about the cluster.
        etcds = isAfterDrill ? List.of() : judgeVolumes();
        sets = SnapshotSets.merged(ours, runs(survey));
        removed = scope.etcds().isEmpty() ? RemovedEtcds.of(index, name, etcds, sets) : Set.of();
    }

    /**
     * In a backup region, the snapshots of a drill's volumes must not stand in for the copies.
     * Other tools may keep the last snapshots of a removed etcd cluster for ever.
     */
    private List<SnapshotSet> runs(Survey survey) {
        if (Copies.isAfterDrill(index.facts(), name, snapshots())) {
            return List.of();
        }
        return survey.runs().getOrDefault(name, List.of()).stream()
                .map(new CurrentVolumes(etcds)::withoutReplaced)
                .filter(Predicate.not(SnapshotTool::isOurs))
                .filter(run ->
                        EtcdTag.REQUIRED_ETCDS.contains(run.etcd())
                                || hasVolumesOf(run.etcd())
                                || run.newestStartAt().orElseThrow().isAfter(survey.since()))
                .toList();
    }

    /** An etcd cluster without any volume may have been given up intentionally, except for main. */
    private List<EtcdCluster> judgeVolumes() {
        return QuorumJudgement.judge(index, name, scope.generation(), scope.etcds()).stream()
                .filter(etcd -> !etcd.claims().isEmpty() || etcd.etcd().equals("main"))
                .toList();
    }

    String name() {
        return name;
    }

    /** The region's resources, with what the state store says about this cluster. */
    Clusters index() {
        return index;
    }

    /** The etcd clusters as their volumes show them. */
    List<EtcdCluster> etcds() {
        return etcds;
    }

    /** The etcd clusters that were removed intentionally. */
    Set<String> removed() {
        return removed;
    }

    boolean isLost() {
        return isLost;
    }

    /** Empty if no state store is named, or the cluster is long gone. */
    Optional<StoreContents> store() {
        return store;
    }

    boolean hasVolumes() {
        return index.names().contains(name);
    }

    /** Whether the etcd cluster has any volume, even a mis-tagged one. */
    boolean hasVolumesOf(String etcd) {
        return etcds.stream()
                .anyMatch(each -> each.etcd().equals(etcd) && !each.claims().isEmpty());
    }

    /** Whether a node runs one of its members, so that etcd-manager should be taking backups. */
    boolean isRunning(String etcd) {
        return etcds.stream()
                .anyMatch(
                        each -> each.etcd().equals(etcd) && !each.running(index.facts()).isEmpty());
    }

    /** Whether its volumes were created empty, and no S3 backup shows that they were filled. */
    boolean mayBeEmpty(String etcd) {
        return etcds.stream()
                .anyMatch(e -> e.etcd().equals(etcd) && e.anew() == EtcdCluster.Anew.UNTOLD);
    }

    boolean isUnhealthy() {
        return etcds.stream()
                .anyMatch(e -> !e.membersExpected().isEmpty() && e.verdict() != Verdict.HEALTHY);
    }

    /** Whether an etcd cluster needs a recent snapshot set even if no volume shows its members. */
    boolean needsSetsWithoutVolumes() {
        boolean isNamed = scope.cluster().isPresent();
        return isNamed || isLost || isAfterDrill;
    }

    /** By etcd cluster, main first. The list is empty if only snapshot sets remain of it. */
    Map<String, List<String>> members() {
        Map<String, List<String>> members = new TreeMap<>(QuorumJudgement.byEtcd(etcd -> etcd));
        etcds.forEach(etcd -> members.put(etcd.etcd(), etcd.membersExpected()));
        for (SnapshotSet set : sets) {
            if (scope.etcds().isEmpty() || scope.etcds().contains(set.etcd())) {
                members.putIfAbsent(set.etcd(), List.of());
            }
        }
        members.keySet().removeAll(removed);
        return members;
    }

    /** Whoever took them, newest first. */
    List<SnapshotSet> setsOf(String etcd) {
        return sets.stream().filter(set -> set.etcd().equals(etcd)).toList();
    }

    /** Those of our own sets. */
    List<Snapshot> snapshots() {
        return ours.stream()
                .flatMap(set -> set.parts().stream())
                .map(SnapshotSet.Part::snapshot)
                .toList();
    }
}
