package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A master lost its volumes, and the others serve. It comes back on empty volumes. */
class LostMasterTest {
    private static final String C = Worlds.CLUSTER;
    private static final String ZONE = Worlds.REGION + "c";
    private static final World THREE = Worlds.named("three-masters");

    /** The node went with its volumes, and a new one may wait in a zone. */
    private static World lost(World world, String member, String... zonesOfNodes) {
        String node = Worlds.instanceId(C, member);
        World.Instance old = world.instance(node);
        World lost =
                world.without(Worlds.volumeId(C, "main", member))
                        .without(Worlds.volumeId(C, "events", member))
                        .withInstance(node, i -> i.state("terminated"));
        for (String zone : zonesOfNodes) {
            lost =
                    lost.plus(
                            new World.Instance(
                                    Worlds.id("i", "new in " + zone),
                                    zone,
                                    "running",
                                    old.rootDevice(),
                                    old.tags(),
                                    Instant.now()));
        }
        return lost;
    }

    /** Members as kops names them after node groups, all in one zone. */
    private static World inOneZone() {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        for (String member : List.of("etcd-1", "etcd-2", "etcd-3")) {
            zones.put(member, ZONE);
        }
        return Worlds.kops(
                C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events"), zones);
    }

    static Stream<Arguments> masters() {
        World inError = THREE.withInstance(Worlds.instanceId(C, "c"), i -> i.state("terminated"));
        for (String etcd : List.of("main", "events")) {
            String id = Worlds.volumeId(C, etcd, "c");
            inError = inError.withVolume(id, v -> v.detached().state("error"));
        }
        return Stream.of(
                Arguments.of(
                        "a set records the zone", lost(RestoreFixture.withSet(THREE), "c"), "c"),
                Arguments.of("a new node waits", lost(THREE, "c", ZONE), "c"),
                Arguments.of(
                        "a new node waits, and there is a set",
                        lost(RestoreFixture.withSet(THREE), "c", ZONE),
                        "c"),
                Arguments.of("both volumes are in error", inError, "c"),
                Arguments.of(
                        "members are named after groups",
                        lost(inOneZone(), "etcd-3", ZONE),
                        "etcd-3"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("masters")
    void both_volumes_are_made_by_one_command(String what, World world, String member) {
        try (RestoreFixture account = RestoreFixture.start(world)) {
            String[] words = {"--member", member, "--empty"};
            account.restore(words).mustEnd("planned", 0);
            account.restore(RestoreFixture.with(words, "--yes")).mustEnd("done", 0);
            assertEquals(
                    List.of(ZONE, ZONE), account.made().stream().map(World.Volume::zone).toList());
            assertEquals(
                    List.of("events/" + member, "main/" + member),
                    account.live().stream().filter(m -> m.endsWith(member)).toList());
            account.restore(RestoreFixture.with(words, "--yes")).mustEnd("unchanged", 0);
        }
    }

    @Test
    void a_zone_that_nothing_tells_is_asked_for() {
        World unknown = lost(THREE, "c", ZONE, Worlds.REGION + "b");
        try (RestoreFixture account = RestoreFixture.start(unknown)) {
            String[] words = {"--member", "c", "--empty", "--yes"};
            Harness.Ran refused = account.restore(words).mustEnd("refused", 20);
            assertTrue(refused.shown().contains("--zone ZONE"), refused.shown());
            assertTrue(refused.shown().contains(ZONE), refused.shown());
            account.restore(RestoreFixture.with(words, "--zone", ZONE)).mustEnd("done", 0);
            assertEquals(
                    List.of(ZONE, ZONE), account.made().stream().map(World.Volume::zone).toList());
        }
    }

    @Test
    void the_node_of_a_member_that_moved_gets_volumes_in_its_new_zone() {
        String moved = Worlds.REGION + "b";
        try (RestoreFixture account =
                RestoreFixture.start(lost(RestoreFixture.withSet(THREE), "c", moved))) {
            account.restore("--member", "c", "--empty", "--yes").mustEnd("done", 0);
            assertEquals(
                    List.of(moved, moved),
                    account.made().stream().map(World.Volume::zone).toList());
        }
    }

    @Test
    void a_member_that_has_every_volume_gets_none() {
        try (RestoreFixture account = RestoreFixture.start(THREE)) {
            account.restore("--member", "c", "--empty", "--yes").mustEnd("refused", 20);
            account.mustBeUnchanged();
        }
    }

    /** The snapshot of another tool records no zone, and the only master has one node. */
    @Test
    void a_single_master_comes_back_in_the_zone_of_its_node() {
        World one = Worlds.named("single-master");
        World.Volume main = one.volume(Worlds.volumeId(C, "main", "a"));
        String snapshot = Worlds.id("snap", "of another tool");
        World taken =
                one.plus(
                        World.Snapshot.of(snapshot, main, Instant.now().minusSeconds(60))
                                .tags(Map.of()));
        try (RestoreFixture account = RestoreFixture.start(lost(taken, "a", main.zone()))) {
            String[] words = {"--etcd", "main", "--member", "a", "--snapshot", snapshot};
            account.restore(words).mustEnd("planned", 0);
        }
    }
}
