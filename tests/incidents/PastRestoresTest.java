package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** What the check says about volumes that were restored or replaced some time ago. */
class PastRestoresTest {
    private static final String C = Worlds.CLUSTER;
    private static final String STORE = "--state-store=" + StateStore.URL;
    private static final List<String> ETCDS = List.of("main", "events");

    private final Instant now = Instant.now();
    private Cloud cloud;
    private Harness tool;

    private Harness in(World world) {
        close();
        cloud = Cloud.start(world, RestoreFixture.quick());
        tool = Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", C));
        return tool;
    }

    @AfterEach
    void close() {
        if (cloud != null) {
            cloud.close();
        }
    }

    private Instant daysAgo(double days) {
        return now.minus(Duration.ofMinutes((long) (days * 24 * 60)));
    }

    private World cluster(String members) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        List.of(members.split("")).forEach(member -> zones.put(member, Worlds.REGION + member));
        return Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, ETCDS, zones)
                .withVolumes(volume -> volume.createdAt(daysAgo(300)));
    }

    private static String old(String etcd, String member) {
        return Worlds.volumeId(C, etcd, member);
    }

    /** As Data Lifecycle Manager takes it, with the volume's tags. */
    private static World.Snapshot snapshot(World.Volume volume, Instant at) {
        return World.Snapshot.of(Worlds.id("snap", volume.id() + at), volume, at)
                .tags(volume.tags());
    }

    /** Puts a volume from this snapshot in the place of a deleted one. */
    private static World replace(World world, String id, World.Snapshot source, Instant at) {
        World.Volume copy = world.volume(id).id(Worlds.id("vol", id)).createdAt(at);
        return world.without(id).plus(source).plus(copy.fromSnapshot(source.id()));
    }

    /** Restores main from untagged snapshots that are eight hours old, and deletes the old ones. */
    private World restored(String members, double days) {
        World world = cluster(members);
        for (String member : members.split("")) {
            World.Volume volume = world.volume(old("main", member));
            World.Snapshot source = snapshot(volume, daysAgo(days + 0.33)).tags(Map.of());
            world = replace(world, volume.id(), source, daysAgo(days));
        }
        return world;
    }

    /** kops' page removes four tags from the old volumes. */
    private World withStripped(World world, String members) {
        Map<String, String> left =
                Map.of("k8s.io/role/control-plane", "1", "kubernetes.io/cluster/" + C, "owned");
        World result = world;
        for (String member : members.split("")) {
            result =
                    result.plus(cluster(members).volume(old("main", member)).detached().tags(left));
        }
        return result;
    }

    private World withSet(World world, double days) {
        return world.plus(Worlds.set("set-" + days, world, daysAgo(days)));
    }

    private World withBackups(World world, String members) {
        List<World.StoredObject> store =
                StateStore.of(
                        C,
                        ETCDS,
                        List.of(members.split("")),
                        member -> "control-plane-" + Worlds.REGION + member,
                        daysAgo(0.01));
        return world.withoutObjects(StateStore.URL).plus(store.toArray(World.StoredObject[]::new));
    }

    private static World withoutNode(World world, String member) {
        String node = Worlds.instanceId(C, member);
        return world.withVolumes(v -> v.attachedTo().equals(node) ? v.detached() : v)
                .withoutInstance(node);
    }

    private static void mustBeHealthy(Harness.Ran ran) {
        assertEquals(List.of(), ran.mustEnd("healthy", 0).errors(), ran.shown());
        assertFalse(ran.warnings().contains("NEWEST_SET"), ran.shown());
    }

    /** The severity of the finding that names the snapshot; empty if none does. */
    private static String severityOf(World.Snapshot snapshot, Harness.Ran ran) {
        for (JsonNode problem : ran.json().get("problems")) {
            if (problem.path("resource").asString().equals(snapshot.id())) {
                return problem.get("severity").asString();
            }
        }
        return "";
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30, 200})
    void a_snapshot_does_not_repair_a_volume_from_a_snapshot_of_events(int days) {
        World world = cluster("abc");
        World.Snapshot ofEvents =
                snapshot(world.volume(old("events", "c")), daysAgo(days + 1)).tags(Map.of());
        in(replace(world, old("main", "c"), ofEvents, daysAgo(days))).snapshotAll();
        Harness.Ran ran = tool.verify().mustEnd("degraded", 21);
        assertTrue(ran.reasons("main").contains("RECORD_MISMATCH"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nor_a_quorum_of_blank_volumes(boolean hasEarlierSet) {
        World world = hasEarlierSet ? withSet(cluster("abc"), 31) : cluster("abc");
        for (String member : List.of("b", "c")) {
            String id = old("main", member);
            world = world.withVolume(id, v -> v.id(Worlds.id("vol", id)).createdAt(daysAgo(30)));
        }
        in(world).verify().mustEnd("lost", 20);
        tool.snapshotAll();
        Harness.Ran ran = tool.verify().mustEnd("lost", 20);
        assertTrue(ran.out().contains("--set data-confirmed-"), ran.shown());

        World saved = RestoreFixture.worldOf(cloud);
        mustBeHealthy(in(saved.withSnapshots(s -> s.untag("etcd-ops/maybe-empty"))).verify());
    }

    @Test
    void nor_a_member_list_that_is_too_short() {
        World world = restored("abc", 30);
        for (String etcd : ETCDS) {
            world =
                    world.withVolumes(v ->
                            v.tags().containsKey("k8s.io/etcd/" + etcd)
                                    ? v.tag("k8s.io/etcd/" + etcd, "b/b")
                                    : v);
        }
        for (String member : List.of("a", "c")) {
            world = world.without(Worlds.id("vol", old("main", member)));
            world = world.without(old("events", member));
        }
        String before = in(world).verify("--etcd", "main").outcome();
        tool.snapshotAll();
        assertEquals(before, tool.verify("--etcd", "main").outcome());
    }

    @ParameterizedTest
    @CsvSource({"a, true", "a, false", "abc, true", "abc, false"})
    void a_later_snapshot_of_a_deleted_volume_is_named_until_it_is_given_up(
            String members, boolean hasTags) {
        World.Snapshot tagged = snapshot(cluster(members).volume(old("main", "a")), daysAgo(1.1));
        World.Snapshot later = hasTags ? tagged : tagged.tags(Map.of());
        World world = restored(members, 1).plus(later);
        assertEquals("error", severityOf(later, in(RestoreFixture.nodesGone(world)).verify()));

        in(world).snapshotAll();
        Harness.Ran ran = tool.verify();
        assertEquals("error", severityOf(later, ran), ran.shown());
        String step = "create-tags --resources " + later.id() + " --tags Key=etcd-ops/given-up,";
        assertTrue(ran.out().contains(step), ran.shown());

        mustBeHealthy(
                in(restored(members, 1).plus(later.tag("etcd-ops/given-up", "true"))).verify());
    }

    @Test
    void so_is_a_snapshot_of_the_volume_that_had_replaced_the_one_in_use() {
        World world = cluster("a");
        World.Volume successor = world.volume(old("main", "a")).id(Worlds.id("vol", "successor"));
        World.Snapshot later = snapshot(successor, daysAgo(1));
        mustBeHealthy(in(world.plus(later)).verify());

        World.Instance node = world.instance(Worlds.instanceId(C, "a"));
        World.Instance next =
                new World.Instance(
                        node.id(), node.zone(), "running", node.rootDevice(), node.tags(), now);
        in(world.plus(later).withInstance(node.id(), any -> next)).snapshotAll();
        assertEquals("error", severityOf(later, tool.verify()));
    }

    @Test
    void a_snapshot_of_the_idle_old_volume_does_not_unsettle_it() {
        World.Snapshot idle = snapshot(cluster("a").volume(old("main", "a")), daysAgo(1));
        mustBeHealthy(in(restored("a", 60).plus(idle)).verify());
    }

    @Test
    void a_plan_cannot_have_skipped_a_set_that_is_later_than_its_restore() {
        World ours =
                restored("a", 5)
                        .withVolume(
                                Worlds.id("vol", old("main", "a")),
                                v ->
                                        v.tag("etcd-ops/run", "night-1.1")
                                                .tag("etcd-ops/state", "live"));
        World world = ours.plus(setOfMain(cluster("a"), 1));

        assertEquals(List.of("NEWEST_SET"), in(world).verify().mustEnd("at_risk", 21).errors());
    }

    @Test
    void confirming_the_data_gives_up_a_skipped_set() {
        in(restored("a", 1).plus(setOfMain(cluster("a"), 1.1))).verify().mustEnd("at_risk", 21);

        tool.snapshotAll("--set", "data-confirmed-1").mustEnd("done", 0);

        mustBeHealthy(tool.verify());
    }

    private World.Snapshot[] setOfMain(World world, double days) {
        return Stream.of(Worlds.set("later", world, daysAgo(days)))
                .filter(snapshot -> snapshot.tags().containsKey("k8s.io/etcd/main"))
                .toArray(World.Snapshot[]::new);
    }

    @Test
    void it_is_only_a_note_once_the_restored_volume_has_settled() {
        World.Snapshot later = snapshot(cluster("a").volume(old("main", "a")), daysAgo(90.1));
        World world = withSet(restored("a", 90), 1).plus(later);
        assertEquals("note", severityOf(later, in(world).verify()));
        assertEquals("note", severityOf(later, in(RestoreFixture.nodesGone(world)).verify()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_quorum_has_the_writes_of_a_member_whose_volume_was_replaced(boolean wasRestored) {
        World world = withSet(wasRestored ? restored("abc", 3) : cluster("abc"), 2.5);
        String id = wasRestored ? Worlds.id("vol", old("main", "c")) : old("main", "c");
        World.Snapshot last = snapshot(world.volume(id), daysAgo(2.1));
        world =
                world.withVolume(
                        id, v -> v.id(Worlds.id("vol", id)).fromSnapshot("").createdAt(daysAgo(2)));
        world = withSet(world.plus(last), 1);
        mustBeHealthy(in(world).verify());
        mustBeHealthy(in(withoutNode(world, "c")).verify());
        mustBeHealthy(in(RestoreFixture.nodesGone(world)).verify());
    }

    @ParameterizedTest
    @CsvSource({"a, true", "a, false", "abc, true", "abc, false"})
    void tags_that_would_skip_a_later_snapshot_need_the_name_of_the_volume(
            String members, boolean isOfSet) {
        World earlier = withSet(cluster(members), 0.2);
        World.Snapshot[] later =
                isOfSet
                        ? earlier.snapshots().toArray(World.Snapshot[]::new)
                        : new World.Snapshot[] {
                            snapshot(earlier.volume(old("main", "a")), daysAgo(0.2))
                        };
        World world =
                restored(members, 0.01)
                        .plus(later)
                        .withVolumes(v ->
                                v.tags().containsKey("k8s.io/etcd/main")
                                        ? v.detached().untag("k8s.io/role/control-plane")
                                        : v);
        Harness.Ran refused = in(world).fixTags("--yes").mustEnd("refused", 20);
        assertEquals("WOULD_WORSEN", refused.errors().get(0), refused.shown());

        Set<String> named = new HashSet<>();
        for (Harness.Ran ran = refused; ran.code() != 0; ran = tool.fixTags("--yes")) {
            String line = ran.out().replaceFirst("(?s).*next: (fix-tags [^\"]*)\".*", "$1");
            assertTrue(named.add(line), "it names the same volume again: " + ran.shown());
            tool.paste(line + " --cluster " + Worlds.CLUSTER + " --yes").mustEnd("done", 0);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "a, 90, set", "a, 2, set", "a, 90, other tool", "a, 90, none",
        "abc, 90, set", "abc, 2, set", "abc, 90, other tool", "abc, 90, none"
    })
    void the_old_volumes_of_a_restore_by_hand_raise_no_alarm_while_nodes_are_replaced(
            String members, int days, String evidence) {
        World world = withBackups(withStripped(restored(members, days), members), members);
        if (!evidence.equals("none")) {
            UnaryOperator<World.Snapshot> byTool =
                    s -> evidence.equals("set") ? s : s.tags(Map.of());
            world = withSet(world, 1).withSnapshots(byTool);
        }
        String[] args = days == 2 ? new String[] {STORE} : new String[0];
        mustBeHealthy(in(world).verify(args));
        mustBeHealthy(in(withoutNode(world, "a")).verify(args));
        mustBeHealthy(in(RestoreFixture.nodesGone(world)).verify(args));
    }

    @Test
    void they_do_if_a_snapshot_set_shows_that_the_restored_volume_was_not_used() {
        World world = withSet(withStripped(restored("a", 90), "a"), 89);
        in(RestoreFixture.nodesGone(world.withSnapshots(s -> s.tag("etcd-ops/at-rest", "true"))));
        Harness.Ran ran = tool.verify().mustEnd("ambiguous", 20);
        assertTrue(ran.errors().contains("NEWEST_SET"), ran.shown());
    }

    @ParameterizedTest
    @CsvSource({"60, 0.001, true", "60, 1, true", "3, 1, true", "60, 1, false", "60, 30, false"})
    void a_restored_member_grows_to_three_as_any_other(
            int restoredDays, double grownDays, boolean hasSet) {
        List<List<String>> outcomes = new ArrayList<>();
        for (World one : List.of(cluster("a"), restored("a", restoredDays))) {
            World world = grown(hasSet ? withSet(one, grownDays + 1) : one, grownDays);
            World booting = withoutNode(withoutNode(world, "b"), "c");
            Harness.Ran running = in(world).verify();
            outcomes.add(List.of(running.outcome(), in(booting).verify().outcome()));
        }
        assertEquals(outcomes.get(0), outcomes.get(1));
        if (hasSet || grownDays > 7) {
            assertEquals(List.of("healthy", "healthy"), outcomes.get(0));
        }
    }

    private World grown(World one, double days) {
        World three = cluster("abc");
        World world = one;
        for (String member : List.of("b", "c")) {
            world = world.plus(three.instance(Worlds.instanceId(C, member)));
            for (String etcd : ETCDS) {
                world = world.plus(three.volume(old(etcd, member)).createdAt(daysAgo(days)));
            }
        }
        for (String etcd : ETCDS) {
            String key = "k8s.io/etcd/" + etcd;
            world =
                    world.withVolumes(
                            v -> "a/a".equals(v.tags().get(key)) ? v.tag(key, "a/a,b,c") : v);
        }
        return world;
    }

    @Test
    void a_master_that_kops_did_not_create_fails_no_check() {
        Map<String, String> tags = Map.of("KubernetesCluster", "other", "k8s.io/role/master", "1");
        World.Instance master =
                new World.Instance(
                        Worlds.id("i", "other"),
                        "eu-central-1a",
                        "running",
                        "/dev/xvda",
                        tags,
                        now);
        in(withSet(cluster("abc"), 0.01).plus(master));
        Harness.in(cloud).verify().mustEnd("healthy", 0);
        Harness.in(cloud).verifySnapshots().mustEnd("fresh", 0);

        in(cluster("abc").plus(master.tag("kops.k8s.io/instancegroup", "master-eu-central-1a")));
        Harness.in(cloud).verify().mustEnd("lost", 20);
    }
}
