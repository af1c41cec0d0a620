package scripts.backups;

import account.Snapshot;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.NewEtcd;

import command.Context;

import image.ClusterIdentity;

import inventory.Freshness;
import inventory.Replacement;

import output.TimeText;

import report.Problem;

import sets.ConfirmedData;
import sets.SnapshotSet;

import store.BackupStore;

import tags.ProblemCode;

import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Reports the dangers to the volumes of an etcd cluster whose sets look fresh.
 *
 * <p>Without --inspect, blank replacement volumes count as a reset only if a quorum of them was
 * created within an hour of each other, and never for events. The finding stays after a restore
 * onto those volumes, until the operator confirms the data. A reset on the same volumes shows only
 * in the time of etcd-cluster-created, so rewriting that file by hand hides it, and a cluster that
 * took over an hour to form can look reset.
 */
public record VolumeDangers(Clusters index, Context ops) {
    /**
     * EC2 allows five pending snapshots of a volume, and counts failed ones until they are deleted
     * (EC2 API reference, ConcurrentSnapshotLimitExceeded).
     */
    private static final int NEARLY_BLOCKED = 4;

    /**
     * Reports that blank volumes have replaced the old ones, or that etcd-manager has created an
     * empty cluster on volumes that had data.
     *
     * @param store empty if it was not read
     */
    public void checkForReset(EtcdCluster etcd, Freshness sets, Optional<BackupStore> store) {
        if (etcd.etcd().equals("events")) {
            return; // Its contents are expendable.
        }
        List<SnapshotSet> withData =
                sets.all().stream().filter(SnapshotSet::hasCompletedQuorum).toList();
        for (Replacement replacement : Replacement.find(withData, etcd.volumes(), index.facts())) {
            Optional<Instant> at = replacement.blankAt(etcd.volumes(), etcd.quorum());
            List<SnapshotSet> old =
                    withData.subList(withData.indexOf(replacement.last()), withData.size());
            if (at.isPresent() && isUnconfirmed(sets, old, at.get())) {
                String ifLost = "runbooks/cluster-deleted.md, Blank volumes already exist";
                reportReset("Blank volumes replaced those of", etcd, old, at.get(), ifLost);
                return;
            }
        }
        if (store.isPresent()) {
            checkCreation(etcd, sets, withData, store.get());
        }
    }

    private void checkCreation(
            EtcdCluster etcd, Freshness sets, List<SnapshotSet> withData, BackupStore store) {
        Instant at = store.markerFile().createdAt();
        List<SnapshotSet> old = Replacement.before(at, withData);
        Instant confirmedAt = ConfirmedData.at(sets.all()).orElse(Instant.MIN);
        // etcd-manager takes backups only once it has formed a cluster. They may be deleted too.
        boolean hadData =
                store.periodic().stream()
                                .flatMap(name -> BackupStore.time(name).stream())
                                .anyMatch(taken -> taken.isAfter(confirmedAt) && taken.isBefore(at))
                        || !old.isEmpty()
                                && !NewEtcd.mayBeUnformed(index, etcd.cluster(), etcd.etcd(), at);
        if (hadData && !isRestoredSince(etcd, at) && isUnconfirmed(sets, old, at)) {
            String what = "etcd-manager found no etcd-cluster-created file, and emptied";
            reportReset(what, etcd, old, at, "runbooks/cluster-reset.md");
        }
    }

    /** Whether a quorum has since been restored, and not from snapshots of the empty cluster. */
    private boolean isRestoredSince(EtcdCluster etcd, Instant at) {
        long restored =
                etcd.volumes().stream()
                        .filter(volume -> !volume.snapshot().isEmpty())
                        .filter(volume -> volume.createdAt().isAfter(at))
                        .filter(volume ->
                                index.facts().beganWith(volume).filter(at::isBefore).isEmpty())
                        .count();
        return restored >= etcd.quorum();
    }

    private boolean isUnconfirmed(Freshness sets, List<SnapshotSet> old, Instant resetAt) {
        Instant earliest = ops.report().startedAt().minus(ConfirmedData.AFTER_RESET);
        Instant since = ConfirmedData.at(sets.all()).filter(earliest::isBefore).orElse(earliest);
        return since.isBefore(resetAt)
                && (old.isEmpty() || !isDataCompared(sets, old.getFirst(), resetAt));
    }

    /** With --inspect, {@link ResetWatch} compares main's new data with the old. */
    private static boolean isDataCompared(Freshness sets, SnapshotSet old, Instant replacedAt) {
        Optional<Instant> latest = sets.counts().flatMap(SnapshotSet::oldestStartAt);
        return sets.etcd().equals(ClusterIdentity.ETCD)
                && old.verdict() == SnapshotSet.Verdict.RESTORABLE
                && sets.proof().isRead()
                && latest.filter(replacedAt::isBefore).isPresent();
    }

    private void reportReset(
            String what, EtcdCluster etcd, List<SnapshotSet> old, Instant at, String runbook) {
        String summary =
                ("%s %s of %s at %s UTC. Unless its data was restored since, later backups are of"
                                + " an empty cluster. The last snapshot set from before is %s.")
                        .formatted(
                                what,
                                etcd.etcd(),
                                etcd.cluster(),
                                TimeText.minute(at),
                                old.isEmpty()
                                        ? "not in this region, if there was one"
                                        : old.getFirst().set());
        String ifLost = "check your objects. If they are gone, see " + runbook;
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
