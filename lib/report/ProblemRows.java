package report;

import cluster.Problem;
import cluster.ProblemCode;
import cluster.Reason;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What is wrong and what to do about it. What is wrong with several volumes is said once.
 *
 * @param isShort whether notes are said without what to do
 */
record ProblemRows(Report report, boolean isVerbose, boolean isShort) {
    /** How a sentence about a member begins. */
    private static final Pattern MEMBER = Pattern.compile("(\\S+/\\S+) of ([^ :]+): (.*)");

    private static final Pattern UNDOES = Pattern.compile("--rollback|cancel_restore|delete-tags");

    /** A finding about more volumes than this names only their members. */
    private static final int MOST_IDS = 4;

    /** Each of these needs its own remedy, or etcd-manager discards the data at its start. */
    private static final ProblemCode[] OF_EACH_STORE = {
        ProblemCode.MARKER_MISSING, ProblemCode.MARKER_EMPTY, ProblemCode.COMMAND_WAITING
    };

    /** These say which data a volume has. The recovery steps deal with them. */
    private static final Reason.Code[] OF_VOLUME_DATA = {
        Reason.Code.BEHIND_QUORUM,
        Reason.Code.BLANK_SUSPECT,
        Reason.Code.RECORD_MISMATCH,
        Reason.Code.UNTAGGED
    };

    /** These say where the latest data is, or how it can still be lost. */
    private static final ProblemCode[] OF_LATEST_DATA = {
        ProblemCode.START_ORDER,
        ProblemCode.IN_RECYCLE_BIN,
        ProblemCode.KEY_UNUSABLE,
        ProblemCode.ENCRYPTION_DIFFERS,
        ProblemCode.MADE_ANEW,
        ProblemCode.NEWEST_SET,
        ProblemCode.NEWEST_WAY_BACK
    };

    private static final List<Reason.Code> OF_WRONG_TAGS =
            List.of(
                    Reason.Code.TAG_MISSING,
                    Reason.Code.TAG_WRONG_VALUE,
                    Reason.Code.MEMBER_NOT_IN_LIST,
                    Reason.Code.ETCD_TAG_MALFORMED);

    /** The order of findings on a shortened screen. Only the last kind may be omitted. */
    private enum Urgency {
        REFUSAL,
        DATA,
        FIRST_ERROR,
        OTHER
    }

    /** The line of {@code next} for a refusal that no command resolves. */
    static String decision(Problem refusal) {
        String advice = refusal.hint().isEmpty() ? refusal.summary() : refusal.hint();
        if (hasCommand(advice)) {
            advice = "decide whether to run the command in its hint";
        }
        return "# " + RowText.comment(refusal.code() + ": " + advice);
    }

    private static boolean hasCommand(String hint) {
        return Advice.rows(hint).stream().anyMatch(row -> row.kind() == Row.Kind.COMMAND);
    }

    /** All findings, without the warning that precedes the next commands. */
    List<Rows> except(Predicate<Problem> isShownElsewhere) {
        List<Problem> problems = new ArrayList<>(problems());
        problems.removeIf(isShownElsewhere);
        return block(findings(problems), any -> false, problems);
    }

    /** The essential findings, and one finding each for this many other codes. */
    List<Rows> shortened(int otherCodes) {
        return block(mostUrgent(otherCodes), any -> false, problems());
    }

    /** Only the essential findings. Those about the data of volumes lack their remedy. */
    List<Rows> shortest() {
        return block(mostUrgent(0), this::isOfVolumeData, problems());
    }

    private List<List<Problem>> mostUrgent(int otherCodes) {
        List<List<Problem>> findings = new ArrayList<>(findings(problems()));
        Comparator<List<Problem>> byUrgency = Comparator.comparing(this::urgency);
        findings.sort(byUrgency.thenComparing(finding -> finding.get(0).severity()));
        Set<String> codes = new HashSet<>();
        List<List<Problem>> shown = new ArrayList<>();
        int room = otherCodes;
        for (List<Problem> finding : findings) {
            Problem first = finding.get(0);
            boolean isNew = codes.add(first.code()) || first.is(OF_EACH_STORE);
            if (isNew && urgency(finding) != Urgency.OTHER) {
                shown.add(finding);
            } else if (isNew && room > 0) {
                shown.add(finding);
                room--;
            }
        }
        return shown;
    }

    private Urgency urgency(List<Problem> finding) {
        Problem first = finding.get(0);
        // The first error of a check is often only a missing tag.
        boolean isCause = report.cause().filter(finding::contains).isPresent();
        if (isCause && report.outcome() == Outcome.REFUSED) {
            return Urgency.REFUSAL;
        }
        if (first.is(OF_EACH_STORE) || first.is(OF_VOLUME_DATA) || first.is(OF_LATEST_DATA)) {
            return Urgency.DATA;
        }
        return isCause ? Urgency.FIRST_ERROR : Urgency.OTHER;
    }

    private List<Rows> block(
            List<List<Problem>> findings,
            Predicate<List<Problem>> isBrief,
            List<Problem> problems) {
        List<Row> rows = new ArrayList<>();
        findings.forEach(finding -> rows.add(row(finding, isBrief.test(finding))));
        List<Problem> others = new ArrayList<>(problems);
        findings.stream().filter(isBrief.negate()).forEach(others::removeAll);
        if (!others.isEmpty()) {
            List<String> codes = others.stream().map(Problem::code).distinct().toList();
            rows.add(Row.prose("More with --verbose: " + String.join(", ", codes)));
        }
        String title = findings.isEmpty() ? "" : "Details";
        return rows.isEmpty() ? List.of() : List.of(new Rows(title, rows));
    }

    private List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(report.problems());
        report.danger().ifPresent(problems::remove);
        problems.removeIf(p -> p.is(ProblemCode.SET_KEPT)); // The retention table shows these.
        problems.removeIf(problem -> !isVerbose && isSaidElsewhere(problem));
        return problems;
    }

    private boolean isSaidElsewhere(Problem problem) {
        if (problem.is(Reason.Code.DUPLICATE_NAME)) {
            return report.problems().stream()
                    .filter(other -> other.is(Reason.Code.DUPLICATE_MEMBER))
                    .anyMatch(other -> other.resource().contains(problem.resource()));
        }
        if (problem.is(ProblemCode.OVERRIDDEN) && !problem.resource().isEmpty()) {
            // The row "Data loss" names each member whose volume is discarded.
            return isShort && !report.recovery().points().isEmpty();
        }
        if (isOfWrongTag(problem) && report.command().equals("fix-tags")) {
            return report.outcome() != Outcome.REFUSED && isRepaired(problem.resource());
        }
        // The member's own line says that it has no volume.
        return problem.is(Reason.Code.NO_VOLUME);
    }

    private static boolean isOfWrongTag(Problem problem) {
        return OF_WRONG_TAGS.stream().anyMatch(code -> code.name().equals(problem.id()));
    }

    /** Whether the changes show the volume's tags, or a warning says that they come later. */
    private boolean isRepaired(String volume) {
        return report.changes().all().stream().anyMatch(change -> change.resource().equals(volume))
                || report.problems().stream()
                        .filter(other -> other.is(ProblemCode.START_ORDER))
                        .anyMatch(other -> other.resource().equals(volume));
    }

    /** Whether it is only named: it is said each time, or of changes that were refused. */
    private boolean isMinor(Problem problem) {
        if (problem.is(ProblemCode.OVERRIDDEN)) {
            return report.outcome() == Outcome.REFUSED;
        }
        boolean isGeneral = areMany() || isShort && problem.resource().isEmpty();
        return isGeneral && problem.severity() == Problem.Severity.NOTE;
    }

    private boolean areMany() {
        return report.clusters().size() > 1;
    }

    /** The problems that differ only in the member, in the order of their first ones. */
    private List<List<Problem>> findings(List<Problem> problems) {
        Map<Problem, List<Problem>> alike = new LinkedHashMap<>();
        for (Problem problem : problems) {
            if (isVerbose || !isMinor(problem)) {
                alike.computeIfAbsent(common(problem), p -> new ArrayList<>()).add(problem);
            }
        }
        return List.copyOf(alike.values());
    }

    /** The problem without the member that it is about. */
    private static Problem common(Problem problem) {
        Matcher ofMember = MEMBER.matcher(problem.summary());
        if (!ofMember.matches()) {
            return problem;
        }
        String cluster = ofMember.group(2);
        String fault = ofMember.group(3);
        return new Problem(problem.code(), problem.severity(), cluster, fault, problem.hint());
    }

    private boolean isOfVolumeData(List<Problem> finding) {
        return urgency(finding) == Urgency.DATA && finding.get(0).is(OF_VOLUME_DATA);
    }

    private Row row(List<Problem> all, boolean isBrief) {
        boolean isAlone = all.size() == 1;
        Problem said = isAlone ? all.get(0) : common(all.get(0));
        String prefix = said.resource() + ": ";
        boolean isRepeated = said.summary().startsWith(prefix); // The head names it.
        String fault = said.summary().substring(isRepeated ? prefix.length() : 0);
        List<Row> below = new ArrayList<>(List.of(Row.prose(fault)));
        if (!isBrief && showsHint(said)) {
            Advice.rows(said.hint()).forEach(row -> below.add(disarmed(row, report.undo())));
        }
        String severity = said.severity().name().toLowerCase(Locale.ROOT);
        Row head = Row.of(Tone.of(said.severity()), severity).and(said.code());
        if (isAlone) {
            return head.and(said.resource()).with(below);
        }
        String ofCluster = areMany() ? " of " + said.resource() : "";
        return head.and(subjects(all, isBrief) + ofCluster).with(below);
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
        return !hasCommand(problem.hint()) && report.next().contains(decision(problem));
    }

    private boolean isFirstWithHint(Problem problem) {
        return report.problems().stream()
                .takeWhile(other -> !other.equals(problem))
                .noneMatch(other -> other.hint().equals(problem.hint()));
    }

    /** Each member once, with its volumes. */
    private String subjects(List<Problem> all, boolean isBrief) {
        Map<String, Set<String>> volumes = new LinkedHashMap<>();
        for (Problem problem : all) {
            Matcher ofMember = MEMBER.matcher(problem.summary());
            String member = ofMember.matches() ? ofMember.group(1) : "";
            Set<String> ids = volumes.computeIfAbsent(member, any -> new LinkedHashSet<>());
            ids.addAll(List.of(problem.resource().split(", ")));
            ids.removeIf(id -> id.equals(member) || problem.summary().contains(id));
        }
        int mostIds = isBrief && !volumes.containsKey("") ? 0 : MOST_IDS;
        if (!isVerbose && volumes.values().stream().mapToInt(Set::size).sum() > mostIds) {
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

    /**
     * What to do about a problem, taken apart into sentences and whole command lines. A command
     * stands behind a colon or alone. One with a word to fill in, such as {@code NODE}, cannot be
     * pasted and stays in its sentence.
     */
    private static final class Advice {
        private static final String PROGRAM =
                "(?:[A-Z_]+=\\S+ )*"
                        + "(?:\\. \\S*commands\\.sh|sh \\S*commands\\.sh|aws|kops|kubectl|etcd-manager-ctl"
                        + "|terraform|(?:\\S*/)?jbang)(?=[ ;]|$)";

        /** Commands of the nodes follow the file that has them, behind a semicolon. */
        private static final Pattern COMMAND =
                Pattern.compile(
                        "(?:^|(?<=: ))"
                                + PROGRAM
                                + ".*?(?=$|\\. [A-Z]|; (?!\\w+_\\w+|[A-Z]+=)|\\.$)");

        private static final Pattern SENTENCE =
                Pattern.compile(", | (?:and|or|must|then|shows?|says?) | [A-Z]{2,}(?: |;|$)");

        private Advice() {}

        static List<Row> rows(String hint) {
            List<Row> rows = new ArrayList<>();
            Matcher command = COMMAND.matcher(hint);
            int from = 0;
            while (command.find()) {
                if (!SENTENCE.matcher(command.group()).find()) {
                    prose(hint.substring(from, command.start()), rows);
                    rows.add(Row.command(command.group()));
                    from = command.end();
                }
            }
            prose(hint.substring(from), rows);
            return rows;
        }

        private static void prose(String text, List<Row> rows) {
            String sentence = text.replaceFirst("^[.;] ?", "").strip();
            if (!sentence.isEmpty()) {
                rows.add(Row.prose(sentence));
            }
        }
    }
}
