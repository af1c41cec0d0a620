package checks;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** What kops, the nodes and etcd-manager do to an account while nothing goes wrong. */
final class OrdinaryCluster {
    private static final String C = Worlds.CLUSTER;

    private final LinkedHashMap<String, String> zones = new LinkedHashMap<>();
    private final List<String> etcds = new ArrayList<>(List.of("main", "events"));

    /** By etcd cluster, when etcd-manager formed it. */
    private final Map<String, Instant> formed = new TreeMap<>();

    private World world = World.empty("life", "", Worlds.REGION);
    private Instant now = Instant.parse("2026-10-01T08:00:00Z");

    Account account(String name) {
        return Account.of(name, world, now);
    }

    /** The nodes that run etcd form the etcd clusters, and take their backups. */
    void pass(Duration time) {
        now = now.plus(time);
        for (String etcd : etcds) {
            long running = volumesOf(etcd).stream().filter(this::isOnRunningNode).count();
            if (running > zones.size() / 2 && time.toMinutes() >= 5) {
                formed.putIfAbsent(etcd, now.minus(time).plusSeconds(180));
                Instant at = now.truncatedTo(ChronoUnit.SECONDS).minusSeconds(60);
                store(StateStore.backup(C, etcd, zones.size(), at));
            }
        }
        formed.forEach((etcd, at) -> store(files(List.of(etcd), at, "-created")));
    }

    /** Runs one of our commands, and keeps what it does to the snapshots. */
    Harness.Ran run(String line) {
        try (Cloud cloud = account(line).start()) {
            Harness.Ran ran = Harness.in(cloud).paste(line);
            for (World.Snapshot old : world.snapshots()) {
                world = world.withoutSnapshot(old.id());
            }

            for (World.Snapshot each : cloud.snapshots()) {
                // Each simulator would give its new snapshots the same ids.
                String name = each.volumeId() + each.startAt() + each.tags().get("etcd-ops/set");
                world = world.plus(each.id(Worlds.id("snap", name)));
            }
            now = cloud.clock().now();
            return ran;
        }
    }

    /** Data Lifecycle Manager copies the tags, and takes each volume by itself. */
    void takeDlmSnapshots() {
        for (World.Volume volume : world.volumes()) {
            now = now.plusSeconds(2);
            Map<String, String> tags = new HashMap<>(volume.tags());
            tags.put("aws:dlm:lifecycle-policy-id", "policy-0123456789abcdef0");
            String id = Worlds.id("snap", volume.id() + now);
            world = world.plus(World.Snapshot.of(id, volume, now).tags(tags));
        }
    }

    void addMembers(String... names) {
        for (String name : names) {
            zones.put(name, Worlds.REGION + (char) ('a' + zones.size() % 3));
        }
        update();
    }

    void addEtcd(String name) {
        etcds.add(name);
        update();
    }

    /** kops delete cluster leaves only the snapshots. */
    void recreate() {
        world =
                World.empty("life", "", Worlds.REGION)
                        .plus(world.snapshots().toArray(World.Snapshot[]::new));
        formed.clear();
        update();
    }

    /** kops update cluster creates the missing volumes, and rewrites the tags and the specs. */
    private void update() {
        for (World.Volume wanted : specified().volumes()) {
            Optional<World.Volume> existing = namedLike(wanted);
            if (existing.isPresent()) {
                world = world.withVolume(existing.get().id(), old -> old.tags(wanted.tags()));
            } else if (isEtcd(wanted)) {
                String id = Worlds.id("vol", wanted.id() + now);
                world = world.plus(wanted.id(id).createdAt(now).detached());
            }
        }
        store(files(etcds, now, "spec"));
    }

    /** For what is not ordinary. */
    void change(UnaryOperator<World> mishap) {
        world = mishap.apply(world);
    }

    List<String> members() {
        return List.copyOf(zones.keySet());
    }

    /** The new node attaches its member's volumes of all etcd clusters. */
    void launch(String member) {
        World.Instance like = specified().instance(Worlds.instanceId(C, member));
        String id = Worlds.id("i", member + now);
        world =
                world.plus(
                        new World.Instance(
                                id, like.zone(), "running", like.rootDevice(), like.tags(), now));
        for (World.Volume wanted : specified().volumes()) {
            if (isEtcd(wanted) && wanted.attachedTo().equals(like.id())) {
                world =
                        world.withVolume(
                                namedLike(wanted).orElseThrow().id(),
                                free -> free.attachedTo(id, wanted.device()));
            }
        }
    }

    /** The node keeps its volumes until it is terminated. */
    void setState(String member, String state) {
        world = world.withInstance(nodeOf(member), node -> node.state(state));
    }

    void terminate(String member) {
        String node = nodeOf(member);
        world =
                world.withoutInstance(node)
                        .withVolumes(volume ->
                                volume.attachedTo().equals(node) ? volume.detached() : volume);
    }

    void startInstances() {
        world =
                world.withInstances(old ->
                        new World.Instance(
                                old.id(),
                                old.zone(),
                                "running",
                                old.rootDevice(),
                                old.tags(),
                                now));
    }

    private String nodeOf(String member) {
        World.Volume main = specified().volume(Worlds.volumeId(C, "main", member));
        return namedLike(main).orElseThrow().attachedTo();
    }

    private World specified() {
        return Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, etcds, zones);
    }

    private Optional<World.Volume> namedLike(World.Volume wanted) {
        return world.volumes().stream()
                .filter(each -> each.tags().get("Name").equals(wanted.tags().get("Name")))
                .findFirst();
    }

    private static boolean isEtcd(World.Volume volume) {
        return volume.tags().keySet().stream().anyMatch(key -> key.startsWith("k8s.io/etcd/"));
    }

    private List<World.Volume> volumesOf(String etcd) {
        return world.volumes().stream()
                .filter(each -> each.tags().containsKey("k8s.io/etcd/" + etcd))
                .toList();
    }

    private boolean isOnRunningNode(World.Volume volume) {
        return !volume.attachedTo().isEmpty()
                && world.instance(volume.attachedTo()).state().equals("running");
    }

    private List<World.StoredObject> files(List<String> of, Instant at, String ending) {
        return StateStore.of(C, of, zones.keySet(), member -> "control-plane-" + member, at)
                .stream()
                .filter(file -> file.key().endsWith(ending))
                .toList();
    }

    private void store(List<World.StoredObject> files) {
        for (World.StoredObject file : files) {
            boolean exists = world.objects().stream().anyMatch(old -> old.key().equals(file.key()));
            world = (exists ? world.withoutObjects(file.url()) : world).plus(file);
        }
    }
}
