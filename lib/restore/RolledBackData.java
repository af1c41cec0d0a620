package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Facts;
import cluster.Times;

import report.Problem;

import sets.SnapshotSet;

import tags.ProblemCode;

import java.time.Instant;
import java.util.Optional;

/**
 * Recognises snapshots of volumes whose restore was rolled back. Such a snapshot is recent, but its
 * data can be as old as the snapshot that was restored. A restore prefers the original snapshot to
 * it, and recover also prefers any other copy that is as recent.
 *
 * <p>It ranks by the time of the snapshot from which its volume was restored, unless that was
 * deleted or the volume was in use for over a week.
 */
public record RolledBackData(Facts facts) {
    public boolean isIn(Snapshot snapshot) {
        return volumeOf(snapshot).isPresent();
    }

    /**
     * The time until which the snapshot is known to have the writes. For most that is their start.
     */
    public Instant timeOf(Snapshot snapshot) {
        return original(snapshot).startAt();
    }

    /** The latest such time in a snapshot set. */
    public Instant timeOf(SnapshotSet set) {
        return Times.latest(set.snapshots(), this::timeOf).orElse(Instant.MIN);
    }

    /**
     * The snapshot that dates the data of this one. It is itself of a rolled-back volume if that
     * was in use for days, or if the restored snapshot was deleted.
     */
    public Snapshot original(Snapshot snapshot) {
        return volumeOf(snapshot)
                .filter(volume -> !SnapshotRecord.showsUse(snapshot, volume))
                .flatMap(facts::originOf)
                .filter(origin -> origin.startAt().isBefore(snapshot.startAt()))
                .map(this::original)
                .orElse(snapshot);
    }

    /** For a restore from this snapshot. */
    public Optional<Problem> warning(Snapshot snapshot) {
        Optional<Volume> volume = volumeOf(snapshot);
        if (volume.isEmpty()) {
            return Optional.empty();
        }
        String summary =
                "This snapshot is of "
                        + volume.get().id()
                        + ", whose restore was rolled back. It has the data of "
                        + volume.get().snapshot()
                        + ", and any writes that the rollback discarded.";
        String hint = "If you do not want that data, name an earlier snapshot set with --set.";
        return Optional.of(Problem.warning(ProblemCode.GIVEN_UP, snapshot.id(), summary, hint));
    }

    /** A volume that was created empty got its data from a running quorum, so it does not count. */
    public static boolean isOn(Volume volume) {
        return !volume.snapshot().isEmpty() && Trace.of(volume).isRolledBack();
    }

    private Optional<Volume> volumeOf(Snapshot snapshot) {
        return facts.volume(snapshot.source()).filter(RolledBackData::isOn);
    }
}
