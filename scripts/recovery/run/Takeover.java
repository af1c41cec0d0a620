package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberUrls;

import tags.ProblemCode;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives empty volumes the token of a running member. Their etcd then takes over the id of the lost
 * member, votes, and receives the data.
 */
record Takeover(Watch seen, NodeActions nodes, NodeWaits waits, String etcd, MemberDisk running) {
    void start(List<MemberDisk> empty) throws Halt {
        if (empty.isEmpty()) {
            return;
        }
        String state = running.state().encode(checkedMembers());
        for (MemberDisk disk : empty) {
            if (disk.isStopped(etcd)) {
                nodes.startEtcd(etcd, List.of(disk.nodeId()));
            }
            nodes.writeFirstState(etcd, disk, state);
        }
    }

    /** An etcd that is started with another list than the cluster's exits at once. */
    private List<MemberUrls> checkedMembers() throws Halt {
        List<MemberUrls> members = seen.now().urls(etcd);
        Set<String> expected = new TreeSet<>(members.stream().map(MemberUrls::peer).toList());
        Set<String> known = settledPeers(members.get(0).peerPort(), expected);
        if (!known.equals(expected)) {
            String why =
                    "Member %s knows the peers %s, but the cluster should have %s."
                            .formatted(running.member(), known, expected);
            seen.record().of(etcd).begun().ifPresent(seen.record()::abandon);
            throw new Halt(ProblemCode.STEP_FAILED, why);
        }
        return members;
    }

    /**
     * An etcd that has just started answers while it still replays the changes of its list: {@code
     * StartEtcd} serves the peer port without waiting for that (embed/etcd.go, v3.5.35).
     */
    private Set<String> settledPeers(String peerPort, Set<String> expected) throws Halt {
        Set<String> before = Set.of();
        Set<String> known = waits.knownPeers(etcd, running, peerPort);
        while (!known.equals(expected) && !known.equals(before)) {
            before = known;
            seen.look();
            known = waits.knownPeers(etcd, running, peerPort);
        }
        return known;
    }
}
