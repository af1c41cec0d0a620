package s3;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

import org.w3c.dom.Element;

/** Calls for buckets, and the lists of what they hold. */
final class BucketCalls {

    /** Begins the place in a token that follows an empty page. No key has this character. */
    private static final String AFTER_EMPTY_PAGE = "\0";

    private final TreeMap<String, Bucket> buckets;
    private final BooleanSupplier isNextPageEmpty;

    BucketCalls(TreeMap<String, Bucket> buckets, BooleanSupplier isNextPageEmpty) {
        this.buckets = buckets;
        this.isNextPageEmpty = isNextPageEmpty;
    }

    /** A bucket answers in its own region only, and names that region to all others. */
    Bucket asked(S3Request request) {
        Bucket bucket = named(request.bucket());
        if (!request.region().equals(bucket.region)) {
            throw new S3Error(301, "PermanentRedirect", "The bucket you are attempting to access must be addressed using the "
                    + "specified endpoint. Please send all future requests to this endpoint.", region(bucket));
        }
        return bucket;
    }

    Bucket named(String name) {
        Bucket bucket = buckets.get(name);
        if (bucket == null) {
            throw new S3Error(404, "NoSuchBucket", "The specified bucket does not exist");
        }
        return bucket;
    }

    private static Map<String, String> region(Bucket bucket) {
        return Map.of("x-amz-bucket-region", bucket.region);
    }

    S3Answer list(S3Request request) {
        XmlText all = new XmlText();
        buckets.values().forEach(b -> all.inside("Bucket",
                new XmlText().element("Name", b.name).element("CreationDate", b.createdAt)));
        return S3Answer.xml("ListAllMyBucketsResult", new XmlText().inside("Buckets", all));
    }

    /** Outside us-east-1 the body must name the region. */
    S3Answer create(S3Request request) {
        String region = request.body().length == 0 ? "us-east-1" : XmlText.read(request.body(), "LocationConstraint").stream()
                .findFirst().map(e -> e.getTextContent()).orElse("us-east-1");
        if (!region.equals(request.region())) {
            throw new S3Error(400, "IllegalLocationConstraintException", "The " + region + " location constraint is "
                    + "incompatible for the region specific endpoint this request was sent to.");
        }
        if (!request.bucket().matches("[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]")) {
            throw new S3Error(400, "InvalidBucketName", "The specified bucket is not valid.");
        }
        if (buckets.containsKey(request.bucket())) {
            throw new S3Error(409, "BucketAlreadyOwnedByYou", "Your previous request to create the named bucket succeeded and "
                    + "you already own it.");
        }
        buckets.put(request.bucket(), new Bucket(request.bucket(), region, request.at()));
        return S3Answer.empty(200, Map.of("Location", "/" + request.bucket()));
    }

    S3Answer delete(S3Request request) {
        if (!asked(request).allVersions().isEmpty()) {
            throw new S3Error(409, "BucketNotEmpty", "The bucket you tried to delete is not empty");
        }
        buckets.remove(request.bucket());
        return S3Answer.empty(204, Map.of());
    }

    S3Answer head(S3Request request) {
        return S3Answer.empty(200, region(asked(request)));
    }

    /** Works from every region. For us-east-1 the answer is empty. */
    S3Answer location(S3Request request) {
        String region = named(request.bucket()).region;
        return S3Answer.xml("LocationConstraint", XmlText.plain(region.equals("us-east-1") ? "" : region));
    }

    /** Every bucket encrypts with SSE-S3 unless its owner chose another way (S3 User Guide, "default encryption"). */
    S3Answer encryption(S3Request request) {
        asked(request);
        return S3Answer.xml("ServerSideEncryptionConfiguration", new XmlText().inside("Rule", new XmlText()
                .inside("ApplyServerSideEncryptionByDefault", new XmlText().element("SSEAlgorithm", "AES256"))
                .element("BucketKeyEnabled", false)));
    }

    S3Answer versioning(S3Request request) {
        String status = asked(request).versioning;
        return S3Answer.xml("VersioningConfiguration", status.isEmpty() ? new XmlText()
                : new XmlText().element("Status", status));
    }

    S3Answer setVersioning(S3Request request) {
        String status = XmlText.read(request.body(), "Status").stream().findFirst().map(e -> e.getTextContent()).orElse("");
        if (!List.of("Enabled", "Suspended").contains(status)) {
            throw new S3Error(400, "MalformedXML", "The XML you provided was not well-formed or did not validate against our "
                    + "published schema");
        }
        asked(request).versioning = status;
        return S3Answer.empty(200, Map.of());
    }

    S3Answer lifecycle(S3Request request) {
        String rules = asked(request).lifecycle;
        if (rules.isEmpty()) {
            throw new S3Error(404, "NoSuchLifecycleConfiguration", "The lifecycle configuration does not exist");
        }
        return S3Answer.xml("LifecycleConfiguration", XmlText.plain(rules));
    }

    /** The old rules go. Nothing is deleted by them here: practice clocks are turned forward by hours, and never by days. */
    S3Answer setLifecycle(S3Request request) {
        List<Element> rules = XmlText.read(request.body(), "Rule");
        boolean isSound = !rules.isEmpty() && rules.stream().allMatch(rule -> XmlText.text(rule, "Status")
                .filter(status -> status.matches("Enabled|Disabled")).isPresent());
        if (!isSound) {
            throw new S3Error(400, "MalformedXML", "The XML you provided was not well-formed or did not validate against our "
                    + "published schema");
        }
        String text = new String(request.body(), StandardCharsets.UTF_8);
        asked(request).lifecycle = text.substring(text.indexOf("<Rule>"), text.lastIndexOf("</Rule>") + "</Rule>".length());
        return S3Answer.empty(200, Map.of());
    }

    /** "This action might return fewer keys than are requested in max-keys": also none, with more to come. */
    S3Answer objectsV2(S3Request request) {
        if (!request.asked("list-type").equals("2")) {
            throw new S3Error(400, "InvalidArgument", "Invalid List Type specified in Request");
        }
        String token = request.asked("continuation-token");
        String from = token.isEmpty() ? request.asked("start-after") : Listing.end(token);
        Listing page = Listing.page(request, asked(request).objects(), from.replace(AFTER_EMPTY_PAGE, ""), "");
        if (isNextPageEmpty.getAsBoolean() && !page.items().isEmpty() && !from.startsWith(AFTER_EMPTY_PAGE)) {
            page = new Listing(List.of(), Set.of(), true, AFTER_EMPTY_PAGE + from, "");
        }
        XmlText list = head(request, page).element("KeyCount", page.items().size() + page.commonPrefixes().size());
        if (!token.isEmpty()) {
            list.element("ContinuationToken", token);
        }
        if (page.isTruncated()) {
            list.element("NextContinuationToken", Listing.token(page.end()));
        }
        return S3Answer.xml("ListBucketResult", written(request, page, list, BucketCalls::object));
    }

    /** "This element is returned only if you have the delimiter request parameter specified." */
    S3Answer objects(S3Request request) {
        Listing page = Listing.page(request, asked(request).objects(), request.asked("marker"), "");
        XmlText list = head(request, page).element("Marker", Listing.named(request, request.asked("marker")));
        if (page.isTruncated() && !request.asked("delimiter").isEmpty()) {
            list.element("NextMarker", Listing.named(request, page.end()));
        }
        return S3Answer.xml("ListBucketResult", written(request, page, list, BucketCalls::object));
    }

    S3Answer versions(S3Request request) {
        Bucket bucket = asked(request);
        Listing page = Listing.page(request, bucket.allVersions(), request.asked("key-marker"),
                request.asked("version-id-marker"));
        XmlText list = head(request, page).element("KeyMarker", Listing.named(request, request.asked("key-marker")))
                .element("VersionIdMarker", request.asked("version-id-marker"));
        if (page.isTruncated()) {
            list.element("NextKeyMarker", Listing.named(request, page.end()));
            if (!page.endVersion().isEmpty()) {
                list.element("NextVersionIdMarker", page.endVersion());
            }
        }
        return S3Answer.xml("ListVersionsResult", written(request, page, list, (version, out) -> {
            out.element("VersionId", version.id())
                    .element("IsLatest", bucket.newest(version.key()).filter(version::equals).isPresent());
            if (version.isDeleteMarker()) {
                out.element("LastModified", version.at());
            } else {
                object(version, out);
            }
        }));
    }

    private static XmlText head(S3Request request, Listing page) {
        XmlText list = new XmlText().element("Name", request.bucket())
                .element("Prefix", Listing.named(request, request.asked("prefix")))
                .element("MaxKeys", request.query().getOrDefault("max-keys", "1000"))
                .element("IsTruncated", page.isTruncated());
        for (Map.Entry<String, String> same : Map.of("delimiter", "Delimiter", "encoding-type", "EncodingType").entrySet()) {
            if (!request.asked(same.getKey()).isEmpty()) {
                list.element(same.getValue(), request.asked(same.getKey()));
            }
        }
        return list;
    }

    private static void object(Version version, XmlText out) {
        out.element("LastModified", version.at()).element("ETag", version.etag()).element("Size", version.bytes().length)
                .element("StorageClass", version.storageClass());
    }

    private static XmlText written(S3Request request, Listing page, XmlText list, BiConsumer<Version, XmlText> body) {
        boolean isOfVersions = request.query().containsKey("versions");
        for (Version version : page.items()) {
            XmlText item = new XmlText().element("Key", Listing.named(request, version.key()));
            body.accept(version, item);
            list.inside(version.isDeleteMarker() ? "DeleteMarker" : isOfVersions ? "Version" : "Contents", item);
        }
        page.commonPrefixes().forEach(prefix -> list.inside("CommonPrefixes",
                new XmlText().element("Prefix", Listing.named(request, prefix))));
        return list;
    }
}
