package scripts.freshness;

import command.Context;

import image.ClusterIdentity;

import inventory.Freshness;

import scripts.backups.BackupCheck;
import scripts.backups.NewestBackup;
import scripts.backups.ResetWatch;

import store.BackupStore;
import store.StoreContents;

import java.util.List;
import java.util.Optional;

/** Checks the S3 backups of the etcd clusters that need them, if a state store is named. */
public record StateStoreCheck(Context ops, BackupCheck backups) {
    /** Checks the latest backup of each of these etcd clusters. */
    public void checkBackups(CheckedCluster cluster, List<Freshness> checked) {
        for (Freshness of : checked) {
            // The volumes of an etcd cluster can outlast its removal from the spec, but its backups
            // stop.
            String etcd = of.etcd();
            if (!cluster.index().isRemoved(cluster.name(), etcd)) {
                cluster.store()
                        .filter(store -> store.covers(List.of(etcd)))
                        .ifPresent(store -> check(cluster, store, etcd));
            }
        }
    }

    private void check(CheckedCluster cluster, StoreContents store, String etcd) {
        ops.report()
                .about(
                        cluster.name(),
                        etcd,
                        () -> backups.check(store, etcd, cluster.isBackupDue(etcd)));
    }

    /** Looks for a reset in the snapshot sets and backups of the cluster's main. */
    public void checkReset(ResetWatch resets, CheckedCluster cluster, List<Freshness> checked) {
        for (Freshness of : checked) {
            if (of.etcd().equals(ClusterIdentity.ETCD)) {
                Optional<BackupStore> store = cluster.backups(of.etcd());
                ops.report().about(of.cluster(), of.etcd(), () -> resets.check(of, store));
            }
        }
    }

    public List<NewestBackup> newestBackups() {
        return backups.results();
    }
}
