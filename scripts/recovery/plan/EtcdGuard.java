package scripts.recovery.plan;

import cluster.EtcdCluster;

import scripts.recovery.state.Commits;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;

import steps.Step;

import tags.ProblemCode;

import java.util.List;

/** Compares the planned steps with what etcd itself says. */
public record EtcdGuard(Observation now) {
    /** Throws if the first step must not begin. It is checked before every step. */
    public static void check(RecoveryPlan plan) throws Halt {
        if (plan.refusal().isPresent()) {
            throw plan.refusal().get();
        }
        if (plan.hasWork() && plan.steps().get(0).action() == Action.DECIDE) {
            String question = plan.steps().get(0).onVolumes().orElseThrow().does();
            throw new Halt(ProblemCode.DECISION_NEEDED, "Decide: " + question);
        }
        for (EtcdCluster etcd : plan.now().etcds()) {
            boolean isAwaited =
                    plan.hasWork() && plan.steps().get(0).is(Action.AWAIT_LEADER, etcd.etcd());
            if (isAwaited && plan.now().voters(etcd.etcd()).size() < etcd.quorum()) {
                throw new Halt(
                        ProblemCode.ETCD_SILENT,
                        "Too few members of "
                                + etcd.etcd()
                                + " can start, so it cannot elect a leader.");
            }
            if (overlooksQuorum(plan, etcd.etcd())) {
                throw new Halt(
                        ProblemCode.QUORUM_ANSWERS,
                        etcd.etcd()
                                + " has a leader, but its volumes suggest that it needs a restore."
                                + " Does it have the data that you expect?");
            }
        }
    }

    /** The steps on volumes go by EC2, which can show no quorum although one commits. */
    private static boolean overlooksQuorum(RecoveryPlan plan, String etcd) {
        Commits commits = plan.now().commits(etcd);
        return commits.hasQuorum()
                && (plan.steps().stream().anyMatch(step -> step.formsQuorum(etcd))
                        || plan.strategy().volumeSteps().stream()
                                .anyMatch(step -> commits.needs(step.stops(etcd))));
    }

    /**
     * The etcd clusters that must elect a leader before this step starts another member. That
     * member may have older data, and could otherwise win the election.
     */
    List<String> needingLeaderBefore(Step step) {
        return now.etcds().stream()
                .filter(this::isAboutToElect)
                .filter(etcd -> step.starts(etcd.etcd()) && !launchesMissingVoters(step, etcd))
                .map(EtcdCluster::etcd)
                .toList();
    }

    /** EC2 shows a quorum as soon as its volumes are attached, although it has no leader yet. */
    private boolean isAboutToElect(EtcdCluster etcd) {
        List<EtcdCluster.Member> running = etcd.running(now.facts());
        long usable = running.stream().filter(EtcdCluster.Member::counted).count();
        boolean hasOnlySomeMembers =
                usable >= etcd.quorum() && running.size() < etcd.members().size();
        return hasOnlySomeMembers && !now.serves(etcd.etcd());
    }

    /** No leader can be elected before such a step. */
    private boolean launchesMissingVoters(Step step, EtcdCluster etcd) {
        boolean launchesNodes = !PlannedStep.of(step).zones().isEmpty();
        return launchesNodes && now.voters(etcd.etcd()).size() < etcd.quorum();
    }
}
