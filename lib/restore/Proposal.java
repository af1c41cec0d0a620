package restore;

import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import report.Problem;

import tags.ReportCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a command would do with the given facts, and why it would refuse.
 *
 * @param refusals empty if the command would proceed
 * @param words the command line that shows the plan, such as {@code restore-volume --cluster C
 *     --set S}
 * @param restore the restore that creates volumes; empty for other commands, and if nothing can be
 *     restored
 */
public record Proposal(
        Kind kind,
        Facts facts,
        String cluster,
        Plan plan,
        List<Problem> refusals,
        List<String> words,
        Optional<Restore> restore) {
    /** What the command is for. */
    public enum Kind {
        RESTORE,
        CREATE_EMPTY,
        ROLLBACK,
        FIX_TAGS,
        RETIRE
    }

    Proposal(
            Kind kind,
            Facts facts,
            String cluster,
            Plan plan,
            List<Problem> refusals,
            List<String> words) {
        this(kind, facts, cluster, plan, refusals, words, Optional.empty());
    }

    public Proposal withRefusals(List<Problem> others) {
        return new Proposal(kind, facts, cluster, plan, others, words, restore);
    }

    /** Refuses a change after which the nodes could start a quorum that lacks the newest writes. */
    Proposal withoutStaleVoters(QuorumJudgement before) {
        List<Problem> stale = StaleVoters.addedBy(this, before);
        return stale.isEmpty() ? this : withRefusals(stale);
    }

    /** A copy in which the refusals with this code have another hint. */
    public Proposal withHint(ReportCode code, String hint) {
        List<Problem> all = new ArrayList<>(refusals);
        all.replaceAll(old ->
                old.is(code) ? Problem.error(code, old.resource(), old.summary(), hint) : old);
        return withRefusals(all);
    }

    /** Whether the command is accepted and has something left to change. */
    public boolean wouldChange() {
        return refusals.isEmpty() && !plan.open(facts).isEmpty();
    }

    /** Whether it is refused with any of these codes. */
    public boolean isRefusedFor(ReportCode... codes) {
        return refusals.stream().anyMatch(refusal -> refusal.is(codes));
    }

    /**
     * The predicted facts after all changes. A new volume is unattached, and has a placeholder id
     * built from its member and restore name.
     *
     * @param createdAt the creation time of the new volumes
     */
    public Facts after(Instant createdAt) {
        return restore.map(created -> created.after(facts, createdAt))
                .orElseGet(() -> PlannedChange.applied(plan.changes(), facts));
    }
}
