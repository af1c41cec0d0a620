package steps;

import account.Instance;
import account.Volume;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;

import steps.NodeStep.Operation;

import tags.Reason;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Plans the steps that act on nodes. Each rule returns whether it added a step. */
record NodeSteps(PlanBuilder plan) {

    /** A node runs only one member of an etcd cluster, so a second volume blocks another node. */
    boolean detachUnused() {
        for (EtcdCluster etcd : plan.selected()) {
            for (Instance node : plan.nodes().running()) {
                List<Volume> attached = new ArrayList<>(etcd.volumes());
                attached.removeIf(volume -> !volume.attachedTo().equals(Optional.of(node.id())));
                if (attached.size() > 1) {
                    addDetach(etcd, node, attached.subList(1, attached.size()));
                    return true;
                }
            }
        }
        return false;
    }

    private void addDetach(EtcdCluster etcd, Instance node, List<Volume> unused) {
        List<Volume> volumes = new ArrayList<>(plan.facts().volumes());
        volumes.replaceAll(volume -> unused.contains(volume) ? volume.free() : volume);
        String does = "detach the node's unused volumes";
        plan.add(
                plan.onNodes(
                        Operation.DETACH_UNUSED, List.of(node.id()), Set.of(etcd.etcd()), does, 30),
                plan.facts().withVolumes(volumes));
    }

    /** etcd-manager keeps a failed volume, and attaches no other. A quorum runs without it. */
    boolean detachFailed() {
        for (EtcdCluster etcd : plan.selected()) {
            List<String> nodes =
                    plan.state().running(etcd).stream()
                            .filter(member -> member.has(Reason.Code.VOLUME_UNUSABLE))
                            .flatMap(member -> member.volume().stream())
                            .filter(volume -> !volume.isDetaching())
                            .flatMap(volume -> volume.attachedTo().stream())
                            .toList();
            if (!nodes.isEmpty() && plan.quorum(etcd).isUp()) {
                plan.stop(Set.of(etcd.etcd()), nodes, "stop etcd and detach the failed volume");
                return true;
            }
        }
        return false;
    }

    /** etcd-manager adds an empty member only while no other empty member is waiting. */
    boolean joinInTurn() {
        for (EtcdCluster etcd : plan.selected()) {
            List<String> nodes = new ArrayList<>();
            Map<String, Content> resynced = new HashMap<>();
            for (Member member : plan.quorum(etcd).blockedFromJoining()) {
                Volume volume = member.volume().orElseThrow();
                nodes.add(volume.attachedTo().orElseThrow());
                resynced.put(volume.id(), new Content(Content.Kind.SOUND, ""));
            }
            if (!nodes.isEmpty()) {
                String does = "let the members with empty volumes join one at a time";
                Set<String> etcds = Set.of(etcd.etcd());
                Step step =
                        plan.onNodes(
                                Operation.JOIN_IN_TURN, nodes, etcds, does, 180 * nodes.size());
                plan.add(step, plan.withContents(resynced));
                return true;
            }
        }
        return false;
    }

    boolean start() {
        SafeStarts starts = new SafeStarts(plan);
        return addIfSafe(starts.onRunningNodes()) || addIfSafe(starts.onMissingNodes());
    }

    private boolean addIfSafe(Optional<SafeStarts.Start> start) {
        Optional<SafeStarts.Start> safe = start.filter(found -> !losesWrites(found));
        safe.ifPresent(found -> plan.add(found.step(), found.after()));
        return safe.isPresent();
    }

    /** start_quorum waits for a leader, and the other members start only in a later step. */
    private boolean losesWrites(SafeStarts.Start start) {
        boolean startsOnlyQuorum =
                start.step() instanceof NodeStep step && step.operation() == Operation.START_QUORUM;
        return startsOnlyQuorum
                ? plan.losesWrites(start.after(), List.of())
                : plan.losesWrites(start.after());
    }

    /**
     * Whether members wait for nodes that would also start an etcd cluster that is not selected.
     */
    boolean waitsForUnselectedEtcd() {
        return plan.selected().size() < plan.all().size() && new SafeStarts(plan).isAnyWaiting();
    }
}
