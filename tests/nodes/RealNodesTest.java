package nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import node.PracticeCluster;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.World;
import practice.Worlds;

import process.Stop;

import scripts.recovery.nodes.CommandsFile;
import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeCommands.Exit;

import support.BootedCluster;
import support.EtcdManagers;
import support.Hermetic;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The contract, for {@code runbooks/commands.sh} and an etcd-manager that replaces no member by
 * itself.
 */
@Tag("nodes")
class RealNodesTest extends NodesContract {
    private PracticeCluster cluster;
    private CommandsFile commands;

    @BeforeAll
    void start() throws Exception {
        Path manager = EtcdManagers.needs(EtcdManagers.WITHOUT_REPLACEMENT);
        assumeTrue(
                EtcdProgram.installed().stream().anyMatch(etcd -> etcd.minor().equals("3.5")),
                "etcd 3.5 is not on the PATH");
        for (String tool : List.of("aws", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed");
        }
        World world = Worlds.named("three-masters");
        cluster = BootedCluster.start(world, manager, "3.5");
        Map<String, String> env = new HashMap<>(System.getenv());
        Hermetic.isolate(env);
        env.putAll(
                new CommandRunner(cluster.cloud(), world, cluster.userEnvironment(Worlds.CLUSTER))
                        .settings());
        commands = new CommandsFile(env, new Stop());
        put("/first");
    }

    @AfterAll
    void close() throws IOException {
        if (commands != null) {
            commands.close();
        }
        if (cluster != null) {
            cluster.close();
        }
    }

    @Override
    NodeCommands nodes() {
        return commands;
    }

    @Override
    void put(String key) {
        List<String> call =
                List.of(
                        "on_node",
                        Worlds.instanceId(Worlds.CLUSTER, "a"),
                        "etcdctl --command-timeout 60s put " + key + " v");
        List<String> lines = new ArrayList<>();
        assertEquals(
                Exit.SUCCESS, commands.run(Map.of(), call, lines::add).exit(), lines.toString());
    }
}
