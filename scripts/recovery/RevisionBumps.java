package scripts.recovery;

import cluster.Problem;
import cluster.ProblemCode;

import sets.RecoveryPoint;

import java.util.ArrayList;
import java.util.List;

/** Decides which revisions must be bumped, and whether the nodes can do it. */
record RevisionBumps(Diagnosis now, Incident incident, NodeQueries nodes) {
    /** The etcd clusters that need a step for it. A restore of a backup includes the bump. */
    List<String> due() {
        List<String> due = new ArrayList<>();
        for (RecoveryPoint point : incident.recoveryPoints(now)) {
            String etcd = point.etcd();
            boolean goesBack =
                    point.revisionGoesBack() || incident.rebuilds().inDoubt.contains(etcd);
            boolean isIncluded =
                    isBumping(etcd)
                            || now.rebuilds().stream()
                                    .anyMatch(r -> r.etcd().equals(etcd) && r.restoresBackup());
            if (goesBack && !isIncluded && !isBumped(etcd) && mayBump(etcd)) {
                due.add(etcd);
            }
        }
        return due;
    }

    private boolean isBumping(String etcd) {
        return now.rebuilds().contains(Rebuild.bumping(etcd));
    }

    private boolean isBumped(String etcd) {
        boolean goesBackAgain =
                now.restoresQuorum(etcd) || now.plan().replacesData(etcd) || isBumping(etcd);
        return incident.rebuilds().bumped.contains(etcd) && !goesBackAgain;
    }

    private boolean mayBump(String etcd) {
        return !incident.rebuilds().unbumped.contains(etcd) && support(etcd).mayBump();
    }

    private RestoreSupport support(String etcd) {
        return nodes.restoreSupport(etcd, now.versions(etcd).current(), now);
    }

    /** The recovery points, as clients will see them. */
    List<RecoveryPoint> recoveryPoints() {
        List<RecoveryPoint> points = new ArrayList<>();
        for (RecoveryPoint point : incident.recoveryPoints(now)) {
            points.add(
                    point.revisionGoesBack() && isCovered(point.etcd()) ? point.bumped() : point);
        }
        return points;
    }

    /** Whether the revision has been bumped, or certainly will be. */
    private boolean isCovered(String etcd) {
        boolean isPlanned = !incident.isFinished() && mayBump(etcd);
        return isBumped(etcd) || isPlanned && support(etcd) == RestoreSupport.BUMP;
    }

    /** What the plan says about each revision that may go back. */
    List<Problem> warnings() {
        List<Problem> warnings = new ArrayList<>();
        for (RecoveryPoint point : recoveryPoints()) {
            if (!point.revisionGoesBack() || incident.isFinished()) {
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
