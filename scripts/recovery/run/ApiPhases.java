package scripts.recovery.run;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Reset;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.EtcdVersions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.util.List;

/**
 * Phases 1, 8 and 10: the API servers run only on data that was checked, and a quorum is enough.
 */
record ApiPhases(Steps steps) {
    static final PlannedStep RESUME = Action.RESUME_API.of("start the API servers of the quorum");
    private static final String MAIN = "main";
    private static final String HOLD = "hold";

    /**
     * A go-back prepares its data while the API is up, and so does the repair of a member that
     * serves.
     */
    void holdUnlessMainIsGood() throws Halt {
        RecoveryPlan plan = steps.plan();
        boolean isDown = plan.now().commits(MAIN).committingNodes().isEmpty();
        boolean hasWrongData =
                plan.restoresVolumes()
                        || plan.strategy().switches(MAIN) && plan.strategy().comparesCopies(MAIN);
        if (isDown ? plan.hasRepairs() : hasWrongData && plan.failedVolumes().isEmpty()) {
            hold();
        }
    }

    void hold() throws Halt {
        Observation now = steps.plan().now();
        if (now.record().downtime().filter(announced -> !announced.stopsApi()).isPresent()) {
            steps.agree();
        }
        if (steps.once(HOLD) && !now.isApiHeld() && !now.nodes().isEmpty()) {
            steps.take(
                    Action.STOP_API_SERVERS.of("stop the API servers until the data is checked"),
                    actions -> actions.programs().stopApiServers());
        }
        steps.note(actions -> actions.record().stoppedApi(true));
    }

    /** Whether no API server may run yet. */
    boolean isHolding() {
        return steps.hasDone(HOLD)
                && !steps.hasDone(Action.RESUME_API)
                && !steps.hasDone(Action.START_SERVING);
    }

    /** Throws if an etcd cluster has no leader, for a cause that no step repairs. */
    void resume() throws Halt {
        Observation now = steps.now();
        List<String> started = steps.plan().down();
        if (now.etcdNames().stream()
                .anyMatch(etcd -> !now.serves(etcd) && !started.contains(etcd))) {
            throw new Halt(ProblemCode.ETCD_SILENT, now.silence());
        }
        steps.note(_ -> {
            if (now.etcdNames().stream().anyMatch(steps.plan().strategy()::switches)) {
                throw new Halt(
                        ProblemCode.PLAN_DIFFERS,
                        "Another switch has become necessary. Review the plan again.");
            }
        });
        if (EtcdVersions.isUpgradingRestoredData(now)) {
            steps.take(
                    Action.AWAIT_UPGRADE.of("wait until etcd-manager has upgraded etcd"),
                    actions -> actions.closing().awaitUpgrade());
        }
        boolean areOff =
                steps.hasDone(Action.STOP_API_SERVERS)
                        || steps.hasDone(Action.STOP)
                        || !now.isApiUp()
                        || now.hasLeaders()
                                && now.servingEverything().stream()
                                        .noneMatch(Node::isApiServerReady);
        if (areOff && !now.commits(MAIN).isCorrupt()) {
            List<String> compared =
                    now.etcdNames().stream()
                            .filter(etcd ->
                                    steps.hasDone(Action.START_SWITCHED, etcd)
                                            && !steps.hasDone(Action.AWAIT_UPGRADE))
                            .toList();
            steps.take(RESUME, actions -> actions.closing().resumeApi(compared));
        }
        steps.note(actions -> actions.record().etcds().forEach(etcd -> etcd.floor(List.of())));
    }

    void compareAndStartAll() throws Halt {
        if (settlesOlderCopies(steps.plan())) {
            acceptData(steps);
        }
        steps.take(
                Action.START_SERVING.of("check etcd, wait for the API servers"),
                actions -> actions.closing().startServing());
    }

    /**
     * Whether the volumes must remember that the operator has kept a new cluster. A switch does
     * that too.
     */
    private static boolean settlesOlderCopies(RecoveryPlan plan) {
        boolean isChosen =
                plan.strategy().switches(MAIN)
                        || plan.now().disks(MAIN).stream()
                                .anyMatch(disk -> disk.hasChosen(disk.token()));
        boolean isNamed =
                plan.copies().has(MAIN, ListedCopy.Standing.OTHER_CLUSTER)
                        || Reset.isConfirmed(plan.now());
        return isNamed && !isChosen && plan.strategy().doubts().isEmpty();
    }

    static void acceptData(Steps steps) throws Halt {
        if (!steps.hasDone(Action.ACCEPT_DATA)) {
            steps.take(
                    Action.ACCEPT_DATA.of("keep the new cluster, and set the trashcans aside"),
                    actions -> actions.nodes().acceptData(steps.now().nodeIds()));
        }
    }

    void takeSet() throws Halt {
        steps.take(
                Action.TAKE_SET.of("take a new snapshot set"),
                actions -> actions.closing().takeSet());
        steps.note(_ -> {
            Observation now = steps.now();
            if (now.hasLeaders()
                    && !now.areApiServersReady()
                    && now.etcdNames().stream().allMatch(now::hasAllMembers)) {
                steps.take(
                        Action.AWAIT_API_SERVERS.of("check the API servers again"),
                        actions -> actions.closing().awaitApiServers());
            }
        });
    }
}
