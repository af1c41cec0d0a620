package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import practice.PracticeFixture;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import recovery.Combination.Age;
import recovery.Combination.Condition;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** A simulated account and {@link ModelNodes} with one combination of faults. */
final class ModelOutage implements Operator.Cluster, AutoCloseable {
    static final Instant BEGUN =
            Instant.now().truncatedTo(ChronoUnit.SECONDS).minus(Duration.ofHours(12));
    private static final String C = Worlds.CLUSTER;

    final RestoreFixture account;
    final ModelDisks disks;
    final ModelNodes nodes;
    final Map<String, String> variables = new HashMap<>();
    private final Combination faults;

    private final World healthy;

    ModelOutage(Combination faults, Path home) {
        this(faults, home, world -> world);
    }

    ModelOutage(Combination faults, Path home, UnaryOperator<World> edit) {
        assumeTrue(PracticeFixture.isInstalled("mkfs.ext4"), "mkfs.ext4 is not installed");
        this.faults = faults;
        variables.putAll(
                Map.of(
                        "KOPS_CLUSTER_NAME",
                        C,
                        "KOPS_STATE_STORE",
                        StateStore.URL,
                        "HOME",
                        home.toString()));
        disks = new ModelDisks(home);
        healthy = RecoverFixture.withFullSpec(Worlds.named(faults.world()), "");
        World world = withCopies(healthy);
        for (String member : faults.names()) {
            world = withFault(world, member);
        }
        account =
                RestoreFixture.start(
                        edit.apply(world), RestoreFixture.quick().disks(disks.forCloud()));
        nodes = new ModelNodes(account, disks, faults.names());
        nodes.launchable.addAll(instances(Condition.LATE_NODE));
        nodes.afterChange = this::backUpWhenDue;
    }

    ModelData data(String token, String member, int keys) {
        return new ModelData(
                token.equals("events") ? token : "main",
                token,
                member,
                faults.names(),
                Combination.keys(keys),
                Optional.empty());
    }

    /** One key is written per hour. */
    static Instant timeOf(int keys) {
        return BEGUN.plus(Duration.ofHours(keys));
    }

    private World withCopies(World start) {
        World world = start;
        for (World.StoredObject file : start.objects()) {
            world = file.key().contains("Z-") ? world.withoutObjects(file.url()) : world;
        }
        if (faults.backup() != Age.MISSING) {
            world =
                    world.plus(
                            backup(
                                    data("main", "", faults.keysInBackup()),
                                    timeOf(faults.keysInBackup())));
        }
        if (faults.set() == Age.MISSING) {
            return world;
        }
        World.Snapshot[] set = Worlds.set("night-1", start, timeOf(faults.keysInSet()));
        for (World.Snapshot snapshot : set) {
            String member = snapshot.tags().get("etcd-ops/member");
            int most = faults.of(member) == Condition.BEHIND ? Combination.BEHIND : Combination.ALL;
            disks.data.put(
                    snapshot.id(),
                    data(
                            snapshot.tags().get("etcd-ops/etcd"),
                            member,
                            Math.min(most, faults.keysInSet())));
        }
        return world.plus(set);
    }

    static World.StoredObject[] backup(ModelData data, Instant at) {
        String folder = C + "/backups/etcd/main/" + at.truncatedTo(ChronoUnit.SECONDS) + "-000001/";
        return new World.StoredObject[] {
            new World.StoredObject(
                    "my-kops-state",
                    folder + "etcd.backup.gz",
                    Base64.getEncoder().encodeToString(data.backup()),
                    at),
            new World.StoredObject(
                    "my-kops-state",
                    folder + "_etcd_backup.meta",
                    "{\"etcdVersion\":\"" + StateStore.ETCD_VERSION + "\"}",
                    at)
        };
    }

    /** etcd-manager takes a backup soon after all members are up. */
    void backUpWhenDue(String function) {
        if (function.equals("start_api_servers")
                && nodes.readyApiServers() == faults.members().size()) {
            account.cloud().clock().advance(Duration.ofSeconds(2));
            Stream.of(backup(nodes.leader(), account.cloud().clock().now()))
                    .forEach(account.cloud()::put);
        }
    }

    private World withFault(World world, String member) {
        String volume = RecoverFixture.main(member);
        String events = Worlds.volumeId(C, "events", member);
        ModelData current = data("main", member, Combination.ALL);
        disks.data.put(events, data("events", member, Combination.ALL));
        disks.data.put(
                volume,
                switch (faults.of(member)) {
                    case BEHIND -> data("main", member, Combination.BEHIND);
                    case FOREIGN ->
                            data("foreign-" + member, member, 0)
                                    .with(List.of(Combination.FOREIGN_KEY));
                    case DAMAGED ->
                            new ModelData(
                                    "main",
                                    "main",
                                    member,
                                    faults.names(),
                                    current.keys(),
                                    Optional.of(faults.damage()));
                    default -> current;
                });
        return switch (faults.of(member)) {
            case NO_VOLUME -> world.without(volume);
            case BLANK ->
                    world.without(volume)
                            .plus(
                                    world.volume(volume)
                                            .id(Worlds.id("vol", "blank " + member))
                                            .createdAt(timeOf(11)));
            case NO_NODE, LATE_NODE ->
                    world.withInstance(
                                    Worlds.instanceId(C, member), node -> node.state("terminated"))
                            .without(Worlds.id("vol", C + "/" + member + "/root"))
                            .withVolume(volume, World.Volume::detached)
                            .withVolume(events, World.Volume::detached);
            default -> world;
        };
    }

    private List<World.Instance> instances(Condition condition) {
        return faults.names(condition).stream()
                .map(member -> healthy.instance(Worlds.instanceId(C, member)))
                .toList();
    }

    @Override
    public Harness.Ran recover(String... options) {
        return Harness.in(account.cloud()).with(variables).recover(nodes, options);
    }

    @Override
    public List<String> keys() {
        assertEquals(List.of(), nodes.violations);
        assertTrue(
                nodes.keys().containsAll(nodes.acknowledged),
                "the writes since the API came back are kept");
        return nodes.keys().stream().filter(key -> !nodes.acknowledged.contains(key)).toList();
    }

    @Override
    public long readyApiServers() {
        return nodes.readyApiServers();
    }

    @Override
    public void returnNodes() {
        nodes.launchable.addAll(instances(Condition.NO_NODE));
        instances(Condition.NO_NODE).forEach(node -> nodes.launch(node.zone()));
    }

    @Override
    public void close() {
        account.close();
    }
}
