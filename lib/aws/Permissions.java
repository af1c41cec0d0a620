package aws;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

import software.amazon.awssdk.regions.PartitionMetadata;
import software.amazon.awssdk.regions.Region;
import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;

/**
 * Which calls a command line makes, on which resources, and under which conditions. The names of actions, resources and
 * condition keys are those of AWS's Service Authorization Reference.
 */
public final class Permissions {
    private static final String SNAPSHOT = "snapshot-all";
    private static final String VERIFY = "verify-quorum-volumes";
    private static final String VERIFY_SETS = "verify-snapshots";
    private static final String LIST = "list-snapshots";
    private static final String PRUNE = "prune-snapshots";
    private static final String FIX = "fix-tags";
    private static final String RESTORE = "restore-volume";
    private static final String INSPECT = "inspect-snapshot";
    private static final String COPY = "copy-snapshots";
    private static final String RECOVER = "recover";
    private static final String ANY = "*";
    private static final String STORE = "--state-store";
    private static final String PROTECT = "--protect";
    /** The same in every partition (KMS Developer Guide, "kms:ViaService"; kops 268927e, iam_builder.go, kmsViaServices). */
    private static final String VIA_SUFFIX = ".amazonaws.com";
    /** No option: the profile names the roles. */
    public static final String ROLE = "role_arn";
    /** No option: KOPS_STATE_S3_ACL is set. */
    public static final String ACL = "acl";
    /** The cluster of a template. Its tasks are not escaped: CloudFormation fills this in, and scheduled checks the other values. */
    public static final String CLUSTER_PARAMETER = "${Cluster}";

    /**
     * What a command line is to do, as far as its permissions depend on that.
     *
     * @param region  {@code *} where nothing names a region
     * @param cluster empty where every cluster is meant
     * @param given   the options of the command line with their values; its parameters stand under an empty name
     */
    public record Task(String command, String region, String cluster, Map<String, List<String>> given) {
        boolean is(String... commands) {
            return List.of(commands).contains(command);
        }

        boolean has(String option) {
            return given.containsKey(option);
        }

        List<String> values(String option) {
            return given.getOrDefault(option, List.of());
        }

        /** @param rest what follows the region, such as {@code :snapshot/*}: the ARN of a snapshot names no account */
        String arn(String service, String rest) {
            return "arn:" + partition() + ":" + service + ":" + region + ":" + rest;
        }

        /** The partition of AWS: China and the sovereign clouds are apart. A template names its own region and partition. */
        String partition() {
            return region.startsWith("$") ? "${AWS::Partition}" : PartitionMetadata.of(Region.of(region)).id();
        }

        /** The task as the rows see it, so that every wildcard in a policy is our own. A region's name has no special character. */
        private Task escaped() {
            Map<String, List<String>> values = new TreeMap<>(given);
            values.replaceAll((option, texts) -> texts.stream().map(Permissions::literal).toList());
            return new Task(command, region, literal(cluster), values);
        }
    }

    /** One condition; without values there is none. */
    private record If(String operator, String key, Function<Task, List<String>> values) {
    }

    /** A row allows the actions where {@code when} holds. Rows of one name become one statement. */
    private record Row(String name, Predicate<Task> when, Function<Task, List<String>> resources, List<If> conditions,
                       List<String> actions) {
    }

    private static final If IN_REGION = new If("String", "aws:RequestedRegion",
            t -> t.region().equals(ANY) ? List.of() : regions(t));
    private static final If OURS = ofCluster("aws:ResourceTag/");
    private static final If TO_BE_OURS = ofCluster("aws:RequestTag/");
    private static final If OF_SET = new If("String", "aws:ResourceTag/" + OwnTags.SET, Permissions::sets);
    private static final If OF_NODE = new If("String", "aws:ResourceTag/" + LiveTags.KUBERNETES_CLUSTER, Permissions::cluster);
    private static final If BY_EC2 = new If("String", "kms:ViaService", Permissions::ec2);
    /** The bucket may be in any region. With an S3 Bucket Key, the encryption context is the bucket and not the object. */
    private static final List<If> BY_STATE_STORE = List.of(new If("String", "kms:ViaService", t -> List.of("s3.*" + VIA_SUFFIX)),
            new If("String", "kms:EncryptionContext:aws:s3:arn", t -> List.of(bucket(t).replaceFirst("/.*", ""), bucket(t) + "/*")));
    private static final If HAS_KEYS = new If("Null", "aws:TagKeys", t -> List.of("false"));

    /**
     * Any volume may be snapshotted, since one that lost its tags must be in tonight's set. What is made must carry our tags.
     * S3's list has no condition on a prefix: with one, S3 answers 403 instead of 404 for an object that is not there.
     * Only files that say something about backups are read, and never a key of the cluster. A backup itself is read where the
     * data of snapshots is read too.
     */
    private static final List<Row> TABLE = List.of(
            row("AssumeRole", t -> t.has(ROLE), t -> t.values(ROLE), List.of(), "sts:AssumeRole"),
            row("Look", t -> !t.has("--file"), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeSnapshots"),
            row("Look", t -> t.is(INSPECT) ? namesOtherTool(t) : !t.has(PROTECT), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeVolumes",
                    "ec2:DescribeInstances"),
            row("Look", t -> t.is(VERIFY, VERIFY_SETS, PRUNE, FIX, RESTORE), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeVolumeStatus"),
            row("Look", t -> t.is(VERIFY, FIX, RESTORE), t -> List.of(ANY), List.of(IN_REGION), "ec2:ListVolumesInRecycleBin",
                    "ec2:ListSnapshotsInRecycleBin"),
            row("Look", t -> t.is(PRUNE, LIST), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeLockedSnapshots",
                    "ec2:DescribeImages"),
            row("Look", t -> (changes(t, COPY) || t.has(PROTECT)) && t.has("--lock"), t -> List.of(ANY), List.of(IN_REGION),
                    "ec2:DescribeLockedSnapshots"),
            row("Look", t -> t.is(COPY), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeAvailabilityZones"),
            row("LookAtKeys", t -> t.is(VERIFY, VERIFY_SETS, LIST, PRUNE, FIX, RESTORE), Permissions::keys, List.of(), "kms:DescribeKey"),
            row("ListStateStore", Permissions::readsStore, t -> List.of(bucket(t).replaceFirst("/.*", "")), List.of(),
                    "s3:ListBucket"),
            row("ReadStateStore", Permissions::readsStore, Permissions::files, List.of(), "s3:GetObject"),
            row("UseStateStoreKey", Permissions::readsStore, Permissions::keysOfAnyRegion, BY_STATE_STORE, "kms:Decrypt"),
            row("UseStateStoreKey", t -> t.is(RECOVER) || exports(t) && t.has("--yes"), Permissions::keysOfAnyRegion, BY_STATE_STORE,
                    "kms:GenerateDataKey"),

            // The names say of which moment the data is, and nothing there is ever replaced.
            row("WriteBackups", t -> exports(t) && t.has("--yes"), Permissions::exported, List.of(), "s3:PutObject"),
            row("WriteBackups", t -> exports(t) && t.has("--yes") && t.has(ACL), Permissions::exported, List.of(), "s3:PutObjectAcl"),

            row("SnapshotAnyVolume", Permissions::takes, t -> List.of(t.arn("ec2", "*:instance/*"), t.arn("ec2", "*:volume/*")),
                    List.of(), "ec2:CreateSnapshots", "ec2:CreateSnapshot"),
            row("MakeSnapshots", Permissions::takes, Permissions::snapshots, List.of(TO_BE_OURS),
                    "ec2:CreateSnapshots", "ec2:CreateSnapshot"),
            row("TagNewSnapshots", Permissions::takes, Permissions::snapshots, List.of(new If("String", "ec2:CreateAction",
                    t -> List.of("CreateSnapshots", "CreateSnapshot"))), "ec2:CreateTags"),
            row("LabelSnapshots", Permissions::takes, Permissions::snapshots, List.of(OURS), "ec2:CreateTags"),
            row("LockSnapshots", t -> takes(t) && t.has("--lock"), Permissions::snapshots, List.of(OURS,
                    new If("NumericEquals", "ec2:SnapshotLockDuration", t -> t.values("--lock"))), "ec2:LockSnapshot"),
            row("KeepSet", t -> protects(t) && t.has("--keep-for"), Permissions::snapshots, List.of(OURS, OF_SET, HAS_KEYS,
                    new If("ForAllValues:String", "aws:TagKeys", t -> List.of(OwnTags.KEEP_UNTIL))), "ec2:CreateTags"),
            row("LockSet", t -> protects(t) && t.has("--lock"), Permissions::snapshots, List.of(OURS, OF_SET,
                    new If("NumericEquals", "ec2:SnapshotLockDuration", t -> t.values("--lock"))), "ec2:LockSnapshot"),

            row("MarkSnapshots", t -> changes(t, PRUNE), Permissions::snapshots, List.of(OURS,
                    new If("String", "aws:RequestTag/" + OwnTags.STATE, t -> List.of(OwnTags.PRUNING)),
                    new If("ForAllValues:String", "aws:TagKeys", t -> List.of(OwnTags.STATE))), "ec2:CreateTags"),
            row("DeleteMarkedSnapshots", t -> changes(t, PRUNE), Permissions::snapshots, List.of(OURS,
                    new If("String", "aws:ResourceTag/" + OwnTags.STATE, t -> List.of(OwnTags.PRUNING))), "ec2:DeleteSnapshot"),

            // A snapshot that is being made has no id yet. So this allows to copy from one, and not to make one.
            // The Service Authorization Reference lists no aws:ResourceTag for CopySnapshot, so the source may be any snapshot.
            // AWS does not say in which region IAM sees it, and allows all in its own example ("Example: Copying snapshots").
            row("CopySnapshots", t -> changes(t, COPY), t -> List.of("arn:" + t.partition() + ":ec2:*::snapshot/snap-*"),
                    List.of(), "ec2:CopySnapshot"),
            row("MakeCopies", t -> changes(t, COPY), Permissions::copies, List.of(TO_BE_OURS), "ec2:CopySnapshot"),
            row("TagNewCopies", t -> changes(t, COPY), Permissions::copies, List.of(new If("String", "ec2:CreateAction",
                    t -> List.of("CopySnapshot"))), "ec2:CreateTags"),
            row("LockCopies", t -> changes(t, COPY) && t.has("--lock"), Permissions::copies, List.of(OURS,
                    new If("NumericEquals", "ec2:SnapshotLockDuration", t -> t.values("--lock"))), "ec2:LockSnapshot"),
            row("EncryptCopies", t -> changes(t, COPY), t -> regions(t).stream().map(r -> in(r, t).arn("kms", "*:key/*"))
                    .toList(), List.of(BY_EC2), "kms:CreateGrant",
                    "kms:Decrypt", "kms:DescribeKey", "kms:GenerateDataKey", "kms:GenerateDataKeyWithoutPlaintext", "kms:ReEncrypt*"),

            row("FixTags", t -> changes(t, FIX), t -> named(t, "volume", "*", t.values("--volume")), List.of(HAS_KEYS,
                    new If("ForAllValues:String", "aws:TagKeys", Permissions::fixedKeys)), "ec2:CreateTags", "ec2:DeleteTags"),

            row("MakeVolumes", Permissions::makesVolumes, t -> List.of(t.arn("ec2", "*:volume/*")), List.of(TO_BE_OURS),
                    "ec2:CreateVolume"),
            // The new volume gets the cluster's labels, whatever their keys.
            row("TagNewVolumes", Permissions::makesVolumes, t -> List.of(t.arn("ec2", "*:volume/*")), List.of(
                    new If("String", "ec2:CreateAction", t -> List.of("CreateVolume"))), "ec2:CreateTags"),
            row("UseSnapshots", t -> restoresSet(t) && !namesOtherTool(t), Permissions::snapshots, List.of(OURS, OF_SET),
                    "ec2:CreateVolume"),
            // Other tools copy the tags of the volume, and some of them replace its Name or remove KubernetesCluster. Ours have the Name too.
            row("UseNamedSnapshots", Permissions::mayRestoreOtherTool, Permissions::snapshots,
                    List.of(new If("String", "aws:ResourceTag/" + LiveTags.NAME, Permissions::volumeNames)), "ec2:CreateVolume"),
            useTagged("Main"), useTagged("Events"), useTagged("Cilium"), useTagged("Leases"),
            row("UseSnapshots", t -> makesVolumes(t) && t.has("--snapshot"), Permissions::snapshots, List.of(),
                    "ec2:CreateVolume"),
            // EBS User Guide, "Requirements for Amazon EBS encryption"; EC2 asks KMS in the name of the caller. The guide lists
            // DescribeKey too, which is allowed above.
            row("EncryptVolumes", Permissions::makesVolumes, Permissions::keys, List.of(BY_EC2),
                    "kms:CreateGrant", "kms:Decrypt", "kms:GenerateDataKeyWithoutPlaintext", "kms:ReEncrypt*"),
            row("RetireAndTagVolumes", t -> changes(t, RESTORE), t -> List.of(t.arn("ec2", "*:volume/*")), List.of(HAS_KEYS,
                    new If("ForAllValues:String", "aws:TagKeys", t -> Stream.concat(liveKeys(t).stream(),
                            Stream.of(OwnTags.PREFIX + ANY)).toList())), "ec2:CreateTags", "ec2:DeleteTags"),

            // The calls of runbooks/commands.sh. DetachVolume is checked for the volume too, whose tags may be what is wrong.
            row("DetachVolumes", t -> t.is(RECOVER), t -> List.of(t.arn("ec2", "*:volume/*")), List.of(), "ec2:DetachVolume"),
            row("ControlNodes", t -> t.is(RECOVER), t -> List.of(t.arn("ec2", "*:instance/*")), List.of(OF_NODE),
                    "ec2:DetachVolume", "ec2:StartInstances"),
            row("ControlNodes", t -> t.is(RECOVER) && t.has("--stop-node"), t -> List.of(t.arn("ec2", "*:instance/*")), List.of(OF_NODE),
                    "ec2:StopInstances"),
            row("Look", t -> t.is(RECOVER), t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeInstanceStatus"),
            row("SendTemporaryKey", Permissions::sendsKey, t -> List.of(t.arn("ec2", "*:instance/*")), List.of(OF_NODE),
                    "ec2-instance-connect:SendSSHPublicKey"),
            row("FindLoginUser", Permissions::sendsKey, t -> List.of(ANY), List.of(IN_REGION), "ec2:DescribeImages"),
            row("LookAtGroups", t -> t.is(RECOVER), t -> List.of(ANY), List.of(IN_REGION), "autoscaling:DescribeAutoScalingGroups",
                    "autoscaling:DescribeScalingActivities"),
            row("LaunchNodes", t -> t.is(RECOVER), t -> List.of(t.arn("autoscaling", "*:autoScalingGroup:*:autoScalingGroupName/*")),
                    List.of(OF_NODE), "autoscaling:ResumeProcesses", "autoscaling:UpdateAutoScalingGroup"),
            row("ReadBackups", t -> t.is(RECOVER) && readsStore(t), t -> backups(t, "*Z-*"), List.of(), "s3:GetObject",
                    "s3:GetObjectTagging"),
            row("ReadLatestBackups", t -> t.is(VERIFY_SETS) && readsData(t) && readsStore(t), t -> backups(t, "*Z-*"), List.of(),
                    "s3:GetObject"),
            row("KeepBackups", t -> t.is(RECOVER) && readsStore(t), t -> backups(t, "0-kept-*"), List.of(), "s3:PutObject",
                    "s3:PutObjectTagging"),
            row("KeepBackups", t -> t.is(RECOVER) && readsStore(t) && t.has(ACL), t -> backups(t, "0-kept-*"), List.of(), "s3:PutObjectAcl"),

            row("ReadSnapshots", t -> t.is(INSPECT) && namesOtherTool(t), t -> List.of(t.arn("ec2", ":snapshot/*")), List.of(),
                    "ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock"),
            row("ReadSnapshots", t -> t.is(INSPECT) && !t.has("--file") && !namesOtherTool(t), Permissions::snapshots,
                    List.of(new If("String", "aws:ResourceTag/" + OwnTags.CLUSTER, t -> t.has("--set") ? cluster(t) : List.of()),
                            OF_SET), "ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock"),
            // The tags of our snapshots, and then those that other tools copy (EBS User Guide, "Control access to EBS direct APIs using IAM").
            row("ReadSnapshotSets", t -> t.is(VERIFY_SETS) && readsData(t), Permissions::snapshots,
                    List.of(new If("String", "aws:ResourceTag/" + OwnTags.CLUSTER, t -> t.cluster().isEmpty() ? List.of() : cluster(t)),
                            new If("String", "aws:ResourceTag/" + OwnTags.SET, t -> List.of(ANY))),
                    "ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock"),
            readTagged("Main"), readTagged("Events"), readTagged("Cilium"), readTagged("Leases"),
            // With --inspect, the newest snapshot of each volume is read, whoever took it.
            row("ReadSnapshots", t -> !t.is(VERIFY_SETS) && readsData(t), t -> List.of(t.arn("ec2", ":snapshot/*")), List.of(),
                    "ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock"),
            // The EBS direct APIs reach KMS as EC2 (AWS Managed Policy Reference, AmazonInspector2AgentlessServiceRolePolicy).
            row("DecryptSnapshots", Permissions::decrypts, Permissions::keys, List.of(BY_EC2),
                    "kms:Decrypt"),
            // That policy has DescribeKey too. The other commands have it above.
            row("DecryptSnapshots", t -> t.is(INSPECT) && decrypts(t), Permissions::keys, List.of(BY_EC2), "kms:DescribeKey"));

    private Permissions() {
    }

    private static Row row(String name, Predicate<Task> when, Function<Task, List<String>> resources, List<If> conditions,
                           String... actions) {
        return new Row(name, when, resources, conditions, List.of(actions));
    }

    private static Row readTagged(String etcd) {
        return row("Read" + etcd + "Snapshots", t -> t.is(VERIFY_SETS) && readsData(t), Permissions::snapshots, ofEtcd(etcd),
                "ebs:ListSnapshotBlocks", "ebs:GetSnapshotBlock");
    }

    private static Row useTagged(String etcd) {
        return row("Use" + etcd + "Snapshots", Permissions::mayRestoreOtherTool, Permissions::snapshots, ofEtcd(etcd), "ec2:CreateVolume");
    }

    /**
     * A node's root volume has the tags of the cluster and the role too, and holds the CA's key (kops v1.36.2,
     * launchtemplate_target_api.go; nodeup/pkg/model/kube_controller_manager.go). A condition's key takes no wildcard, so each
     * etcd cluster needs a statement.
     */
    private static List<If> ofEtcd(String etcd) {
        return List.of(OF_NODE, new If("String", "aws:ResourceTag/" + EtcdTag.key(etcd.toLowerCase(Locale.ROOT)), t -> List.of(ANY)));
    }

    private static List<String> volumeNames(Task t) {
        return EtcdTag.KNOWN_ETCDS.stream().sorted().map(etcd -> ANY + ".etcd-" + etcd + "." + t.cluster()).toList();
    }

    private static If ofCluster(String tag) {
        return new If("String", tag + OwnTags.CLUSTER, Permissions::cluster);
    }

    /** Where no cluster is named, the tag may have any value, and must be there. */
    private static List<String> cluster(Task t) {
        return List.of(t.cluster().isEmpty() ? ANY : t.cluster());
    }

    private static boolean sendsKey(Task t) {
        return t.is(RECOVER) && !t.has("--no-instance-connect");
    }

    private static boolean takes(Task t) {
        return t.is(SNAPSHOT) && !t.has(PROTECT) && !t.has("--dry-run");
    }

    private static boolean protects(Task t) {
        return t.has(PROTECT) && !t.has("--dry-run");
    }

    private static boolean changes(Task t, String command) {
        return t.is(command) && t.has("--yes");
    }

    private static boolean makesVolumes(Task t) {
        return changes(t, RESTORE) && !t.has("--rollback");
    }

    private static boolean restoresSet(Task t) {
        return makesVolumes(t) && !t.has("--empty") && !t.has("--snapshot");
    }

    private static boolean mayRestoreOtherTool(Task t) {
        return restoresSet(t) && (!t.has("--set") || namesOtherTool(t));
    }

    private static boolean readsData(Task t) {
        return t.has("--inspect") || t.is(VERIFY_SETS) && t.has("--start");
    }

    private static boolean decrypts(Task t) {
        boolean readsFiles = t.is(INSPECT) && t.has("--file");
        return !readsFiles && (t.is(INSPECT) || readsData(t));
    }

    private static boolean readsStore(Task t) {
        if (exports(t)) {
            return true;
        }
        if (t.has(PROTECT) || t.values(STORE).stream().noneMatch(url -> url.startsWith("s3://"))) {
            return false;
        }
        boolean readsSnapshots = t.is(INSPECT) && !t.has("--file");
        return t.is(VERIFY, VERIFY_SETS, LIST, SNAPSHOT, PRUNE, FIX, RESTORE, RECOVER) || readsSnapshots;
    }

    /** EC2 as the service through which keys are used, in each region. */
    private static List<String> ec2(Task t) {
        return regions(t).stream().map(region -> "ec2." + region + VIA_SUFFIX).toList();
    }

    /** Whether a backup goes into S3, and not into a folder. */
    private static boolean exports(Task t) {
        return t.is(INSPECT) && t.values("--export").stream().anyMatch(url -> url.startsWith("s3://"));
    }

    private static List<String> exported(Task t) {
        return List.of(bucket(t) + "/" + cluster(t).get(0) + "/backups/etcd/*/*Z-*");
    }

    /** The region of the command, and the region that gets the copies. */
    private static List<String> regions(Task t) {
        return Stream.concat(Stream.of(t.region()), t.values("--to-region").stream()).distinct().toList();
    }

    private static Task in(String region, Task t) {
        return new Task(t.command(), region, t.cluster(), t.given());
    }

    private static List<String> copies(Task t) {
        return snapshots(in(t.values("--to-region").get(0), t));
    }

    private static List<String> keys(Task t) {
        return List.of(t.arn("kms", "*:key/*"));
    }

    private static List<String> keysOfAnyRegion(Task t) {
        return List.of("arn:" + t.partition() + ":kms:*:*:key/*");
    }

    /** Such a snapshot set is named after a snapshot, lacks our tags, and is identified by its volumes. */
    private static boolean namesOtherTool(Task t) {
        return Stream.of("--set", "--not-in").flatMap(o -> t.values(o).stream()).anyMatch(name -> name.startsWith("snap-"));
    }

    /** Where single snapshots are named too, they may be of any set. A restore test also reads the set before, whatever its name. */
    private static List<String> sets(Task t) {
        if (t.has("--set") && t.has("--start")) {
            return List.of(ANY);
        }
        return t.has("--set") ? Stream.of("--set", "--not-in").flatMap(o -> t.values(o).stream()).toList() : t.values(PROTECT);
    }

    private static List<String> snapshots(Task t) {
        return t.has("--not-in") ? List.of(t.arn("ec2", ":snapshot/*")) : named(t, "snapshot", "", Stream.of("", "--snapshot").flatMap(o -> t.values(o).stream()).toList());
    }

    private static List<String> named(Task t, String type, String account, List<String> ids) {
        return (ids.isEmpty() ? List.of(ANY) : ids).stream().map(id -> t.arn("ec2", account + ":" + type + "/" + id)).toList();
    }

    private static String bucket(Task t) {
        String url = t.values(STORE).stream().filter(store -> store.startsWith("s3://")).findFirst()
                .orElseGet(() -> t.values("--export").get(0).replaceFirst("^(s3://[^/]+).*", "$1"));
        return "arn:" + t.partition() + ":s3:::" + url.substring("s3://".length()).replaceFirst("/$", "");
    }

    private static List<String> backups(Task t, String names) {
        return List.of(bucket(t) + "/" + cluster(t).get(0) + "/backups/etcd/*/" + names);
    }

    private static List<String> files(Task t) {
        return Stream.concat(Stream.of("config", "cluster-completed.spec", "cluster.spec", "backups/etcd/*/control/*"),
                t.is(SNAPSHOT, RESTORE, RECOVER) ? Stream.of("kops-version.txt")
                        : t.is(INSPECT) ? Stream.of("backups/etcd/*/*Z-*/etcd.backup.gz") : Stream.of())
                .map(file -> bucket(t) + "/" + cluster(t).get(0) + "/" + file).toList();
    }

    /** A rolled-back volume with which a node has gone on is marked as live again. */
    private static List<String> fixedKeys(Task t) {
        List<String> own = t.has("--retire") ? List.of(OwnTags.parked(ANY), OwnTags.RETIRED_BY) : List.of(OwnTags.STATE);
        return Stream.concat(liveKeys(t).stream(), own.stream()).toList();
    }

    private static List<String> liveKeys(Task t) {
        return List.of(LiveTags.NAME, LiveTags.KUBERNETES_CLUSTER, EtcdTag.PREFIX + ANY, LiveTags.ROLE_MASTER,
                LiveTags.ROLE_CONTROL_PLANE, LiveTags.clusterKey(t.cluster()));
    }

    /** The least policy for a task, as IAM reads it. The policy has no statement when the task asks AWS for nothing. */
    public static Map<String, Object> policy(Task task) {
        return allowing(task.is(RECOVER) ? stepsOf(task.escaped()) : List.of(task.escaped()));
    }

    /** recover runs the other commands. Its dry runs need the same permissions, so --yes makes no difference. */
    private static List<Task> stepsOf(Task recover) {
        Map<String, List<String>> given = new TreeMap<>(recover.given());
        given.put("--yes", List.of());
        given.put("--inspect", List.of());
        given.put("--snapshot", List.of()); // A step may restore another tool's snapshot, which lacks our tags.
        if (!readsStore(recover)) {
            given.put(STORE, List.of("s3://" + ANY)); // The nodes' manifests will name the bucket.
        }
        // A restore may do all that fix-tags does.
        return Stream.of(VERIFY, SNAPSHOT, RESTORE, RECOVER)
                .map(command -> new Task(command, recover.region(), recover.cluster(), given)).toList();
    }

    /** The same for several tasks, which mean one region and one cluster and name no single resource. */
    public static Map<String, Object> policy(List<Task> tasks) {
        return allowing(tasks.stream().map(task -> task.cluster().equals(CLUSTER_PARAMETER) ? task : task.escaped()).toList());
    }

    private static Map<String, Object> allowing(List<Task> tasks) {
        Map<String, List<Row>> byName = new LinkedHashMap<>();
        for (Row row : TABLE) {
            if (tasks.stream().anyMatch(row.when)) {
                byName.computeIfAbsent(row.name, name -> new ArrayList<>()).add(row);
            }
        }
        Map<String, Object> policy = new LinkedHashMap<>();
        policy.put("Version", "2012-10-17");
        policy.put("Statement", merged(byName.values().stream().map(rows -> statement(rows,
                tasks.stream().filter(task -> rows.stream().anyMatch(row -> row.when.test(task))).toList())).toList()));
        return policy;
    }

    /**
     * A managed policy holds 6,144 characters (IAM User Guide, "IAM and AWS STS quotas"). Statements that differ only in their
     * actions become one, which allows exactly the same.
     */
    private static List<Map<String, Object>> merged(List<Map<String, Object>> statements) {
        Map<List<Object>, Map<String, Object>> byScope = new LinkedHashMap<>();
        for (Map<String, Object> statement : statements) {
            byScope.merge(List.of(statement.get("Resource"), statement.getOrDefault("Condition", "")), statement, (first, other) -> {
                first.put("Action", one(Stream.of(first, other).flatMap(each -> all(each.get("Action"))).distinct().toList()));
                return first;
            });
        }
        return List.copyOf(byScope.values());
    }

    /** The reverse of {@link #one}. */
    private static Stream<String> all(Object values) {
        return values instanceof List<?> list ? list.stream().map(String::valueOf) : Stream.of(values.toString());
    }

    /** @param tasks those that need the statement */
    private static Map<String, Object> statement(List<Row> rows, List<Task> tasks) {
        Map<String, Object> statement = new LinkedHashMap<>();
        statement.put("Sid", rows.get(0).name);
        statement.put("Effect", "Allow");
        statement.put("Action", one(rows.stream().flatMap(row -> row.actions.stream()).toList()));
        statement.put("Resource", one(tasks.stream().flatMap(task -> rows.get(0).resources.apply(task).stream()).distinct().toList()));
        Map<String, Map<String, Object>> conditions = new LinkedHashMap<>();
        for (If condition : rows.get(0).conditions) {
            List<String> values = condition.values.apply(tasks.get(0));
            if (!values.isEmpty()) {
                String operator = operator(condition, values);
                conditions.computeIfAbsent(operator, name -> new LinkedHashMap<>()).put(condition.key, one(values));
            }
        }
        if (!conditions.isEmpty()) {
            statement.put("Condition", conditions);
        }
        return statement;
    }

    /** A list of one is written as its text, as people write policies. */
    private static Object one(List<String> values) {
        return values.size() == 1 ? values.get(0) : values;
    }

    /** A name that matches only itself, in an ARN's resource and in a condition (IAM User Guide, "Variables and tags"). */
    private static String literal(String name) {
        return name.replaceAll("[*?$]", "\\${$0}");
    }

    /** Texts are compared with wildcards only where there are any. */
    private static String operator(If condition, List<String> values) {
        if (!condition.operator.endsWith("String")) {
            return condition.operator;
        }
        boolean hasWildcard = values.stream().anyMatch(value -> value.replace(literal(ANY), "").contains(ANY));
        return condition.operator + (hasWildcard ? "Like" : "Equals");
    }
}
