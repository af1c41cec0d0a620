package scripts.recovery.run;

import cluster.EtcdCluster;

import scripts.recovery.copies.RebuildSources;
import scripts.recovery.copies.Request;
import scripts.recovery.observe.CachedReadings;
import scripts.recovery.observe.Observer;
import scripts.recovery.plan.Plans;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.Silence;

import java.util.List;

/** The latest observation of a run, and the latest choice of data. */
public final class Watch {
    private final Observer observer;
    private final StoppedPrograms stopped = new StoppedPrograms();
    private Plans plans;
    private Observation now;
    private RecoveryPlan plan;

    public Watch(Observer observer, Plans plans, Observation first) {
        this.observer = observer;
        this.plans = plans;
        now = first;
        stopped.observe(first);
        replan();
    }

    /** Without its steps. */
    public RecoveryPlan plan() {
        return plan;
    }

    public Observation now() {
        return now;
    }

    public RecoveryRecord record() {
        return now.record();
    }

    public StoppedPrograms stopped() {
        return stopped;
    }

    public boolean canAbort() {
        return plans.whyNoAbort(now).isEmpty();
    }

    RebuildSources sources() {
        return new RebuildSources(plans.readings());
    }

    EtcdCluster etcd(Rebuild rebuild) {
        return now.etcd(rebuild.etcd());
    }

    List<MemberDisk> disks(Rebuild rebuild) {
        return now.disks(rebuild.etcd());
    }

    void refresh() {
        now = look();
        stopped.observe(now);
    }

    /** Reads the state again, and throws if it is not safe to act on. */
    void recheck() throws Halt {
        refresh();
        Preflight.checkBeforeStep(now);
    }

    /** The present state, for a step that waits. */
    Observation look() {
        return observer.observe(record(), now.damagedRecords());
    }

    /**
     * Chooses the data again if the state was read since. A member on a slow volume may still
     * commit.
     */
    void review() {
        if (plan.now() != now) {
            if (observer.mayHaveOverlookedWrites()) {
                observer.forgetSilence(Silence.Reason.VOLUME_FAILED);
                refresh();
            }
            replan();
        }
    }

    void replan() {
        plan = plans.of(now);
    }

    /** What the members would get if there were no --to. */
    RecoveryPlan planWithoutTarget() {
        return plans.with(plans.request().withoutTarget()).of(now);
    }

    /** From now on, --to names the switch of this run. */
    void beganSwitch() {
        plans = plans.with(plans.request().as(Request.GoBack.BEGUN_IN_THIS_RUN));
    }

    void listenToSilentMembers() {
        observer.forgetSilence(Silence.Reason.OTHERS_ARE_QUORUM);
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
}
