package scripts.snapshots;

import account.Snapshot;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Verdict;

import command.Context;

import report.Problem;

import sets.SnapshotPlan;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Offers a way on if repeating snapshot-all may never help. A way that has a cost is a hint that
 * names the cost, and not a next command.
 *
 * @param failures why EC2 did not start a snapshot, by volume
 */
record MissingSnapshots(
        Context ops, String cluster, List<EtcdCluster> etcds, Map<String, AwsFailure> failures) {
    /** The team's own policy is unknown, so this one only thins out the sets. */
    private static final List<String> THINNING =
            List.of(
                    "--keep-hourly=24",
                    "--keep-daily=30",
                    "--keep-weekly=52",
                    "--keep-monthly=120");

    /** Empty unless an outage of AWS blocks the snapshot of a volume that the recovery needs. */
    Optional<Problem> givingUp() {
        List<String> volumes =
                SnapshotPlan.stranded(etcds).stream()
                        .filter(id -> failures.containsKey(id) && failures.get(id).isOfOutage())
                        .toList();
        if (volumes.isEmpty()) {
            return Optional.empty();
        }
        List<String> words =
                new ArrayList<>(List.of("verify-quorum-volumes", "--cluster", cluster));
        volumes.forEach(id -> words.addAll(List.of("--failed", id)));
        String summary =
                "A volume can move to its node's availability zone only through a snapshot. Try again first, because the error may pass.";
        String hint =
                "If the old zone stays down and you cannot wait, continue without these volumes. That LOSES the writes that only these volumes have. Take the steps by hand, because recover does not give them up. This command changes nothing, and shows the data loss and the steps: "
                        + ops.commands().withStore(words);
        return Optional.of(
                Problem.warning(
                        ProblemCode.SNAPSHOT_FAILED, String.join(", ", volumes), summary, hint));
    }

    /** Empty unless the region is at its quota, and prune-snapshots would accept the cluster. */
    Optional<Problem> pruning() {
        boolean isAtQuota = failures.values().stream().anyMatch(AwsFailure::isOfSnapshotQuota);
        if (!isAtQuota || etcds.stream().anyMatch(MissingSnapshots::mayNeedAnySet)) {
            return Optional.empty();
        }
        List<SnapshotSet> sets = restorableSets();
        if (sets.isEmpty()) {
            return Optional.empty();
        }
        String command =
                ops.commands()
                        .of(
                                List.of("prune-snapshots", "--cluster", cluster),
                                THINNING,
                                SnapshotSets.maxAgeAllowing(sets, ops.now()),
                                ops.commands().stateStore());
        return Optional.of(
                new Problem(
                        AwsFailure.SNAPSHOT_QUOTA,
                        Problem.Severity.WARNING,
                        cluster,
                        "Pruning can make room, but it DELETES older backups of this cluster.",
                        "Compare the --keep options with your retention policy, and review this plan: "
                                + command));
    }

    /** A failed snapshot holds no data, so its deletion is safe to paste. */
    void offerDeletingFailed() {
        List<String> volumes = new ArrayList<>(failures.keySet());
        volumes.removeIf(id -> !failures.get(id).isTooManyPendingOfVolume());
        List<Snapshot> failed = BlockingSnapshots.of(ops.session().queries(), volumes).failed();
        if (!failed.isEmpty()) {
            String summary = "Failed snapshots block new ones, because EC2 counts them as pending.";
            String hint = "remove the cause, then delete them with the printed command";
            for (String volume : failed.stream().map(Snapshot::volume).distinct().toList()) {
                ops.report().add(Problem.error(ProblemCode.SNAPSHOT_FAILED, volume, summary, hint));
            }
            ops.report().next(ops.commands().deleting(failed));
        }
    }

    private static boolean mayNeedAnySet(EtcdCluster etcd) {
        return etcd.verdict().compareTo(Verdict.DEGRADED) > 0;
    }

    private List<SnapshotSet> restorableSets() {
        try {
            return SnapshotSets.of(cluster, ops.session().queries().snapshotsOfCluster(cluster))
                    .stream()
                    .filter(set -> set.verdict() == SnapshotSet.Verdict.RESTORABLE)
                    .toList();
        } catch (AwsFailure unread) {
            return List.of(); // The quota remains the error to report.
        }
    }
}
