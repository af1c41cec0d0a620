package scripts.freshness;

import cluster.QuorumJudgement;

import command.Context;

import image.ClusterIdentity;

import inventory.Freshness;

import scripts.backups.BackupCheck;
import scripts.backups.NewestBackup;
import scripts.backups.ResetWatch;

import store.BackupStores;
import store.ControlFiles;
import store.StoreContents;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads each cluster's state store, if one is named, and checks the S3 backups of the etcd clusters
 * that need them.
 */
public final class StateStoreCheck {
    private final Context ops;
    private final BackupStores stores;
    private final BackupCheck backups;
    private boolean hasReadAny;

    public StateStoreCheck(Context ops, BackupStores stores, BackupCheck backups) {
        this.ops = ops;
        this.stores = stores;
        this.backups = backups;
    }

    /** Empty if no state store is named, or if only old snapshot sets remain of the cluster. */
    public Optional<StoreContents> read(Survey survey, String cluster) {
        Map<String, String> env = ops.console().env();
        if (stores.named(env).isEmpty() || !survey.selected().contains(cluster)) {
            return Optional.empty();
        }
        hasReadAny = true;
        Collection<String> etcds = QuorumJudgement.etcds(survey.index(), cluster);
        return Optional.of(stores.look(ops.session().connection(), env, cluster, etcds));
    }

    /**
     * Checks the latest backup of each of these etcd clusters, and etcd-manager's control files.
     */
    public void checkBackups(CheckedCluster cluster, List<Freshness> checked) {
        if (cluster.store().isEmpty()) {
            return;
        }
        StoreContents all = cluster.store().get();
        // The volumes of an etcd cluster can outlast its removal from the spec, but its backups
        // stop.
        List<String> etcds =
                checked.stream()
                        .map(Freshness::etcd)
                        .filter(etcd -> all.covers(List.of(etcd)))
                        .filter(etcd -> !cluster.index().isRemoved(cluster.name(), etcd))
                        .toList();
        StoreContents contents = all.only(etcds);
        contents.problems().forEach(ops.report()::add);
        etcds.forEach(etcd -> backups.check(contents, etcd, cluster.isRunning(etcd)));
        ControlFiles.check(contents, ops.report().startedAt(), Set.of())
                .forEach(ops.report()::add);
    }

    /** Looks for a reset in the snapshot sets and backups of the cluster's main. */
    public void checkReset(ResetWatch resets, CheckedCluster cluster, List<Freshness> checked) {
        for (Freshness of : checked) {
            if (of.etcd().equals(ClusterIdentity.ETCD)) {
                resets.check(of, cluster.store().flatMap(store -> store.backupsOf(of.etcd())));
            }
        }
    }

    boolean hasReadAny() {
        return hasReadAny;
    }

    public List<NewestBackup> newestBackups() {
        return backups.results();
    }
}
