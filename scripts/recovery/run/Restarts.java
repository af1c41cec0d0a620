package scripts.recovery.run;

import report.Problem;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Undo;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Members;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.List;

/**
 * What a failed run still does: it restarts what it has stopped before a first switch, and it
 * leaves no API off whose etcd clusters serve the right data.
 */
record Restarts(Actions actions) {
    void run() throws Halt {
        Watch seen = actions.seen();
        if (seen.plan().isAbort()) {
            return;
        }
        for (String etcd : seen.now().etcdNames()) {
            Undo undo = new Undo(seen.now());
            // What was stopped for a remount stays off until the members' data is compared.
            boolean staysOff =
                    seen.record().of(etcd).begun().filter(undo::isCommitted).isPresent()
                            || !undo.revertible(etcd).isEmpty()
                            || FailedVolume.in(seen.now()).stream()
                                    .anyMatch(failed -> failed.etcd().equals(etcd));
            List<String> stopped = new Members(etcd, seen.now()).stopped();
            if (!staysOff && !stopped.isEmpty()) {
                take(
                        "Undo",
                        Abort.starting(etcd),
                        () -> actions.programs().startStopped(etcd, stopped));
            }
        }
        List<Node> able = seen.now().servingEverything();
        if (!able.isEmpty() && able.stream().noneMatch(Node::runsApiServer)) {
            RecoveryPlan plan = seen.planWithoutTarget();
            if (mayLackWrites(plan)) {
                actions.progress()
                        .detail(
                                "Newer data may exist than etcd serves, so the API servers stay off");
            } else if (!hasOpenQuestion(plan)) {
                seen.now().etcdNames().stream().filter(plan::onlyBumps).forEach(this::skipBump);
                take("Instead", ApiPhases.RESUME, () -> actions.closing().resumeApi(List.of()));
            }
        }
    }

    private static boolean hasOpenQuestion(RecoveryPlan plan) {
        Observation now = plan.now();
        boolean mayBeReset =
                now.problems().stream()
                        .anyMatch(problem ->
                                problem.is(
                                        ProblemCode.MARKER_MISSING, ProblemCode.COMMAND_WAITING));
        boolean replacesData =
                now.etcdNames().stream()
                        .filter(plan.strategy()::switches)
                        .anyMatch(etcd ->
                                !plan.onlyBumps(etcd)
                                        && Switchover.of(etcd, now)
                                                .filter(Switchover::isServed)
                                                .isEmpty());
        return mayBeReset
                || replacesData
                || !plan.strategy().doubts().isEmpty()
                || plan.copies().has("main", ListedCopy.Standing.PENDING);
    }

    private static boolean mayLackWrites(RecoveryPlan plan) {
        Consent consent = new Consent(plan);
        return plan.strategy().replacesStaleQuorum("main", plan.now())
                || plan.strategy().isRefused()
                || consent.breach().isPresent()
                || consent.unconfirmedCopy().isPresent();
    }

    /** The data is intact, so a bump that has failed keeps no API down. */
    private void skipBump(String etcd) {
        RecoveryRecord record = actions.seen().record();
        record.of(etcd).begun().ifPresent(record::abandon);
        record.of(etcd).bump(EtcdRecord.Bump.SKIPPED);
        record.followUp(
                Problem.warning(
                        ProblemCode.REVISION,
                        etcd,
                        "The revision of " + etcd + " was not bumped.",
                        ProblemCode.REVISION.remedy()));
    }

    private void take(String label, PlannedStep step, Progress.Work work) throws Halt {
        actions.progress().run(label, step, work);
        actions.journal().save();
        actions.seen().refresh();
    }
}
