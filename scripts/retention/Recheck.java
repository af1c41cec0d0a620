package scripts.retention;

import account.Snapshot;
import account.Volume;

import aws.AwsFailure;

import change.Lookout;
import change.PlanExecution;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import command.Context;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks before each snapshot set that it may still be deleted. If anything has changed that the
 * decision rests on, it reads everything and decides again.
 */
public final class Recheck implements PlanExecution.Guard {
    /** How long the check of a snapshot set holds while calls are throttled. */
    private static final Duration CHECK_HOLDS = Duration.ofSeconds(30);

    private final Context ops;
    private final Lookout lookout;
    private final SnapshotPruner pruner;
    private final RetentionRules rules;
    private final TimeLimit timeLimit;
    private final PruneWatch watch;

    /** By snapshot id, its snapshot set in the plan. */
    private final Map<String, String> plannedSets = new HashMap<>();

    private Retention latest;
    private String currentSet = "";
    private Instant checkedAt;

    /**
     * @param planned the decision that the plan was made from
     */
    public Recheck(
            Context ops,
            Lookout lookout,
            SnapshotPruner pruner,
            Facts facts,
            Retention planned,
            RetentionRules rules,
            Optional<Duration> timeout) {
        this.ops = ops;
        this.lookout = lookout;
        this.pruner = pruner;
        this.rules = rules;
        timeLimit = new TimeLimit(ops, timeout);
        watch = new PruneWatch(ops.session().queries());
        planned.deleted()
                .forEach((set, snapshots) -> snapshots.forEach(s -> plannedSets.put(s.id(), set)));
        relyOn(planned, facts);
        pruner.checkBeforeMark(this::checkAgainIfOld);
    }

    @Override
    public void before(List<PlannedChange> left) {
        String next = left.isEmpty() ? currentSet : plannedSets.get(left.get(0).resource());
        if (next.equals(currentSet)) {
            return; // A set that was begun is finished, because half a set cannot be restored.
        }
        currentSet = next;
        timeLimit.start(currentSet);
        check();
    }

    @Override
    public Plan resumed(Plan begun, Facts now) {
        return pruner.left();
    }

    private void checkAgainIfOld() {
        if (checkedAt.plus(CHECK_HOLDS).isBefore(ops.now())) {
            check();
        }
    }

    private void check() {
        checkedAt = ops.now();
        List<Snapshot> snapshots = latest.toDelete(currentSet);
        if (snapshots.isEmpty() || watch.change(snapshots, latest.needed()).isPresent()) {
            ops.session().queries().forgetSnapshots();
            Facts current = lookout.look();
            relyOn(rules.decide(ops, current), current);
            mustStillBeDeleted();
        }
    }

    private void relyOn(Retention decision, Facts facts) {
        latest = decision;
        List<Volume> used = new ArrayList<>();
        for (EtcdCluster etcd :
                QuorumJudgement.judge(
                        facts, ops.namedCluster(), ops.scope().generation(), Set.of())) {
            for (EtcdCluster.Member member : etcd.members()) {
                member.claims().forEach(claim -> used.add(claim.volume()));
            }
        }
        watch.rely(facts, used);
    }

    private void mustStillBeDeleted() {
        String doing = "rechecking before deleting snapshot set " + currentSet;
        if (!latest.refusals().isEmpty()) {
            throw AwsFailure.changedMeanwhile(doing, latest.refusals().get(0).summary());
        }
        Set<String> ids =
                latest.toDelete(currentSet).stream().map(Snapshot::id).collect(Collectors.toSet());
        if (!ids.equals(plannedSnapshots())) {
            String why =
                    latest.kept().containsKey(currentSet)
                            ? String.join("; ", latest.reasonsFor(currentSet))
                            : "its snapshots have changed";
            throw AwsFailure.changedMeanwhile(doing, why);
        }
    }

    private Set<String> plannedSnapshots() {
        return plannedSets.keySet().stream()
                .filter(id -> plannedSets.get(id).equals(currentSet))
                .collect(Collectors.toSet());
    }
}
