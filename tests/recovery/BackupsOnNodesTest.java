package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

import support.Harness;

import java.util.List;

/** verify-snapshots checks what the real etcd-manager uploads. */
class BackupsOnNodesTest extends OnNodesFixture {
    private void assertNoWarning() throws Exception {
        Harness.Ran ran =
                ended(
                                launchScript(
                                        "VerifySnapshots",
                                        "--inspect",
                                        "--start",
                                        "--max-backup-age",
                                        "1h"))
                        .mustEnd("fresh", 0);
        assertEquals(List.of(), ran.warnings(), ran.shown());
        assertEquals(List.of("true", "true"), ran.texts("s3_backups", "restore_tested"));
    }

    @Test
    void a_healthy_cluster_gives_no_warning_also_just_after_recover() throws Exception {
        start("three-masters");
        backUp();
        assertNoWarning();
        confirm("--to", "night-1").mustEnd("done", 0);
        assertNoWarning();
        assertKeys("/early", "/early");
    }
}
