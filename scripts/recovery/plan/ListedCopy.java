package scripts.recovery.plan;

import cluster.Problem;
import cluster.Snapshot;

import java.util.List;
import java.util.Optional;

/**
 * A copy of an etcd cluster's data, compared with the data that the plan keeps.
 *
 * @param name of a volume, snapshot, trashcan or S3 backup
 * @param key what a confirmation records. It stays the same for as long as no more is given up
 * @param message what the plan says about it
 * @param awaited the pending snapshot that will decide its standing
 */
public record ListedCopy(
        String etcd,
        String name,
        Standing standing,
        String key,
        Problem message,
        Optional<Snapshot> awaited) {
    /** The report names these in lower case. */
    public enum Standing {
        /** It has no later write, or was given up on purpose. */
        INCLUDED,
        /** There is a sign of writes that the kept data lacks. */
        AHEAD,
        /** It is from before the kept Kubernetes cluster was created. */
        OTHER_CLUSTER,
        /** It is compared later in the recovery. */
        PENDING,
        UNREAD
    }

    /** The key is the one that all releases record for this warning. */
    static ListedCopy of(String etcd, String name, Standing standing, Problem warning) {
        return new ListedCopy(etcd, name, standing, keyOf(warning), warning, Optional.empty());
    }

    /** A volume and its snapshots share their key, whichever of them is found to be damaged. */
    static ListedCopy unread(String etcd, String name, Problem warning) {
        return new ListedCopy(
                etcd, name, Standing.UNREAD, "unread " + name, warning, Optional.empty());
    }

    static String keyOf(Problem warning) {
        return warning.code() + " " + warning.resource();
    }

    /** Giving up a damaged copy does not give up one that can still be read. */
    ListedCopy because(Obstacle obstacle) {
        return new ListedCopy(etcd, name, standing, key + " " + obstacle, message, awaited);
    }

    /** Why a copy that may be intact is unread. The record stores the name. */
    enum Obstacle {
        DENIED,
        STALLED,
        NOT_YET
    }

    ListedCopy pending(Optional<Snapshot> snapshot) {
        return new ListedCopy(etcd, name, Standing.PENDING, key, message, snapshot);
    }

    public boolean is(Standing... standings) {
        return List.of(standings).contains(standing);
    }

    public boolean isGivenUp() {
        return !is(Standing.INCLUDED, Standing.PENDING);
    }
}
