package scripts.recovery.run;

import restore.Proposal;

import scripts.recovery.copies.RebuildVolumes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Creates the volumes that members lack, and has the nodes mount them.
 *
 * @param members by etcd cluster
 */
record VolumeSupply(Actions actions, Map<String, List<String>> members) {
    private Observation now() {
        return actions.seen().now();
    }

    void provide() throws Halt {
        actions.waits().compareUnlessKnown();
        create();
        Map<String, List<String>> mounting = new LinkedHashMap<>();
        for (String etcd : members.keySet()) {
            List<String> waiting = waitingNodes(etcd);
            if (!waiting.isEmpty()) {
                // A restart spares the minute that etcd-manager sleeps between its searches for a
                // volume.
                actions.nodes().beginStartingEtcd(etcd, waiting);
                mounting.put(etcd, waiting);
            }
        }
        for (String etcd : mounting.keySet()) {
            actions.waits().onNodes().awaitMounts(etcd, mounting.get(etcd));
        }
    }

    private void create() throws Halt {
        for (String etcd : members.keySet()) {
            needed(etcd)
                    .rebuild()
                    .filter(each -> each.origin() == Rebuild.Origin.LONE_SNAPSHOT)
                    .ifPresent(actions.record().of(etcd)::begin);
            if (needed(etcd).mustDetach()) {
                // This detaches the other volumes too, so they must be mounted again.
                members.get(etcd)
                        .addAll(
                                MemberDisk.names(
                                        now().disks(
                                                        etcd,
                                                        disk ->
                                                                disk.node().isPresent()
                                                                        && !members.get(etcd)
                                                                                .contains(
                                                                                        disk
                                                                                                .member()))));
                actions.programs().stopAndDetach(etcd, now().nodeIds());
                actions.seen().recheck();
            }
        }
        // Empty volumes take their settings from a restored one, so those come first. Each may
        // retire a blank volume, which another restore of the same etcd cluster would take for an
        // interruption.
        for (String etcd : members.keySet()) {
            for (String member : members.get(etcd)) {
                create(
                        Proposal.Kind.RESTORE,
                        needed(etcd)
                                .proposals(
                                        now().disks(etcd, disk -> disk.member().equals(member))));
            }
        }
        create(
                Proposal.Kind.CREATE_EMPTY,
                members.keySet().stream()
                        .flatMap(etcd -> needed(etcd).proposals(disks(etcd)).stream())
                        .toList());
    }

    private void create(Proposal.Kind kind, List<Proposal> proposals) throws Halt {
        List<Proposal> due =
                proposals.stream().filter(proposal -> proposal.kind() == kind).toList();
        if (!due.isEmpty()) {
            actions.volumes().create(due);
            actions.seen().recheck();
            members.keySet().forEach(etcd -> actions.record().of(etcd).noteLoneSnapshot(now()));
        }
    }

    private RebuildVolumes needed(String etcd) {
        return new RebuildVolumes(etcd, actions.seen().plan().strategy().rebuild(etcd), now());
    }

    private List<MemberDisk> disks(String etcd) {
        return now().disks(etcd, disk -> members.get(etcd).contains(disk.member()));
    }

    private List<String> waitingNodes(String etcd) {
        List<Node> waiting = new ArrayList<>(now().nodes());
        now().disks(etcd).forEach(disk -> disk.node().ifPresent(waiting::remove));
        List<String> zones =
                disks(etcd).stream()
                        .filter(disk -> disk.is(Kind.UNMOUNTED))
                        .map(disk -> disk.volume().orElseThrow().zone())
                        .toList();
        return waiting.stream()
                .filter(node -> zones.contains(node.instance().zone()))
                .map(Node::id)
                .toList();
    }
}
