package scripts.freshness;

import account.Snapshot;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.NewEtcd;
import cluster.QuorumJudgement;
import cluster.Verdict;

import command.ClusterState;
import command.Context;

import image.ClusterIdentity;

import inventory.RemovedEtcds;

import scripts.backups.BackupCheck;

import sets.SnapshotSet;
import sets.SnapshotSets;
import sets.SnapshotTool;

import store.BackupStore;
import store.StoreContents;

import tags.EtcdTag;

import java.time.Duration;
import java.time.Instant;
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
    /** A node needs minutes to boot, and etcd-manager takes a backup every 15 minutes. */
    private static final Duration FIRST_BACKUP = Duration.ofMinutes(30);

    private final Context.Scope scope;
    private final String name;
    private final Clusters index;
    private final Survey survey;
    private final List<SnapshotSet> sets;

    private final Optional<StoreContents> store;

    private final List<EtcdCluster> etcds;
    private final Set<String> removed;

    /**
     * @param etcds the status of its volumes; empty if they were not checked
     */
    public CheckedCluster(
            Context.Scope scope, Survey survey, String name, List<EtcdCluster> etcds) {
        this.scope = scope;
        this.name = name;
        Optional<ClusterState> state = Optional.ofNullable(survey.selected().get(name));
        index = state.map(ClusterState::index).orElse(survey.index());
        store = state.map(ClusterState::store).filter(contents -> !contents.url().isEmpty());
        this.survey = survey;

        this.etcds = etcds;
        sets = SnapshotSets.merged(survey.sets().getOrDefault(name, List.of()), runs());
        removed = scope.etcds().isEmpty() ? RemovedEtcds.of(index, name, etcds, sets) : Set.of();
    }

    /**
     * Only of the etcd clusters whose volumes were checked. Other tools may keep the last snapshots
     * of a removed one for ever, and those of a drill's volumes must not stand in for the copies.
     */
    private List<SnapshotSet> runs() {

        return survey.runs().getOrDefault(name, List.of()).stream()
                .map(new CurrentVolumes(etcds)::withoutReplaced)
                .filter(Predicate.not(SnapshotTool::isOurs))
                .filter(run -> etcd(run.etcd()).isPresent())
                .toList();
    }

    String name() {
        return name;
    }

    /** The region's resources, with what the state store says about this cluster. */
    Clusters index() {
        return index;
    }

    /** The etcd clusters as their volumes show them. Empty if those were not checked. */
    List<EtcdCluster> etcds() {
        return etcds;
    }

    Optional<EtcdCluster> etcd(String etcd) {
        return etcds.stream().filter(each -> each.etcd().equals(etcd)).findFirst();
    }

    /** The etcd clusters that were removed intentionally. */
    Set<String> removed() {
        return removed;
    }

    /** Without --cluster, whether it was selected although it has no volume. */
    boolean isLost() {
        return scope.cluster().isEmpty() && !etcds.isEmpty() && !hasVolumes();
    }

    /** Empty if no state store is named, or the cluster is long gone. */
    Optional<StoreContents> store() {
        return store;
    }

    public Optional<BackupStore> backups(String etcd) {
        return store.flatMap(all -> all.backupsOf(etcd));
    }

    boolean hasVolumes() {
        return index.names().contains(name);
    }

    /** Whether an etcd cluster has lost all its volumes, while others still have some. */
    boolean hasVanished(String etcd) {
        return hasVolumes() && etcd(etcd).filter(each -> each.claims().isEmpty()).isPresent();
    }

    /** Checks the latest S3 backup of the etcd cluster, if its backup store was asked for. */
    public void checkBackup(BackupCheck backups, String etcd) {
        // The volumes of an etcd cluster can outlast its removal from the spec, but its backups
        // stop.
        store.filter(contents -> contents.covers(List.of(etcd)) && !index.isRemoved(name, etcd))
                .ifPresent(contents -> backups.check(contents, etcd, isBackupDue(etcd)));
    }

    /**
     * Whether etcd-manager should have taken a recent backup. The nodes decide that, because one
     * that cannot attach its volume takes none. Only an added etcd cluster has to wait for a
     * rolling update.
     */
    private boolean isBackupDue(String etcd) {
        Facts facts = index.facts();
        Instant lately = facts.readAt().minus(FIRST_BACKUP);
        boolean awaitsRollingUpdate =
                !EtcdTag.REQUIRED_ETCDS.contains(etcd)
                        && backups(etcd).flatMap(BackupStore::newest).isEmpty()
                        && NewEtcd.mayBeUnformed(index, name, etcd, facts.readAt());
        return !awaitsRollingUpdate
                && facts.runningNodes(name).stream()
                        .anyMatch(node -> !node.wasStartedAfter(lately));
    }

    boolean isUnhealthy() {
        return etcds.stream().anyMatch(e -> e.verdict() != Verdict.HEALTHY);
    }

    /** Whether an etcd cluster needs a recent snapshot set, even if no volume shows its members. */
    boolean needsSets(String etcd) {
        boolean isAfterDrill = hasVolumes() && survey.hasOnlyCopies(name);
        return etcd(etcd).isPresent() || scope.cluster().isPresent() || isAfterDrill;
    }

    /** By etcd cluster, main first. The list is empty if only snapshot sets remain of it. */
    Map<String, List<String>> members() {
        Map<String, List<String>> members = new TreeMap<>(QuorumJudgement.byEtcd(etcd -> etcd));
        if (scope.etcds().isEmpty()) {
            // It needs a snapshot set even if no volume is left that would name it.
            members.put(ClusterIdentity.ETCD, List.of());
        }
        etcds.stream()
                .filter(etcd -> !etcd.claims().isEmpty())
                .forEach(etcd -> members.put(etcd.etcd(), etcd.membersExpected()));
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
        return survey.snapshots(name);
    }
}
