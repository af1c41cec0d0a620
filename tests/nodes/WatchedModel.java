package nodes;

import practice.Cloud;

import support.ClusterWatcher;

import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the {@link ClusterWatcher} sees of the simulated nodes. */
record WatchedModel(Machines machines, ControlPlane plane, Volumes volumes, Cloud cloud)
        implements ClusterWatcher.Cluster {
    /** A cluster that has been in use for this long is kept, whatever came before it. */
    private static final Duration KEPT_AFTER = Duration.ofDays(7);

    @Override
    public Set<ClusterWatcher.Pod> running() {
        machines.refresh();
        Set<ClusterWatcher.Pod> pods = new HashSet<>();
        for (String node : machines.controlPlane()) {
            SimulatedNodes.ETCDS.stream()
                    .filter(etcd -> !machines.host(node).pod(etcd).isStopped)
                    .forEach(etcd -> pods.add(new ClusterWatcher.Pod(node, etcd)));
        }
        return pods;
    }

    @Override
    public boolean hasQuorumOfMain() {
        return servedKeys().isPresent();
    }

    @Override
    public boolean isApiOnData() {
        return plane.quorum("main").serving().stream()
                .anyMatch(member -> !member.host().isApiStopped);
    }

    @Override
    public Optional<Set<String>> servedKeys() {
        return plane.quorum("main").leader().map(data -> lasting(data.keys()));
    }

    @Override
    public List<ClusterWatcher.Copy> copies() {
        return Stream.concat(
                        StoredBackups.in(cloud).stream(),
                        new DiskCopies(volumes, cloud).all().stream())
                .map(this::withoutDiscarded)
                .toList();
    }

    private static Set<String> lasting(Collection<String> keys) {
        return keys.stream().filter(EtcdData::lasts).collect(Collectors.toCollection(TreeSet::new));
    }

    private ClusterWatcher.Copy withoutDiscarded(ClusterWatcher.Copy copy) {
        Set<String> keys = lasting(copy.keys());
        keys.removeAll(plane.discarded);
        return new ClusterWatcher.Copy(copy.names(), keys, copy.access());
    }

    /** The copies of an earlier cluster matter until somebody has accepted the new one. */
    @Override
    public boolean concerns(ClusterWatcher.Copy copy, Set<String> served) {
        Optional<Instant> ofCopy = EtcdData.clusterCreatedAt(copy.keys());
        Optional<Instant> ofServed = EtcdData.clusterCreatedAt(served);
        if (ofCopy.isEmpty() || ofServed.isEmpty()) {
            return ClusterWatcher.Cluster.super.concerns(copy, served);
        }
        boolean isKept =
                ofServed.get().plus(KEPT_AFTER).isBefore(cloud.clock().now())
                        || machines.members("main").stream()
                                .anyMatch(member -> !member.disk().accepted.isEmpty());
        return ofCopy.equals(ofServed) || ofCopy.get().isBefore(ofServed.get()) && !isKept;
    }

    @Override
    public Optional<Instant> timeWithoutApi() {
        return Optional.of(cloud.clock().now())
                .filter(any -> !isApiOnData() || !plane.hasQuorums());
    }
}
