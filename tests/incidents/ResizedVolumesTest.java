package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Fault;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import java.time.Instant;
import java.util.List;

/** The size, type or performance of the volumes has changed since the snapshots of 20 GiB gp3. */
@Tag("slow")
class ResizedVolumesTest {
    private static final String A = TruthTable.vol("main", "a");
    private static final String B = TruthTable.vol("main", "b");
    private static final String C_MAIN = TruthTable.vol("main", "c");
    private static final String WARNING = "VOLUME_SETTINGS_DIFFER";
    private static final String RESIZED = "100 io1 4000";
    private static final String IN_SPEC = "volumeSize: 100;volumeType: io1;volumeIops: 4000";
    private static final World LOST =
            RestoreFixture.quorumLost().withVolume(A, ResizedVolumesTest::resized);

    private static World.Volume resized(World.Volume volume) {
        return volume.sizeGib(100).type("io1", 4000, 0);
    }

    private static World specifying(World world, String members, String settings) {
        String key = C + "/cluster-completed.spec";
        String spec =
                world.objects().stream()
                        .filter(o -> o.key().equals(key))
                        .findFirst()
                        .orElseThrow()
                        .text();
        String lines = (";" + settings).replace(";", "\n      ");
        String edited = spec.replaceAll("(?m) name: [" + members + "]$", "$0" + lines);
        return world.plus(new World.StoredObject("my-kops-state", key, edited, Instant.EPOCH));
    }

    private static void mustHaveCreated(String settings, RestoreFixture account) {
        assertEquals(
                List.of(settings),
                account.made().stream()
                        .filter(v -> v.tags().containsKey("etcd-ops/run"))
                        .map(v -> v.sizeGib() + " " + v.type() + " " + v.iops())
                        .distinct()
                        .toList());
    }

    @Test
    void both_stages_follow_the_survivor_and_show_the_difference() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            Harness.Ran ran = account.restoreKeeping().mustEnd("done", 0);
            assertTrue(ran.out().contains("snapshot was taken of 20 GiB gp3"), ran.out());
            assertTrue(ran.warnings().contains(WARNING), ran.out());
            account.startNodes(List.of("a", account.membersMade().get(0)));
            account.restoreKeeping("--stage", "rest").mustEnd("done", 0);
            mustHaveCreated(RESIZED, account);
        }
    }

    @ParameterizedTest
    @CsvSource({
        IN_SPEC + ", " + RESIZED,
        "volumeSize: 8, 20 gp3 3000",
        "volumeType: io2, 20 io2 100",
        "volumeIops: 5000, 20 gp3 5000",
        "volumeSize: large, 20 gp3 3000"
    })
    void without_a_survivor_the_spec_decides_for_both_stages(String spec, String expected) {
        try (RestoreFixture account =
                RestoreFixture.start(specifying(LOST.without(A), "abc", spec))) {
            account.restoreKeeping("--state-store", StateStore.URL).mustEnd("done", 0);
            account.startNodes(account.membersMade());
            account.restoreKeeping("--stage", "rest").mustEnd("done", 0);
            mustHaveCreated(expected, account);
        }
    }

    @Test
    void a_survivor_beats_the_spec_and_the_plan_names_both() {
        try (RestoreFixture account =
                RestoreFixture.start(specifying(LOST, "abc", "volumeSize: 50"))) {
            Harness.Ran ran = account.restoreKeeping("--state-store", StateStore.URL);
            mustHaveCreated(RESIZED, account);
            assertTrue(ran.out().contains("spec asks for 50 GiB"), ran.out());
        }
    }

    @ParameterizedTest
    @CsvSource({"--volume-type, gp3, 100 gp3 3000", "--iops, 500, 100 io1 500"})
    void options_win(String option, String value, String expected) {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.restoreKeeping(option, value).mustEnd("done", 0);
            mustHaveCreated(expected, account);
        }
    }

    @Test
    void a_survivor_that_always_differed_changes_nothing() {
        World mixed =
                RestoreFixture.withSet(
                        Worlds.named("three-masters").withVolume(A, ResizedVolumesTest::resized));
        try (RestoreFixture account =
                RestoreFixture.start(RestoreFixture.nodesGone(mixed).without(B).without(C_MAIN))) {
            assertFalse(account.restoreKeeping().warnings().contains(WARNING));
            mustHaveCreated("20 gp3 3000", account);
        }
    }

    @Test
    void an_empty_volume_gets_what_the_spec_gives_its_member_alone() {
        World world = specifying(Worlds.named("three-masters").without(B), "b", IN_SPEC);
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.restore("--empty", "--member", "b", "--state-store", StateStore.URL, "--yes")
                    .mustEnd("done", 0);
            mustHaveCreated(RESIZED, account);
        }
    }

    @Test
    void a_single_snapshot_follows_the_spec() {
        World world =
                RestoreFixture.nodesGone(RestoreFixture.withSet(Worlds.named("single-master")));
        String snapshot =
                world.snapshots().stream()
                        .filter(s -> s.volumeId().equals(A))
                        .findFirst()
                        .orElseThrow()
                        .id();
        try (RestoreFixture account =
                RestoreFixture.start(specifying(world.without(A), "a", IN_SPEC))) {
            String[] args = {
                "--snapshot",
                snapshot,
                "--etcd",
                "main",
                "--member",
                "a",
                "--state-store",
                StateStore.URL
            };
            account.restore(
                            RestoreFixture.with(
                                    args, "--yes", "--plan", account.restore(args).planId()))
                    .mustEnd("done", 0);
            mustHaveCreated(RESIZED, account);
        }
    }

    @Test
    void the_plan_id_outlasts_the_retirement_of_the_survivor() {
        try (RestoreFixture account = RestoreFixture.start(LOST)) {
            account.cloud().fault(Fault.nth(2, "CreateTags", Fault.Kind.DENIED));
            String plan = account.restoreS1().mustEnd("partial", 21).planId();
            account.restoreS1("--plan", plan).mustEnd("done", 0);
            mustHaveCreated(RESIZED, account);
        }
    }

    @Test
    void a_restore_that_began_with_the_recorded_settings_keeps_its_plan_id() {
        try (RestoreFixture account =
                RestoreFixture.start(specifying(LOST.without(A), "abc", IN_SPEC))) {
            account.cloud().fault(Fault.next("CreateTags", Fault.Kind.DENIED));
            String plan = account.restoreKeeping().mustEnd("partial", 21).planId();
            account.restoreKeeping("--plan", plan, "--state-store", StateStore.URL)
                    .mustEnd("done", 0);
        }
    }
}
