package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tags.OwnTags;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Which members the steps stop and start after fix-tags has repaired attached volumes. */
class RestartAfterRetagTest {
    private static final String C = Worlds.CLUSTER;
    private static final World THREE = Worlds.named("three-masters");
    private static final World ONE = Worlds.named("single-master");
    private static final String NODE_A = Worlds.instanceId(C, "a");
    private static final String NODE_B = Worlds.instanceId(C, "b");
    private static final String STOP_EVENTS = "ETCD=events stop_etcd " + NODE_A;

    private static World tag(World world, String etcd, String member, String key, String value) {
        return world.withVolume(
                Worlds.volumeId(C, etcd, member), v -> v.tag("k8s.io/etcd/" + key, value));
    }

    private static World untag(World world, String etcd, String member) {
        return world.withVolume(
                Worlds.volumeId(C, etcd, member), v -> v.untag("k8s.io/etcd/" + etcd));
    }

    /** Node a has mounted its volume of main for events too. */
    private static World misled() {
        return tag(THREE, "main", "a", "events", "a/a,b,c")
                .withVolume(Worlds.volumeId(C, "events", "a"), World.Volume::detached);
    }

    /** etcd may be stopped on node b, because a spare volume of main/b was retired. */
    private static World withRetiredSpare(World world) {
        String id = Worlds.id("vol", "spare");
        World.Volume spare =
                THREE.volume(Worlds.volumeId(C, "main", "b"))
                        .id(id)
                        .detached()
                        .untag("k8s.io/etcd/main")
                        .untag("Name")
                        .tag(OwnTags.parked("k8s.io/etcd/main"), "b/a,b,c")
                        .tag(OwnTags.parked("Name"), "b.etcd-main." + C)
                        .tag(OwnTags.RETIRED_BY, "spare-" + id + ".1");
        return untag(world, "main", "b").plus(spare);
    }

    /** The steps, without the words that every command has. */
    private static List<String> stepsAfterRepair(World world, String... args) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness tool = Harness.in(cloud).with(Map.of("KOPS_CLUSTER_NAME", C));
            Harness.Ran ran = tool.fixTags(RestoreFixture.with(args, "--yes")).mustEnd("done", 0);
            String common =
                    "(AWS|KOPS)_\\S+ |sh runbooks/commands.sh |./jbang "
                            + "| --(cluster|region|endpoint-url|keep-for) \\S+";
            return ran.json().findValuesAsString("line").stream()
                    .map(line -> line.replaceAll(common, ""))
                    .toList();
        }
    }

    @Test
    void a_tag_for_an_etcd_cluster_that_does_not_exist_stops_nothing() {
        assertEquals(List.of(), stepsAfterRepair(tag(THREE, "main", "a", "cilium", "a/a,b,c")));
    }

    @Test
    void nothing_is_stopped_that_may_serve_on_an_untagged_volume() {
        World world = tag(untag(ONE, "main", "a"), "events", "a", "main", "a/a");
        assertEquals(List.of(), stepsAfterRepair(world, "--etcd", "events"));
    }

    @Test
    void a_renamed_member_of_the_other_etcd_cluster_is_only_restarted() {
        List<String> steps = stepsAfterRepair(tag(misled(), "main", "b", "main", "x/a,b,c"));
        assertEquals(List.of("restart_etcd " + NODE_B, STOP_EVENTS), steps);
    }

    @Test
    void no_restart_waits_for_the_member_that_must_be_stopped_first() {
        List<String> steps = stepsAfterRepair(tag(misled(), "events", "b", "events", "x/a,b,c"));
        assertEquals(STOP_EVENTS, steps.get(0), steps::toString);
    }

    @Test
    void an_etcd_cluster_that_was_not_selected_is_stopped_too() {
        assertEquals(List.of(STOP_EVENTS), stepsAfterRepair(misled(), "--etcd", "main"));
    }

    @Test
    void a_stop_of_events_does_not_replace_the_start_of_main() {
        List<String> steps = stepsAfterRepair(withRetiredSpare(misled()));
        assertEquals(List.of("start_all " + NODE_B, STOP_EVENTS), steps.subList(0, 2));
    }

    @Test
    void a_renamed_member_is_stopped_if_another_one_needs_a_start_too() {
        World world = withRetiredSpare(tag(THREE, "main", "a", "main", "x/a,b,c"));
        assertEquals("stop_etcd " + NODE_A, stepsAfterRepair(world).get(0));
    }

    @Test
    void a_node_that_has_just_booted_is_stopped_too() {
        World.Instance old = THREE.instance(NODE_A);
        World.Instance booted =
                new World.Instance(
                        NODE_A, old.zone(), "running", old.rootDevice(), old.tags(), Instant.now());
        World world = misled().withInstances(node -> node.id().equals(NODE_A) ? booted : node);
        assertEquals(STOP_EVENTS, stepsAfterRepair(world).get(0));
    }
}
