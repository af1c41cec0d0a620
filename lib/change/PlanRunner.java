package change;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Verdict;

import command.Context;

import report.Foreseen;
import report.Outcome;
import report.Problem;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Shows a plan, and applies it only with --yes. Both take the same path. */
public final class PlanRunner {
    private final Context ops;
    private final PlanOptions options;
    private final boolean expectsVolumes;

    public PlanRunner(Context ops, PlanOptions options) {
        this(ops, options, true);
    }

    /**
     * @param expectsVolumes false if the cluster's lack of volumes is no problem to report
     */
    public PlanRunner(Context ops, PlanOptions options, boolean expectsVolumes) {
        this.ops = ops;
        this.options = options;
        this.expectsVolumes = expectsVolumes;
    }

    /**
     * Refuses, shows or applies the plan. The command must end with {@link
     * PlanResult#outcomeOrThrow}.
     *
     * @param guard is asked before each change
     * @param maker makes the changes
     * @throws Foreseen if --plan names another plan
     */
    public PlanResult showOrApply(
            ProposedPlan proposal, Lookout lookout, PlanExecution.Guard guard, ChangeMaker maker) {
        Plan plan = proposal.plan();
        List<PlannedChange> open = plan.open(proposal.facts());
        PlanExecution execution = new PlanExecution(ops.report(), plan, open, ops::say);
        if (!proposal.refusals().isEmpty()) {
            execution.notReached();
            return refused(proposal);
        }
        if (!options.isYes() || open.isEmpty() || options.differs(plan)) {
            return shown(proposal, open.isEmpty());
        }
        Outcome made = execution.run(ops.stop(), maker, guard);
        return applied(made, execution, guard, proposal, lookout);
    }

    private List<EtcdCluster> reportVolumes(Facts facts, String cluster) {
        return expectsVolumes ? ops.loader().judge(facts, cluster) : List.of();
    }

    private PlanResult refused(ProposedPlan proposal) {
        String verify = ops.commands().verify(proposal.cluster());
        Foreseen refusal = ops.refuse(proposal.refusals(), verify).leavingDecision();
        List<EtcdCluster> statuses = reportVolumes(proposal.facts(), proposal.cluster());
        return new PlanResult(
                Outcome.REFUSED,
                statuses,
                List.of(),
                Optional.of(proposal.facts()),
                Optional.of(refusal));
    }

    /** Changes nothing, and reports the command that applies the plan. */
    private PlanResult shown(ProposedPlan proposal, boolean hasNothingToDo) {
        List<EtcdCluster> statuses = reportVolumes(proposal.facts(), proposal.cluster());
        options.check(proposal.plan(), ops.commands().same(List.of()));
        if (hasNothingToDo) {
            return new PlanResult(
                    Outcome.UNCHANGED,
                    statuses,
                    List.of(),
                    Optional.of(proposal.facts()),
                    Optional.empty());
        }
        List<String> words = new ArrayList<>(proposal.wordsToName());
        words.addAll(PlanOptions.agreeingTo(proposal.plan()));
        ops.report().next(ops.commands().same(words));
        return new PlanResult(
                Outcome.PLANNED, statuses, List.of(), Optional.empty(), Optional.empty());
    }

    /** Checks what the changes have led to, which decides the outcome. */
    private PlanResult applied(
            Outcome made,
            PlanExecution execution,
            PlanExecution.Guard guard,
            ProposedPlan proposal,
            Lookout lookout) {
        List<PlannedChange> done = execution.done();
        Facts now = now(lookout, proposal.facts(), done);
        List<EtcdCluster> statuses = reportVolumes(now, proposal.cluster());
        Outcome outcome =
                made == Outcome.DONE && !isRight(statuses, proposal) ? Outcome.PARTIAL : made;
        Optional<AwsFailure> failure = execution.failure();
        if (failure.filter(AwsFailure::isOfCredentials).isPresent()) {
            String continuation = continuation(proposal, guard.resumed(proposal.plan(), now));
            Foreseen unfinished =
                    ops.awsErrors().unfinished("The plan", failure.get(), outcome, continuation);
            return new PlanResult(
                    outcome, statuses, done, Optional.empty(), Optional.of(unfinished));
        }
        ops.awsErrors().adviseOn(failure);
        execution.workaround().ifPresent(ops.report()::next);
        boolean isWhole = outcome == Outcome.DONE || failure.isEmpty() && !ops.stop().isAsked();
        if (!isWhole && outcome != Outcome.UNCHANGED) {
            ops.report().next(ops.commands().same(List.of()));
        }
        Optional<Facts> toContinueFrom = isWhole ? Optional.of(now) : Optional.empty();
        return new PlanResult(outcome, statuses, done, toContinueFrom, error(execution, outcome));
    }

    /** A partial result needs no error, because the report lists the change that failed. */
    private Optional<Foreseen> error(PlanExecution execution, Outcome outcome) {
        Optional<AwsFailure> failure = execution.failure();
        if (failure.isEmpty() || outcome == Outcome.PARTIAL) {
            return Optional.empty();
        }
        if (outcome == Outcome.REFUSED) {
            String again = ops.commands().same(List.of());
            return Optional.of(ops.awsErrors().explain(failure.get(), outcome, again));
        }
        return execution
                .workaround()
                .map(command -> ops.awsErrors().explain(failure.get(), command))
                .or(() -> failure.map(ops.awsErrors()::explain));
    }

    /** It confirms what this run's options have confirmed, and no more. */
    private String continuation(ProposedPlan proposal, Plan resumed) {
        List<String> words = new ArrayList<>(proposal.wordsToName());
        if (!resumed.isEmpty()) {
            words.addAll(options.isNamed() ? PlanOptions.agreeingTo(resumed) : List.of("--yes"));
        }
        return ops.commands().same(words);
    }

    /**
     * Whether the etcd clusters of the plan are as it should have left them. Somebody may have
     * changed something beside the last step. Each etcd cluster that is not right is reported.
     */
    private boolean isRight(List<EtcdCluster> judged, ProposedPlan proposal) {
        Map<String, Verdict> expected = new HashMap<>();
        Facts end = proposal.after().apply(ops.now());
        for (EtcdCluster etcd :
                QuorumJudgement.judge(
                        end, proposal.cluster(), ops.scope().generation(), Set.of())) {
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
                ops.report().add(Problem.error(ProblemCode.CHANGED_MEANWHILE, etcd.etcd(), what));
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
}
