package scripts.recovery;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.RecoveryPoint.Source;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How one etcd cluster is rebuilt or repaired on the nodes, without restoring a quorum of volumes.
 * The incident file stores it, so it has only plain values.
 *
 * @param survivors the members whose data is kept
 * @param discarded the members whose data is replaced
 * @param token by which etcd-manager knew the cluster when this was planned; empty if unknown
 */
record Rebuild(
        String etcd,
        Origin origin,
        Data data,
        List<String> survivors,
        List<String> discarded,
        DataLoss loss,
        String token) {

    /** Where the data comes from. */
    enum Origin {
        SURVIVORS,
        /** A volume from this snapshot becomes the survivor. */
        LONE_SNAPSHOT,
        SNAPSHOT_SET,
        S3_BACKUP,
        /** The cluster's own data is restored again, to bump its revision. */
        RUNNING_CLUSTER,
        /** Damaged members are replaced, and get their data from the others. */
        QUORUM,
        /** The cluster's own data, without its history, so that it fits the quota. */
        COMPACTION
    }

    /**
     * A recovery point.
     *
     * @param name as list-snapshots shows it
     * @param at in milliseconds
     * @param location the snapshot that is read, or the URL of the backup's folder
     */
    record Data(String name, long at, String location) {
        static final Data CURRENT = new Data("", 0, "");
    }

    static Rebuild bumping(String etcd) {
        return keepingData(etcd, Origin.RUNNING_CLUSTER, List.of());
    }

    static Rebuild keepingData(String etcd, Origin origin, List<String> damaged) {
        return new Rebuild(etcd, origin, Data.CURRENT, List.of(), damaged, DataLoss.NONE, "");
    }

    Rebuild with(DataLoss other) {
        return new Rebuild(etcd, origin, data, survivors, discarded, other, token);
    }

    /** Whether it starts from a serving quorum, and keeps every key. */
    boolean keepsData() {
        return loss == DataLoss.NONE;
    }

    /** Whether empty members join the survivors. */
    boolean rejoins() {
        return origin == Origin.SURVIVORS || origin == Origin.LONE_SNAPSHOT;
    }

    boolean restoresBackup() {
        return origin == Origin.SNAPSHOT_SET || origin == Origin.S3_BACKUP;
    }

    boolean isTo(Optional<String> target) {
        return target.equals(Optional.of(data.name()));
    }

    /** What the operator confirms. With the token, a confirmation does not apply a second time. */
    String key() {
        return String.join(
                " ",
                etcd,
                origin.name(),
                data.location(),
                survivors.toString(),
                discarded.toString(),
                token);
    }

    Optional<Source> source() {
        return switch (origin) {
            case SURVIVORS, RUNNING_CLUSTER, QUORUM, COMPACTION -> Optional.empty();
            case LONE_SNAPSHOT -> source(Source.Kind.SNAPSHOT);
            case SNAPSHOT_SET -> source(Source.Kind.SNAPSHOT_SET);
            case S3_BACKUP -> source(Source.Kind.S3_BACKUP);
        };
    }

    private Optional<Source> source(Source.Kind kind) {
        return Optional.of(new Source(data.name(), kind, Instant.ofEpochMilli(data.at()), false));
    }

    String description() {
        return source().map(Source::description).orElse("the data of " + etcd);
    }

    RecoveryPoint point(String cluster) {
        List<String> kept = origin == Origin.SURVIVORS ? survivors : List.of();
        boolean goesBack = loss.compareTo(DataLoss.POSSIBLE) >= 0;
        return new RecoveryPoint(cluster, etcd, source(), kept, discarded, loss, goesBack);
    }
}
