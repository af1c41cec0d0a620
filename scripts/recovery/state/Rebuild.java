package scripts.recovery.state;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.RecoveryPoint.Source;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * How one etcd cluster is rebuilt or repaired on the nodes, without restoring a quorum of volumes.
 * The record stores it, so it has only plain values.
 *
 * @param survivors the members whose data is kept
 * @param discarded the members whose data is replaced
 * @param token by which etcd-manager knew the cluster when this was planned; empty if unknown
 * @param isGoBack whether the operator chose it with --to
 */
public record Rebuild(
        String etcd,
        Origin origin,
        Data data,
        List<String> survivors,
        List<String> discarded,
        DataLoss loss,
        String token,
        boolean isGoBack) {

    /** Where the data comes from. */
    public enum Origin {
        /** Only in stored records: empty members have taken over the ids of lost ones. */
        SURVIVORS,
        /** Snapshots that cannot be read become the members' volumes, and are read there. */
        LONE_SNAPSHOT,
        SNAPSHOT_SET,
        S3_BACKUP,
        /** One member's database and WAL, or its WAL and the database of another copy. */
        MEMBER_FILES,
        /** Only in stored records: the cluster's own data, with a bumped revision. */
        RUNNING_CLUSTER,
        /** Members with unusable data are replaced, and get their data from the others. */
        QUORUM,
        /** The cluster's own data, without its history, so that it fits the quota. */
        COMPACTION,
        /** The cluster's own data, on which all members agree, without the alarm CORRUPT. */
        AGREEMENT,
        /** Data that is staged on the members, and whose record is missing or damaged. */
        STAGED
    }

    /**
     * A recovery point.
     *
     * @param name as list-snapshots shows it
     * @param at in milliseconds
     * @param location the snapshot that is read, or the URL of the backup's folder
     * @param salvage null unless it comes from a member's files
     */
    public record Data(String name, long at, String location, Salvage salvage) {
        public static final Data CURRENT = new Data("", 0, "");

        public Data(String name, long at, String location) {
            this(name, at, location, null);
        }

        public boolean isInS3() {
            return location.startsWith("s3://");
        }
    }

    public static Rebuild keepingData(String etcd, Origin origin, List<String> damaged) {
        return new Rebuild(
                etcd, origin, Data.CURRENT, List.of(), damaged, DataLoss.NONE, "", false);
    }

    /** From a stored copy, so that no member keeps its data. */
    public static Rebuild restoring(
            String etcd, Origin origin, Data data, List<String> replaced, String token) {
        return new Rebuild(
                etcd, origin, data, List.of(), replaced, DataLoss.ALL_SINCE_SNAPSHOT, token, false);
    }

    public Rebuild with(DataLoss other) {
        return new Rebuild(etcd, origin, data, survivors, discarded, other, token, isGoBack);
    }

    public Rebuild asGoBack() {
        return new Rebuild(etcd, origin, data, survivors, discarded, loss, token, true);
    }

    /** The rest of a switch that only the state files show. */
    public static Rebuild toStaged(String etcd, StagedData staged, List<String> members) {
        Data data = new Data(staged.token(), 0, staged.token());
        return new Rebuild(
                etcd, Origin.STAGED, data, List.of(), members, DataLoss.POSSIBLE, "", true);
    }

    /** Whether it switches the members to other data than their own. */
    public boolean replacesDatabase() {
        return restoresBackup() || origin == Origin.STAGED;
    }

    public boolean isBump() {
        return origin == Origin.RUNNING_CLUSTER;
    }

    /** Whether it starts from a serving quorum, and keeps every key. */
    public boolean keepsData() {
        return loss == DataLoss.NONE && !replacesDatabase();
    }

    /** Whether the quorum that serves afterwards is a new one. */
    public boolean formsQuorum() {
        return !keepsData() || isBump();
    }

    /** For a stored rebuild: whether releases up to 0.8.0 let empty members join the survivors. */
    public boolean rejoins() {
        return origin == Origin.SURVIVORS || origin == Origin.LONE_SNAPSHOT;
    }

    /** Whether its data can be read only once a node has mounted it. The next plan then has it. */
    public boolean awaitsMount() {
        return origin == Origin.LONE_SNAPSHOT
                || origin == Origin.MEMBER_FILES && salvage().isEmpty();
    }

    public boolean restoresBackup() {
        return origin == Origin.LONE_SNAPSHOT
                || origin == Origin.SNAPSHOT_SET
                || origin == Origin.S3_BACKUP
                || origin == Origin.MEMBER_FILES;
    }

    public boolean isTo(Optional<String> target) {
        return target.equals(Optional.of(data.name()));
    }

    /**
     * Identifies it in a plan and in the record. With the token, it does not apply a second time.
     */
    public String key() {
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
            case SURVIVORS, RUNNING_CLUSTER, QUORUM, COMPACTION, AGREEMENT, STAGED ->
                    Optional.empty();
            case MEMBER_FILES -> isFromTrashcan() ? source(Source.Kind.TRASHCAN) : Optional.empty();
            case LONE_SNAPSHOT, SNAPSHOT_SET ->
                    source(
                            data.name().equals(data.location())
                                    ? Source.Kind.SNAPSHOT
                                    : Source.Kind.SNAPSHOT_SET);
            case S3_BACKUP -> source(Source.Kind.S3_BACKUP);
        };
    }

    private Optional<Source> source(Source.Kind kind) {
        return Optional.of(new Source(data.name(), kind, Instant.ofEpochMilli(data.at()), false));
    }

    public Optional<Salvage> salvage() {
        return Optional.ofNullable(data.salvage());
    }

    public boolean isFromTrashcan() {
        return salvage().filter(Salvage::isFromTrashcan).isPresent();
    }

    public String description() {
        if (origin == Origin.MEMBER_FILES && awaitsMount()) {
            return "the data of member " + String.join(" or ", survivors);
        }
        if (salvage().isPresent()) {
            String what = salvage().get().isFromTrashcan() ? "the old data" : "the data";
            return what + " of member " + salvage().get().member();
        }
        String own = origin == Origin.STAGED ? "the staged data " + data.name() : "its own data";
        return source().map(Source::description).orElse(own);
    }

    /** Empty if it keeps every key, or if the origin of its data is unknown. */
    public Optional<RecoveryPoint> point(String cluster) {
        if (keepsData() || origin == Origin.STAGED) {
            return Optional.empty();
        }
        List<String> kept = origin == Origin.LONE_SNAPSHOT ? List.of() : survivors;
        List<String> givenUp = discarded.stream().filter(member -> !kept.contains(member)).toList();
        return Optional.of(
                new RecoveryPoint(
                        cluster,
                        etcd,
                        source(),
                        kept,
                        givenUp,
                        loss,
                        loss != DataLoss.NONE,
                        false,
                        salvage().map(Salvage::sentences)));
    }
}
