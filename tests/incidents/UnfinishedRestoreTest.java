package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A restore or its rollback was killed, and nodes or kops have gone on since. */
class UnfinishedRestoreTest {
    private static final String C = Worlds.CLUSTER;
    private static final String MAIN_A = TruthTable.vol("main", "a");
    private static final String MAIN_B = TruthTable.vol("main", "b");
    private static final String BLANK = Worlds.id("vol", "blank");
    private static final World THREE = RestoreFixture.withSet(Worlds.named("three-masters"));

    /** The first of the two calls that retire a volume. */
    private static World.Volume parked(World.Volume volume) {
        Map<String, String> tags = new TreeMap<>(volume.tags());
        volume.tags().forEach((key, value) -> tags.put("etcd-ops/parked/" + key, value));
        tags.put("Name", "retired." + volume.tags().get("Name"));
        tags.put("etcd-ops/retired-by", "s1.1");
        return volume.tags(tags);
    }

    private static World.Volume retired(World.Volume volume) {
        Map<String, String> tags = new TreeMap<>(parked(volume).tags());
        tags.keySet().removeIf(key -> !key.startsWith("etcd-ops/") && !key.equals("Name"));
        return volume.detached().tags(tags);
    }

    /** Main a is half retired, main b is retired, and kops has made a volume for b. */
    private static World afterKopsUpdate() {
        Instant begun = Instant.now().minusSeconds(600);
        World.Volume old = THREE.volume(MAIN_B).detached();
        World.Snapshot saved =
                THREE.snapshots().stream()
                        .filter(snapshot -> MAIN_B.equals(snapshot.volumeId()))
                        .findFirst()
                        .orElseThrow();
        Map<String, String> own = new TreeMap<>(Map.of("Name", "inert.b.etcd-main." + C));
        Map.of("run", "s1.1", "state", "inert", "cluster", C, "etcd", "main", "member", "b")
                .forEach((key, value) -> own.put("etcd-ops/" + key, value));
        World.Volume inert =
                old.id(Worlds.id("vol", "inert"))
                        .fromSnapshot(saved.id())
                        .createdAt(begun)
                        .tags(own)
                        .tag("etcd-ops/discard-survivors", "true");
        return THREE.withVolume(MAIN_A, UnfinishedRestoreTest::parked)
                .withVolume(MAIN_B, UnfinishedRestoreTest::retired)
                .plus(inert, old.id(BLANK).createdAt(begun.plusSeconds(300)));
    }

    @Test
    void beside_a_running_quorum_the_rollback_leaves_a_member_the_volume_that_kops_made() {
        World world = afterKopsUpdate();
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.rollBack("s1.1").mustEnd("done", 0);
            assertEquals(THREE.volume(MAIN_A).tags(), account.tags().get(MAIN_A));
            assertEquals(world.volume(MAIN_B).tags(), account.tags().get(MAIN_B));
            assertEquals(world.volume(BLANK).tags(), account.tags().get(BLANK));
            RestoreFixture.mustEndUnchanged(account.rollBack("s1.1"));
        }
    }

    @Test
    void the_volume_that_stays_retired_keeps_no_later_command_from_its_work() {
        try (RestoreFixture account = RestoreFixture.start(afterKopsUpdate())) {
            account.rollBack("s1.1").mustEnd("done", 0);
            account.tag(MAIN_A, "Name", "mistyped");
            account.harness().fixTags("--cluster", C, "--yes").mustEnd("done", 0);
        }
    }

    @Test
    void without_a_running_quorum_nothing_fills_that_volume_and_the_rollback_is_refused() {
        World stopped = afterKopsUpdate().withInstances(node -> node.state("stopped"));
        try (RestoreFixture account = RestoreFixture.start(stopped)) {
            Harness.Ran ran = account.rollBack("s1.1").mustEnd("refused", 20);
            assertTrue(ran.errors().contains("MADE_SINCE"), ran.shown());
            account.mustBeUnchanged();
        }
    }

    /** Both new volumes still had their tags, and may have served until one of them was deleted. */
    @Test
    void nobody_is_told_to_finish_a_rollback_while_nodes_find_one_of_its_new_volumes() {
        try (RestoreFixture account = RestoreFixture.start(RestoreFixture.nodesGone(THREE))) {
            account.restoreKeeping("--etcd", "main", "--discard-survivors").mustEnd("done", 0);
            List<World.Volume> made = account.made();
            account.tag(made.get(0).id(), "etcd-ops/state", "rolled-back");
            account.deleteVolumes(List.of(made.get(1).id()));
            Harness.Ran ran = account.verify().mustEnd("lost", 20);
            assertFalse(ran.next().toString().contains("--rollback"), ran.shown());
        }
    }
}
