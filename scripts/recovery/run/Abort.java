package scripts.recovery.run;

import scripts.recovery.copies.Undo;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;

import tags.ProblemCode;

import java.util.List;

/** Returns to the old data, and restarts what a recovery has stopped. */
record Abort(Steps steps) {
    void run() throws Halt {
        steps.decide();
        for (String etcd : steps.now().etcdNames()) {
            switchBack(etcd);
        }
        for (String etcd : steps.now().etcdNames()) {
            List<String> stopped = new Undo(steps.now()).stopped(etcd);
            if (!stopped.isEmpty()) {
                steps.take(
                        starting(etcd), actions -> actions.programs().startStopped(etcd, stopped));
            }
        }
        if (steps.now().record().hasStoppedApi()) {
            steps.decide(); // Only a quorum shows whether its data is stale.
            steps.take(
                    Action.START_API_SERVERS.of("start the API servers"),
                    actions -> actions.programs().startApiServers());
        }
        steps.take(
                Action.DISCARD_STAGED.of("discard any restored data that was not used"),
                actions -> actions.switches().discardStaged());
    }

    static PlannedStep starting(String etcd) {
        return Action.START_STOPPED.on(etcd, "start the stopped members of %s on their old data");
    }

    /** A switched member that runs is stopped first, which shows whether it has served. */
    void switchBack(String etcd) throws Halt {
        List<MemberDisk> switched = new Undo(steps.now()).revertible(etcd);
        if (switched.isEmpty() || !steps.once(Action.SWITCH_BACK, etcd)) {
            return;
        }
        List<String> running =
                MemberDisk.nodeIds(
                        switched.stream().filter(disk -> !disk.isStopped(etcd)).toList());
        if (!running.isEmpty() && !steps.hasDone(Action.STOP) && !steps.hasDone(Action.STOP_ETCD)) {
            steps.take(
                    Action.STOP_SWITCHED.on(
                            etcd, "stop the members of %s that use the restored data"),
                    actions -> actions.programs().pauseForSwitch(etcd, running));
        }
        if (new Undo(steps.now()).revertible(etcd).isEmpty()) {
            throw new Halt(
                    ProblemCode.ABORT_REFUSED,
                    "The new data of " + etcd + " may have served, and accepted writes.");
        }
        String does =
                "return %s/"
                        + String.join(" and ", MemberDisk.names(switched))
                        + " to the old data";
        steps.take(
                Action.SWITCH_BACK.on(etcd, does), actions -> actions.switches().switchBack(etcd));
    }
}
