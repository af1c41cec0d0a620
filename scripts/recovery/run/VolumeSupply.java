package scripts.recovery.run;

import cluster.EtcdCluster;
import cluster.Instance;
import cluster.ProblemCode;
import cluster.Volume;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.RebuildVolumes;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.List;

/** Gives every member of a rebuild a volume, and has the nodes mount them. */
record VolumeSupply(Watch seen, VolumeActions volumes, NodeActions nodes, Programs programs) {

    /** A rejoin does not wait for missing nodes if the running ones are enough for a quorum. */
    void provide(Rebuild rebuild) throws Halt {
        if (RebuildVolumes.mustDetach(rebuild, seen.now())) {
            programs.stopAndDetach(rebuild.etcd());
            seen.recheck();
        }
        for (int left = RebuildVolumes.proposals(rebuild, seen.now()).size(); left > 0; left--) {
            volumes.create(RebuildVolumes.proposals(rebuild, seen.now()).get(0));
            seen.recheck();
        }
        mountOnRunningNodes(rebuild);
        if (!rebuild.rejoins() || !isEnoughToRejoin(rebuild)) {
            mountAll(rebuild);
        }
    }

    private boolean isEnoughToRejoin(Rebuild rebuild) {
        List<String> mounted =
                seen.disks(rebuild).stream()
                        .filter(disk -> disk.node().isPresent())
                        .map(MemberDisk::member)
                        .toList();
        return mounted.containsAll(rebuild.survivors())
                && mounted.size() >= seen.etcd(rebuild).quorum();
    }

    /** Launches the nodes that are missing. */
    void mountAll(Rebuild rebuild) throws Halt {
        List<String> zones = unmounted(rebuild).stream().map(Volume::zone).distinct().toList();
        if (zones.isEmpty()) {
            return;
        }
        nodes.launch(zones);
        seen.recheck();
        mountOnRunningNodes(rebuild);
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (disk.node().isEmpty()) {
                String member = rebuild.etcd() + "/" + disk.member();
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        "No node has mounted a volume for " + member + ".");
            }
        }
    }

    /** A restart spares the minute that etcd-manager sleeps between its searches for a volume. */
    private void mountOnRunningNodes(Rebuild rebuild) throws Halt {
        EtcdCluster etcd = seen.etcd(rebuild);
        List<Instance> waiting = new ArrayList<>(seen.now().facts().runningNodes(etcd.cluster()));
        for (MemberDisk disk : seen.disks(rebuild)) {
            waiting.removeIf(node -> disk.node().isPresent() && disk.nodeId().equals(node.id()));
        }
        List<String> zones = unmounted(rebuild).stream().map(Volume::zone).toList();
        waiting.removeIf(node -> !zones.contains(node.zone()));
        if (waiting.isEmpty()) {
            return;
        }
        List<String> ids = waiting.stream().map(Instance::id).toList();
        nodes.startEtcd(rebuild.etcd(), ids);
        nodes.awaitMounts(rebuild.etcd(), ids);
        seen.recheck();
    }

    private List<Volume> unmounted(Rebuild rebuild) {
        return seen.disks(rebuild).stream()
                .filter(disk -> disk.is(Kind.UNMOUNTED))
                .map(disk -> disk.volume().orElseThrow())
                .toList();
    }
}
