package scripts.listing;

import cluster.CommandWords;
import cluster.QuorumJudgement;

import inventory.Protection;

import output.TimeText;

import report.Report;
import report.Row;
import report.Table;
import report.Tone;

import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;

/** Shows recovery points as a table and as JSON. */
public record BackupList(List<Backup> backups, Instant now) {
    /** Beyond this skew, the one time in a row would misrepresent its oldest snapshot. */
    private static final Duration NOTABLE_SKEW = Duration.ofMinutes(15);

    public BackupList of(String cluster) {
        return new BackupList(
                backups.stream().filter(b -> b.cluster().equals(cluster)).toList(), now);
    }

    /** The time comes first, so that a pasted row never runs a name such as "reboot". */
    public Table table(boolean isVerbose) {
        Set<String> etcds = new TreeSet<>(QuorumJudgement.byEtcd(etcd -> etcd));
        backups.forEach(backup -> etcds.addAll(backup.etcds().keySet()));
        Row header = Row.of("TAKEN UTC", "AGE", "NAME");
        for (String etcd : etcds) {
            header = header.and(CommandWords.quoted(etcd.toUpperCase(Locale.ROOT)));
        }
        List<Row> rows = backups.stream().map(backup -> row(backup, etcds, isVerbose)).toList();
        return new Table(header.and("NOTES"), rows, 2);
    }

    private Row row(Backup backup, Set<String> etcds, boolean isVerbose) {
        Row row =
                Row.of(
                        TimeText.minute(backup.at()),
                        TimeText.shortAge(backup.at(), now),
                        CommandWords.quoted(backup.name()));
        for (String etcd : etcds) {
            if (!backup.etcds().containsKey(etcd)) {
                row = row.and("-");
            } else if (backup.etcds().get(etcd) == Backup.Status.RESTORABLE) {
                row = row.and(Tone.GOOD, "ok");
            } else {
                row = row.and(Tone.BAD, "no");
            }
        }
        List<Row> details =
                backup.protections().stream().map(p -> Row.prose("- " + p.detail())).toList();
        return row.and(notes(backup)).with(isVerbose ? details : List.of());
    }

    private String notes(Backup backup) {
        Set<String> notes = new LinkedHashSet<>();
        if (backup.kind() == Backup.Kind.S3_BACKUP) {
            notes.add("S3");
        }
        for (Backup.Status status : backup.etcds().values()) {
            if (status != Backup.Status.RESTORABLE) {
                notes.add(word(status).replace('_', ' '));
            }
        }
        if (backup.skew().compareTo(NOTABLE_SKEW) > 0) {
            notes.add("skew " + TimeText.shortAge(backup.at().minus(backup.skew()), backup.at()));
        }
        for (Protection protection : backup.protections()) {
            notes.add(
                    backup.keepUntil()
                            .filter(until -> protection.kind() == Protection.Kind.KEEP_UNTIL)
                            .map(until -> "keep " + TimeText.shortAge(now, until.time()))
                            .orElse(protection.brief()));
        }
        return String.join(", ", notes);
    }

    public void fill(ArrayNode list) {
        for (Backup backup : backups) {
            ObjectNode node =
                    list.addObject()
                            .put("cluster", backup.cluster())
                            .put("name", backup.name())
                            .put("kind", word(backup.kind()))
                            .put("point_at", Report.second(backup.at()))
                            .put("age_s", TimeText.age(backup.at(), now).toSeconds())
                            .put("skew_ms", backup.skew().toMillis());
            ObjectNode etcds = node.putObject("status");
            backup.etcds().forEach((etcd, status) -> etcds.put(etcd, word(status)));
            backup.protections().stream()
                    .map(protection -> word(protection.kind()))
                    .distinct()
                    .forEach(node.putArray("protection")::add);
            node.put(
                    "keep_until",
                    backup.keepUntil().map(until -> Report.second(until.time())).orElse(null));
        }
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
