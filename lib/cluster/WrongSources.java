package cluster;

import account.SnapshotRecord;
import account.Volume;

import tags.Membership;

import java.util.Optional;

/**
 * Finds volumes that were restored from a snapshot of another member, etcd cluster or kops cluster.
 *
 * <p>Without --inspect, that shows only if the snapshot or its source volume has tags. If neither a
 * restored volume nor its snapshot names the cluster, the volume is not found at all, and the other
 * members can start from older data.
 */
record WrongSources(Origins origins) {
    boolean hasAnotherMembersData(Origin origin) {
        return isRecordedForAnother(origin) || sharesAnotherMembersSnapshot(origin);
    }

    /**
     * Another KMS key is no mismatch, because the data may have been re-encrypted. Nor is a value
     * that was not recorded.
     */
    private boolean isRecordedForAnother(Origin origin) {
        Optional<SnapshotRecord> record = origins.facts().recordOf(origin.volume());
        String cluster = origins.ledger().cluster();
        return record.isPresent()
                && record.get().contradicts(cluster, origins.etcd(), origin.member());
    }

    /**
     * Two members with one member's data never form a quorum. The snapshot belongs to the member
     * that its tags or its data name.
     */
    private boolean sharesAnotherMembersSnapshot(Origin origin) {
        Volume volume = origin.volume();
        boolean isShared =
                origins.all().stream()
                        .filter(other -> !other.member().equals(origin.member()))
                        .anyMatch(other -> other.volume().snapshot().equals(volume.snapshot()));
        Facts facts = origins.facts();
        Optional<String> owner =
                facts.recordOf(volume)
                        .flatMap(SnapshotRecord::member)
                        .or(() -> facts.memberByData(volume).map(Membership::member));
        boolean isOwner = owner.equals(Optional.of(origin.member()));
        return isShared && !origin.wasCreatedEmpty() && !isOwner;
    }
}
