package scripts.recovery.state;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
    Optional<String> dispute(List<Node> nodes, List<MemberDisk> disks, int quorum) {
        if (Set.copyOf(hashes.values()).size() < 2 || majority(nodes, quorum).isPresent()) {
            return Optional.empty();
        }
        List<String> parts = new ArrayList<>();
        for (MemberDisk disk : disks) {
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

    /** A member that joins gets the leader's database, including any wrong value in it. */
    private boolean mayBeCopy(Node node, List<Node> dissenters) {
        boolean hasAppliedAll =
                node.member(etcd)
                        .process()
                        .filter(each -> each.hasRaftSnapshot().shows(Boolean.FALSE::equals))
                        .isPresent();
        List<Node> all = new ArrayList<>(dissenters);
        all.add(node);
        return !hasAppliedAll
                && !dissenters.isEmpty()
                && (lacksJoinTime(etcd, all) || lateJoin(etcd, node, dissenters).isPresent());
    }

    static boolean lacksJoinTime(String etcd, List<Node> nodes) {
        return nodes.stream().anyMatch(node -> node.member(etcd).joinedAt().isEmpty());
    }

    /** When it got its data directory, if that was after one of the others. */
    static Optional<Instant> lateJoin(String etcd, Node holder, List<Node> others) {
        Optional<Instant> first =
                others.stream()
                        .flatMap(node -> node.member(etcd).joinedAt().stream())
                        .min(Comparator.naturalOrder());
        return holder.member(etcd)
                .joinedAt()
                .filter(joined -> first.filter(joined.minus(TOGETHER)::isAfter).isPresent());
    }
}
