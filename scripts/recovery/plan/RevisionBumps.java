package scripts.recovery.plan;

import cluster.Problem;
import cluster.ProblemCode;

import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.EtcdRecord.BackupLead;
import scripts.recovery.state.EtcdRecord.Bump;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.StagedData;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which revisions must be bumped, and whether the nodes can do it.
 *
 * <p>The new revision is the time in microseconds since 1970, which exceeds any earlier bump.
 * Clients can write during the copy, so the followers stop first, and the stopped databases are
 * checked before the switch.
 */
record RevisionBumps(Observation now, Strategy strategy, Readings readings) {
    RecoveryPlan.Revisions all() {
        return new RecoveryPlan.Revisions(recoveryPoints(), due(), warnings());
    }

    /** The etcd clusters that need steps for it. A restore of a backup includes the bump. */
    List<String> due() {
        List<String> due = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            boolean isInDoubt = record(etcd).backupLead() == BackupLead.UNKNOWN;
            boolean goesBack =
                    record(etcd).bump() == Bump.OWED
                            || strategy.copies().isBackupAhead(etcd)
                            || point(etcd)
                                    .filter(p -> p.revisionGoesBack() || isInDoubt)
                                    .isPresent();
            boolean isIncluded = strategy.plans(etcd, r -> r.isBump() || r.replacesDatabase());
            if (goesBack && !isIncluded && !isBumped(etcd) && mayBump(etcd)) {
                due.add(etcd);
            }
        }
        return due;
    }

    private EtcdRecord record(String etcd) {
        return now.record().of(etcd);
    }

    /** The result of the restores so far, unless one that is planned replaces it. */
    private Optional<RecoveryPoint> point(String etcd) {
        Optional<RecoveryPoint> rebuilt =
                strategy.rebuild(etcd)
                        .filter(rebuild -> !rebuild.keepsData())
                        .or(record(etcd)::rebuilt)
                        .flatMap(rebuild -> rebuild.point(now.cluster()));
        Optional<RecoveryPoint> soFar =
                rebuilt.or(() -> record(etcd).restored().map(point -> point.result(etcd, now)));
        return strategy.restorePoints().stream()
                .filter(planned -> planned.etcd().equals(etcd))
                .filter(planned -> planned.loss() != DataLoss.NONE || soFar.isEmpty())
                .findFirst()
                .or(() -> soFar);
    }

    private boolean isBumped(String etcd) {
        boolean goesBackAgain = strategy.restoresQuorum(etcd) || strategy.replacesData(etcd);
        return record(etcd).bump() == Bump.DONE && !goesBackAgain;
    }

    private boolean mayBump(String etcd) {
        return record(etcd).bump() != Bump.SKIPPED && support(etcd).mayBump();
    }

    /** The programs cannot be seen while etcd is stopped for a switch. */
    private RestoreSupport support(String etcd) {
        return record(etcd).staged().filter(StagedData::bumps).isPresent()
                ? RestoreSupport.BUMP
                : readings.restoreSupport(etcd, now.versions(etcd).current(), now);
    }

    /** The recovery points, as clients will see them. */
    List<RecoveryPoint> recoveryPoints() {
        return now.etcdNames().stream()
                .flatMap(etcd -> point(etcd).stream())
                .map(p -> p.revisionGoesBack() && isCovered(p.etcd()) ? p.bumped() : p)
                .toList();
    }

    /** Whether the revision has been bumped, or certainly will be. */
    private boolean isCovered(String etcd) {
        boolean isPlanned = !now.record().hasEnded() && mayBump(etcd);
        return isBumped(etcd) || isPlanned && support(etcd) == RestoreSupport.BUMP;
    }

    /** What the plan says about each revision that may go back. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        for (RecoveryPoint point : recoveryPoints()) {
            if (!point.revisionGoesBack() || now.record().hasEnded()) {
                continue;
            }
            String why =
                    mayBump(point.etcd())
                            ? "It is not known yet whether the nodes can bump it."
                            : "The nodes cannot bump it. That needs etcdctl 3.5.10 or etcdutl.";
            warnings.add(
                    Problem.warning(
                            ProblemCode.REVISION,
                            point.etcd(),
                            "The revision of " + point.etcd() + " goes back. " + why,
                            "Without a bump, restart the API servers, controllers and kubelets"
                                    + " afterwards. See runbooks/after-a-restore.md, Procedure"));
        }
        return warnings;
    }
}
