package steps;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Instance;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Verdict;
import cluster.VolumeSummary;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * The way from what EC2 shows to a healthy cluster, found by trying: each command decides on the
 * facts as it would if somebody typed it, and the next step is the first that is not refused and
 * leads nearer. Then the facts are what this step makes of them, and the search goes on. Where a
 * command is refused, the step comes first that removes the reason.
 */
public final class RecoveryPlanner {
    /** A way that is longer leads nowhere. */
    public static final int MOST_STEPS = 20;

    /** A new node attaches its volumes within this time. */
    private static final Duration ARRIVING = Duration.ofMinutes(5);

    private RecoveryPlanner() {}

    /**
     * The steps, in their order. Empty for a cluster in which every member counts and runs.
     *
     * @param done the changes that a command has just made
     * @param most how many steps somebody wants to know, at most {@link #MOST_STEPS}
     */
    public static List<Step> from(PlanningState account, List<PlannedChange> done, int most) {
        return plan(account, done, most).steps();
    }

    /** The steps of {@link #from}, with the advice that is printed with them. */
    public static Recovery plan(PlanningState account, List<PlannedChange> done, int most) {
        PlanBuilder way = new PlanBuilder(account);
        letArrive(way);
        way.steps().addAll(RestartAfterRetag.steps(done, way.ledger()));
        Optional<Step> look = new ReadingSteps(way).lookAgain(done);
        while (!way.isHome() && !way.hasEnded() && way.steps().size() < most) {
            if (!goOn(way)) {
                boolean isTooNarrow = new NodeSteps(way).waitsForOthers();
                way.end(isTooNarrow ? new ReadingSteps(way).lookAtAll() : way.question());
            }
        }
        if (look.isPresent() && !way.steps().isEmpty() && !onlyStarts(way.steps().get(0))) {
            way.steps().add(0, look.get());
        }
        ReadingSteps data = new ReadingSteps(way);
        Optional<Step> followUp = new AfterRestore(account, way).followUp();
        List<VolumeSummary> volumes = inQuestion(account, way.steps());
        return new Recovery(way.steps(), data.recheck(), data.readOtherTools(), followUp, volumes);
    }

    private static boolean onlyStarts(Step step) {
        return step instanceof NodeStep onNodes && onNodes.onlyStarts();
    }

    /** Empty if other steps change the volumes before the question is due. */
    private static List<VolumeSummary> inQuestion(PlanningState account, List<Step> steps) {
        Optional<Step> next =
                steps.stream().filter(step -> !(step instanceof CommandStep.Save)).findFirst();
        if (next.filter(QuestionStep.class::isInstance).isEmpty()) {
            return List.of();
        }
        QuorumJudgement judgement = account.judgement();
        return judgement.judge(account.etcds()).stream()
                .filter(etcd -> !etcd.isAtHome(account.facts()))
                .flatMap(etcd -> VolumeSummary.of(etcd, judgement.ledger()).stream())
                .toList();
    }

    /**
     * Takes the next step. Doubts are settled first, because every other step relies on the tags.
     * Tags come next, since fixing them is quick. Volumes come before nodes, so that nodes which
     * are gone need not be stopped again.
     */
    private static boolean goOn(PlanBuilder way) {
        ReadingSteps data = new ReadingSteps(way);
        SpareSteps spares = new SpareSteps(way, false);
        SpareSteps removed = new SpareSteps(way, true);
        TagSteps tags = new TagSteps(way);
        NodeSteps nodes = new NodeSteps(way);
        List<BooleanSupplier> inOrder =
                List.of(
                        data::save,
                        data::read,
                        spares::retire,
                        spares::free,
                        tags::fixTags,
                        nodes::detachUnused,
                        tags::fixEach,
                        removed::retire,
                        removed::free,
                        spares::askAboutMistagged,
                        nodes::joinInTurn,
                        new RestoreSteps(way, false)::restore,
                        new RestoreSteps(way, false)::rollBack,
                        nodes::start,
                        new RestoreSteps(way, true)::restore,
                        data::readBeforeAsking);
        for (BooleanSupplier step : inOrder) {
            if (step.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    /**
     * A node that was launched a moment ago takes its volumes by itself. Nobody has to start it,
     * where nothing was restored.
     */
    private static void letArrive(PlanBuilder way) {
        Instant now = way.account().now();
        List<Instance> young = new ArrayList<>(way.nodes().running());
        young.removeIf(node -> node.launchedAt().equals(Instant.MAX));
        young.removeIf(node -> !node.launchedAt().isAfter(now.minus(ARRIVING)));
        List<String> sound = new ArrayList<>();
        for (EtcdCluster etcd : way.judged()) {
            boolean isSound = etcd.verdict() == Verdict.HEALTHY;
            for (EtcdCluster.Claim claim : etcd.claims()) {
                isSound &= claim.volume().snapshot().isEmpty();
            }
            if (isSound) {
                sound.add(etcd.etcd());
            }
        }
        Facts after = way.nodes().started(sound, young, now);
        if (!way.facts().volumes().containsAll(after.volumes())) {
            way.standAt(after);
        }
    }
}
