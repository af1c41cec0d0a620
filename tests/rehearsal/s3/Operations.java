package s3;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The operations that are modelled. An operation, a parameter or a header that is not modelled is refused: an S3 that guesses
 * would hide bugs.
 */
final class Operations {

    /** Parameters of a presigned URL, and the name of the operation that some SDKs add, belong to no operation. */
    private static final String OF_EVERY_REQUEST = "X-Amz-.*|x-id";
    /** The SDK for Java asks with x-amz-te for a checksum behind the bytes, and does without if none comes. */
    private static final Set<String> HEADERS = Set.of("x-amz-date", "x-amz-te", "x-amz-content-sha256", "x-amz-security-token",
            "x-amz-user-agent", "x-amz-decoded-content-length", "x-amz-trailer", "x-amz-sdk-checksum-algorithm",
            "x-amz-checksum-mode", "x-amz-server-side-encryption", "x-amz-copy-source", "x-amz-checksum-crc32",
            "x-amz-checksum-crc32c", "x-amz-checksum-sha1", "x-amz-checksum-sha256", "x-amz-checksum-algorithm",
            "x-amz-copy-source-range", "x-amz-copy-source-if-match", "x-amz-checksum-crc64nvme",
            "x-amz-object-annotation-directive", "x-amz-optional-object-attributes", Version.STORAGE_CLASS, "x-amz-acl");
    private static final List<String> LIST = List.of("prefix", "delimiter", "max-keys", "encoding-type");

    /**
     * @param on     what the path names: nothing, a bucket or an object
     * @param marker the parameter that tells the operation from others of the same method; empty where there is none
     */
    record Operation(String name, String method, On on, String marker, Set<String> parameters,
                     Function<S3Request, S3Answer> handler) {
    }

    private enum On {
        ACCOUNT, BUCKET, OBJECT;

        static On of(S3Request request) {
            return request.bucket().isEmpty() ? ACCOUNT : request.key().isEmpty() ? BUCKET : OBJECT;
        }
    }

    static final Set<String> NAMES = new Operations(new TreeMap<>(), () -> false).all.stream().map(Operation::name)
            .collect(Collectors.toUnmodifiableSet());

    private final List<Operation> all;

    Operations(TreeMap<String, Bucket> buckets, BooleanSupplier isNextPageEmpty) {
        BucketCalls on = new BucketCalls(buckets, isNextPageEmpty);
        ObjectCalls objects = new ObjectCalls(on);
        MultipartCalls multipart = new MultipartCalls(on, objects);
        this.all = List.of(
                operation("ListBuckets", "GET", On.ACCOUNT, "", on::list),
                operation("CreateBucket", "PUT", On.BUCKET, "", on::create),
                operation("DeleteBucket", "DELETE", On.BUCKET, "", on::delete),
                operation("HeadBucket", "HEAD", On.BUCKET, "", on::head),
                operation("GetBucketLocation", "GET", On.BUCKET, "location", on::location),
                operation("GetBucketEncryption", "GET", On.BUCKET, "encryption", on::encryption),
                operation("GetBucketVersioning", "GET", On.BUCKET, "versioning", on::versioning),
                operation("PutBucketVersioning", "PUT", On.BUCKET, "versioning", on::setVersioning),
                operation("GetBucketLifecycleConfiguration", "GET", On.BUCKET, "lifecycle", on::lifecycle),
                operation("PutBucketLifecycleConfiguration", "PUT", On.BUCKET, "lifecycle", on::setLifecycle),
                operation("ListObjectVersions", "GET", On.BUCKET, "versions", on::versions, "key-marker", "version-id-marker"),
                operation("ListObjectsV2", "GET", On.BUCKET, "list-type", on::objectsV2, "continuation-token", "start-after",
                        "fetch-owner"),
                operation("ListObjects", "GET", On.BUCKET, "", on::objects, "marker"),
                operation("DeleteObjects", "POST", On.BUCKET, "delete", objects::deleteAll),
                operation("GetObject", "GET", On.OBJECT, "", objects::get, "versionId"),
                operation("HeadObject", "HEAD", On.OBJECT, "", objects::get, "versionId"),
                operation("PutObject", "PUT", On.OBJECT, "", objects::put),
                operation("CreateMultipartUpload", "POST", On.OBJECT, "uploads", multipart::create),
                operation("UploadPart", "PUT", On.OBJECT, "uploadId", multipart::upload, "partNumber"),
                operation("CompleteMultipartUpload", "POST", On.OBJECT, "uploadId", multipart::complete),
                operation("AbortMultipartUpload", "DELETE", On.OBJECT, "uploadId", multipart::abort),
                operation("GetObjectTagging", "GET", On.OBJECT, "tagging", objects::tagging),
                operation("PutObjectTagging", "PUT", On.OBJECT, "tagging", objects::setTagging),
                operation("DeleteObject", "DELETE", On.OBJECT, "", objects::delete, "versionId"));
    }

    private static Operation operation(String name, String method, On on, String marker,
                                       Function<S3Request, S3Answer> handler, String... own) {
        Stream<String> listed = name.startsWith("ListObject") ? LIST.stream() : Stream.of();
        return new Operation(name, method, on, marker, Stream.of(Stream.of(own), listed, Stream.of(marker))
                .flatMap(names -> names).collect(Collectors.toUnmodifiableSet()), handler);
    }

    Optional<Operation> find(S3Request request) {
        return all.stream().filter(o -> o.method.equals(request.method()) && o.on == On.of(request))
                .filter(o -> o.marker.isEmpty() || request.query().containsKey(o.marker))
                .filter(o -> request.query().keySet().stream()
                        .allMatch(name -> o.parameters.contains(name) || name.matches(OF_EVERY_REQUEST)))
                .findFirst();
    }

    S3Answer answer(S3Request request) {
        Operation operation = find(request).orElseThrow(() -> S3Error.notImplemented(request.method() + " with "
                + (request.query().isEmpty() ? "this path" : String.join(", ", request.query().keySet()))));
        for (Map.Entry<String, String> header : request.headers().entrySet()) {
            String name = header.getKey();
            if (name.startsWith("x-amz-") && !HEADERS.contains(name) && !name.startsWith(ObjectCalls.METADATA)) {
                throw S3Error.notImplemented("the header " + name);
            }
        }
        return operation.handler.apply(request);
    }
}
