package change;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import command.Context;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Reads EC2 again before each change of a plan. The change is made only if the same command,
 * started now, would not be refused and would lead to the same result.
 */
public final class StepGuard implements PlanExecution.Guard {
    /** EC2 may show an old state once more after it showed the new one. */
    private static final Duration SECOND_LOOK = Duration.ofSeconds(1);

    private final Context ops;
    private final Lookout lookout;
    private final Function<Facts, ProposedPlan> planner;
    private Facts seen;

    /**
     * @param planner what the same command would propose at another look
     */
    public StepGuard(Context ops, Lookout lookout, Function<Facts, ProposedPlan> planner) {
        this.ops = ops;
        this.lookout = lookout;
        this.planner = planner;
    }

    /**
     * Looks again before the first of these changes, or after the last change when none is left.
     *
     * @throws AwsFailure of code CHANGED_MEANWHILE when they must not be made any more
     */
    @Override
    public void before(List<PlannedChange> left) {
        seen = lookout.now();
        Optional<String> against = against(left, seen);
        if (against.isPresent()) {
            ops.stop().pause(SECOND_LOOK);
            seen = lookout.look();
            against(left, seen)
                    .ifPresent(why -> {
                        throw AwsFailure.changedMeanwhile(
                                left.isEmpty()
                                        ? "rechecking after the last change"
                                        : "rechecking before changing " + resource(left.get(0)),
                                why);
                    });
        }
    }

    /** A plan that creates resources keeps its id. Others may list only what is left. */
    @Override
    public Plan resumed(Plan begun, Facts now) {
        if (begun.changes().stream().anyMatch(PlannedChange::isMaking)) {
            return begun;
        }
        Plan again = planner.apply(now).plan();
        return again.end(now).equals(begun.end(now)) ? again : begun;
    }

    private static String resource(PlannedChange change) {
        return change.resource().isEmpty() ? change.target() : change.resource();
    }

    private Optional<String> against(List<PlannedChange> left, Facts now) {
        ProposedPlan again = planner.apply(now);
        if (!again.refusals().isEmpty()) {
            return Optional.of(again.refusals().get(0).summary());
        }
        return new Plan(left).end(now).equals(again.plan().end(now))
                ? Optional.empty()
                : Optional.of("the etcd volumes or snapshots no longer match the plan");
    }

    /**
     * Another volume that claims the member of the one that was just tagged, and that was not there
     * at the look before.
     */
    @Override
    public Optional<String> duplicateOf(PlannedChange made) {
        List<String> before = rivals(made, seen);
        return rivals(made, lookout.now()).stream().filter(id -> !before.contains(id)).findFirst();
    }

    private List<String> rivals(PlannedChange made, Facts facts) {
        List<String> rivals = new ArrayList<>();
        for (EtcdCluster etcd :
                QuorumJudgement.judge(
                        facts, ops.namedCluster(), Optional.empty(), Set.of(made.etcd()))) {
            for (EtcdCluster.Member member : etcd.members()) {
                List<String> ids = new ArrayList<>();
                member.claims().forEach(claim -> ids.add(claim.volume().id()));
                if (ids.removeIf(made.resource()::equals)) {
                    rivals.addAll(ids);
                }
            }
        }
        return rivals;
    }
}
