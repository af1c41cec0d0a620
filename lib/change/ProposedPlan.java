package change;

import cluster.Facts;
import cluster.Plan;
import cluster.PlannedChange;

import report.Problem;

import java.time.Instant;
import java.util.List;
import java.util.function.Function;

/**
 * What a command would change with the given facts, and why it would refuse.
 *
 * @param refusals empty if the command would proceed
 * @param wordsToName the options that the command which applies the plan needs besides the typed
 *     ones
 * @param after predicts the facts after all changes, if they are made at a given time
 */
public record ProposedPlan(
        Facts facts,
        String cluster,
        Plan plan,
        List<Problem> refusals,
        List<String> wordsToName,
        Function<Instant, Facts> after) {
    /** For a plan that creates no volume. */
    public ProposedPlan(
            Facts facts,
            String cluster,
            Plan plan,
            List<Problem> refusals,
            List<String> wordsToName) {
        this(
                facts,
                cluster,
                plan,
                refusals,
                wordsToName,
                at -> PlannedChange.applied(plan.changes(), facts));
    }
}
