package scripts.recovery.observe;

import cluster.EtcdCluster;

import scripts.recovery.nodes.NodeQueries;
import scripts.recovery.state.Node;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Finds the members that serve other data than a majority. Hashing reads the whole database, so it
 * is done once per run, and not during an outage.
 */
final class Dissenters {
    /** A member that is replaced gets another id. */
    private record Dissenter(String etcd, String node, String memberId, String evidence) {}

    private final NodeQueries queries;
    private final List<Dissenter> found = new ArrayList<>();
    private boolean isSearched;

    Dissenters(NodeQueries queries) {
        this.queries = queries;
    }

    List<Node> marked(List<Node> nodes, List<EtcdCluster> etcds) {
        if (!isSearched && etcds.stream().noneMatch(etcd -> serving(etcd, nodes).isEmpty())) {
            etcds.forEach(etcd -> search(etcd, serving(etcd, nodes)));
        }
        isSearched = true;
        List<Node> marked = new ArrayList<>(nodes);
        for (Dissenter each : found) {
            Predicate<Node> isSame =
                    node ->
                            node.id().equals(each.node)
                                    && node.memberId(each.etcd).equals(each.memberId);
            marked.replaceAll(
                    node -> isSame.test(node) ? node.differing(each.etcd, each.evidence) : node);
        }
        return marked;
    }

    private static List<Node> serving(EtcdCluster etcd, List<Node> nodes) {
        return nodes.stream().filter(node -> node.serves(etcd.etcd())).toList();
    }

    private void search(EtcdCluster etcd, List<Node> serving) {
        String name = etcd.etcd();
        long revision =
                serving.stream().mapToLong(node -> node.revision(name).orElse(0)).min().orElse(0);
        if (serving.size() <= etcd.quorum() || revision == 0) {
            return;
        }
        Map<String, String> hashes =
                queries.hashes(name, serving.stream().map(Node::id).toList(), revision);
        Optional<String> agreed =
                hashes.values().stream()
                        .filter(
                                hash ->
                                        Collections.frequency(hashes.values(), hash)
                                                >= etcd.quorum())
                        .findFirst();
        for (Node node : serving) {
            String own = hashes.get(node.id());
            if (agreed.isPresent() && own != null && !own.equals(agreed.get())) {
                String evidence =
                        "At revision %d, its hash is %s, and the majority's is %s."
                                .formatted(revision, own, agreed.get());
                found.add(new Dissenter(name, node.id(), node.memberId(name), evidence));
            }
        }
    }
}
