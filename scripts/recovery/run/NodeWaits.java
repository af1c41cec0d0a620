package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Cause;
import scripts.recovery.state.Causes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberHealth.Finding;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Waits for mounts, API servers and a survivor's member list, but not in vain. Like {@link
 * MemberWaits}, it looks at the nodes between the parts of a wait.
 */
record NodeWaits(Watch seen, NodeActions nodes, Progress progress) {
    private interface Part {
        boolean hasSucceeded(List<String> ids, Duration waited) throws Halt;
    }

    /** Why a running node will not get there. */
    private interface Obstacle {
        Optional<String> on(Node node, Observation now);
    }

    void awaitMounts(String etcd, List<String> ids) throws Halt {
        await(
                ids,
                ids.size(),
                (awaited, waited) -> nodes.awaitMounts(etcd, awaited, waited),
                (node, now) ->
                        finding(etcd, node, now)
                                .filter(found ->
                                        found.cause() == Cause.VOLUME_UNUSABLE
                                                || found.cause() == Cause.MOUNT_FAILED
                                                || found.cause() == Cause.NODE_DENIED)
                                .map(NodeWaits::sentence));
    }

    /** One is enough if the others have lost a member of etcd meanwhile. */
    void awaitApiServers(List<String> ids) throws Halt {
        await(
                ids,
                1,
                nodes::awaitApiServers,
                (node, now) ->
                        now.etcdNames().stream()
                                .filter(etcd ->
                                        !node.member(etcd).serves() && now.nodes().contains(node))
                                .findFirst()
                                .map(etcd -> "Its member of " + etcd + " does not serve"));
    }

    /** The peer URLs of all members, as this member's etcd knows them. */
    Set<String> knownPeers(String etcd, MemberDisk member, String peerPort) throws Halt {
        Set<String> peers = new TreeSet<>();
        await(
                List.of(member.nodeId()),
                1,
                (awaited, waited) -> {
                    Optional<Set<String>> known = nodes.knownPeers(etcd, member, peerPort, waited);
                    known.ifPresent(peers::addAll);
                    return known.isPresent();
                },
                (node, now) ->
                        finding(etcd, node, now)
                                .filter(found ->
                                        found.cause().keepsMemberOut()
                                                || node.member(etcd).hasExited())
                                .map(NodeWaits::sentence));
        return peers;
    }

    private static Optional<Finding> finding(String etcd, Node node, Observation now) {
        return Causes.in(now).of(etcd).stream()
                .filter(found -> found.node().equals(node.id()))
                .findFirst();
    }

    private static String sentence(Finding found) {
        return found.cause().sentence() + ": " + found.evidence();
    }

    /**
     * Gives up on a node that shows an obstacle twice in a row.
     *
     * @param least throws if fewer nodes are left
     */
    private void await(List<String> ids, int least, Part part, Obstacle obstacle) throws Halt {
        Instant begun = progress.clock().instant();
        Duration waited = Duration.ZERO;
        List<String> awaited = new ArrayList<>(ids);
        Set<String> suspected = new HashSet<>();
        while (!part.hasSucceeded(List.copyOf(awaited), waited)) {
            progress.haltIfInterrupted();
            Observation now = seen.look();
            for (String id : List.copyOf(awaited)) {
                Optional<String> why =
                        now.allNodes().stream()
                                .filter(node -> node.id().equals(id))
                                .findFirst()
                                .map(node -> obstacle.on(node, now))
                                .orElse(Optional.of("The node is no longer running"));
                if (why.isEmpty()) {
                    suspected.remove(id);
                } else if (!suspected.add(id)) {
                    awaited.remove(id);
                    if (awaited.size() < least) {
                        throw new Halt(ProblemCode.STEP_FAILED, id + ": " + why.get() + ".");
                    }
                    progress.detail("Not waiting for " + id + ": " + why.get() + ".");
                }
            }
            waited = MemberWaits.afterPart(waited, begun, progress.clock());
        }
    }
}
