package scripts.recovery.state;

import cluster.Problem;
import cluster.ProblemCode;

import java.util.List;

/**
 * The result of one check before a recovery.
 *
 * @param failures empty if the check passed
 * @param isRequired whether a failure prevents the recovery
 */
public record Check(String name, List<String> failures, String hint, boolean isRequired) {
    public boolean preventsRecovery() {
        return isRequired && !failures.isEmpty();
    }

    public List<Problem> problems() {
        Problem.Severity severity = isRequired ? Problem.Severity.ERROR : Problem.Severity.WARNING;
        String code = ProblemCode.CHECK_FAILED.word();
        return failures.stream().map(f -> new Problem(code, severity, name, f, hint)).toList();
    }
}
