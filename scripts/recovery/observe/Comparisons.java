package scripts.recovery.observe;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Comparison;
import scripts.recovery.state.Node;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Compares the data of the serving members. Hashing reads the whole database, so it is repeated
 * only if a member serves that was not compared yet.
 */
final class Comparisons {
    private final NodeQueries queries;
    private final Map<String, Comparison> latest = new HashMap<>();

    Comparisons(NodeQueries queries) {
        this.queries = queries;
    }

    /** Empty if fewer than two members serve, or if their hashes could not be compared. */
    Optional<Comparison> of(String etcd, List<Node> nodes) {
        List<Node> serving = nodes.stream().filter(node -> node.member(etcd).serves()).toList();
        Comparison known = latest.get(etcd);
        if (known == null || !known.covers(serving)) {
            forget(etcd);
            compare(etcd, serving).ifPresent(found -> latest.put(etcd, found));
        }
        return Optional.ofNullable(latest.get(etcd)).filter(any -> !serving.isEmpty());
    }

    void forget(String etcd) {
        latest.remove(etcd);
    }

    private Optional<Comparison> compare(String etcd, List<Node> serving) {
        long revision =
                serving.stream()
                        .mapToLong(node -> node.member(etcd).revision().orElse(0))
                        .min()
                        .orElse(0);
        if (serving.size() < 2 || revision == 0) {
            return Optional.empty();
        }
        Map<String, String> byNode =
                queries.hashes(etcd, serving.stream().map(Node::id).toList(), revision);
        Map<String, String> hashes = new TreeMap<>();
        Map<String, String> nodeByHash = new LinkedHashMap<>();
        for (Node node : serving) {
            if (byNode.containsKey(node.id())) {
                hashes.put(Comparison.incarnation(node, etcd), byNode.get(node.id()));
                nodeByHash.putIfAbsent(byNode.get(node.id()), node.id());
            }
        }
        if (hashes.size() < 2) {
            return Optional.empty();
        }
        List<String> sides = List.copyOf(nodeByHash.values());
        List<String> keys =
                sides.size() < 2
                        ? List.of()
                        : queries.differingKeys(etcd, sides.get(0), sides.get(1), revision);
        return Optional.of(new Comparison(etcd, revision, hashes, keys));
    }
}
