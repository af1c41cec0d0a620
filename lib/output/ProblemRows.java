package output;

import report.HintRows;
import report.Problem;
import report.Row;
import report.Rows;
import report.Tone;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Prints the findings that {@link ProblemSelection} has chosen, with their hints.
 *
 * @param isShort whether notes are printed without their hints
 */
record ProblemRows(EtcdReport report, boolean isVerbose, boolean isShort) {
    private static final Pattern UNDOES = Pattern.compile("--rollback|cancel_restore|delete-tags");

    /** A finding about more volumes than this names only their members. */
    private static final int MOST_IDS = 4;

    /** All findings, without the warning that precedes the next commands. */
    List<Rows> except(Predicate<Problem> isShownElsewhere) {
        List<Problem> problems = new ArrayList<>(selection().problems());
        problems.removeIf(isShownElsewhere);
        return block(selection().findings(problems), problems);
    }

    /** For a screen whose answer is no. */
    List<Rows> shortened() {
        return block(selection().mostUrgent(), selection().problems());
    }

    private ProblemSelection selection() {
        return new ProblemSelection(report, isVerbose, isShort);
    }

    private List<Rows> block(List<Finding> findings, List<Problem> problems) {
        List<Row> rows = new ArrayList<>();
        findings.forEach(finding -> rows.add(row(finding)));
        List<Problem> others = new ArrayList<>(problems);
        findings.stream().map(Finding::problems).forEach(others::removeAll);

        if (!others.isEmpty()) {
            List<String> codes = others.stream().map(Problem::code).distinct().toList();
            rows.add(Row.prose("More with --verbose: " + String.join(", ", codes)));
        }
        String title = findings.isEmpty() ? "" : "Details";
        return rows.isEmpty() ? List.of() : List.of(new Rows(title, rows));
    }

    private Row row(Finding finding) {
        Problem said = finding.common();
        String prefix = said.resource() + ": ";
        boolean isRepeated = said.summary().startsWith(prefix); // The head names it.
        String fault = said.summary().substring(isRepeated ? prefix.length() : 0);
        List<Row> below = new ArrayList<>(List.of(Row.prose(fault)));
        if (showsHint(said)) {
            HintRows.of(said.hint()).forEach(row -> below.add(disarmed(row, report.undo())));
        }
        String severity = said.severity().name().toLowerCase(Locale.ROOT);
        Row head = Row.of(Tone.of(said.severity()), severity).and(said.code());
        if (finding.isSingle()) {
            return head.and(said.resource()).with(below);
        }
        String ofCluster = report.clusters().size() > 1 ? " of " + said.resource() : "";
        return head.and(subjects(finding.problems()) + ofCluster).with(below);
    }

    private boolean showsHint(Problem problem) {
        if (isDecision(problem)) {
            return false;
        }
        if (problem.is(ProblemCode.STILL_ATTACHED) && !isVerbose) {
            return isFirstWithHint(problem)
                    && report.next().stream().noneMatch(problem.hint()::endsWith);
        }
        boolean isNote = problem.severity() == Problem.Severity.NOTE;
        return !isShort || !isNote || problem.is(ProblemCode.TERRAFORM);
    }

    private boolean isDecision(Problem problem) {
        return !HintRows.hasCommand(problem.hint())
                && report.next().contains(HintRows.decision(problem));
    }

    private boolean isFirstWithHint(Problem problem) {
        return report.problems().stream()
                .takeWhile(other -> !other.equals(problem))
                .noneMatch(other -> other.hint().equals(problem.hint()));
    }

    /** Each member once, with its volumes. */
    private String subjects(List<Problem> all) {
        Map<String, Set<String>> volumes = new LinkedHashMap<>();
        for (Problem problem : all) {
            String member = Finding.memberOf(problem);
            Set<String> ids = volumes.computeIfAbsent(member, any -> new LinkedHashSet<>());
            ids.addAll(List.of(problem.resource().split(", ")));
            ids.removeIf(id -> id.equals(member) || problem.summary().contains(id));
        }

        if (!isVerbose && volumes.values().stream().mapToInt(Set::size).sum() > MOST_IDS) {
            return String.join(", ", volumes.keySet());
        }
        List<String> subjects = new ArrayList<>();
        volumes.forEach(
                (member, ids) -> subjects.add((member + " " + String.join(" and ", ids)).strip()));
        return String.join(", ", subjects);
    }

    /** Comments out advice that would undo a change if it were pasted with its block. */
    private static Row disarmed(Row advice, List<String> undo) {
        String text = advice.text();
        if (!undo.contains(text) && !UNDOES.matcher(text).find()) {
            return advice;
        }
        // zsh does not treat a pasted # as a comment, and would run what follows a separator.
        boolean isOneCommand = advice.kind() == Row.Kind.COMMAND && !text.matches(".*[;|&].*");
        return isOneCommand ? Row.commentedOut(text) : Row.comment(text);
    }
}
