package apply;

import aws.AwsFailure;

import change.ChangeMaker;
import change.Lookout;
import change.PlanOptions;
import change.PlanResult;
import change.PlanRunner;
import change.ProposedPlan;
import change.StepGuard;
import change.TagChanger;

import cluster.Facts;
import cluster.PlannedChange;

import command.Context;

import ec2.Ec2Writer;

import image.Inspection;

import report.Foreseen;
import report.Problem;

import restore.Proposal;
import restore.RecoveryPoints;
import restore.Restore;

import steps.StepReport;
import steps.StopFirst;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Shows or applies a plan for etcd volumes, and reports the next step. */
public final class VolumeChanges {
    private final Context ops;
    private final PlanOptions options;
    private final Inspection inspection;

    public VolumeChanges(Context ops, PlanOptions options, Inspection inspection) {
        this.ops = ops;
        this.options = options;
        this.inspection = inspection;
    }

    /**
     * For a plan that changes only tags.
     *
     * @param named volumes to follow even if they have no etcd tag
     */
    public PlanResult showOrApplyTags(
            Proposal proposal, Function<Facts, Proposal> planner, Set<String> named) {
        Lookout lookout = new Lookout(ops.session().queries(), proposal.facts(), named);
        TagChanger tags = new TagChanger(lookout, new Ec2Writer(ops.session().connection()));
        return showOrApply(proposal, planner, lookout, tags);
    }

    /**
     * @param planner what the same command proposes for other facts. It is asked before each
     *     change.
     */
    public PlanResult showOrApply(
            Proposal proposal,
            Function<Facts, Proposal> planner,
            Lookout lookout,
            ChangeMaker maker) {
        Optional<StopFirst> stop = StopFirst.of(proposal, planner);
        // The runbooks read this before they stop etcd.
        stop.ifPresent(first -> ops.report().count("ready_after_stop", first.helps() ? 1 : 0));
        stop.filter(StopFirst::helps).ifPresent(this::showCost);
        ProposedPlan plan = planOf(stop.map(first -> withAdvice(proposal, first)).orElse(proposal));
        StepGuard guard = new StepGuard(ops, lookout, planner.andThen(VolumeChanges::planOf));
        PlanResult result = new PlanRunner(ops, options).showOrApply(plan, lookout, guard, maker);
        // A rollback is deliberate, so no step may lead away from it.
        if (proposal.kind() != Proposal.Kind.ROLLBACK) {
            result.toContinueFrom().ifPresent(facts -> suggestRecovery(facts, result.done()));
        }
        stop.ifPresent(this::suggest);
        return result;
    }

    /** For a refusal that leaves no plan to show. */
    public static Foreseen refuse(Context ops, Problem problem) {
        String verify = ops.commands().verify(ops.namedCluster());
        return ops.refuse(List.of(problem), verify).leavingDecision();
    }

    private static ProposedPlan planOf(Proposal proposal) {
        return new ProposedPlan(
                proposal.facts(),
                proposal.cluster(),
                proposal.plan(),
                proposal.refusals(),
                proposal.restore().map(Restore::wordsToName).orElse(List.of()),
                proposal::after);
    }

    /** The check of one volume cannot know which nodes must stop, or whether that is enough. */
    private Proposal withAdvice(Proposal refused, StopFirst stop) {
        String hint =
                stop.obstacle()
                        .map(why -> "do not stop etcd, because " + why)
                        .orElse("stop etcd, but leave the nodes running: " + command(stop));
        return refused.withHint(ProblemCode.STILL_ATTACHED, hint);
    }

    /** Nobody should stop a serving API before they have seen the data loss. */
    private void showCost(StopFirst stop) {
        ops.report().recovery().addPointsAfterStop(RecoveryPoints.of(stop.afterwards()));
    }

    private void suggest(StopFirst stop) {
        if (stop.helps() && ops.report().next().isEmpty()) {
            ops.report().next(command(stop));
            ops.report().next(ops.commands().same(List.of()));
        }
    }

    private String command(StopFirst first) {
        return new StepReport(ops, ops.namedCluster()).line(first.stop());
    }

    /**
     * @param done the changes that this run has made
     */
    public void suggestRecovery(Facts facts, List<PlannedChange> done) {
        String cluster = ops.namedCluster();
        try {
            // Nodes may have come or gone while the changes were made.
            Facts now = done.isEmpty() ? facts : ops.session().queries().withNodes(facts);
            new StepReport(ops, cluster)
                    .add(now, done, inspection.reportingTo(ops.scratch().report())::proof);
        } catch (AwsFailure unseen) {
            ops.report().next(ops.commands().verify(cluster));
        }
    }
}
