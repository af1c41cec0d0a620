package scripts.export;

import cluster.Plural;

import data.DatabaseSummary;
import data.OpenedBackup;

import etcd.PrivateFolder;

import history.RecordSource;

import image.DatabaseFile;
import image.EtcdVersion;
import image.Flaw;
import image.Inspected;

import report.Outcome;
import report.Problem;

import restoretest.BackupStart;

import tags.ProblemCode;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Checks the backups that the user has named, and reports the result. */
public final class NamedBackups {
    /**
     * @param copy empty if it is damaged
     */
    private record Checked(
            BackupPlace place,
            Optional<Inspected> copy,
            long keys,
            boolean isStarted,
            String flaw) {
        Optional<String> etcd() {
            return copy.flatMap(Inspected::etcd).or(place::etcd);
        }

        String sentence() {
            if (copy.isEmpty()) {
                return flaw;
            }
            String contents =
                    Plural.of(keys, "key") + " at revision " + copy.get().data().revision();
            return isStarted ? "etcd serves its " + contents : contents;
        }
    }

    private final List<Checked> checked = new ArrayList<>();

    /**
     * Returns the intact ones.
     *
     * @param starts whether a real etcd must serve each too
     * @param volumes that were named with them
     */
    public List<Inspected> check(
            List<BackupPlace> places, boolean starts, List<Inspected> volumes, Copier copier)
            throws IOException {
        for (BackupPlace place : places) {
            try (PrivateFolder folder = PrivateFolder.in(copier.here().folder())) {
                checked.add(check(place, starts, FoundCopy.of(volumes), copier, folder.path()));
            } catch (Flaw damaged) {
                checked.add(new Checked(place, Optional.empty(), 0, false, damaged.getMessage()));
            }
        }
        return checked.stream().flatMap(each -> each.copy.stream()).toList();
    }

    private static Checked check(
            BackupPlace place, boolean starts, List<FoundCopy> volumes, Copier copier, Path folder)
            throws IOException {
        OpenedBackup opened = copier.open(place.location(), folder);
        DatabaseSummary summary = DatabaseSummary.of(opened.database(), revision -> {});
        String version = DatabaseFile.clusterVersion(opened.database());
        if (starts) {
            BackupStart.run(folder, new EtcdVersion(version), summary, copier.here());
        }
        RecordSource records = copier.keep(opened, folder);
        Inspected copy = place.with(summary.database(), records, version, volumes);
        return new Checked(place, Optional.of(copy), summary.keys(), starts, "");
    }

    public List<Problem> problems() {
        return checked.stream()
                .filter(each -> each.copy.isEmpty())
                .map(each ->
                        Problem.error(
                                ProblemCode.BACKUP_DAMAGED,
                                each.place.location(),
                                each.flaw,
                                "Choose another recovery point from list-snapshots."))
                .toList();
    }

    /** Empty if none was named. */
    public Optional<Outcome> outcome() {
        return Optional.of(problems().isEmpty() ? Outcome.HEALTHY : Outcome.LOST)
                .filter(any -> !checked.isEmpty());
    }

    public void fill(ObjectNode json) {
        if (checked.isEmpty()) {
            return;
        }
        ArrayNode all = json.putArray("inspected_backups");
        for (Checked one : checked) {
            all.addObject()
                    .put("backup", one.place.location())
                    .put("etcd", one.etcd().orElse(null))
                    .put("health", one.copy.isPresent() ? "ok" : "damaged")
                    .put("revision", one.copy.map(copy -> copy.data().revision()).orElse(null))
                    .put("keys", one.copy.map(any -> one.keys).orElse(null))
                    .put("started", one.isStarted);
        }
    }

    /** One for each backup. */
    public List<String> sentences() {
        return checked.stream()
                .map(one ->
                        "%s: the backup is %s: %s"
                                .formatted(
                                        one.etcd().orElse(one.place.location()),
                                        one.copy.isPresent() ? "intact" : "damaged",
                                        one.sentence()))
                .toList();
    }
}
