package steps;

import account.VolumeSpec;

import cluster.Clusters;
import cluster.CommandWords;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.VolumeSummary;

import command.CommandLines;
import command.Context;
import command.UnusableKey;

import output.Launcher;
import output.RecoverySection.WayStep;

import restore.PendingSet;
import restore.Proposals;

import sets.SetProof;
import sets.SnapshotSet;

import tags.Generation;

import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Adds the next step towards a healthy cluster to the report. */
public record StepReport(Context ops, String cluster) {

    /**
     * @param done the changes that this run has just made
     * @param proofs reads the data in a snapshot set, if this run reads snapshots
     * @return whether recover would get further than to the same decision
     */
    public boolean add(
            Facts facts, List<PlannedChange> done, Function<SnapshotSet, SetProof> proofs) {
        Optional<Generation> generation = ops.scope().generation();
        Facts now = facts.withReadAt(ops.now());
        QuorumJudgement judgement = new QuorumJudgement(new Clusters(now), cluster, generation);
        if (done.isEmpty() && addKeyRepairs(judgement)) {
            return false;
        }
        List<Step> steps = RestartAfterRetag.steps(done, judgement.ledger(), ops.now());
        if (steps.isEmpty()) {
            Proposals.Options options =
                    new Proposals.Options(generation, VolumeSpec.Wish.NONE, Set.of(), proofs);
            // A failed read resets the option.
            boolean isInspected = ops.invocation().has("--inspect") || !facts.unread().isEmpty();
            NextStep next = new NextStep(judgement, ops.scope().etcds(), options, isInspected);
            steps = next.find().filter(this::isWanted).stream().toList();
        }
        steps.forEach(step -> add(describe(step, judgement)));
        return steps.stream().anyMatch(step -> !isDecision(step));
    }

    /** They come first, because a detached volume cannot be attached again without its key. */
    private boolean addKeyRepairs(QuorumJudgement judgement) {
        Map<String, String> troubles = judgement.ledger().facts().troubles();
        List<UnusableKey> keys =
                judgement.judge(ops.scope().etcds()).stream()
                        .flatMap(etcd -> etcd.claimsOfMembers().stream())
                        .map(claim -> claim.volume().kmsKey())
                        .distinct()
                        .filter(troubles::containsKey)
                        .map(key -> new UnusableKey(key, troubles.get(key)))
                        .toList();
        boolean isAny = false;
        for (UnusableKey key : keys) {
            Optional<String> repair = key.repair(ops.commands().awsOptions());
            if (repair.isPresent()) {
                ops.report().add(key.problem(cluster));
                add(new WayStep(repair.get(), key.remedy(), Duration.ZERO));
                isAny = true;
            }
        }
        return isAny;
    }

    /** An operator who names another set has decided not to wait. */
    private boolean isWanted(Step step) {
        List<String> named = ops.invocation().given().getOrDefault("--set", List.of());
        return !(step instanceof Step.Wait(PendingSet pending))
                || named.isEmpty()
                || named.contains(pending.set().set());
    }

    private static boolean isDecision(Step step) {
        return step instanceof Step.Read read
                && EnumSet.of(Section.Kind.ABOUT_DATA, Section.Kind.DECISION)
                        .contains(read.section().kind());
    }

    private void add(WayStep step) {
        ops.report().next(step.line());
        ops.report().recovery().addStep(step);
    }

    private WayStep describe(Step step, QuorumJudgement judgement) {
        if (!(step instanceof Step.Read read)) {
            return new WayStep(
                    line(step),
                    step.does(),
                    Duration.ofSeconds(step instanceof Step.OnNodes ? 60 : 10));
        }
        List<VolumeSummary> volumes =
                judgement.judge(ops.scope().etcds()).stream()
                        .filter(etcd -> read.section().kind() != Section.Kind.PROCEDURE)
                        .filter(etcd -> !etcd.isAtHome(judgement.ledger().facts()))
                        .flatMap(etcd -> VolumeSummary.of(etcd, judgement.ledger()).stream())
                        .toList();
        return new WayStep(line(step), step.does(), Duration.ZERO, read.points(), volumes);
    }

    /** The step, ready to paste. */
    public String line(Step step) {
        CommandLines commands = ops.commands();
        return switch (step) {
            case Step.Command command -> commands.withStore(command.words());
            case Step.OnNodes call ->
                    commands.onNodes(cluster, List.copyOf(call.etcds()), call.words());
            case Step.Wait(PendingSet pending) ->
                    "aws ec2 wait snapshot-completed --snapshot-ids "
                            + CommandWords.quoted(pending.snapshots())
                            + commands.awsOptions();
            case Step.Read(Section section, String does, _) ->
                    Launcher.readLine(
                            section.runbook(),
                            section.heading() + ": " + does,
                            ops.invocation().env());
        };
    }
}
