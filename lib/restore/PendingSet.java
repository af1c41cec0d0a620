package restore;

import account.Snapshot;

import cluster.CommandWords;

import report.Problem;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;

/**
 * The snapshot set with the latest data of an etcd cluster, while EC2 is still completing it. EC2
 * needs no source volume for that, so the set is worth waiting for even if the volumes are gone.
 *
 * @param older the latest set that is restorable now
 */
public record PendingSet(SnapshotSet set, Optional<String> older) {
    /** The ids of the snapshots to wait for. */
    public List<String> snapshots() {
        return set.snapshots().stream().filter(Snapshot::isPending).map(Snapshot::id).toList();
    }

    /** Why to wait, and the alternative. */
    public String advice() {
        String wait =
                "wait for snapshot set %s, which has the latest data of %s"
                        .formatted(set.set(), set.etcd());
        return older.map(name -> wait + ". " + alternative(name)).orElse(wait);
    }

    private static String alternative(String name) {
        return "Only if it does not complete, give up its writes: run restore-volume with --set "
                + CommandWords.quoted(name);
    }

    Problem refusal() {
        return Problem.error(
                ProblemCode.SNAPSHOT_NOT_COMPLETED,
                set.set(),
                "the latest snapshot set of " + set.etcd() + " is still pending");
    }
}
