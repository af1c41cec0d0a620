package scripts.inspect;

import account.Snapshot;

import cluster.CommandWords;

import command.Context;

import data.EtcdPrograms.MissingEtcd;

import image.Inspected;

import report.Foreseen;
import report.Outcome;

import scripts.export.BackupPlace;
import scripts.export.CopyList;
import scripts.export.ExportOptions;
import scripts.export.Exporter;
import scripts.export.NamedBackups;
import scripts.export.Unserved;

import tags.ProblemCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The steps that copy whole databases to this machine: checking backups and comparing keys. */
public record LocalReads(
        Context ops, Request request, ExportOptions options, Volumes volumes, Exporter exporter) {

    /**
     * Checks the backups that the command line names.
     *
     * @param checks receives the result for each backup
     * @param starts whether a real etcd must serve each
     * @return the volumes, and then the intact backups
     */
    public List<Inspected> withNamedBackups(
            List<Inspected> read, NamedBackups checks, boolean starts) {
        List<Inspected> named = new ArrayList<>(read);
        try {
            named.addAll(checks.check(namedBackups(), starts, read, exporter.copier()));
        } catch (IOException cannot) {
            throw explain(cannot);
        }
        if (options.isExporting()) {
            refuseIfDamaged(checks);
        }
        checks.problems().forEach(ops.report()::add);
        return named;
    }

    private List<BackupPlace> namedBackups() throws IOException {
        List<BackupPlace> places = new ArrayList<>();
        request.s3Backup().map(exporter::findBackup).ifPresent(places::addAll);
        for (Path file : request.files()) {
            if (ImageFiles.isBackup(file)) {
                places.add(BackupPlace.of(file));
            }
        }
        return places;
    }

    /** The newest backups in the state store, to compare with the volumes. */
    public List<Inspected> storedBackups(List<Inspected> read, List<Inspected> named) {
        if (read.isEmpty()) {
            if (options.isToS3()) {
                exporter.storesOf(named); // The export needs its destination.
            }
            return List.of();
        }
        boolean mayCallAws = !request.isOfFiles() || options.isToS3();
        return mayCallAws ? exporter.backups(read) : List.of();
    }

    /** For --names. */
    public void compareKeys(CopyList copies) {
        try {
            copies.readNames(exporter.copier());
        } catch (IOException cannot) {
            throw explain(cannot);
        }
    }

    /**
     * For --not-in.
     *
     * @param other the name of a snapshot set or an S3 backup
     */
    public Unserved notIn(String other, List<Inspected> named, List<Inspected> stored) {
        try {
            if (Request.isBackup(other)) {
                return compare(other, named, stored, intactBackup(other));
            }
            List<Snapshot> set = new SnapshotFinder(ops).ofSet(other);
            return compare(SnapshotFinder.nameOf(set), named, stored, volumes.read(set));
        } catch (IOException cannot) {
            throw explain(cannot);
        }
    }

    private Unserved compare(
            String name, List<Inspected> named, List<Inspected> stored, List<Inspected> others)
            throws IOException {
        Unserved found = new Unserved(name);
        found.compare(named, stored, others, exporter.copier());
        found.reversedOrder().ifPresent(ops.report()::add);
        return found;
    }

    private List<Inspected> intactBackup(String name) throws IOException {
        NamedBackups checks = new NamedBackups();
        List<Inspected> intact =
                checks.check(exporter.findBackup(name), false, List.of(), exporter.copier());
        refuseIfDamaged(checks);
        return intact;
    }

    private void refuseIfDamaged(NamedBackups checks) {
        if (!checks.problems().isEmpty()) {
            String list = ops.commands().of("list-snapshots", "--cluster", volumes.cluster());
            throw ops.refuse(checks.problems(), list);
        }
    }

    private Foreseen explain(IOException cannot) {
        if (cannot instanceof MissingEtcd missing) {
            return new Foreseen(
                    Outcome.UNKNOWN,
                    ProblemCode.NO_ETCD,
                    "starting the backup: " + missing.getMessage(),
                    missing.remedy());
        }
        return new Foreseen(
                Outcome.UNKNOWN,
                ProblemCode.EXPORT_FAILED,
                "cannot copy data locally: " + cannot.getMessage(),
                "df -h " + CommandWords.quoted(exporter.here().folder().toString()));
    }
}
