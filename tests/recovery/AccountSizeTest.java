package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Cloud;
import practice.Fault;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;
import support.SharedAccount;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** What recover asks EC2, and when it creates which volume. */
@Tag("ci")
class AccountSizeTest extends RebuildFixture {
    private static final World TWO_LOST = SURVIVOR.without(events("b")).without(events("c"));

    private static final World ALL_LOST =
            withFullSpec(TWO_LOST.without(main("a")).without(events("a")), "");

    private static String events(String member) {
        return Worlds.volumeId(Worlds.CLUSTER, "events", member);
    }

    private List<Cloud.Request> run() {
        String[] options = confirming();
        int before = account.cloud().journal().size();
        recover(options).mustEnd("done", 0);
        return account.cloud().journal().stream().skip(before).toList();
    }

    private static long count(
            List<Cloud.Request> calls, String action, Predicate<Map<String, String>> parameters) {
        return calls.stream()
                .filter(call -> call.action().equals(action) && parameters.test(call.parameters()))
                .count();
    }

    @Test
    void the_region_is_searched_once() {
        start(TWO_LOST);

        List<Cloud.Request> calls = run();

        assertEquals(
                1, count(calls, "DescribeVolumes", sent -> !sent.containsKey("Filter.1.Name")));
        assertEquals(
                1,
                count(
                        calls,
                        "DescribeSnapshots",
                        sent -> sent.values().stream().anyMatch(value -> value.startsWith("tag"))));
        assertEquals(
                0, count(calls, "DescribeVolumeStatus", sent -> !sent.containsKey("VolumeId.1")));
        assertTrue(count(calls, "DescribeSnapshots", any -> true) < 50);
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
    }

    @Test
    void a_whole_recovery_reads_the_pages_of_a_large_account_once() {
        start(SharedAccount.around(TWO_LOST, 3000), RestoreFixture.quick().pageCap(30));
        long searches = run().stream().filter(SharedAccount::isSearch).count();
        assertTrue(searches > 100 && searches < 110, searches + " calls");
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
    }

    @Test
    void a_second_volume_that_appears_during_the_run_stops_it() {
        start(TWO_LOST);
        String[] options = confirming();
        nodes.on("keep_backup")
                .nth(1)
                .after(call -> account.makeBlankCopy(THREE.volume(main("a"))));

        Harness.Ran ran = recover(options).mustEnd("partial", 21);

        assertTrue(ran.reasons("main").contains("DUPLICATE_MEMBER"), ran.shown());
        assertFalse(calls().contains("stage_database"), calls());
    }

    @Test
    void no_volume_of_the_quorum_waits_for_another() {
        start(ALL_LOST);
        nodes.on("write_record")
                .nth(1)
                .after(call ->
                        account.cloud().fault(Fault.next(1, "CreateVolume", Fault.Kind.DENIED)));

        recover(confirming()).mustEnd("partial", 21);

        assertEquals(5, account.made().size());
        confirmWhatIsProposed();
        SimulatedNodes.ETCDS.forEach(this::assertWentBack);
    }

    @Test
    void four_volumes_that_are_created_together_do_not_disturb_each_other() {
        start(ALL_LOST, RestoreFixture.quick().volumeCreating(Duration.ofSeconds(2)));

        run();

        SimulatedNodes.ETCDS.forEach(this::assertWentBack);
    }
}
