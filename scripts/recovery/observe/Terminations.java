package scripts.recovery.observe;

import account.Instance;
import account.Volume;

import aws.AwsFailure;
import aws.Connection;

import cluster.Facts;

import software.amazon.awssdk.services.autoscaling.AutoScalingClient;
import software.amazon.awssdk.services.autoscaling.model.AutoScalingGroup;
import software.amazon.awssdk.services.autoscaling.model.SuspendedProcess;

import tags.ClusterTags;
import tags.EtcdTag;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Finds the control-plane nodes that are being terminated. The lifecycle hook of kops keeps such a
 * node for five minutes, with its volumes (v1.36.2, pkg/model/awsmodel/nodeterminationhandler.go).
 */
final class Terminations {
    private static final String GROUP_TAG = "aws:autoscaling:groupName";

    private final Connection connection;
    private AutoScalingClient client;

    Terminations(Connection connection) {
        this.connection = connection;
    }

    /**
     * @param unknown is told why Auto Scaling could not be asked
     */
    List<Instance> among(Facts facts, String cluster, Consumer<String> unknown) {
        List<Instance> nodes =
                facts.instances().values().stream()
                        .filter(node -> ClusterTags.isNodeOf(cluster, node))
                        .sorted(Comparator.comparing(Instance::id))
                        .toList();
        Set<String> leaving = new HashSet<>();
        try {
            groupsOf(nodes).forEach(group -> leaving.addAll(leaving(group, facts)));
        } catch (AwsFailure failure) {
            unknown.accept(failure.getMessage());
        }
        return nodes.stream()
                .filter(node -> !node.isThere() || leaving.contains(node.id()))
                .toList();
    }

    private List<AutoScalingGroup> groupsOf(List<Instance> nodes) {
        List<String> names =
                nodes.stream()
                        .map(node -> node.tags().get(GROUP_TAG))
                        .filter(Objects::nonNull)
                        .distinct()
                        .toList();
        if (names.isEmpty()) {
            return List.of();
        }
        if (client == null) {
            client = connection.ofAutoScaling(AutoScalingClient.builder());
        }
        return connection.ask(
                "describing the Auto Scaling groups of the control plane",
                () ->
                        client.describeAutoScalingGroups(r -> r.autoScalingGroupNames(names))
                                .autoScalingGroups());
    }

    /** A running node that is marked unhealthy may recover. */
    private static List<String> leaving(AutoScalingGroup group, Facts facts) {
        List<String> ids = new ArrayList<>();
        for (var member : group.instances()) {
            Instance node = facts.instances().get(member.instanceId());
            boolean isDoomed =
                    "Unhealthy".equalsIgnoreCase(member.healthStatus())
                            && node != null
                            && !node.isRunning()
                            && replacesUnhealthy(group);
            if (isDoomed
                    || String.valueOf(member.lifecycleStateAsString()).startsWith("Terminat")) {
                ids.add(member.instanceId());
            }
        }
        return ids;
    }

    /** EC2 Auto Scaling User Guide, "Suspend and resume Amazon EC2 Auto Scaling processes". */
    private static boolean replacesUnhealthy(AutoScalingGroup group) {
        return group.suspendedProcesses().stream()
                .map(SuspendedProcess::processName)
                .noneMatch(Set.of("ReplaceUnhealthy", "Terminate")::contains);
    }

    /** The facts once these nodes are gone. */
    static Facts without(List<Instance> leaving, Facts facts) {
        Map<String, Instance> instances = new HashMap<>(facts.instances());
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        for (Instance node : leaving) {
            instances.put(node.id(), node.terminated());
            volumes.replaceAll(volume -> holds(node, volume) ? volume.free() : volume);
        }
        return facts.withInstances(instances).withVolumes(volumes);
    }

    /** Whether the node holds an etcd volume, or could still attach one. */
    static boolean isInTheWay(Instance node, Facts facts) {
        return node.isRunning() || facts.volumes().stream().anyMatch(volume -> holds(node, volume));
    }

    private static boolean holds(Instance node, Volume volume) {
        return EtcdTag.isOn(volume) && volume.attachedTo().equals(Optional.of(node.id()));
    }
}
