package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import report.Problem;

import restore.Restore;
import restore.RestoreDecisionsTest;

import scripts.RestoreKillMatrixTest;

import support.Harness;
import support.RestoreFixture;
import support.RestoreProxy;
import support.TruthTable;

import tags.Reason;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The group of a control-plane node moved to another zone, and its volumes stayed behind. A node
 * looks for volumes in its own zone only.
 */
@Tag("slow")
class MovedNodesTest {
    private static final String C = Worlds.CLUSTER;
    private static final String A = Worlds.REGION + "a";
    private static final String B = Worlds.REGION + "b";
    private static final World THREE = Worlds.named("three-masters");
    private static final String BEFORE_MOVE = Worlds.id("snap", "before the move");

    /** The node of c is gone, and none is left in its zone. */
    private static World withoutC(World world) {
        String node = Worlds.instanceId(C, "c");
        return world.withInstance(node, i -> i.state("terminated"))
                .withVolume(TruthTable.vol("main", "c"), World.Volume::detached)
                .withVolume(TruthTable.vol("events", "c"), World.Volume::detached);
    }

    /** A new node of the cluster runs where that of a is. */
    private static World plusNode(World world) {
        World.Instance old = THREE.instance(Worlds.instanceId(C, "c"));
        String id = Worlds.id("i", "moved");
        return world.plus(
                new World.Instance(
                        id, A, "running", old.rootDevice(), old.tags(), old.launchedAt()));
    }

    /** What speaks against the members of main. */
    private static List<String> against(World world) {
        Facts facts = DecisionsTest.facts(world);
        Set<String> main = Set.of("main");
        EtcdCluster judged = QuorumJudgement.judge(facts, C, Optional.empty(), main).get(0);
        List<String> against = new ArrayList<>(List.of(judged.verdict().word()));
        for (EtcdCluster.Member member : judged.members()) {
            for (Reason reason : member.reasons()) {
                against.add(member.name() + " " + reason);
            }
        }
        return against;
    }

    @Test
    void the_volume_that_stayed_behind_is_in_the_wrong_zone() {
        assertEquals(List.of("degraded", "c WRONG_ZONE"), against(plusNode(withoutC(THREE))));
    }

    @Test
    void a_node_that_may_come_back_has_not_moved() {
        assertEquals(List.of("healthy"), against(withoutC(THREE)));
        World lostB = withoutC(THREE).without(TruthTable.vol("main", "b"));
        assertEquals(List.of("degraded", "b NO_VOLUME"), against(lostB));
    }

    private static World.Instance in(String zone, World.Instance node) {
        return new World.Instance(
                node.id(), zone, node.state(), node.rootDevice(), node.tags(), node.launchedAt());
    }

    /**
     * All three members are in one zone, so that a node may run one member of main and another one
     * of events.
     */
    @Test
    void where_members_share_a_zone_nodes_and_volumes_are_counted() {
        World one = THREE;
        for (String member : List.of("a", "b", "c")) {
            one = one.withInstance(Worlds.instanceId(C, member), node -> in(A, node));
            for (String etcd : List.of("main", "events")) {
                one = one.withVolume(TruthTable.vol(etcd, member), volume -> volume.zone(A));
            }
        }
        String nodeOfB = Worlds.instanceId(C, "b");
        World moved =
                one.withInstance(nodeOfB, node -> in(B, node))
                        .withVolume(TruthTable.vol("main", "b"), World.Volume::detached)
                        .withVolume(TruthTable.vol("events", "c"), World.Volume::detached)
                        .withVolume(
                                TruthTable.vol("events", "b"),
                                volume ->
                                        volume.attachedTo(Worlds.instanceId(C, "c"), "/dev/xvdu"));
        assertEquals(List.of("healthy"), against(one));
        assertEquals(List.of("degraded", "b WRONG_ZONE"), against(moved));
    }

    private static List<String> zoneOfEmptyVolume(World world) {
        RestoreDecisionsTest.Asked asked =
                RestoreDecisionsTest.Asked.of("--empty", "--etcd", "main", "--member", "c");
        RestoreDecisionsTest.Decision decision =
                RestoreDecisionsTest.decision(DecisionsTest.facts(world), List.of(), C, asked);
        Restore restore = decision.restore().orElseThrow();
        List<String> zones = new ArrayList<>();
        restore.newVolumes().values().forEach(volume -> zones.add(volume.spec().zone()));
        decision.refusals().stream().map(Problem::code).forEach(zones::add);
        return zones;
    }

    @Test
    void an_empty_volume_is_made_where_the_node_is() {
        World lost = withoutC(THREE).without(TruthTable.vol("main", "c"));
        assertEquals(List.of(A), zoneOfEmptyVolume(plusNode(withoutC(THREE))));
        assertEquals(List.of(A), zoneOfEmptyVolume(plusNode(lost)));
        assertEquals(List.of(Worlds.REGION + "c"), zoneOfEmptyVolume(lost));
    }

    /** The group of the only master got a subnet in another zone. Its name stays. */
    private static World movedMaster(World one) {
        String node = Worlds.instanceId(C, "a");
        World.Instance old = one.instance(node);
        Map<String, String> tags = new HashMap<>(old.tags());
        tags.put("kops.k8s.io/instancegroup", "control-plane-" + A);
        Instant launched = Instant.now().minusSeconds(600);
        String id = Worlds.id("i", "moved");
        return one.withInstance(node, i -> i.state("terminated"))
                .withVolume(TruthTable.vol("main", "a"), World.Volume::detached)
                .withVolume(TruthTable.vol("events", "a"), World.Volume::detached)
                .plus(new World.Instance(id, B, "running", old.rootDevice(), tags, launched));
    }

    @Test
    void a_master_that_moved_goes_on_with_what_it_left_behind() {
        World one = Worlds.named("single-master");
        try (RestoreFixture account = RestoreFixture.start(movedMaster(one))) {
            account.snapshotAll("s1");
            account.restoreKeeping().mustEnd("done", 0);
            List<String> zones = account.made().stream().map(World.Volume::zone).toList();
            assertEquals(List.of(B, B), zones);
            assertEquals("healthy", account.verify().outcome());
        }
    }

    @Test
    void a_set_from_before_the_move_lacks_what_was_written_since() {
        World one = movedMaster(RestoreFixture.withSet(Worlds.named("single-master")));
        try (RestoreFixture account = RestoreFixture.start(one)) {
            Harness.Ran refused = account.restoreKeeping().mustEnd("refused", 20);
            assertTrue(refused.shown().contains("SURVIVOR_UNCLEAR"), refused.shown());
        }
    }

    /** The node of c has moved, and main of a and b is lost. Set s1 has only a, and s2 only c. */
    private static RestoreFixture survivorMoved() {
        World world = RestoreFixture.nodesGone(RestoreFixture.withSet(THREE));
        world = world.without(TruthTable.vol("main", "a")).without(TruthTable.vol("main", "b"));
        for (World.Snapshot snapshot : world.snapshots()) {
            if (!snapshot.volumeId().equals(TruthTable.vol("main", "a"))) {
                world = world.withoutSnapshot(snapshot.id());
            }
        }
        world =
                world.plus(
                        World.Snapshot.of(
                                BEFORE_MOVE,
                                THREE.volume(TruthTable.vol("main", "c")),
                                Instant.now().minusSeconds(7200)));
        World.Instance old = THREE.instance(Worlds.instanceId(C, "c"));
        Map<String, String> tags = new HashMap<>(old.tags());
        tags.put("kops.k8s.io/instancegroup", "control-plane-" + Worlds.REGION + "c");
        Instant launched = Instant.now().minusSeconds(600);
        String id = Worlds.id("i", "moved");
        World moved =
                world.plus(new World.Instance(id, A, "running", old.rootDevice(), tags, launched));
        return RestoreFixture.after(
                "a survivor moved", () -> moved, account -> account.snapshotAll("s2"));
    }

    private static String[] move(String snapshot) {
        return new String[] {"--etcd", "main", "--member", "c", "--snapshot", snapshot, "--yes"};
    }

    private static String sinceMove(RestoreFixture account) {
        for (World.Snapshot snapshot : account.now().snapshots()) {
            if (snapshot.volumeId().equals(TruthTable.vol("main", "c"))
                    && !snapshot.id().equals(BEFORE_MOVE)) {
                return snapshot.id();
            }
        }
        throw new AssertionError("set s2 has no snapshot of main/c");
    }

    @Test
    void a_survivor_follows_its_node_and_an_older_set_joins_it() {
        try (RestoreFixture account = survivorMoved()) {
            Harness.Ran lacking = account.restore(move(BEFORE_MOVE)).mustEnd("refused", 20);
            assertTrue(lacking.shown().contains("FEWER_THAN_QUORUM"), lacking.shown());
            String[] move = move(sinceMove(account));
            Harness.Ran verified = account.harness().verify("--cluster", C, "--etcd", "main");
            assertTrue(verified.next().get(0).contains("Read the volumes"), verified.shown());

            account.restore(move).mustEnd("done", 0);
            World.Volume copy = account.made().get(0);
            assertEquals(A, copy.zone());
            account.restoreKeeping("--etcd", "main").mustEnd("done", 0);
            assertEquals(copy.tags(), account.now().volume(copy.id()).tags());
            assertEquals(2, account.made().size());
        }
    }

    @Test
    void a_move_that_is_killed_after_any_change_is_finished_by_the_same_command() throws Exception {
        List<String> calls;
        try (RestoreFixture account = survivorMoved()) {
            account.restore(move(sinceMove(account))).mustEnd("done", 0);
            calls = account.proxy().calls();
        }
        for (int call = 1; call <= calls.size(); call++) {
            if (!RestoreProxy.isChange(calls.get(call - 1))) {
                continue;
            }
            try (RestoreFixture account = survivorMoved();
                    RestoreProxy again = account.newProxy()) {
                String[] move = move(sinceMove(account));
                RestoreKillMatrixTest.killed(account, call, RestoreProxy.Stop.AFTER, move);
                assertEquals(
                        0, account.through(again, C, move).code(), "killed after call " + call);
                assertEquals(1, account.made().size());
                assertEquals("c/a,b,c", account.made().get(0).tags().get("k8s.io/etcd/main"));
            }
        }
    }

    /** The page then has a person name the zone. */
    @Test
    void where_nodes_wait_in_two_zones_a_person_is_asked_which_is_that_of_the_lost_member() {
        World lost =
                plusNode(withoutC(THREE))
                        .without(TruthTable.vol("main", "c"))
                        .without(TruthTable.vol("events", "c"));
        World.Instance waiting = lost.instance(Worlds.id("i", "moved"));
        World.Instance another =
                new World.Instance(
                        Worlds.id("i", "another"),
                        B,
                        "running",
                        waiting.rootDevice(),
                        waiting.tags(),
                        waiting.launchedAt());
        try (RestoreFixture account = RestoreFixture.start(lost.plus(another))) {
            account.snapshotAll("s1");
            assertEquals(
                    "# Read runbooks/volumes-not-mounted.md, No node in the zone of a volume:"
                            + " which zone the node of the missing main member will run in",
                    account.verify().next().get(0));
            account.restore("--member", "c", "--empty", "--zone", B, "--yes").mustEnd("done", 0);
            assertEquals(List.of(B, B), account.made().stream().map(World.Volume::zone).toList());
        }
    }

    /** A node that holds no volume is looked for too. */
    @Test
    void the_command_sees_the_node_in_its_new_zone() throws Exception {
        try (Cloud cloud = Cloud.start(plusNode(withoutC(THREE)))) {
            Harness.Ran ran = Harness.in(cloud).verify("--etcd", "main").mustEnd("degraded", 21);
            assertEquals(List.of("WRONG_ZONE"), ran.reasons("main"));
        }
    }
}
