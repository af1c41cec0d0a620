package scripts.recovery.run;

import cluster.EtcdCluster;

import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What was last known to be stopped on each node. It is tracked during the run, because the nodes
 * cannot be asked any more after an interruption or with expired credentials.
 */
public final class StoppedPrograms {
    private static final String API_SERVER = "kube-apiserver";

    private final Map<String, SortedSet<String>> byNode = new TreeMap<>();

    /** A node that does not answer keeps its last known state. */
    void observe(Observation now) {
        byNode.keySet().retainAll(now.allNodes().stream().map(Node::id).toList());
        for (Node node : now.allNodes()) {
            if (node.failure().isEmpty()) {
                observe(node, now.apiNodes().contains(node) ? List.of() : now.etcds());
            }
        }
    }

    private void observe(Node node, List<EtcdCluster> etcds) {
        byNode.remove(node.id());
        if (!node.runsApiServer()) {
            add(node.id(), API_SERVER);
        }
        for (EtcdCluster etcd : etcds) {
            if (node.member(etcd.etcd()).manager().isEmpty()) {
                add(node.id(), "etcd-" + etcd.etcd());
            }
        }
    }

    /** Called before the stop, which can fail after any node. */
    void stopping(Collection<String> nodes, Collection<String> etcds, Observation now) {
        for (String node : nodes) {
            add(node, API_SERVER);
            etcds.forEach(etcd -> add(node, "etcd-" + etcd));
        }
        if (nodes.containsAll(now.nodeIds())) {
            now.apiNodes().forEach(node -> add(node.id(), API_SERVER));
        }
    }

    /** The same for a member alone. */
    void stopping(String node, String etcd) {
        add(node, "etcd-" + etcd);
    }

    /** Ctrl-C may prevent the observation that would show it. */
    void startedApiServers(Collection<String> nodes) {
        nodes.stream()
                .filter(byNode::containsKey)
                .forEach(node -> byNode.get(node).remove(API_SERVER));
        byNode.values().removeIf(SortedSet::isEmpty);
    }

    private void add(String node, String program) {
        byNode.computeIfAbsent(node, id -> new TreeSet<>()).add(program);
    }

    public boolean isApiServerStopped(String node) {
        return on(node).contains(API_SERVER);
    }

    public boolean isEtcdStopped(String node, String etcd) {
        return on(node).contains("etcd-" + etcd);
    }

    public List<String> on(String node) {
        return List.copyOf(byNode.getOrDefault(node, new TreeSet<>()));
    }

    /** One line per node on which something is stopped. */
    public List<String> lines() {
        List<String> lines = new ArrayList<>();
        byNode.forEach((node, programs) -> lines.add(node + ": " + String.join(", ", programs)));
        return lines;
    }
}
