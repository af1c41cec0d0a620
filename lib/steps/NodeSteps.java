package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Instance;
import cluster.Volume;

import steps.NodeStep.Operation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The steps that tell nodes what to do. Each method says whether it has taken one. */
record NodeSteps(PlanBuilder way) {

    /** A node runs one member of an etcd cluster, and the others wait for a node of their own. */
    boolean detachUnused() {
        for (EtcdCluster etcd : way.judged()) {
            for (Instance node : way.nodes().running()) {
                List<Volume> held = new ArrayList<>(etcd.volumes());
                held.removeIf(volume -> !volume.attachedTo().equals(Optional.of(node.id())));
                if (held.size() > 1) {
                    free(etcd, node, held.subList(1, held.size()));
                    return true;
                }
            }
        }
        return false;
    }

    private void free(EtcdCluster etcd, Instance node, List<Volume> unused) {
        List<Volume> volumes = new ArrayList<>(way.facts().volumes());
        volumes.replaceAll(volume -> unused.contains(volume) ? volume.free() : volume);
        String does = "detach the node's unused volumes";
        way.take(
                way.onNodes(
                        Operation.DETACH_UNUSED, List.of(node.id()), Set.of(etcd.etcd()), does, 30),
                way.facts().withVolumes(volumes));
    }

    /** etcd-manager lets an empty member in only while no other one waits. */
    boolean joinInTurn() {
        for (EtcdCluster etcd : way.judged()) {
            List<String> nodes = new ArrayList<>();
            Map<String, Content> filled = new HashMap<>();
            for (Member member : way.serving(etcd).keptOut()) {
                Volume volume = member.volume().orElseThrow();
                nodes.add(volume.attachedTo().orElseThrow());
                filled.put(volume.id(), new Content(Content.Kind.SOUND, ""));
            }
            if (!nodes.isEmpty()) {
                String does = "let the members with empty volumes join one at a time";
                Set<String> etcds = Set.of(etcd.etcd());
                Step step =
                        way.onNodes(Operation.JOIN_IN_TURN, nodes, etcds, does, 180 * nodes.size());
                way.take(step, way.knowing(filled));
                return true;
            }
        }
        return false;
    }

    boolean start() {
        SafeStarts starts = new SafeStarts(way);
        return take(starts.onRunningNodes()) || take(starts.ofMissingNodes());
    }

    private boolean take(Optional<SafeStarts.Start> start) {
        Optional<SafeStarts.Start> safe = start.filter(found -> !way.forgets(found.after()));
        safe.ifPresent(found -> way.take(found.step(), found.after()));
        return safe.isPresent();
    }

    /** Whether members wait for nodes that would start an etcd cluster which was not named. */
    boolean waitsForOthers() {
        return way.judged().size() < way.all().size() && new SafeStarts(way).isAnyWaiting();
    }
}
