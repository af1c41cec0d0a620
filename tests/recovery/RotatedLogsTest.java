package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.nio.file.Path;

/** The readers of etcd's log, right after logrotate has emptied it. */
@Tag("ci")
class RotatedLogsTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && cd "$0" || exit
            log_file() { echo etcd.log; }
            etcd_process() { :; }
            echo "$2" >"$1" && echo older | gzip >etcd.log-20260203-1770076800.gz && : >etcd.log
            strictly $3
            """;

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "etcd.log.1, ] etcd process exited (datadir data), latest_start",
        "etcd.log-20260204-1770163200, unable to mount master volume, latest_start",
        "etcd.log.1, error copying backup to storage, failed_upload",
        "etcd.log.1, no leader, log_here"
    })
    void the_latest_copy_is_read_too(String copy, String line, String reader) throws Exception {
        Processes.Ended ended =
                Processes.run(
                        Checkout.root(), "sh", "-c", NODE, folder.toString(), copy, line, reader);

        assertEquals(line + "\n", ended.out(), ended.err());
    }
}
