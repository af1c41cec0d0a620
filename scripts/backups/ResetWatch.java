package scripts.backups;

import aws.AwsFailure;

import cluster.Plural;

import command.Context;

import data.DatabaseSummary;
import data.MemberFiles;
import data.Workplace;

import etcd.PrivateFolder;

import image.Copy;
import image.Flaw;
import image.Inspected;
import image.Inspection;
import image.Judged;
import image.Revisions.Revision;

import inventory.Freshness;

import report.Problem;

import scripts.backups.ResetCheck.Point;
import scripts.backups.ResetCheck.Reset;

import sets.ConfirmedData;
import sets.SnapshotSet;

import store.BackupFiles;
import store.BackupStore;

import tags.ProblemCode;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Gives the recovery points of each cluster to {@link ResetCheck}, and reports a reset. */
public record ResetWatch(
        Context ops, BackupCheck backups, Inspection inspection, Workplace workplace) {
    /**
     * @param main the snapshot sets of main
     * @param store its backups, if they were listed
     */
    public void check(Freshness main, Optional<BackupStore> store) {
        List<Point> points = new ArrayList<>(ofSets(main));
        store.ifPresent(each -> points.addAll(ofBackups(main.cluster(), each)));
        Instant confirmedAt = ConfirmedData.at(main.all()).orElse(Instant.MIN);
        points.removeIf(point -> point.at().isBefore(confirmedAt));
        ResetCheck.find(points, ops.report().startedAt())
                .ifPresent(found -> report(main, found, points));
    }

    private List<Point> ofSets(Freshness main) {
        List<SnapshotSet> skipped = main.passed().stream().map(Freshness.Passed::set).toList();
        return main.all().stream()
                .filter(set -> !skipped.contains(set))
                .filter(set -> Freshness.against(set, List.of(), Set.of()).isEmpty())
                .map(set ->
                        new Point(
                                set.set(),
                                true,
                                set.oldestStartAt().orElseThrow(),
                                listener -> read(set, listener)))
                .toList();
    }

    /** The database of the newest member. Empty if it cannot be read. */
    private Optional<DatabaseSummary> read(SnapshotSet set, Consumer<Revision> listener) {
        try (PrivateFolder folder = PrivateFolder.in(workplace.folder())) {
            Inspected member =
                    newestMember(set).orElseThrow(() -> Flaw.damaged("no member can start"));
            Copy copy =
                    member.activeCopy().orElseThrow(() -> Flaw.damaged("it has no data directory"));
            Path database = folder.path().resolve("db");
            MemberFiles.extractDatabase(workplace.volumes(), member, copy, database);
            return Optional.of(DatabaseSummary.of(database, listener));
        } catch (Flaw damaged) {
            ops.report().add(skipped(set, ProblemCode.MEMBER_DAMAGED, damaged));
        } catch (AwsFailure | IOException | UncheckedIOException unread) {
            ops.report().add(skipped(set, ProblemCode.DATA_UNREAD, unread));
        }
        return Optional.empty();
    }

    private static Problem skipped(SnapshotSet set, ProblemCode code, Exception cause) {
        String summary =
                "The snapshot set was not checked for a reset: " + cause.getMessage() + ".";
        return Problem.note(code, set.set(), summary, "");
    }

    private Optional<Inspected> newestMember(SnapshotSet set) {
        List<Inspected> members =
                set.parts().stream()
                        .flatMap(part -> inspection.of(part.snapshot()).stream())
                        .toList();
        return Judged.ofSet(set.etcd(), members).proof().newestFirst().stream()
                .flatMap(id -> members.stream().filter(member -> member.resource().equals(id)))
                .findFirst();
    }

    /**
     * None if the newest could not be downloaded, because the others would fail in the same way.
     */
    private List<Point> ofBackups(String cluster, BackupStore store) {
        Optional<NewestBackup> newest =
                backups.results().stream()
                        .filter(each ->
                                each.cluster().equals(cluster) && each.etcd().equals(store.etcd()))
                        .findFirst();
        if (newest.filter(NewestBackup::isUnread).isPresent()) {
            return List.of();
        }
        Optional<NewestBackup.Found> read = newest.flatMap(NewestBackup::found);
        List<Point> points = new ArrayList<>();
        for (String name : store.periodic()) {
            BackupFiles files = store.files().get(name);
            Instant at = BackupStore.time(name).orElseThrow();
            if (read.filter(each -> each.name().equals(name)).isPresent()) {
                points.add(new Point(name, false, at, listener -> read.get().contents()));
            } else if (files.isComplete() && !files.isArchived()) {
                points.add(new Point(name, false, at, listener -> read(files, listener)));
            }
        }
        return points;
    }

    private Optional<DatabaseSummary> read(BackupFiles files, Consumer<Revision> listener) {
        String skipped = "The backup was not checked for a reset: ";
        try {
            return Optional.of(backups.reader().read(files, false, listener).contents());
        } catch (AwsFailure | IOException | UncheckedIOException e) {
            BackupReader.Unread unread = backups.reader().explain(e);
            ProblemCode code = ProblemCode.BACKUP_UNREAD;
            ops.report()
                    .add(Problem.error(code, files.url(), skipped + unread.why(), unread.hint()));
        } catch (Flaw damaged) {
            ProblemCode code = ProblemCode.BACKUP_DAMAGED;
            ops.report().add(Problem.note(code, files.url(), skipped + "it is damaged", ""));
        }
        return Optional.empty();
    }

    private void report(Freshness main, Reset reset, List<Point> points) {
        String cluster = main.cluster();
        String relation =
                reset.isPartial()
                        ? "is from an unfinished restore, and lacks keys of"
                        : "is not of the same Kubernetes cluster as";
        String summary =
                "The %s (%s) %s the %s (%s). Do not restore it."
                        .formatted(
                                reset.newest().label(),
                                Plural.of(reset.keys(), "key"),
                                relation,
                                reset.before().label(),
                                Plural.of(reset.keysBefore(), "key"));
        Set<String> before =
                points.stream()
                        .filter(point -> point.isSet() && !point.at().isAfter(reset.before().at()))
                        .map(Point::name)
                        .collect(Collectors.toSet());
        List<SnapshotSet> good =
                main.all().stream().filter(set -> before.contains(set.set())).toList();
        String ifLost = "to get the earlier data back, see runbooks/cluster-reset.md";
        new ResetAdvice(ops, cluster).report(summary, ifLost, good);
        ops.report().next(ops.commands().withStore(List.of("recover", "--cluster", cluster)));
    }
}
