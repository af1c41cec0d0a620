package s3;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The buckets of the account, and the answer to every request. Callers let one request in at a time. */
public final class S3 {

    private final Operations operations;
    private final TreeMap<String, Bucket> buckets = new TreeMap<>();
    private final String region;

    public S3(String region) {
        this(region, () -> false);
    }

    /** @param isNextPageEmpty whether the next page of ListObjectsV2 comes empty although the list goes on */
    public S3(String region, BooleanSupplier isNextPageEmpty) {
        this.region = region;
        this.operations = new Operations(buckets, isNextPageEmpty);
    }

    /** Puts an object there without a request, and makes its bucket, which has versioning as kops recommends for its store. */
    public void put(String bucket, String key, byte[] bytes, Instant at) {
        Bucket into = buckets.computeIfAbsent(bucket, name -> new Bucket(name, region, at));
        into.versioning = "Enabled";
        into.put(key, bytes, Map.of("Content-Type", "binary/octet-stream"), at);
    }

    public static boolean has(String action) {
        return Operations.NAMES.contains(action);
    }

    /** What the request is called in the API reference; empty for one that is not modelled. */
    public String action(S3Request request) {
        return operations.find(request).map(Operations.Operation::name).orElse("");
    }

    /** @throws S3Error for every request that is refused */
    public S3Answer answer(S3Request request) {
        return operations.answer(request);
    }

    public static S3Answer refusal(S3Request request, S3Error error) {
        return error.answer("/" + request.bucket() + (request.key().isEmpty() ? "" : "/" + request.key()), request.isHead());
    }

    /** The contents of all buckets, by key, without a request. */
    public Map<String, byte[]> currentObjects() {
        Map<String, byte[]> objects = new TreeMap<>();
        buckets.values().forEach(bucket -> bucket.objects().forEach(each -> objects.put(each.key(), each.bytes())));
        return objects;
    }
}
