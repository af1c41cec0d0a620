package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import image.PackedDatabase;

import nodes.ControlPlane;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.Cloud;
import practice.World;

import software.amazon.awssdk.services.s3.model.S3Object;

import support.Harness;
import support.RestoreFixture;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;

/** What verify-snapshots says about etcd-manager's newest backup. */
class NewestBackupTest extends BackupFixture {
    private static String status(Harness.Ran ran) {
        return ran.json().at(MAIN + "/status").asString();
    }

    private void assertFails(String code, String status, String... options) {
        Harness.Ran failed = verify(options).mustEnd("stale", 20);
        assertEquals(List.of(code), failed.errors(), failed.shown());
        assertEquals(status, status(failed));
        assertTrue(
                failed.json().at("/next/0").asString().endsWith("S3 backups have stopped"),
                failed.shown());
    }

    private List<String> s3Calls() {
        return cloud().journal().stream()
                .map(Cloud.Request::action)
                .filter(action -> action.contains("Object"))
                .toList();
    }

    @Test
    void a_recent_backup_is_in_the_report_the_table_and_the_metrics() throws Exception {
        World.StoredObject file = backUp("PT10M", "own", OWN);
        Path metrics = folder.resolve("metrics");
        Harness.Ran ran =
                verify(RestoreFixture.with(REQUIRED, "--metrics", metrics.toString()))
                        .mustEnd("fresh", 0);
        assertEquals(List.of(), ran.warnings());
        assertEquals(10, ran.json().at(MAIN + "/age_s").asLong() / 60, 2);
        int bytes = Base64.getDecoder().decode(file.text()).length;
        assertEquals(bytes, ran.json().at(MAIN + "/bytes").asInt());
        String labels = "{region=\"eu-central-1\",cluster=\"" + C + "\",etcd=\"main\"} ";
        assertTrue(
                Files.readAllLines(metrics)
                        .containsAll(
                                List.of(
                                        "etcd_ops_newest_s3_backup_timestamp_seconds"
                                                + labels
                                                + file.at().getEpochSecond(),
                                        "etcd_ops_newest_s3_backup_size_bytes" + labels + bytes,
                                        "etcd_ops_newest_s3_backup_complete" + labels + 1)),
                Files.readString(metrics));
        String table = verify("-o", "table").out();
        assertTrue(
                table.matches(
                        "(?s).*main +" + file.at() + "-000001 +1.m +" + bytes + " B +complete\n.*"),
                table);
    }

    @Test
    void backups_that_have_stopped_are_reported() {
        backUp("P21D", "own", OWN);
        assertFails("STALE_BACKUP", "complete");
    }

    @Test
    void a_stopped_cluster_needs_no_recent_backup_whatever_the_limit() {
        backUp("P2D", "own", OWN);
        world = world.withInstances(node -> node.state("stopped"));

        assertEquals(List.of(), verify().mustEnd("fresh", 0).warnings());
        assertEquals(List.of(), verify(REQUIRED).mustEnd("fresh", 0).warnings());
    }

    @Test
    void a_recent_export_does_not_hide_that_they_have_stopped() {
        backUp("P21D", "own", OWN);
        for (World.StoredObject file : ControlPlane.backup(data("main", "own", "", OWN), NOW)) {
            String key = file.key().replace("/main/", "/main/" + BackupStore.KEPT);
            world = world.plus(new World.StoredObject(file.bucket(), key, file.text(), NOW));
        }
        assertFails("STALE_BACKUP", "complete");
    }

    @Test
    void a_store_without_backups_is_reported() {
        assertFails("NO_BACKUP", "missing");
    }

    @Test
    void a_backup_without_its_data_is_incomplete() {
        String data = backUp("PT10M", "own", OWN).url();
        world = world.withoutObjects(data);
        assertFails("BACKUP_DAMAGED", "incomplete");
        assertTrue(tool().list("-o", "table").out().contains("S3, incomplete"));
    }

    @Test
    void a_backup_that_is_cut_short_is_found_by_reading_it() {
        World.StoredObject file = backUp("PT10M", "own", OWN);
        replace(file, file.text().substring(0, 200));
        assertEquals("complete", status(verify()));
        assertFails("BACKUP_DAMAGED", "damaged", "--inspect");
    }

    @Test
    void a_damaged_page_is_found_although_the_hash_matches() throws Exception {
        World.StoredObject file = backUp("PT10M", "own", OWN);
        Path database = folder.resolve("db");
        PackedDatabase.unpack(
                Files.write(folder.resolve("intact"), Base64.getDecoder().decode(file.text())),
                database);
        byte[] bytes = Files.readAllBytes(database);
        Arrays.fill(bytes, bytes.length * 2 / 3, bytes.length, (byte) 0);
        PackedDatabase.pack(Files.write(database, bytes), folder.resolve("damaged"));
        replace(
                file,
                Base64.getEncoder().encodeToString(Files.readAllBytes(folder.resolve("damaged"))));
        assertFails("BACKUP_DAMAGED", "damaged", "--inspect");
    }

    @Test
    void an_archived_backup_is_marked_with_the_command_that_gets_it_back() throws Exception {
        World.StoredObject file = backUp("PT10M", "own", OWN);
        HttpRequest archive =
                HttpRequest.newBuilder(
                                cloud().endpoint().resolve("/" + file.bucket() + "/" + file.key()))
                        .header(
                                "Authorization",
                                "Credential=practice/20260101/eu-central-1/s3/aws4_request")
                        .header("x-amz-storage-class", "GLACIER")
                        .PUT(
                                HttpRequest.BodyPublishers.ofByteArray(
                                        Base64.getDecoder().decode(file.text())))
                        .build();
        assertEquals(
                200,
                HttpClient.newHttpClient()
                        .send(archive, HttpResponse.BodyHandlers.discarding())
                        .statusCode());
        assertFails("BACKUP_IN_ARCHIVE", "archived", "--inspect");
        Harness.Ran listed = tool().list("--etcd", "main");
        assertEquals("archived", listed.json().at("/recovery_points/0/status/main").asString());
        assertEquals(
                List.of(
                        "aws s3api restore-object --bucket my-kops-state --key "
                                + file.key()
                                + " --restore-request Days=7"),
                listed.texts("problems", "hint"));
    }

    @Test
    void an_object_is_archived_until_its_restore_has_finished() {
        S3Object.Builder object = S3Object.builder().storageClass("DEEP_ARCHIVE");
        assertTrue(
                StoreReader.isArchived(
                        object.restoreStatus(status -> status.isRestoreInProgress(true)).build()));
        assertFalse(
                StoreReader.isArchived(
                        object.restoreStatus(status -> status.restoreExpiryDate(NOW)).build()));
        assertFalse(StoreReader.isArchived(S3Object.builder().storageClass("GLACIER_IR").build()));
        assertFalse(StoreReader.isArchived(S3Object.builder().build()));
    }

    @ParameterizedTest
    @CsvSource({"6h0m0s, PT6H, 0", "6h0m0s, PT7H, 20", "1h30m0s, PT2H30M, 20", "2.5h, PT2H30M, 0"})
    void a_longer_interval_of_the_spec_raises_the_limit(String interval, String age, int exit) {
        editSpec(
                "    name: main",
                "    manager:\n      backupInterval: " + interval + "\n    name: main");
        backUp(age, "own", OWN);
        assertEquals(exit, verify(REQUIRED).code());
    }

    @ParameterizedTest
    @CsvSource({
        "'    name: main', '    provider: Legacy|    name: main', unmanaged, 0",
        "'kubernetesVersion: 1.32.0', 'kubernetesVersion: 1.10.11', unmanaged, 0",
        "'kubernetesVersion: 1.32.0', 'kubernetesVersion: 1.12.0', missing, 20"
    })
    void kops_without_etcd_manager_has_no_backups_to_miss(
            String old, String edited, String status, int exit) {
        editSpec(old, edited.replace('|', '\n'));
        Harness.Ran ran = verify(REQUIRED);
        assertEquals(status + " " + exit, status(ran) + " " + ran.code(), ran.shown());
    }

    @Test
    void a_store_that_cannot_be_listed_makes_the_result_unknown() {
        backUp("PT10M", "own", OWN);
        cloud().policy(Harness.in(cloud()).verifySnapshots("--iam-policy").out());
        Harness.Ran ran = verify().mustEnd("unknown", 22);
        assertEquals("unknown", status(ran));
        assertEquals(List.of("STORE_UNREAD"), ran.errors());
    }

    @Test
    void the_option_needs_a_state_store() {
        assertEquals(2, Harness.in(cloud()).verifySnapshots(REQUIRED).code());
    }

    @Test
    void hundreds_of_backups_cost_one_listing_and_no_download() {
        for (int hours = 1; hours < 300; hours++) {
            backUp("PT" + hours + "H", "own", OWN);
        }
        verify("--etcd", "main").mustEnd("fresh", 0);
        // The cluster spec, and the listing and both control files of each etcd cluster.
        assertEquals(
                "GetObject" + " ListObjectsV2 GetObject GetObject".repeat(2),
                String.join(" ", s3Calls()));
    }

    @Test
    void inspect_reports_the_keys_and_the_revision_under_its_printed_policy() {
        backUp("PT10M", "own", OWN, "/a", "/b", "/a");
        cloud().policy(verify("--inspect", "--iam-policy").out());
        Harness.Ran ran = verify("--inspect").mustEnd("fresh", 0);
        assertEquals(List.of(), ran.warnings());
        assertEquals(
                "3 5", ran.json().at(MAIN + "/keys") + " " + ran.json().at(MAIN + "/revision"));
    }

    @Test
    void a_backup_that_may_not_be_read_makes_the_result_unknown() throws Exception {
        backUp("PT10M", "own", OWN);
        String policy = verify("--inspect", "--iam-policy").out();
        cloud().policy(policy.replace("*Z-*", "nothing"));
        Harness.Ran ran = verify("--inspect").mustEnd("unknown", 22);
        assertEquals(List.of("BACKUP_UNREAD", "BACKUP_UNREAD"), ran.errors());
        assertTrue(ran.json().at(MAIN + "/keys").isNull());
    }
}
