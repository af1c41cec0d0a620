package scripts.recovery.run;

import account.Snapshot;

import image.Inspected;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.Doubt;
import scripts.recovery.plan.Expectations;
import scripts.recovery.plan.Forecast;
import scripts.recovery.plan.Impact;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.plan.Strategy;
import scripts.recovery.state.Downtime;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.ExpectedData;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The four checks that every step of a run passes, whatever its kind. Each goes by the step's
 * {@link Impact}.
 */
record Promises(Watch seen, Programs programs, Progress progress) {
    private static final String MAIN = "main";

    /** Throws if the step must not begin. */
    void check(PlannedStep step) throws Halt {
        Impact impact = new Impact(step, seen.plan());
        if (!seen.plan().isAbort()) {
            beforeStop(impact);
        }
        beforeGivingUp(impact);
    }

    /** Every quorum that commits survives, unless the confirmed plan has said otherwise. */
    private void beforeStop(Impact impact) throws Halt {
        RecoveryPlan plan = impact.plan();
        boolean wasToStayUp =
                seen.record().downtime().filter(announced -> !announced.stopsApi()).isPresent();
        if (wasToStayUp
                && plan.now().commits(MAIN).committingNodes().isEmpty()
                && impact.stopsAnyone()) {
            throw new Halt(
                    ProblemCode.LOSS_NOT_CONFIRMED,
                    "main has lost its quorum since you confirmed the plan. Review the plan.");
        }
        Downtime downtime = new Forecast(plan, List.of(impact.step())).downtime();
        // A plan for an API that was down promises nothing until the outage is over.
        boolean isPartOfOutage =
                !plan.now().hasLeaders() || impact.isForSwitch() || !downtime.stopsMain();
        if (!seen.record()
                .downtime()
                .map(announced -> announced.covers(downtime))
                .orElse(isPartOfOutage)) {
            String what =
                    downtime.stopsApi()
                            ? "the Kubernetes API"
                            : "the quorum of " + String.join(" and ", downtime.quorums());
            throw new Halt(
                    ProblemCode.LOSS_NOT_CONFIRMED,
                    "The next steps stop " + what + " for a time. Review the plan.");
        }
    }

    /**
     * A volume that still serves the only copy may never mount again, so it must be restorable from
     * its snapshot. The plan tries every other one again, and saves it.
     */
    private void beforeGivingUp(Impact impact) throws Halt {
        for (FailedVolume failed : impact.failedVolumes()) {
            if (failed.commits() && failed.needsSnapshotFirst() && !isRestorable(failed)) {
                throw new Halt(
                        ProblemCode.QUORUM_ANSWERS,
                        "%s still serves from %s, which has no readable new snapshot. It was not stopped."
                                .formatted(failed.name(), failed.id()));
            }
        }
    }

    private boolean isRestorable(FailedVolume failed) throws Halt {
        Optional<Snapshot> snapshot = failed.savedIn();
        Optional<Inspected> read =
                snapshot.isEmpty() ? Optional.empty() : seen.readings().snapshot(snapshot.get());
        if (read.isEmpty() || !read.get().data().canStart()) {
            return false;
        }
        try {
            seen.readings().member(read.get());
            return true;
        } catch (UnusableCopy damaged) {
            return false;
        }
    }

    /** No API server reads from a new quorum before its data was compared. */
    void beforeStart(PlannedStep step) throws Halt {
        RecoveryPlan plan = seen.plan();
        if (plan.isAbort() || step.action().has(Action.Effect.ONLY_SAVES)) {
            return;
        }
        plan.now().etcdNames().forEach(etcd -> recordExpected(etcd, plan));
        programs.journal().save();
        Impact impact = new Impact(step, plan);
        boolean mayBeStale = impact.startsVoters(MAIN) && plan.mayElectStaleData(MAIN);
        boolean isApiHeld = plan.now().isApiHeld();
        if (impact.startsDataBeforeItsBump() || mayBeStale && !isApiHeld) {
            progress.detail("The API servers stay off until the data is checked");
            programs.stopApiServers();
        }
        if (mayBeStale && !impact.failedVolumes().isEmpty()) {
            pauseDamagedMembers(plan, step);
        }
    }

    /**
     * A wiped member would give the first volume that is remounted a quorum, and the next may have
     * later writes. A new node also brings an API server that nobody has stopped.
     */
    private void pauseDamagedMembers(RecoveryPlan plan, PlannedStep step) throws Halt {
        List<MemberDisk> disks = plan.now().disks(MAIN);
        boolean hasUnreadCopy =
                disks.stream().filter(disk -> disk.is(MemberDisk.Kind.UNMOUNTED)).count() > 1
                        || !plan.strategy().comparesCopies(MAIN);
        List<MemberDisk> damaged =
                disks.stream()
                        .filter(disk -> disk.is(MemberDisk.Kind.DAMAGED) && !disk.isStopped(MAIN))
                        .toList();
        if ((hasUnreadCopy || step.action() == Action.STOP_NODES) && !damaged.isEmpty()) {
            programs.pause(MAIN, MemberDisk.nodeIds(damaged));
        }
    }

    /** The next plan may see a quorum, and then no longer reads the copies. */
    private void recordExpected(String etcd, RecoveryPlan plan) {
        EtcdRecord record = seen.record().of(etcd);
        Strategy strategy = plan.strategy();

        boolean isMissed =
                Expectations.missed(etcd, plan.now()).isPresent()
                                && !strategy.copies().has(etcd, ListedCopy.Standing.AHEAD)
                        || strategy.replacesStaleQuorum(etcd, plan.now());
        if (plan.now().serves(etcd) && plan.now().revision(etcd).isPresent() && !isMissed) {
            record.expect(Optional.empty());
        } else if (strategy.comparesCopies(etcd)) {
            // A stale quorum takes backups too, which would hide the one that is ahead.
            Optional<ExpectedData> earlier =
                    record.expected()
                            .filter(data ->
                                    data.isBackup()
                                            && strategy.rebuild(etcd)
                                                    .filter(Rebuild::replacesDatabase)
                                                    .isEmpty());
            record.expect(
                    Stream.concat(strategy.expected(etcd).stream(), earlier.stream())
                            .max(Comparator.comparing(ExpectedData::revision)));
        }
        if (strategy.copies().isBackupAhead(etcd)
                && plan.bumps().contains(etcd)
                && plan.failedVolumes().isEmpty()) {
            record.bump(EtcdRecord.Bump.OWED);
        }
    }

    /**
     * The serving data is the cluster's own, the members agree on it, and the audit lists no copy
     * that nobody has given up. While steps are left, {@link Consent} asks about those.
     */
    static void beforeSuccess(RecoveryPlan plan) throws Halt {
        List<Doubt> doubts = plan.strategy().doubts();
        if (!doubts.isEmpty()) {
            throw doubts.get(0).toHalt();
        }
        Optional<ListedCopy> open =
                new Consent(plan).unconfirmedCopy().filter(any -> !plan.hasWork());
        if (open.isPresent()) {
            String summary = "Newer data may exist. " + open.get().message().summary();
            throw new Halt(ProblemCode.LOSS_NOT_CONFIRMED, summary);
        }
    }
}
