package scripts.backups;

import cluster.Plural;

import command.Context;

import data.DatabaseSummary;
import data.Workplace;

import image.Inspection;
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

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Gives the recovery points of each cluster to {@link ResetCheck}, and reports a reset. */
public final class ResetWatch {
    private final BackupCheck backups;
    private final SetReader sets;
    private final Context ops;

    public ResetWatch(
            Context ops, BackupCheck backups, Inspection inspection, Workplace workplace) {
        this.ops = ops;
        this.backups = backups;
        this.sets = new SetReader(inspection, workplace, ops.report()::add);
    }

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
                                listener -> sets.read(set, listener)))
                .toList();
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
        BackupReader.Reading reading = backups.reader().read(files, false, listener);
        if (reading instanceof BackupReader.Intact intact) {
            return Optional.of(intact.contents());
        }
        String skipped = "The backup was not checked for a reset: ";
        if (reading instanceof BackupReader.Unread unread) {
            ProblemCode code = ProblemCode.BACKUP_UNREAD;
            ops.report()
                    .add(Problem.error(code, files.url(), skipped + unread.why(), unread.hint()));
        } else {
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
