package scripts.copies;

import account.Snapshot;
import account.SnapshotRecord;

import aws.Connection;

import ec2.Ec2Queries;

import java.util.List;
import java.util.Optional;

/**
 * The snapshots of one cluster in the destination region. A copy names no volume, so only a search
 * by tag finds a new one.
 */
public final class Destination {
    private final Ec2Queries queries;
    private final String region;
    private final String cluster;
    private Optional<List<Snapshot>> found = Optional.empty();

    public Destination(Connection there, String cluster) {
        this.queries = new Ec2Queries(there);
        this.region = there.region();
        this.cluster = cluster;
    }

    /**
     * Says why a KMS key cannot encrypt copies in this region. Only an ARN shows the key's region.
     */
    public static Optional<String> wrongKey(String key, String region) {
        if (!key.matches("arn:[^:]+:kms:[^:]+:.*")) {
            return Optional.empty();
        }
        String ofKey = key.split(":")[3];
        return ofKey.equals(region)
                ? Optional.empty()
                : Optional.of("--kms-key is in " + ofKey + ", but must be in " + region);
    }

    String region() {
        return region;
    }

    List<String> zones() {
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
