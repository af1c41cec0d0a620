package repair;

import aws.AwsFailure;

import change.ChangeMaker;
import change.Lookout;
import change.PlannedCommand;
import change.ProposedPlan;

import cluster.Facts;
import cluster.PlannedChange;
import cluster.ProblemCode;

import guide.RecoverySteps;

import html.JudgementPage;

import report.Outcome;

import restore.Proposal;
import restore.Restore;

import sets.SetProof;
import sets.SnapshotSet;

import steps.StopFirst;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** A command that changes etcd volumes, and then reports the recovery steps that are left. */
public abstract class VolumeCommand extends PlannedCommand {
    /**
     * Whether this command line is a step to a healthy cluster, so that its report names the next.
     */
    protected boolean isRecoveryStep() {
        return true;
    }

    /** What this run has found out about the data in a snapshot set. */
    protected SetProof known(SnapshotSet set) {
        return SetProof.UNREAD;
    }

    /** Refuses, shows or carries out a proposal of {@code restore}, like any other plan. */
    protected final Outcome carryOut(
            Proposal proposal,
            Function<Facts, Proposal> planner,
            Lookout lookout,
            ChangeMaker maker,
            Consumer<Ended> afterwards) {
        Optional<StopFirst> stop = StopFirst.of(proposal, planner);
        // The runbooks read this before they stop etcd.
        stop.ifPresent(first -> report().count("ready_after_stop", first.helps() ? 1 : 0));
        return carryOut(
                planOf(stop.map(first -> withAdvice(proposal, first)).orElse(proposal)),
                planner.andThen(VolumeCommand::planOf),
                lookout,
                maker,
                afterwards.andThen(ended -> stop.ifPresent(this::suggest)));
    }

    /** The check of one volume cannot know which nodes must stop, or whether that is enough. */
    private Proposal withAdvice(Proposal refused, StopFirst stop) {
        String hint =
                stop.helps()
                        ? "stop etcd, but leave the nodes running: " + command(stop)
                        : "do not stop etcd, because " + stop.obstacle();
        return refused.withHint(ProblemCode.STILL_ATTACHED, hint);
    }

    private void suggest(StopFirst stop) {
        if (stop.helps() && report().next().isEmpty()) {
            report().next(command(stop));
            report().next(commands().same(List.of()));
        }
    }

    private String command(StopFirst first) {
        return commands().onNodes(namedCluster(), first.stop().etcds(), first.stop().words());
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

    @Override
    protected final void guide(String cluster, Facts facts, List<PlannedChange> done) {
        if (!isRecoveryStep()) {
            return;
        }
        try {
            // Nodes may have come or gone while the changes were made.
            Facts now = done.isEmpty() ? facts : session().queries().withNodes(facts);
            new RecoverySteps(scope(), commands(), report(), console().time())
                    .add(now, cluster, done, this::known);
        } catch (AwsFailure unseen) {
            report().next(commands().verify(cluster));
        }
    }

    @Override
    protected final String page() {
        return JudgementPage.of(report()).html();
    }
}
