package scripts.recovery.state;

import report.Problem;

import tags.ProblemCode;

import java.util.List;

/**
 * The result of one check before a recovery.
 *
 * @param failures empty if the check passed
 * @param isRequired whether a failure prevents the recovery
 */
public record Check(String name, List<String> failures, Remedy remedy, boolean isRequired) {
    /** A sentence, a section of a runbook, or both. What is absent is empty. */
    public record Remedy(String sentence, String runbook, String heading) {
        public static Remedy see(String runbook, String heading) {
            return new Remedy("", runbook, heading);
        }

        public static Remedy troubleshooting(String heading) {
            return see("restore-troubleshooting.md", heading);
        }

        public static Remedy of(String sentence) {
            return new Remedy(sentence, "", "");
        }

        String hint() {
            return runbook.isEmpty()
                    ? sentence
                    : (sentence + " See runbooks/" + runbook + ", " + heading).strip();
        }
    }

    public boolean preventsRecovery() {
        return isRequired && !failures.isEmpty();
    }

    public List<Problem> problems() {
        Problem.Severity severity = isRequired ? Problem.Severity.ERROR : Problem.Severity.WARNING;
        String code = ProblemCode.CHECK_FAILED.word();
        return failures.stream()
                .map(f -> new Problem(code, severity, name, f, remedy.hint()))
                .toList();
    }
}
