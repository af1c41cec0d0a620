package incidents;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Two members run and go on. Whatever brings back older data of the third makes the same mistake,
 * so every command refuses it, and names the way on which nothing is lost.
 */
class BehindQuorumTest {
    private static final String C = Worlds.CLUSTER;
    private static final String B = TruthTable.vol("main", "b");
    private static final String COPY = "vol-0123456789abcdef0";
    private static final String EMPTY_INSTEAD = "member b of main has no usable volume";

    /**
     * The node of b is gone, and so is its volume. A snapshot of it is left, taken by another tool.
     */
    private static World withoutB(World three) {
        World.Snapshot foreign =
                World.Snapshot.of(
                                "snap-0123456789abcdef0",
                                three.volume(B),
                                Instant.now().minusSeconds(3600))
                        .tags(Map.of());
        return three.plus(foreign).withoutInstance(Worlds.instanceId(C, "b")).without(B);
    }

    private static World.Volume copyOfB(World three) {
        return three.volume(B)
                .id(COPY)
                .detached()
                .fromSnapshot("snap-0123456789abcdef0")
                .createdAt(Instant.now().minus(Duration.ofMinutes(5)));
    }

    private static void mustNameTheCopy(Harness.Ran ran) {
        assertTrue(ran.refusals().contains("BEHIND_QUORUM " + COPY), ran.shown());
        assertTrue(ran.next().toString().contains(EMPTY_INSTEAD), ran.shown());
    }

    @Test
    void a_copy_without_tags_gets_none() {
        World three = Worlds.named("three-masters");
        World world = withoutB(three).plus(copyOfB(three).tags(Map.of()));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            String[] byHand = {"--cluster", C, "--volume", COPY, "--etcd", "main", "--member", "b"};
            Harness.Ran plan = account.harness().fixTags(byHand).mustEnd("refused", 20);
            mustNameTheCopy(plan);
            account.harness().fixTags(RestoreFixture.with(byHand, "--yes")).mustEnd("refused", 20);
            account.mustBeUnchanged();
            // The line that the refusal names leads home.
            account.restore("--etcd", "main", "--member", "b", "--empty", "--yes")
                    .mustEnd("done", 0);
            account.startNodes(List.of("b"));
            account.verify().mustEnd("healthy", 0);
        }
    }

    @Test
    void a_copy_that_has_nearly_all_tags_gets_no_more() {
        World three = Worlds.named("three-masters");
        World.Volume copy = copyOfB(three).untag("k8s.io/role/control-plane");
        try (RestoreFixture account = RestoreFixture.start(withoutB(three).plus(copy))) {
            Harness.Ran ran =
                    account.harness().fixTags("--cluster", C, "--yes").mustEnd("refused", 20);
            mustNameTheCopy(ran);
            account.mustBeUnchanged();
        }
    }

    @Test
    void a_copy_that_has_all_tags_does_not_count() {
        World three = Worlds.named("three-masters");
        try (RestoreFixture account = RestoreFixture.start(withoutB(three).plus(copyOfB(three)))) {
            Harness.Ran ran = account.verify().mustEnd("degraded", 21);
            assertTrue(ran.reasons("main").contains("BEHIND_QUORUM"), ran.shown());
        }
    }

    /** The volume is no copy, but the member went on with another one, as a later set shows. */
    @Test
    void a_former_volume_of_the_member_gets_no_tags() {
        World three = Worlds.named("three-masters");
        World.Volume former = three.volume(B).id(COPY).detached().tags(Map.of());
        World world =
                RestoreFixture.withSet(three)
                        .withoutInstance(Worlds.instanceId(C, "b"))
                        .without(B)
                        .plus(former);
        try (RestoreFixture account = RestoreFixture.start(world)) {
            Harness.Ran ran =
                    account.harness()
                            .fixTags(
                                    "--cluster",
                                    C,
                                    "--volume",
                                    COPY,
                                    "--etcd",
                                    "main",
                                    "--member",
                                    "b")
                            .mustEnd("refused", 20);
            mustNameTheCopy(ran);
        }
    }

    /**
     * The member's own volume lost its tags while its node was down. It is as new as the member.
     */
    @Test
    void the_member_s_own_volume_gets_its_tags_back() {
        World world =
                RestoreFixture.withSet(Worlds.named("three-masters"))
                        .withoutInstance(Worlds.instanceId(C, "b"))
                        .withVolume(B, v -> v.detached().tags(Map.of()));
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.harness()
                    .fixTags(
                            "--cluster",
                            C,
                            "--volume",
                            B,
                            "--etcd",
                            "main",
                            "--member",
                            "b",
                            "--yes")
                    .mustEnd("done", 0);
        }
    }

    /** The member went on with the volume of the restore, and two others run beside it. */
    @Test
    void a_rollback_gives_no_former_volume_back() {
        World world =
                RestoreFixture.withSet(Worlds.named("three-masters"))
                        .withoutInstance(Worlds.instanceId(C, "b"))
                        .withVolume(B, World.Volume::detached);
        String snapshot =
                world.snapshots().stream()
                        .filter(s -> s.volumeId().equals(B))
                        .findFirst()
                        .orElseThrow()
                        .id();
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.restore(
                            "--etcd",
                            "main",
                            "--member",
                            "b",
                            "--snapshot",
                            snapshot,
                            "--into-live-quorum",
                            "--yes")
                    .mustEnd("done", 0);
            account.snapshotAll("s2");
            Harness.Ran ran = account.rollBack(snapshot + ".1").mustEnd("refused", 20);
            assertTrue(ran.refusals().contains("BEHIND_QUORUM " + B), ran.shown());
        }
    }
}
