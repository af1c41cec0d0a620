package scripts.recovery.run;

import restore.Proposal;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.RebuildVolumes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Creates the volumes that are due, and has the nodes mount them. */
record VolumeSupply(Watch seen, VolumeActions volumes, NodeActions nodes, Programs programs) {
    void provide(List<String> etcds) throws Halt {
        create(etcds);
        Map<String, List<String>> mounting = new LinkedHashMap<>();
        for (String etcd : etcds) {
            List<String> waiting = waitingNodes(etcd);
            if (!waiting.isEmpty()) {
                // A restart spares the minute that etcd-manager sleeps between its searches for a
                // volume.
                nodes.beginStartingEtcd(etcd, waiting);
                mounting.put(etcd, waiting);
            }
        }
        for (String etcd : mounting.keySet()) {
            programs.waits().onNodes().awaitMounts(etcd, mounting.get(etcd));
        }
    }

    private void create(List<String> etcds) throws Halt {
        for (String etcd : etcds) {

            if (needed(etcd).mustDetach()) {
                programs.stopAndDetach(etcd);
                seen.recheck();
            }
        }
        // Empty volumes take their settings from a restored one, so that comes first.
        for (Proposal.Kind kind : List.of(Proposal.Kind.RESTORE, Proposal.Kind.CREATE_EMPTY)) {
            List<Proposal> due =
                    etcds.stream()
                            .flatMap(etcd -> needed(etcd).due().stream())
                            .filter(proposal -> proposal.kind() == kind)
                            .toList();
            if (!due.isEmpty()) {
                volumes.create(due);
                seen.recheck();
                etcds.forEach(etcd -> seen.record().of(etcd).noteLoneSnapshot(seen.now()));
            }
        }
    }

    private RebuildVolumes needed(String etcd) {
        return new RebuildVolumes(etcd, seen.record().of(etcd).begun(), seen.now());
    }

    private List<String> waitingNodes(String etcd) {
        List<Node> waiting = new ArrayList<>(seen.now().nodes());
        List<String> zones = new ArrayList<>();
        for (MemberDisk disk : seen.now().disks(etcd)) {
            disk.node().ifPresent(waiting::remove);
            if (disk.is(Kind.UNMOUNTED)) {
                zones.add(disk.volume().orElseThrow().zone());
            }
        }
        return waiting.stream()
                .filter(node -> zones.contains(node.instance().zone()))
                .map(Node::id)
                .toList();
    }
}
