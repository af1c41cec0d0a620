package incidents;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * All volumes of main were lost, and kops has created blank ones. These were snapshotted, and then
 * deleted.
 */
class DeletedBlankVolumesTest {
    private static final World LOST = Worlds.named("three-masters");
    private static final World BLANK =
            LOST.withVolumes(volume ->
                    isOfMain(volume.tags()) ? volume.id(Worlds.id("vol", volume.id())) : volume);
    private static final Instant NOW = Instant.now().minusSeconds(60);
    private static final String BACKUPS = Worlds.CLUSTER + "/backups/etcd/main/";

    @Test
    void the_operator_is_asked_and_told_our_last_set_with_data() {
        World world = account(ours("good", LOST, 4), maybeEmpty("blank", "abc"));
        assertEquals("good", lastWithData(world));
        assertTrue(plan(world, "--set", "blank").warnings().contains("BLANK_SUSPECT"));
    }

    @Test
    void the_only_set_is_proposed_with_a_warning() {
        Harness.Ran plan = plan(account(maybeEmpty("blank", "abc")));
        assertEquals("blank", source(plan));
        assertTrue(plan.warnings().contains("BLANK_SUSPECT"), plan.shown());
    }

    @Test
    void one_blank_member_is_left_out_of_the_quorum() {
        Harness.Ran plan = plan(account(ours("good", LOST, 4), maybeEmpty("later", "c")));
        assertEquals("later", source(plan));
        assertEquals(Set.of("a", "b"), Set.copyOf(plan.texts("changes", "member")));
    }

    @Test
    void a_later_s3_backup_shows_that_the_volumes_of_another_tools_snapshots_had_data() {
        World world = account(others(LOST, 4), others(BLANK, 2), others(BLANK, 1));
        Harness.Ran plan = plan(withBackup(world, 30), "--state-store", StateStore.URL);
        assertEquals(1, hoursOf(plan), plan.shown());
        assertFalse(plan.warnings().contains("BLANK_SUSPECT"), plan.shown());
    }

    @Test
    void otherwise_the_question_names_the_snapshots_of_the_lost_volumes() {
        World world = account(others(LOST, 4), others(BLANK, 2), others(BLANK, 1));
        assertEquals(4, hoursOf(plan(world, "--set", lastWithData(world))));
    }

    @ParameterizedTest
    @CsvSource({"200, 190", "8760, 72"})
    void volumes_that_were_replaced_long_ago_raise_no_warning(int lastOfEarlier, int firstOfLater) {
        World world =
                account(others(LOST, lastOfEarlier), others(BLANK, firstOfLater), others(BLANK, 1));
        Harness.Ran plan = plan(withBackup(world, 100 * 60), "--state-store", StateStore.URL);
        assertEquals(1, hoursOf(plan));
        assertFalse(plan.warnings().contains("BLANK_SUSPECT"), plan.shown());
    }

    @Test
    void a_later_s3_backup_outweighs_our_tag() {
        World world = withBackup(account(ours("good", LOST, 4), maybeEmpty("used", "abc")), 30);
        assertEquals("used", source(plan(world, "--state-store", StateStore.URL)));
    }

    @Test
    void a_failed_set_does_not_hide_that_the_one_before_is_blank() {
        Stream<World.Snapshot> failed = ours("failed", BLANK, 0).map(it -> it.state("error", "0%"));
        assertEquals(
                "good",
                lastWithData(account(ours("good", LOST, 4), maybeEmpty("blank", "abc"), failed)));
    }

    @Test
    void both_tools_may_have_taken_snapshots_of_the_blank_volumes() {
        World world = account(ours("good", LOST, 4), maybeEmpty("blank", "abc"), others(BLANK, 0));
        assertEquals(4, hoursOf(plan(world, "--set", lastWithData(world))));
    }

    @Test
    void blank_volumes_may_have_been_created_twice() {
        World again =
                BLANK.withVolumes(
                        it -> isOfMain(it.tags()) ? it.id(Worlds.id("vol", it.id())) : it);
        World world = withBackup(account(others(LOST, 6), others(BLANK, 4), others(again, 1)), 330);
        assertEquals(6, hoursOf(plan(world, "--set", lastWithData(world))));
    }

    /** The snapshot set that the refusal names. */
    private static String lastWithData(World world) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Harness.Ran ran =
                    Harness.in(cloud)
                            .restoreVolume("--cluster", Worlds.CLUSTER)
                            .mustEnd("refused", 20);
            Matcher named = Pattern.compile("before them is ([\\w-]+)").matcher(ran.out());
            assertTrue(named.find(), ran.shown());
            return named.group(1);
        }
    }

    private static long hoursOf(Harness.Ran plan) {
        return Math.round(plan.json().at("/recovery/age_s").asDouble() / 3600);
    }

    private static boolean isOfMain(Map<String, String> tags) {
        return tags.containsKey("k8s.io/etcd/main") || "main".equals(tags.get("etcd-ops/etcd"));
    }

    private static Stream<World.Snapshot> ours(String name, World of, int hours) {
        return Stream.of(Worlds.set(name, of, NOW.minus(Duration.ofHours(hours))));
    }

    private static Stream<World.Snapshot> maybeEmpty(String name, String members) {
        return ours(name, BLANK, 1)
                .map(each ->
                        isOfMain(each.tags())
                                        && members.contains(each.tags().get("etcd-ops/member"))
                                ? each.tag("etcd-ops/maybe-empty", "true")
                                : each);
    }

    private static Stream<World.Snapshot> others(World of, int hours) {
        return ours("dlm-" + hours, of, hours)
                .map(each -> each.tags(of.volume(each.volumeId()).tags()));
    }

    @SafeVarargs
    private static World account(Stream<World.Snapshot>... runs) {
        World world = RestoreFixture.nodesGone(LOST);
        for (Stream<World.Snapshot> run : runs) {
            world = world.plus(run.toArray(World.Snapshot[]::new));
        }
        for (String member : List.of("a", "b", "c")) {
            world = world.without(Worlds.volumeId(Worlds.CLUSTER, "main", member));
        }
        return world;
    }

    private static World withBackup(World world, int minutesAgo) {
        Instant at = NOW.minus(Duration.ofMinutes(minutesAgo)).truncatedTo(ChronoUnit.SECONDS);
        World with = world;
        for (World.StoredObject file : world.objects()) {
            if (file.key().startsWith(BACKUPS) && file.key().contains("Z-")) {
                String key = file.key().replaceFirst("[^/]+Z-", at + "-");
                with =
                        with.withoutObjects(file.url())
                                .plus(new World.StoredObject(file.bucket(), key, file.text(), at));
            }
        }
        return with;
    }

    private static Harness.Ran plan(World world, String... options) {
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            String[] words = RestoreFixture.with(options, "--cluster", Worlds.CLUSTER);
            return Harness.in(cloud).restoreVolume(words).mustEnd("planned", 0);
        }
    }

    private static String source(Harness.Ran plan) {
        return plan.json().at("/recovery/source").asString();
    }
}
