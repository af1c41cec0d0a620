package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Checkout;
import support.Processes;

import java.nio.file.Path;
import java.util.List;

/**
 * probe_volume and lacks_file_system on a loop device, which refuses a buffer that is not aligned.
 */
@Tag("ci")
class DirectReadsTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && cd "$0" && PROBES=$0 PATH=$0:$PATH || exit
            truncate -s 8M image && mke2fs -q -t ext4 image && loop=$(losetup --find --show image) || exit 77
            # While it is open, its page cache stays. It is detached once it is closed.
            exec 8<"$loop" && losetup --detach "$loop" && head -c 65536 "$loop" >cached
            device_of() { echo "$loop"; }
            [ "$1" = intact ] || head -c 4096 /dev/zero 1<>image
            for program in $2; do
                printf '#!/bin/sh\\necho Invalid argument >&2; exit 1' >"$program" && chmod +x "$program"
            done
            probe_volume vol-1
            if strictly lacks_file_system vol-1; then echo wiped; else echo "${failed_programs:-intact}"; fi
            """;

    @TempDir private Path folder;

    @ParameterizedTest
    @CsvSource({
        "intact, '', unmounted, intact",
        "wiped, '', unmounted, wiped",
        "intact, dd, unmounted, intact",
        "wiped, dd, unmounted, wiped",
        "wiped, dd python3, unknown, dd failed with exit status 1"
    })
    void a_wiped_superblock_is_noticed_or_unknown(
            String superblock, String failingPrograms, String probe, String answer)
            throws Exception {
        Processes.Ended ended =
                Processes.run(
                        Checkout.root(),
                        "sh",
                        "-c",
                        NODE,
                        folder.toString(),
                        superblock,
                        failingPrograms);

        assumeTrue(ended.code() != 77, "no loop device is available");
        assertEquals(List.of(probe, answer), ended.out().lines().toList(), ended.err());
    }
}
