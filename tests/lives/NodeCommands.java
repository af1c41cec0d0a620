package lives;

import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Filter;
import software.amazon.awssdk.services.ec2.model.Instance;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;
import software.amazon.awssdk.services.ec2.model.Volume;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * What the commands of {@code runbooks/commands.sh} lead to in an account, where no node can be
 * reached by ssh. A node takes the first free volume that it finds in its zone.
 */
final class NodeCommands {
    private static final List<String> DEVICES =
            List.of("/dev/xvdu", "/dev/xvdv", "/dev/xvdx", "/dev/xvdy");
    private static final List<String> ETCDS = List.of("main", "events");

    private final Ec2Client ec2;
    private final String cluster;

    NodeCommands(Ec2Client ec2, String cluster) {
        this.ec2 = ec2;
        this.cluster = cluster;
    }

    void run(String command, List<String> etcds, List<String> words) {
        switch (command) {
            case "stop_etcd" -> etcds.forEach(etcd -> stop(etcd, words));
            case "start_quorum", "start_all" -> etcds.forEach(etcd -> start(etcd, words));
            case "start_nodes" -> words.forEach(this::startNodes);
            case "restart_etcd" -> etcds.forEach(etcd -> start(etcd, words));
            case "detach_unused" -> etcds.forEach(etcd -> freeUnused(etcd, words));
            default -> throw new AssertionError("no such command: " + command);
        }
    }

    List<String> running() {
        return instances(
                        filter("tag-key", "k8s.io/role/master"),
                        filter("tag:KubernetesCluster", cluster),
                        filter("instance-state-name", "running"))
                .stream()
                .map(Instance::instanceId)
                .toList();
    }

    private void stop(String etcd, List<String> nodes) {
        for (Volume volume : held(etcd)) {
            if (nodes.contains(volume.attachments().get(0).instanceId())) {
                ec2.detachVolume(r -> r.volumeId(volume.volumeId()));
            }
        }
    }

    private void freeUnused(String etcd, List<String> nodes) {
        for (String node : nodes) {
            List<Volume> held = new ArrayList<>(held(etcd));
            held.removeIf(volume -> !volume.attachments().get(0).instanceId().equals(node));
            held.subList(1, held.size())
                    .forEach(v -> ec2.detachVolume(r -> r.volumeId(v.volumeId())));
        }
    }

    private void start(String etcd, List<String> nodes) {
        List<Volume> held = held(etcd);
        for (String node : nodes) {
            if (held.stream().noneMatch(v -> v.attachments().get(0).instanceId().equals(node))) {
                take(etcd, instance(node));
            }
        }
    }

    private void take(String etcd, Instance node) {
        String zone = node.placement().availabilityZone();
        List<Volume> free = new ArrayList<>(found(etcd));
        free.removeIf(
                v -> !v.stateAsString().equals("available") || !v.availabilityZone().equals(zone));
        free.sort(Comparator.comparing(Volume::volumeId));
        if (!free.isEmpty()) {
            List<String> devices = new ArrayList<>(DEVICES);
            node.blockDeviceMappings().forEach(taken -> devices.remove(taken.deviceName()));
            String device = devices.get(0);
            String volume = free.get(0).volumeId();
            ec2.attachVolume(r -> r.volumeId(volume).instanceId(node.instanceId()).device(device));
        }
    }

    /**
     * Stopped nodes run again. Without one, the groups of the zone launch a node for each member.
     */
    private void startNodes(String zone) {
        List<Instance> nodes =
                instances(
                        filter("availability-zone", zone), filter("tag-key", "k8s.io/role/master"));
        nodes.removeIf(node -> node.state().nameAsString().equals("terminated"));
        for (Instance node : nodes) {
            if (node.state().nameAsString().equals("stopped")) {
                ec2.startInstances(r -> r.instanceIds(node.instanceId()));
            }
        }
        long members =
                found("main").stream()
                        .filter(volume -> volume.availabilityZone().equals(zone))
                        .count();
        for (int n = nodes.size(); n < Math.max(1, members); n++) {
            nodes.add(launched(zone));
        }
        for (Instance node : nodes) {
            ETCDS.forEach(etcd -> start(etcd, List.of(node.instanceId())));
        }
    }

    private Instance launched(String zone) {
        List<Tag> tags = new ArrayList<>();
        Map.of(
                        "KubernetesCluster",
                        cluster,
                        "kubernetes.io/cluster/" + cluster,
                        "owned",
                        "k8s.io/role/master",
                        "1",
                        "k8s.io/role/control-plane",
                        "1")
                .forEach((key, value) -> tags.add(Tag.builder().key(key).value(value).build()));
        TagSpecification ofInstance =
                TagSpecification.builder().resourceType(ResourceType.INSTANCE).tags(tags).build();
        return ec2.runInstances(r ->
                        r.imageId("ami-12c6146b")
                                .minCount(1)
                                .maxCount(1)
                                .placement(p -> p.availabilityZone(zone))
                                .tagSpecifications(ofInstance))
                .instances()
                .get(0);
    }

    /** What the nodes of today's kops find. */
    private List<Volume> found(String etcd) {
        return ec2.describeVolumes(r ->
                        r.filters(
                                filter("tag:kubernetes.io/cluster/" + cluster, "owned"),
                                filter("tag:k8s.io/role/control-plane", "1"),
                                filter("tag-key", "k8s.io/etcd/" + etcd)))
                .volumes();
    }

    private List<Volume> held(String etcd) {
        List<Volume> held =
                new ArrayList<>(
                        ec2.describeVolumes(
                                        r -> r.filters(filter("tag-key", "k8s.io/etcd/" + etcd)))
                                .volumes());
        held.removeIf(volume -> volume.attachments().isEmpty());
        return held;
    }

    private Instance instance(String id) {
        return instances(filter("instance-id", id)).get(0);
    }

    private List<Instance> instances(Filter... filters) {
        List<Instance> instances = new ArrayList<>();
        ec2.describeInstances(r -> r.filters(filters))
                .reservations()
                .forEach(reservation -> instances.addAll(reservation.instances()));
        return instances;
    }

    private static Filter filter(String name, String value) {
        return Filter.builder().name(name).values(value).build();
    }
}
