package sets;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The data that one etcd cluster has after a restore. {@code restore.RecoveryPoints} computes it.
 *
 * @param source empty if the data comes only from a running quorum or from the survivors
 * @param survivors the members whose own data outlived the outage and is kept
 * @param discarded the members whose own data outlived the outage and is given up
 * @param revisionGoesBack whether clients must expect a lower revision than they have seen. It
 *     describes the whole restore, also in its second stage
 * @param isBumped whether the revision is raised above any that clients have seen
 * @param salvage what is saved from a member's files, in words
 */
public record RecoveryPoint(
        String cluster,
        String etcd,
        Optional<Source> source,
        List<String> survivors,
        List<String> discarded,
        DataLoss loss,
        boolean revisionGoesBack,
        boolean isBumped,
        Optional<String> salvage) {

    /** Which acknowledged writes are lost, from the best case to the worst. */
    public enum DataLoss {
        /** A running quorum has every write, and the new volumes catch up from it. */
        NONE,
        /** A survivor can lag behind the lost majority, and EC2 does not show whether it did. */
        NONE_IF_SURVIVOR_CURRENT,
        /** Newer data is kept, but the restored members can outvote it. */
        POSSIBLE,
        /** Every write after the snapshots. */
        ALL_SINCE_SNAPSHOT
    }

    /**
     * What the data is restored from.
     *
     * @param name of the snapshot set or S3 backup, or the id of a single snapshot
     * @param mayBeOlder whether the data can be older than {@code at}: the volume was detached at
     *     that time, or the snapshot is a copy without a record of the original's time
     */
    public record Source(String name, Kind kind, Instant at, boolean mayBeOlder) {
        /** The kinds of recovery point. */
        public enum Kind {
            SNAPSHOT_SET,
            SNAPSHOT,
            S3_BACKUP,
            /** The files that etcd-manager has moved aside on a member's volume. */
            TRASHCAN
        }

        public Source(String name, boolean isSet, Instant at, boolean mayBeOlder) {
            this(name, isSet ? Kind.SNAPSHOT_SET : Kind.SNAPSHOT, at, mayBeOlder);
        }

        /** Such as "snapshot set night-1". */
        public String description() {
            return switch (kind) {
                case SNAPSHOT_SET -> "snapshot set " + name;
                case SNAPSHOT -> "snapshot " + name;
                case S3_BACKUP -> "S3 backup " + name;
                case TRASHCAN -> "data-trashcan of " + name.split(":")[0];
            };
        }
    }

    public RecoveryPoint {
        survivors = List.copyOf(survivors);
        discarded = List.copyOf(discarded);
    }

    /** The same data, at a revision above any that clients have seen. */
    public RecoveryPoint bumped() {
        return new RecoveryPoint(
                cluster, etcd, source, survivors, discarded, loss, false, true, salvage);
    }

    /** The same data, which is known to have every committed write. */
    public RecoveryPoint current() {
        return new RecoveryPoint(
                cluster, etcd, source, survivors, discarded, loss, false, isBumped, salvage);
    }

    /** Every committed write is on a quorum, so this many members have all of them together. */
    public static boolean haveAllWrites(long members, int ofAll) {
        return 2 * members >= ofAll;
    }

    /** The same data, which is known to have every write in this member's intact WAL. */
    public RecoveryPoint withAllWritesOf(String member, boolean isOnlyMember) {
        DataLoss exact = isOnlyMember ? DataLoss.NONE : DataLoss.NONE_IF_SURVIVOR_CURRENT;
        String words = "with every write in the WAL of " + member;
        return new RecoveryPoint(
                cluster,
                etcd,
                source,
                List.of(member),
                discarded,
                exact,
                revisionGoesBack,
                isBumped,
                Optional.of(words));
    }
}
