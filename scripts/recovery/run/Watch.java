package scripts.recovery.run;

import cluster.EtcdCluster;
import cluster.PlannedChange;

import scripts.recovery.observe.CachedReadings;
import scripts.recovery.observe.Observer;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.Consent;
import scripts.recovery.plan.History;
import scripts.recovery.plan.KeptData;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.Planner;
import scripts.recovery.plan.RebuildSources;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Silence;

import java.util.List;
import java.util.Set;

/** The latest observation of a run, and the plan that follows from it. */
public final class Watch {
    private final Observer observer;
    private final Planner planner;
    private final StoppedPrograms stopped = new StoppedPrograms();
    private History history = History.NONE;
    private List<PlannedChange> changes = List.of();
    private RecoveryPlan plan;
    private KeptData kept = KeptData.UNREVIEWED;

    public Watch(Observer observer, Planner planner, Observation first) {
        this.observer = observer;
        this.planner = planner;
        this.plan = planner.plan(first, history);
        stopped.observe(first);
    }

    public RecoveryPlan plan() {
        return plan;
    }

    public Observation now() {
        return plan.now();
    }

    public RecoveryRecord record() {
        return now().record();
    }

    public StoppedPrograms stopped() {
        return stopped;
    }

    /** What --abort would do now. */
    public RecoveryPlan abortPlan() {
        return planner.abort(now(), history);
    }

    RebuildSources sources() {
        return new RebuildSources(planner.readings());
    }

    /** The operator has seen the present plan, and has confirmed it. */
    void reviewed() {
        kept = KeptData.of(plan);
    }

    Consent consent() {
        return new Consent(plan, kept);
    }

    History history() {
        return history;
    }

    EtcdCluster etcd(Rebuild rebuild) {
        return now().etcd(rebuild.etcd());
    }

    List<MemberDisk> disks(Rebuild rebuild) {
        return now().disks(rebuild.etcd());
    }

    /** The running step has changed these volumes. */
    void changed(List<PlannedChange> made) {
        changes = made;
    }

    void took(PlannedStep step) {
        history = history.then(step, changes);
        changes = List.of();
        if (!step.action().has(Action.Effect.ONLY_PREPARES)) {
            // The step may have let them join their quorum.
            observer.forgetSilence(Silence.Reason.OTHERS_ARE_QUORUM);
        }
    }

    void putOff(Set<String> stuckVolumes) {
        history = history.withStuck(stuckVolumes);
    }

    /** The steps of this run were undone, so they are due again. */
    void forgetSteps() {
        history = History.NONE;
    }

    void refresh() {
        Observation now = observer.observe(record(), now().damagedRecords());
        stopped.observe(now);
        kept = kept.after(now);
        plan = planner.plan(now, history);
        if (observer.mayHaveOverlookedWrites() && !isNextStepHarmless()) {
            observer.forgetSilence(Silence.Reason.VOLUME_FAILED);
            refresh();
        }
    }

    private boolean isNextStepHarmless() {
        return plan.steps().stream()
                .limit(1)
                .map(PlannedStep::action)
                .anyMatch(next ->
                        next.has(Action.Effect.ONLY_SAVES) || next.has(Action.Effect.ONLY_WAITS));
    }

    /**
     * The present state, for a step that waits. The plan stays as it is until the step has ended.
     */
    Observation look() {
        return observer.observe(record(), now().damagedRecords());
    }

    void forgetComparison(String etcd) {
        observer.forgetComparison(etcd);
    }

    void forgetFileChecks(String volume) {
        observer.forgetFileChecks(volume);
    }

    CachedReadings readings() {
        return observer.readings();
    }

    List<PlannedStep> restarts() {
        return planner.restarts(now(), history);
    }

    /** Reads the state again, and throws if it is not safe to act on. */
    void recheck() throws Halt {
        refresh();
        Preflight.checkBeforeStep(now());
    }

    /** After a change to the record alone. The plan of an abort has nothing left to show. */
    void replan() {
        plan = plan.isAbort() ? plan : planner.plan(now(), history);
    }
}
