package store;

import java.io.IOException;
import java.time.Duration;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import aws.Connection;
import store.Lifecycles.LifecycleRule;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ExpirationStatus;
import software.amazon.awssdk.services.s3.model.LifecycleExpiration;
import software.amazon.awssdk.services.s3.model.LifecycleRuleAndOperator;
import software.amazon.awssdk.services.s3.model.LifecycleRuleFilter;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.services.s3.model.S3Object;
import software.amazon.awssdk.services.s3.model.TransitionStorageClass;

/** Reads objects of S3 by their URL. */
public final class StoreReader implements AutoCloseable {
    /** Enough for a whole backup. */
    public static final Duration LONG = Duration.ofMinutes(30);
    static final Duration QUICK = Duration.ofSeconds(30);
    /** An object must be restored from these before anybody can read it. */
    private static final Set<TransitionStorageClass> ARCHIVES =
            EnumSet.of(TransitionStorageClass.GLACIER, TransitionStorageClass.DEEP_ARCHIVE);

    private final S3Client s3;

    /**
     * The bucket may be in another region than the cluster.
     *
     * @param longest what one call may take
     */
    public StoreReader(Connection connection, Duration longest) {
        s3 = connection.ofS3(S3Client.builder().crossRegionAccessEnabled(true), longest);
    }

    /** For the one class that writes. */
    public S3Client s3() {
        return s3;
    }

    public record Place(String bucket, String key) {
        public static Place of(String url) {
            String[] parts = url.substring("s3://".length()).split("/", 2);
            return new Place(parts[0], parts.length == 2 ? parts[1] : "");
        }
    }

    /** At most this many bytes of an object; empty if it does not exist. */
    Optional<byte[]> firstBytes(String url, int limit) {
        Place place = Place.of(url);
        try {
            return Optional.of(s3.getObject(r -> r.bucket(place.bucket).key(place.key), (response, body) -> firstBytes(body, limit)));
        } catch (NoSuchKeyException none) {
            return Optional.empty();
        }
    }

    private static byte[] firstBytes(AbortableInputStream body, int limit) {
        try {
            byte[] bytes = body.readNBytes(limit);
            if (bytes.length == limit) {
                body.abort(); // Closing the stream could download the rest.
            }
            return bytes;
        } catch (IOException cut) {
            throw RetryableException.create("the response was cut off", cut);
        }
    }

    /** Writes an object to a file that does not exist yet. */
    Path download(String url, Path to) {
        Place place = Place.of(url);
        s3.getObject(r -> r.bucket(place.bucket).key(place.key), to);
        return to;
    }

    /** By name, the objects in a folder. */
    Map<String, S3Object> objects(String url, OptionalObjectAttributes... also) {
        Place folder = Place.of(url + "/");
        Map<String, S3Object> objects = new TreeMap<>();
        s3.listObjectsV2Paginator(r -> r.bucket(folder.bucket).prefix(folder.key).optionalObjectAttributes(also)).contents()
                .forEach(object -> objects.put(object.key().substring(folder.key.length()), object));
        return objects;
    }

    /** A restored object keeps its storage class, and has an expiry date while it is readable (S3 API Reference, RestoreStatus). */
    static boolean isArchived(S3Object object) {
        boolean isRestored = object.restoreStatus() != null && object.restoreStatus().restoreExpiryDate() != null;
        return !isRestored && ARCHIVES.contains(TransitionStorageClass.fromValue(object.storageClassAsString()));
    }

    /** The rules of a bucket that delete objects or move them to Glacier; none where it has no rules. */
    List<LifecycleRule> rules(String bucket) {
        try {
            return s3.getBucketLifecycleConfiguration(r -> r.bucket(bucket)).rules().stream()
                    .flatMap(StoreReader::effects).toList();
        } catch (S3Exception none) {
            if ("NoSuchLifecycleConfiguration".equals(none.awsErrorDetails().errorCode())) {
                return List.of();
            }
            throw none;
        }
    }

    private static Stream<LifecycleRule> effects(software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
        LifecycleRule deletes = rule(rule);
        return Stream.concat(Stream.of(deletes), rule.transitions().stream().filter(to -> ARCHIVES.contains(to.storageClass()))
                .map(to -> deletes.archiving(to.days() == null ? 0 : Math.max(1, to.days()), Optional.ofNullable(to.date()))));
    }

    /** A rule has its filter in one of three forms: a prefix of old, one condition, or several with "and". */
    private static LifecycleRule rule(software.amazon.awssdk.services.s3.model.LifecycleRule rule) {
        LifecycleRuleFilter filter = rule.filter() == null ? LifecycleRuleFilter.builder().build() : rule.filter();
        LifecycleRuleAndOperator and = filter.and() == null ? LifecycleRuleAndOperator.builder().build() : filter.and();
        Map<String, String> tags = new TreeMap<>();
        and.tags().forEach(tag -> tags.put(tag.key(), tag.value()));
        Optional.ofNullable(filter.tag()).ifPresent(tag -> tags.put(tag.key(), tag.value()));
        String old = rule.getValueForField("Prefix", String.class).orElse(null); // its method is deprecated
        LifecycleExpiration expiration = rule.expiration() == null ? LifecycleExpiration.builder().build() : rule.expiration();
        return new LifecycleRule(Objects.requireNonNullElse(rule.id(), ""), rule.status() == ExpirationStatus.ENABLED,
                Stream.of(old, filter.prefix(), and.prefix()).filter(Objects::nonNull).findFirst().orElse(""), tags,
                first(-1, filter.objectSizeGreaterThan(), and.objectSizeGreaterThan()),
                first(Long.MAX_VALUE, filter.objectSizeLessThan(), and.objectSizeLessThan()),
                expiration.days() == null ? 0 : expiration.days(), Optional.ofNullable(expiration.date()), false);
    }

    private static long first(long otherwise, Long... values) {
        return Stream.of(values).filter(Objects::nonNull).findFirst().orElse(otherwise);
    }

    /** An object as a rule sees it; empty where there is none. */
    public Optional<LifecycleRule.StoredObject> object(Place place) {
        return s3.listObjectsV2Paginator(r -> r.bucket(place.bucket).prefix(place.key)).contents().stream()
                .filter(object -> object.key().equals(place.key))
                .map(object -> new LifecycleRule.StoredObject(object.key(), object.size(), object.lastModified())).findFirst();
    }

    Map<String, String> tags(Place place) {
        Map<String, String> tags = new TreeMap<>();
        s3.getObjectTagging(r -> r.bucket(place.bucket).key(place.key)).tagSet().forEach(tag -> tags.put(tag.key(), tag.value()));
        return tags;
    }

    @Override
    public void close() {
        s3.close();
    }
}
