package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import practice.StateStore;

import referee.RefereeEndpoint;

import support.Harness;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** What endangers a recovery reaches those who read only what fails. */
class DangersTest extends BackupFixture {
    private static final String MARKER =
            StateStore.backups(C, "main") + "/control/etcd-cluster-created";

    private void expireIn(int days) throws Exception {
        String rule =
                "<Filter><Prefix>%s/backups/etcd/events/</Prefix></Filter><Status>Enabled</Status><Expiration><Date>%s</Date></Expiration>"
                        .formatted(C, NOW.truncatedTo(ChronoUnit.DAYS).plus(Duration.ofDays(days)));
        RefereeEndpoint.local(cloud().endpoint())
                .s3(
                        "PUT /my-kops-state?lifecycle",
                        "eu-central-1",
                        Map.of(),
                        "<LifecycleConfiguration><Rule><ID>tidy</ID>"
                                + rule
                                + "</Rule></LifecycleConfiguration>");
    }

    @ParameterizedTest
    @CsvSource({"2, 20, 21", "30, 20, 21", "32, 0, 0"})
    void a_marker_that_expires_within_30_days_fails_both_checks(int days, int exit, int ofVolumes)
            throws Exception {
        backUp("PT10M", "own", OWN);
        expireIn(days);
        String policy = verify("--iam-policy").out();
        cloud().policy(policy);

        Harness.Ran quiet = verify("--quiet");
        assertEquals(exit, quiet.code());
        assertTrue(quiet.err().startsWith("Warning: MARKER_EXPIRES: On "), quiet.err());

        cloud().policy(policy.replace("control/*", "control/etcd-cluster-spec"));
        verify().mustEnd("unknown", 22);

        cloud().policy("");
        assertEquals(ofVolumes, tool().verify().code());
    }

    @Test
    void a_missing_marker_fails_both_checks() {
        backUp("PT10M", "own", OWN);
        world = world.withoutObjects(MARKER);
        assertEquals(List.of("MARKER_MISSING"), verify().mustEnd("stale", 20).errors());
        assertEquals(List.of("MARKER_MISSING"), tool().verify().mustEnd("at_risk", 21).errors());
    }

    @Test
    void a_missing_spec_of_etcd_manager_fails_both_checks() {
        backUp("PT10M", "own", OWN);
        world = world.withoutObjects(MARKER.replace("created", "spec"));

        assertEquals(List.of("BACKUPS"), verify().mustEnd("stale", 20).errors());
        assertEquals(List.of("BACKUPS"), tool().verify().mustEnd("at_risk", 21).errors());
    }

    @Test
    void an_old_backup_and_a_missing_bucket_show_in_every_short_form() {
        backUp("P329D", "own", OWN);
        assertTrue(verify("--quiet").err().startsWith("Warning: STALE_BACKUP"));
        assertTrue(verify("-o", "line").out().contains("; error: STALE_BACKUP"));
        assertTrue(tool().verify("--quiet").err().startsWith("Warning: BACKUPS"));

        Harness.Ran ran = verify("--quiet", "-o", "line", "--state-store", "s3://no-such-bucket");
        assertEquals(22, ran.code());
        assertTrue(
                ran.err().contains("NoSuchBucket") && ran.out().contains("; error: STORE_UNREAD"),
                ran.shown());
    }

    @Test
    void a_healthy_run_is_silent_also_if_it_reads_the_data() {
        backUp("PT10M", "own", OWN, "/a", "/b");
        assertEquals(new Harness.Ran(0, "", ""), verify("--quiet", "--inspect"));
        assertEquals(new Harness.Ran(0, "", ""), tool().verify("--quiet"));
    }

    @Test
    void the_metrics_of_a_named_cluster_all_have_its_label() throws Exception {
        backUp("P329D", "own", OWN);
        List<String> samples = samples();
        assertEquals(
                List.of(),
                samples.stream().filter(line -> !line.contains("cluster=\"" + C)).toList());
        assertTrue(
                samples.stream().anyMatch(line -> line.matches("etcd_ops_recovery_dangers.* 1")),
                samples.toString());
    }

    private List<String> samples() throws Exception {
        Path file = folder.resolve("metrics.prom");
        verify("--metrics", file.toString());
        return Files.readAllLines(file).stream().filter(line -> !line.startsWith("#")).toList();
    }
}
