package scripts.schedule;

import static tags.ProblemCode.BACKUPS_ARCHIVED;
import static tags.ProblemCode.CLUSTER_RESET;
import static tags.ProblemCode.COMMAND_WAITING;
import static tags.ProblemCode.MARKER_EMPTY;
import static tags.ProblemCode.MARKER_EXPIRES;
import static tags.ProblemCode.MARKER_MISSING;
import static tags.ProblemCode.SNAPSHOT_FAILED;
import static tags.ProblemCode.STORE_UNREAD;

import cluster.Verdict;

import output.CheckResult;

import report.Problem;

import tags.ProblemCode;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A kind of danger with its own metric and alarm. CloudWatch sends an email only when an alarm
 * changes its state, so a lasting danger would hide a new one that shares its alarm.
 *
 * @param name of the metric
 * @param meaning the first sentence of the email
 * @param isIn whether a report of the check shows it
 */
record DangerKind(String name, Check check, String meaning, Predicate<JsonNode> isIn) {
    /** The hourly check that finds a danger. */
    enum Check {
        SETS("verify-snapshots"),
        STORE("verify-snapshots"),
        VOLUMES("verify-quorum-volumes");

        private final String command;

        Check(String command) {
            this.command = command;
        }

        String command() {
            return command;
        }

        /** Whether it has read all that it needs, so that no danger in the report means none. */
        boolean isCompleteIn(JsonNode report) {
            String results =
                    switch (this) {
                        case SETS -> "freshness";
                        case STORE -> "s3_backups";
                        case VOLUMES -> "etcd_clusters";
                    };
            boolean hasEndedEarly = report.path("summary").isEmpty();
            return !hasEndedEarly
                    && !report.path(results).isEmpty()
                    && dangers(report).noneMatch(CheckResult::isUnread);
        }
    }

    /** A lasting danger to events must not hide one to main. */
    private enum Etcds {
        MAIN("Main", "main"),
        OTHERS("Other", "an etcd cluster other than main");

        private final String prefix;
        private final String words;

        Etcds(String prefix, String words) {
            this.prefix = prefix;
            this.words = words;
        }

        boolean includes(String etcd) {
            return etcd.equals("main") == (this == MAIN);
        }

        Predicate<JsonNode> anyIn(String list, Predicate<JsonNode> test) {
            return report ->
                    report.path(list)
                            .valueStream()
                            .filter(entry -> includes(entry.path("etcd").asString()))
                            .anyMatch(test);
        }
    }

    static List<DangerKind> all() {
        List<DangerKind> kinds = new ArrayList<>();
        kinds.add(of("Reset", Check.SETS, "The cluster may have been emptied", CLUSTER_RESET));
        kinds.add(of("SnapshotsFail", Check.SETS, "Snapshots have failed", SNAPSHOT_FAILED));
        kinds.add(of("StoreUnread", Check.STORE, "The state store is unreadable", STORE_UNREAD));
        kinds.add(of("BackupsArchived", Check.STORE, "S3 archives backups", BACKUPS_ARCHIVED));
        String expiry = "S3 will delete etcd-cluster-created";
        kinds.add(of("MarkerExpires", Check.STORE, expiry, MARKER_EXPIRES));
        kinds.add(of("MarkerExpiresSoon", Check.STORE, expiry + " soon", DangerKind::expiresSoon));
        for (Etcds etcds : Etcds.values()) {
            kinds.add(control(etcds, "Marker", "may be emptied", MARKER_MISSING, MARKER_EMPTY));
            kinds.add(control(etcds, "Restore", "may be overwritten", COMMAND_WAITING));
            kinds.add(stale(etcds, "SetsStale", Check.SETS, "snapshot set", "freshness"));
            kinds.add(stale(etcds, "BackupsStale", Check.STORE, "S3 backup", "s3_backups"));
            kinds.add(status(etcds, "Degraded", "degraded", Verdict.DEGRADED));
            kinds.add(status(etcds, "AtRisk", "at risk", Verdict.AT_RISK, Verdict.AMBIGUOUS));
            kinds.add(status(etcds, "Lost", "lost", Verdict.LOST));
        }
        return kinds;
    }

    /** The problems of a report that fail the check or endanger a recovery. */
    static Stream<Problem> dangers(JsonNode report) {
        return report.path("problems")
                .valueStream()
                .map(DangerKind::problem)
                .filter(CheckResult::isAlarming);
    }

    private static Problem problem(JsonNode json) {
        Problem.Severity severity =
                Problem.Severity.valueOf(json.path("severity").asString().toUpperCase(Locale.ROOT));
        String resource = json.path("resource").asString();
        return new Problem(json.path("code").asString(), severity, resource, "", "");
    }

    /** MARKER_EXPIRES becomes an error 30 days before the expiry. */
    private static boolean expiresSoon(Problem problem) {
        return problem.is(MARKER_EXPIRES) && problem.severity() == Problem.Severity.ERROR;
    }

    private static DangerKind of(String name, Check check, String meaning, ProblemCode code) {
        return of(name, check, meaning, problem -> problem.is(code));
    }

    private static DangerKind of(String name, Check check, String meaning, Predicate<Problem> is) {
        return new DangerKind(name, check, meaning, report -> dangers(report).anyMatch(is));
    }

    /** A problem with the control files has the etcd cluster as its resource. */
    private static DangerKind control(Etcds etcds, String name, String fate, ProblemCode... codes) {
        return of(
                etcds.prefix + name,
                Check.STORE,
                "The data of " + etcds.words + " " + fate,
                problem -> problem.is(codes) && etcds.includes(problem.resource()));
    }

    private static DangerKind stale(
            Etcds etcds, String name, Check check, String backup, String list) {
        return new DangerKind(
                etcds.prefix + name,
                check,
                "There is no recent " + backup + " of " + etcds.words,
                etcds.anyIn(list, entry -> !entry.path("fresh").asBoolean(true)));
    }

    private static DangerKind status(Etcds etcds, String name, String state, Verdict... verdicts) {
        List<String> words = Stream.of(verdicts).map(Verdict::word).toList();
        return new DangerKind(
                etcds.prefix + name,
                Check.VOLUMES,
                "The quorum of " + etcds.words + " is " + state,
                etcds.anyIn(
                        "etcd_clusters", etcd -> words.contains(etcd.path("verdict").asString())));
    }
}
