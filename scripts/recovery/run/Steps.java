package scripts.recovery.run;

import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;

import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** What becomes of the steps of the procedure: a plan lists them, and a run takes them. */
abstract class Steps {
    /** What a step does. */
    interface Work {
        void run(Actions actions) throws Halt;
    }

    private final Set<List<Object>> done = new HashSet<>();

    /** The latest choice of data. */
    abstract RecoveryPlan plan();

    /** For a plan, the state once the volumes are repaired. */
    abstract Observation now();

    /** The members that have a node by now. */
    abstract List<MemberDisk> withNodes(String etcd);

    abstract void take(PlannedStep step, Work work) throws Halt;

    /** For a change to the record alone, which no plan shows. */
    abstract void note(Work work) throws Halt;

    /** Chooses the data again if the state has changed. */
    abstract void review() throws Halt;

    /** Throws if the latest choice takes more than the operator has confirmed. */
    abstract void agree() throws Halt;

    /** Chooses the data, and throws unless the recovery may go on with it. */
    final void decide() throws Halt {
        review();
        if (plan().obstacle().isPresent()) {
            throw plan().obstacle().get();
        }
        agree();
    }

    /** True only the first time. No step is repeated because it has had no effect. */
    final boolean once(Object... what) {
        return done.add(List.of(what));
    }

    final boolean hasDone(Object... what) {
        return done.contains(List.of(what));
    }
}
