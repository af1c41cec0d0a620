package scripts.recovery.run;

import account.Volume;

import scripts.recovery.copies.Doubt;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.RecoveryRecord.Status;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the result of the last step, and ends the record. */
record Ending(Actions actions) {
    void end() throws Halt {
        Watch seen = actions.seen();
        Observation now = seen.now();
        actions.safetySnapshots().warnOfFailed();
        if (seen.plan().isAbort()) {
            actions.journal().end(Status.ABORTED);

            checkData(seen.plan());
            return;
        }
        seen.replan();

        if (!now.acceptsWrites()) {
            actions.journal().save();
            throw new Halt(
                    ProblemCode.ETCD_SILENT,
                    now.hasLeaders()
                            ? "etcd is up, but an alarm blocks all writes."
                            : "etcd has lost its leader again.");
        }
        Preflight.checkStateStore(now);
        List<String> absent = new ArrayList<>();
        boolean isOwed = false;
        for (String etcd : now.etcdNames()) {
            for (MemberDisk disk : absentMembers(etcd)) {
                absent.add(etcd + "/" + disk.member());
                // The run that adds it must know what EC2 does not show.
                isOwed |= !disk.is(MemberDisk.Kind.MEMBER) || seen.record().of(etcd).hasChanged();
            }
        }
        if (isOwed) {
            seen.record().forgetFailedLaunches();
            actions.journal().save();
        } else {
            actions.journal().end(Status.FINISHED);
        }
        checkData(seen.plan());
        if (!absent.isEmpty()) {
            throw new Halt(
                    ProblemCode.MEMBER_ABSENT,
                    "The Kubernetes API is up, without "
                            + String.join(", ", absent)
                            + ". Remove the cause, then run recover again.");
        }
    }

    private List<MemberDisk> absentMembers(String etcd) {
        Observation now = actions.seen().now();
        List<String> up = new ArrayList<>(now.voters(etcd));
        up.removeIf(node -> actions.waits().isGivenUp(etcd, node, now));
        return now.disks(
                etcd,
                disk -> disk.volume().flatMap(Volume::attachedTo).filter(up::contains).isEmpty());
    }

    /**
     * Throws unless the serving data is the cluster's own, the members agree on it, and the audit
     * lists no copy that nobody has given up. While steps are left, {@link Consent} asks about
     * those.
     */
    static void checkData(RecoveryPlan plan) throws Halt {
        List<Doubt> doubts = plan.strategy().doubts();
        if (!doubts.isEmpty()) {
            throw doubts.getFirst().toHalt();
        }
        if (plan.hasWork() || plan.isAbort()) {
            return;
        }
        Optional<Halt> open =
                new Consent(plan)
                        .unconfirmedCopy()
                        .map(copy ->
                                new Halt(
                                        ProblemCode.LOSS_NOT_CONFIRMED,
                                        "Newer data may exist. " + copy.message().summary()))
                        .or(() ->
                                plan.now().etcdNames().stream()
                                        .flatMap(etcd -> plan.members(etcd).question().stream())
                                        .findFirst());
        if (open.isPresent()) {
            throw open.get();
        }
    }
}
