package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import image.KeyCopy;

import nodes.EtcdData;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.World;

import support.Harness;
import support.RestoreFixture;

import java.time.Instant;
import java.util.Collections;
import java.util.List;

/** verify-snapshots --inspect notices a reset, without access to the nodes. */
@Tag("ci")
class EmptiedClusterTest extends BackupFixture {
    private static final String NEW = EtcdData.kubeSystem("new", ago("PT50M"));
    private static final String PUBLIC = KeyCopy.KUBE_PUBLIC;
    private static final String POD = "/registry/pods/shop/web";
    private static final String SERVICE = "/registry/services/specs/default/kubernetes";

    private Harness.Ran assertReset(String newest, String before) {
        Harness.Ran ran = verify("--inspect").mustEnd("stale", 20);
        assertEquals(List.of("CLUSTER_RESET"), ran.errors(), ran.shown());
        String summary = ran.texts("problems", "summary").toString();
        assertTrue(summary.matches(".*The " + newest + ".* as the " + before + ".*"), summary);
        return ran;
    }

    private void assertNoReset() {
        verify("--inspect").mustEnd("fresh", 0);
    }

    @Test
    void the_reset_is_found_behind_the_later_backups_and_the_hint_protects_the_earlier_set() {
        takeSet("before", "PT2H", "own", OWN, "/a", "/b");
        backUp("PT1H", "own", OWN, "/a", "/b");
        backUp("PT55M", "empty");
        takeSet("after", "PT30M", "empty", NEW, "/addon");
        List.of("PT40M", "PT25M", "PT10M").forEach(age -> backUp(age, "empty", NEW));
        Harness.Ran ran = assertReset("S3 backup " + ago("PT10M"), "S3 backup " + ago("PT1H"));

        assertTrue(ran.next().get(1).startsWith("./jbang recover --cluster " + C), ran.shown());
        String[] protecting =
                ran.next()
                        .get(0)
                        .replaceFirst("^./jbang snapshot-all (.*) --region.*", "$1")
                        .split(" ");
        assertEquals(0, tool().snapshotAll(protecting).code());
        assertEquals(
                Collections.nCopies(6, "before"),
                cloud().snapshots().stream()
                        .map(World.Snapshot::tags)
                        .filter(tags -> tags.containsKey("etcd-ops/keep-until"))
                        .map(tags -> tags.get("etcd-ops/set"))
                        .toList());
    }

    @Test
    void backups_that_stay_blank_are_reported() {
        takeSet("before", "PT2H", "own", OWN, "/a", "/b");
        List.of("PT40M", "PT25M", "PT10M").forEach(age -> backUp(age, "empty"));
        assertReset("S3 backup", "snapshot set before");
    }

    @Test
    void snapshot_sets_show_it_without_a_state_store() {
        takeSet("before", "PT2H", "own", OWN, "/a", "/b");
        takeSet("after", "PT30M", "empty", NEW, "/addon");
        Harness.Ran ran = Harness.in(cloud()).verifySnapshots("--inspect").mustEnd("stale", 20);
        assertEquals(List.of("CLUSTER_RESET"), ran.errors(), ran.shown());
    }

    @Test
    void a_healthy_cluster_costs_one_download() {
        List.of("PT40M", "PT25M", "PT10M").forEach(age -> backUp(age, "own", OWN));
        Harness.Ran ran = verify("--inspect", "--etcd", "main").mustEnd("fresh", 0);
        assertEquals(List.of(), ran.warnings());
        assertEquals(
                1, ran.errLines().stream().filter(line -> line.startsWith("Reading s3:")).count());
    }

    private void backUpBeforeRestore() {
        takeSet("before", "PT9H", "own", OWN, PUBLIC, SERVICE, POD, "/last");
        backUp("PT8H", "own", OWN, PUBLIC, SERVICE, POD);
    }

    @Test
    void the_backups_of_unfinished_restores_are_reported_without_reading_them_all() {
        backUpBeforeRestore();
        backUp("PT7H", "first-attempt", PUBLIC, OWN);
        for (int minutes = 10; minutes < 400; minutes += 15) {
            backUp("PT" + minutes + "M", "second-attempt", PUBLIC, OWN, POD);
        }

        Harness.Ran ran = verify(RestoreFixture.with(REQUIRED, "--inspect")).mustEnd("stale", 20);

        String summary = ran.texts("problems", "summary").toString();
        assertTrue(summary.contains("lacks keys of the S3 backup " + ago("PT8H")), summary);
        assertTrue(ran.err().split("Reading s3:").length < 12, ran.err());
    }

    @Test
    void a_finished_restore_is_no_reset() {
        backUpBeforeRestore();
        backUp("PT10M", "restored", PUBLIC, OWN, POD, SERVICE);
        assertNoReset();
    }

    @Test
    void restoring_a_backup_of_the_new_cluster_does_not_hide_the_reset() {
        backUpBeforeRestore();
        backUp("PT40M", "empty", NEW, PUBLIC, SERVICE);
        backUp("PT10M", "restored", PUBLIC, NEW, SERVICE);
        assertReset("S3 backup", "S3 backup " + ago("PT8H"));
    }

    @Test
    void a_new_cluster_is_no_reset() {
        backUp("PT55M", "first");
        takeSet("s1", "PT30M", "first", NEW, "/addon");
        backUp("PT10M", "first", NEW);
        assertNoReset();
    }

    @Test
    void the_restored_data_ends_the_warning() {
        takeSet("before", "PT2H", "own", OWN, "/a", "/b");
        takeSet("saved-by-recover", "PT30M", "empty", NEW, "/addon");
        backUp("PT25M", "empty", NEW);
        backUp("PT10M", "restored", OWN, "/a");
        assertNoReset();
    }

    @ParameterizedTest
    @CsvSource({"P8D, 20", "P31D, 0"})
    void a_new_cluster_is_accepted_after_thirty_days(String age, int exit) {
        String kept = EtcdData.kubeSystem("new", ago(age));
        backUp("P32D", "own", OWN);
        takeSet("s1", "PT30M", "empty", kept, "/addon");
        backUp("PT10M", "empty", kept);
        assertEquals(exit, verify("--inspect").code());
    }

    @ParameterizedTest
    @CsvSource({"PT30M, 0", "PT2H, 20"})
    void a_confirmation_covers_only_an_earlier_reset(String confirmed, int exit) {
        boolean isEarlier = confirmed.equals("PT2H");
        takeSet(
                "data-confirmed-1",
                confirmed,
                isEarlier ? "own" : "empty",
                isEarlier ? OWN : NEW,
                "/a");
        backUp("PT1H", "own", OWN);
        backUp("PT10M", "empty", NEW);
        assertEquals(exit, verify("--inspect").code());
    }

    @Test
    void an_earlier_backup_that_cannot_be_read_makes_the_result_unknown() {
        backUp("PT1H", "own", OWN);
        takeSet("after", "PT30M", "empty", NEW, "/addon");
        backUp("PT10M", "empty", NEW);
        String policy = verify("--inspect", "--iam-policy").out();
        cloud().policy(policy.replace("*Z-*", ago("PT10M") + "-*"));

        assertEquals(
                List.of("BACKUP_UNREAD"),
                verify("--inspect", "--etcd=main").mustEnd("unknown", 22).errors());
    }

    @ParameterizedTest
    @CsvSource({"own, false", "empty, true"})
    void a_changed_namespace_without_a_creation_time_counts_only_with_new_members(
            String token, boolean isReset) {
        backUp("PT25M", "own", EtcdData.kubeSystem("one", Instant.EPOCH));
        backUp("PT10M", token, EtcdData.kubeSystem("another", Instant.EPOCH));
        assertEquals(isReset, verify("--inspect").errors().contains("CLUSTER_RESET"));
    }
}
