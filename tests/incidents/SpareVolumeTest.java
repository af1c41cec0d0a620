package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;

/** Of two volumes that claim a member, the one that nobody needs loses its live tags. */
public class SpareVolumeTest {
    private static final String C = Worlds.CLUSTER;
    private static final String MAIN_A = TruthTable.vol("main", "a");
    public static final String COPY = "vol-0123456789abcdef0";

    /** Somebody has made a volume from a snapshot of main a, with all tags. */
    public static World withCopy() {
        World three = Worlds.named("three-masters");
        World.Volume original = three.volume(MAIN_A);
        Instant at = Instant.now().minusSeconds(3600);
        World.Snapshot snapshot = World.Snapshot.of("snap-0123456789abcdef0", original, at);
        World.Volume copy =
                original.id(COPY)
                        .detached()
                        .fromSnapshot(snapshot.id())
                        .createdAt(at.plusSeconds(60));
        return three.plus(snapshot).plus(copy);
    }

    private static Harness.Ran retire(RestoreFixture account, String volume, String... more) {
        String[] words = {"--cluster", C, "--volume", volume, "--retire"};
        return account.harness().fixTags(RestoreFixture.with(words, more));
    }

    @Test
    void a_copy_loses_its_live_tags_and_gets_them_back_on_demand() {
        try (RestoreFixture account = RestoreFixture.start(withCopy())) {
            account.verify().mustEnd("ambiguous", 20);
            retire(account, COPY).mustEnd("planned", 0);
            Harness.Ran ran = retire(account, COPY, "--yes").mustEnd("done", 0);
            account.verify().mustEnd("healthy", 0);
            retire(account, COPY, "--yes").mustEnd("unchanged", 0);

            String back = ran.next().get(ran.next().size() - 1);
            assertTrue(
                    back.contains("restore-volume --cluster " + C + " --rollback spare-" + COPY),
                    back);
            assertEquals(
                    List.of(COPY),
                    account.now().volumes().stream()
                            .filter(v -> v.tags().containsKey("etcd-ops/retired-by"))
                            .map(World.Volume::id)
                            .toList());
        }
    }

    /** The next step after verify is this command, since EC2 shows which volume is the copy. */
    @Test
    void the_next_step_names_the_copy_and_not_the_original() {
        try (RestoreFixture account = RestoreFixture.start(withCopy())) {
            String next = account.verify().next().getFirst();
            assertTrue(
                    next.contains("fix-tags --cluster " + C + " --volume " + COPY + " --retire"),
                    next);
        }
    }

    @Test
    void the_original_beside_its_copy_keeps_its_tags() {
        World free = withCopy().withVolume(MAIN_A, World.Volume::detached);
        try (RestoreFixture account = RestoreFixture.start(free)) {
            retire(account, MAIN_A, "--yes").mustEnd("refused", 20);
            account.mustBeUnchanged();
        }
    }

    @Test
    void the_only_volume_of_a_member_keeps_its_tags() {
        World free = Worlds.named("three-masters").withVolume(MAIN_A, World.Volume::detached);
        try (RestoreFixture account = RestoreFixture.start(free)) {
            retire(account, MAIN_A, "--yes").mustEnd("refused", 20);
            account.mustBeUnchanged();
        }
    }

    @Test
    void a_volume_that_a_node_uses_keeps_its_tags() {
        try (RestoreFixture account = RestoreFixture.start(withCopy())) {
            Harness.Ran ran = retire(account, MAIN_A, "--yes").mustEnd("refused", 20);
            assertTrue(ran.errors().contains("STILL_ATTACHED"), ran.shown());
            account.mustBeUnchanged();
        }
    }
}
