package store;

import cluster.CommandWords;

import report.Problem;
import report.Problem.Severity;

import tags.ProblemCode;

import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What {@code control/etcd-cluster-created} says, and when S3 will delete it.
 *
 * @param nanos when etcd-manager last created an empty cluster because the file was missing.
 *     Nothing else writes it, not even restore-backup (v3.0.20260707, pkg/commands/vfs.go,
 *     MarkClusterCreated; pkg/controller/controller.go, run)
 */
public record MarkerFile(long nanos, Optional<Expiry> expiry) {
    /** Our hints and runbooks write this time, which is before every snapshot. */
    static final MarkerFile UNDATED = new MarkerFile(1, Optional.empty());

    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("d MMMM yyyy", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    /** A rule that deletes the file within this time can fail a check. */
    private static final Duration IMMINENT = Duration.ofDays(30);

    /**
     * S3 returns this with the current version of an object, so it takes no permission on the
     * bucket's rules (S3 User Guide, "Expiring objects"; API Reference, x-amz-expiration).
     */
    record Expiry(Instant at, String rule) {
        private static final Pattern HEADER =
                Pattern.compile("expiry-date=\"([^\"]*)\", *rule-id=\"(.*)\"");

        static Expiry parse(String header) {
            Matcher parts = HEADER.matcher(header);
            String date = parts.matches() ? parts.group(1) : "";
            try {
                Instant at = DateTimeFormatter.RFC_1123_DATE_TIME.parse(date, Instant::from);
                return new Expiry(at, parts.group(2));
            } catch (DateTimeException malformed) {
                throw new DamagedFile("has an unreadable x-amz-expiration header");
            }
        }
    }

    static MarkerFile of(StoreReader.Start file) {
        return new MarkerFile(nanos(file.bytes()), file.expiration().map(Expiry::parse));
    }

    /** etcd-manager accepts any contents (IsNewCluster), so we must too. */
    private static long nanos(byte[] contents) {
        try {
            String json = new String(contents, StandardCharsets.UTF_8);
            return ControlFile.parse(json).timestamp().orElse(UNDATED.nanos);
        } catch (DamagedFile writtenByHand) {
            return UNDATED.nanos;
        }
    }

    /** In 1970 if the file does not tell. */
    public Instant createdAt() {
        return Instant.EPOCH.plusNanos(nanos);
    }

    /** The command that writes the file. It keeps the time, which may be the sign of a reset. */
    String writeCommand(String url) {
        return "echo '{\"timestamp\":%s}' | aws s3 cp - %s%s"
                .formatted(nanos, CommandWords.quoted(url), StoreAcl.of(System.getenv()).option());
    }

    /**
     * Names the lifecycle rule that will delete the file of this store.
     *
     * @param ifImminent the severity if that happens within 30 days; otherwise it is a warning
     */
    public static Optional<Problem> danger(BackupStore store, Instant now, Severity ifImminent) {
        if (store.markerFile().expiry.isEmpty()) {
            return Optional.empty();
        }
        Expiry expiry = store.markerFile().expiry.get();
        String url = store.markerUrl();
        String when = expiry.at.isAfter(now) ? "On " + DAY.format(expiry.at) : "At any moment";
        String summary =
                ("%s, lifecycle rule %s will delete %s. Seconds later, etcd-manager creates a new,"
                                + " empty cluster, even if etcd is up, and moves the data on every"
                                + " volume to data-trashcan")
                        .formatted(when, expiry.rule, url);
        String hint =
                "exclude control/ from the rule. If it goes by age, this postpones it: "
                        + store.markerFile().writeCommand(url);
        Severity severity = expiry.at.isAfter(now.plus(IMMINENT)) ? Severity.WARNING : ifImminent;
        return Optional.of(
                new Problem(
                        ProblemCode.MARKER_EXPIRES.word(), severity, store.etcd(), summary, hint));
    }
}
