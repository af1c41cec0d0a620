package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.nio.file.Path;
import java.util.Map;

/** The time limits of probe_volume. Each look at the device takes five seconds of a stub clock. */
@Tag("ci")
class VolumeProbeTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && cd "$0" && PROBES=$0/probes && echo 0 >clock || exit
            mount_points() { pwd; }
            device_of() { :; }
            uptime_seconds() { cat clock; }
            completed_io() {
                now=$(($(cat clock) + 5)) && echo $now >clock
                if [ $now -ge "$ENDS_AT" ]; then touch ended && flock probes/vol-1.lock true; fi
                if $PROGRESSES; then echo $now; else echo 0; fi
            }
            start_probe() { { until [ -e ended ]; do sleep 0.1; done; echo "$SAYS"; } 2>&1 & }
            probe_volume vol-1
            touch ended && flock probes/vol-1.lock true
            """;

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "15, false, succeeded, works",
        "900, false, succeeded, hangs",
        "900, true, succeeded, slow",
        "10, false, touch: Read-only file system, read_only",
        "10, false, dd: Input/output error, io_errors",
        "10, false, touch: No space left on device, unknown"
    })
    void only_a_lasting_hang_or_an_error_of_the_device_is_a_failure(
            String endsAt, String progresses, String says, String expected) throws Exception {
        Map<String, String> env = Map.of("ENDS_AT", endsAt, "PROGRESSES", progresses, "SAYS", says);

        Processes.Ended ended =
                Processes.run(Checkout.root(), env, "sh", "-c", NODE, folder.toString());

        assertEquals(expected, ended.out().strip(), ended.err());
    }
}
