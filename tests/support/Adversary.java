package support;

import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

import practice.Cloud;
import practice.World;
import practice.Worlds;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/** Somebody else who changes the etcd volumes of main once, while a command works on them. */
public final class Adversary implements AutoCloseable {
    /** The access key of the calls, by which the journal of the cloud tells them from those of the command. */
    public static final String KEY = "adversary";

    public enum Act {
        ATTACH_OLD, ATTACH_NEW, DETACH, DELETE_OLD, DELETE_NEW, DELETE_SNAPSHOTS, TAG_AGAIN, UNTAG, DUPLICATE
    }

    private final Cloud cloud;
    private final World before;
    private final Ec2Client ec2;

    public Adversary(Cloud cloud, World before) {
        this.cloud = cloud;
        this.before = before;
        this.ec2 = Ec2Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder()).region(Region.EU_CENTRAL_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, "secret")))
                .endpointOverride(cloud.endpoint()).build();
    }

    /** Does it, if anything is there to do it to. Returns what it was done to, or nothing. */
    public Optional<String> does(Act act, String member) {
        return switch (act) {
            case ATTACH_OLD -> on(v -> isOld(v) && isFree(v), this::attach);
            case ATTACH_NEW -> on(v -> !isOld(v) && isFree(v), this::attach);
            case DETACH -> on(v -> !v.attachedTo().isEmpty(), v -> ec2.detachVolume(r -> r.volumeId(v.id()).force(true)));
            case DELETE_OLD -> on(v -> isOld(v) && isFree(v), v -> ec2.deleteVolume(r -> r.volumeId(v.id())));
            case DELETE_NEW -> on(v -> !isOld(v) && isFree(v), v -> ec2.deleteVolume(r -> r.volumeId(v.id())));
            case DELETE_SNAPSHOTS -> deleteSnapshots();
            case TAG_AGAIN -> on(v -> v.tags().containsKey("etcd-ops/parked/k8s.io/etcd/main"), v -> tag(v.id(), parked(v)))
                    .or(() -> on(v -> v.tags().containsKey("Name"), v -> tag(v.id(), Map.of("Name", "evidence"))));
            case UNTAG -> on(v -> v.tags().containsKey("k8s.io/etcd/main"), v -> ec2.deleteTags(r -> r.resources(v.id())
                    .tags(t -> t.key("k8s.io/etcd/main"))));
            case DUPLICATE -> Optional.of(duplicate(member));
        };
    }

    private boolean isOld(World.Volume v) {
        return before.volumes().stream().anyMatch(b -> b.id().equals(v.id()));
    }

    private static boolean isFree(World.Volume v) {
        return v.state().equals("available");
    }

    /** The first volume of main of this kind. */
    private Optional<String> on(Predicate<World.Volume> kind, Consumer<World.Volume> act) {
        Optional<World.Volume> found = cloud.volumes().stream()
                .filter(v -> "main".equals(v.tags().get("etcd-ops/etcd")) || v.tags().containsKey("k8s.io/etcd/main")
                        || v.tags().containsKey("etcd-ops/parked/k8s.io/etcd/main"))
                .filter(kind).min(Comparator.comparing(World.Volume::id));
        found.ifPresent(act);
        return found.map(World.Volume::id);
    }

    private Optional<String> deleteSnapshots() {
        List<String> of = cloud.snapshots().stream().filter(s -> "main".equals(s.tags().get("etcd-ops/etcd")))
                .map(World.Snapshot::id).toList();
        of.forEach(id -> ec2.deleteSnapshot(r -> r.snapshotId(id)));
        return of.stream().findFirst();
    }

    private static Map<String, String> parked(World.Volume v) {
        Map<String, String> live = new LinkedHashMap<>();
        v.tags().forEach((key, value) -> {
            if (key.startsWith("etcd-ops/parked/")) {
                live.put(key.substring("etcd-ops/parked/".length()), value);
            }
        });
        return live;
    }

    private void tag(String id, Map<String, String> tags) {
        ec2.createTags(r -> r.resources(id).tags(list(tags)));
    }

    private static List<Tag> list(Map<String, String> tags) {
        return tags.entrySet().stream().map(t -> Tag.builder().key(t.getKey()).value(t.getValue()).build()).toList();
    }

    /** A control-plane node of the cluster that takes the volume. */
    private void attach(World.Volume v) {
        String node = ec2.runInstances(r -> r.imageId("ami-12c6146b").minCount(1).maxCount(1)
                .placement(p -> p.availabilityZone(v.zone())).tagSpecifications(TagSpecification.builder()
                        .resourceType(ResourceType.INSTANCE).tags(list(Map.of("KubernetesCluster", Worlds.CLUSTER,
                                "k8s.io/role/master", "1", "k8s.io/role/control-plane", "1"))).build()))
                .instances().get(0).instanceId();
        ec2.attachVolume(r -> r.volumeId(v.id()).instanceId(node).device("/dev/xvdz"));
    }

    /** What `kops update cluster` makes when it finds no volume: an empty one with every live tag. */
    private String duplicate(String member) {
        String id = ec2.createVolume(r -> r.availabilityZone(Worlds.REGION + member).size(20)).volumeId();
        tag(id, Map.of("Name", member + ".etcd-main." + Worlds.CLUSTER, "KubernetesCluster", Worlds.CLUSTER,
                "k8s.io/etcd/main", member + "/a,b,c", "k8s.io/role/master", "1", "k8s.io/role/control-plane", "1",
                "kubernetes.io/cluster/" + Worlds.CLUSTER, "owned"));
        return id;
    }

    /** The calls of the command alone that changed something. */
    public static List<Cloud.Request> writesOfTheCommand(Cloud cloud) {
        return cloud.journal().stream().filter(r -> !r.caller().equals(KEY) && r.outcome().equals("ok"))
                .filter(r -> List.of("CreateVolume", "CreateTags", "DeleteTags").contains(r.action())).toList();
    }

    @Override
    public void close() {
        ec2.close();
    }
}
