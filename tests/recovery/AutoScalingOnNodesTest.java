package recovery;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

import practice.Worlds;

import support.EtcdManagers;
import support.Harness;

import java.util.Set;

/** Two nodes of three go while their groups replace them, with the real etcd-manager. */
class AutoScalingOnNodesTest extends OnNodesFixture {
    private static final String NODE_B = Worlds.instanceId(Worlds.CLUSTER, "b");
    private static final String NODE_C = Worlds.instanceId(Worlds.CLUSTER, "c");

    /** The check of the keys asks every node that is not terminated. */
    private void assertReleasedAndRecovered(Harness.Ran ran) throws Exception {
        assertTrue(
                ran.mustEnd("done", 0).texts("steps", "action").contains("release_volumes"),
                ran.shown());
        shell("aws ec2 terminate-instances --instance-ids " + NODE_B + " " + NODE_C);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void two_stopped_nodes_are_recovered_in_one_run() throws Exception {
        startWithoutSnapshots("auto-scaling", EtcdManagers.NEWEST, "");
        putAnHourLater("/late");
        shell("aws ec2 stop-instances --instance-ids " + NODE_B + " " + NODE_C);

        assertReleasedAndRecovered(recover("--yes"));
    }

    @Test
    void two_hung_nodes_are_stopped_and_recovered_in_one_run() throws Exception {
        startWithoutSnapshots("auto-scaling", EtcdManagers.NEWEST, "");
        putAnHourLater("/late");
        shell("on_nodes 'systemctl stop kubelet && pkill -STOP etcd' " + NODE_B + " " + NODE_C);
        impair(Set.of(NODE_B, NODE_C));

        assertReleasedAndRecovered(confirm("--stop-node", NODE_B, "--stop-node", NODE_C));
    }
}
