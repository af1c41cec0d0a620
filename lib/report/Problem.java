package report;

import java.util.Arrays;

import tags.ProblemCode;
import tags.ReportCode;

/**
 * Something that is wrong or that must be known. A refusal is a problem of severity ERROR.
 *
 * @param code     the word of a {@link ReportCode}, with a tag key after a colon where there is a key, or AWS's own code
 * @param resource the volume, snapshot, instance or member that the problem is about; empty for none
 * @param hint     what to do; empty when nothing is to be done
 */
public record Problem(String code, Severity severity, String resource, String summary, String hint) {
    /** An error keeps something from counting or from being done. A warning does not. A note only informs. */
    public enum Severity { ERROR, WARNING, NOTE }

    /**
     * The warnings that must reach somebody who reads only what fails: a recovery would lose more, or would not work. Those about
     * one run, such as an overridden check, are not among them, and volumes that are at risk change the exit code anyway.
     */
    private static final ProblemCode[] DANGERS = {
        ProblemCode.MARKER_MISSING, ProblemCode.MARKER_EMPTY, ProblemCode.MARKER_EXPIRES, ProblemCode.COMMAND_WAITING,
        ProblemCode.BACKUPS, ProblemCode.STALE_BACKUP, ProblemCode.NO_BACKUP, ProblemCode.BACKUP_DAMAGED, ProblemCode.BACKUP_UNREAD,
        ProblemCode.BACKUP_IN_ARCHIVE, ProblemCode.BACKUPS_ARCHIVED, ProblemCode.STORE_UNREAD, ProblemCode.CLUSTER_RESET,
        ProblemCode.NEWEST_SET, ProblemCode.EVENTS_UNSEEN, ProblemCode.ALARM_ACTIVE, ProblemCode.MEMBER_UNKNOWN,
        ProblemCode.QUOTA_NEAR, ProblemCode.DISK_NEAR_FULL, ProblemCode.CERTIFICATE_EXPIRING, ProblemCode.SNAPSHOT_FAILED};

    /** Whether it endangers a recovery. --quiet, -o line, the metrics and the schedule go by this. */
    public boolean isDanger() {
        return severity != Severity.NOTE && is(DANGERS);
    }

    public boolean isError() {
        return severity == Severity.ERROR;
    }

    public Problem asError() {
        return withSeverity(Severity.ERROR);
    }

    public Problem withSeverity(Severity other) {
        return new Problem(code, other, resource, summary, hint);
    }

    public Problem withHint(String other) {
        return new Problem(code, severity, resource, summary, other);
    }

    public static Problem error(ReportCode code, String resource, String summary) {
        return error(code, resource, summary, code.remedy());
    }

    public static Problem error(ReportCode code, String resource, String summary, String hint) {
        return new Problem(code.word(), Severity.ERROR, resource, summary, hint);
    }

    public static Problem warning(ReportCode code, String resource, String summary) {
        return new Problem(code.word(), Severity.WARNING, resource, summary, code.remedy());
    }

    public static Problem warning(ReportCode code, String resource, String summary, String hint) {
        return new Problem(code.word(), Severity.WARNING, resource, summary, hint);
    }

    public static Problem note(ReportCode code, String resource, String summary, String hint) {
        return new Problem(code.word(), Severity.NOTE, resource, summary, hint);
    }

    /** A note about no resource, in the words of its code. */
    public static Problem note(ReportCode code, String hint) {
        return new Problem(code.word(), Severity.NOTE, "", code.sentence(), hint);
    }

    /** The code in capitals and without a tag key. Empty for AWS's own codes, which keep AWS's spelling. */
    public String id() {
        return code.matches("[A-Z]+(_[A-Z]+)*(:.*)?") ? code.split(":", 2)[0] : "";
    }

    /** Whether it has any of these codes. */
    public boolean is(ReportCode... codes) {
        return Arrays.stream(codes).map(ReportCode::word).anyMatch(code::equals);
    }
}
