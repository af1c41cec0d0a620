package store;

import java.io.IOException;
import java.time.Duration;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

import aws.Connection;
import software.amazon.awssdk.core.exception.RetryableException;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.OptionalObjectAttributes;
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

    /**
     * The first bytes of an object.
     *
     * @param expiration the header x-amz-expiration
     */
    record Start(byte[] bytes, Optional<String> expiration) {
    }

    /** At most this many bytes of an object; empty if it does not exist. */
    Optional<Start> start(String url, int limit) {
        Place place = Place.of(url);
        try {
            return Optional.of(s3.getObject(r -> r.bucket(place.bucket).key(place.key),
                    (response, body) -> new Start(firstBytes(body, limit), Optional.ofNullable(response.expiration()))));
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

    /** The size of an object, from a listing; 0 if it does not exist. */
    public long size(Place place) {
        return s3.listObjectsV2Paginator(r -> r.bucket(place.bucket).prefix(place.key)).contents().stream()
                .filter(object -> object.key().equals(place.key)).mapToLong(S3Object::size).sum();
    }

    @Override
    public void close() {
        s3.close();
    }
}
