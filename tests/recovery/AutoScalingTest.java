package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import nodes.Hook;
import nodes.Host;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.World;
import practice.Worlds;

import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.services.autoscaling.AutoScalingClient;

import support.Harness;

import java.util.List;
import java.util.Set;

/** The groups replace nodes while recover runs, and the old nodes keep their volumes for a time. */
@Tag("ci")
class AutoScalingTest extends RebuildFixture {
    private static final World GROUPS = Worlds.named("auto-scaling");
    private static final String NODE_B = Worlds.instanceId(Worlds.CLUSTER, "b");
    private static final String NODE_C = Worlds.instanceId(Worlds.CLUSTER, "c");

    private void stop(String... instances) {
        account.ec2().stopInstances(r -> r.instanceIds(instances));
    }

    /** The node keeps running in Terminating:Wait, next to its replacement. */
    private void scaleInAndOut(String instance) {
        String group = GROUPS.instance(instance).tags().get("Name");
        try (AutoScalingClient client = client()) {
            client.updateAutoScalingGroup(r -> r.autoScalingGroupName(group).desiredCapacity(0));
            client.updateAutoScalingGroup(r -> r.autoScalingGroupName(group).desiredCapacity(1));
        }
    }

    private AutoScalingClient client() {
        return AutoScalingClient.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .endpointOverride(account.cloud().endpoint())
                .build();
    }

    private void assertNothingLost(Harness.Ran ran) {
        ran.mustEnd("done", 0);
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
    }

    @Test
    void the_volumes_of_two_stopped_nodes_go_to_their_replacements_before_the_hook_ends() {
        start(GROUPS);
        stop(NODE_B, NODE_C);
        account.cloud().policy(recover("--iam-policy").out());
        assertTrue(recover().texts("planned_steps", "action").contains("release_volumes"));
        account.cloud().policy(""); // The simulated nodes have no role of their own.

        Harness.Ran ran = recover("--yes");

        assertNothingLost(ran);

        assertEquals("stopped", account.now().instance(NODE_B).state());
        assertEquals(
                List.of(),
                account.writes().stream()
                        .filter(call -> call.matches("CreateVolume|StartInstances"))
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ReplaceUnhealthy", "Terminate"})
    void stopped_nodes_are_started_if_their_groups_do_not_replace_them(String process) {
        start(GROUPS);
        try (AutoScalingClient client = client()) {
            for (String node : List.of(NODE_B, NODE_C)) {
                String group = GROUPS.instance(node).tags().get("Name");
                client.suspendProcesses(
                        r -> r.autoScalingGroupName(group).scalingProcesses(process));
            }
        }
        stop(NODE_B, NODE_C);

        assertNothingLost(recover("--yes"));

        assertEquals("running", account.now().instance(NODE_B).state());
    }

    @Test
    void two_hung_nodes_are_stopped_and_replaced_in_one_run() {
        start(GROUPS);
        account.cloud().impair(Set.of(NODE_B, NODE_C));
        for (String node : List.of(NODE_B, NODE_C)) {
            nodes.host(node).isUnreachable = true;
            SimulatedNodes.ETCDS.forEach(etcd -> nodes.host(node).pod(etcd).isIsolated = true);
        }

        assertNothingLost(recover(confirming("--stop-node", NODE_B, "--stop-node", NODE_C)));
    }

    @Test
    void nothing_is_sent_to_a_running_node_that_is_being_terminated() {
        start(GROUPS);
        loseMain("a", "b");
        scaleInAndOut(NODE_C);
        Hook onOldNode = nodes.on(call -> call.nodes().contains(NODE_C));

        Harness.Ran ran = recover(confirming());

        assertNothingLost(ran);
        assertTrue(ran.texts("steps", "action").contains("await_termination"), ran.shown());
        assertFalse(onOldNode.hasApplied());
    }

    @Test
    void the_API_does_not_wait_for_a_node_that_the_quorum_does_not_need() {
        start(GROUPS);
        nodes.hosts().forEach(host -> host.isApiStopped = host != nodes.host(NODE_C));
        scaleInAndOut(NODE_C);

        Harness.Ran ran = recover("--yes");

        assertNothingLost(ran);
        assertEquals(
                List.of("save_volumes", "resume_api", "await_termination"),
                ran.texts("steps", "action").subList(0, 3));
    }

    @Test
    void a_replacement_that_is_still_booting_is_waited_for() {
        start(GROUPS);
        stop(NODE_C);
        List<String> old = GROUPS.instances().stream().map(World.Instance::id).toList();
        Host booting =
                nodes.host(
                        account.cloud().instances().stream()
                                .map(World.Instance::id)
                                .filter(id -> !old.contains(id))
                                .findAny()
                                .orElseThrow());
        booting.isUnreachable = true;
        nodes.on("nodes_have_booted").before(call -> booting.isUnreachable = false);

        assertNothingLost(recover("--yes"));
    }

    @Test
    void a_second_node_in_one_zone_does_not_hide_a_zone_without_one() {
        World.Instance twin = THREE.instance(NODE_B);
        start(
                THREE.plus(
                        new World.Instance(
                                Worlds.id("i", "twin"),
                                twin.zone(),
                                "running",
                                twin.rootDevice(),
                                twin.tags(),
                                twin.launchedAt())));
        nodes.terminate(NODE_C);
        loseMain("b");
        account.deleteVolumes(List.of(main("c")));

        assertTrue(
                recover()
                        .texts("planned_steps", "does")
                        .contains("start the nodes in eu-central-1c"));
    }
}
