package scripts.recovery.state;

import image.ClusterIdentity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The hashes of the serving members' data at one revision.
 *
 * @param hashes by the member's {@link #incarnation}
 * @param keys the first ones that differ; empty if none do, or if they could not be listed
 */
public record Comparison(
        String etcd, long revision, Map<String, String> hashes, List<String> keys) {
    /** Members that are created together get their data directories within this time. */
    private static final Duration TOGETHER = Duration.ofSeconds(30);

    private static final int MOST_KEYS = 3;

    /** Changes whenever the member restarts, or gets other data. */
    public static String incarnation(Node node, String etcd) {
        NodeMember member = node.member(etcd);
        String ids =
                member.status()
                        .ifRead()
                        .map(status -> status.clusterId() + " " + status.memberId())
                        .orElse("");
        return String.join(" ", node.id(), ids, member.process().map(EtcdProcess::id).orElse(""));
    }

    public boolean covers(List<Node> members) {
        return members.stream().allMatch(node -> hashOf(node).isPresent());
    }

    public Optional<String> hashOf(Node node) {
        return Optional.ofNullable(hashes.get(incarnation(node, etcd)));
    }

    /** The same nodes, with a mark on those that a majority outvotes. */
    public List<Node> marked(List<Node> nodes, int quorum) {
        Optional<String> agreed = majority(nodes, quorum);
        List<Node> marked = new ArrayList<>();
        for (Node node : nodes) {
            Optional<String> own = hashOf(node);
            if (agreed.isEmpty() || own.isEmpty() || own.equals(agreed)) {
                marked.add(node);
            } else {
                String evidence =
                        "At revision %d, its hash is %s, and the majority's is %s.%s"
                                .formatted(revision, own.get(), agreed.get(), differingKeys());
                marked.add(node.with(etcd, member -> member.differing(evidence)));
            }
        }
        return marked;
    }

    /** The difference, if there is one and no majority settles it. */
    Optional<String> dispute(Observation now) {
        if (Set.copyOf(hashes.values()).size() < 2
                || majority(now.nodes(), now.etcd(etcd).quorum()).isPresent()) {
            return Optional.empty();
        }
        List<String> parts = new ArrayList<>();
        for (MemberDisk disk : now.disks(etcd)) {
            disk.node()
                    .flatMap(this::hashOf)
                    .ifPresent(hash -> parts.add(disk.member() + " has " + hash));
        }
        return Optional.of(
                "The hashes at revision %d differ: %s.%s"
                        .formatted(revision, String.join(", ", parts), differingKeys()));
    }

    private String differingKeys() {
        String more = keys.size() > MOST_KEYS ? " and more" : "";
        return keys.isEmpty()
                ? ""
                : " The first keys that differ: "
                        + String.join(", ", keys.stream().limit(MOST_KEYS).toList())
                        + more;
    }

    /** The hash on which a quorum of independent copies agrees. */
    private Optional<String> majority(List<Node> nodes, int quorum) {
        List<Node> compared = nodes.stream().filter(node -> hashOf(node).isPresent()).toList();
        for (String hash : Set.copyOf(hashes.values())) {
            List<Node> others =
                    compared.stream().filter(node -> !hashOf(node).get().equals(hash)).toList();
            List<Node> independent = new ArrayList<>(compared);
            independent.removeIf(node -> others.contains(node) || mayBeCopy(node, others));
            if (independent.size() >= quorum) {
                return Optional.of(hash);
            }
        }
        return Optional.empty();
    }

    /**
     * A member that joins gets the leader's database, including any wrong value in it. A value that
     * a majority has served for long is the cluster's own.
     */
    private boolean mayBeCopy(Node node, List<Node> dissenters) {
        boolean hasAppliedAll =
                node.member(etcd)
                        .process()
                        .filter(each -> each.hasRaftSnapshot().shows(Boolean.FALSE::equals))
                        .isPresent();
        return !hasAppliedAll && hasJoinedLately(etcd, node, dissenters);
    }

    /** Whether it has got its data directory in the last days, and after one of the others. */
    static boolean hasJoinedLately(String etcd, Node holder, List<Node> others) {
        Instant joined = holder.member(etcd).joinedAt().orElse(Instant.MIN);
        return holder.machine()
                        .shows(
                                machine ->
                                        joined.isAfter(
                                                machine.time().minus(ClusterIdentity.KEPT_AFTER)))
                && others.stream()
                        .flatMap(node -> node.member(etcd).joinedAt().stream())
                        .anyMatch(at -> at.plus(TOGETHER).isBefore(joined));
    }
}
