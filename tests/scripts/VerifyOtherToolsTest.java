package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.NOW;
import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.WITH_CILIUM;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.PracticeClock;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;

/** A team keeps its own scheduler, and verify-snapshots checks what that has taken. */
class VerifyOtherToolsTest {
    private static final String CHECK = "verify-snapshots --max-age 3h";
    private static final String NAMED = CHECK + " --cluster " + Worlds.CLUSTER;
    private static final String RESTORE =
            "restore-volume --cluster " + Worlds.CLUSTER + " --etcd main --yes --set ";

    private enum Tool {
        DLM("aws:dlm:lifecycle-policy-id", true, "data_lifecycle_manager"),
        DLM_UNTAGGED("aws:dlm:lifecycle-policy-id", false, "data_lifecycle_manager"),
        BACKUP("aws:backup:source-resource", true, "aws_backup"),
        BACKUP_UNTAGGED("aws:backup:source-resource", false, "aws_backup"),
        LAMBDA("CreatedBy", true, "other_tool");

        private final String key;
        private final boolean copiesTags;
        private final String word;

        Tool(String key, boolean copiesTags, String word) {
            this.key = key;
            this.copiesTags = copiesTags;
            this.word = word;
        }

        /** One run for each of these hours ago. Its snapshots start two minutes apart. */
        World.Snapshot[] runs(World of, int... hours) {
            List<World.Snapshot> snapshots = new ArrayList<>();
            for (int hour : hours) {
                Instant at = NOW.minus(Duration.ofHours(hour));
                for (World.Volume volume : of.volumes()) {
                    at = at.minus(Duration.ofMinutes(2));
                    Map<String, String> tags = new HashMap<>(copiesTags ? volume.tags() : Map.of());
                    tags.put(key, "any");
                    String id = Worlds.id("snap", volume.id() + hour);
                    snapshots.add(World.Snapshot.of(id, volume, at).tags(tags));
                }
            }
            return snapshots.toArray(World.Snapshot[]::new);
        }
    }

    private static String volume(String etcd, String member) {
        return Worlds.volumeId(Worlds.CLUSTER, etcd, member);
    }

    private static World without(World world, Predicate<World.Volume> which) {
        World left = world;
        for (World.Volume volume : world.volumes()) {
            left = which.test(volume) ? left.without(volume.id()) : left;
        }
        return left;
    }

    private static Predicate<World.Volume> of(String etcd) {
        return volume -> volume.tags().containsKey("k8s.io/etcd/" + etcd);
    }

    /** The same volumes with other IDs, as kops creates them. */
    private static World recreated(Predicate<World.Volume> which, int hoursAgo) {
        return TWO_ETCDS.withVolumes(volume ->
                which.test(volume)
                        ? volume.id(Worlds.id("vol", volume.id()))
                                .createdAt(SetHistory.ago(hoursAgo))
                        : volume);
    }

    private static Harness.Ran run(Cloud cloud, String line) {
        return Harness.in(cloud).paste(line);
    }

    private static Harness.Ran check(World world, String line) {
        try (Cloud cloud = start(world)) {
            return run(cloud, line);
        }
    }

    private static JsonNode main(Harness.Ran ran) {
        return ran.json().get("freshness").get(0);
    }

    @ParameterizedTest
    @EnumSource(Tool.class)
    void it_passes_with_the_set_that_is_listed_and_says_whose_it_is(Tool tool, @TempDir Path folder)
            throws IOException {
        Path file = folder.resolve("etcd-ops.prom");
        World recorded = TWO_ETCDS.plus(sets(TWO_ETCDS, 200));
        try (Cloud cloud = start(recorded.plus(tool.runs(TWO_ETCDS, 0, 1, 2)))) {
            Harness.Ran ran = run(cloud, CHECK + " --metrics " + file).mustEnd("fresh", 0);

            JsonNode listed = run(cloud, "list-snapshots").json().get("recovery_points");
            assertEquals(4, listed.size());
            assertEquals(listed.get(0).get("name"), main(ran).get("set"));
            assertEquals("[\"" + tool.word + "\"]", main(ran).get("taken_by").toString());
            assertTrue(ran.out().contains("(taken by "), ran.out());
            assertEquals(List.of(), ran.warnings());
            String metrics = Files.readString(file);
            assertTrue(metrics.matches("(?s).*by_other_tool\\S*\"main\"} 1\n.*"), metrics);
            assertTrue(metrics.matches("(?s).*\"main\",verdict=\"restorable\"} 4\n.*"), metrics);
            assertTrue(metrics.matches("(?s).*recovery_dangers\\S* 0\n.*"), metrics);
        }
    }

    @ParameterizedTest
    @EnumSource(Tool.class)
    void it_fails_once_the_tool_has_stopped(Tool tool) {
        Harness.Ran ran =
                check(TWO_ETCDS.plus(sets(TWO_ETCDS, 200)).plus(tool.runs(TWO_ETCDS, 4, 5)), NAMED);

        assertEquals(List.of("STALE_SET", "STALE_SET"), ran.mustEnd("stale", 20).errors());
    }

    @ParameterizedTest
    @EnumSource(Tool.class)
    void it_names_the_members_that_the_tool_misses(Tool tool) {
        World covered = TWO_ETCDS.without(volume("events", "b")).without(volume("events", "c"));
        World always = TWO_ETCDS.plus(tool.runs(covered, 0, 1, 2, 3));

        for (World world : List.of(always, always.plus(tool.runs(TWO_ETCDS, 4)))) {
            Harness.Ran ran = check(world, CHECK).mustEnd("stale", 20);
            assertEquals(List.of("true", "false"), ran.texts("freshness", "fresh"));
            assertTrue(ran.out().contains("no recent snapshot of events/b, events/c"), ran.out());
        }
    }

    @ParameterizedTest
    @EnumSource(Tool.class)
    void it_follows_a_member_to_its_new_volume(Tool tool) {
        World now = recreated(volume -> volume.id().equals(volume("main", "b")), 9);

        Harness.Ran ran = check(now.plus(sets(TWO_ETCDS, 200)).plus(tool.runs(now, 0, 1)), CHECK);

        assertEquals(List.of("true", "true"), ran.texts("freshness", "fresh"));
        // Our old snapshot set does not record the new volume.
        assertEquals(tool.copiesTags ? List.of() : List.of("SNAPSHOTS_UNTAGGED"), ran.errors());
    }

    /** Such a tool has a list of volume IDs, or takes every volume of the account. */
    @ParameterizedTest
    @EnumSource(names = {"DLM", "DLM_UNTAGGED"})
    void snapshots_of_retired_volumes_are_no_backup(Tool tool) {
        World before = RestoreFixture.nodesGone(TWO_ETCDS).plus(sets(TWO_ETCDS, 30));
        World after;
        try (Cloud cloud = start(before.plus(tool.runs(TWO_ETCDS, 9)))) {
            String set = main(run(cloud, CHECK)).get("set").asString();
            restoreMain(cloud, set);
            after =
                    RestoreFixture.worldOf(cloud)
                            .withVolumes(v ->
                                    v.snapshotId().isEmpty() ? v : v.createdAt(SetHistory.ago(8)));
        }
        World onlyOld = without(after, volume -> !volume.snapshotId().isEmpty());

        Harness.Ran ran = check(after.plus(tool.runs(onlyOld, 0, 1)), CHECK).mustEnd("stale", 20);
        assertEquals(List.of("false", "true"), ran.texts("freshness", "fresh"));

        Harness.Ran ofAll = check(after.plus(tool.runs(after, 0, 1)), CHECK);
        assertEquals(List.of("true", "true"), ofAll.texts("freshness", "fresh"));
        assertFalse(ofAll.json().get("sets").toString().contains(volume("main", "a")), ofAll.out());

        if (tool.copiesTags) {
            World cleaned =
                    without(
                            after.plus(tool.runs(after, 0, 1)),
                            v -> v.tags().containsKey("etcd-ops/retired-by"));
            String sets = check(cleaned, CHECK).json().get("sets").toString();
            assertFalse(sets.contains(volume("main", "a")), sets);
        }
    }

    private static void restoreMain(Cloud cloud, String set) {
        String restore = RESTORE + set;
        run(cloud, restore + " --discard-survivors --stage all --accept-skew").mustEnd("done", 0);
    }

    @Test
    void a_restore_from_untagged_snapshots_finds_them_after_it_has_retired_their_volumes() {
        World.Snapshot[] theirs = Tool.DLM_UNTAGGED.runs(TWO_ETCDS, 1);
        World world = RestoreFixture.nodesGone(TWO_ETCDS).plus(theirs);
        Settings settings = RestoreFixture.quick().clock(PracticeClock.manual(NOW));
        try (RestoreFixture account = RestoreFixture.start(world, settings)) {
            Cloud cloud = account.cloud();
            String set = main(run(cloud, CHECK)).get("set").asString();
            String restore = RESTORE + set;

            run(cloud, restore + " --discard-survivors").mustEnd("done", 0);
            account.startNodes(List.of("a", "b", "c"));
            run(cloud, restore + " --stage rest").mustEnd("done", 0);

            assertEquals(
                    3, cloud.volumes().stream().filter(v -> !v.snapshotId().isEmpty()).count());
            assertTrue(cloud.snapshots().containsAll(List.of(theirs)), "none was tagged");
        }
    }

    @ParameterizedTest
    @EnumSource(Tool.class)
    void it_fails_if_nothing_would_identify_the_snapshots_once_the_volumes_are_gone(Tool tool) {
        Harness.Ran ran = check(TWO_ETCDS.plus(tool.runs(TWO_ETCDS, 0, 1)), CHECK);

        assertEquals(tool.copiesTags ? 0 : 20, ran.code(), ran.shown());
        assertEquals(
                tool.copiesTags ? 0 : 2, Collections.frequency(ran.errors(), "SNAPSHOTS_UNTAGGED"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "KubernetesCluster",
                "KubernetesCluster|Name",
                "KubernetesCluster|kubernetes.io.*"
            })
    void any_tag_that_names_the_cluster_is_enough_to_restore_the_snapshots(String omitted) {
        World world = withoutTags(omitted);
        check(world, NAMED).mustEnd("fresh", 0);

        try (Cloud cloud = start(without(world, of("main")))) {
            Harness.Ran plan = run(cloud, "restore-volume --etcd main --cluster " + Worlds.CLUSTER);
            plan.mustEnd("planned", 0);
        }
    }

    @Test
    void snapshots_that_name_only_the_member_are_found_as_untagged_ones_are() {
        World world = withoutTags("(?!k8s.io/etcd/).*");

        assertEquals(
                List.of("SNAPSHOTS_UNTAGGED", "SNAPSHOTS_UNTAGGED"), check(world, NAMED).errors());
        check(world.plus(sets(TWO_ETCDS, 200)), NAMED).mustEnd("fresh", 0);
    }

    private static World withoutTags(String keys) {
        return TWO_ETCDS
                .plus(Tool.DLM.runs(TWO_ETCDS, 0))
                .withSnapshots(each -> {
                    Map<String, String> tags = new HashMap<>(each.tags());
                    tags.keySet().removeIf(key -> key.matches(keys));
                    return each.tags(tags);
                });
    }

    @Test
    void recent_snapshots_of_blank_volumes_do_not_hide_the_reset() {
        World blank = recreated(of("main"), 5);
        World world =
                blank.plus(Tool.DLM.runs(TWO_ETCDS, 6, 7)).plus(Tool.DLM.runs(blank, 0, 1, 2));

        Harness.Ran ran = check(world, CHECK).mustEnd("stale", 20);

        assertEquals("CLUSTER_RESET", ran.errors().getLast());
        assertTrue(ran.out().contains("Data Lifecycle Manager does not delete"), ran.out());
        assertFalse(ran.out().contains("--protect"), ran.out());
    }

    /** The members' snapshots change to the blank volumes in different runs. */
    @Test
    void a_reset_is_found_whatever_the_order_of_the_snapshots() {
        World blank = recreated(volume -> true, 6);
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            World world = blank.plus(sets(TWO_ETCDS, 20));
            for (int hour = 9; hour > 0; hour--) {
                for (World.Volume volume : (hour > 6 ? TWO_ETCDS : blank).volumes()) {
                    Instant at = SetHistory.ago(hour).plusSeconds(1 + random.nextInt(3000));
                    world =
                            world.plus(
                                    World.Snapshot.of(
                                            Worlds.id("snap", volume.id() + at), volume, at));
                }
            }
            assertTrue(check(world, CHECK).errors().contains("CLUSTER_RESET"), "seed " + seed);
        }
    }

    @Test
    void snapshots_of_detached_duplicates_are_no_backup() {
        World duplicates = recreated(volume -> true, 900).withVolumes(World.Volume::detached);
        World world = TWO_ETCDS.plus(duplicates.volumes().toArray(World.Volume[]::new));

        check(world.plus(Tool.DLM.runs(duplicates, 0, 1)), CHECK).mustEnd("stale", 20);
    }

    @Test
    void the_last_snapshots_of_removed_members_are_in_no_later_run() {
        World before = TWO_ETCDS.withVolumes(volume -> withMembers(volume, "a,b,c,d"));
        World.Volume fourth =
                before.volume(volume("main", "c"))
                        .id(Worlds.id("vol", "d"))
                        .tag("k8s.io/etcd/main", "d/a,b,c,d");
        World world = TWO_ETCDS.plus(Tool.DLM.runs(before.plus(fourth), 900));

        check(world.plus(Tool.DLM.runs(TWO_ETCDS, 0)), CHECK).mustEnd("fresh", 0);
    }

    private static World.Volume withMembers(World.Volume volume, String members) {
        Map<String, String> tags = new HashMap<>(volume.tags());
        tags.replaceAll((key, value) -> value.replace("a,b,c", members));
        return volume.tags(tags);
    }

    @Test
    void copies_by_the_tool_do_not_displace_their_originals() {
        World copies =
                TWO_ETCDS
                        .plus(Tool.DLM.runs(TWO_ETCDS, 0))
                        .withSnapshots(s -> s.volumeId("vol-ffffffff"));
        try (Cloud cloud = start(copies.plus(Tool.DLM.runs(TWO_ETCDS, 1)))) {
            run(cloud, CHECK).mustEnd("fresh", 0);
            assertEquals(1, run(cloud, "list-snapshots").json().get("recovery_points").size());
        }
    }

    @Test
    void untagged_snapshots_stay_recovery_points_if_their_volumes_lose_the_etcd_tag() {
        World world =
                TWO_ETCDS
                        .plus(sets(TWO_ETCDS, 200))
                        .plus(Tool.DLM_UNTAGGED.runs(TWO_ETCDS, 1, 2))
                        .withVolumes(volume -> volume.untag("k8s.io/etcd/main"));

        Harness.Ran ran = check(world, "list-snapshots --etcd main");

        assertEquals(3, ran.json().get("recovery_points").size(), ran.out());
    }

    @Test
    void a_cluster_that_has_vanished_fails_the_check_for_max_age_and_stays_listed() {
        World fleet = Worlds.fleet(2);
        World left = Worlds.fleet(1).plus(Tool.DLM.runs(Worlds.fleet(1), 0));

        try (Cloud cloud = start(left.plus(Tool.DLM.runs(fleet, 1)))) {
            Harness.Ran ran = run(cloud, CHECK).mustEnd("stale", 20);
            assertEquals(List.of("CLUSTER_UNSEEN"), ran.errors());
            assertFalse(ran.out().contains("create-tags"), ran.out());
            assertTrue(
                    run(cloud, "list-snapshots")
                            .texts("recovery_points", "cluster")
                            .contains("k001.mycompany.tld"));
        }
        check(left.plus(Tool.DLM.runs(fleet, 4)), CHECK).mustEnd("fresh", 0);
    }

    @Test
    void the_last_snapshots_of_a_removed_etcd_cluster_fail_the_check_only_for_a_week() {
        World world = TWO_ETCDS.plus(Tool.DLM.runs(TWO_ETCDS, 0));

        Harness.Ran ran = check(world.plus(Tool.DLM.runs(WITH_CILIUM, 1)), NAMED);

        assertEquals("CLUSTER_GONE", ran.mustEnd("stale", 20).errors().getLast());
        assertTrue(ran.out().contains("or wait for a week"), ran.out());
        assertFalse(ran.out().contains("create-tags"), ran.out());
        check(world.plus(Tool.DLM.runs(WITH_CILIUM, 170)), NAMED).mustEnd("fresh", 0);
    }

    @Test
    void a_skewed_run_fails_max_skew_only_without_a_recent_set_of_ours() {
        World world = TWO_ETCDS.plus(Tool.DLM.runs(TWO_ETCDS, 0));

        check(world.plus(sets(TWO_ETCDS, 2)), CHECK + " --max-skew 5s").mustEnd("fresh", 0);
        check(world.plus(sets(TWO_ETCDS, 4)), CHECK + " --max-skew 5s").mustEnd("degraded", 21);
    }

    @Test
    void a_later_run_is_selected_but_does_not_hide_that_our_snapshots_fail() {
        World failed =
                TWO_ETCDS.plus(sets(TWO_ETCDS, 1)).withSnapshots(s -> s.state("error", "0%"));
        World world = failed.plus(sets(TWO_ETCDS, 2)).plus(Tool.BACKUP.runs(TWO_ETCDS, 0));

        Harness.Ran ran = check(world, CHECK).mustEnd("fresh", 0);

        assertEquals("aws_backup", main(ran).get("taken_by").get(0).asString());
        assertTrue(ran.warnings().contains("SNAPSHOT_FAILED"), ran.out());
    }

    @Test
    void snapshots_of_a_drill_do_not_stand_in_for_copies() {
        World drill = RestoreFixture.nodesGone(recreated(volume -> true, 20));
        World world =
                drill.plus(SetHistory.copies(sets(TWO_ETCDS, 30))).plus(Tool.DLM.runs(drill, 0, 1));

        assertTrue(check(world, NAMED).mustEnd("stale", 20).errors().contains("STALE_SET"));
    }

    @Test
    void pruning_neither_counts_nor_touches_them() {
        World.Snapshot[] theirs = Tool.DLM.runs(TWO_ETCDS, 0, 1, 2);
        String prune = "prune-snapshots --keep-last 1 --yes --cluster " + Worlds.CLUSTER;

        try (Cloud cloud = start(TWO_ETCDS.plus(theirs).plus(sets(TWO_ETCDS, 50, 60, 70)))) {
            assertEquals(20, run(cloud, prune).code());
            assertEquals(theirs.length + 18, cloud.snapshots().size());

            run(cloud, prune + " --max-age 3d").mustEnd("done", 0);
            assertEquals(theirs.length + 12, cloud.snapshots().size(), "our two latest sets stay");
            assertTrue(cloud.snapshots().containsAll(List.of(theirs)));
        }
    }
}
