package steps;

import cluster.Facts;
import cluster.Generation;
import cluster.Instance;
import cluster.LiveTags;
import cluster.Reader;
import cluster.Volume;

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
 * What the control-plane nodes of a kops cluster do with etcd volumes when they are told to. A node
 * that has no volume of an etcd cluster takes the first free one that it finds in its zone, and no
 * second (etcd-manager, pkg/volumes/mounter.go).
 */
record Nodes(Facts facts, String cluster, Generation generation) {
    /** Where a node attaches its first etcd volume (etcd-manager, pkg/volumes/aws/volumes.go). */
    private static final String DEVICE = "/dev/xvdu";

    private static final String NEW = "new node ";

    List<Instance> running() {
        return facts.runningNodes(cluster);
    }

    /** The running nodes that hold no volume of the etcd cluster. */
    List<Instance> waiting(String etcd) {
        List<Instance> nodes = new ArrayList<>(running());
        nodes.removeIf(node -> holds(node, etcd, facts.volumes()));
        return nodes;
    }

    List<Instance> withoutVolume(String etcd, String zone) {
        return waiting(etcd).stream().filter(node -> node.zone().equals(zone)).toList();
    }

    /**
     * As somebody can type them: a node that is not launched yet has no id, and is named by its
     * zone.
     */
    List<String> typed(Collection<String> ids) {
        SortedSet<String> typed = new TreeSet<>();
        for (String id : ids) {
            typed.add(id.startsWith(NEW) ? facts.instances().get(id).zone() : id);
        }
        return List.copyOf(typed);
    }

    private static boolean holds(Instance node, String etcd, List<Volume> volumes) {
        for (Volume volume : volumes) {
            boolean isOfEtcd = volume.isTaggedFor(etcd);
            if (isOfEtcd && volume.attachedTo().equals(Optional.of(node.id()))) {
                return true;
            }
        }
        return false;
    }

    /** After {@code stop_etcd}: the volumes of these etcd clusters are free. */
    Facts stopped(Collection<String> etcds, Collection<String> nodes) {
        List<Volume> volumes = new ArrayList<>();
        for (Volume volume : facts.volumes()) {
            boolean isHeld = volume.attachedTo().filter(nodes::contains).isPresent();
            boolean isOfEtcd = etcds.stream().anyMatch(etcd -> volume.isTaggedFor(etcd));
            volumes.add(isHeld && isOfEtcd ? volume.free() : volume);
        }
        return facts.withVolumes(volumes);
    }

    /** After etcd was started on these nodes: each has taken what it finds. */
    Facts started(Collection<String> etcds, Collection<Instance> nodes, Instant now) {
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        volumes.sort(Comparator.comparing(Volume::id));
        for (String etcd : etcds) {
            for (Instance node : nodes) {
                if (!holds(node, etcd, volumes)) {
                    take(node, etcd, volumes, now);
                }
            }
        }
        return facts.withVolumes(volumes);
    }

    private void take(Instance node, String etcd, List<Volume> volumes, Instant now) {
        for (int n = 0; n < volumes.size(); n++) {
            Volume volume = volumes.get(n);
            boolean isFree = volume.exists() && volume.isFree();
            if (isFree && volume.zone().equals(node.zone()) && finds(volume, etcd)) {
                volumes.set(n, volume.heldBy(node.id(), DEVICE, now));
                return;
            }
        }
    }

    /** Whether a node takes the volume for one of the etcd cluster. */
    boolean finds(Volume volume, String etcd) {
        return !volume.isInError()
                && Reader.finders(generation).get(0).finds(volume, cluster, etcd);
    }

    /**
     * After the nodes of these zones came back: those that were stopped run again, and where more
     * members wait than nodes are there, the Auto Scaling groups have launched new ones. A node
     * that starts takes volumes of every etcd cluster.
     *
     * @param missing by zone, how many nodes it lacks
     */
    Facts launched(Map<String, Integer> missing, Collection<String> etcds, Instant now) {
        Map<String, Instance> instances = new HashMap<>(facts.instances());
        Map<String, Integer> left = new HashMap<>(missing);
        for (Instance node : facts.nodes(cluster)) {
            if (missing.containsKey(node.zone()) && !node.isRunning()) {
                instances.put(node.id(), node.started());
                left.merge(node.zone(), -1, Integer::sum);
            }
        }
        for (String zone : left.keySet()) {
            for (int n = 0; n < left.get(zone); n++) {
                String id = NEW + (n + 1) + " of " + zone;
                instances.put(id, new Instance(id, "running", zone, "/dev/xvda", "", tags(), now));
            }
        }
        Facts launched = facts.withInstances(instances);
        Nodes nodes = new Nodes(launched, cluster, generation);
        return nodes.started(etcds, nodes.running(), now);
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
