package scripts.recovery.plan;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import scripts.recovery.state.Commits;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Observation;

import steps.Step;

import java.util.ArrayList;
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
     * The etcd clusters that need a leader before this step. EC2 shows a quorum as soon as its
     * volumes are attached. A member with older data that starts before the election can win it.
     */
    List<String> awaitedBy(Step step) {
        List<String> awaited = new ArrayList<>();
        for (EtcdCluster etcd : now.etcds()) {
            List<EtcdCluster.Member> running = etcd.running(now.facts());
            long usable = running.stream().filter(EtcdCluster.Member::counted).count();
            boolean seemsToServe = usable >= etcd.quorum();
            boolean lacksMembers = running.size() < etcd.members().size();
            String name = etcd.etcd();
            boolean bringsVoters =
                    !PlannedStep.of(step).zones().isEmpty()
                            && now.voters(name).size() < etcd.quorum();
            if (seemsToServe
                    && !bringsVoters
                    && lacksMembers
                    && !now.serves(name)
                    && step.starts(name)) {
                awaited.add(name);
            }
        }
        return awaited;
    }
}
