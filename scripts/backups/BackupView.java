package scripts.backups;

import cluster.CommandWords;
import cluster.Plural;

import data.DatabaseSummary;

import output.TimeText;

import report.Row;
import report.Table;
import report.Tone;

import scripts.backups.NewestBackup.Found;

import tools.jackson.databind.node.ArrayNode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Shows the newest S3 backups as a table and as JSON. */
public record BackupView(List<NewestBackup> backups, Instant now) {
    public List<String> clusters() {
        return backups.stream().map(NewestBackup::cluster).distinct().toList();
    }

    public Table table(String cluster) {
        List<Row> rows =
                backups.stream()
                        .filter(each -> each.cluster().equals(cluster))
                        .map(this::row)
                        .toList();
        return new Table(Row.of("ETCD", "LATEST S3 BACKUP", "AGE", "SIZE", "STATUS"), rows, 1);
    }

    private Row row(NewestBackup backup) {
        Optional<Found> found = backup.found();
        Row row =
                Row.of(
                        backup.etcd(),
                        found.map(each -> CommandWords.quoted(each.name())).orElse("-"),
                        found.map(each -> TimeText.shortAge(each.at(), now)).orElse("-"),
                        found.map(each -> size(each.files().bytes())).orElse("-"));
        if (!backup.isChecked()) {
            return row.and(
                    backup.status() == NewestBackup.Status.UNMANAGED
                            ? "no etcd-manager"
                            : "unknown");
        }
        return row.and(backup.isFresh() ? Tone.GOOD : Tone.BAD, status(backup));
    }

    private static String status(NewestBackup backup) {
        List<String> parts = new ArrayList<>(List.of(backup.status().word()));
        if (backup.isOld()) {
            parts.add("too old");
        } else if (!backup.isDue()) {
            parts.add("none is due");
        }
        backup.found()
                .flatMap(Found::contents)
                .ifPresent(data ->
                        parts.add(
                                Plural.of(data.keys(), "key") + " at revision " + data.revision()));
        backup.found()
                .filter(Found::isStarted)
                .ifPresent(started -> parts.add("restore test passed"));
        return String.join(", ", parts);
    }

    private static String size(long bytes) {
        if (bytes < 1 << 10) {
            return bytes + " B";
        }
        return bytes < 10 << 20 ? (bytes >> 10) + " KiB" : (bytes >> 20) + " MiB";
    }

    public void fill(ArrayNode list) {
        for (NewestBackup backup : backups) {
            Optional<Found> found = backup.found();
            list.addObject()
                    .put("cluster", backup.cluster())
                    .put("etcd", backup.etcd())
                    .put("store", backup.store())
                    .put("status", backup.status().word())
                    .put("fresh", backup.isChecked() ? Boolean.valueOf(backup.isFresh()) : null)
                    .put("backup", found.map(Found::name).orElse(null))
                    .put("age_s", found.map(each -> each.age().toSeconds()).orElse(null))
                    .put("max_age_s", backup.maxAge().toSeconds())
                    .put("bytes", found.map(each -> each.files().bytes()).orElse(null))
                    .put("keys", backup.keys().orElse(null))
                    .put(
                            "revision",
                            found.flatMap(Found::contents)
                                    .map(DatabaseSummary::revision)
                                    .orElse(null))
                    .put("restore_tested", found.filter(Found::isStarted).isPresent());
        }
    }
}
