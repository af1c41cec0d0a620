package s3;

import java.time.Instant;
import java.util.Map;

/**
 * One version of an object, or a delete marker.
 *
 * @param id      {@code null} as text for an object that was written while the bucket had no versioning
 * @param headers what a GET answers beside the bytes
 */
record Version(String key, String id, Instant at, boolean isDeleteMarker, byte[] bytes, Map<String, String> headers, String etag) {

    static final String NO_ID = "null";
    static final String STORAGE_CLASS = "x-amz-storage-class";

    Version(String key, String id, Instant at, boolean isDeleteMarker, byte[] bytes, Map<String, String> headers) {
        this(key, id, at, isDeleteMarker, bytes, headers, '"' + Checksums.md5(bytes) + '"');
    }

    String storageClass() {
        return headers.getOrDefault(STORAGE_CLASS, "STANDARD");
    }

    /** S3 API Reference, GetObject: such an object must be restored first, which is not modelled. */
    boolean isArchived() {
        return storageClass().matches("GLACIER|DEEP_ARCHIVE");
    }
}
