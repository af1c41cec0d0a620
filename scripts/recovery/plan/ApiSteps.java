package scripts.recovery.plan;

import cluster.EtcdCluster;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;

import tags.ProblemCode;

import java.util.List;
import java.util.Set;

/**
 * A quorum is enough: the API servers run whenever every etcd cluster has one, and no question
 * about the data is open. They do not wait for the other members, also after a failure.
 */
public final class ApiSteps {
    private static final Set<Action> OF_BUMP =
            Set.of(
                    Action.COPY_AND_STOP,
                    Action.SWITCH,
                    Action.START_SWITCHED,
                    Action.START_STOPPED);

    private ApiSteps() {}

    public static PlannedStep resume() {
        return Action.RESUME_API.of("start the API servers of the quorum");
    }

    /**
     * Whether they are started before the remaining members are up.
     *
     * @param restarted the etcd clusters whose members the earlier steps start
     * @param addsMembers whether later steps add members
     */
    static boolean comeFirst(Observation now, List<String> restarted, boolean addsMembers) {
        boolean areOff =
                !restarted.isEmpty()
                        || now.servingEverything().stream().noneMatch(Node::isApiServerReady);
        boolean isOneSilent =
                now.silent().stream()
                        .map(EtcdCluster::etcd)
                        .anyMatch(etcd -> now.serves(etcd) && !restarted.contains(etcd));
        boolean isCorrupt = now.commits("main").isCorrupt();
        return areOff
                && !isCorrupt
                && (addsMembers || isOneSilent || !now.emptyMembers().isEmpty());
    }

    /** Whether one is off although its node serves every etcd cluster. */
    static boolean isOneMissing(Observation now) {
        List<Node> able = now.silent().isEmpty() ? now.allNodes() : now.servingEverything();
        return !now.hasAlarm() && !able.stream().allMatch(Node::runsApiServer);
    }

    /** Whether a run that has failed must still start them. */
    public static boolean areOwed(RecoveryPlan plan) {
        Observation now = plan.now();
        List<Node> able = now.servingEverything();
        return !able.isEmpty()
                && able.stream().noneMatch(Node::runsApiServer)
                && !hasOpenQuestion(plan);
    }

    /** Whether the quorums that serve now will go on serving through all repairs of volumes. */
    static boolean canPrecedeRepairs(RecoveryPlan plan) {
        return plan.hasWork()
                && areOwed(plan)
                && !plan.downtime().stopsApi()
                && plan.bumps().isEmpty()
                && plan.rebuilds().stream().noneMatch(Rebuild::formsQuorum);
    }

    private static boolean hasOpenQuestion(RecoveryPlan plan) {
        Observation now = plan.now();
        Strategy strategy = plan.strategy();
        boolean mayBeReset =
                now.problems().stream()
                        .anyMatch(problem ->
                                problem.is(
                                        ProblemCode.MARKER_MISSING, ProblemCode.COMMAND_WAITING));
        boolean isSwitching =
                now.etcdNames().stream()
                        .flatMap(etcd -> Switchover.of(etcd, now).stream())
                        .anyMatch(each -> each.isUnderWay() && !each.isServed());
        boolean mayBeOutdated =
                new Consent(plan).unconfirmedCopy().isPresent()
                        || Expectations.missed("main", now).isPresent()
                                && !strategy.copies().has("main", ListedCopy.Standing.AHEAD)
                        || strategy.replacesStaleQuorum("main", now)
                        || now.etcdNames().stream().anyMatch(strategy::restoresQuorum);
        boolean asks = !strategy.doubts().isEmpty() || strategy.endsWithQuestion();
        boolean awaitsComparison = plan.copies().has("main", ListedCopy.Standing.PENDING);
        return mayBeReset || awaitsComparison || isSwitching || mayBeOutdated || asks;
    }

    /** The steps of a bump, which is made on the quorum alone if the other members have failed. */
    public static List<PlannedStep> ofBump(RecoveryPlan plan) {
        boolean isSafe =
                plan.now().isEveryMemberKnown()
                        && plan.rebuilds().stream().noneMatch(Rebuild::replacesDatabase);
        return plan.steps().stream()
                .filter(step -> isSafe && OF_BUMP.contains(step.action()))
                .toList();
    }
}
