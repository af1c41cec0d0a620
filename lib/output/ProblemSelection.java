package output;

import report.Outcome;
import report.Problem;

import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses the problems that a screen shows, and their order if it is too short for all. */
record ProblemSelection(EtcdReport report, boolean isVerbose, boolean isShort) {
    private static final int FEW = 3;

    /** Each of these needs its own remedy, or etcd-manager discards the data at its start. */
    private static final ProblemCode[] OF_EACH_STORE = {
        ProblemCode.MARKER_MISSING, ProblemCode.MARKER_EMPTY, ProblemCode.COMMAND_WAITING
    };

    /** As notes, the plan has shown these. start_quorum checks the backup store itself. */
    private static final ReportCode[] OF_PLAN = {ProblemCode.BACKUP_STORE, Reason.Code.RETIRED};

    /** These say which data a volume has. The next step deals with them. */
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

    List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(report.problems());
        report.danger().ifPresent(problems::remove);
        problems.removeIf(p -> p.is(ProblemCode.SET_KEPT)); // The retention table shows these.
        problems.removeIf(problem -> !isVerbose && isSaidElsewhere(problem));
        problems.removeIf(problem -> !isVerbose && isRoutine(problem));
        return problems;
    }

    /** A step that restores names its recovery point, and says if an S3 backup is newer. */
    private boolean isRoutine(Problem problem) {
        if (problem.is(ProblemCode.NEWEST_WAY_BACK)) {
            return report.recovery().steps().stream().anyMatch(step -> !step.recovery().isEmpty());
        }
        return problem.is(ProblemCode.BACKUPS) && problem.severity() == Problem.Severity.NOTE;
    }

    private boolean isSaidElsewhere(Problem problem) {
        if (problem.is(Reason.Code.DUPLICATE_NAME) && !isRefusal(problem)) {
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

    private boolean isRefusal(Problem problem) {
        return report.outcome() == Outcome.REFUSED && report.cause().equals(Optional.of(problem));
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
        if (problem.severity() != Problem.Severity.NOTE) {
            return false;
        }
        if (report.clusters().size() > 1) {
            return true;
        }
        boolean isOfPlan = report.outcome() == Outcome.DONE && problem.is(OF_PLAN);
        return isShort && (isOfPlan || problem.resource().isEmpty());
    }

    /** Groups these problems, without the minor ones. */
    List<Finding> findings(List<Problem> problems) {
        return Finding.group(
                problems.stream().filter(each -> isVerbose || !isMinor(each)).toList());
    }

    /** All findings if they are few. Otherwise one for each code that is essential. */
    List<Finding> mostUrgent() {
        List<Finding> findings = new ArrayList<>(findings(problems()));
        if (findings.size() <= FEW) {
            return findings;
        }
        findings.sort(Comparator.comparing(this::urgency));
        Set<String> codes = new HashSet<>();
        findings.removeIf(it -> urgency(it) == Urgency.OTHER);
        findings.removeIf(it -> !codes.add(it.first().code()) && !it.first().is(OF_EACH_STORE));
        return findings;
    }

    private Urgency urgency(Finding finding) {
        Problem first = finding.first();
        // The first error of a check is often only a missing tag.
        boolean isCause = report.cause().filter(finding.problems()::contains).isPresent();
        if (isCause && report.outcome() == Outcome.REFUSED) {
            return Urgency.REFUSAL;
        }
        if (first.is(OF_EACH_STORE) || first.is(OF_VOLUME_DATA) || first.is(OF_LATEST_DATA)) {
            return Urgency.DATA;
        }
        return isCause ? Urgency.FIRST_ERROR : Urgency.OTHER;
    }
}
