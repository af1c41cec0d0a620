package recovery;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import practice.World;
import practice.Worlds;

import support.Harness;

import java.time.Instant;
import java.util.Map;

/** Workers whose Node object is lost. {@code KubernetesRecoveryTest} has a real kubelet. */
@Tag("ci")
class WorkersTest extends RebuildFixture {
    private static final String KNOWN = Worlds.id("i", "old");
    private static final String NEW = Worlds.id("i", "new");

    private static World.Instance worker(String id) {
        Map<String, String> tags = Map.of("KubernetesCluster", C, "k8s.io/role/node", "1");
        return new World.Instance(id, "eu-central-1a", "running", "/dev/xvda", tags, Instant.now());
    }

    @Test
    void a_worker_is_named_even_if_an_old_Node_has_its_address() {
        start(NO_VOLUME.plus(worker(KNOWN), worker(NEW)));
        String address = account.cloud().privateAddress(NEW);
        nodes.on("registered_nodes")
                .answer("node=aws:///eu-central-1a/" + KNOWN + " old " + address);
        Harness.Ran plan = recover();
        assertTrue(plan.warnings().contains("NODE_UNREGISTERED"), plan.shown());
        Harness.Ran ran = recover("--yes", "--plan", plan.planId()).mustEnd("done", 0);
        assertTrue(ran.next().get(1).endsWith(" restart_kubelets " + NEW), ran.shown());
    }

    @Test
    void a_failed_list_of_Nodes_is_not_an_empty_one() {
        start(NO_VOLUME.plus(worker(KNOWN)));
        nodes.on("registered_nodes").fail();
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertTrue(ran.out().contains("unknown whether every worker"), ran.shown());
        assertFalse(ran.out().contains("restart_kubelets"), ran.shown());
    }
}
