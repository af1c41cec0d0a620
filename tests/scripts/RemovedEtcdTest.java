package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static scripts.SetHistory.STORE;
import static scripts.SetHistory.TWO_ETCDS;
import static scripts.SetHistory.WITH_CILIUM;
import static scripts.SetHistory.copies;
import static scripts.SetHistory.prune;
import static scripts.SetHistory.run;
import static scripts.SetHistory.sets;
import static scripts.SetHistory.start;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.Processes;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** An etcd cluster without volumes ages out only if somebody has removed it on purpose. */
class RemovedEtcdTest {
    /** Cilium's volumes have been gone for more than a week. */
    private static final World GONE =
            TWO_ETCDS
                    .plus(sets(TWO_ETCDS, 0, 1, 24, 48))
                    .plus(sets(WITH_CILIUM, 240, 241, 264, 288));

    @Test
    void every_check_passes_as_soon_as_the_spec_lacks_it() {
        try (Cloud cloud =
                start(TWO_ETCDS.plus(sets(TWO_ETCDS, 0, 1)).plus(sets(WITH_CILIUM, 5)))) {
            run(cloud, "verify-snapshots --max-age 3h --max-backup-age 365d" + STORE)
                    .mustEnd("fresh", 0);
            run(cloud, "verify-quorum-volumes" + STORE).mustEnd("healthy", 0);
            assertEquals("", prune(cloud, "--keep-daily 1" + STORE));
            run(cloud, "snapshot-all" + STORE).mustEnd("done", 0);
            Harness.Ran named = run(cloud, "verify-snapshots --max-age 3h --etcd cilium" + STORE);
            assertFalse(named.mustEnd("stale", 20).out().contains("--deleted-cluster"));
        }
    }

    @Test
    void volumes_that_are_left_over_need_no_s3_backup() {
        World world =
                WITH_CILIUM
                        .plus(TWO_ETCDS.objects().toArray(World.StoredObject[]::new))
                        .plus(sets(WITH_CILIUM, 0));
        try (Cloud cloud = start(world)) {
            for (String etcd : List.of("main", "events")) {
                StateStore.backup(Worlds.CLUSTER, etcd, 3, SetHistory.NOW).forEach(cloud::put);
            }
            run(cloud, "verify-snapshots --max-backup-age 2h" + STORE).mustEnd("fresh", 0);
            run(cloud, "verify-quorum-volumes" + STORE).mustEnd("healthy", 0);
        }
    }

    @Test
    void its_sets_age_out_with_the_others() {
        try (Cloud cloud = start(GONE)) {
            assertEquals("h241 h264 h288", prune(cloud, "--keep-daily 4" + STORE));
            assertEquals("h240", prune(cloud, "--keep-daily 3" + STORE));
        }
    }

    @Test
    void one_that_is_in_the_spec_is_lost_and_keeps_its_sets() {
        World lost = GONE.plus(WITH_CILIUM.objects().toArray(World.StoredObject[]::new));
        try (Cloud cloud = start(lost)) {
            Harness.Ran ran = run(cloud, "verify-snapshots" + STORE).mustEnd("stale", 20);
            assertFalse(ran.out().contains("create-tags"), ran.shown());
            run(cloud, "prune-snapshots --keep-daily 3 --yes" + STORE).mustEnd("refused", 20);
        }
    }

    @Test
    void a_state_store_that_cannot_be_read_does_not_lead_to_the_tag() {
        try (Cloud cloud = start(GONE)) {
            Harness.Ran ran = run(cloud, "verify-snapshots --state-store s3://mistyped");
            assertFalse(ran.mustEnd("stale", 20).out().contains("create-tags"), ran.shown());
        }
    }

    @Test
    void without_a_state_store_it_keeps_its_own_policy() {
        try (Cloud cloud = start(GONE)) {
            assertEquals("h288 h48", prune(cloud, "--keep-daily 2"));
        }
    }

    @Test
    @Tag("ci")
    void without_a_state_store_the_printed_command_ends_the_alarm(@TempDir Path folder)
            throws Exception {
        try (Cloud cloud = start(GONE)) {
            String line = run(cloud, "verify-snapshots").mustEnd("stale", 20).next().get(0);
            assertTrue(line.startsWith("aws ec2 create-tags "), line);
            Map<String, String> keys =
                    Map.of("AWS_ACCESS_KEY_ID", "a", "AWS_SECRET_ACCESS_KEY", "s");
            Processes.Ended pasted = Processes.start(folder, keys, "sh", "-c", line).end();
            assertEquals(0, pasted.code(), pasted.err());

            run(cloud, "verify-snapshots").mustEnd("fresh", 0);
            assertEquals("h241 h264 h288", prune(cloud, "--keep-daily 3"));
            run(cloud, "verify-snapshots").mustEnd("fresh", 0);
            assertEquals("h240", prune(cloud, "--keep-daily 3" + STORE));
        }
    }

    @Test
    void a_backup_region_forgets_it_after_two_copies_without_it() {
        World region = World.empty("backups", "", TWO_ETCDS.region());
        World once =
                region.plus(copies(sets(WITH_CILIUM, 48, 72))).plus(copies(sets(TWO_ETCDS, 24)));
        try (Cloud cloud = start(once)) {
            run(cloud, "verify-snapshots").mustEnd("stale", 20);
        }
        try (Cloud cloud = start(once.plus(copies(sets(TWO_ETCDS, 0))))) {
            run(cloud, "verify-snapshots").mustEnd("fresh", 0);
            assertEquals("h72", prune(cloud, "--keep-daily 3 --only-copies"));
            assertEquals("", prune(cloud, "--keep-daily 1 --only-copies"), "it may have been lost");
        }
    }
}
