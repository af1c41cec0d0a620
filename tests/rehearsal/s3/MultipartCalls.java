package s3;

import org.w3c.dom.Element;

import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Multipart uploads and copies, which the AWS CLI uses from 8 MiB on. */
final class MultipartCalls {
    private static final int SMALLEST_PART = 5 << 20;

    private final BucketCalls buckets;
    private final ObjectCalls objects;

    /** By upload id and part number. */
    private final Map<String, Map<String, byte[]>> uploads = new HashMap<>();

    MultipartCalls(BucketCalls buckets, ObjectCalls objects) {
        this.buckets = buckets;
        this.objects = objects;
    }

    S3Answer create(S3Request request) {
        XmlText answer = naming(request);
        String id = UUID.randomUUID().toString();
        uploads.put(id, new HashMap<>());
        return S3Answer.xml("InitiateMultipartUploadResult", answer.element("UploadId", id));
    }

    /** With the header x-amz-copy-source, it is an UploadPartCopy. */
    S3Answer upload(S3Request request) {
        Optional<String> source = request.header("x-amz-copy-source");
        byte[] bytes =
                source.isPresent()
                        ? copied(request, source.get())
                        : Checksums.Payload.of(request).bytes();
        parts(request).put(request.asked("partNumber"), bytes);
        return source.isPresent()
                ? S3Answer.xml("CopyPartResult", new XmlText().element("ETag", etag(bytes)))
                : S3Answer.empty(200, Map.of("ETag", etag(bytes)));
    }

    private byte[] copied(S3Request request, String source) {
        Map<String, List<String>> headers = new HashMap<>();
        request.header("authorization")
                .ifPresent(value -> headers.put("authorization", List.of(value)));
        for (String name : List.of("range", "if-match")) {
            request.header("x-amz-copy-source-" + name)
                    .ifPresent(value -> headers.put(name, List.of(value)));
        }
        URI path = URI.create(source.replaceFirst("^/?", "/"));
        return objects.get(S3Request.of("GET", path, headers, new byte[0], request.at())).body();
    }

    S3Answer complete(S3Request request) {
        ByteArrayOutputStream whole = new ByteArrayOutputStream();
        int previousSize = SMALLEST_PART;
        for (Element part : XmlText.read(request.body(), "Part")) {
            byte[] bytes = parts(request).get(XmlText.text(part, "PartNumber").orElse(""));
            if (bytes == null || !XmlText.text(part, "ETag").equals(Optional.of(etag(bytes)))) {
                throw new S3Error(400, "InvalidPart", "A specified part could not be found.");
            }
            if (previousSize < SMALLEST_PART) {
                throw new S3Error(
                        400, "EntityTooSmall", "A part is smaller than the minimum size.");
            }
            previousSize = bytes.length;
            whole.writeBytes(bytes);
        }
        Version stored =
                buckets.asked(request)
                        .put(request.key(), whole.toByteArray(), Map.of(), request.at());
        uploads.remove(request.asked("uploadId"));
        return S3Answer.xml(
                "CompleteMultipartUploadResult", naming(request).element("ETag", stored.etag()));
    }

    S3Answer abort(S3Request request) {
        parts(request);
        uploads.remove(request.asked("uploadId"));
        return S3Answer.empty(204, Map.of());
    }

    private Map<String, byte[]> parts(S3Request request) {
        return Optional.ofNullable(uploads.get(request.asked("uploadId")))
                .orElseThrow(() -> new S3Error(404, "NoSuchUpload", "The upload does not exist."));
    }

    private XmlText naming(S3Request request) {
        return new XmlText()
                .element("Bucket", buckets.asked(request).name)
                .element("Key", request.key());
    }

    private static String etag(byte[] bytes) {
        return '"' + Checksums.md5(bytes) + '"';
    }
}
