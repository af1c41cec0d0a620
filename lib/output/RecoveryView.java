package output;

import report.Outcome;
import report.Report;
import report.Row;
import report.Rows;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.RecoveryPoint.Source;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Shows a recovery point, its data loss and how the S3 backup compares, as rows and as JSON. */
record RecoveryView(EtcdReport report, RecoveryPoint point) {
    /** How the newest S3 backup compares with the snapshots. */
    private enum Backup {
        NOT_NEEDED,
        NOT_CHECKED,
        UNREADABLE,
        NONE,
        NEWER,
        OLDER
    }

    /** The first rows of a restore. etcd clusters with the same result share their rows. */
    static List<Rows> ofPlan(EtcdReport report) {
        Map<List<Row>, List<String>> etcdsByRows = new LinkedHashMap<>();
        List<RecoveryPoint> afterStop = report.recovery().pointsAfterStop();
        for (RecoveryPoint point : afterStop.isEmpty() ? report.recovery().points() : afterStop) {
            etcdsByRows
                    .computeIfAbsent(new RecoveryView(report, point).rows(), r -> new ArrayList<>())
                    .add(point.etcd());
        }
        List<Rows> blocks = new ArrayList<>();
        etcdsByRows.forEach((rows, etcds) -> {
            String title = "Restore of " + String.join(" and ", etcds);
            if (afterStop.isEmpty()) {
                blocks.add(new Rows(etcdsByRows.size() == 1 ? "" : title, rows));
            } else {
                blocks.add(new Rows(title + ", once etcd is stopped", rows));
            }
        });
        return blocks;
    }

    private List<Row> rows() {
        String from = point.source().map(source -> " (" + source.description() + ")").orElse("");
        List<Row> rows = new ArrayList<>();
        rows.add(Row.labelled("Recovery point", recoveryPoint() + from));
        rows.add(Row.labelled("Data loss", dataLoss()));
        if (point.salvage().isEmpty()) {
            rows.add(Row.labelled("S3 backup", s3Backup()));
        }
        if (report.outcome() == Outcome.DONE) {
            rows.add(Row.labelled("etcd revision", revision()));
        } else if (point.revisionGoesBack() && report.command().equals("restore-volume")) {
            String goes = isAllOlder() ? "Goes" : "May go";
            rows.add(
                    Row.labelled(
                            "etcd revision",
                            goes + " back. Controllers and kubelets then need a restart."));
        }
        return rows;
    }

    /**
     * The same as comments on the next step. The S3 backup is left to the plan unless it is newer.
     */
    List<Row> comments(boolean isVerbose) {
        List<Row> rows = new ArrayList<>();
        rows.add(Row.comment("Recovery point: " + recoveryPoint()));
        rows.add(Row.comment("Data loss: " + dataLoss()));
        if (isVerbose || backup() == Backup.NEWER) {
            rows.add(Row.comment("S3 backup: " + s3Backup()));
        }
        return rows;
    }

    /** Whether the quorum is rebuilt from the survivors, without any backup. */
    private boolean isRejoin() {
        return point.source().isEmpty() && point.loss() != DataLoss.NONE;
    }

    private String recoveryPoint() {
        if (point.salvage().isPresent()) {
            String time =
                    point.source()
                            .filter(from -> from.kind() != Source.Kind.TRASHCAN)
                            .map(from -> when(from.at()) + ", ")
                            .orElse("");
            return time + point.salvage().get();
        }
        if (isRejoin()) {
            return "The data of survivor " + survivors();
        }
        if (point.source().isEmpty()) {
            return "Current data of the quorum";
        }
        Source source = point.source().get();
        String time = when(source.at()) + (source.mayBeOlder() ? ", or earlier" : "");
        return switch (point.loss()) {
            case NONE -> "Current data of the quorum. New volumes catch up from " + time;
            case NONE_IF_SURVIVOR_CURRENT -> "Survivor " + survivors() + ", or at worst " + time;
            case POSSIBLE -> "At worst " + time;
            case ALL_SINCE_SNAPSHOT -> time;
        };
    }

    private String survivors() {
        return String.join(" or ", point.survivors());
    }

    /** Empty if the recovery point itself says that writes are lost. */
    private Optional<String> lossByOtherCopies() {
        return report.recovery()
                .lossByOtherCopies(point.etcd())
                .filter(any -> point.loss().compareTo(DataLoss.POSSIBLE) < 0);
    }

    private String dataLoss() {
        return lossByOtherCopies().orElseGet(this::lossOfPoint);
    }

    private String lossOfPoint() {
        if (point.salvage().isPresent() && point.loss() == DataLoss.NONE) {
            return "None.";
        }
        boolean isOwnData = point.salvage().isPresent() && point.source().isEmpty();
        if (isOwnData && point.loss() != DataLoss.NONE_IF_SURVIVOR_CURRENT) {
            return "Any writes after the last readable entry of member " + survivors() + ".";
        }
        if (isRejoin()) {
            return point.loss() == DataLoss.POSSIBLE
                    ? "All writes that member "
                            + survivors()
                            + " missed, including some in another copy."
                    : "None if member " + survivors() + " was up to date.";
        }
        return switch (point.loss()) {
            case NONE -> "None from this step. The quorum keeps its data.";
            case NONE_IF_SURVIVOR_CURRENT ->
                    "None if member "
                            + survivors()
                            + " was up to date. At worst, all writes since then.";
            case POSSIBLE -> "Up to all writes since then. Old data can win the leader election.";
            case ALL_SINCE_SNAPSHOT -> "All writes since then. " + noSurvivor();
        };
    }

    private String noSurvivor() {
        if (point.discarded().isEmpty()) {
            return "No surviving volume is used.";
        }
        String members = String.join(", ", point.discarded());
        return report.command().equals("recover")
                ? "The data of " + members + " is set aside."
                : "Discards the data of " + members + ".";
    }

    /** Whether no data that outlived the outage is kept. */
    private boolean isAllOlder() {
        return point.loss() != DataLoss.POSSIBLE && point.survivors().isEmpty();
    }

    private String revision() {
        if (point.revisionGoesBack()) {
            return (isAllOlder() ? "Went back." : "May have gone back.")
                    + " Once etcd is up, restart the API servers, controllers and kubelets.";
        }
        return point.isBumped()
                ? "Bumped above all earlier revisions, so watchers reload by themselves."
                : "Did not go back.";
    }

    private Backup backup() {
        if (point.loss() == DataLoss.NONE) {
            return Backup.NOT_NEEDED;
        }
        if (!report.recovery().hasReadBackups(point.cluster(), point.etcd())) {
            boolean hasFailed =
                    report.problems().stream().anyMatch(p -> p.is(ProblemCode.STORE_UNREAD));
            return hasFailed ? Backup.UNREADABLE : Backup.NOT_CHECKED;
        }
        if (backupAt().isEmpty()) {
            return Backup.NONE;
        }
        if (isRejoin()) {
            return comparedWithSurvivors();
        }
        Instant snapshots = point.source().orElseThrow().at();
        return backupAt().orElseThrow().isAfter(snapshots) ? Backup.NEWER : Backup.OLDER;
    }

    private Backup comparedWithSurvivors() {
        return report.recovery()
                .isBackupAhead(point.etcd())
                .map(isAhead -> isAhead ? Backup.NEWER : Backup.OLDER)
                .orElse(Backup.NOT_CHECKED);
    }

    private Optional<Instant> backupAt() {
        return report.recovery().newestBackup(point.cluster(), point.etcd());
    }

    private String s3Backup() {
        if (isRejoin() && backupAt().isPresent()) {
            String comparison =
                    switch (backup()) {
                        case NEWER -> "AHEAD of the survivor: ";
                        case OLDER -> "Not ahead of the survivor: ";
                        default -> "Not compared with the survivor: ";
                    };
            return comparison + when(backupAt().orElseThrow());
        }
        if (point.source().filter(from -> from.kind() == Source.Kind.S3_BACKUP).isPresent()) {
            return backup() == Backup.NEWER
                    ? "A newer one exists: " + when(backupAt().orElseThrow())
                    : "This is the newest one.";
        }
        return switch (backup()) {
            case NOT_NEEDED -> "Not needed.";
            case NOT_CHECKED -> "Not checked. It may be newer: restore with --state-store to see.";
            case UNREADABLE -> "Could not be read. It may be newer.";
            case NONE -> "No dated backup was found.";
            case OLDER -> "Not newer than the snapshots: " + when(backupAt().orElseThrow());
            case NEWER -> newerBackup(when(backupAt().orElseThrow()));
        };
    }

    private String newerBackup(String time) {
        if (!point.discarded().isEmpty()) {
            return "Newer than the snapshots: " + time;
        }
        if (!point.survivors().isEmpty()) {
            return time + ". Newer than the snapshots, but the survivor may be newer still.";
        }
        return "NEWER than the snapshots: " + time + ". recover plans the newest copy.";
    }

    private String when(Instant at) {
        return TimeText.withAge(at, report.endedAt());
    }

    /** The recovery points of the report's own restore, or else those of its next steps. */
    private static List<RecoveryPoint> worstFirst(EtcdReport report) {
        List<RecoveryPoint> points = new ArrayList<>(report.recovery().points());
        if (points.isEmpty()) {
            report.recovery().steps().forEach(step -> points.addAll(step.recovery()));
        }
        points.sort(Comparator.comparing(RecoveryPoint::loss).reversed());
        return points;
    }

    /** For a report in one line. Empty if no writes are at stake. */
    static Optional<String> inOneLine(EtcdReport report) {
        return worstFirst(report).stream()
                .filter(point -> point.loss() != DataLoss.NONE)
                .findFirst()
                .map(point -> "recovery point: " + new RecoveryView(report, point).recoveryPoint());
    }

    /** The worst data loss is at the top, so a program that reads only that underrates nothing. */
    static void fill(ObjectNode json, EtcdReport report) {
        List<RecoveryPoint> points = worstFirst(report);
        if (points.isEmpty()) {
            json.putNull("recovery");
            return;
        }
        ObjectNode worst = json.putObject("recovery");
        new RecoveryView(report, points.remove(0)).fill(worst);
        ArrayNode others = worst.putArray("others");
        points.forEach(other -> new RecoveryView(report, other).fill(others.addObject()));
    }

    private void fill(ObjectNode json) {
        Optional<Source> source = point.source();
        Optional<Duration> age = source.map(s -> TimeText.age(s.at(), report.startedAt()));
        boolean isInDoubt = point.loss() == DataLoss.NONE && lossByOtherCopies().isPresent();
        DataLoss loss = isInDoubt ? DataLoss.POSSIBLE : point.loss();
        json.put("cluster", point.cluster())
                .put("etcd", point.etcd())
                .put("source", source.map(Source::name).orElse(null))
                .put("point_at", source.map(s -> Report.second(s.at())).orElse(null))
                .put("age_s", age.map(Duration::toSeconds).orElse(null))
                .put("may_be_older", source.filter(Source::mayBeOlder).isPresent())
                .put("data_loss", loss.name().toLowerCase(Locale.ROOT));
        point.survivors().forEach(json.putArray("survivors")::add);
        point.discarded().forEach(json.putArray("discarded")::add);
        json.put("revision_goes_back", point.revisionGoesBack())
                .put("s3_backup", backup().name().toLowerCase(Locale.ROOT))
                .put("s3_backup_at", backupAt().map(Report::second).orElse(null));
    }
}
