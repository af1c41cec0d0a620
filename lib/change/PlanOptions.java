package change;

import java.util.List;
import java.util.Optional;

import command.TextForm;
import picocli.CommandLine.Option;
import cluster.Plan;
import tags.ProblemCode;
import report.Foreseen;
import report.Outcome;

/** The options of commands that show a plan first and change something only with --yes. */
public final class PlanOptions {
    @Option(names = "--yes", description = "apply the changes in AWS; without --yes they are only planned")
    private boolean yes;

    @Option(names = "--plan", paramLabel = "ID", converter = PlanId.class,
            description = "with --yes: apply only if the current plan has this ID, otherwise exit 20")
    private String plan;

    /** Whether the changes are to be made. */
    public boolean isYes() {
        return yes;
    }

    /** Whether a plan was named. */
    public boolean isNamed() {
        return plan != null;
    }

    public Optional<String> named() {
        return Optional.ofNullable(plan);
    }

    /** Whether the operator agreed to another plan than this one. */
    public boolean differs(Plan now) {
        return plan != null && (now.isEmpty() || !plan.equals(now.id()));
    }

    /**
     * Compares the plan that was agreed to with the plan of now.
     *
     * @param showAgain a whole command line that shows the plan of now
     * @throws Foreseen a refusal, when they differ
     */
    public void check(Plan now, String showAgain) {
        if (differs(now)) {
            String id = now.isEmpty() ? "there is nothing to do" : "the current plan is " + now.id();
            throw new Foreseen(Outcome.REFUSED, ProblemCode.PLAN_DIFFERS,
                    "plan " + plan + " does not match: " + id + ". Nothing was changed", showAgain);
        }
    }

    /** The words with which a command line carries the plan out. */
    public static List<String> agreeingTo(Plan plan) {
        return List.of("--yes", "--plan", plan.id());
    }

    static final class PlanId extends TextForm {
        PlanId() {
            super("[0-9a-f]{12}", "is not a plan ID such as 3f9a1c2b77aa");
        }
    }
}
