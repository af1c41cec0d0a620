package steps;

/**
 * A decision that is left to the operator, with the runbook section that helps to make it.
 *
 * @param does what must be decided
 */
public record QuestionStep(Question question, String does) implements Step {
    @Override
    public int seconds() {
        return 0;
    }
}
