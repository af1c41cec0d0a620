package practice;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import iam.Policy;
import iam.Question;

/**
 * Asks the policy that the cloud was given, if any, as AWS asks it: once for each resource of a call, with the condition keys
 * that the Service Authorization Reference lists for the action and the resource. Instances have a role of their own.
 */
final class Access {

    private static final Map<String, Kind> MADE = Map.of("CreateSnapshot", Kind.SNAPSHOT, "CreateSnapshots", Kind.SNAPSHOT,
            "CopySnapshot", Kind.SNAPSHOT, "CreateVolume", Kind.VOLUME, "CopyVolumes", Kind.VOLUME,
            "RunInstances", Kind.INSTANCE);
    private static final Pattern ID = Pattern.compile(
            "(InstanceSpecification\\.)?(Source)?(Volume|Snapshot|Instance|Resource)Id(\\.[0-9]+)?");
    /** EBS User Guide, "Requirements for Amazon EBS encryption". DescribeKey is left out: it encrypts nothing. */
    private static final List<String> TO_ENCRYPT = List.of("CreateGrant", "Decrypt", "GenerateDataKeyWithoutPlaintext",
            "ReEncryptFrom", "ReEncryptTo");
    /** Operations of S3 that need the permission for another one (S3 User Guide, "Required permissions"). */
    private static final Map<String, String> OF_S3 = Map.of("ListObjectsV2", "ListBucket", "ListObjects", "ListBucket",
            "HeadBucket", "ListBucket", "HeadObject", "GetObject", "ListBuckets", "ListAllMyBuckets",
            "ListObjectVersions", "ListBucketVersions", "DeleteObjects", "DeleteObject",
            "GetBucketLifecycleConfiguration", "GetLifecycleConfiguration",
            "PutBucketLifecycleConfiguration", "PutLifecycleConfiguration");
    /** S3 User Guide, "Using server-side encryption with AWS KMS keys". */
    private static final Map<String, String> OF_BUCKET_KEY = Map.of("GetObject", "kms:Decrypt", "PutObject", "kms:GenerateDataKey");

    /** IAM knows no regions: one policy holds in all of them. */
    static final class Rules {
        private final Set<Question> asked = new LinkedHashSet<>();
        private final Refusals refusals = new Refusals();
        private Optional<Policy> policy = Optional.empty();
    }

    private final Account account;
    private final Rules rules;

    Access(Account account, Rules rules) {
        this.account = account;
        this.rules = rules;
    }

    void follow(Optional<Policy> given) {
        rules.policy = given;
        rules.asked.clear();
    }

    /** What the policy was asked since it was given. */
    Set<Question> asked() {
        return Set.copyOf(rules.asked);
    }

    Refusals refusals() {
        return rules.refusals;
    }

    static boolean creates(String action) {
        return MADE.containsKey(action);
    }

    private boolean isFree(String caller) {
        return rules.policy.isEmpty() && rules.refusals.isEmpty() || caller.equals(Cloud.ADMINISTRATOR)
                || account.instances.find(caller).isPresent();
    }

    void check(String caller, String action, Call call) {
        if (isFree(caller) || action.equals("GetCallerIdentity")) {
            return;
        }
        if (AutoScaling.VERSION.equals(call.form().get("Version"))) {
            checkGroup(action, call.text(AutoScaling.GROUP).orElse(""));
            return;
        }
        if (action.matches("(Describe|List).*")) {
            ask("ec2:" + action, "*", Map.of());
            return;
        }
        Map<String, List<String>> requested = requested(call.form());
        boolean isTagging = action.endsWith("Tags");
        // A copy is asked for in the region that gets it.
        Account source = call.gets(OtherAnswer.COPY_SOURCE_IN_DESTINATION) ? account
                : call.text("SourceRegion").map(account::in).orElse(account);
        for (String id : resources(action, call)) {
            Map<String, List<String>> context = tags(id);
            context.putAll(isTagging ? requested : Map.of());
            call.text("LockDuration").ifPresent(days -> context.put("ec2:SnapshotLockDuration", List.of(days)));
            ask("ec2:" + action, source.access.arn(id), context);
        }
        Optional.ofNullable(MADE.get(action)).map(made -> arn(made, "*")).ifPresent(arn -> {
            ask("ec2:" + action, arn, requested);
            if (!requested.isEmpty()) { // EC2 User Guide, "Grant permission to tag ... resources during creation"
                requested.put("ec2:CreateAction", List.of(action));
                ask("ec2:CreateTags", arn, requested);
            }
        });
        if (!action.equals("DeleteTags")) {
            rules.refusals.checkTags(requestedTags(call.form()));
        }
    }

    /** Auto Scaling User Guide, "Amazon EC2 Auto Scaling API permissions". A group has the tags of its nodes. */
    private void checkGroup(String action, String group) {
        Map<String, List<String>> context = new TreeMap<>();
        account.instances.all().stream().filter(node -> AutoScaling.groupOf(node).equals(group))
                .forEach(node -> context.putAll(tags(node.id())));
        String arn = "arn:aws:autoscaling:" + account.region + ":" + account.id + ":autoScalingGroup:0:autoScalingGroupName/" + group;
        ask("autoscaling:" + action, action.startsWith("Describe") ? "*" : arn, action.startsWith("Describe") ? Map.of() : context);
    }

    private Set<String> resources(String action, Call call) {
        Set<String> ids = new TreeSet<>();
        call.form().forEach((name, value) -> {
            if (ID.matcher(name).matches()) {
                ids.add(value);
            }
        });
        if (action.equals("CreateSnapshots")) {
            Call of = call.structure("InstanceSpecification");
            account.volumes.all().stream().filter(v -> v.attachedTo().equals(of.text("InstanceId").orElse("")))
                    .filter(v -> !of.list("ExcludeDataVolumeId").contains(v.id()))
                    .filter(v -> !of.flag("ExcludeBootVolume") || !account.isRoot(v)).forEach(v -> ids.add(v.id()));
        }
        return ids;
    }

    /** The tags that a call wants to write or remove. */
    private static Map<String, List<String>> requested(Map<String, String> form) {
        Map<String, List<String>> context = new TreeMap<>();
        Map<String, String> tags = requestedTags(form);
        tags.forEach((key, value) -> context.put("aws:RequestTag/" + key, List.of(value)));
        if (!tags.isEmpty()) {
            context.put("aws:TagKeys", List.copyOf(tags.keySet()));
        }
        return context;
    }

    private static Map<String, String> requestedTags(Map<String, String> form) {
        Map<String, String> tags = new TreeMap<>();
        form.forEach((name, key) -> {
            if (name.matches("(TagSpecification\\.[0-9]+\\.)?Tag\\.[0-9]+\\.Key")) {
                tags.put(key, form.getOrDefault(name.replaceFirst("Key$", "Value"), ""));
            }
        });
        return tags;
    }

    private Map<String, List<String>> tags(String id) {
        Map<String, List<String>> context = new TreeMap<>();
        store(id).filter(store -> store.find(id).isPresent()).ifPresent(store -> store.tags(id)
                .forEach((key, value) -> context.put("aws:ResourceTag/" + key, List.of(value))));
        return context;
    }

    private Optional<ResourceStore<?>> store(String id) {
        return Stream.<ResourceStore<?>>of(account.volumes, account.snapshots, account.instances)
                .filter(store -> id.startsWith(store.kind().prefix)).findFirst();
    }

    private String arn(String id) {
        return store(id).map(store -> arn(store.kind(), id)).orElse(id);
    }

    /** The ARN of a snapshot names no account. */
    private String arn(Kind kind, String id) {
        return "arn:aws:ec2:" + account.region + ":" + (kind == Kind.SNAPSHOT ? "" : account.id) + ":" + kind.type + "/" + id;
    }

    /** A call of the EBS direct APIs. The blocks of an encrypted snapshot are decrypted in the name of the caller. */
    void checkBlocks(String action, World.Snapshot snapshot) {
        if (account.deniedSnapshots.contains(snapshot.id())) {
            throw Ec2Error.of(403, "UnauthorizedOperation", "User: arn:aws:iam::" + account.id
                    + ":user/practice is not authorized to perform: ebs:" + action + " on resource: " + arn(snapshot.id()));
        }
        ask("ebs:" + action, arn(snapshot.id()), tags(snapshot.id()));
        if (action.equals("GetSnapshotBlock") && isOfCustomer(snapshot.kmsKeyId())) {
            ask("kms:Decrypt", snapshot.kmsKeyId(), viaEc2());
            ask("kms:DescribeKey", snapshot.kmsKeyId(), viaEc2()); // AWS's policy for Inspector has both, so assume that both are needed
        }
    }

    void checkBlockWrite(String action) {
        ask("ebs:" + action, arn(Kind.SNAPSHOT, "*"), Map.of());
    }

    void checkKey(String action, String key) {
        ask("kms:" + action, key.replace(":alias/", ":key/"), Map.of());
    }

    /** EC2 makes a volume first and asks KMS later, in the name of the caller. */
    boolean mayEncryptWith(String key) {
        return may(TO_ENCRYPT.stream(), key);
    }

    /** EBS User Guide, "Copy an Amazon EBS snapshot": the same for a copy, and two more. */
    boolean mayCopyWith(String key) {
        return may(Stream.concat(TO_ENCRYPT.stream(), Stream.of("DescribeKey", "GenerateDataKey")), key);
    }

    private boolean may(Stream<String> actions, String key) {
        return !isOfCustomer(key) || actions.allMatch(action -> denial(question(
                "kms:" + action, key, viaEc2())).isEmpty());
    }

    /** Also for the EBS direct APIs (AWS Managed Policy Reference, AmazonInspector2AgentlessServiceRolePolicy). */
    private Map<String, List<String>> viaEc2() {
        return Map.of("kms:ViaService", List.of("ec2." + account.region + ".amazonaws.com"));
    }

    /** The policy of the account's own key for EBS lets everybody in who may use EBS. */
    private static boolean isOfCustomer(String key) {
        return !key.isEmpty() && !key.endsWith(":alias/aws/ebs");
    }

    void checkBucket(String caller, String called, String bucket, String key, Optional<String> acl) {
        String operation = called.matches("UploadPart|(Create|Complete)MultipartUpload") ? "PutObject" : called;
        if (!isFree(caller) && !operation.isEmpty()) {
            Map<String, List<String>> withAcl = acl.map(name -> Map.of("s3:x-amz-acl", List.of(name))).orElse(Map.of());
            ask("s3:" + OF_S3.getOrDefault(operation, operation), bucket.isEmpty() ? "*"
                    : "arn:aws:s3:::" + bucket + (key.isEmpty() ? "" : "/" + key), withAcl);
            if (acl.isPresent() && !key.isEmpty()) { // S3 API reference, PutObject, "Permissions"
                ask("s3:PutObjectAcl", "arn:aws:s3:::" + bucket + "/" + key, withAcl);
            }
            if (rules.refusals.has(new Refusal.EncryptedBuckets()) && OF_BUCKET_KEY.containsKey(operation)) {
                ask(OF_BUCKET_KEY.get(operation), "arn:aws:kms:" + account.region + ":" + account.id + ":key/of-buckets",
                        Map.of("kms:ViaService", List.of("s3." + account.region + ".amazonaws.com"),
                                "kms:EncryptionContext:aws:s3:arn", List.of("arn:aws:s3:::" + bucket + "/" + key)));
            }
        }
    }

    private Question question(String action, String resource, Map<String, List<String>> context) {
        Map<String, List<String>> all = new TreeMap<>(context);
        all.put("aws:RequestedRegion", List.of(account.region));
        return new Question(action, resource, all);
    }

    /** Why the question is denied, as the end of AWS's message. */
    private Optional<String> denial(Question question) {
        rules.policy.ifPresent(policy -> rules.asked.add(question));
        return rules.refusals.denial(question).or(() -> rules.policy.filter(policy -> !policy.allows(question))
                .map(policy -> Refusals.notAllowed(question)));
    }

    /** The words are AWS's (IAM User Guide, "Troubleshoot access denied error messages"). Nobody but AWS reads the last one. */
    private void ask(String action, String resource, Map<String, List<String>> context) {
        Question question = question(action, resource, context);
        denial(question).ifPresent(why -> {
            String message = "User: arn:aws:iam::" + account.id + ":user/practice is not authorized to perform: " + action
                    + " on resource: " + resource + " " + why;
            String encoded = Base64.getUrlEncoder().withoutPadding()
                    .encodeToString(question.toString().getBytes(StandardCharsets.UTF_8));
            String code = action.startsWith("autoscaling:") ? "AccessDenied" : "UnauthorizedOperation";
            throw Ec2Error.of(403, code, !action.startsWith("ec2:") ? message
                    : "You are not authorized to perform this operation. " + message
                            + ". Encoded authorization failure message: " + encoded);
        });
    }
}
