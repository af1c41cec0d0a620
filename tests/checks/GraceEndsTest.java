package checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Duration;
import java.util.List;

/** What the check forgives in an ordinary life, it forgives only for as long as that is normal. */
class GraceEndsTest {
    private static final String CHECK = "verify-snapshots --max-age 3h --cluster " + Worlds.CLUSTER;
    private static final String WITH_STORE = CHECK + " --state-store " + StateStore.URL;

    private final OrdinaryCluster cluster = new OrdinaryCluster();

    @BeforeEach
    void createCluster() {
        cluster.addMembers("a", "b", "c");
        cluster.members().forEach(cluster::launch);
    }

    private void liveFor(Duration time) {
        cluster.pass(time);
        cluster.takeDlmSnapshots();
    }

    @Test
    void a_new_cluster_needs_a_snapshot_set_within_max_age() {
        cluster.pass(Duration.ofMinutes(170));
        Harness.Ran due = cluster.run(CHECK).mustEnd("fresh", 0);
        assertTrue(due.out().contains("a snapshot set is due"), due.shown());

        cluster.pass(Duration.ofMinutes(20));
        assertEquals(List.of("NO_SET", "NO_SET"), cluster.run(CHECK).errors());
    }

    @Test
    void added_members_need_one_too() {
        liveFor(Duration.ofDays(2));
        cluster.addMembers("d", "e");
        cluster.pass(Duration.ofMinutes(170));
        cluster.run(CHECK).mustEnd("fresh", 0);

        cluster.pass(Duration.ofMinutes(20));
        assertEquals(List.of("MEMBERS_CHANGED", "MEMBERS_CHANGED"), cluster.run(CHECK).errors());
    }

    @Test
    void a_backup_is_due_once_a_node_has_run_for_30_minutes_without_its_volumes() {
        liveFor(Duration.ofHours(1));
        cluster.members().forEach(cluster::terminate);
        liveFor(Duration.ofDays(3));
        cluster.launch("a");
        Account booting = cluster.account("booting");
        Account stuck = booting.with(booting.world().withVolumes(World.Volume::detached));
        Check check = new Check("verify-snapshots", true, true);

        check.run(stuck.after(Duration.ofMinutes(29))).mustEnd("fresh", 0);
        assertEquals(
                List.of("STALE_BACKUP", "STALE_BACKUP"),
                check.run(stuck.after(Duration.ofMinutes(31))).errors());
    }

    @Test
    void the_command_that_writes_the_marker_is_printed_only_once_there_was_data() {
        cluster.pass(Duration.ofMinutes(2));
        assertFalse(cluster.run(WITH_STORE).out().contains("aws s3 cp"));

        liveFor(Duration.ofMinutes(10));
        Account young = cluster.account("young");
        String marker =
                StateStore.backups(Worlds.CLUSTER, "main") + "/control/etcd-cluster-created";
        Harness.Ran ran =
                new Check("verify-snapshots", true, true)
                        .run(young.with(young.world().withoutObjects(marker)));
        assertEquals(List.of("MARKER_MISSING"), ran.errors());
        assertTrue(ran.out().contains("aws s3 cp"), ran.shown());
    }

    @Test
    void a_recreation_fails_until_it_is_confirmed_which_also_works_at_night() {
        liveFor(Duration.ofDays(2));
        cluster.recreate();
        cluster.members().forEach(cluster::launch);
        liveFor(Duration.ofHours(1));
        cluster.members().forEach(cluster::terminate);
        assertTrue(cluster.run(CHECK).errors().contains("CLUSTER_RESET"));

        cluster.run("snapshot-all --set data-confirmed-1 --cluster " + Worlds.CLUSTER)
                .mustEnd("done", 0);

        cluster.run(CHECK).mustEnd("fresh", 0);
    }

    @Test
    void a_confirmation_does_not_cover_blank_volumes_that_the_running_nodes_do_not_use() {
        liveFor(Duration.ofDays(2));
        cluster.recreate();
        cluster.members().forEach(cluster::launch);
        cluster.change(world -> world.withVolumes(World.Volume::detached));
        cluster.pass(Duration.ofMinutes(10));

        cluster.run("snapshot-all --set data-confirmed-1 --cluster " + Worlds.CLUSTER)
                .mustEnd("degraded", 21);

        assertTrue(cluster.run(CHECK).errors().contains("BLANK_SUSPECT"));
    }

    @Test
    void a_cluster_of_a_few_days_is_not_taken_for_new_at_night() {
        liveFor(Duration.ofDays(5));
        cluster.members().forEach(cluster::terminate);
        cluster.change(world -> StateStore.unformed(world, StateStore.ETCD_VERSION));

        Harness.Ran ran = cluster.run(WITH_STORE);

        assertEquals(List.of("MARKER_MISSING", "MARKER_MISSING"), ran.errors());
        assertTrue(
                ran.out().contains("only if this etcd cluster has ever served: echo"), ran.shown());
    }

    @Test
    void older_backups_show_a_reset_although_no_snapshot_is_left() {
        cluster.pass(Duration.ofDays(2));
        List<World.StoredObject> before =
                StateStore.backup(Worlds.CLUSTER, "main", 3, cluster.account("before").now());
        cluster.recreate();
        cluster.change(world -> world.plus(before.toArray(World.StoredObject[]::new)));
        cluster.members().forEach(cluster::launch);
        cluster.pass(Duration.ofMinutes(20));

        assertEquals(List.of("CLUSTER_RESET"), cluster.run(WITH_STORE).errors());
    }
}
