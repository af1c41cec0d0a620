package change;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Verdict;

import command.ClusterOptions;
import command.OpsCommand;

import picocli.CommandLine.Mixin;

import report.Foreseen;
import report.Outcome;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A command that shows a plan and carries it out only with --yes. Showing and carrying out are one
 * path.
 */
public abstract class PlannedCommand extends OpsCommand {
    @Mixin private ClusterOptions.NamedCluster cluster;

    @Mixin private PlanOptions options;

    /**
     * How the command ended, with the judgement of the volumes now and the changes that were made.
     */
    public record Ended(Outcome outcome, List<EtcdCluster> judged, List<PlannedChange> done) {}

    @Override
    protected final ClusterOptions options() {
        return cluster;
    }

    /**
     * Reports what to do next, unless that is to apply the plan or to repeat the command.
     *
     * @param done the changes that this run has made
     */
    protected void guide(String cluster, Facts facts, List<PlannedChange> done) {}

    /** Checks the cluster's volumes and reports the result. */
    protected List<EtcdCluster> reportVolumes(Facts facts, String cluster) {
        return survey().judge(facts, cluster);
    }

    protected final boolean isYes() {
        return options.isYes();
    }

    /** Whether the operator named the plan to be carried out. */
    protected final boolean isPlanNamed() {
        return options.isNamed();
    }

    /**
     * Refuses, shows the plan or carries it out.
     *
     * @param planner what the same command proposes at another look
     * @param maker makes the changes
     * @param afterwards adds to the report what only the end shows, also when the command ended in
     *     a failure
     * @throws Foreseen when a guard refused, or when nothing could be done
     */
    protected final Outcome carryOut(
            ProposedPlan proposal,
            Function<Facts, ProposedPlan> planner,
            Lookout lookout,
            ChangeMaker maker,
            Consumer<Ended> afterwards) {
        return carryOut(proposal, lookout, new StepGuard(lookout, planner), maker, afterwards);
    }

    /** The same, with a guard of the command's own. */
    protected final Outcome carryOut(
            ProposedPlan proposal,
            Lookout lookout,
            PlanExecution.Guard guard,
            ChangeMaker maker,
            Consumer<Ended> afterwards) {
        Plan plan = proposal.plan();
        List<PlannedChange> open = plan.open(proposal.facts());
        PlanExecution execution = new PlanExecution(report(), plan, open, this::say);
        if (!proposal.refusals().isEmpty()) {
            execution.notReached();
            throw refused(proposal, lookout, afterwards);
        }
        if (!options.isYes() || open.isEmpty() || options.differs(plan)) {
            return shown(proposal, open.isEmpty(), lookout, afterwards);
        }
        Outcome made = execution.run(stop(), maker, guard);
        return ended(made, execution, guard, proposal, lookout, afterwards);
    }

    /** The refusal to throw, after the report has all that is known. */
    private Foreseen refused(ProposedPlan proposal, Lookout lookout, Consumer<Ended> afterwards) {
        String look = commands().verify(proposal.cluster());
        Foreseen refusal = refuse(proposal.refusals(), look).leavingDecision();
        List<EtcdCluster> judged = reportVolumes(proposal.facts(), proposal.cluster());
        guide(proposal.cluster(), proposal.facts(), List.of());
        afterwards.accept(new Ended(Outcome.REFUSED, judged, List.of()));
        return refusal;
    }

    /** Changes nothing, and says which command line carries the plan out. */
    private Outcome shown(
            ProposedPlan proposal, boolean nothing, Lookout lookout, Consumer<Ended> afterwards) {
        List<EtcdCluster> judged = reportVolumes(proposal.facts(), proposal.cluster());
        options.check(proposal.plan(), commands().same(List.of()));
        if (!nothing) {
            List<String> words = new ArrayList<>(proposal.wordsToName());
            words.addAll(PlanOptions.agreeingTo(proposal.plan()));
            report().next(commands().same(words));
        } else {
            guide(proposal.cluster(), proposal.facts(), List.of());
        }
        Outcome shown = nothing ? Outcome.UNCHANGED : Outcome.PLANNED;
        afterwards.accept(new Ended(shown, judged, List.of()));
        return shown;
    }

    /** Judges what the changes have led to, which decides how the command ended. */
    private Outcome ended(
            Outcome made,
            PlanExecution execution,
            PlanExecution.Guard guard,
            ProposedPlan proposal,
            Lookout lookout,
            Consumer<Ended> afterwards) {
        Facts now = now(lookout, proposal.facts(), execution.done());
        List<EtcdCluster> judged = reportVolumes(now, proposal.cluster());
        Outcome outcome = made;
        if (made == Outcome.DONE && !isRight(judged, proposal)) {
            outcome = Outcome.PARTIAL;
        }
        Optional<AwsFailure> failure = execution.failure();
        if (failure.filter(AwsFailure::isOfCredentials).isPresent()) {
            String continuation = continuation(proposal, guard.resumed(proposal.plan(), now));
            Foreseen unfinished =
                    awsErrors().unfinished("The plan", failure.get(), outcome, continuation);
            afterwards.accept(new Ended(outcome, judged, execution.done()));
            throw unfinished;
        }
        awsErrors().adviseOn(failure);
        boolean isWhole = outcome == Outcome.DONE || failure.isEmpty() && !stop().isAsked();
        if (isWhole) {
            guide(proposal.cluster(), now, execution.done());
        } else if (outcome != Outcome.UNCHANGED) {
            report().next(commands().same(List.of()));
        }
        afterwards.accept(new Ended(outcome, judged, execution.done()));
        if (failure.isEmpty() || outcome == Outcome.PARTIAL) {
            return outcome;
        }
        if (outcome == Outcome.REFUSED) {
            throw awsErrors().explain(failure.get(), outcome, commands().same(List.of()));
        }
        throw awsErrors().explain(failure.get());
    }

    /** It confirms what this run's options have confirmed, and no more. */
    private String continuation(ProposedPlan proposal, Plan resumed) {
        List<String> words = new ArrayList<>(proposal.wordsToName());
        if (!resumed.isEmpty()) {
            words.addAll(options.isNamed() ? PlanOptions.agreeingTo(resumed) : List.of("--yes"));
        }
        return commands().same(words);
    }

    /**
     * Whether the etcd clusters of the plan are as it should have left them. Somebody may have
     * changed something beside the last step. Each etcd cluster that is not right is reported.
     */
    private boolean isRight(List<EtcdCluster> judged, ProposedPlan proposal) {
        Map<String, Verdict> expected = new HashMap<>();
        Facts end = proposal.after().apply(console().time().instant());
        for (EtcdCluster etcd :
                QuorumJudgement.judge(end, proposal.cluster(), scope().generation(), Set.of())) {
            expected.put(etcd.etcd(), etcd.verdict());
        }
        boolean isRight = true;
        for (EtcdCluster etcd : judged) {
            Verdict now = etcd.verdict();
            boolean isBad = now == Verdict.AMBIGUOUS || now == Verdict.LOST;
            boolean isChanged =
                    proposal.plan().changes().stream().anyMatch(c -> c.etcd().equals(etcd.etcd()));
            if (isBad && isChanged && now != expected.get(etcd.etcd())) {
                String what = "all changes were made, but " + etcd.etcd() + " is " + now.word();
                report().add(Problem.error(ProblemCode.CHANGED_MEANWHILE, etcd.etcd(), what));
                isRight = false;
            }
        }
        return isRight;
    }

    /**
     * What EC2 shows now. When EC2 cannot be asked any more, what the changes that were made must
     * have led to.
     */
    private static Facts now(Lookout lookout, Facts before, List<PlannedChange> done) {
        try {
            return lookout.now();
        } catch (AwsFailure unseen) {
            return PlannedChange.applied(done, before);
        }
    }

    /**
     * Looks at the world again before each step of a plan. The step is taken only if the same
     * command, begun now, would lead to the same end, and if nothing speaks against it by now.
     */
    private final class StepGuard implements PlanExecution.Guard {
        /** EC2 may show an old state once more after it showed the new one. */
        private static final Duration SECOND_LOOK = Duration.ofSeconds(1);

        private final Lookout lookout;
        private final Function<Facts, ProposedPlan> planner;
        private Facts seen;

        /**
         * @param planner what the same command would propose at another look
         */
        StepGuard(Lookout lookout, Function<Facts, ProposedPlan> planner) {
            this.lookout = lookout;
            this.planner = planner;
        }

        /**
         * Looks again before the first of these changes, or after the last change when none is
         * left.
         *
         * @throws AwsFailure of code ChangedMeanwhile when they must not be made any more
         */
        @Override
        public void before(List<PlannedChange> left) {
            seen = lookout.now();
            Optional<String> against = against(left, seen);
            if (against.isPresent()) {
                stop().pause(SECOND_LOOK);
                seen = lookout.look();
                against(left, seen)
                        .ifPresent(
                                why -> {
                                    throw AwsFailure.changedMeanwhile(
                                            left.isEmpty()
                                                    ? "rechecking after the last change"
                                                    : "rechecking before changing "
                                                            + resource(left.get(0)),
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
         * Another volume that claims the member of the one that was just tagged, and that was not
         * there at the look before.
         */
        @Override
        public Optional<String> duplicateOf(PlannedChange made) {
            List<String> before = rivals(made, seen);
            return rivals(made, lookout.now()).stream()
                    .filter(id -> !before.contains(id))
                    .findFirst();
        }

        private List<String> rivals(PlannedChange made, Facts facts) {
            List<String> rivals = new ArrayList<>();
            for (EtcdCluster etcd :
                    QuorumJudgement.judge(
                            facts, namedCluster(), Optional.empty(), Set.of(made.etcd()))) {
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
}
