package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import nodes.ControlPlane;
import nodes.EtcdData;
import nodes.Quorum;
import nodes.SimulatedNodes;
import nodes.Volumes;

import practice.PracticeFixture;
import practice.Settings;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** A simulated account and its nodes, with one combination of faults. */
final class ModelOutage implements Operator.Cluster, AutoCloseable {
    static final Instant BEGUN =
            Instant.now().truncatedTo(ChronoUnit.SECONDS).minus(Duration.ofHours(12));
    private static final String C = Worlds.CLUSTER;

    /** As on EBS. Instant snapshots would hide whatever recover does while one is pending. */
    private static final Duration SNAPSHOT_TAKES = Duration.ofMinutes(5);

    final RestoreFixture account;
    final Volumes volumes = new Volumes();
    final SimulatedNodes nodes;
    final Map<String, String> variables = new HashMap<>();

    /**
     * Whether a recovery replaces the data of a serving cluster, for which it stops the API once.
     */
    boolean mayStopApi;

    /** Whether the volumes were detached, so that only a start shows their damage. */
    boolean mayStartInVain;

    private final Combination faults;

    private final World healthy;
    private final List<String> base;
    private final Load load;

    ModelOutage(Combination faults, Path home) {
        this(faults, home, world -> world);
    }

    ModelOutage(Combination faults, Path home, UnaryOperator<World> edit) {
        this(faults, home, edit, List.of());
    }

    /**
     * @param base the keys that every copy of main has before the numbered ones
     */
    ModelOutage(Combination faults, Path home, UnaryOperator<World> edit, List<String> base) {
        this(faults, home, edit, base, RestoreFixture.quick().snapshotTakes(SNAPSHOT_TAKES));
    }

    ModelOutage(
            Combination faults,
            Path home,
            UnaryOperator<World> edit,
            List<String> base,
            Settings settings) {
        this(faults, home, edit, base, settings, Load.QUIET);
    }

    ModelOutage(Combination faults, Path home, Load load) {
        this(
                faults,
                home,
                world -> world,
                List.of(),
                RestoreFixture.quick().snapshotTakes(SNAPSHOT_TAKES),
                load);
    }

    private ModelOutage(
            Combination faults,
            Path home,
            UnaryOperator<World> edit,
            List<String> base,
            Settings settings,
            Load load) {
        this.load = load;
        this.base = base;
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

        healthy = RecoverFixture.withFullSpec(Worlds.named(faults.world()), "");
        World world = withCopies(healthy);
        for (String member : faults.names()) {
            world = withFault(world, member);
        }
        account =
                RestoreFixture.start(edit.apply(world), settings.disks(volumes.readAsImages(home)));
        nodes = new SimulatedNodes(account, volumes);
        instances(Condition.LATE_NODE).forEach(nodes::allowLaunch);
        faults.names(Condition.FAILED)
                .forEach(member -> nodes.fail(RecoverFixture.main(member), faults.failure()));
    }

    EtcdData data(String token, String member, int keys) {
        List<String> all = new ArrayList<>(token.equals("main") ? base : List.of());
        all.addAll(load.writes(keys));
        return new EtcdData(
                token.equals("events") ? token : "main", token, member, faults.names(), all);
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
                            ControlPlane.backup(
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
            volumes.put(
                    snapshot.id(),
                    data(
                            snapshot.tags().get("etcd-ops/etcd"),
                            member,
                            Math.min(most, faults.keysInSet())));
        }
        return world.plus(set);
    }

    private World withFault(World world, String member) {
        String volume = RecoverFixture.main(member);
        String events = Worlds.volumeId(C, "events", member);
        EtcdData current = data("main", member, Combination.ALL);
        volumes.put(events, data("events", member, Combination.ALL));
        volumes.put(
                volume,
                switch (faults.of(member)) {
                    case BEHIND -> data("main", member, Combination.BEHIND);
                    case FOREIGN ->
                            data("foreign-" + member, member, 0)
                                    .with(List.of(Combination.FOREIGN_KEY));
                    case DAMAGED -> current.damaged(faults.damage().parts());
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
        return Harness.withFewPolls(account.cloud()).with(variables).recover(nodes, options);
    }

    Quorum main() {
        return nodes.quorum("main");
    }

    @Override
    public List<String> keys() {
        assertUndisturbed();
        assertTrue(
                main().keys().containsAll(nodes.plane().latestWrites()),
                "the writes since the API came back are kept");
        return main().keys().stream()
                .filter(key ->
                        !main().writes().contains(key)
                                && !base.contains(key)
                                && !load.isBackground(key))
                .toList();
    }

    /** A new node brings an API server, which is stopped until the data is checked. */
    void assertUndisturbed() {
        assertEquals(
                List.of(),
                nodes.waits.unfulfilled().stream().filter(_ -> !mayStartInVain).toList(),
                faults + " has waited in vain");
        assertTrue(
                nodes.plane().apiOutages()
                        <= (mayStopApi || nodes.changes.contains("request_nodes") ? 1 : 0),
                faults + " has stopped the API again");
    }

    @Override
    public long readyApiServers() {
        return nodes.plane().readyApiServers();
    }

    @Override
    public void returnNodes() {
        instances(Condition.NO_NODE).forEach(nodes::allowLaunch);
        instances(Condition.NO_NODE).forEach(node -> nodes.launch(node.zone()));
    }

    @Override
    public void close() {
        account.close();
    }

    @Override
    public boolean enableIo(Harness.Ran ran) {
        List<String> disabled =
                Pattern.compile("enable-volume-io --volume-id (vol-\\w+)")
                        .matcher(ran.next().toString())
                        .results()
                        .map(match -> match.group(1))
                        .toList();
        disabled.forEach(volume -> account.ec2().enableVolumeIO(r -> r.volumeId(volume)));
        return !disabled.isEmpty();
    }
}
