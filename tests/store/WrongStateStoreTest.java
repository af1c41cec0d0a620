package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** The state store can be read, but the cluster is not in it. */
class WrongStateStoreTest {
    private static final World.StoredObject[] OTHER_BUCKETS = {
        new World.StoredObject("staging", "staging.tld/config", "kind: Cluster", Instant.EPOCH),
        new World.StoredObject(
                "marked",
                C + "/backups/etcd/main/control/etcd-cluster-created",
                "{}",
                Instant.EPOCH)
    };

    private static void mustSayAbsent(Harness.Ran ran, String store) {
        assertTrue(ran.out().contains(store + " does not contain the cluster " + C), ran.shown());
        assertFalse(ran.shown().contains("MARKER_MISSING"), ran.shown());
        assertFalse(ran.shown().contains("aws s3 cp"), ran.shown());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://staging",
                "s3://marked",
                "s3://my-kops-state/prefix",
                "s3://my-kops-state/" + C
            })
    void a_restore_is_refused(String store) {
        try (RestoreFixture account =
                RestoreFixture.start(RestoreFixture.quorumLost().plus(OTHER_BUCKETS))) {
            Harness.Ran ran = account.restoreKeeping("--state-store", store).mustEnd("refused", 20);
            assertEquals(List.of("STORE_UNREAD " + store), ran.refusals());
            mustSayAbsent(ran, store);
            assertEquals(List.of(), account.made());
        }
    }

    @Test
    void the_checks_fail_and_the_other_commands_warn_and_continue() {
        try (RestoreFixture account =
                RestoreFixture.start(Worlds.named("three-masters").plus(OTHER_BUCKETS))) {
            Harness harness = account.harness().with(Map.of("KOPS_STATE_STORE", "s3://staging"));
            Harness.Ran snapshots = harness.snapshotAll();
            for (Harness.Ran ran : List.of(harness.verify(), harness.verifySnapshots())) {
                assertEquals(List.of("STORE_UNREAD"), ran.mustEnd("unknown", 22).errors());
                assertTrue(ran.out().contains("--cluster and its own --state-store"), ran.shown());
                mustSayAbsent(ran, "s3://staging");
            }
            for (Harness.Ran ran :
                    List.of(snapshots, harness.prune("--cluster", C, "--keep-last", "1"))) {
                assertEquals(0, ran.code(), ran.shown());
                assertTrue(ran.warnings().contains("STORE_UNREAD"), ran.shown());
                mustSayAbsent(ran, "s3://staging");
            }
        }
    }

    @Test
    void a_deleted_cluster_needs_the_marker_once_its_spec_is_back() {
        World recreated =
                RestoreFixture.quorumLost()
                        .withoutObjects(StateStore.URL + "/" + C + "/")
                        .plus(
                                new World.StoredObject(
                                        "my-kops-state",
                                        C + "/config",
                                        "kind: Cluster",
                                        Instant.EPOCH));
        try (RestoreFixture account = RestoreFixture.start(recreated)) {
            assertEquals(
                    List.of("MARKER_MISSING main"),
                    account.restoreKeeping("--state-store", StateStore.URL).refusals());
        }
    }

    @Test
    void a_backup_store_that_kops_set_up_counts_without_the_cluster_spec() {
        World world =
                RestoreFixture.quorumLost()
                        .withoutObjects(StateStore.URL + "/" + C + "/cluster-completed.spec");
        try (RestoreFixture account = RestoreFixture.start(world)) {
            account.restoreKeeping("--state-store", StateStore.URL).mustEnd("done", 0);
        }
    }
}
