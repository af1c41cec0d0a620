package scripts.backups;

import account.Snapshot;
import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;

import command.Context;

import image.ClusterIdentity;

import inventory.Freshness;
import inventory.Replacement;

import output.TimeText;

import report.Problem;

import sets.ConfirmedData;
import sets.SnapshotSet;

import tags.ProblemCode;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Reports the dangers that EC2 shows for the volumes of an etcd cluster whose sets look fresh. */
public record VolumeDangers(Facts facts, Context ops) {
    /**
     * EC2 allows five pending snapshots of a volume, and counts failed ones until they are deleted
     * (EC2 API reference, ConcurrentSnapshotLimitExceeded).
     */
    private static final int NEARLY_BLOCKED = 4;

    public void checkForReset(EtcdCluster etcd, Freshness sets) {
        if (etcd.etcd().equals("events")) {
            return; // Its contents are expendable.
        }
        List<SnapshotSet> withData =
                sets.all().stream().filter(SnapshotSet::hasCompletedQuorum).toList();
        Instant earliest = ops.report().startedAt().minus(ConfirmedData.AFTER_RESET);
        Instant since = ConfirmedData.at(sets.all()).filter(earliest::isBefore).orElse(earliest);
        for (Replacement replacement : Replacement.find(withData, etcd.volumes(), facts)) {
            Optional<Instant> at = replacement.blankAt(etcd.volumes(), etcd.quorum());
            if (at.filter(since::isBefore).isPresent()
                    && !isDataCompared(sets, replacement.last(), at.get())) {
                int last = withData.indexOf(replacement.last());
                reportReset(etcd, withData.subList(last, withData.size()), at.get());
                return;
            }
        }
    }

    /** With --inspect, {@link ResetWatch} compares main's new data with the old. */
    private static boolean isDataCompared(Freshness sets, SnapshotSet old, Instant replacedAt) {
        Optional<Instant> latest = sets.counts().flatMap(SnapshotSet::oldestStartAt);
        return sets.etcd().equals(ClusterIdentity.ETCD)
                && old.verdict() == SnapshotSet.Verdict.RESTORABLE
                && sets.proof().isRead()
                && latest.filter(replacedAt::isBefore).isPresent();
    }

    private void reportReset(EtcdCluster etcd, List<SnapshotSet> old, Instant at) {
        String summary =
                ("Blank volumes replaced those of %s of %s at %s UTC. Unless a backup was restored"
                                + " onto them, later backups are of an empty cluster. The last"
                                + " snapshot set of the old volumes is %s.")
                        .formatted(
                                etcd.etcd(), etcd.cluster(), TimeText.minute(at), old.get(0).set());
        String ifLost =
                "check your objects. If they are gone, see runbooks/cluster-deleted.md, Blank"
                        + " volumes already exist";
        new ResetAdvice(ops, etcd.cluster()).report(summary, ifLost, old);
    }

    /** A failed snapshot holds no data, so its deletion is safe to paste. */
    public void checkFailedSnapshots(EtcdCluster etcd, List<Snapshot> snapshots) {
        for (Volume volume : etcd.volumes()) {
            List<Snapshot> failed =
                    snapshots.stream()
                            .filter(each -> each.isFailed() && each.volume().equals(volume.id()))
                            .toList();
            if (failed.size() >= NEARLY_BLOCKED) {
                String summary =
                        ("%s has %d failed snapshots. With five, EC2 refuses new snapshots of its"
                                        + " node's etcd volumes.")
                                .formatted(volume.id(), failed.size());
                String hint = "remove the cause, then delete them with the printed command";
                ops.report()
                        .add(
                                Problem.error(
                                        ProblemCode.SNAPSHOT_FAILED, volume.id(), summary, hint));
                ops.report().next(ops.commands().deleting(failed));
            }
        }
    }
}
