package scripts.retention;

import account.Snapshot;

import cluster.Facts;
import cluster.QuorumJudgement;

import command.Context;

import inventory.Copies;

import store.BackupStores;

import java.time.Duration;
import java.util.List;

/**
 * The cluster runs in another region or account. Only copies are deleted, and only while new ones
 * arrive.
 */
public final class BackupRegion implements PruningCase {
    private final RetentionInputs inputs;
    private final Duration maxAge;
    private final boolean expectsVolumes;

    private BackupRegion(RetentionInputs inputs, Duration maxAge, boolean expectsVolumes) {
        this.inputs = inputs;
        this.maxAge = maxAge;
        this.expectsVolumes = expectsVolumes;
    }

    /**
     * Whether the latest snapshot is a copy, and the cluster has no volumes here but those of a
     * drill.
     */
    public static boolean isRecognised(Facts seen, String cluster, List<Snapshot> snapshots) {
        return QuorumJudgement.clusters(seen).contains(cluster)
                ? Copies.isAfterDrill(seen, cluster, snapshots)
                : Copies.newestIfCopy(snapshots).isPresent();
    }

    /** Refuses a cluster without volumes and snapshots. */
    public static BackupRegion read(
            Context ops,
            Facts seen,
            List<Snapshot> snapshots,
            KeepOptions keep,
            BackupStores stores,
            Duration maxAge) {
        // Without a snapshot, only volumes can show that the cluster's name and the region are
        // right.
        boolean expectsVolumes = snapshots.isEmpty();
        ops.names().clusters(seen, expectsVolumes);
        if (expectsVolumes && !QuorumJudgement.clusters(seen).contains(ops.namedCluster())) {
            throw ops.names().refuseForWantOfVolumes();
        }
        RetentionInputs inputs =
                RetentionInputs.ofRunningCluster(ops, seen, snapshots, keep, stores);
        return new BackupRegion(inputs, maxAge, expectsVolumes);
    }

    @Override
    public Facts facts() {
        return inputs.facts();
    }

    @Override
    public Retention decide(Facts current) {
        return inputs.planner(current, inputs.etcds(current), true).ofCopies(maxAge);
    }

    @Override
    public boolean expectsVolumes(Facts current) {
        return expectsVolumes;
    }
}
