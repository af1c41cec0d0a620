package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Finds volumes whose data has ended while a quorum went on. Such a volume's member may have
 * acknowledged writes that the volume lacks. A leader that remembers them makes the member panic
 * (seen with etcd 3.4), and another leader relies on writes that the member has lost. If all
 * members start together, the new leader asks each one again.
 */
record OutdatedVolumes(Origins origins, int quorum) {
    boolean isBehindRunningQuorum(Origin origin) {
        Optional<Instant> end = endOfData(origin);
        if (origin.isRunning() || end.isEmpty()) {
            return false;
        }
        return origins.all().stream().filter(other -> hasRunSince(other, end.get())).count()
                >= quorum;
    }

    private boolean hasRunSince(Origin origin, Instant time) {
        // An endpoint may give the time of a snapshot in whole seconds.
        boolean existed = origin.predates(origin.wasCreatedEmpty() ? time.plusSeconds(1) : time);
        boolean hasData = !origins.facts().isBlank(origin.volume().id()) && !wasReplaced(origin);
        return origin.isRunning() && existed && hasData;
    }

    /** When the volume's data ends. Empty if it has its member's last write. */
    private Optional<Instant> endOfData(Origin origin) {
        Volume volume = origin.volume();
        if (volume.snapshot().startsWith("vol-")) {
            return Optional.empty(); // CopyVolumes has copied the member's own volume as it was.
        }
        if (!origin.wasCreatedEmpty()) {
            Instant restored = origin.source().map(Snapshot::startAt).orElse(origin.createdAt());
            // A stopped node has run on its volume, which has all that it acknowledged.
            boolean wasUsed = !volume.isFree() || VolumeUse.hasRun(origins.facts(), volume);
            return wasUsed ? Optional.empty() : Optional.of(restored);
        }
        return Times.earliest(snapshotsOfSuccessors(origin), Snapshot::startAt);
    }

    private boolean wasReplaced(Origin origin) {
        return origin.wasCreatedEmpty() && !snapshotsOfSuccessors(origin).isEmpty();
    }

    /**
     * The snapshots that show another volume in the member's place, after this one was created and
     * last seen there.
     */
    private List<Snapshot> snapshotsOfSuccessors(Origin origin) {
        List<Snapshot> others = new ArrayList<>(origin.memberSnapshots());
        Optional<Snapshot> last =
                others.stream()
                        .filter(snapshot -> isOf(snapshot, origin))
                        .max(Comparator.comparing(Snapshot::startAt));
        Instant since = last.map(Snapshot::startAt).orElse(origin.createdAt());
        others.removeIf(snapshot -> !snapshot.startAt().isAfter(since));
        // A set that has both was taken while there were two volumes, and shows no change.
        Optional<String> set = last.flatMap(snapshot -> snapshot.record().set());
        others.removeIf(snapshot -> set.isPresent() && snapshot.record().set().equals(set));
        others.removeIf(SnapshotRecord::hidesItsAge);
        // A volume that is another member's today had this member's tags by mistake.
        for (Origin sibling : origins.all()) {
            others.removeIf(snapshot -> isOf(snapshot, sibling));
        }
        return others;
    }

    private static boolean isOf(Snapshot snapshot, Origin origin) {
        return snapshot.source().equals(origin.volume().id());
    }
}
