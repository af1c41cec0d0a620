package steps;

import cluster.VolumeSummary;

import java.util.List;
import java.util.Optional;

/**
 * The steps to a healthy cluster, and the advice that is printed with them.
 *
 * @param recheck the verify command to re-run after each step
 * @param aid a read-only command that helps to answer the question, if that is the only step
 * @param followUp the runbook to read once the steps of a restore are done. It is a {@link
 *     QuestionStep}, but nothing waits for an answer
 * @param inQuestion the volumes concerned if the next step is a question, otherwise empty
 */
public record Recovery(
        List<Step> steps,
        Step recheck,
        Optional<Step> aid,
        Optional<Step> followUp,
        List<VolumeSummary> inQuestion) {
    public Recovery {
        steps = List.copyOf(steps);
    }

    public Recovery withoutSteps() {
        return new Recovery(List.of(), recheck, Optional.empty(), Optional.empty(), List.of());
    }

    /** Whether recover would get further than to the same question. */
    public boolean suitsRecover() {
        return steps.stream()
                .filter(step -> !(step instanceof CommandStep.Save))
                .findFirst()
                .filter(step -> !(step instanceof QuestionStep) || step.asksForBackup())
                .isPresent();
    }
}
