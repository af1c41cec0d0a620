package scripts.recovery;

import static scripts.recovery.NodeCommands.call;

import cluster.EtcdCluster;
import cluster.Instance;
import cluster.Volume;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The read-only questions that recover asks the nodes. A check returns why it failed. */
public record NodeQueries(NodeCommands commands) {
    Node describe(Instance instance, Collection<String> etcds) {
        return Node.parse(instance, ask("main", call(etcds, "describe_node", instance.id())));
    }

    /** By node and etcd cluster, for each etcd cluster in which a member does not answer. */
    public Map<String, List<String>> lastLogLines(Diagnosis now) {
        Map<String, List<String>> logs = new LinkedHashMap<>();
        for (EtcdCluster etcd : now.silent()) {
            for (String node : now.nodeIds()) {
                List<String> call = List.of("on_node", node, "log_here", "3");
                logs.put(RecoverView.logName(etcd, node), ask(etcd.etcd(), call).lines());
            }
        }
        return logs;
    }

    Optional<String> checkTools() {
        return ask("main", List.of("check_tools")).failure();
    }

    Optional<String> checkDetach(Volume volume) {
        return ask("main", List.of("can_detach", volume.id())).failure();
    }

    /** Waits a little, because the hashes cannot be compared during a compaction. */
    public Optional<String> checkSameData(EtcdCluster etcd, Diagnosis now) {
        return ask(etcd.etcd(), call(now.holders(etcd), "wait_until", "30", "same_data")).failure();
    }

    Optional<String> checkApiServer(String node) {
        return ask("main", List.of("wait_until", "15", "api_servers_ready", node)).failure();
    }

    private NodeCommands.Output ask(String etcd, List<String> call) {
        List<String> lines = new ArrayList<>();
        return new NodeCommands.Output(commands.run(Map.of("ETCD", etcd), call, lines::add), lines);
    }
}
