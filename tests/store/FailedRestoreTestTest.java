package store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.StateStore;

import support.Harness;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** A restore test blames the data only if etcd does, and the metrics show either failure. */
@Tag("ci")
class FailedRestoreTestTest extends BackupFixture {
    private static final String SET_TIME = "etcd_ops_newest_restorable_set_start_timestamp_seconds";
    private static final String DANGERS = "etcd_ops_recovery_dangers";

    /** The etcd of the test does only this. */
    private Harness.Ran verifyWith(String script) throws IOException {
        backUp("PT10M", "own", OWN, "/a");
        Path etcd = folder.resolve("etcd");
        Files.writeString(
                etcd,
                """
                #!/bin/sh
                [ "$1" != --version ] || exec echo 'etcd Version: %s'
                %s
                """
                        .formatted(StateStore.ETCD_VERSION, script));
        assertTrue(etcd.toFile().setExecutable(true));
        return verify("--etcd=main", "--start", "--etcd-program=" + etcd, "--metrics=" + metrics());
    }

    private Path metrics() {
        return folder.resolve("etcd-ops.prom");
    }

    private long gauge(String name) throws IOException {
        List<String> lines = Files.readAllLines(metrics());
        String sample = lines.stream().filter(line -> line.startsWith(name)).findFirst().get();
        return Long.parseLong(sample.split(" ")[1]);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kill -KILL $$",
                "kill -TERM $$",
                "echo 'fatal error: runtime: out of memory'; exit 2",
                "echo 'open member/wal: too many open files'; exit 1"
            })
    void trouble_on_this_machine_says_nothing_about_the_data(String script) throws IOException {
        Harness.Ran ran = verifyWith(script).mustEnd("unknown", 22);

        assertEquals(List.of("DATA_UNREAD", "BACKUP_UNREAD"), ran.errors());
        assertFalse(ran.shown().contains("df -h"), ran.shown());
        assertEquals(2, gauge(DANGERS));
        assertTrue(gauge(SET_TIME) > 0);
    }

    @Test
    void data_that_etcd_refuses_is_not_restorable_in_the_metrics() throws IOException {
        Harness.Ran ran = verifyWith("exit 1").mustEnd("stale", 20);

        assertEquals(List.of("NOT_PROVED", "BACKUP_DAMAGED"), ran.errors());
        assertEquals(2, gauge(DANGERS));
        assertEquals(0, gauge(SET_TIME));
    }
}
