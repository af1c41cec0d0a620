package scripts.recovery.run;

import scripts.recovery.plan.Action;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Members;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.Trashed;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Phase 7: each etcd cluster gets a quorum. A step acts on all that need it, so that their waits
 * overlap. Whatever can fail on bad data comes before anything stops.
 */
record QuorumPhase(Steps steps) {
    /** Undoes the switch that an earlier run has begun, if other data is chosen now. */
    void dropOtherSwitches() throws Halt {
        steps.review();
        RecoveryPlan plan = steps.plan();
        steps.note(actions ->
                plan.strategy().notes().stream()
                        .filter(note -> note.is(ProblemCode.GO_BACK_CANCELLED))
                        .forEach(actions.record()::followUp));
        for (String etcd : steps.now().etcdNames()) {
            Optional<Rebuild> other =
                    steps.now()
                            .record()
                            .of(etcd)
                            .begun()
                            .filter(begun ->
                                    begun.formsQuorum()
                                            && !plan.strategy()
                                                    .plans(
                                                            etcd,
                                                            each ->
                                                                    each.key()
                                                                            .equals(begun.key())));
            if (other.isPresent() && plan.obstacle().isEmpty() && steps.once(this, etcd)) {
                steps.agree();
                new Abort(steps).switchBack(etcd);
                steps.note(actions -> {
                    actions.record().abandon(other.get());
                    actions.seen().replan();
                });
            }
        }
    }

    /** For the members that keep their data, and for those whose order of starting matters. */
    void elect() throws Halt {
        List<String> electing =
                steps.plan().down().stream()
                        .filter(etcd -> !steps.now().serves(etcd))
                        .filter(etcd ->
                                !steps.plan().strategy().switches(etcd)
                                        || !new Members(etcd, steps.now()).startingLast().isEmpty())
                        .toList();
        for (String etcd : electing) {
            start(etcd);
        }
        if (!electing.isEmpty()) {
            steps.take(
                    Action.AWAIT_LEADER.on(electing, "wait for a leader of %s"),
                    actions -> {
                        for (String etcd : electing) {
                            actions.waits().awaitElection(etcd);
                        }
                    });
        }
    }

    /** Starts the members that lack only their keys, or that this recovery has stopped. */
    void start(String etcd) throws Halt {
        Members members = new Members(etcd, steps.now());
        if (!members.withDamagedKeys().isEmpty() && steps.once(Action.RENEW_KEYS, etcd)) {
            steps.take(
                    Action.RENEW_KEYS.on(etcd, "set the damaged TLS keys of %s aside"),
                    actions -> {
                        for (MemberDisk disk : members.withDamagedKeys()) {
                            actions.programs()
                                    .restartWithout(disk.damagedKeyFiles(etcd), etcd, disk);
                        }
                    });
        }
        List<String> stopped = new ArrayList<>(members.stopped());
        members.joining().forEach(disk -> disk.node().map(Node::id).ifPresent(stopped::remove));
        boolean isSwitchedBack =
                steps.hasDone(Action.SWITCH_BACK, etcd)
                        && !steps.hasDone(Action.START_SWITCHED, etcd);
        if ((!stopped.isEmpty() || isSwitchedBack) && steps.once(Action.START_STOPPED, etcd)) {
            steps.take(
                    Abort.starting(etcd),
                    actions -> actions.programs().startStopped(etcd, stopped));
        }
    }

    /** All etcd clusters are switched before any starts, so that --abort works for longer. */
    void switchToChosenData() throws Halt {
        RecoveryPlan plan = steps.plan();
        List<Rebuild> all = plan.rebuilds().stream().filter(Rebuild::formsQuorum).toList();
        if (all.isEmpty()) {
            return;
        }
        if (keepsDataOfReset(plan)) {
            ApiPhases.acceptData(steps);
        }
        steps.note(actions -> actions.switches().begin(all));
        List<Rebuild> undecided =
                all.stream()
                        .filter(each ->
                                Switchover.of(each, steps.now())
                                        .filter(Switchover::isDecided)
                                        .isEmpty())
                        .toList();
        boolean isCommitted =
                all.stream()
                        .flatMap(each -> Switchover.of(each, steps.now()).stream())
                        .anyMatch(Switchover::isUnderWay);
        List<Rebuild> running = undecided.stream().filter(this::runs).toList();
        for (Rebuild rebuild : undecided) {
            if (Switchover.mustBeStaged(rebuild, steps.now())) {
                new Abort(steps).switchBack(rebuild.etcd());
                steps.take(
                        Action.STAGE.on(
                                rebuild.etcd(),
                                "restore " + rebuild.description() + " on the members of %s"),
                        actions -> actions.staging(rebuild).stageBackup());
            }
        }
        stop(etcds(running));
        // Before the first switch, somebody may have run the old data since an earlier run saved
        // it.
        saveReplaced(
                undecided.stream()
                        .filter(each -> !each.discarded().isEmpty())
                        .filter(each ->
                                running.contains(each)
                                        || !isCommitted
                                        || !steps.now()
                                                .record()
                                                .of(each.etcd())
                                                .isReplacedDataSaved())
                        .toList());
        List<Rebuild> unswitched =
                all.stream()
                        .filter(each ->
                                undecided.contains(each)
                                        || !Switchover.of(each, steps.now())
                                                .orElseThrow()
                                                .unswitched()
                                                .isEmpty())
                        .toList();
        if (!unswitched.isEmpty()) {
            steps.take(
                    Action.SWITCH.on(
                            etcds(unswitched), "make %s use the restored data, and keep the old"),
                    actions -> {
                        for (Rebuild rebuild : unswitched) {
                            actions.safetySnapshots().retakeBeforeSwitch(rebuild.etcd());
                            actions.switches().switchMembers(rebuild);
                        }
                    });
        }
        all.forEach(each -> steps.once(Action.START_SWITCHED, each.etcd()));
        steps.take(
                Action.START_SWITCHED.on(etcds(all), "start %s, and compare the members"),
                actions -> actions.switches().start(all));
    }

    /** Whether --to names a member whose data a reset has left. */
    private static boolean keepsDataOfReset(RecoveryPlan plan) {
        List<String> replaced = plan.now().trashed("main").stream().map(Trashed::token).toList();
        return plan.strategy().hasDoubt(ProblemCode.CLUSTER_RESET)
                && plan.strategy()
                        .plans(
                                "main",
                                each ->
                                        each.isGoBack()
                                                && each.origin() == Rebuild.Origin.MEMBER_FILES
                                                && !replaced.contains(each.token()));
    }

    /** Whether its old data is running, or will be after the staging. */
    private boolean runs(Rebuild rebuild) {
        Observation now = steps.now();
        return Switchover.mustBeStaged(rebuild, now)
                || now.withoutManager(rebuild.etcd()).size() < now.nodes().size();
    }

    /**
     * After a switch of events or leases, kube-apiserver 1.34.3 reconnects and reloads its cache.
     */
    private void stop(List<String> etcds) throws Halt {
        if (etcds.isEmpty()) {
            return;
        }
        boolean keepsApi =
                steps.now().serves("main")
                        && steps.now().runsApiOnQuorum()
                        && !steps.plan().strategy().switches("main");
        if (keepsApi && !steps.hasDone(Action.STOP_API_SERVERS)) {
            steps.take(
                    Action.STOP_ETCD.on(etcds, "stop etcd %s"),
                    actions -> actions.switches().stopEtcd(etcds));
        } else {
            boolean isHeld = steps.hasDone(Action.STOP_API_SERVERS) || steps.now().isApiHeld();
            steps.take(
                    Action.STOP.on(
                            etcds, isHeld ? "stop etcd %s" : "stop the API servers and etcd %s"),
                    actions -> actions.switches().stop(etcds));
        }
    }

    /**
     * The old data no longer changes, so only now is it certain that the staged copy has all of it.
     */
    private void saveReplaced(List<Rebuild> unsaved) throws Halt {
        for (Rebuild rebuild : unsaved) {
            new Abort(steps)
                    .switchBack(rebuild.etcd()); // No snapshot set may hold two etcd clusters.
        }
        if (!unsaved.isEmpty()) {
            steps.take(
                    Action.SAVE_REPLACED_DATA.on(
                            etcds(unsaved), "save the present data as a snapshot set"),
                    actions -> {
                        for (Rebuild rebuild : unsaved) {
                            LateWrites late = new LateWrites(actions.seen(), rebuild);
                            late.checkDiscardedMembers();
                            if (late.hasSourceMovedOn()) {
                                actions.staging(rebuild).stageAgain();
                            }
                        }
                        actions.switches().saveReplacedData(etcds(unsaved));
                    });
        }
    }

    private static List<String> etcds(List<Rebuild> rebuilds) {
        return rebuilds.stream().map(Rebuild::etcd).toList();
    }
}
