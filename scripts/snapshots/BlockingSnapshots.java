package scripts.snapshots;

import account.Snapshot;

import aws.AwsFailure;

import ec2.Ec2Queries;

import java.util.Collection;
import java.util.List;

/**
 * Failed snapshots count towards a volume's limit of pending ones until they are deleted (EC2 API
 * reference, ConcurrentSnapshotLimitExceeded).
 */
record BlockingSnapshots(List<Snapshot> failed, boolean isAnyPending) {
    /** Finds none if the snapshots cannot be read. */
    static BlockingSnapshots of(Ec2Queries queries, Collection<String> volumes) {
        try {
            List<Snapshot> all = queries.snapshotsOfVolumes(volumes);
            return new BlockingSnapshots(
                    all.stream().filter(Snapshot::isFailed).toList(),
                    all.stream().anyMatch(each -> each.state().equals("pending")));
        } catch (AwsFailure unread) {
            return new BlockingSnapshots(List.of(), false);
        }
    }

    boolean outlastAnyWait() {
        return !failed.isEmpty() && !isAnyPending;
    }
}
