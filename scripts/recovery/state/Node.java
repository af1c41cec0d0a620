package scripts.recovery.state;

import account.Instance;
import account.Volume;

import cluster.EtcdCluster;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * What a running control-plane node has answered. If it has not, every fact is unread.
 *
 * @param members by etcd cluster
 * @param volumes by id, those that it has mounted or has tried to mount
 */
public record Node(
        Instance instance,
        Reported<Machine> machine,
        Map<String, NodeMember> members,
        Map<String, NodeVolume> volumes) {
    public static Node unread(Instance instance, String why) {
        return new Node(instance, Reported.unread(why), Map.of(), Map.of());
    }

    public String id() {
        return instance.id();
    }

    /** Why the node could not be asked. */
    public Optional<String> failure() {
        return machine.whyUnread();
    }

    public NodeMember member(String etcd) {
        return members.containsKey(etcd)
                ? members.get(etcd)
                : NodeMember.unread(failure().orElse("It was not asked."));
    }

    public NodeVolume volume(Volume volume) {
        return volumes.getOrDefault(volume.id(), NodeVolume.UNSEEN);
    }

    public boolean holds(Volume volume) {
        return volume.attachedTo().equals(Optional.of(id()));
    }

    /** Whether its own probe shows that the volume of its member has failed. */
    public boolean hasFailedVolume(EtcdCluster etcd) {
        return etcd.claimsOfMembers().stream()
                .map(EtcdCluster.Claim::volume)
                .anyMatch(volume -> holds(volume) && volume(volume).health().fails());
    }

    public boolean hasHangingMount() {
        return volumes.values().stream().anyMatch(NodeVolume::isHangingMount);
    }

    public boolean runsApiServer() {
        return machine.shows(Machine::runsApiServer);
    }

    public boolean isApiServerReady() {
        return machine.shows(Machine::isApiServerReady);
    }

    public boolean wasLaunchedWithin(Duration time, Instant now) {
        return !instance.launchedAt().equals(Instant.MAX)
                && instance.launchedAt().plus(time).isAfter(now);
    }

    public Node with(String etcd, UnaryOperator<NodeMember> change) {
        Map<String, NodeMember> all = new TreeMap<>(members);
        all.computeIfPresent(etcd, (name, member) -> change.apply(member));
        return new Node(instance, machine, all, volumes);
    }

    /** The node as it is once etcd-manager has been restarted without this volume. */
    Node without(String etcd, Volume volume) {
        Map<String, NodeVolume> others = new TreeMap<>(volumes);
        others.remove(volume.id());
        return new Node(instance, machine, members, others).with(etcd, NodeMember::withoutVolume);
    }
}
