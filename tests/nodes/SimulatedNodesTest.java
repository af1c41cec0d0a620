package nodes;

import disk.NoDisks;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import practice.Worlds;

import scripts.recovery.nodes.NodeCommands;

import support.RestoreFixture;

import java.util.List;

/** The contract, for the nodes that the tests of recover use. */
class SimulatedNodesTest extends NodesContract {
    private RestoreFixture account;
    private SimulatedNodes nodes;

    @BeforeAll
    void start() {
        Volumes volumes = new Volumes();
        account =
                RestoreFixture.start(
                        Worlds.named("three-masters"),
                        RestoreFixture.quick().disks(volumes.readFrom(new NoDisks())));
        nodes = new SimulatedNodes(account, volumes);
        for (String etcd : SimulatedNodes.ETCDS) {
            nodes.members(etcd)
                    .forEach(member -> member.disk().use(member.newData("first", List.of())));
        }
    }

    @AfterAll
    void close() {
        account.close();
    }

    @Override
    NodeCommands nodes() {
        return nodes;
    }

    @Override
    void put(String key) {
        nodes.quorum("main").put(key);
    }
}
