package scripts.recovery.run;

import account.Volume;

import aws.AwsFailure;

import cluster.Plural;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.observe.StoredRecords;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.EtcdGuard;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.plan.RevisionBumps;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord.Status;

import sets.SnapshotPlan;

import steps.CommandStep;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Observes, plans, checks the plan, and takes its first step, until no step is left. */
record ControlLoop(
        Watch seen, StepActions actions, Journal journal, ClusterLock lock, Progress progress) {
    /** Saving and reading recur in one recovery, but no step is needed more often than this. */
    private static final int MOST_REPEATS = 4;

    private static final Set<ProblemCode> OF_ONE_VOLUME =
            Set.of(ProblemCode.VOLUME_IN_USE, ProblemCode.VOLUME_UNUSABLE);

    void run() throws Halt {
        progress.begin();
        RecoveryPlan previous = seen.plan();
        Set<String> tried = new HashSet<>();
        Map<String, Halt> stuck = new HashMap<>();
        observe();
        try {
            while (seen.plan().hasWork()) {
                RecoveryPlan plan = seen.plan();
                PlannedStep step = plan.steps().get(0);
                Optional<String> volume =
                        step.volumes().stream()
                                .filter(any -> step.action() != Action.SAVE_FAILED)
                                .findFirst();
                if (volume.filter(stuck::containsKey).isPresent()) {
                    throw stuck.get(volume.get());
                }
                check(plan, previous);
                previous = plan;
                tried.addAll(plan.keys());
                try {
                    take(plan, step);
                } catch (Halt failed) {
                    if (volume.isEmpty() || !OF_ONE_VOLUME.contains(failed.code())) {
                        continueWithOtherMethod(failed, tried);
                        continue;
                    }
                    // The other volumes may still give a quorum.
                    stuck.put(volume.get(), failed);
                }
                if (step.action() == Action.STOP_NODES) {
                    stuck.clear();
                }
                seen.putOff(stuck.keySet());
                observe();
            }
            EtcdGuard.check(seen.plan());
        } catch (Halt failed) {
            afterFailure(previous);
            // The next run tries a stuck volume first, so its plan is not the one that is open now.
            boolean isMoot = failed.code() == ProblemCode.LOSS_NOT_CONFIRMED && !stuck.isEmpty();
            throw isMoot ? stuck.values().iterator().next() : ofUnsaved(failed).orElse(failed);
        }
        end();
    }

    /**
     * Present if the plan cannot get past the snapshot of a volume that its node has left behind.
     * Another run would stop there again, and only the operator may give up that volume.
     */
    private Optional<Halt> ofUnsaved(Halt failed) {
        boolean isOfStep =
                failed.code() == ProblemCode.STEP_FAILED
                        || failed.code() == ProblemCode.STEP_REPEATS;
        boolean savesNext =
                seen.plan().strategy().volumeSteps().stream()
                        .limit(1)
                        .anyMatch(CommandStep.Save.class::isInstance);
        List<String> unsaved = new ArrayList<>(SnapshotPlan.stranded(seen.now().etcds()));
        unsaved.retainAll(isOfStep && savesNext ? actions.failedSnapshots() : List.of());
        if (unsaved.isEmpty()) {
            return Optional.empty();
        }
        String message =
                "EC2 did not snapshot %s that the nodes cannot reach from their availability zone. Run snapshot-all, which tries again and otherwise shows your options. If it succeeds, run recover again."
                        .formatted(Plural.of(unsaved.size(), "etcd volume"));
        return Optional.of(new Halt(ProblemCode.DECISION_NEEDED, message));
    }

    /**
     * Throws the failure, unless the state after it calls for a rebuild that was not tried yet, and
     * that the confirmation covers.
     */
    private void continueWithOtherMethod(Halt failed, Set<String> tried) throws Halt {
        if (failed.code() != ProblemCode.STEP_FAILED
                || progress.isInterrupted()
                || !seen.consent().kept().isReviewed()) {
            throw failed;
        }
        try {
            if (hasOtherRecord()) {
                throw failed;
            }
            journal.save();
            observe();
        } catch (Halt | AwsFailure alsoFailed) {
            throw failed;
        }
        if (tried.containsAll(seen.plan().keys())
                || seen.plan().refusal().isPresent()
                || seen.consent().question().isPresent()) {
            throw failed;
        }
        progress.detail(failed.getMessage());
        progress.announce(
                "Instead", "Continuing with another method, which keeps the confirmed data.");
    }

    private void observe() throws Halt {
        actions.launches().refreshOnceBooted();
        try {
            lock.extendTo(seen.now());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (hasOtherRecord()) {
            throw new Halt(
                    ProblemCode.PLAN_DIFFERS,
                    "The nodes have the record of another recovery. Review the plan again.");
        }
    }

    private boolean hasOtherRecord() {
        return StoredRecords.on(seen.now().nodes()).unknownTo(seen.record()).isPresent();
    }

    private void check(RecoveryPlan plan, RecoveryPlan previous) throws Halt {
        EtcdGuard.check(plan);
        Preflight.checkBeforeStep(plan.now());
        Optional<Halt> objection = seen.consent().objection(previous);
        if (objection.isPresent()) {
            throw objection.get();
        }
        checkProgress(plan.steps().get(0), previous);
    }

    private void checkProgress(PlannedStep step, RecoveryPlan previous) throws Halt {
        List<Object> taken = seen.history().steps().stream().map(PlannedStep::identity).toList();
        boolean hadNoEffect =
                !step.action().has(Action.Effect.ONLY_WAITS)
                        && !taken.isEmpty()
                        && taken.getLast().equals(step.identity())
                        && isUnchangedSince(previous);
        if (hadNoEffect || Collections.frequency(taken, step.identity()) >= MOST_REPEATS) {
            throw new Halt(ProblemCode.STEP_REPEATS, "This step had no effect: " + step.does());
        }
    }

    /** A snapshot changes no volume, but can reveal data that calls for another rebuild. */
    private boolean isUnchangedSince(RecoveryPlan previous) {
        return previous.now().facts().volumes().equals(seen.now().facts().volumes())
                && keysOf(previous).equals(keysOf(seen.plan()));
    }

    private static List<String> keysOf(RecoveryPlan plan) {
        return plan.rebuilds().stream().map(Rebuild::key).toList();
    }

    private void take(RecoveryPlan plan, PlannedStep step) throws Halt {
        Progress.Work work = actions.of(step);
        seen.record().confirm(seen.consent().carriedOver());
        boolean awaitsRepairs = plan.isPreview() && !plan.failedVolumes().isEmpty();
        if (!plan.isAbort() && !awaitsRepairs) {
            plan.now().etcdNames().forEach(etcd -> recordRebuild(etcd, plan, step));

            plan.strategy().notes().stream()
                    .filter(note -> note.is(ProblemCode.GO_BACK_CANCELLED))
                    .forEach(seen.record()::followUp);
        }

        recordGivenUp(plan, step);
        journal.save();
        progress.step(step, plan.steps().size() - 1, work);
        seen.took(step);
    }

    /**
     * From its first change on, a rebuild is continued and no longer chosen. A repair begins with
     * its snapshots, because those of damaged data would lead to other steps.
     */
    private void recordRebuild(String etcd, RecoveryPlan plan, PlannedStep step) {
        EtcdRecord record = seen.record().of(etcd);
        Optional<Rebuild> planned = plan.strategy().rebuild(etcd);
        boolean isDropped = !record.begun().map(Rebuild::key).equals(planned.map(Rebuild::key));
        if (isDropped && plan.has(Action.SWITCH_BACK, etcd)) {
            return; // The record must name the staged data until its members are switched back.
        }
        if (isDropped) {
            record.begun().ifPresent(seen.record()::abandon);
        }
        boolean onlyPrepares = step.action().has(Action.Effect.ONLY_PREPARES);
        // Once it has begun, it is no longer compared with other copies.
        boolean awaitsCopies = plan.has(Action.AWAIT_FAILED_SNAPSHOTS);
        if (!plan.onlyLacksApi()
                && !plan.isPreview()
                && !awaitsCopies
                && planned.filter(rebuild -> !onlyPrepares || !rebuild.discarded().isEmpty())
                        .isPresent()) {
            record.begin(planned.get());
            plan.strategy().walEnds(etcd).ifPresent(record::sawWalEnds);
            if (RevisionBumps.hasAllWrites(etcd, plan.strategy(), plan.now())) {
                record.sawCurrentData();
            }
            record.backupLead(plan.strategy().backupLead(etcd, seen.record()));
        }
    }

    /** The next audit no longer lists them, and the result must still name them. */
    private void recordGivenUp(RecoveryPlan plan, PlannedStep step) {
        for (ListedCopy copy : plan.copies().givenUp()) {
            EtcdRecord record = seen.record().of(copy.etcd());
            boolean goesOn =
                    !step.action().has(Action.Effect.ONLY_PREPARES) || record.begun().isPresent();
            if (goesOn && copy.message().is(ProblemCode.SNAPSHOT_NOT_COMPARED)) {
                seen.record().followUp(copy.message());
            }
            boolean isRetired =
                    step.action() == Action.RETIRE_FAILED && step.volumes().contains(copy.name());
            if (goesOn && !plan.isPreview() || isRetired) {
                record.giveUp(copy.name());
            }
        }
    }

    private void afterFailure(RecoveryPlan failed) {
        try {
            if (!progress.isInterrupted() && !hasOtherRecord()) {
                new AfterFailure(seen, actions, journal, progress, this::observe).run(failed);
            }
        } catch (Halt | AwsFailure alsoFailed) {
            // The first failure is the one to report. The result lists what is still stopped.
            progress.detail(alsoFailed.getMessage());
        }
    }

    private void end() throws Halt {
        boolean isAbort = seen.plan().isAbort();
        Observation now = seen.now();
        actions.warnOfFailedSnapshots();
        if (!isAbort && !now.acceptsWrites()) {
            journal.save();
            throw new Halt(
                    ProblemCode.ETCD_SILENT,
                    now.hasLeaders()
                            ? "etcd is up, but an alarm blocks all writes."
                            : "etcd has lost its leader again.");
        }
        if (isAbort) {
            journal.end(Status.ABORTED);
            Promises.beforeSuccess(seen.plan());
            return;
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
            journal.save();
        } else {
            journal.end(Status.FINISHED);
        }
        Promises.beforeSuccess(seen.plan());
        if (!absent.isEmpty()) {
            throw new Halt(
                    ProblemCode.MEMBER_ABSENT,
                    "The Kubernetes API is up, without "
                            + String.join(", ", absent)
                            + ". Remove the cause, then run recover again.");
        }
    }

    private List<MemberDisk> absentMembers(String etcd) {
        List<String> up = new ArrayList<>(seen.now().voters(etcd));
        up.removeIf(node -> actions.isGivenUp(etcd, node));
        return seen.now()
                .disks(
                        etcd,
                        disk ->
                                disk.volume()
                                        .flatMap(Volume::attachedTo)
                                        .filter(up::contains)
                                        .isEmpty());
    }
}
