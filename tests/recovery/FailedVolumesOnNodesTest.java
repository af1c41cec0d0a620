package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import support.Harness;
import support.RestoreFixture;

import java.util.List;

/** File systems really fail under the real etcd-manager. */
class FailedVolumesOnNodesTest extends OnNodesFixture {
    @ParameterizedTest
    @CsvSource({
        "three-masters, ruined main b c",
        "three-masters, 'io_errors,status=error main b c'",
        "three-masters, 'io_errors,permanent events c'",
        "single-master, 'io_errors,permanent main a'"
    })
    void a_volume_that_a_remount_does_not_cure_is_replaced(String world, String failure)
            throws Exception {
        start(world);
        // etcd notices a failed volume at its next write.
        shell("fail_volumes " + failure + " && try_to_write");

        new Session(this::recover).follow().mustEnd("done", 0);

        assertRecovered(ALL_KEYS);
    }

    @Test
    void the_printed_command_ends_a_hang_of_two_volumes() throws Exception {
        start("three-masters");
        shell("fail_volumes hangs main b c && try_to_write");

        Harness.Ran refused = recover().mustEnd("refused", 20);
        assertEquals(
                List.of("VOLUME_UNUSABLE", "VOLUME_UNUSABLE"), refused.texts("causes", "code"));
        String[] stops = Session.stopNodes(refused);
        String plan = recover(stops).planId();
        recover(RestoreFixture.with(stops, "--yes", "--plan", plan)).mustEnd("done", 0);

        assertRecovered(ALL_KEYS);
    }

    @Test
    void a_short_hang_and_a_full_volume_are_no_failures() throws Exception {
        start("three-masters");
        shell("fill_volume a; fail_volumes hangs,seconds=10 main b c");

        String probed = shell("on_nodes probe_volumes $(nodes)");
        assertTrue(probed.lines().allMatch(line -> line.endsWith(" works")), probed);

        shell("fail_volumes hangs,seconds=10 main b c");
        assertFalse(recover().texts("causes", "code").contains("VOLUME_UNUSABLE"));
    }
}
