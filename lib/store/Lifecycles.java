package store;

import aws.AwsFailure;
import aws.Connection;

import cluster.CommandWords;
import cluster.Plural;

import report.Problem;
import report.Problem.Severity;

import store.Lifecycles.LifecycleRule.StoredObject;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Finds the rules of buckets that will delete what etcd-manager goes by.
 *
 * @param rules those that were read, by bucket
 * @param unread the first read that has failed, by bucket
 */
public record Lifecycles(
        Connection connection,
        StoreReader reader,
        Map<String, List<LifecycleRule>> rules,
        Map<String, Problem> unread) {
    private static final DateTimeFormatter DAY =
            DateTimeFormatter.ofPattern("d MMMM yyyy", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    /** A rule that deletes the marker within this time can fail a scheduled check. */
    private static final Duration IMMINENT = Duration.ofDays(30);

    /** What speaks against the buckets of these stores. Rules that cannot be read are a note. */
    public static List<Problem> dangers(
            Connection connection, List<BackupStore> stores, Instant now) {
        return dangers(connection, stores, now, Severity.WARNING);
    }

    /**
     * @param ifImminent the severity of a rule that deletes the marker within 30 days
     */
    public static List<Problem> dangers(
            Connection connection, List<BackupStore> stores, Instant now, Severity ifImminent) {
        if (stores.isEmpty()) {
            return List.of();
        }
        List<Problem> dangers = new ArrayList<>();
        Map<String, Problem> unread = new LinkedHashMap<>();
        try (StoreReader reader = new StoreReader(connection, StoreReader.QUICK)) {
            Lifecycles lifecycles = new Lifecycles(connection, reader, new HashMap<>(), unread);
            for (BackupStore store : stores) {
                if (store.marker() != BackupStore.Marker.MISSING) {
                    lifecycles
                            .orNote(store, () -> lifecycles.danger(store, now, ifImminent))
                            .ifPresent(dangers::add);
                }
            }
            for (BackupStore store : stores) {
                lifecycles.orNote(store, () -> lifecycles.archived(store)).ifPresent(dangers::add);
            }
        }
        dangers.addAll(unread.values());
        return dangers;
    }

    /** A failed read must not hide what the other reads show. Each bucket gets one note. */
    private <T> Optional<T> orNote(BackupStore store, Supplier<Optional<T>> read) {
        try {
            return read.get();
        } catch (AwsFailure failure) {
            ProblemCode code = ProblemCode.RULES_UNREAD;
            unread.putIfAbsent(
                    StoreReader.Place.of(store.url()).bucket(),
                    Problem.note(code, store.url(), failure.getMessage(), code.remedy()));
            return Optional.empty();
        }
    }

    private List<LifecycleRule> rules(StoreReader.Place place, boolean archives) {
        if (unread.containsKey(place.bucket()) && !rules.containsKey(place.bucket())) {
            return List.of();
        }
        List<LifecycleRule> all =
                rules.computeIfAbsent(
                        place.bucket(),
                        bucket ->
                                connection.ask(
                                        "reading the lifecycle rules of "
                                                + bucket
                                                + " (s3:GetLifecycleConfiguration)",
                                        () -> reader.rules(bucket)));
        return all.stream().filter(rule -> rule.archives() == archives).toList();
    }

    /**
     * The rule that moves backups to Glacier. etcd-manager has moved the data of all members away
     * before it finds that it cannot read such a backup (v3.0.20260707, pkg/controller/restore.go).
     */
    private Optional<Problem> archived(BackupStore store) {
        if (store.newest().isEmpty()) {
            return Optional.empty();
        }
        String url = store.url() + "/" + store.newest().get() + "/etcd.backup.gz";
        StoreReader.Place place = StoreReader.Place.of(url);
        for (LifecycleRule rule : rules(place, true)) {
            Optional<StoredObject> backup =
                    connection.ask("reading " + url, () -> reader.object(place));
            if (backup.flatMap(object -> rule.deletes(object, Map.of())).isPresent()) {
                String age = rule.days() > 0 ? " older than " + Plural.of(rule.days(), "day") : "";
                return Optional.of(
                        Problem.warning(
                                ProblemCode.BACKUPS_ARCHIVED,
                                store.etcd(),
                                "lifecycle rule "
                                        + rule.id()
                                        + " moves backups"
                                        + age
                                        + " to Glacier. etcd-manager cannot read them there, and a"
                                        + " restore moves every member's data aside before it"
                                        + " fails",
                                "exclude the backups from the rule: aws s3api"
                                        + " get-bucket-lifecycle-configuration --bucket "
                                        + place.bucket()));
            }
        }
        return Optional.empty();
    }

    /** The first rule that deletes the marker of this store. */
    private Optional<Problem> danger(BackupStore store, Instant now, Severity ifImminent) {
        String url = store.markerUrl();
        StoreReader.Place place = StoreReader.Place.of(url);
        List<LifecycleRule> all = rules(place, false);
        if (all.isEmpty()) {
            return Optional.empty();
        }
        Optional<StoredObject> found = connection.ask("reading " + url, () -> reader.object(place));
        if (found.isEmpty()) {
            return Optional.empty();
        }
        StoredObject marker = found.get();
        boolean goByTags =
                all.stream()
                        .filter(rule -> rule.aimsAt(marker.key(), marker.size()))
                        .anyMatch(rule -> !rule.tags().isEmpty());
        Map<String, String> tags = goByTags ? tagsOf(store, url) : Map.of();
        return all.stream()
                .filter(rule -> rule.deletes(marker, tags).isPresent())
                .min(Comparator.comparing(rule -> rule.deletes(marker, tags).get()))
                .map(rule -> {
                    Instant at = rule.deletes(marker, tags).get();
                    return problem(store, url, rule, at, now, ifImminent);
                });
    }

    /** If they cannot be read, the note says so, and the rules without tags still apply. */
    private Map<String, String> tagsOf(BackupStore store, String url) {
        String doing = "reading the tags of " + url + " (s3:GetObjectTagging)";
        StoreReader.Place place = StoreReader.Place.of(url);
        return orNote(store, () -> Optional.of(connection.ask(doing, () -> reader.tags(place))))
                .orElse(Map.of());
    }

    private static Problem problem(
            BackupStore store,
            String url,
            LifecycleRule rule,
            Instant at,
            Instant now,
            Severity ifImminent) {
        String when = at.isAfter(now) ? "On " + DAY.format(at) : "At any moment";
        String renewed =
                rule.date().isPresent()
                        ? ""
                        : "; to postpone it by "
                                + Plural.of(rule.days(), "day")
                                + ": echo '{\"timestamp\":1}' | aws s3 cp - "
                                + CommandWords.quoted(url)
                                + StoreAcl.of(System.getenv()).option();
        return new Problem(
                ProblemCode.MARKER_EXPIRES.word(),
                at.isAfter(now.plus(IMMINENT)) ? Severity.WARNING : ifImminent,
                store.etcd(),
                when
                        + ", lifecycle rule "
                        + rule.id()
                        + " will delete "
                        + url
                        + ". Seconds later, etcd-manager creates a new, empty cluster, even if"
                        + " etcd is up, and moves the data on every volume to data-trashcan",
                "exclude control/ from the rule: aws s3api get-bucket-lifecycle-configuration"
                        + " --bucket "
                        + StoreReader.Place.of(url).bucket()
                        + renewed);
    }

    /**
     * A rule by which S3 deletes the newest version of objects, or moves it to Glacier, where
     * nobody can read it at once (S3 User Guide, "Expiring objects" and "Lifecycle configuration
     * elements"). Where the bucket keeps versions, a deleted object is hidden, which is the same to
     * whoever reads it.
     *
     * @param prefix of the keys that the rule is for
     * @param tags that an object must all have
     * @param above the object must have more bytes; -1 for any size
     * @param below the object must have fewer bytes; {@link Long#MAX_VALUE} for any size
     * @param days after which an object expires; 0 where its age does not count
     * @param date from which on every such object expires
     * @param archives whether objects move to Glacier then, and are not deleted
     */
    public record LifecycleRule(
            String id,
            boolean isEnabled,
            String prefix,
            Map<String, String> tags,
            long above,
            long below,
            int days,
            Optional<Instant> date,
            boolean archives) {

        /** An object as the rule sees it. */
        public record StoredObject(String key, long size, Instant writtenAt) {}

        /** What the same rule does at another time: it moves the same objects to Glacier. */
        LifecycleRule archiving(int after, Optional<Instant> from) {
            return new LifecycleRule(id, isEnabled, prefix, tags, above, below, after, from, true);
        }

        /**
         * Whether the rule would delete or move objects of this key and size, if they have its
         * tags.
         */
        public boolean aimsAt(String key, long size) {
            boolean hasTime = days > 0 || date.isPresent();
            if (!isEnabled || !hasTime) {
                return false;
            }
            boolean hasItsSize = size > above && size < below;
            return hasItsSize && key.startsWith(prefix);
        }

        /** When S3 deletes the object; empty where it does not. */
        public Optional<Instant> deletes(StoredObject object, Map<String, String> objectTags) {
            if (!aimsAt(object.key, object.size)
                    || !objectTags.entrySet().containsAll(tags.entrySet())) {
                return Optional.empty();
            }
            if (date.isPresent()) {
                return date;
            }
            // "rounding the resulting time to the next day midnight UTC"
            Instant end = object.writtenAt.plus(days, ChronoUnit.DAYS);
            Instant midnight = end.truncatedTo(ChronoUnit.DAYS);
            return Optional.of(midnight.equals(end) ? end : midnight.plus(1, ChronoUnit.DAYS));
        }
    }
}
