package scripts.retention;

import account.Snapshot;
import account.SnapshotRecord;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The only snapshots that are deleted from a kept set. They hold no data, and EC2 refuses to
 * snapshot a volume that has five (EC2 API reference, ConcurrentSnapshotLimitExceeded).
 */
final class FailedSnapshots {
    /** Fewer do no harm, and show why their sets are not restorable. */
    private static final int PILED_UP = 3;

    private FailedSnapshots() {}

    /**
     * @param ofKeptSets the snapshots of the kept sets that have no protection
     */
    static List<Snapshot> toDelete(List<Snapshot> ofKeptSets, Instant now) {
        List<Snapshot> failed =
                ofKeptSets.stream()
                        .filter(each -> each.isFailed() && !SnapshotRecord.isCopy(each))
                        .filter(each -> each.startAt().plus(EtcdRetention.GRACE).isBefore(now))
                        .toList();
        Map<String, Long> perVolume =
                failed.stream()
                        .collect(Collectors.groupingBy(Snapshot::volume, Collectors.counting()));
        return failed.stream()
                .filter(each ->
                        perVolume.get(each.volume()) >= PILED_UP || SnapshotRecord.isMarked(each))
                .toList();
    }
}
