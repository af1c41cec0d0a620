package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.Refusal;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** New volumes, snapshots and copies in accounts that require or restrict tags. */
class LabelsTest {
    private static final String C = Worlds.CLUSTER;
    private static final String KEY = "CostCenter";
    private static final String THERE = "eu-west-1";
    private static final String EMPTY_C = "--etcd main --member c --empty";
    private static final World THREE = Worlds.named("three-masters");
    private static final World ONE_GONE = Worlds.named("one-volume-gone");
    private static final Refusal ONLY_NEW = new Refusal.TagPolicy(KEY, List.of("new"));

    private static World labelled(World world, String value) {
        return world.withVolumes(v -> v.tag(KEY, value).tag("Team", "infra"));
    }

    private static World recorded(World world, String value) {
        return world.withSnapshots(s -> s.tag(KEY, value).tag("Team", "infra"));
    }

    private static Map<String, String> filledUp(Map<String, String> tags) {
        Map<String, String> full = new HashMap<>(tags);
        for (int n = 10; full.size() < 50; n++) {
            full.put("label-" + n, "x");
        }
        return full;
    }

    private static World withoutVolumes(World world) {
        World without = world;
        for (World.Volume volume : world.volumes()) {
            without = without.without(volume.id());
        }
        return without;
    }

    private static Refusal required(String action) {
        return new Refusal.RequiredTag(action, KEY);
    }

    private static Cloud start(World world, Refusal... rules) {
        Cloud cloud = Cloud.start(world, RestoreFixture.quick());
        List.of(rules).forEach(cloud::refuse);
        return cloud;
    }

    private static Harness.Ran restore(Cloud cloud, String words) {
        return Harness.in(cloud).restoreVolume(("--cluster " + C + " --yes " + words).split(" "));
    }

    private static Harness.Ran copy(Cloud cloud) {
        return Harness.in(cloud).copySnapshots("--cluster", C, "--to-region", THERE, "--yes");
    }

    /** The distinct values of a tag on the volumes that a restore created. */
    private static List<String> onNewVolumes(Cloud cloud, String key) {
        return cloud.volumes().stream()
                .filter(volume -> volume.tags().containsKey("etcd-ops/state"))
                .map(volume -> volume.tags().getOrDefault(key, "none"))
                .distinct()
                .toList();
    }

    private static List<String> values(List<World.Snapshot> snapshots, String key) {
        return snapshots.stream().map(s -> s.tags().getOrDefault(key, "none")).distinct().toList();
    }

    private static void mustReportAsLeftOut(Harness.Ran ran, String key) {
        StringBuilder reported = new StringBuilder();
        for (JsonNode problem : ran.json().get("problems")) {
            if (problem.get("code").asString().equals("LABELS_LEFT_OUT")) {
                reported.append(problem.get("summary").asString());
            }
        }
        assertTrue(reported.toString().contains(key), ran.shown());
    }

    @ParameterizedTest
    @CsvSource({
        "maid_status, Resource does not meet policy: delete@2026/02/05, false",
        "cleanup, Unused: ask ops: delete@2026/02/05 1400 UTC, false",
        "c7n, old:encrypt-instance-volumes@2026-02-05, false",
        "Owner, mailto:ops@1password.example, true",
        "Release, shop@2026/02/05, true"
    })
    void a_restore_lists_the_inherited_tags_and_leaves_off_cleanup_marks(
            String key, String value, boolean isInherited) {
        World world =
                labelled(RestoreFixture.quorumLost(), "new")
                        .withVolumes(v -> v.tag(key, value))
                        .withSnapshots(s -> s.tag(key, value));
        try (Cloud cloud = start(world)) {
            String table = Harness.in(cloud).restoreVolume("--cluster", C, "-o", "table").out();
            String plan = table.replaceAll("\\s+", " ");
            assertTrue(plan.contains("inherit these tags: 'CostCenter=new'"), table);
            assertTrue(plan.contains(key + "=" + value), table);
            assertEquals(isInherited, !plan.contains("CLEANUP_MARK"), table);

            restore(cloud, "--set s1").mustEnd("done", 0);
            assertEquals(List.of(isInherited ? value : "none"), onNewVolumes(cloud, key));
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
        }
    }

    @Test
    void snapshots_and_copies_do_not_inherit_a_cleanup_mark() {
        String mark = "Resource does not meet policy: delete@2026/02/05";
        World marked = labelled(THREE, "new").withVolumes(v -> v.tag("maid_status", mark));
        try (Cloud cloud = start(marked)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll().mustEnd("done", 0);
            assertEquals(List.of("CLEANUP_MARK"), ran.warnings());
            assertEquals(List.of("none"), values(cloud.snapshots(), "maid_status"));
            assertEquals(List.of("new"), values(cloud.snapshots(), KEY));
        }
        try (Cloud cloud = start(RestoreFixture.withSet(marked))) {
            assertEquals(List.of("CLEANUP_MARK"), copy(cloud).mustEnd("done", 0).warnings());
            assertEquals(List.of("none"), values(cloud.snapshots(THERE), "maid_status"));
        }
    }

    @Test
    void an_empty_volume_gets_the_labels_that_its_siblings_share() {
        World world =
                labelled(ONE_GONE, "new")
                        .withVolume(TruthTable.vol("main", "a"), v -> v.tag("Ticket", "42"));
        try (Cloud cloud = start(world, required("CreateVolume"))) {
            restore(cloud, EMPTY_C).mustEnd("done", 0);
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
            assertEquals(List.of("none"), onNewVolumes(cloud, "Ticket"));
        }
    }

    @Test
    void an_empty_volume_gets_the_labels_in_the_snapshots_of_its_member() {
        World world = recorded(ONE_GONE.plus(CopyRetentionTest.set(2)), "old");
        for (World.Snapshot snapshot : CopyRetentionTest.set(1)) {
            world = world.plus(snapshot.tag(KEY, snapshot.tags().get("etcd-ops/member")));
        }
        try (Cloud cloud = start(world, required("CreateVolume"))) {
            restore(cloud, EMPTY_C).mustEnd("done", 0);
            assertEquals(List.of("c"), onNewVolumes(cloud, KEY));
        }
    }

    @Test
    void current_labels_win_over_recorded_ones() {
        World world = recorded(labelled(RestoreFixture.quorumLost(), "new"), "old");
        world = world.withSnapshots(s -> s.tag("costcenter", "older"));
        try (Cloud cloud = start(world, required("CreateVolume"), ONLY_NEW)) {
            Harness.Ran ran = restore(cloud, "--set s1").mustEnd("done", 0);
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
            assertFalse(ran.warnings().contains("LABELS_LEFT_OUT"), ran.shown());
        }
    }

    @Test
    void nodes_have_the_current_labels_if_no_volume_is_left() {
        World world = recorded(withoutVolumes(RestoreFixture.withSet(THREE)), "old");
        world = world.withInstances(i -> i.tag(KEY, "new").tag("kops.k8s.io/instancegroup", "x"));
        try (Cloud cloud = start(world, required("CreateVolume"), ONLY_NEW)) {
            String plan = Harness.in(cloud).restoreVolume("--cluster", C, "--set", "s1").planId();
            restore(cloud, "--set s1 --plan " + plan).mustEnd("done", 0);
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
            assertEquals(List.of("none"), onNewVolumes(cloud, "kops.k8s.io/instancegroup"));
        }
    }

    @Test
    void a_volume_from_a_snapshot_of_another_tool_gets_the_current_labels() {
        World world = RestoreFixture.nodesGone(labelled(Worlds.named("single-master"), "new"));
        World.Volume lost = world.volume(TruthTable.vol("main", "a"));
        String id = "snap-0123456789abcdef0";
        World.Snapshot foreign = World.Snapshot.of(id, lost, lost.createdAt().plusSeconds(60));
        try (Cloud cloud =
                start(world.without(lost.id()).plus(foreign), required("CreateVolume"))) {
            String words = "--etcd main --member a --zone " + lost.zone() + " --snapshot " + id;
            restore(cloud, words).mustEnd("done", 0);
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
        }
    }

    @Test
    void a_label_that_the_tag_policy_rejects_is_left_out_and_reported() {
        try (Cloud cloud = start(recorded(RestoreFixture.quorumLost(), "old"), ONLY_NEW)) {
            mustReportAsLeftOut(restore(cloud, "--set s1").mustEnd("done", 0), KEY);
            assertEquals(List.of("none"), onNewVolumes(cloud, KEY));
            assertEquals(List.of("infra"), onNewVolumes(cloud, "Team"));
        }
    }

    @Test
    void a_policy_that_allows_no_labels_does_not_block_a_restore() {
        try (Cloud cloud = start(labelled(ONE_GONE, "new"))) {
            cloud.policy(
                    """
                    {"Version": "2012-10-17", "Statement": [{
                      "Effect": "Allow", "Action": ["ec2:*", "kms:*"], "Resource": "*",
                      "Condition": {"Null": {"aws:RequestTag/Team": "true"}}}]}
                    """);
            mustReportAsLeftOut(restore(cloud, EMPTY_C).mustEnd("done", 0), "Team");
        }
    }

    @Test
    void a_recorded_label_that_is_denied_does_not_cost_the_current_ones() {
        World world = labelled(RestoreFixture.quorumLost(), "new");
        try (Cloud cloud = start(world.withSnapshots(s -> s.tag("Old", "x")))) {
            cloud.policy(
                    """
                    {"Version": "2012-10-17", "Statement": [{
                      "Effect": "Allow", "Action": ["ec2:*", "kms:*"], "Resource": "*",
                      "Condition": {"Null": {"aws:RequestTag/Old": "true"}}}]}
                    """);
            mustReportAsLeftOut(restore(cloud, "--set s1").mustEnd("done", 0), "Old");
            assertEquals(List.of("new"), onNewVolumes(cloud, KEY));
        }
    }

    @Test
    void labels_leave_room_for_the_tags_that_etcd_manager_needs() {
        try (Cloud cloud = start(ONE_GONE.withVolumes(v -> v.tags(filledUp(v.tags()))))) {
            mustReportAsLeftOut(restore(cloud, EMPTY_C).mustEnd("done", 0), "label-53");
            assertEquals(List.of("c/a,b,c"), onNewVolumes(cloud, "k8s.io/etcd/main"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-masters", "nodes-gone"})
    void snapshots_are_requested_with_the_labels_of_their_volumes(String world) {
        Refusal[] rules = {required("CreateSnapshots"), required("CreateSnapshot")};
        try (Cloud cloud = start(labelled(Worlds.named(world), "new"), rules)) {
            Harness.in(cloud).snapshotAll("--cluster", C).mustEnd("done", 0);
            assertEquals(List.of("new"), values(cloud.snapshots(), KEY));
        }
    }

    /**
     * A volume with our tags is snapshotted without copying its tags, so they are written later.
     */
    @ParameterizedTest
    @ValueSource(strings = {"three-masters", "nodes-gone"})
    void a_rejected_label_does_not_block_a_snapshot_set(String name) {
        World world = labelled(Worlds.named(name), "old");
        world = world.withVolumes(v -> v.tag("etcd-ops/cluster", C));
        try (Cloud cloud = start(world, ONLY_NEW)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--cluster", C, "--set", "s1");
            mustReportAsLeftOut(ran.mustEnd("done", 0), KEY);
            assertEquals(List.of("infra"), values(cloud.snapshots(), "Team"));
            assertEquals(List.of("a,b,c"), values(cloud.snapshots(), "etcd-ops/members"));
            Harness.in(cloud).snapshotAll("--cluster", C, "--set", "s1").mustEnd("unchanged", 0);
        }
    }

    @Test
    void labels_that_do_not_fit_on_a_snapshot_are_reported() {
        World world =
                THREE.withVolume(TruthTable.vol("main", "a"), v -> v.tags(filledUp(v.tags())));
        try (Cloud cloud = start(world)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--cluster", C);
            mustReportAsLeftOut(ran.mustEnd("done", 0), "label-53");
        }
    }

    @Test
    void copies_get_the_current_labels() {
        World world = recorded(labelled(RestoreFixture.withSet(THREE), "new"), "old");
        try (Cloud cloud = start(world, required("CopySnapshot"), ONLY_NEW)) {
            copy(cloud).mustEnd("done", 0);
            assertEquals(List.of("new"), values(cloud.snapshots(THERE), KEY));
        }
    }

    @Test
    void a_rejected_label_does_not_block_a_copy() {
        try (Cloud cloud = start(recorded(RestoreFixture.withSet(THREE), "old"), ONLY_NEW)) {
            mustReportAsLeftOut(copy(cloud).mustEnd("done", 0), KEY);
            assertEquals(List.of("infra"), values(cloud.snapshots(THERE), "Team"));
        }
    }

    @Test
    void labels_that_do_not_fit_on_a_copy_are_reported() {
        World world = RestoreFixture.withSet(THREE).withSnapshots(s -> s.tags(filledUp(s.tags())));
        world = labelled(world, "new");
        try (Cloud cloud = start(world)) {
            mustReportAsLeftOut(copy(cloud).mustEnd("done", 0), "label-");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"three-masters", "nodes-gone"})
    void a_policy_on_the_cluster_tag_costs_a_snapshot_set_only_a_warning(String world) {
        Refusal policy = new Refusal.TagPolicy("KubernetesCluster", List.of(C));
        try (Cloud cloud = start(labelled(Worlds.named(world), "new"), policy)) {
            Harness.Ran ran = Harness.in(cloud).snapshotAll("--cluster", C).mustEnd("done", 0);
            assertEquals(List.of("LABELS_LEFT_OUT"), ran.warnings());
            assertEquals(List.of("a,b,c"), values(cloud.snapshots(), "etcd-ops/members"));
            assertEquals(List.of("new"), values(cloud.snapshots(), KEY));

            assertEquals(List.of(), copy(cloud).mustEnd("done", 0).warnings());
            assertEquals(List.of("none"), values(cloud.snapshots(THERE), "KubernetesCluster"));
        }
    }

    @Test
    void the_tags_of_another_tool_are_named_and_not_inherited() {
        World world = RestoreFixture.quorumLost();
        world =
                world.withSnapshots(s ->
                        s.tags(THREE.volume(s.volumeId()).tags())
                                .tag("DeleteOn", "2026-01-01")
                                .tag("Backup", "daily"));
        try (Cloud cloud = start(world)) {
            Harness harness = Harness.in(cloud);
            Harness.Ran ran =
                    harness.paste(harness.restoreVolume("--cluster", C).next().getFirst());
            mustReportAsLeftOut(ran.mustEnd("done", 0), "Backup=daily");
            assertEquals(List.of("none"), onNewVolumes(cloud, "DeleteOn"));
        }
    }

    @Test
    void a_volume_from_a_snapshot_of_another_tool_gets_the_labels_of_our_last_set() {
        World world =
                recorded(
                        withoutVolumes(RestoreFixture.nodesGone(THREE))
                                .plus(Worlds.set("ours", THREE, Instant.now().minusSeconds(9000))),
                        "old");
        for (World.Snapshot each : Worlds.set("dlm", THREE, Instant.now().minusSeconds(60))) {
            world = world.plus(each.tags(THREE.volume(each.volumeId()).tags()));
        }
        try (Cloud cloud = start(world, required("CreateVolume"))) {
            Harness harness = Harness.in(cloud);
            String apply = harness.restoreVolume("--cluster", C).next().getFirst();
            assertTrue(apply.contains("--set snap-"), apply);
            harness.paste(apply).mustEnd("done", 0);
        }
    }
}
