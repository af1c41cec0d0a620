package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Where one member's volume came from.
 *
 * @param source the snapshot that the volume was created from, if that still exists
 * @param isRunning whether a running control-plane node holds the volume
 * @param memberSince when the member's oldest volume was created, of any etcd cluster
 * @param memberSnapshots the snapshots of the member, of this volume or of others
 */
record Origin(
        String member,
        Volume volume,
        Optional<Snapshot> source,
        boolean isRunning,
        Instant memberSince,
        List<Snapshot> memberSnapshots) {
    boolean wasCreatedEmpty() {
        return volume.snapshot().isEmpty();
    }

    Instant createdAt() {
        return volume.createdAt();
    }

    /** Whether the volume existed before this time, with data of a known age or as an empty one. */
    boolean predates(Instant time) {
        boolean hasOlderSource = source.filter(s -> s.startAt().isBefore(createdAt())).isPresent();
        return (wasCreatedEmpty() || hasOlderSource) && createdAt().isBefore(time);
    }

    /** Whether its member had a volume of another etcd cluster before, and so was not added. */
    boolean isYoungerThanMember() {
        return memberSince.isBefore(createdAt().minus(BlankSuspects.ONE_RUN));
    }

    /** Whether a snapshot set shows that a quorum has filled this volume. */
    boolean wasSavedWithData() {
        return memberSnapshots.stream().anyMatch(s -> VolumeUse.showsData(s, volume));
    }

    /** Whether the operator has confirmed that this volume has the cluster's data. */
    boolean isConfirmed() {
        return memberSnapshots.stream()
                .filter(s -> s.source().equals(volume.id()))
                .anyMatch(s -> SnapshotRecord.isConfirming(s) && !SnapshotRecord.isMaybeEmpty(s));
    }

    /** Whether a snapshot of this volume shows that etcd has used it. */
    boolean hasSnapshotInUse() {
        return memberSnapshots.stream().anyMatch(s -> SnapshotRecord.showsUse(s, volume));
    }
}
