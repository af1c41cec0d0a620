package scripts.copies;

import cluster.Snapshot;
import cluster.SnapshotRecord;

import ec2.Ec2Queries;

import java.util.List;
import java.util.Optional;

/**
 * The snapshots of one cluster in the destination region. A copy names no volume, so only a search
 * by tag finds a new one.
 */
public final class Destination {
    private final Ec2Queries queries;
    private final String cluster;
    private Optional<List<Snapshot>> found = Optional.empty();

    public Destination(Ec2Queries queries, String cluster) {
        this.queries = queries;
        this.cluster = cluster;
    }

    public List<String> zones() {
        return queries.zones();
    }

    public List<Snapshot> searchAll() {
        found = Optional.of(queries.snapshotsOfCluster(cluster));
        return found.get();
    }

    /** Also finds a copy whose reply was lost. */
    List<Snapshot> search(String set) {
        found = Optional.of(queries.snapshotsOfSet(set, cluster));
        return found.get();
    }

    /**
     * Does not repeat a long search. That can miss the copy of a simultaneous run, which only costs
     * a second copy.
     */
    public List<Snapshot> of(String set) {
        if (found.isEmpty() || !queries.hasSearchedLong()) {
            return search(set);
        }
        return queries.snapshots(
                found.get().stream()
                        .filter(snapshot -> SnapshotRecord.isOfSet(snapshot, set, cluster))
                        .map(Snapshot::id)
                        .toList());
    }
}
