package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import account.VolumeSettings;

import cluster.DecisionsTest;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.MemberSpec;
import cluster.QuorumJudgement;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A cluster went from three masters to one. The volumes of the others are left with their old tags,
 * and hold the data of that day.
 */
class RemovedMembersTest {
    private static final String C = Worlds.CLUSTER;
    private static final String MAIN_B = TruthTable.vol("main", "b");
    private static final World ONE = TruthTable.becomesOne(Worlds.named("three-masters"));

    private static Cloud start(World world) {
        return Cloud.start(world, RestoreFixture.quick());
    }

    /** Without a running node, only the cluster spec shows who the members are. */
    private static Cloud startWithSpec(World world) {
        List<World.StoredObject> store =
                StateStore.of(
                        C,
                        List.of("main", "events"),
                        List.of("b"),
                        member -> "master-" + member,
                        Instant.now());
        return start(
                world.withoutObjects(StateStore.URL)
                        .plus(store.toArray(World.StoredObject[]::new)));
    }

    private static Harness withStore(Cloud cloud) {
        return Harness.in(cloud).with(Map.of("KOPS_STATE_STORE", StateStore.URL));
    }

    private static World.Volume volume(Cloud cloud, String id) {
        return cloud.volumes().stream().filter(v -> v.id().equals(id)).findFirst().orElseThrow();
    }

    /** The account after a set was taken. */
    private static World snapshotted() {
        try (Cloud cloud = start(ONE)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--cluster", C, "--set", "s1");
            ran.mustEnd("done", 0);
            assertEquals(List.of("restorable", "restorable"), ran.texts("sets", "verdict"));
            return ONE.plus(cloud.snapshots().toArray(World.Snapshot[]::new));
        }
    }

    @Test
    void a_set_is_whole_without_them_and_no_tag_is_changed() {
        assertEquals(2, snapshotted().snapshots().size());
        try (Cloud cloud = start(ONE)) {
            Harness.in(cloud).fixTags("--cluster", C, "--yes").mustEnd("unchanged", 0);
            assertEquals(ONE.volume(MAIN_B).tags(), volume(cloud, MAIN_B).tags());
        }
    }

    /** A node of that zone may have gone on with it, which only its data tells. */
    @Test
    void what_is_left_in_the_zone_of_a_member_is_saved_apart_from_the_set_while_no_member_runs() {
        String left = TruthTable.vol("main", "a");
        World gone = RestoreFixture.nodesGone(ONE).withVolume(left, v -> v.zone("eu-central-1b"));
        try (Cloud cloud = startWithSpec(gone)) {
            withStore(cloud).snapshotAll("--cluster", C, "--set", "s1");
            assertEquals(
                    1, cloud.snapshots().stream().filter(s -> s.volumeId().equals(left)).count());
            Harness.Ran sets =
                    withStore(cloud).verifySnapshots("--cluster", C).mustEnd("at_risk", 21);
            assertEquals(List.of("restorable", "restorable"), sets.texts("sets", "verdict"));
        }
    }

    @Test
    void the_lost_volume_comes_back_from_the_set_and_the_others_never_start() {
        World lost = RestoreFixture.nodesGone(snapshotted()).without(MAIN_B);
        try (Cloud cloud = startWithSpec(lost)) {
            Harness harness = withStore(cloud);
            Harness.Ran judged = harness.verify("--cluster", C, "--etcd", "main");
            judged.mustEnd("lost", 20);
            assertTrue(judged.next().toString().contains("restore main from"), judged.shown());
            String[] line = {"--cluster", C, "--etcd", "main", "--set", "s1", "--yes"};
            Harness.Ran restored = harness.restoreVolume(line);
            restored.mustEnd("done", 0);
            assertEquals(1, restored.texts("changes", "action").indexOf("tag"), restored.shown());
            harness.verify("--cluster", C, "--etcd", "main").mustEnd("healthy", 0);
            for (String member : List.of("a", "c")) {
                World.Volume left = volume(cloud, TruthTable.vol("main", member));
                assertTrue(left.tags().containsKey("etcd-ops/retired-by"), left.toString());
            }
        }
    }

    private static String verdict(World world, String... members) {
        Map<String, List<MemberSpec>> spec =
                Map.of(
                        "main",
                        List.of(members).stream()
                                .map(name -> new MemberSpec(name, "", VolumeSettings.UNKNOWN))
                                .toList());
        Facts facts = DecisionsTest.facts(world).withSpecified(spec);
        Set<String> main = Set.of("main");
        EtcdCluster judged = QuorumJudgement.judge(facts, C, Optional.empty(), main).get(0);
        return judged.verdict().word() + " " + judged.membersExpected();
    }

    /** kops writes the spec first, and then the lists on the volumes. */
    @Test
    void the_spec_decides_once_kops_has_written_it_to_the_volumes() {
        World gone = RestoreFixture.nodesGone(ONE).without(TruthTable.vol("events", "b"));
        assertEquals("healthy [b]", verdict(gone, "b"));
        assertEquals("ambiguous [a, b, c]", verdict(gone, "a", "b", "c"));
        assertEquals("lost [b]", verdict(gone.without(MAIN_B), "b"));
        assertEquals("degraded [a, b, c]", verdict(gone.without(MAIN_B), "a", "b", "c"));
        assertEquals("healthy [b]", verdict(ONE, "a", "b", "c"));
    }

    @Test
    void where_nothing_tells_who_was_left_the_report_says_between_what_and_which_look_decides() {
        World lost = RestoreFixture.nodesGone(ONE).without(MAIN_B);
        try (Cloud cloud = start(lost.without(TruthTable.vol("events", "b")))) {
            Harness.Ran ran = Harness.in(cloud).verify("--cluster", C);
            ran.mustEnd("ambiguous", 20);
            assertEquals(List.of("NO_VOLUME main/b", "MEMBERS_UNPROVEN main"), ran.refusals());
            assertTrue(ran.out().contains("the member list is either a,b,c or b"), ran.shown());
            assertTrue(ran.out().contains("kops get cluster " + C + " -o yaml"), ran.shown());
            Harness.in(cloud).snapshotAll("--cluster", C, "--set", "s1");
            Harness.in(cloud).verify("--cluster", C).mustEnd("ambiguous", 20);
            String[] line = {"--cluster", C, "--etcd", "main", "--set", "s1"};
            Harness.Ran refused = Harness.in(cloud).restoreVolume(line);
            assertTrue(refused.refusals().contains("MEMBERS_UNPROVEN main"), refused.shown());
        }
    }
}
