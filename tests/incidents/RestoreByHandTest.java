package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aws.Connection;

import cluster.Content;
import cluster.Facts;

import ec2.Ec2Queries;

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
import support.TruthTable;

import tags.Membership;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Somebody has restored volumes as kops' page on backups says, from snapshots without tags. */
class RestoreByHandTest {
    private static final String C = Worlds.CLUSTER;
    private static final String STORE = "--state-store=" + StateStore.URL;
    private static final String CONTROL_PLANE = "k8s.io/role/control-plane";
    private static final List<String> ETCDS = List.of("main", "events");
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final World THREE = Worlds.named("three-masters");
    private static final World ONE = Worlds.named("single-master");

    private Cloud cloud;
    private Harness tool;

    private void start(World world) {
        cloud = Cloud.start(world, RestoreFixture.quick());
        tool = Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", C));
    }

    @AfterEach
    void close() {
        cloud.close();
    }

    private static String old(String etcd, String member) {
        return Worlds.volumeId(C, etcd, member);
    }

    private static String restored(String etcd, String member) {
        return Worlds.id("vol", "restored " + old(etcd, member));
    }

    /** The snapshot of c is the newest. */
    private static World.Snapshot snapshotOf(World.Volume volume) {
        Instant at = Instant.now().minus(Duration.ofHours(9)).plusSeconds(volume.zone().charAt(12));
        return World.Snapshot.of(Worlds.id("snap", volume.id()), volume, at).tags(Map.of());
    }

    /** Replaces a volume with a detached one that has the page's four tags. */
    private static World restore(World world, String etcd, String member, String value) {
        World.Volume original = world.volume(old(etcd, member));
        World.Snapshot snapshot = snapshotOf(original);
        Map<String, String> tags =
                Map.ofEntries(
                        Map.entry("Name", value.split("/")[0] + ".etcd-" + etcd + "." + C),
                        Map.entry("KubernetesCluster", C),
                        Map.entry("k8s.io/etcd/" + etcd, value),
                        Map.entry("k8s.io/role/master", "1"));
        World.Volume copy = original.detached().id(restored(etcd, member)).tags(tags);
        return world.without(original.id())
                .plus(snapshot)
                .plus(copy.fromSnapshot(snapshot.id()).createdAt(Instant.now()));
    }

    private static World restoreAll(
            World world, List<String> members, UnaryOperator<String> value) {
        World restored = world;
        for (String etcd : ETCDS) {
            for (String member : members) {
                restored = restore(restored, etcd, member, value.apply(member));
            }
        }
        return restored;
    }

    private static String ofPage(String member) {
        String zone = Worlds.REGION + member.charAt(member.length() - 1);
        return zone + "/" + zone;
    }

    private static World.Volume withLaterTags(World.Volume volume) {
        return volume.tag(CONTROL_PLANE, "1").tag("kubernetes.io/cluster/" + C, "owned");
    }

    private static World restoredAndRunning() {
        World world = restoreAll(THREE, MEMBERS, member -> member + "/a,b,c");
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                String node = Worlds.instanceId(C, member);
                String device = etcd.equals("main") ? "/dev/xvdu" : "/dev/xvdv";
                world =
                        world.withVolume(
                                restored(etcd, member),
                                v -> withLaterTags(v).attachedTo(node, device));
            }
        }
        return world;
    }

    private World.Volume volume(String id) {
        return cloud.volumes().stream().filter(v -> v.id().equals(id)).findFirst().orElseThrow();
    }

    /** The nodes of these members attach the restored volumes. */
    private void attach(String... members) {
        World now = RestoreFixture.worldOf(cloud);
        for (String member : members) {
            String node = Worlds.instanceId(C, member);
            now = now.withVolume(restored("main", member), v -> v.attachedTo(node, "/dev/xvdu"));
            now = now.withVolume(restored("events", member), v -> v.attachedTo(node, "/dev/xvdv"));
        }
        cloud.replaceResources(now);
    }

    private static void mustNotAdviseDeletion(Harness.Ran ran) {
        assertFalse(ran.out().matches("(?s).*(LEFT_OVER|delete-volume).*"), ran.shown());
    }

    @Test
    void the_values_of_the_page_are_no_member_list() {
        start(restoreAll(THREE, MEMBERS, RestoreByHandTest::ofPage));
        Harness.Ran refused = tool.fixTags("--yes").mustEnd("refused", 20);
        assertTrue(refused.err().contains("MEMBER"), refused.shown());
        assertTrue(refused.out().contains("--state-store"), refused.shown());
        mustNotAdviseDeletion(refused);
        mustNotAdviseDeletion(tool.verify().mustEnd("lost", 20));
        mustNotAdviseDeletion(tool.verify(STORE).mustEnd("lost", 20));
    }

    @Test
    void the_spec_repairs_them_for_the_newest_quorum_and_then_for_the_rest() {
        start(restoreAll(THREE, MEMBERS, RestoreByHandTest::ofPage));
        Harness.Ran first = tool.fixTags(STORE, "--yes").mustEnd("done", 0);
        assertEquals(List.of("b", "c", "b", "c"), sortedByEtcd(first), first.shown());
        assertTrue(first.out().contains("members b and c must start first"), first.shown());
        tool.fixTags(STORE, "--yes").mustEnd("unchanged", 0);

        attach("b", "c");
        tool.fixTags(STORE, "--yes").mustEnd("done", 0);
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                assertEquals(
                        THREE.volume(old(etcd, member)).tags(),
                        volume(restored(etcd, member)).tags());
            }
        }
        tool.verify().mustEnd("healthy", 0);
    }

    private static List<String> sortedByEtcd(Harness.Ran ran) {
        List<String> changed = new ArrayList<>();
        for (JsonNode change : ran.json().get("changes")) {
            changed.add(change.get("etcd").asString() + "/" + change.get("member").asString());
        }
        return changed.stream().sorted().map(name -> name.split("/")[1]).toList();
    }

    @Test
    void without_a_waiting_node_all_tags_are_repaired_at_once() {
        start(RestoreFixture.nodesGone(restoreAll(THREE, MEMBERS, RestoreByHandTest::ofPage)));
        assertEquals(6, tool.fixTags(STORE, "--yes").mustEnd("done", 0).statuses().size());
    }

    @ParameterizedTest
    @ValueSource(strings = {"b/b", "eu-central-1b/eu-central-1b"})
    void a_list_of_one_is_in_doubt_while_three_nodes_run(String value) {
        World world = THREE;
        for (String etcd : ETCDS) {
            world = world.without(old(etcd, "a")).without(old(etcd, "c"));
            String device = THREE.volume(old(etcd, "b")).device();
            world =
                    restore(world, etcd, "b", value)
                            .withVolume(
                                    restored(etcd, "b"),
                                    v ->
                                            withLaterTags(v)
                                                    .attachedTo(Worlds.instanceId(C, "b"), device));
        }
        start(world);
        Harness.Ran ran = tool.verify().mustEnd("ambiguous", 20);
        assertTrue(ran.errors().contains("MEMBERS_UNPROVEN"), ran.shown());
        assertEquals(
                "[\"a\",\"b\",\"c\"]",
                tool.verify(STORE).etcd("main").get("members_expected").toString());
    }

    @Test
    void lists_of_one_member_each_are_replaced_by_that_of_the_spec() {
        start(restoreAll(THREE, MEMBERS, member -> member + "/" + member));
        mustNotAdviseDeletion(tool.verify().mustEnd("ambiguous", 20));
        tool.fixTags("--yes").mustEnd("refused", 20);
        tool.fixTags(STORE, "--yes").mustEnd("done", 0);
        assertEquals("c/a,b,c", volume(restored("main", "c")).tags().get("k8s.io/etcd/main"));
    }

    @Test
    void a_snapshot_of_events_is_known_by_its_source_volume() {
        World world = THREE;
        for (String member : List.of("b", "c")) {
            World.Snapshot ofEvents = snapshotOf(THREE.volume(old("events", member)));
            world =
                    restore(world, "main", member, member + "/a,b,c")
                            .plus(ofEvents)
                            .withVolume(
                                    restored("main", member), v -> v.fromSnapshot(ofEvents.id()));
        }
        start(world);
        Harness.Ran refused = tool.fixTags("--yes").mustEnd("refused", 20);
        assertEquals("RECORD_MISMATCH", refused.errors().get(0), refused.shown());
        assertTrue(tool.verify().mustEnd("lost", 20).reasons("main").contains("RECORD_MISMATCH"));
    }

    /** The only member's volume of main is replaced with one from a snapshot of our set. */
    private static World fromOurSet(String etcdOfSnapshot, String zone) {
        World saved = RestoreFixture.withSet(ONE);
        String snapshot =
                saved.snapshots().stream()
                        .filter(each -> each.volumeId().equals(old(etcdOfSnapshot, "a")))
                        .findFirst()
                        .orElseThrow()
                        .id();
        World.Volume copy = ONE.volume(old("main", "a")).detached().id(restored("main", "a"));
        return saved.without(old("main", "a"))
                .plus(copy.fromSnapshot(snapshot).zone(zone).createdAt(Instant.now()));
    }

    @Test
    void a_restore_replaces_a_volume_from_our_snapshot_of_events_and_finishes() {
        start(fromOurSet("events", "eu-central-1a"));
        tool.restoreVolume("--etcd", "main", "--set", "s1", "--yes").mustEnd("done", 0);
        tool.verify().mustEnd("healthy", 0);
    }

    @Test
    void a_restore_replaces_a_volume_in_the_wrong_zone() {
        start(fromOurSet("main", "eu-central-1b"));
        tool.restoreVolume("--etcd", "main", "--set", "s1", "--yes").mustEnd("done", 0);
        Harness.Ran ran = tool.verify().mustEnd("healthy", 0);
        assertEquals("eu-central-1a", ran.etcd("main").at("/members/0/zone").asString());
    }

    /** All of main is lost, and a and b are restored from our set, whose newest snapshot is c's. */
    private static World withoutNewestOfSet() {
        World world = THREE;
        for (World.Snapshot ofSet : Worlds.set("s1", THREE, Instant.now())) {
            World.Volume source = THREE.volume(ofSet.volumeId());
            world = world.plus(snapshotOf(source).tags(ofSet.tags()));
        }
        for (String member : List.of("a", "b")) {
            String id = Worlds.id("snap", old("main", member));
            World one = restore(THREE, "main", member, member + "/a,b,c");
            world = world.without(old("main", member));
            world = world.plus(one.volume(restored("main", member)).fromSnapshot(id));
        }
        return world.without(old("main", "c"));
    }

    @Test
    void tags_do_not_start_a_quorum_without_the_newest_snapshot_of_its_set() {
        start(withoutNewestOfSet());
        String newest = Worlds.id("snap", old("main", "c"));
        Harness.Ran refused = tool.fixTags("--yes").mustEnd("refused", 20);
        assertEquals("WOULD_WORSEN", refused.errors().get(0), refused.shown());
        assertTrue(refused.err().contains(newest), refused.shown());
        assertTrue(refused.out().contains("restore-volume --etcd main --set s1"), refused.shown());

        Harness.Ran plan = tool.restoreVolume("--etcd", "main", "--set", "s1", "-o", "table");
        String adopted = restored("main", "b") + " +\\+ \\d discovery tags";
        assertTrue(Pattern.compile(adopted).matcher(plan.out()).find(), plan.shown());
        tool.restoreVolume("--etcd", "main", "--set", "s1", "--yes").mustEnd("done", 0);
        List<String> mountable =
                cloud.volumes().stream()
                        .filter(volume -> volume.tags().containsKey("k8s.io/etcd/main"))
                        .filter(volume -> volume.tags().containsKey(CONTROL_PLANE))
                        .map(World.Volume::snapshotId)
                        .toList();
        assertEquals(Set.of(newest, Worlds.id("snap", old("main", "b"))), Set.copyOf(mountable));
    }

    @Test
    void they_only_warn_if_the_member_of_that_snapshot_has_no_node() {
        start(
                withoutNewestOfSet()
                        .withVolume(old("events", "c"), World.Volume::detached)
                        .withoutInstance(Worlds.instanceId(C, "c")));
        Harness.Ran plan = tool.fixTags().mustEnd("planned", 0);
        assertTrue(plan.warnings().contains("NEWEST_SET"), plan.shown());
    }

    @Test
    void they_only_warn_if_it_is_archived_even_while_the_volumes_have_the_tag_of_events() {
        String newest = Worlds.id("snap", old("main", "c"));
        World world =
                withoutNewestOfSet()
                        .withSnapshots(s -> s.id().equals(newest) ? s.storageTier("archive") : s);
        for (String member : List.of("a", "b")) {
            world =
                    world.withVolume(
                            restored("main", member),
                            v ->
                                    v.untag("k8s.io/etcd/main")
                                            .tag("k8s.io/etcd/events", member + "/a,b,c"));
        }
        start(world);
        Harness.Ran plan = tool.fixTags().mustEnd("planned", 0);
        assertTrue(plan.warnings().contains("NEWEST_SET"), plan.shown());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-backup"})
    void the_name_of_the_only_restored_volume_does_not_shrink_the_cluster(String suffix) {
        Map<String, String> tags =
                Map.of("KubernetesCluster", C, "Name", "b.etcd-main." + C + suffix);
        start(
                withoutNewestOfSet()
                        .without(restored("main", "a"))
                        .withVolume(restored("main", "b"), v -> v.tags(tags)));
        Harness.Ran ran = tool.verify().mustEnd("lost", 20);
        assertEquals(2, ran.etcd("main").get("quorum").asInt(), ran.shown());
    }

    @Test
    void a_named_volume_is_still_repaired_and_the_warning_names_a_misspelt_newer_one() {
        World.Volume misspelt =
                restore(THREE, "main", "c", "c/a,b,c")
                        .volume(restored("main", "c"))
                        .tag("KubernetesCluster", C + "d")
                        .tag("Name", "c.etcd-main." + C + "d");
        start(withoutNewestOfSet().plus(misspelt));
        Harness.Ran ran =
                tool.fixTags("--volume", restored("main", "a"), "--etcd", "main", "--member", "a");
        assertTrue(ran.mustEnd("planned", 0).out().contains(misspelt.id()), ran.shown());
    }

    @Test
    void a_volume_that_has_run_before_its_node_moved_is_not_replaced_with_its_old_snapshot() {
        World moved = fromOurSet("main", "eu-central-1a").without(old("events", "a"));
        World.Instance node = moved.instance(Worlds.instanceId(C, "a"));
        World.Instance inOtherZone =
                new World.Instance(
                        Worlds.id("i", "moved"),
                        "eu-central-1b",
                        "running",
                        node.rootDevice(),
                        node.tags(),
                        Instant.now());
        start(moved.withoutInstance(node.id()).plus(inOtherZone));
        Harness.Ran ran = tool.restoreVolume("--etcd", "main", "--set", "s1", "--yes");
        assertEquals("SURVIVOR_UNCLEAR", ran.mustEnd("refused", 20).errors().get(0), ran.shown());
    }

    @Test
    void the_new_volume_gets_its_tags_with_a_warning_if_the_old_one_keeps_the_later_two() {
        World.Volume stripped =
                withLaterTags(ONE.volume(old("main", "a")).detached().tags(Map.of()));
        start(restore(ONE, "main", "a", "a/a").plus(stripped));
        Harness.Ran plan = tool.fixTags().mustEnd("planned", 0);
        assertEquals(List.of(restored("main", "a")), plan.texts("changes", "resource"));
        assertTrue(plan.warnings().contains("NEWEST_SET"), plan.shown());
        tool.paste(plan.next().get(0)).mustEnd("done", 0);
        assertEquals(stripped.tags(), volume(stripped.id()).tags());
    }

    @Test
    void a_short_screen_warns_of_blank_volumes_and_does_not_advise_tagging_them() {
        World world = THREE;
        for (String member : List.of("b", "c")) {
            world =
                    restore(world, "main", member, member + "/a,b,c")
                            .withVolume(restored("main", member), v -> v.fromSnapshot(""));
        }
        start(world);
        String shown = tool.onTerminal().verify().out().replaceAll("\\s+", " ");
        assertTrue(shown.contains("may still be empty"), shown);
        assertFalse(shown.contains("set it as on the other volumes"), shown);
    }

    @Test
    void a_short_screen_keeps_a_refusal_whose_code_an_earlier_finding_has_too() {
        World gone = RestoreFixture.withSet(THREE);
        for (String member : MEMBERS) {
            gone = gone.withoutInstance(Worlds.instanceId(C, member));
            gone = gone.without(old("main", member)).without(old("events", member));
        }
        start(gone);
        String shown = tool.onTerminal().restoreVolume("--set", "s1", "--yes", STORE).out();
        assertTrue(shown.replaceAll("[\\s#]+", " ").contains("add --plan ID"), shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {" ", "\u00a0"})
    void a_volume_with_a_space_after_every_value_is_listed_and_repaired(String space) {
        World world = restore(ONE, "main", "a", "a/a");
        Map<String, String> tags = new LinkedHashMap<>(world.volume(restored("main", "a")).tags());
        tags.replaceAll((key, value) -> value + space);
        start(world.withVolume(restored("main", "a"), v -> v.tags(tags)));
        assertTrue(tool.verify().etcd("main").toString().contains(restored("main", "a")));
        tool.fixTags("--yes").mustEnd("done", 0);
        assertEquals(ONE.volume(old("main", "a")).tags(), volume(restored("main", "a")).tags());
    }

    @Test
    void a_cluster_that_was_shrunk_is_healthy_while_the_removed_nodes_still_run() {
        start(TruthTable.becomesOne(THREE).withInstances(node -> node.state("running")));
        Harness.Ran ran = tool.verify().mustEnd("healthy", 0);
        assertEquals(List.of("LEFT_OVER", "LEFT_OVER"), ran.reasons("main"));
    }

    @Test
    void a_cluster_that_was_shrunk_stays_healthy_once_the_left_over_volumes_are_deleted() {
        World shrunk = TruthTable.becomesOne(THREE).withInstances(node -> node.state("running"));
        start(shrunk.without(old("main", "a")).without(old("main", "c")));
        assertEquals(List.of(), tool.verify().mustEnd("healthy", 0).reasons("main"));
    }

    @Test
    void a_second_node_of_the_only_group_needs_no_member() {
        World.Instance node = ONE.instance(Worlds.instanceId(C, "a"));
        start(
                ONE.plus(
                        new World.Instance(
                                Worlds.id("i", "next"),
                                node.zone(),
                                "running",
                                node.rootDevice(),
                                node.tags(),
                                Instant.now())));
        assertEquals(List.of(), tool.verify().mustEnd("healthy", 0).warnings());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void the_last_node_of_a_renamed_group_needs_no_member(int size) {
        World world = size == 1 ? ONE : restoredAndRunning();
        World.Instance node = world.instance(Worlds.instanceId(C, "a"));
        Map<String, String> tags = new LinkedHashMap<>(node.tags());
        tags.put("kops.k8s.io/instancegroup", "master-old");
        tags.put("Name", "master-old.masters." + C);
        String id = Worlds.id("i", "last");
        start(
                world.plus(
                        new World.Instance(
                                id,
                                node.zone(),
                                "running",
                                node.rootDevice(),
                                tags,
                                Instant.now())));
        tool.verify().mustEnd("healthy", 0);
    }

    private static World namedAfterZone() {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        zones.put("eu-central-1a", "eu-central-1a");
        return Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, ETCDS, zones);
    }

    private static World withEarlierSet(World world) {
        return world.plus(Worlds.set("earlier", THREE, Instant.now().minus(Duration.ofDays(1))));
    }

    @Test
    void snapshots_of_an_earlier_cluster_do_not_rename_the_only_member() {
        start(withEarlierSet(namedAfterZone()));
        tool.verify().mustEnd("healthy", 0);
        assertEquals(List.of("NOTHING_LOST"), tool.paste("restore-volume --etcd main").errors());
    }

    @Test
    void nor_do_they_if_its_other_volume_has_lost_a_tag() {
        String events = old("events", "eu-central-1a");
        start(
                withEarlierSet(
                        namedAfterZone().withVolume(events, v -> v.untag("k8s.io/etcd/events"))));
        tool.verify("--etcd", "main").mustEnd("healthy", 0);
    }

    @Test
    void empty_volumes_with_the_values_of_the_page_leave_no_member_over() {
        World world = THREE;
        for (String etcd : ETCDS) {
            for (String member : List.of("b", "c")) {
                world = world.withVolume(old(etcd, member), World.Volume::detached);
            }
            String name = "eu-central-1a.etcd-" + etcd + "." + C;
            world =
                    world.withVolume(
                            old(etcd, "a"),
                            v -> v.tag("k8s.io/etcd/" + etcd, ofPage("a")).tag("Name", name));
        }
        start(
                world.withoutInstance(Worlds.instanceId(C, "b"))
                        .withoutInstance(Worlds.instanceId(C, "c")));
        mustNotAdviseDeletion(tool.verify());
    }

    @Test
    void a_volume_of_an_unknown_member_is_in_no_wrong_zone() {
        World.Volume typed =
                THREE.volume(old("main", "b"))
                        .detached()
                        .id(restored("main", "b"))
                        .fromSnapshot(Worlds.id("snap", "deleted"))
                        .tag("k8s.io/etcd/main", "x/a,b,c")
                        .tag("Name", "x.etcd-main." + C);
        start(THREE.plus(typed));
        Harness.Ran ran = tool.verify();
        assertTrue(ran.etcd("main").toString().contains(typed.id()), ran.shown());
        assertFalse(ran.reasons("main").contains("WRONG_ZONE"), ran.shown());
    }

    @ParameterizedTest
    @CsvSource({"MISTAGGED, SOUND", "UNFIT, UNFIT", "RUINED, RUINED"})
    void data_is_read_back_as_sound_after_a_repair_if_only_the_tags_were_wrong(
            Content.Kind read, Content.Kind readBack) {
        start(restore(ONE, "main", "a", ofPage("a")));
        String id = restored("main", "a");
        Optional<Membership> member = Optional.of(new Membership("main", "a"));
        Content unfit = new Content(read, "1", member, List.of("a"), 2, 9);
        Ec2Queries queries =
                new Ec2Queries(
                        Connection.open(
                                Optional.of(Worlds.REGION),
                                Optional.empty(),
                                Optional.of(cloud.endpoint()),
                                Map.of()));
        Facts before = queries.facts().withContents(Map.of(id, unfit));
        assertEquals(unfit, queries.again(before, Set.of()).contents().get(id));

        tool.fixTags(STORE, "--yes").mustEnd("done", 0);

        assertEquals(readBack, queries.again(before, Set.of()).contents().get(id).kind());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void members_that_are_named_after_zones_keep_their_names(int size) {
        LinkedHashMap<String, String> zones = new LinkedHashMap<>();
        MEMBERS.subList(0, size).forEach(it -> zones.put(Worlds.REGION + it, Worlds.REGION + it));
        World named = Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, ETCDS, zones);
        String member = "eu-central-1a";
        start(named.withVolume(old("main", member), v -> v.untag(CONTROL_PLANE)));
        tool.fixTags("--yes").mustEnd("done", 0);
        assertEquals(List.of(), tool.verify().mustEnd("healthy", 0).warnings());

        cloud.close();
        String value = member + "/" + String.join(",", zones.keySet());
        start(RestoreFixture.nodesGone(restore(named, "main", member, value)));
        tool.fixTags("--yes").mustEnd("done", 0);
        assertEquals(
                named.volume(old("main", member)).tags(), volume(restored("main", member)).tags());
    }
}
