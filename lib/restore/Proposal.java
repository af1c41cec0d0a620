package restore;

import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ReportCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What a command would do, decided on facts alone, and what speaks against it.
 *
 * @param facts what it was decided on
 * @param refusals empty when the command would do it
 * @param words the command with its options, such as {@code restore-volume --cluster C --set S}. It
 *     shows the plan
 * @param restore the restore that makes volumes; empty for other commands, and where nothing can be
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
        RETIRE,
        MANAGE_SNAPSHOTS
    }

    /** For a command that copies or deletes snapshots. */
    public Proposal(Facts facts, String cluster, Plan plan, List<Problem> refusals) {
        this(Kind.MANAGE_SNAPSHOTS, facts, cluster, plan, refusals, List.of(), Optional.empty());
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

    /** The same, with something more that speaks against it. */
    public Proposal refusing(List<Problem> more) {
        List<Problem> all = new ArrayList<>(refusals);
        all.addAll(more);
        return new Proposal(kind, facts, cluster, plan, all, words, restore);
    }

    /** Whether the command would change something. */
    public boolean helps() {
        return refusals.isEmpty() && !plan.open(facts).isEmpty();
    }

    /** Whether it is refused with any of these codes. */
    public boolean isRefusedFor(ReportCode... codes) {
        return refusals.stream().anyMatch(refusal -> refusal.is(codes));
    }

    /**
     * What EC2 would say once every change was made. A new volume is free, and is named after its
     * member and its restore, since nobody knows its id.
     *
     * @param madeAt when the new volumes were made
     */
    public Facts after(Instant madeAt) {
        return restore.map(made -> made.after(facts, madeAt))
                .orElseGet(() -> PlannedChange.applied(plan.changes(), facts));
    }
}
