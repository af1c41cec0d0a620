package scripts.retention;

import cluster.Facts;

/** What is pruned: a live cluster's snapshot sets, copies of them, or a deleted cluster's. */
public sealed interface PruningCase permits LiveCluster, BackupRegion, DeletedCluster {
    /** The volumes and nodes at the start of the run. */
    Facts facts();

    /** Reads the snapshots and what protects them, and decides which snapshot sets stay. */
    Retention decide(Facts current);

    /** Whether missing volumes are a problem to report. */
    boolean expectsVolumes(Facts current);
}
