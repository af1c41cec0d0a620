package scripts.backups;

import aws.AwsFailure;
import aws.Connection;

import command.DurationForm;

import data.Workplace;

import image.Flaw;

import output.TimeText;

import report.Problem;
import report.Problem.Severity;
import report.Report;

import scripts.backups.NewestBackup.Found;
import scripts.backups.NewestBackup.Status;

import store.BackupFiles;
import store.BackupStore;
import store.ClusterSpec;
import store.StoreContents;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Checks the newest S3 backup of an etcd cluster.
 *
 * <p>No backup becomes due while every control-plane node is replaced within 30 minutes, because
 * that looks like a morning's start.
 */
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

    private final BackupReader reader;
    private final Depth depth;
    private final Duration limit;
    private final Report report;
    private final List<NewestBackup> results = new ArrayList<>();

    /**
     * @param limit the age beyond which a backup is too old
     */
    public BackupCheck(
            Connection connection,
            Workplace workplace,
            Depth depth,
            Duration limit,
            Report report) {
        this.reader = new BackupReader(connection, workplace);
        this.depth = depth;
        this.limit = limit;
        this.report = report;
    }

    public List<NewestBackup> results() {
        return List.copyOf(results);
    }

    BackupReader reader() {
        return reader;
    }

    /**
     * @param isDue whether the cluster should be taking backups, which a stopped one does not
     */
    public void check(StoreContents contents, String etcd, boolean isDue) {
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
                        maxAge(contents.spec(), etcd),
                        isDue);
        results.add(newest);
        ageProblem(newest).ifPresent(report::add);
    }

    private record Result(Status status, Optional<Found> found) {}

    /** A limit below a longer interval of the cluster spec could never be met. */
    private Duration maxAge(ClusterSpec spec, String etcd) {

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
            report.add(files.archivedProblem(Severity.ERROR));
            return new Result(Status.ARCHIVED, Optional.of(listed));
        }
        return depth == Depth.LISTING
                ? new Result(Status.COMPLETE, Optional.of(listed))
                : read(listed);
    }

    private Result read(Found listed) {
        boolean starts = depth == Depth.RESTORE_TEST;
        BackupReader.Intact intact;
        try {
            intact = reader.read(listed.files(), starts, revision -> {});
        } catch (Flaw damaged) {
            return unusable(Status.DAMAGED, listed, damaged.getMessage());
        } catch (AwsFailure | IOException | UncheckedIOException e) {
            unread(listed, "The contents of the backup were not checked: ", reader.explain(e));
            return new Result(Status.COMPLETE, Optional.of(listed));
        }
        intact.untested()
                .ifPresent(
                        why -> unread(listed, "The restore test of the backup did not run: ", why));
        boolean hasStarted = starts && intact.untested().isEmpty();
        return new Result(Status.COMPLETE, Optional.of(listed.with(intact.contents(), hasStarted)));
    }

    private Result unusable(Status status, Found listed, String why) {
        String summary = "The latest S3 backup is not restorable: " + why + ".";
        report.add(problem(ProblemCode.BACKUP_DAMAGED, listed.files().url(), summary));
        return new Result(status, Optional.of(listed));
    }

    private void unread(Found listed, String what, BackupReader.Unread unread) {
        String url = listed.files().url();
        report.add(
                Problem.error(ProblemCode.BACKUP_UNREAD, url, what + unread.why(), unread.hint()));
    }

    private Optional<Problem> ageProblem(NewestBackup newest) {
        String of = newest.etcd() + " of " + newest.cluster();
        if (newest.status() == Status.MISSING && newest.isDue()) {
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

    private static Problem problem(ProblemCode code, String resource, String summary) {
        return Problem.error(code, resource, summary, ProblemCode.STALE_BACKUP.remedy());
    }
}
