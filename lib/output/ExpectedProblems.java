package output;

import account.SnapshotRecord;

import cluster.EtcdCluster;

import report.Outcome;
import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;
import tags.Reason;

import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;

/**
 * Turns a finding into a note if the rest of the report shows that nobody has to act on it. The
 * checks themselves do not know what the command planned or did.
 */
record ExpectedProblems(EtcdReport report) {
    private static final Set<Outcome> ACCEPTED =
            EnumSet.of(Outcome.PLANNED, Outcome.DONE, Outcome.UNCHANGED);

    Problem restated(Problem problem) {
        return afterQuorumStarted(problem).or(() -> handledByPlan(problem)).orElse(problem);
    }

    private Optional<Problem> handledByPlan(Problem problem) {
        if (!ACCEPTED.contains(report.outcome()) || !problem.isError()) {
            return Optional.empty();
        }
        String resource = problem.resource();
        boolean isRestore = !report.recovery().points().isEmpty();
        boolean isEmpty = problem.is(ProblemCode.NO_FILE_SYSTEM);
        if ((isRestore || isEmpty) && resource.startsWith("snap-") && !isUsed(resource)) {
            return note(problem, problem.summary() + ". This snapshot is not used");
        }
        if (isRestore && hasChange("untag", resource)) {
            return note(problem, problem.summary() + ". The restore retires this volume");
        }
        if (isRestore && problem.is(ProblemCode.CLUSTER_UNSEEN)) {
            return withoutVolumes(problem);
        }
        if (problem.is(ProblemCode.CLUSTER_UNSEEN) && report.allowsClusterWithoutVolumes()) {
            return note(problem, problem.summary());
        }
        if (problem.is(Reason.Code.BLANK_SUSPECT) && hasChange("create_volume", resource)) {
            return note(problem, "the volume is intentionally empty. It resyncs from the quorum");
        }
        return Optional.empty();
    }

    /** Until the plan is applied, the account or region may still be the wrong one. */
    private Optional<Problem> withoutVolumes(Problem problem) {
        String summary = problem.summary();
        if (usesCopies()) {
            return note(
                    problem,
                    summary + ". The snapshot set is a copy from another region or account");
        }
        return report.outcome() == Outcome.DONE
                ? note(problem, summary + " before this restore")
                : Optional.of(
                        Problem.warning(
                                ProblemCode.CLUSTER_UNSEEN,
                                problem.resource(),
                                summary,
                                problem.hint()));
    }

    private boolean usesCopies() {
        return report.sets().all().stream()
                .flatMap(set -> set.snapshots().stream())
                .anyMatch(SnapshotRecord::isCopy);
    }

    private boolean isUsed(String snapshot) {
        return report.changes().all().stream()
                .anyMatch(c -> snapshot.equals(c.after().get("snapshot")));
    }

    private boolean hasChange(String action, String volume) {
        return !volume.isEmpty()
                && report.changes().all().stream()
                        .anyMatch(c -> c.action().equals(action) && c.resource().equals(volume));
    }

    /** EC2 shows that a quorum holds its volumes, but not whether it has elected a leader. */
    private Optional<Problem> afterQuorumStarted(Problem problem) {
        boolean isSkew = problem.is(Reason.Code.SKEWED_SET);
        boolean isOrder =
                problem.is(ProblemCode.START_ORDER) && problem.severity() == Severity.WARNING;
        for (EtcdCluster etcd : report.status().all()) {
            String name = etcd.etcd() + " of " + etcd.cluster();
            if (isSkew && hasVolume(etcd, problem.resource()) && hasStarted(etcd)) {
                return note(problem, "the member has older data, and catches up from the leader");
            }
            if (isOrder && problem.summary().startsWith(name + ":") && hasStarted(etcd)) {
                String confirm = "Confirm that it has a leader before you start the other members";
                return note(problem, name + ": a quorum has started. " + confirm);
            }
        }
        return Optional.empty();
    }

    private static boolean hasVolume(EtcdCluster etcd, String id) {
        return etcd.claims().stream().anyMatch(claim -> claim.volume().id().equals(id));
    }

    /** An attached volume counts only on a running node of the cluster. */
    private static boolean hasStarted(EtcdCluster etcd) {
        long running =
                etcd.members().stream()
                        .filter(member -> member.counted() && member.reasons().isEmpty())
                        .filter(m -> m.volume().flatMap(v -> v.attachedTo()).isPresent())
                        .count();
        return running >= etcd.quorum();
    }

    private static Optional<Problem> note(Problem problem, String summary) {
        return Optional.of(
                new Problem(problem.code(), Severity.NOTE, problem.resource(), summary, ""));
    }
}
