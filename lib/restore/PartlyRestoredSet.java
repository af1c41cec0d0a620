package restore;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.UnusedSnapshot;
import cluster.Volume;

import java.util.Optional;

/**
 * A snapshot set from which a quorum was restored by hand, but not the member with the newest data.
 * Tags would start that quorum, and the other member could never add its later writes.
 * restore-volume restores that member first, and keeps the volumes that fit.
 *
 * @param snapshot the newest one of the set
 */
public record PartlyRestoredSet(String etcd, String set, String snapshot) {
    /**
     * @param repaired the status once the tags are repaired
     * @param facts the facts then
     * @param before the volumes without the repair
     */
    static Optional<PartlyRestoredSet> of(EtcdCluster repaired, Facts facts, Ledger before) {
        if (repaired.counted() < repaired.quorum() || mayHaveRun(repaired, before)) {
            return Optional.empty();
        }
        return UnusedSnapshot.of(repaired, facts)
                .filter(unused -> canStartNow(unused.snapshot(), repaired.cluster(), facts))
                .flatMap(unused -> of(repaired.etcd(), unused, facts));
    }

    /** A later set may have been skipped on purpose, so only the operator's own choice counts. */
    private static Optional<PartlyRestoredSet> of(String etcd, UnusedSnapshot unused, Facts facts) {
        Optional<String> chosen =
                facts.recordOf(unused.newestUsed().volume()).flatMap(SnapshotRecord::set);
        return SnapshotRecord.of(unused.snapshot())
                .set()
                .filter(set -> chosen.equals(Optional.of(set)))
                .map(set -> new PartlyRestoredSet(etcd, set, unused.snapshot().id()));
    }

    /** Otherwise the others would have to start without that member anyway. */
    private static boolean canStartNow(Snapshot snapshot, String cluster, Facts facts) {
        String zone = SnapshotRecord.of(snapshot).zone().orElse("");
        boolean hasNode = facts.runningNodes(cluster).stream().anyMatch(n -> n.zone().equals(zone));
        return hasNode && snapshot.isCompleted() && !snapshot.isArchived();
    }

    /** A volume that has run may be newer than any snapshot. */
    private static boolean mayHaveRun(EtcdCluster repaired, Ledger before) {
        return repaired.volumes().stream()
                .map(Volume::id)
                .flatMap(id -> before.facts().volume(id).stream())
                .anyMatch(volume -> !before.typedTags().hasNeverRun(volume));
    }

    Problem refusal() {
        return Problem.error(
                ProblemCode.WOULD_WORSEN,
                snapshot,
                "%s would start without the writes in this snapshot, the newest of snapshot set %s"
                        .formatted(etcd, set),
                "restore it too: restore-volume --etcd %s --set %s"
                        .formatted(etcd, CommandWords.quoted(set)));
    }
}
