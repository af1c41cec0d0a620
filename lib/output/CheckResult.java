package output;

import report.Outcome;
import report.Problem;
import report.Report;

import tags.ProblemCode;

import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The one result of a check. Its exit code, headline, metrics and alarms all follow from the
 * problems in its report: any error fails it, and so does any fact that it could not read.
 */
public final class CheckResult {
    /** Other commands go on without these facts, so they are reported as notes or warnings. */
    private static final ProblemCode[] UNREAD = {
        ProblemCode.UNTOLD,
        ProblemCode.STORE_UNREAD,
        ProblemCode.BACKUP_UNREAD,
        ProblemCode.DATA_UNREAD,
        ProblemCode.VOLUME_UNREADABLE,
        ProblemCode.NO_ETCD,
        ProblemCode.NO_SPACE
    };

    /** An unread fact can hide a lost quorum, so it outranks every lesser finding. */
    private static final List<Outcome> BEST_FIRST =
            List.of(
                    Outcome.HEALTHY,
                    Outcome.FRESH,
                    Outcome.DEGRADED,
                    Outcome.AT_RISK,
                    Outcome.UNKNOWN,
                    Outcome.AMBIGUOUS,
                    Outcome.LOST,
                    Outcome.STALE);

    private static final Comparator<Outcome> BY_GRAVITY = Comparator.comparing(BEST_FIRST::indexOf);

    /**
     * @param cluster empty if it concerns the whole region
     * @param outcome what the check would end with if this were its only problem
     */
    public record Failure(String cluster, Problem problem, Outcome outcome) {}

    private final Report report;

    private volatile List<Failure> failures = List.of();
    private volatile boolean isConcluded;

    CheckResult(Report report) {
        this.report = report;
    }

    /**
     * Returns the outcome, once all problems are in the report.
     *
     * @param atBest the outcome without any error
     * @param ofError the outcome that an error causes, unless it is an unread fact
     */
    public Outcome conclude(Outcome atBest, Function<Problem, Outcome> ofError) {
        report.raiseToErrors(CheckResult::isUnread);
        failures =
                report.problems().stream()
                        .filter(Problem::isError)
                        .map(error -> failure(error, ofError))
                        .sorted(Comparator.comparing(Failure::outcome, BY_GRAVITY.reversed()))
                        .toList();
        isConcluded = true;
        return Stream.concat(Stream.of(atBest), failures.stream().map(Failure::outcome))
                .max(BY_GRAVITY)
                .orElseThrow();
    }

    private Failure failure(Problem error, Function<Problem, Outcome> ofError) {
        Outcome outcome = isUnread(error) ? Outcome.UNKNOWN : ofError.apply(error);
        return new Failure(report.subjectOf(error).cluster(), error, outcome);
    }

    public static boolean isUnread(Problem problem) {
        return problem.is(UNREAD);
    }

    /** What the metrics and alarms count: every failure, and the precautions. */
    public static boolean isAlarming(Problem problem) {
        return problem.isError() || problem.isDanger();
    }

    /** False if the command is no check, or has ended early. */
    public boolean isConcluded() {
        return isConcluded;
    }

    /** The gravest first. */
    public List<Failure> failures() {
        return failures;
    }

    /** The codes of the failures, each with its cluster if several were checked. */
    List<String> reasons() {
        boolean areMany = report.clusters().size() > 1;
        return failures.stream()
                .map(each -> ((areMany ? each.cluster : "") + " " + each.problem.id()).strip())
                .distinct()
                .toList();
    }

    /** The codes of the failures that have caused this outcome. */
    String codesOf(Outcome outcome) {
        return failures.stream()
                .filter(failure -> failure.outcome == outcome)
                .map(failure -> failure.problem.id())
                .distinct()
                .collect(Collectors.joining(", "));
    }
}
