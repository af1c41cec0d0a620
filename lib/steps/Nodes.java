package steps;

import account.Instance;
import account.Volume;

import cluster.Facts;

import tags.Generation;
import tags.LiveTags;
import tags.Reader;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Predicts how control-plane nodes attach and detach etcd volumes. A node without a volume of an
 * etcd cluster attaches the first available one in its zone, and only that one (etcd-manager,
 * pkg/volumes/mounter.go).
 */
record Nodes(Facts facts, String cluster, Generation generation) {
    /** Where a node attaches its first etcd volume (etcd-manager, pkg/volumes/aws/volumes.go). */
    private static final String DEVICE = "/dev/xvdu";

    private static final String NEW_NODE_PREFIX = "new node ";

    List<Instance> running() {
        return facts.runningNodes(cluster);
    }

    /** The running nodes that have no volume of the etcd cluster attached. */
    List<Instance> waiting(String etcd) {
        List<Instance> nodes = new ArrayList<>(running());
        nodes.removeIf(node -> hasVolumeOf(node, etcd, facts.volumes()));
        return nodes;
    }

    List<Instance> withoutVolume(String etcd, String zone) {
        return waiting(etcd).stream().filter(node -> node.zone().equals(zone)).toList();
    }

    /** A node that has not been launched yet has no id, so a step names its zone instead. */
    List<String> asTargets(Collection<String> ids) {
        SortedSet<String> targets = new TreeSet<>();
        for (String id : ids) {
            targets.add(id.startsWith(NEW_NODE_PREFIX) ? facts.instances().get(id).zone() : id);
        }
        return List.copyOf(targets);
    }

    private static boolean hasVolumeOf(Instance node, String etcd, List<Volume> volumes) {
        for (Volume volume : volumes) {
            boolean isOfEtcd = volume.isTaggedFor(etcd);
            if (isOfEtcd && volume.attachedTo().equals(Optional.of(node.id()))) {
                return true;
            }
        }
        return false;
    }

    /** The facts after {@code stop_etcd} has detached the volumes of these etcd clusters. */
    Facts afterStop(Collection<String> etcds, Collection<String> nodes) {
        List<Volume> volumes = new ArrayList<>();
        for (Volume volume : facts.volumes()) {
            boolean isAttached = volume.attachedTo().filter(nodes::contains).isPresent();
            boolean isOfEtcd = etcds.stream().anyMatch(etcd -> volume.isTaggedFor(etcd));
            volumes.add(isAttached && isOfEtcd ? volume.free() : volume);
        }
        return facts.withVolumes(volumes);
    }

    /** The facts after etcd has started on these nodes, and each has attached a volume. */
    Facts afterStart(Collection<String> etcds, Collection<Instance> nodes, Instant now) {
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        volumes.sort(Comparator.comparing(Volume::id));
        for (String etcd : etcds) {
            for (Instance node : nodes) {
                if (!hasVolumeOf(node, etcd, volumes)) {
                    attachFirstMatch(node, etcd, volumes, now);
                }
            }
        }
        return facts.withVolumes(volumes);
    }

    private void attachFirstMatch(Instance node, String etcd, List<Volume> volumes, Instant now) {
        for (int n = 0; n < volumes.size(); n++) {
            Volume volume = volumes.get(n);
            boolean isUnattached = volume.exists() && volume.isFree();
            boolean mayAttach = isUnattached && Reader.NODE_IAM.finds(volume, cluster, etcd);
            if (mayAttach && volume.zone().equals(node.zone()) && discovers(volume, etcd)) {
                volumes.set(n, volume.heldBy(node.id(), DEVICE, now));
                return;
            }
        }
    }

    /** Whether a node would recognise the volume as one of this etcd cluster. */
    boolean discovers(Volume volume, String etcd) {
        return !volume.isInError() && Reader.ofNodes(generation).finds(volume, cluster, etcd);
    }

    /**
     * The facts after the nodes of these zones are back. Stopped nodes are restarted, and the Auto
     * Scaling groups launch the rest. A booting node attaches volumes of every etcd cluster.
     *
     * @param missing the number of missing nodes, by zone
     */
    Facts afterLaunch(Map<String, Integer> missing, Collection<String> etcds, Instant now) {
        Map<String, Instance> instances = new HashMap<>(facts.instances());
        Map<String, Integer> toLaunch = new HashMap<>(missing);
        for (Instance node : facts.nodes(cluster)) {
            if (missing.containsKey(node.zone()) && !node.isRunning()) {
                instances.put(node.id(), node.started());
                toLaunch.merge(node.zone(), -1, Integer::sum);
            }
        }
        for (String zone : toLaunch.keySet()) {
            for (int n = 0; n < toLaunch.get(zone); n++) {
                String id = NEW_NODE_PREFIX + (n + 1) + " of " + zone;
                instances.put(id, new Instance(id, "running", zone, "/dev/xvda", "", tags(), now));
            }
        }
        Facts launched = facts.withInstances(instances);
        Nodes nodes = new Nodes(launched, cluster, generation);
        return nodes.afterStart(etcds, nodes.running(), now);
    }

    private Map<String, String> tags() {
        return Map.of(
                LiveTags.KUBERNETES_CLUSTER,
                cluster,
                LiveTags.clusterKey(cluster),
                "owned",
                LiveTags.ROLE_MASTER,
                "1",
                LiveTags.ROLE_CONTROL_PLANE,
                "1");
    }
}
