package scripts.freshness;

import cluster.Clusters;
import cluster.QuorumJudgement;

import command.Context;

import image.ClusterIdentity;

import inventory.Freshness;

import scripts.backups.BackupCheck;
import scripts.backups.NewestBackup;
import scripts.backups.ResetWatch;

import store.BackupStore;
import store.BackupStores;
import store.StoreContents;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Reads each cluster's state store, if one is named, and checks the S3 backups of the etcd clusters
 * that need them.
 */
public final class StateStoreCheck {
    private final Context ops;
    private final BackupStores stores;
    private final Map<String, StoreContents> byCluster = new TreeMap<>();
    private List<NewestBackup> newestBackups = List.of();

    public StateStoreCheck(Context ops, BackupStores stores) {
        this.ops = ops;
        this.stores = stores;
    }

    /** Empty if no state store is named. */
    public Optional<StoreContents> read(Survey survey, String cluster) {
        Map<String, String> env = ops.console().env();
        if (stores.named(env).isEmpty()) {
            return Optional.empty();
        }
        StoreContents contents =
                stores.look(
                        ops.session().connection(),
                        env,
                        cluster,
                        QuorumJudgement.etcds(survey.index(), cluster));
        contents.problems().forEach(ops.report()::add);
        byCluster.put(cluster, contents);
        return Optional.of(contents);
    }

    /**
     * Checks the latest backup of each of these etcd clusters, and etcd-manager's control files.
     */
    public void checkBackups(BackupCheck backups, Survey survey, List<Freshness> etcds) {
        List<BackupStore> managed = new ArrayList<>();
        for (Freshness of : etcds) {
            StoreContents contents = byCluster.get(of.cluster());
            if (contents == null || !expectsBackups(contents, survey.index(), of)) {
                continue;
            }
            backups.check(contents, of.etcd());
            if (!contents.spec().unmanaged().contains(of.etcd())) {
                contents.backupsOf(of.etcd()).ifPresent(managed::add);
            }
        }
        backups.checkControlFiles(managed);
        newestBackups = backups.results();
    }

    /**
     * The volumes of an etcd cluster can outlast its removal from the spec, but its backups stop.
     */
    private static boolean expectsBackups(StoreContents contents, Clusters index, Freshness of) {
        return contents.covers(List.of(of.etcd()))
                && !contents.addTo(index).isRemoved(of.cluster(), of.etcd());
    }

    /** Looks for a reset in the snapshot sets and backups of each cluster's main. */
    public void checkResets(ResetWatch resets, List<Freshness> etcds) {
        for (Freshness of : etcds) {
            if (of.etcd().equals(ClusterIdentity.ETCD)) {
                Optional<StoreContents> store = Optional.ofNullable(byCluster.get(of.cluster()));
                resets.check(of, store.flatMap(contents -> contents.backupsOf(of.etcd())));
            }
        }
    }

    boolean hasReadAny() {
        return !byCluster.isEmpty();
    }

    List<NewestBackup> newestBackups() {
        return newestBackups;
    }
}
