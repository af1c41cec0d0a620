package steps;

import account.Instance;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Verdict;
import cluster.VolumeSummary;

import sets.RecoveryPoint;

import tags.EtcdTag;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;

/**
 * Plans the steps to a healthy cluster by simulation. Each candidate command decides on the facts
 * as it would in a real run. The first one that is accepted and makes progress becomes the next
 * step, and planning continues from its predicted result.
 */
public final class RecoveryPlanner {
    /** Ends the planning if the steps do not converge. */
    public static final int MAX_STEPS = 20;

    /** A new node attaches its volumes within this time. */
    private static final Duration ATTACH_TIME = Duration.ofMinutes(5);

    private RecoveryPlanner() {}

    /**
     * The steps in order, with the advice that is printed with them. There are none if every member
     * runs on a usable volume.
     *
     * @param done the changes that a command has just made
     * @param maxSteps how many steps the caller needs, at most {@link #MAX_STEPS}
     */
    public static Recovery plan(PlanningState state, List<PlannedChange> done, int maxSteps) {
        PlanBuilder plan = new PlanBuilder(state);
        List<Step> afterRetag = RestartAfterRetag.steps(done, plan.ledger(), state.now());
        Set<String> stopped = stoppedBy(afterRetag);
        if (state.nodeReports().isEmpty() && stopped.isEmpty()) {
            assumeNewNodesAttach(plan);
        }
        // EC2 does not show that a restart is due, so no wait may come before it.
        boolean restarts = plan.steps().addAll(afterRetag);
        Question.ofStuckAttachments(plan.selected()).ifPresent(plan::endWith);
        Optional<Step> wait = restarts ? Optional.empty() : new AttachmentWait(plan).after(done);
        CheckSteps checks = new CheckSteps(plan);
        while (!plan.isHealthy() && !plan.hasEnded() && plan.steps().size() < maxSteps) {
            if (!addNextStep(plan)) {
                boolean isTooNarrow = new NodeSteps(plan).waitsForUnselectedEtcd();
                plan.endWith(isTooNarrow ? checks.verifyAll() : plan.question());
            }
        }
        stopped.removeAll(plan.selected().stream().map(EtcdCluster::etcd).toList());
        if (!stopped.isEmpty() && !plan.hasEnded()) {
            // The API servers stay down until that etcd cluster is started too.
            plan.endWith(checks.verifyAll());
        }
        if (wait.isPresent() && !plan.steps().isEmpty() && !onlyStarts(plan.steps().get(0))) {
            plan.steps().add(0, wait.get());
        }
        Optional<Step> followUp = new AfterRestore(state, plan).followUp();
        List<VolumeSummary> volumes = inQuestion(state, plan.steps());
        return new Recovery(
                plan.steps(),
                checks.recheck(),
                checks.inspectOtherToolsSnapshots(),
                followUp,
                volumes);
    }

    /**
     * The snapshots from which the steps will restore the quorum, if the inspection confirms what
     * the nodes have reported. Empty if a member is unfit, because no step on volumes repairs its
     * data.
     */
    public static Optional<RecoveryPoint.Source> sourceOfQuorum(PlanningState state, String etcd) {
        NodeReport report = state.nodeReport(etcd);
        if (report.hasUnfitMember()) {
            return Optional.empty();
        }
        PlanningState inspected = state.with(report.afterInspection(state.facts()));
        return plan(inspected.selecting(Set.of(etcd)), List.of(), MAX_STEPS).steps().stream()
                .filter(step -> step.restoresQuorum(etcd))
                .flatMap(step -> step.recoveryPoints().stream())
                .flatMap(point -> point.source().stream())
                .findFirst();
    }

    private static Set<String> stoppedBy(List<Step> steps) {
        Set<String> etcds = new HashSet<>(EtcdTag.KNOWN_ETCDS);
        etcds.removeIf(etcd -> steps.stream().allMatch(step -> step.stops(etcd).isEmpty()));
        return etcds;
    }

    private static boolean onlyStarts(Step step) {
        return step instanceof NodeStep onNodes && onNodes.onlyStarts();
    }

    /** Empty if other steps change the volumes before the question is due. */
    private static List<VolumeSummary> inQuestion(PlanningState state, List<Step> steps) {
        Optional<Step> next =
                steps.stream().filter(step -> !(step instanceof CommandStep.Save)).findFirst();
        if (next.filter(QuestionStep.class::isInstance).isEmpty()) {
            return List.of();
        }
        QuorumJudgement judgement = state.judgement();
        return judgement.judge(state.etcds()).stream()
                .filter(etcd -> !etcd.isAtHome(state.facts()))
                .flatMap(etcd -> VolumeSummary.of(etcd, judgement.ledger()).stream())
                .toList();
    }

    /**
     * Suspect volumes are inspected first, because every other step relies on the tags. Tags come
     * next, because fixing them is quick. Volumes come before nodes, so that nodes are not launched
     * only to be stopped again.
     */
    private static boolean addNextStep(PlanBuilder plan) {
        InspectionSteps data = new InspectionSteps(plan);
        SpareSteps spares = new SpareSteps(plan, false);
        SpareSteps removed = new SpareSteps(plan, true);
        TagSteps tags = new TagSteps(plan);
        NodeSteps nodes = new NodeSteps(plan);
        List<BooleanSupplier> rules =
                List.of(
                        data::addSaveIfNeeded,
                        data::addStepsForSuspects,
                        spares::retire,
                        spares::detach,
                        tags::fixTags,
                        nodes::detachUnused,
                        tags::fixEach,
                        removed::retire,
                        removed::detach,
                        spares::askAboutMistagged,
                        nodes::detachFailed,
                        nodes::joinInTurn,
                        new RestoreSteps(plan, false)::restore,
                        new RestoreSteps(plan, false)::rollBack,
                        nodes::start,
                        new RestoreSteps(plan, true)::restore,
                        data::addInspectionBeforeQuestion);
        for (BooleanSupplier step : rules) {
            if (step.getAsBoolean()) {
                return true;
            }
        }
        return false;
    }

    /**
     * A node that has just been launched attaches its volumes by itself, so it needs no start step
     * unless volumes were restored. recover does need the step, because it waits for the result.
     */
    private static void assumeNewNodesAttach(PlanBuilder plan) {
        Instant now = plan.state().now();
        List<Instance> booting = new ArrayList<>(plan.nodes().running());
        booting.removeIf(node -> node.launchedAt().equals(Instant.MAX));
        booting.removeIf(node -> !node.launchedAt().isAfter(now.minus(ATTACH_TIME)));
        List<String> intact = new ArrayList<>();
        for (EtcdCluster etcd : plan.selected()) {
            boolean isIntact = etcd.verdict() == Verdict.HEALTHY;
            for (EtcdCluster.Claim claim : etcd.claims()) {
                isIntact &= claim.volume().snapshot().isEmpty();
            }
            if (isIntact) {
                intact.add(etcd.etcd());
            }
        }
        Facts after = plan.nodes().afterStart(intact, booting, now);
        if (!plan.facts().volumes().containsAll(after.volumes())) {
            plan.advanceTo(after);
        }
    }
}
