package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.ControlPlane;
import nodes.Disk;
import nodes.EtcdData;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import support.Harness;

import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** etcd-manager has replaced main, by accident or on request. */
@Tag("ci")
class ResetTest extends ModelFixture {
    private static final String OWN = EtcdData.kubeSystem("own", ModelOutage.timeOf(0));
    private static final String NEW = EtcdData.kubeSystem("new", ModelOutage.timeOf(9));
    private static final List<String> ALL = List.of("a", "b", "c");

    private static List<String> ownKeys(int count) {
        List<String> keys = new ArrayList<>(List.of(OWN));
        keys.addAll(Combination.keys(count));
        return keys;
    }

    /** Its backup has three of its seven keys. */
    @BeforeEach
    void startKubernetesCluster() {
        start("CURRENT CURRENT CURRENT", "MISSING", "MISSING");
        replace("first", ownKeys(7), 0, ALL);
        emptyTrashcans();
        backUp(outage.data("first", "", 0).with(ownKeys(3)), ModelOutage.timeOf(3));
        outage.nodes.isReset = data -> !data.keys().contains(OWN);
    }

    private void replace(String token, List<String> keys, int hour, List<String> members) {
        outage.mayStopApi = true;
        outage.nodes.plane().replaceMain(token, keys, ModelOutage.timeOf(hour), members);
    }

    private void emptyTrashcans() {
        ALL.forEach(member -> disk(member).trashcan.clear());
    }

    /** etcd-manager backs up the new cluster at once. */
    private void reset(String... written) {
        replace("empty", List.of(written), 8, ALL);
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(10));
    }

    private void changeTrash(String member, UnaryOperator<EtcdData> edit) {
        disk(member)
                .trashcan
                .replaceAll(trash -> new Disk.Trash(edit.apply(trash.data()), trash.movedAt()));
    }

    private void deleteMarker() throws IOException, InterruptedException {
        String file =
                "/my-kops-state/"
                        + Worlds.CLUSTER
                        + "/backups/etcd/main/control/etcd-cluster-created";
        HttpRequest delete =
                HttpRequest.newBuilder(outage.account.cloud().endpoint().resolve(file))
                        .header(
                                "Authorization",
                                "Credential=practice/20260101/eu-central-1/s3/aws4_request")
                        .DELETE()
                        .build();
        assertEquals(
                204,
                HttpClient.newHttpClient()
                        .send(delete, HttpResponse.BodyHandlers.discarding())
                        .statusCode());
    }

    private void assertRestores(int keys) {
        Harness.Ran plan = outage.recover().mustEnd("lost", 20);
        assertTrue(plan.errors().contains("CLUSTER_RESET"), plan.shown());
        outage.recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertEquals(ownKeys(keys), outage.keys());
    }

    private void assertNothingIsPlanned() {
        Harness.Ran ran = outage.recover();
        assertEquals(Set.of("CHECK_FAILED snapshot set"), Set.copyOf(ran.refusals()), ran.shown());
        assertFalse(ran.err().contains("Reading vol-"), "no database is copied");
    }

    @Test
    void the_trashcan_is_restored_and_the_cluster_is_healthy_afterwards() {
        reset();
        assertRestores(7);
        Harness.Ran again = outage.recover();
        assertEquals(List.of(), again.texts("planned_steps", "does"));
        assertFalse(again.errors().contains("CLUSTER_RESET"), again.shown());
    }

    @Test
    void the_plan_says_which_writes_it_discards_and_how_to_keep_them() {
        reset(NEW, "/k/addon");
        String screen = screen();
        for (String part :
                List.of(
                        "has accepted 2 writes since",
                        "Data loss All writes since then. The data of a, b, c is set aside.",
                        "cluster-reset.md, Keep the new cluster")) {
            assertTrue(screen.contains(part), screen);
        }
        assertEquals(
                List.of("trashcan", "trashcan", "trashcan", "s3_backup"),
                outage.recover().texts("data_copies", "kind"));
    }

    @Test
    void a_plain_yes_changes_nothing() {
        reset(NEW);
        assertTrue(
                outage.recover("--yes").mustEnd("refused", 20).errors().contains("CLUSTER_RESET"));
        assertEquals(List.of(NEW), outage.main().keys());
    }

    @Test
    void only_the_trashcan_with_the_newest_WAL_is_copied() {
        reset(NEW);
        changeTrash("a", data -> data.with(ownKeys(4)));
        assertEquals(
                1,
                outage.recover().errLines().stream()
                        .filter(line -> line.startsWith("Reading vol-"))
                        .count());
        assertRestores(7);
    }

    @Test
    void a_member_that_missed_the_reset_is_a_copy_too() {
        replace("empty", List.of(NEW), 8, List.of("a", "b"));
        List.of("a", "b").forEach(member -> changeTrash(member, data -> data.with(ownKeys(4))));
        assertRestores(7);
    }

    @ParameterizedTest
    @CsvSource({"DATABASE, 7", "WAL, 6", "BOTH, 3"})
    void damaged_trashcans_give_what_can_be_read_and_never_the_new_backup(
            Combination.Damage damage, int keys) {
        reset(NEW);
        ALL.forEach(member -> changeTrash(member, data -> data.damaged(damage.parts())));
        assertRestores(keys);
    }

    @Test
    void restoring_a_backup_of_the_empty_cluster_does_not_hide_the_reset() {
        replace("empty", List.of(NEW), 8, List.of("a", "b"));
        replace("restored", List.of(NEW), 11, ALL);
        assertRestores(7);
    }

    @Test
    void after_a_restore_and_a_reset_the_restored_data_is_the_clusters_own() {
        replace("restored", ownKeys(3), 7, ALL);
        reset(NEW);
        assertRestores(3);
    }

    @Test
    void after_two_resets_the_cluster_in_between_can_be_chosen() {
        reset(NEW);
        outage.main().setKeys(List.of(NEW, "/k/between"));
        replace("second", List.of(), 11, ALL);
        String name = RecoverFixture.main("a") + ":empty";
        assertTrue(outage.recover().texts("problems", "hint").toString().contains("--to " + name));

        Harness.Ran ran = confirm("--to", name).mustEnd("partial", 21);

        assertEquals(List.of(NEW, "/k/between"), outage.keys());
        assertTrue(
                ran.errors().contains("CLUSTER_RESET") && outage.readyApiServers() == 3,
                ran.shown());
    }

    @Test
    void the_blank_clusters_of_a_failing_restore_do_not_replace_data_without_the_namespace() {
        replace("plain", Combination.keys(7), 4, ALL);
        emptyTrashcans();
        outage.nodes.isReset = data -> data.keys().isEmpty();
        // The clusters stay blank, because no API server writes to them.
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        replace("first-attempt", List.of(), 7, ALL);
        reset();
        assertFalse(screen().contains("A later cluster"), "a blank cluster is not offered");
        assertRecovers(7);
    }

    @Test
    void a_blank_cluster_in_the_trashcan_is_not_restored() {
        replace("first-attempt", List.of(), 7, ALL);
        emptyTrashcans();
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(7));
        reset(NEW);

        assertEquals(List.of(), outage.recover().texts("planned_steps", "does"));
    }

    @Test
    void without_a_trashcan_an_older_backup_shows_the_reset() {
        reset(NEW);
        emptyTrashcans();

        Harness.Ran ran = outage.recover().mustEnd("lost", 20);

        assertTrue(ran.errors().contains("CLUSTER_RESET"), ran.shown());
        assertFalse(ran.err().contains("Reading"), "nothing is downloaded");
        confirm("--to", ModelOutage.timeOf(3) + "-000001").mustEnd("done", 0);
        assertEquals(ownKeys(3), outage.keys());
    }

    @ParameterizedTest
    @CsvSource({"own, false", "new, true"})
    void without_a_trashcan_and_a_creation_time_the_UID_in_the_backup_decides(
            String uid, boolean isReset) {
        backUp(
                outage.data("first", "", 0)
                        .with(List.of(EtcdData.kubeSystem("own", Instant.EPOCH))),
                ModelOutage.timeOf(5));
        reset(EtcdData.kubeSystem(uid, Instant.EPOCH));
        emptyTrashcans();

        assertEquals(isReset, outage.recover().errors().contains("CLUSTER_RESET"));
    }

    @Test
    void a_cluster_that_was_recreated_on_purpose_can_be_accepted() {
        reset(NEW);
        emptyTrashcans();
        ALL.forEach(member -> disk(member).accepted = "empty");

        assertNothingIsPlanned();
    }

    @Test
    void the_backup_from_before_the_first_API_server_shows_no_reset() {
        backUp(outage.data("first", "", 0), ModelOutage.timeOf(0).minusSeconds(60));

        assertNothingIsPlanned();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_first_plan_offers_both_the_trashcan_and_the_data_of_a_survivor(boolean keepsNew) {
        reset(NEW, "/k/addon");
        List.of("b", "c").forEach(member -> disk(member).setAside());
        String survivor = RecoverFixture.main("a");

        assertTrue(outage.recover().next().toString().contains("--to " + survivor));
        if (keepsNew) {
            outage.nodes.isReset = data -> false;
            confirm("--to", survivor).mustEnd("done", 0);
            assertEquals(List.of(NEW, "/k/addon"), outage.keys());
        } else {
            assertRestores(7);
        }
    }

    @Test
    void a_trashcan_is_the_last_resort_if_the_restored_cluster_has_no_readable_copy() {
        replace("restored", ownKeys(3), 8, ALL);
        World.StoredObject backup =
                ControlPlane.backup(outage.main().leader().orElseThrow(), ModelOutage.timeOf(3))[0];
        outage.account
                .cloud()
                .put(new World.StoredObject(backup.bucket(), backup.key(), "", backup.at()));
        ALL.forEach(
                member -> change(member, data -> data.damaged(Combination.Damage.BOTH.parts())));

        Harness.Ran plan = outage.recover();
        outage.recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertEquals(ownKeys(7), outage.keys());
    }

    @Test
    void an_abort_does_not_resolve_the_reset() {
        reset(NEW);
        outage.nodes.on("switch_member").times(1).fail();
        confirm().mustEnd("partial", 21);
        assertTrue(confirm("--abort").mustEnd("partial", 21).errors().contains("CLUSTER_RESET"));
        assertEquals(List.of(NEW), outage.keys());
    }

    @Test
    void a_deliberate_restore_is_healthy() {
        replace("restored", ownKeys(3), 8, ALL);
        assertNothingIsPlanned();
    }

    @Test
    void an_old_backup_that_is_restored_into_a_recreated_cluster_is_healthy() {
        replace("recreated", List.of(NEW), 8, ALL);
        emptyTrashcans();
        replace("restored", ownKeys(3), 11, ALL);
        assertNothingIsPlanned();
    }

    /** The trashcan of an old reset, and a cluster that API servers have used since. */
    private String keepAfterOldReset() {
        int twoYearsAgo = -2 * 365 * 24;
        String old = EtcdData.kubeSystem("old", ModelOutage.timeOf(twoYearsAgo - 1));
        String kept = EtcdData.kubeSystem("kept", ModelOutage.timeOf(twoYearsAgo + 1));
        outage.nodes.isReset = data -> false;
        replace("old", List.of(old, "/k/old", "/k/older"), twoYearsAgo - 1, ALL);
        emptyTrashcans();
        replace("kept", List.of(kept, "/k/kept", "/k/newer"), twoYearsAgo, ALL);
        backUp(outage.main().leader().orElseThrow(), ModelOutage.timeOf(7));
        return kept;
    }

    @Test
    void an_old_reset_does_not_keep_the_API_off_and_its_trashcan_is_offered() {
        String kept = keepAfterOldReset();
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        String name = RecoverFixture.main("a") + ":old";

        Harness.Ran ran = confirm().mustEnd("done", 0);

        assertEquals(List.of(kept, "/k/kept", "/k/newer"), outage.keys());
        assertEquals(3, outage.readyApiServers());
        assertTrue(ran.warnings().contains("CLUSTER_RESET"), ran.shown());
        assertTrue(ran.texts("problems", "hint").toString().contains("--to " + name), ran.shown());
    }

    @Test
    void the_trashcan_of_an_old_reset_can_be_restored() {
        keepAfterOldReset();
        confirm("--to", RecoverFixture.main("a") + ":old").mustEnd("done", 0);
        assertTrue(outage.keys().contains("/k/older"), outage.keys().toString());
    }

    @Test
    void a_second_reset_restores_the_kept_data_and_not_the_oldest() {
        String kept = keepAfterOldReset();
        reset(NEW);

        outage.recover("--yes", "--plan", outage.recover().planId()).mustEnd("done", 0);

        assertEquals(List.of(kept, "/k/kept", "/k/newer"), outage.keys());
    }

    @Test
    void without_a_creation_time_the_UID_decides() {
        String timeless = EtcdData.kubeSystem("own", Instant.EPOCH);
        replace("restored", List.of(timeless), 8, ALL);
        assertFalse(outage.recover().errors().contains("CLUSTER_RESET"));
        replace("empty", List.of(EtcdData.kubeSystem("new", Instant.EPOCH)), 9, ALL);
        assertTrue(outage.recover().errors().contains("CLUSTER_RESET"));
    }

    @Test
    void a_trashcan_that_cannot_be_copied_is_not_given_up_for_the_backup() {
        reset(NEW);
        outage.nodes.on("fetch_member").times(2).fail();
        assertEquals(
                List.of("COPY_UNREAD"),
                outage.recover().mustEnd("refused", 20).errors().stream().distinct().toList());
        assertRestores(7);
    }

    @Test
    void the_restored_data_is_not_started_while_the_marker_is_missing() {
        reset(NEW);
        String[] command = confirming();
        outage.nodes.on("pause_etcd").nth(1).after(call -> assertDoesNotThrow(this::deleteMarker));
        assertTrue(
                outage.recover(command)
                        .mustEnd("partial", 21)
                        .shown()
                        .contains("etcd-cluster-created is missing"));
        assertEquals("empty", outage.volumes.disk(RecoverFixture.main("a")).token());
    }

    static Stream<String> functions() {
        return Kills.sample(
                List.of(
                        "stage_database",
                        "stop_api_servers",
                        "pause_etcd",
                        "switch_member",
                        "start_etcd",
                        "start_api_servers"),
                2);
    }

    @ParameterizedTest
    @MethodSource("functions")
    void an_interrupted_restore_is_finished(String function) {
        reset(NEW);
        String[] command = confirming();
        outage.nodes.on(function).nth(1).after(call -> outage.nodes.kill());
        assertEquals(Optional.empty(), outage.nodes.unlessKilled(() -> outage.recover(command)));
        if (outage.recover().next().toString().contains("--yes --plan")) {
            confirm().mustEnd("done", 0);
        }
        assertEquals(ownKeys(7), outage.keys());
    }
}
