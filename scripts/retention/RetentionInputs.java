package scripts.retention;

import account.Snapshot;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import command.ClusterState;
import command.ClusterStateLoader.ContentReader;
import command.Context;

import ec2.Ec2Queries;

import inventory.Protection;

import store.BackupStores;

import java.time.Instant;
import java.util.List;
import java.util.Set;

/**
 * What a run reads only once. Every decision reads the snapshots, their locks and their AMIs again.
 *
 * @param unusableKeys the KMS keys with which no volume can be created
 * @param now the time of every decision, so that a long run does not change its own plan
 */
record RetentionInputs(
        Context ops, Facts facts, Policy policy, Set<String> unusableKeys, Instant now) {
    /** Reads the state store and the KMS keys of a cluster that runs, here or in another region. */
    static RetentionInputs ofRunningCluster(
            Context ops,
            Facts seen,
            List<Snapshot> snapshots,
            KeepOptions keep,
            BackupStores stores) {
        String cluster = ops.namedCluster();
        String stateStore = stores.named(ops.console().env());
        ClusterState state =
                ops.loader()
                        .loadFleet(seen, List.of(cluster), stateStore, ContentReader.NONE)
                        .get(0);
        state.store().problems().forEach(ops.report()::add);
        keep.resolveNames(set -> ops.names().set(set, cluster, snapshots));
        Instant now = ops.now();
        ops.loader().checkClock(snapshots, now);
        List<String> keys = snapshots.stream().map(Snapshot::kmsKey).toList();
        Set<String> unusable = ops.loader().unusableKeys(keys, state.facts(), cluster).keySet();
        return new RetentionInputs(ops, state.facts(), keep.policy(), unusable, now);
    }

    List<EtcdCluster> etcds(Facts current) {
        return QuorumJudgement.judge(
                current, ops.namedCluster(), ops.scope().generation(), Set.of());
    }

    /** Reads the snapshots, their locks and their AMIs. */
    RetentionPlanner planner(Facts current, List<EtcdCluster> etcds, boolean onlyCopies) {
        Ec2Queries queries = ops.session().queries();
        List<Snapshot> snapshots = queries.snapshotsOfCluster(ops.namedCluster());
        Protection.Holds holds =
                new Protection.Holds(queries.lockedSnapshots(), ops.loader().imagesOf(snapshots));
        RetentionPlanner.Seen seen =
                new RetentionPlanner.Seen(current, etcds, snapshots, holds, unusableKeys);
        return new RetentionPlanner(policy, ops.namedCluster(), seen, onlyCopies, now);
    }
}
