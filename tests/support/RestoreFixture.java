package support;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import practice.Cloud;
import practice.Settings;
import practice.World;
import practice.Worlds;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/**
 * An account in which restore-volume runs. Every call of the command passes a proxy, and after every call the account is
 * checked by {@link RestoreChecks#mustHoldBetweenCalls}. What nodes, people and kops do beside the command has a method here.
 */
public final class RestoreFixture implements AutoCloseable {
    public static final String C = Worlds.CLUSTER;
    private static final List<String> DEVICES = List.of("/dev/xvdu", "/dev/xvdv", "/dev/xvdx", "/dev/xvdy");

    /** What an account held after the first steps of a test, and when. */
    private record Led(World before, World now, Instant at) {
    }

    private static final Map<String, Led> LED = new ConcurrentHashMap<>();

    private final World before;
    private final Cloud cloud;
    private final RestoreProxy proxy;
    private Ec2Client ec2;

    private RestoreFixture(World before, World now, Settings settings) {
        this.before = before;
        this.cloud = Cloud.start(now, settings);
        try {
            this.proxy = newProxy();
        } catch (UncheckedIOException e) {
            cloud.close();
            throw e;
        }
    }

    /** Nothing takes time, so that a test does not wait. The clock is new: a test that advances it leaves others alone. */
    public static Settings quick() {
        return Settings.defaults().emptyPages(false).snapshotTakes(Duration.ZERO).snapshotSpacing(Duration.ZERO)
                .volumeCreating(Duration.ZERO).attaching(Duration.ZERO).detaching(Duration.ZERO).instanceChanging(Duration.ZERO)
                .throttling(false);
    }

    public static RestoreFixture start(World before) {
        return start(before, quick());
    }

    public static RestoreFixture start(World before, Settings settings) {
        return new RestoreFixture(before, before, settings);
    }

    /**
     * An account in which these steps were taken. Several tests begin with the same ones, and only the first of them takes them.
     * The others get a new account that holds the same. It knows no client tokens.
     *
     * @param name names the world and the steps, and nothing else
     */
    public static RestoreFixture after(String name, Supplier<World> before, Consumer<RestoreFixture> steps) {
        Led led = LED.computeIfAbsent(name, first -> {
            try (RestoreFixture account = start(before.get())) {
                steps.accept(account);
                return new Led(account.before, account.now(), account.cloud.clock().now());
            }
        });
        RestoreFixture account = new RestoreFixture(led.before, led.now, quick());
        account.cloud.clock().advanceTo(led.at);
        return account;
    }

    /** Set s1 was restored after quorum was lost. */
    public static RestoreFixture restored() {
        return after("restored", RestoreFixture::quorumLost, account -> account.restoreS1().mustEnd("done", 0));
    }

    // ---- worlds to start from

    /** The world after its etcd volumes were snapshotted as set s1. */
    public static World withSet(World world) {
        // The snapshots of a set are some time apart, and all of them older than what is made from them.
        return world.plus(Worlds.set("s1", world, Instant.now().minusSeconds(1)));
    }

    /** The world after all instances were terminated. Their root volumes are gone too, their etcd volumes are detached. */
    public static World nodesGone(World world) {
        World gone = world.withInstances(i -> i.state("terminated"));
        for (World.Volume v : world.volumes()) {
            gone = v.device().equals("/dev/xvda") ? gone.without(v.id()) : gone.withVolume(v.id(), World.Volume::detached);
        }
        return gone;
    }

    /** Three masters were snapshotted as set s1. Then all nodes were lost, and main of b and c. */
    public static World quorumLost() {
        return nodesGone(withSet(Worlds.named("three-masters"))).without(TruthTable.vol("main", "b"))
                .without(TruthTable.vol("main", "c"));
    }

    /** What an account holds. */
    public static World worldOf(Cloud cloud) {
        return new World("fixture", "an account as a test left it", Worlds.REGION, cloud.instances(), cloud.volumes(),
                cloud.snapshots());
    }

    // ---- commands

    /** The arguments, after a first array of them. */
    public static String[] with(String[] args, String... more) {
        return Stream.concat(Stream.of(args), Stream.of(more)).toArray(String[]::new);
    }

    /**
     * Runs restore-volume, and fails when the account was wrong after any of its calls. A restore from a set goes back in time:
     * it discards the survivors. See {@link #restoreKeeping}.
     */
    public Harness.Ran restore(String... args) {
        return restoreCluster(C, args);
    }

    /** Restores set s1 and keeps the volumes that are left. */
    public Harness.Ran restoreKeeping(String... more) {
        return run(proxy, C, with(new String[] {"--set", "s1", "--yes"}, more));
    }

    public Harness.Ran restoreCluster(String cluster, String... args) {
        return through(proxy, cluster, args);
    }

    /** Restores set s1, by default its quorum. */
    public Harness.Ran restoreS1(String... more) {
        return restore(with(new String[] {"--set", "s1", "--yes"}, more));
    }

    public Harness.Ran rollBack(String restore, String... more) {
        return restore(with(new String[] {"--rollback", restore, "--yes"}, more));
    }

    public Harness.Ran snapshotAll(String set) {
        return harness().snapshotAll("--cluster", C, "--set", set);
    }

    public Harness.Ran verify() {
        return harness().verify("--cluster", C);
    }

    /** A harness whose calls do not pass the proxy. */
    public Harness harness() {
        return Harness.in(cloud);
    }

    /** The proxy that {@link #restore} uses. */
    public RestoreProxy proxy() {
        return proxy;
    }

    /** Another proxy to the same account, which the caller closes. */
    public RestoreProxy newProxy() {
        try {
            return new RestoreProxy(cloud.endpoint(),
                    call -> RestoreChecks.mustHoldBetweenCalls(before, cloud.volumes(), call));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs restore-volume through another proxy to this account. */
    public Harness.Ran through(RestoreProxy proxy, String cluster, String... args) {
        boolean isOfSet = List.of(args).contains("--set") && !List.of(args).contains("--discard-survivors");
        return run(proxy, cluster, isOfSet ? with(args, "--discard-survivors") : args);
    }

    private Harness.Ran run(RestoreProxy proxy, String cluster, String... args) {
        Harness.Ran ran = harness().through(proxy.endpoint()).restoreVolume(with(new String[] {"--cluster", cluster}, args));
        proxy.mustHaveSeenNothingWrong();
        return ran;
    }

    // ---- what happens beside the command

    public Cloud cloud() {
        return cloud;
    }

    public Ec2Client ec2() {
        if (ec2 == null) {
            ec2 = Ec2Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder()).region(Region.EU_CENTRAL_1)
                    .credentialsProvider(() -> AwsBasicCredentials.create(Cloud.ADMINISTRATOR, "secret"))
                    .endpointOverride(cloud.endpoint()).build();
        }
        return ec2;
    }

    public void startNodes(Collection<String> members) {
        startNodes(ec2(), C, members);
    }

    public void terminateNodes() {
        terminateNodes(ec2());
    }

    public void deleteVolumes(Collection<String> ids) {
        ids.forEach(id -> ec2().deleteVolume(r -> r.volumeId(id)));
    }

    public void tag(String resource, String key, String value) {
        ec2().createTags(r -> r.resources(resource).tags(t -> t.key(key).value(value)));
    }

    /** An empty volume with the tags of this one, as kops update cluster makes it. */
    public void makeBlankCopy(World.Volume of) {
        String blank = ec2().createVolume(r -> r.availabilityZone(of.zone()).size(20)).volumeId();
        of.tags().forEach((key, value) -> tag(blank, key, value));
    }

    /** kops update cluster removes the tags that it does not know from the volumes that it finds. */
    public void removeOurTagsAsKopsUpdateDoes() {
        for (World.Volume v : made()) {
            List<Tag> ours = v.tags().keySet().stream().filter(k -> k.startsWith("etcd-ops/"))
                    .map(k -> Tag.builder().key(k).build()).toList();
            if (!ours.isEmpty() && v.tags().containsKey("KubernetesCluster")) {
                ec2().deleteTags(r -> r.resources(v.id()).tags(ours));
            }
        }
    }

    /** Starts a control-plane node for each member and attaches what the node finds, as kops' nodes do. */
    public static void startNodes(Ec2Client ec2, String cluster, Collection<String> members) {
        for (String member : members) {
            List<software.amazon.awssdk.services.ec2.model.Volume> own = ec2.describeVolumes(r -> r.filters(
                    f -> f.name("tag:kubernetes.io/cluster/" + cluster).values("owned"),
                    f -> f.name("tag:k8s.io/role/control-plane").values("1"))).volumes().stream()
                    .filter(v -> v.stateAsString().equals("available")).filter(v -> v.tags().stream().anyMatch(
                            t -> t.key().startsWith("k8s.io/etcd/") && t.value().startsWith(member + "/"))).toList();
            Map<String, String> tags = Map.of("KubernetesCluster", cluster, "kubernetes.io/cluster/" + cluster, "owned",
                    "k8s.io/role/master", "1", "k8s.io/role/control-plane", "1", "Name", "control-plane-" + member);
            String instance = ec2.runInstances(r -> r.imageId("ami-12c6146b").minCount(1).maxCount(1)
                    .placement(p -> p.availabilityZone(own.get(0).availabilityZone()))
                    .tagSpecifications(TagSpecification.builder().resourceType(ResourceType.INSTANCE)
                            .tags(tags.entrySet().stream().map(t -> Tag.builder().key(t.getKey()).value(t.getValue()).build())
                                    .toList()).build())).instances().get(0).instanceId();
            for (int n = 0; n < own.size(); n++) {
                String volume = own.get(n).volumeId();
                String device = DEVICES.get(n);
                ec2.attachVolume(r -> r.volumeId(volume).instanceId(instance).device(device));
            }
        }
    }

    public static void terminateNodes(Ec2Client ec2) {
        List<String> running = ec2.describeInstances().reservations().stream().flatMap(r -> r.instances().stream())
                .filter(i -> i.state().nameAsString().equals("running")).map(i -> i.instanceId()).toList();
        ec2.terminateInstances(r -> r.instanceIds(running));
    }

    // ---- what the account holds now

    public World before() {
        return before;
    }

    public World now() {
        return worldOf(cloud);
    }

    /** The volumes that were not there at the start. */
    public List<World.Volume> made() {
        return RestoreChecks.made(before, cloud.volumes());
    }

    /** The members for which a volume was made. */
    public List<String> membersMade() {
        return made().stream().filter(v -> v.tags().containsKey("etcd-ops/member")).map(v -> v.tags().get("etcd-ops/member"))
                .distinct().sorted().toList();
    }

    /** The members that some reader finds, such as main/a. */
    public List<String> live() {
        return List.copyOf(found().keySet());
    }

    public Map<String, Set<String>> found() {
        return RestoreChecks.found(cloud.volumes(), C);
    }

    /** The only volume that claims this member, such as main/a. */
    public World.Volume only(String etcdAndMember) {
        Set<String> ids = found().get(etcdAndMember);
        assertEquals(1, ids.size(), () -> etcdAndMember + " " + ids);
        return cloud.volumes().stream().filter(v -> ids.contains(v.id())).findFirst().orElseThrow();
    }

    public Map<String, Map<String, String>> tags() {
        return RestoreChecks.tags(cloud.volumes());
    }

    /** The tags of the volumes that were there at the start. */
    public Map<String, Map<String, String>> tagsOfOldVolumes() {
        Map<String, Map<String, String>> now = new TreeMap<>(tags());
        now.keySet().retainAll(RestoreChecks.tags(before.volumes()).keySet());
        return now;
    }

    /** The volumes of the start have the tags of the start, and are all there. */
    public void oldVolumesMustHaveTheirOldTags() {
        assertEquals(RestoreChecks.tags(before.volumes()), tagsOfOldVolumes());
    }

    /** Every volume is what it was at the start, and there is no other. */
    public void mustBeUnchanged() {
        assertEquals(before.volumes(), cloud.volumes());
        assertEquals(List.of(), writes());
    }

    /** The calls that change something, in their order. */
    public List<String> writes() {
        return cloud.journal().stream().map(Cloud.Request::action).filter(a -> !a.matches("(Describe|List|Get).*")).toList();
    }

    /** The parameters of every CreateVolume. */
    public List<String> creations() {
        return cloud.journal().stream().filter(r -> r.action().equals("CreateVolume")).map(r -> r.parameters().toString())
                .toList();
    }

    /** EC2 answers a client token that is used for two requests with IdempotentParameterMismatch. */
    public void everyCallMustHaveSucceeded() {
        assertTrue(cloud.journal().stream().allMatch(r -> r.outcome().equals("ok")), () -> cloud.journal().toString());
    }

    /** A report whose outcome is `unchanged` must list every change as one that was made before. */
    public static void mustEndUnchanged(Harness.Ran ran) {
        ran.mustEnd("unchanged", 0);
        assertTrue(ran.statuses().stream().allMatch("already"::equals), ran.shown());
    }

    @Override
    public void close() {
        proxy.close();
        if (ec2 != null) {
            ec2.close();
        }
        cloud.close();
    }
}
