package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Worlds;

import java.util.List;

/** No API server runs on a stale quorum, however the run goes. */
@Tag("ci")
class ApiHoldTest extends ModelFixture {
    private void startStale(String set, String backup) {
        start("CURRENT CURRENT CURRENT", set, backup);
        outage.nodes.hosts().forEach(host -> host.isApiStopped = true);
        List.of("a", "b", "c").forEach(this::fallBehind);
    }

    private void fallBehind(String member) {
        outage.volumes.put(RecoverFixture.main(member), outage.data("main", member, 3));
    }

    private void deleteSet() {
        outage.account.cloud().snapshots().stream()
                .filter(snapshot -> "night-1".equals(snapshot.tags().get("etcd-ops/set")))
                .forEach(snapshot ->
                        outage.account.cloud().deleteSnapshot(Worlds.REGION, snapshot.id()));
    }

    @Test
    void neither_the_run_nor_an_abort_starts_it_once_the_confirmed_copy_is_gone() {
        startStale("NEWER", "MISSING");
        outage.nodes.on("stop_api_servers").nth(1).after(_ -> deleteSet());

        assertTrue(confirm().mustEnd("partial", 21).err().contains("It may lack writes of snap-"));
        outage.recover("--abort", "--yes").mustEnd("refused", 20);

        assertEquals(0, outage.readyApiServers());
    }

    @Test
    void a_failed_volume_of_events_does_not_hide_that_the_switch_of_main_is_refused() {
        startStale("MISSING", "NEWER");
        outage.volumes.freeKib = 1000;
        outage.nodes.fail(Worlds.volumeId(Worlds.CLUSTER, "events", "c"), "read_only");

        confirm().mustEnd("partial", 21);

        assertEquals(0, outage.readyApiServers());
        assertTrue(outage.recover().mustEnd("refused", 20).err().contains("MiB free"));
    }

    @Test
    void a_node_that_Auto_Scaling_launches_by_itself_has_its_API_server_stopped() {
        start("BEHIND NO_VOLUME LATE_NODE", "MISSING", "NEWER");
        fallBehind("c");
        outage.nodes
                .on("stop_api_servers")
                .nth(1)
                .after(_ -> outage.nodes.launch(Worlds.REGION + "c"));

        confirm();

        assertEquals(
                List.of("stop_api_servers", "stop_api_servers"),
                outage.nodes.changes.subList(0, 2));
    }
}
