package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.util.List;

/** Volumes fail and keep their tags. The operator works by hand. */
class FailedVolumeTest {
    private static final World WHOLE = Worlds.named("three-masters");
    private static final String A = TruthTable.vol("main", "a");
    private static final String B = TruthTable.vol("main", "b");
    private static final String C = TruthTable.vol("main", "c");
    private static final String REPLACE_A =
            "# Read runbooks/one-member-volume-lost.md, Manual procedure:"
                    + " member a of main has no usable volume";
    private static final String[] NAMED = {"--failed", A, "--failed", B};
    private static final Settings IMPAIRED = RestoreFixture.quick().impaired(A);

    private static List<String> steps(World world, Settings settings) {
        try (Cloud cloud = Cloud.start(world, settings)) {
            Harness.Ran ran = Harness.in(cloud).verify("--cluster", Worlds.CLUSTER);
            return ran.mustEnd("degraded", 21).texts("way", "line");
        }
    }

    private static World inError(World world, String volume) {
        return world.withVolume(volume, each -> each.state("error"));
    }

    /** As after stop_etcd. */
    private static World detached(String... volumes) {
        World world = RestoreFixture.withSet(WHOLE);
        for (String volume : volumes) {
            world = world.withVolume(volume, World.Volume::detached);
        }
        return world;
    }

    private static void assertOnlyTheSurvivorKeepsItsTags(RestoreFixture account) {
        assertEquals(
                List.of(C),
                List.of(A, B, C).stream()
                        .filter(id -> account.tags().get(id).containsKey("k8s.io/etcd/main"))
                        .toList());
        assertEquals(1, account.made().size());
    }

    @Test
    void an_attached_impaired_volume_leads_to_its_runbook() {
        assertEquals(
                "# Read runbooks/volume-failed.md, Manual procedure:"
                        + " whether to repair or to replace the impaired "
                        + A,
                steps(WHOLE, IMPAIRED).getFirst());
    }

    @Test
    void a_volume_in_error_is_replaced_even_while_it_is_attached() {
        assertEquals(List.of(REPLACE_A), steps(inError(WHOLE, A), RestoreFixture.quick()));
    }

    @Test
    void once_detached_it_is_replaced_with_an_empty_volume() {
        List<String> steps = steps(WHOLE.withVolume(A, World.Volume::detached), IMPAIRED);
        assertEquals(List.of(REPLACE_A), steps);
    }

    @Test
    void two_attached_volumes_in_error_are_lost_and_replaced() {
        try (RestoreFixture account = RestoreFixture.start(inError(inError(detached(C), A), B))) {
            account.verify().mustEnd("lost", 20);

            account.restoreKeeping().mustEnd("done", 0);

            account.verify().mustEnd("degraded", 21);
            assertOnlyTheSurvivorKeepsItsTags(account);
        }
    }

    @Test
    void named_volumes_are_replaced_with_a_warning_about_their_unread_snapshots() {
        try (RestoreFixture account = RestoreFixture.start(detached(A, B, C))) {
            String[] options = RestoreFixture.with(NAMED, "--cluster", Worlds.CLUSTER);
            Harness.Ran plan = account.harness().restoreVolume(options).mustEnd("planned", 0);
            assertTrue(plan.warnings().contains("DATA_UNREAD"), plan.shown());
            assertTrue(plan.next().get(0).contains("--failed " + B), plan.shown());

            account.restoreKeeping(NAMED).mustEnd("done", 0);

            assertOnlyTheSurvivorKeepsItsTags(account);
        }
    }

    @Test
    void a_named_volume_that_a_node_still_uses_keeps_its_tags() {
        try (RestoreFixture account = RestoreFixture.start(detached(C))) {
            account.harness()
                    .verify(RestoreFixture.with(NAMED, "--cluster", Worlds.CLUSTER))
                    .mustEnd("lost", 20);
            account.restoreKeeping(NAMED).mustEnd("refused", 20);
            account.mustBeUnchanged();
        }
    }

    @Test
    void fix_tags_retires_the_only_volume_of_a_member_only_if_it_has_failed() {
        try (RestoreFixture account = RestoreFixture.start(detached(A))) {
            String[] retire = {"--cluster", Worlds.CLUSTER, "--retire", "--volume", A, "--yes"};
            account.harness().fixTags(retire).mustEnd("refused", 20);

            account.harness()
                    .fixTags(RestoreFixture.with(retire, "--failed", A))
                    .mustEnd("done", 0);

            assertFalse(account.tags().get(A).containsKey("k8s.io/etcd/main"));
        }
    }

    @Test
    void a_mistyped_volume_is_refused() {
        try (RestoreFixture account = RestoreFixture.start(detached(A, B, C))) {
            Harness.Ran ran =
                    account.restoreKeeping("--failed", A, "--failed", "vol-0123456789abcdef0");
            assertEquals(List.of("VOLUME_UNSEEN"), ran.mustEnd("refused", 20).errors());
        }
    }
}
