package scripts.recovery.audit;

import cluster.Content;

import scripts.recovery.state.DataCopy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The data that one etcd cluster has after a plan.
 *
 * @param names of the volumes, snapshots and backups that hold it
 * @param source the newest of those; empty if none was read or compared
 * @param recoveryPoint set if the plan itself says that it discards all later writes
 */
public record Kept(
        Basis basis,
        Set<String> names,
        Optional<DataCopy> source,
        Optional<Instant> recoveryPoint) {
    /** Where the data is now. */
    public enum Basis {
        /** In a quorum that commits. */
        SERVING,
        /** On enough members to elect a leader. */
        MEMBERS,
        /** In one copy, or on too few members. */
        COPY,
        /** In a rebuild that was confirmed, and has begun. */
        BEGUN,
        /** No copy can be used or chosen. */
        NOTHING
    }

    public static Kept of(Basis basis, Set<String> names) {
        return new Kept(basis, names, Optional.empty(), Optional.empty());
    }

    public Kept from(DataCopy copy) {
        return new Kept(basis, names, Optional.of(copy), recoveryPoint);
    }

    public Kept until(Optional<Instant> time) {
        return new Kept(basis, names, source, time);
    }

    public boolean is(Basis... wanted) {
        return List.of(wanted).contains(basis);
    }

    boolean discards(Item item) {
        // The snapshots of one set start at slightly different times.
        boolean mayBeOfKeptSet = item.is(Item.Type.SNAPSHOT) && source.isEmpty();
        Duration skew = mayBeOfKeptSet ? Content.ONE_SET : Duration.ZERO;
        return recoveryPoint.filter(at -> item.time().isAfter(at.plus(skew))).isPresent();
    }
}
