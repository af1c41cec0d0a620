package steps;

import cluster.CommandWords;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.VolumeSummary;

import command.CommandLines;
import command.Context;
import command.Context.Scope;
import command.UnusableKey;

import output.EtcdReport;
import output.Launcher;
import output.RecoverySection.WayStep;

import restore.PendingSet;

import sets.SetProof;
import sets.SnapshotSet;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Reports the steps that lead to a healthy cluster. */
public record RecoverySteps(
        Scope scope, CommandLines commands, EtcdReport report, InstantSource time) {
    public RecoverySteps(Context ops) {
        this(ops.scope(), ops.commands(), ops.report(), ops.console().time());
    }

    /**
     * Adds all steps to the report, and the first one as the next command.
     *
     * @param done the changes that this run has just made
     * @param known what this run has found out about the data in a snapshot set
     */
    public Recovery add(
            Facts facts,
            String cluster,
            List<PlannedChange> done,
            Function<SnapshotSet, SetProof> known) {
        // A failed read resets the option.
        boolean inspects =
                commands.invocation().given().containsKey("--inspect") || !facts.unread().isEmpty();
        List<String> store = commands.stateStore();
        Instant now = time.instant();
        PlanningState state =
                new PlanningState(
                        facts,
                        cluster,
                        scope.etcds(),
                        scope.generation(),
                        inspects,
                        known,
                        Map.of(),
                        now);
        Recovery recovery = RecoveryPlanner.plan(state, done, RecoveryPlanner.MAX_STEPS);
        if (done.isEmpty() && addKeyRepairs(state)) {
            return recovery.withoutSteps();
        }
        List<Step> steps = recovery.steps();
        Optional<PendingWait> wait = PendingWait.among(steps, state).filter(this::isWanted);
        int due = !steps.isEmpty() && steps.get(0) instanceof CommandStep.Save ? 2 : 1;
        List<WayStep> way = new ArrayList<>();
        if (wait.isPresent()) {
            way.addAll(describe(wait.get().before(), List.of(), cluster, store));
            way.add(describe(wait.get().pending()));
            suggestFirst(due, way);
        } else {
            way.addAll(describe(steps, recovery.inQuestion(), cluster, store));
            suggestFirst(due, way);
            recovery.aid().ifPresent(step -> report.next(line(step, cluster, store)));
            List<Step> followUp = recovery.followUp().stream().toList();
            way.addAll(describe(followUp, recovery.inQuestion(), cluster, store));
        }
        report.recovery().addSteps(way);
        if (!way.isEmpty()) {
            report.recovery().recheck(line(recovery.recheck(), cluster, store));
        }
        return recovery;
    }

    /**
     * Returns whether there are any. They replace all other steps, because a volume that a restore
     * detaches cannot be attached again without its key.
     */
    private boolean addKeyRepairs(PlanningState state) {
        Map<String, String> troubles = state.facts().troubles();
        List<UnusableKey> keys =
                state.judgement().judge(state.etcds()).stream()
                        .flatMap(etcd -> etcd.claimsOfMembers().stream())
                        .map(claim -> claim.volume().kmsKey())
                        .distinct()
                        .filter(troubles::containsKey)
                        .map(key -> new UnusableKey(key, troubles.get(key)))
                        .toList();
        List<WayStep> way = new ArrayList<>();
        for (UnusableKey key : keys) {
            Optional<String> repair = key.repair(commands.awsOptions());
            if (repair.isPresent()) {
                report.add(key.problem(state.cluster()));
                way.add(new WayStep(repair.get(), key.remedy(), Duration.ZERO));
            }
        }
        if (!way.isEmpty()) {
            suggestFirst(way.size(), way);
            report.recovery().addSteps(way);
            report.recovery().recheck(commands.verify(state.cluster()));
        }
        return !way.isEmpty();
    }

    private void suggestFirst(int count, List<WayStep> way) {
        way.stream().limit(count).forEach(step -> report.next(step.line()));
    }

    /** An operator who names another set has decided not to wait. */
    private boolean isWanted(PendingWait wait) {
        List<String> named = commands.invocation().given().getOrDefault("--set", List.of());
        return named.isEmpty() || named.contains(wait.pending().set().set());
    }

    private WayStep describe(PendingSet pending) {
        String ids = CommandWords.quoted(pending.snapshots());
        String line = "aws ec2 wait snapshot-completed --snapshot-ids " + ids;
        return new WayStep(line + commands.awsOptions(), pending.advice(), Duration.ZERO);
    }

    public List<WayStep> describe(
            List<Step> steps, List<VolumeSummary> inQuestion, String cluster, List<String> store) {
        List<WayStep> way = new ArrayList<>();
        for (Step step : steps) {
            Duration takes = Duration.ofSeconds(step.seconds());
            List<VolumeSummary> volumes = step instanceof QuestionStep ? inQuestion : List.of();
            String line = line(step, cluster, store);
            way.add(new WayStep(line, step.does(), takes, step.recoveryPoints(), volumes));
        }
        return way;
    }

    /** The command of a step, ready to paste. */
    public String line(Step step, String cluster, List<String> store) {
        if (step instanceof CommandStep command) {
            return commands.of(command.words(), store);
        }
        if (step instanceof NodeStep onNodes) {
            return commands.onNodes(cluster, onNodes.etcds(), onNodes.words());
        }
        Question question = ((QuestionStep) step).question();
        String heading = question.heading() + ": " + step.does();
        return Launcher.readLine(question.runbook(), heading, commands.invocation().env());
    }
}
