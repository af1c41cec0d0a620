package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.Worlds;

import support.Harness;

import java.util.List;
import java.util.Set;

/** One member does not come, and the API does not wait for it. */
@Tag("ci")
class QuorumIsEnoughTest extends RebuildFixture {
    private static final String NODE_C = Worlds.instanceId(Worlds.CLUSTER, "c");
    private static final Set<String> NONE = Set.of();

    private void switchOff(String etcd) {
        nodes.host(NODE_C).pod(etcd).isStopped = true;
        nodes.host(NODE_C).pod(etcd).lacksManifest = true;
    }

    private void assertUpWithout(String member, Harness.Ran ran) {
        assertTrue(ran.mustEnd("partial", 21).errors().contains("MEMBER_ABSENT"), ran.shown());
        assertTrue(ran.err().contains("up, without " + member + "."), ran.err());
        assertEquals(NONE, stoppedApiServers());
        assertTrue(nodes.waits.longest() <= 100, "it waited " + nodes.waits.longest() + " s");
    }

    private void assertHasBackedUpKeys(String etcd, String member) {
        List<String> keys = nodes.member(etcd, member).disk().keys();
        assertTrue(keys.contains("/early") && !keys.contains("/late"), keys.toString());
    }

    @Test
    void a_go_back_of_main_names_the_member_of_events_that_is_off() {
        start(THREE.withoutObjects(object("/events/.*/_etcd_backup.meta").url()));
        switchOff("events");
        assertEquals(List.of("POD_NOT_RUNNING"), recover("--to", BACKUP).texts("causes", "code"));

        Harness.Ran ran = recover(confirming("--to", BACKUP));

        assertUpWithout("events/c", ran);
        assertHasBackedUpKeys("main", "c");
        assertTrue(ran.json().get("unfinished").isNull(), "nothing is owed");
    }

    @Test
    void a_go_back_of_its_own_etcd_cluster_is_made_on_the_quorum() {
        start(THREE);
        switchOff("events");
        assertUpWithout("events/c", recover(confirming("--to", BACKUP)));
        assertHasBackedUpKeys("events", "a");

        nodes.rebootAll();
        confirmWhatIsProposed();
        assertWentBack("events");
    }

    @Test
    void a_member_that_has_long_been_cut_off_is_not_waited_for() {
        start(SURVIVOR);
        nodes.host(NODE_C).pod("events").isIsolated = true;
        assertUpWithout("events/c", recover(confirming()));
    }

    @Test
    void stopped_API_servers_are_started_although_a_member_is_off() {
        start(HEALTHY);
        switchOff("events");
        nodes.hosts().forEach(host -> host.isApiStopped = true);
        recover().mustEnd("degraded", 21);
        assertUpWithout("events/c", recover("--yes"));
    }

    private void damageAtTheStart(String... members) {
        nodes.on("start_etcd").nth(1).before(call -> damage(members));
    }

    @Test
    void a_member_that_cannot_start_the_switched_data_is_replaced_after_the_API_is_back() {
        start(THREE);
        damageAtTheStart("c");
        recover(confirming("--to", BACKUP)).mustEnd("done", 0);
        assertTrue(calls().matches(".*switch_member.*start_api_servers.*set_aside.*"), calls());
        assertTrue(nodes.waits.longest() <= 20, "it waited " + nodes.waits.longest() + " s");
        assertWentBack("main");
    }

    @Test
    void it_is_replaced_whatever_its_etcd_logs() {
        start(THREE);
        damageAtTheStart("c");
        nodes.host(NODE_C).pod("main").damageLog = "fatal error: fault";
        recover(confirming("--to", BACKUP)).mustEnd("done", 0);
        assertWentBack("main");
    }

    @Test
    void a_rerun_does_not_wait_for_it_either() {
        start(THREE);
        damageAtTheStart("c");
        killAt("start_etcd", 2, confirming("--to", BACKUP));
        confirmWhatIsProposed();
        assertWentBack("main");
    }

    @Test
    void a_wait_without_a_possible_quorum_ends_and_the_next_plan_is_another() {
        start(THREE);
        damageAtTheStart("b", "c");
        assertTrue(
                recover(confirming("--to", BACKUP))
                        .mustEnd("partial", 21)
                        .err()
                        .contains("Too few members of main can start"));
        assertTrue(nodes.waits.longest() <= 40, "it waited " + nodes.waits.longest() + " s");
        confirmWhatIsProposed();
        assertWentBack("main");
    }

    @Test
    void a_node_that_is_lost_after_the_switch_does_not_keep_the_API_off() {
        start(THREE);
        nodes.on("wait_for_members")
                .nth(SimulatedNodes.ETCDS.size())
                .after(call -> nodes.host(NODE_C).isUnreachable = true);
        recover(confirming("--to", BACKUP)).mustEnd("partial", 21);
        assertEquals(Set.of(NODE_C), stoppedApiServers());
    }
}
