package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;

/**
 * kops has recreated all volumes of main. They are blank, or a restore from S3 has filled them and
 * etcd is serving. Only their data can tell.
 */
class UnreadSnapshotsTest {
    private static final String QUESTION =
            "# Read runbooks/restore-troubleshooting.md, Snapshots cannot be read: ";

    private static World recreated() {
        World old = Worlds.named("three-masters");
        World world = old.plus(Worlds.set("s1", old, Instant.now().minusSeconds(86400)));
        for (String member : List.of("a", "b", "c")) {
            World.Volume lost = old.volume(TruthTable.vol("main", member));
            World.Volume made = lost.id(volume(member)).createdAt(Instant.now().minusSeconds(3600));
            world = world.without(lost.id()).plus(made);
        }
        return world;
    }

    private static String volume(String member) {
        return Worlds.id("vol", "recreated " + member);
    }

    /** Takes a snapshot set, and denies reading the snapshots of these volumes. */
    private static Harness denying(Cloud cloud, List<String> volumes) {
        Harness harness = Harness.in(cloud);
        harness.snapshotAll("--set", "s2");
        List<String> arns =
                cloud.snapshots().stream()
                        .filter(snapshot -> volumes.contains(snapshot.volumeId()))
                        .map(snapshot -> "\"arn:aws:ec2:*::snapshot/" + snapshot.id() + "\"")
                        .toList();
        cloud.policy(
                """
                {"Version": "2012-10-17", "Statement": [
                  {"Effect": "Allow", "Action": ["ec2:*", "ebs:*", "kms:*"], "Resource": "*"},
                  {"Effect": "Deny", "Action": "ebs:*", "Resource": %s}]}
                """
                        .formatted(arns));
        return harness;
    }

    @ParameterizedTest
    @ValueSource(strings = {"a b c", "b"})
    void a_denied_read_names_the_permissions_and_stops_nothing(String denied) {
        List<String> volumes =
                List.of(denied.split(" ")).stream().map(UnreadSnapshotsTest::volume).toList();
        try (Cloud cloud = Cloud.start(recreated(), RestoreFixture.quick())) {
            Harness harness = denying(cloud, volumes);
            for (Harness.Ran ran :
                    List.of(
                            harness.verify("--inspect"),
                            harness.fixTags("--cluster", Worlds.CLUSTER, "--inspect"),
                            harness.restoreVolume(
                                    "--cluster", Worlds.CLUSTER, "--set", "s1", "--inspect"))) {
                String first = ran.next().get(0);
                assertTrue(first.startsWith(QUESTION), ran.shown());
                assertTrue(first.contains(volume("b")), first);
                assertTrue(first.contains("ebs:ListSnapshotBlocks"), first);
                assertTrue(first.contains("ebs:GetSnapshotBlock"), first);
                assertEquals(List.of(first), ran.texts("way", "line"));
            }
        }
    }

    @Test
    void the_question_comes_with_a_table_of_the_volumes() {
        try (Cloud cloud = Cloud.start(recreated(), RestoreFixture.quick())) {
            Harness harness = denying(cloud, List.of(volume("b")));
            List<String> listed =
                    harness.verify("--inspect")
                            .json()
                            .at("/way/0/volumes")
                            .findValuesAsString("volume");
            assertEquals(List.of(volume("a"), volume("b"), volume("c")), listed.subList(0, 3));
            String out = harness.onTerminal().verify("--inspect").out();
            assertTrue(
                    out.contains("# - " + volume("b") + ": main/b, eu-central-1b, created"), out);
        }
    }

    @Test
    void a_denied_read_of_volumes_that_are_not_in_doubt_does_not_block_the_recovery() {
        try (Cloud cloud = Cloud.start(recreated(), RestoreFixture.quick())) {
            Harness.Ran ran =
                    denying(cloud, List.of(TruthTable.vol("events", "a"))).verify("--inspect");
            assertTrue(ran.texts("problems", "code").contains("DATA_UNREAD"), ran.shown());
            assertTrue(ran.next().getFirst().contains("restore main from"), ran.shown());
        }
    }

    @Test
    void a_denied_read_is_remembered_after_changes_are_made() {
        World world =
                recreated()
                        .withVolume(
                                TruthTable.vol("events", "a"), v -> v.untag("k8s.io/role/master"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness.Ran ran =
                    denying(cloud, List.of(volume("b")))
                            .fixTags("--cluster", Worlds.CLUSTER, "--inspect", "--yes");
            assertTrue(ran.statuses().contains("done"), ran.shown());
            assertTrue(ran.next().get(0).startsWith(QUESTION), ran.shown());
        }
    }

    @Test
    void a_read_that_fails_for_another_reason_stops_nothing_and_blames_no_permission() {
        try (Cloud cloud = Cloud.start(recreated(), RestoreFixture.quick())) {
            Harness harness = Harness.in(cloud);
            harness.snapshotAll("--set", "s2");
            cloud.fault(Fault.chance(100, 1, "ListSnapshotBlocks", Fault.Kind.CLOCK_SKEW));
            String first = harness.verify("--inspect").next().get(0);
            assertTrue(first.startsWith(QUESTION), first);
            assertFalse(first.contains("ebs:"), first);
        }
    }

    @Test
    void volumes_without_a_snapshot_are_read_before_etcd_is_stopped() {
        try (Cloud cloud = Cloud.start(recreated(), RestoreFixture.quick())) {
            List<String> next = Harness.in(cloud).verify("--inspect").next();
            assertTrue(next.get(0).contains("Read the volumes"), next::toString);
        }
    }

    @Test
    void a_pending_snapshot_does_not_count_as_read() {
        World world = recreated();
        for (World.Snapshot snapshot : Worlds.set("s2", world, Instant.now().minusSeconds(5))) {
            world = world.plus(snapshot.state("pending", "10%"));
        }
        try (Cloud cloud = Cloud.start(world)) {
            List<String> next = Harness.in(cloud).verify("--inspect").next();
            assertTrue(next.get(0).contains("Read the volumes"), next::toString);
        }
    }
}
