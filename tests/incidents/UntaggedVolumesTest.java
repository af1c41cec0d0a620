package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import cluster.Content;
import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.QuorumJudgement;
import cluster.Verdict;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.World;
import practice.Worlds;

import restore.Proposal;
import restore.Proposals;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import tags.Membership;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Who encrypted the volumes anew put clones without tags in their place, and deleted the originals.
 * The newest data is on the clones, which control-plane nodes hold.
 */
class UntaggedVolumesTest {
    private static final String C = Worlds.CLUSTER;
    private static final World THREE = Worlds.named("three-masters");
    private static final List<String> ETCDS = List.of("main", "events");
    private static final List<String> MEMBERS = List.of("a", "b", "c");

    private static World cloned() {
        World cloned = RestoreFixture.withSet(THREE);
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                World.Volume original = THREE.volume(TruthTable.vol(etcd, member));
                World.Volume clone = original.id(clone(etcd, member)).tags(Map.of());
                cloned =
                        cloned.without(original.id())
                                .plus(clone.fromSnapshot("snap-" + etcd + member));
            }
        }
        return cloned;
    }

    private static String clone(String etcd, String member) {
        return Worlds.id("vol", "clone/" + etcd + "/" + member);
    }

    private static List<String> clones() {
        List<String> clones = new ArrayList<>();
        ETCDS.forEach(etcd -> MEMBERS.forEach(member -> clones.add(clone(etcd, member))));
        return clones;
    }

    private static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick());
    }

    /** A rule copies the tags of each instance onto its volumes. */
    private static World withTagsOfTheirNodes(World world) {
        World tagged = world;
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                World.Instance node = world.instance(Worlds.instanceId(C, member));
                tagged = tagged.withVolume(clone(etcd, member), v -> v.tags(node.tags()));
            }
        }
        return tagged;
    }

    @Test
    void the_report_names_them_and_nothing_older_is_restored_past_them() {
        nothingIsRestoredPast(cloned());
    }

    @Test
    void the_tags_of_their_nodes_say_nothing_of_them() {
        nothingIsRestoredPast(withTagsOfTheirNodes(cloned()));
    }

    private static void nothingIsRestoredPast(World world) {
        try (Cloud cloud = start(world)) {
            Harness.Ran judged = Harness.in(cloud).verify();
            judged.mustEnd("ambiguous", 20);
            for (String clone : clones()) {
                assertTrue(judged.out().contains("\"resource\" : \"" + clone), judged.shown());
            }
            assertFalse(judged.next().toString().contains("restore-volume"), judged.shown());
            for (String how : List.of("--stage=quorum", "--discard-survivors")) {
                String[] line = {"--cluster", C, "--set", "s1", "--yes", how};
                Harness.Ran refused = Harness.in(cloud).restoreVolume(line);
                refused.mustEnd("refused", 20);
                assertTrue(refused.errors().contains("UNTAGGED"), refused.shown());
            }
        }
    }

    /** {@code kops update} does not find them, and makes blank volumes, which nodes would take. */
    @Test
    void what_kops_makes_beside_them_is_no_healthy_cluster() {
        World world = withTagsOfTheirNodes(cloned());
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                World.Volume blank = THREE.volume(TruthTable.vol(etcd, member)).detached();
                world = world.plus(blank.createdAt(Instant.now()));
            }
        }
        Facts seen = DecisionsTest.facts(world);
        Facts unrecorded = new Facts(seen.volumes(), seen.instances(), Map.of());
        for (EtcdCluster etcd : QuorumJudgement.judge(unrecorded, C, Optional.empty(), Set.of())) {
            assertEquals(Verdict.AMBIGUOUS, etcd.verdict(), etcd.toString());
        }
    }

    @Test
    void they_are_snapshotted_and_nobody_guesses_whose_they_are() {
        try (Cloud cloud = start(cloned())) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--set", "s2");
            ran.mustEnd("degraded", 21);
            assertEquals(6, ran.json().get("summary").get("snapshots").asInt(), ran.shown());
            List<String> taken = new ArrayList<>();
            for (World.Snapshot snapshot : cloud.snapshots()) {
                if (snapshot.tags().get("etcd-ops/set").equals("s2")) {
                    taken.add(snapshot.volumeId());
                    assertFalse(snapshot.tags().containsKey("etcd-ops/etcd"), snapshot.toString());
                }
            }
            assertEquals(clones().stream().sorted().toList(), taken.stream().sorted().toList());
        }
    }

    @Test
    void who_knows_their_members_gives_them_their_tags_one_by_one() {
        try (Cloud cloud = start(cloned())) {
            Harness.Ran refused = Harness.in(cloud).fixTags("--cluster", C, "--yes");
            refused.mustEnd("refused", 20);
            assertTrue(refused.errors().contains("MEMBER_UNPROVEN"), refused.shown());
            for (String etcd : ETCDS) {
                for (String member : MEMBERS) {
                    Harness.Ran ran = tag(cloud, clone(etcd, member), etcd, member);
                    ran.mustEnd("done", 0);
                    assertFalse(ran.next().toString().contains("restore-volume"), ran.shown());
                }
            }
            Harness.in(cloud).verify().mustEnd("healthy", 0);
            Map<String, String> tags = THREE.volume(TruthTable.vol("main", "a")).tags();
            assertTrue(cloud.volumes().stream().anyMatch(v -> v.tags().equals(tags)));
        }
    }

    /** With {@code --inspect}, since the data names the member, and lists all of them. */
    @Test
    void their_data_gives_them_their_tags() {
        Map<String, Content> read = new HashMap<>();
        for (String etcd : ETCDS) {
            for (String member : MEMBERS) {
                Optional<Membership> named = Optional.of(new Membership(etcd, member));
                Content content = new Content(Content.Kind.SOUND, etcd, named, MEMBERS, 2, 9);
                read.put(clone(etcd, member), content);
            }
        }
        Facts seen = DecisionsTest.facts(withTagsOfTheirNodes(cloned()));
        Facts unrecorded = new Facts(seen.volumes(), seen.instances(), Map.of()).withContents(read);
        Proposal fixed = new Proposals(unrecorded, C, List.of()).ofTags(Set.of(), Optional.empty());
        assertEquals(List.of(), fixed.refusals());
        Facts after = fixed.after(Instant.now());
        for (EtcdCluster etcd : QuorumJudgement.judge(after, C, Optional.empty(), Set.of())) {
            assertEquals(Verdict.HEALTHY, etcd.verdict(), etcd.toString());
        }
    }

    private static Harness.Ran tag(Cloud cloud, String volume, String etcd, String member) {
        List<String> line = new ArrayList<>(List.of("--cluster", C, "--volume", volume, "--yes"));
        line.addAll(List.of("--etcd", etcd, "--member", member));
        return Harness.in(cloud).fixTags(line.toArray(String[]::new));
    }

    @Test
    void a_volume_beside_those_of_etcd_is_no_etcd_volume() {
        World.Volume scratch = THREE.volume(TruthTable.vol("main", "a")).id("vol-1").tags(Map.of());
        String node = Worlds.instanceId(C, "a");
        try (Cloud cloud = start(THREE.plus(scratch.attachedTo(node, "/dev/xvdx")))) {
            Harness.Ran ran = Harness.in(cloud).verify();
            ran.mustEnd("healthy", 0);
            assertFalse(ran.out().contains("vol-1\""), ran.shown());
        }
    }
}
