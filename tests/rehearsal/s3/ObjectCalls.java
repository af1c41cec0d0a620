package s3;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.w3c.dom.Element;

/** Calls for objects. */
final class ObjectCalls {

    static final String METADATA = "x-amz-meta-";
    private static final String VERSION_ID = "x-amz-version-id";
    private static final String DELETE_MARKER = "x-amz-delete-marker";
    private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{0,18})-([0-9]{0,18})");

    private final BucketCalls buckets;

    ObjectCalls(BucketCalls buckets) {
        this.buckets = buckets;
    }

    /** For a HEAD the same without the bytes: the web server leaves them out. */
    S3Answer get(S3Request request) {
        Version version = asked(buckets.asked(request), request.key(), request.asked("versionId"));
        if (version.isArchived() && request.method().equals("GET")) {
            throw new S3Error(403, "InvalidObjectState", "The operation is not valid for the object's storage class");
        }
        if (request.header("if-match").filter(tag -> !tag.equals(version.etag())).isPresent()) {
            throw new S3Error(412, "PreconditionFailed", "At least one of the pre-conditions you specified did not hold");
        }
        if (request.header("if-none-match").filter(version.etag()::equals).isPresent()) {
            return S3Answer.empty(304, Map.of("ETag", version.etag()));
        }
        Map<String, String> headers = new TreeMap<>(version.headers());
        headers.putAll(Map.of("ETag", version.etag(), "Last-Modified", DateTimeFormatter.RFC_1123_DATE_TIME.format(
                version.at().atZone(ZoneOffset.UTC)), "Accept-Ranges", "bytes", "x-amz-server-side-encryption", "AES256"));
        identify(version, headers);
        if (request.asked("versionId").isEmpty()) {
            Expiration.of(buckets.asked(request), version).ifPresent(expiry -> headers.put("x-amz-expiration", expiry.header()));
        }
        byte[] bytes = version.bytes();
        Optional<String> range = request.header("range");
        if (range.isPresent() || !request.header("x-amz-checksum-mode").orElse("").equals("ENABLED")) {
            headers.keySet().removeIf(name -> name.startsWith(Checksums.PREFIX));
        }
        if (range.isEmpty()) {
            return new S3Answer(200, headers, bytes);
        }
        int[] part = part(range.get(), bytes.length);
        headers.put("Content-Range", "bytes " + part[0] + "-" + (part[1] - 1) + "/" + bytes.length);
        return new S3Answer(206, headers, Arrays.copyOfRange(bytes, part[0], part[1]));
    }

    S3Answer tagging(S3Request request) {
        Bucket bucket = buckets.asked(request);
        asked(bucket, request.key(), "");
        return S3Answer.xml("Tagging", new XmlText().inside("TagSet",
                XmlText.plain(bucket.tags.getOrDefault(request.key(), ""))));
    }

    S3Answer setTagging(S3Request request) {
        Bucket bucket = buckets.asked(request);
        asked(bucket, request.key(), "");
        XmlText tags = new XmlText();
        XmlText.read(request.body(), "Tag").forEach(tag -> tags.inside("Tag", new XmlText()
                .element("Key", XmlText.text(tag, "Key").orElse("")).element("Value", XmlText.text(tag, "Value").orElse(""))));
        bucket.tags.put(request.key(), tags.toString());
        return S3Answer.empty(200, Map.of());
    }

    private static Version asked(Bucket bucket, String key, String id) {
        Version version = (id.isEmpty() ? bucket.newest(key) : bucket.version(key, id)).orElseThrow(() -> id.isEmpty()
                ? S3Error.noSuchKey() : new S3Error(404, "NoSuchVersion", "The specified version does not exist."));
        if (version.isDeleteMarker()) {
            Map<String, String> marked = Map.of(DELETE_MARKER, "true", VERSION_ID, version.id());
            throw id.isEmpty() ? new S3Error(404, "NoSuchKey", "The specified key does not exist.", marked)
                    : new S3Error(405, "MethodNotAllowed", "The specified method is not allowed against this resource.", marked);
        }
        return version;
    }

    /** From the first byte to the one after the last. */
    private static int[] part(String range, int length) {
        Matcher asked = RANGE.matcher(range);
        if (!asked.matches() || asked.group(1).isEmpty() && asked.group(2).isEmpty()) {
            return new int[] {0, length};
        }
        long from = asked.group(1).isEmpty() ? Math.max(0, length - Long.parseLong(asked.group(2)))
                : Long.parseLong(asked.group(1));
        long to = asked.group(1).isEmpty() || asked.group(2).isEmpty() ? length
                : Math.min(length, Long.parseLong(asked.group(2)) + 1);
        if (from >= to) {
            throw new S3Error(416, "InvalidRange", "The requested range is not satisfiable");
        }
        return new int[] {(int) from, (int) to};
    }

    /** A PUT with the header x-amz-copy-source is a CopyObject. So an older version becomes the newest again. */
    S3Answer put(S3Request request) {
        Bucket bucket = buckets.asked(request);
        if (request.header("if-match").or(() -> request.header("if-none-match")).isPresent()) {
            throw S3Error.notImplemented("conditional writes");
        }
        Optional<String> source = request.header("x-amz-copy-source");
        if (source.isPresent()) {
            return copied(bucket, request, S3Request.decoded(source.get()));
        }
        Checksums.Payload payload = Checksums.Payload.of(request);
        Map<String, String> headers = new TreeMap<>(payload.checksums());
        headers.put("Content-Type", request.header("content-type").orElse("binary/octet-stream"));
        request.headers().forEach((name, value) -> {
            if (name.startsWith(METADATA) || name.equals(Version.STORAGE_CLASS)) {
                headers.put(name, value);
            }
        });
        Version version = bucket.put(request.key(), payload.bytes(), headers, request.at());
        Map<String, String> answer = new TreeMap<>(payload.checksums());
        answer.putAll(Map.of("ETag", version.etag(), "x-amz-server-side-encryption", "AES256"));
        identify(version, answer);
        return S3Answer.empty(200, answer);
    }

    private S3Answer copied(Bucket into, S3Request request, String source) {
        String[] path = source.replaceFirst("^/", "").split("\\?versionId=", 2);
        String[] names = path[0].split("/", 2);
        if (names.length != 2) {
            throw new S3Error(400, "InvalidArgument", "Copy Source must mention the source bucket and key: "
                    + "sourcebucket/sourcekey");
        }
        if (path.length == 1 && names[0].equals(into.name) && names[1].equals(request.key())) {
            throw new S3Error(400, "InvalidRequest", "This copy request is illegal because it is trying to copy an object to "
                    + "itself without changing the object's metadata, storage class, website redirect location or encryption "
                    + "attributes.");
        }
        Version from = asked(buckets.named(names[0]), names[1], path.length == 2 ? path[1] : "");
        Version copy = into.put(request.key(), from.bytes(), from.headers(), request.at());
        Map<String, String> headers = new TreeMap<>();
        identify(copy, headers);
        return S3Answer.xml(200, headers, "CopyObjectResult", new XmlText().element("LastModified", copy.at())
                .element("ETag", copy.etag()));
    }

    private static void identify(Version version, Map<String, String> headers) {
        if (!version.id().equals(Version.NO_ID)) {
            headers.put(VERSION_ID, version.id());
        }
    }

    S3Answer delete(S3Request request) {
        Map<String, String> headers = new TreeMap<>();
        deleted(buckets.asked(request), request.key(), request.asked("versionId"), request.at()).ifPresent(version -> {
            headers.put(VERSION_ID, version.id());
            if (version.isDeleteMarker()) {
                headers.put(DELETE_MARKER, "true");
            }
        });
        return S3Answer.empty(204, headers);
    }

    /** An object that is not there counts as deleted. */
    private static Optional<Version> deleted(Bucket bucket, String key, String id, Instant at) {
        return id.isEmpty() ? bucket.delete(key, at) : bucket.delete(key, id);
    }

    S3Answer deleteAll(S3Request request) {
        Bucket bucket = buckets.asked(request);
        Checksums.Payload payload = Checksums.Payload.of(request);
        XmlText all = new XmlText();
        boolean isQuiet = XmlText.read(payload.bytes(), "Quiet").stream().anyMatch(e -> e.getTextContent().equals("true"));
        for (Element object : XmlText.read(payload.bytes(), "Object")) {
            String key = XmlText.text(object, "Key").orElse("");
            Optional<String> id = XmlText.text(object, "VersionId").filter(text -> !text.isEmpty());
            Optional<Version> version = deleted(bucket, key, id.orElse(""), request.at());
            XmlText said = new XmlText().element("Key", key);
            id.ifPresent(one -> said.element("VersionId", one));
            version.filter(Version::isDeleteMarker).ifPresent(marker -> said.element("DeleteMarker", true)
                    .element("DeleteMarkerVersionId", marker.id()));
            if (!isQuiet) {
                all.inside("Deleted", said);
            }
        }
        return S3Answer.xml("DeleteResult", all);
    }
}
