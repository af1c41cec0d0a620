package scripts.recovery.state;

import cluster.EtcdCluster;

import image.DatabaseFile.Alarm;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Answers whether a quorum commits writes. It goes by a request through Raft on each node, and by
 * etcd's own member list and alarms. The members in kops' tags count only if etcd lists none.
 */
public record Commits(EtcdCluster etcd, Observation now) {
    private String name() {
        return etcd.etcd();
    }

    private List<Node> committing() {
        return now.servingNodes(name());
    }

    public boolean hasQuorum() {
        return !committing().isEmpty();
    }

    public boolean hasAlarm() {
        return hasAlarm(Alarm.NOSPACE) || hasAlarm(Alarm.CORRUPT);
    }

    /** Whether a compaction can end the alarm. */
    public boolean isOverQuota() {
        return hasAlarm(Alarm.NOSPACE) && !hasAlarm(Alarm.CORRUPT);
    }

    public boolean isCorrupt() {
        return hasAlarm(Alarm.CORRUPT);
    }

    private boolean hasAlarm(Alarm alarm) {
        return now.nodes().stream()
                .anyMatch(node ->
                        node.member(name())
                                .status()
                                .shows(status -> status.alarms().contains(alarm)));
    }

    public boolean acceptsWrites() {
        return hasQuorum() && !hasAlarm();
    }

    /** Whether every member that has its volume commits. */
    public boolean hasAllRunningMembers() {
        return hasQuorum() && now.serving(etcd).containsAll(now.holders(etcd));
    }

    /** How many members the quorum that commits needs. Without one, how many a new one needs. */
    public int votesNeeded() {
        return listsOf(committing()).stream()
                .map(Commits::majorityOf)
                .min(Integer::compare)
                .orElse(etcd.quorum());
    }

    /** Includes the nodes that are to be stopped. */
    public Set<String> committingNodes() {
        return now.asked().stream()
                .filter(node -> node.member(name()).serves())
                .map(Node::id)
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Whether a quorum commits, and would not without the members on these nodes. */
    public boolean needs(Collection<String> nodes) {
        return needs(nodes, committingNodes());
    }

    /** The same once other nodes are up. A node that cannot be asked may be part of the quorum. */
    public boolean needs(Collection<String> nodes, Set<String> up) {
        long left = up.stream().filter(node -> !nodes.contains(node)).count();
        boolean isOneUnknown =
                now.asked().stream()
                        .anyMatch(node -> nodes.contains(node.id()) && node.failure().isPresent());
        return !up.isEmpty() && (left < up.size() || isOneUnknown) && left < votesNeeded();
    }

    /** Whether a quorum is known to commit, and does not rest on members that were not asked. */
    public boolean isQuorumSeen() {
        return committing().size() >= votesNeeded();
    }

    /** Whether these members are a quorum, by the list of each of them that runs. */
    public boolean canElect(List<MemberDisk> voters) {
        List<List<Peer>> lists =
                listsOf(voters.stream().flatMap(disk -> disk.node().stream()).toList());
        if (lists.isEmpty()) {
            return voters.size() >= etcd.quorum();
        }
        List<String> names = MemberDisk.names(voters);
        return lists.stream().allMatch(list -> votesOf(names, list) >= majorityOf(list));
    }

    private long votesOf(List<String> members, List<Peer> list) {
        return list.stream().filter(peer -> !peer.isLearner() && isAmong(peer, members)).count();
    }

    private static int majorityOf(List<Peer> list) {
        return (int) list.stream().filter(peer -> !peer.isLearner()).count() / 2 + 1;
    }

    /** The members that etcd counts, and that kops does not know. */
    public List<Peer> strangers() {
        return lists().stream()
                .flatMap(List::stream)
                .filter(peer -> !isAmong(peer, kopsMembers()))
                .distinct()
                .toList();
    }

    /** Whether the quorum has added this member, and has not heard from it yet. */
    public boolean awaits(String member) {
        return listsOf(committing()).stream()
                .flatMap(List::stream)
                .anyMatch(peer -> peer.name().isEmpty() && isAmong(peer, List.of(member)));
    }

    /** Otherwise a rejoin or a restored volume would not give the members a quorum. */
    public boolean listsKopsMembers() {
        return strangers().isEmpty()
                && lists().stream().allMatch(list -> list.size() == etcd.members().size());
    }

    /** How it shows that members commit in two separate etcd clusters. */
    Optional<String> split() {
        for (Node node : committing()) {
            List<String> ids =
                    node.member(name()).peers().stream()
                            .flatMap(List::stream)
                            .map(Peer::id)
                            .toList();
            for (Node other : committing()) {
                Optional<String> leader =
                        other.member(name()).status().ifRead().flatMap(EtcdStatus::leaderId);
                if (!ids.isEmpty() && leader.isPresent() && !ids.contains(leader.get())) {
                    return Optional.of(
                            "The member on %s follows a leader that the member on %s does not list."
                                    .formatted(other.id(), node.id()));
                }
            }
        }
        return Optional.empty();
    }

    /** A member that is cut off from the quorum can have an outdated list. */
    private List<List<Peer>> lists() {
        if (hasQuorum()) {
            return listsOf(committing());
        }
        return listsOf(now.nodes());
    }

    private List<List<Peer>> listsOf(List<Node> nodes) {
        return nodes.stream()
                .map(node -> node.member(name()))
                .filter(member -> member.flags().isPresent())
                .flatMap(member -> member.peers().stream())
                .toList();
    }

    private List<String> kopsMembers() {
        return etcd.members().stream().map(EtcdCluster.Member::name).toList();
    }

    private boolean isAmong(Peer peer, List<String> members) {
        return now.nodes().stream()
                .flatMap(node -> node.member(name()).flags().stream())
                .map(flags -> flags.clusterName() + "-")
                .anyMatch(prefix -> members.stream().map(prefix::concat).anyMatch(peer::isNamed));
    }
}
