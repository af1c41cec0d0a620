package scripts.backups;

import aws.Connection;

import cluster.Problem;
import cluster.Problem.Severity;
import cluster.ProblemCode;

import command.DurationForm;

import data.Workplace;

import report.Report;
import report.TimeText;

import scripts.backups.NewestBackup.Found;
import scripts.backups.NewestBackup.Status;

import store.BackupFiles;
import store.BackupFindings;
import store.BackupStore;
import store.ClusterSpec;
import store.Lifecycles;
import store.StoreContents;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Checks the newest S3 backup of an etcd cluster. */
public final class BackupCheck {
    /** Eight of etcd-manager's backups in a row are missing by then. */
    public static final Duration DEFAULT_MAX_AGE = Duration.ofHours(2);

    /** etcd-manager v3.0.20260707, cmd/etcd-manager/main.go. */
    private static final Duration DEFAULT_INTERVAL = Duration.ofMinutes(15);

    /** How closely a backup is checked. */
    public enum Depth {
        LISTING,
        CONTENTS,
        RESTORE_TEST
    }

    private final Connection connection;
    private final BackupReader reader;
    private final Depth depth;
    private final Optional<Duration> required;
    private final Report report;
    private final List<NewestBackup> results = new ArrayList<>();
    private boolean hasFailedRead;
    private boolean isMarkerInDanger;

    /**
     * @param required the age beyond which the command fails. Without it, all findings are warnings
     */
    public BackupCheck(
            Connection connection,
            Workplace workplace,
            Depth depth,
            Optional<Duration> required,
            Report report) {
        this.connection = connection;
        this.reader = new BackupReader(connection, workplace);
        this.depth = depth;
        this.required = required;
        this.report = report;
    }

    public List<NewestBackup> results() {
        return List.copyOf(results);
    }

    /**
     * Whether a backup that is required is old, missing or unusable, or etcd-manager is about to
     * empty the cluster.
     */
    public boolean hasFailed() {
        boolean areFresh =
                results.stream().filter(NewestBackup::isChecked).allMatch(NewestBackup::isFresh);
        boolean lacksRequiredBackup = isRequired() && !areFresh;
        return isMarkerInDanger || lacksRequiredBackup;
    }

    /** Whether a backup that is required could not be checked. */
    public boolean isUnknown() {
        boolean isUnlisted = results.stream().anyMatch(each -> each.status() == Status.UNKNOWN);
        return isRequired() && (isUnlisted || hasFailedRead);
    }

    boolean isRequired() {
        return required.isPresent();
    }

    Severity severity() {
        return isRequired() ? Severity.ERROR : Severity.WARNING;
    }

    BackupReader reader() {
        return reader;
    }

    public void check(StoreContents contents, String etcd) {
        Optional<BackupStore> store = contents.backupsOf(etcd);
        Optional<String> name = store.flatMap(each -> each.periodic().stream().findFirst());
        Result result;
        if (contents.spec().unmanaged().contains(etcd)) {
            result = new Result(Status.UNMANAGED, Optional.empty());
        } else if (name.isEmpty()) {
            result =
                    new Result(store.isEmpty() ? Status.UNKNOWN : Status.MISSING, Optional.empty());
        } else {
            result = check(name.get(), store.get().files().get(name.get()));
        }
        NewestBackup newest =
                new NewestBackup(
                        contents.cluster(),
                        etcd,
                        contents.address(etcd),
                        result.status,
                        result.found,
                        maxAge(contents.spec(), etcd));
        results.add(newest);
        storeProblem(newest, contents).ifPresent(report::add);
    }

    /** Checks the control files and lifecycle rules of the stores whose backups were checked. */
    public void checkControlFiles(List<BackupStore> stores) {
        List<Problem> found = new ArrayList<>();
        for (BackupStore store : stores) {
            boolean lacksMarker = store.marker() == BackupStore.Marker.MISSING;
            found.addAll(
                    BackupFindings.dangers(store, lacksMarker ? severity() : Severity.WARNING));
        }
        found.addAll(Lifecycles.dangers(connection, stores, report.startedAt(), severity()));
        found.forEach(report::add);
        isMarkerInDanger |= found.stream().anyMatch(each -> each.severity() == Severity.ERROR);
    }

    private record Result(Status status, Optional<Found> found) {}

    /** A limit below a longer interval of the cluster spec could never be met. */
    private Duration maxAge(ClusterSpec spec, String etcd) {
        Duration limit = required.orElse(DEFAULT_MAX_AGE);
        Duration interval = spec.backupIntervals().getOrDefault(etcd, DEFAULT_INTERVAL);
        if (interval.compareTo(DEFAULT_INTERVAL) <= 0) {
            return limit;
        }
        return Collections.max(List.of(limit, interval.plus(DEFAULT_INTERVAL)));
    }

    private Result check(String name, BackupFiles files) {
        Instant at = BackupStore.time(name).orElseThrow();
        Found listed =
                new Found(
                        name,
                        at,
                        TimeText.age(at, report.startedAt()),
                        files,
                        Optional.empty(),
                        false);
        if (!files.isComplete()) {
            return unusable(Status.INCOMPLETE, listed, "a file is missing or empty");
        }
        if (files.isArchived()) {
            report.add(files.archivedProblem(severity()));
            return new Result(Status.ARCHIVED, Optional.of(listed));
        }
        return depth == Depth.LISTING
                ? new Result(Status.COMPLETE, Optional.of(listed))
                : read(listed);
    }

    private Result read(Found listed) {
        boolean starts = depth == Depth.RESTORE_TEST;
        BackupReader.Reading reading = reader.read(listed.files(), starts);
        if (reading instanceof BackupReader.Damaged damaged) {
            return unusable(Status.DAMAGED, listed, damaged.why());
        }

        if (reading instanceof BackupReader.Intact intact) {
            intact.untested()
                    .ifPresent(
                            why ->
                                    unread(
                                            listed,
                                            "The restore test of the backup did not run: ",
                                            why));
            return new Result(
                    Status.COMPLETE,
                    Optional.of(
                            listed.with(intact.contents(), starts && intact.untested().isEmpty())));
        }
        unread(
                listed,
                "The contents of the backup were not checked: ",
                (BackupReader.Unread) reading);
        return new Result(Status.COMPLETE, Optional.of(listed));
    }

    private Result unusable(Status status, Found listed, String why) {
        String summary = "The latest S3 backup is not restorable: " + why + ".";
        report.add(problem(ProblemCode.BACKUP_DAMAGED, listed.files().url(), summary));
        return new Result(status, Optional.of(listed));
    }

    /** A denial fails only a restore test, because deployed IAM policies must keep working. */
    private void unread(Found listed, String what, BackupReader.Unread unread) {
        boolean isOptional = unread.isDenied() && depth != Depth.RESTORE_TEST;
        hasFailedRead |= !isOptional;
        Severity severity = isOptional ? Severity.WARNING : severity();
        report.add(
                new Problem(
                        ProblemCode.BACKUP_UNREAD.word(),
                        severity,
                        listed.files().url(),
                        what + unread.why(),
                        unread.hint()));
    }

    private Optional<Problem> storeProblem(NewestBackup newest, StoreContents contents) {
        String of = newest.etcd() + " of " + newest.cluster();
        if (newest.status() == Status.UNKNOWN && isRequired()) {
            Optional<Problem> cause =
                    contents.only(List.of(newest.etcd())).problems().stream().findFirst();
            String summary =
                    "The S3 backups of "
                            + of
                            + " were not checked."
                            + cause.map(found -> " Cause: " + found.summary()).orElse("");
            return Optional.of(
                    Problem.error(
                            ProblemCode.STORE_UNREAD,
                            newest.store(),
                            summary,
                            cause.map(Problem::hint).orElse("")));
        }
        if (newest.status() == Status.MISSING) {
            return Optional.of(
                    problem(
                            ProblemCode.NO_BACKUP,
                            newest.store(),
                            "etcd-manager has no S3 backup of " + of + "."));
        }
        if (!newest.isOld()) {
            return Optional.empty();
        }
        String summary =
                "The latest S3 backup of %s is from %s (limit %s)."
                        .formatted(
                                of,
                                TimeText.withAge(
                                        newest.found().orElseThrow().at(), report.startedAt()),
                                DurationForm.shortest(newest.maxAge()));
        return Optional.of(problem(ProblemCode.STALE_BACKUP, newest.store(), summary));
    }

    private Problem problem(ProblemCode code, String resource, String summary) {
        return new Problem(
                code.word(), severity(), resource, summary, ProblemCode.STALE_BACKUP.remedy());
    }
}
