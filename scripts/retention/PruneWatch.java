package scripts.retention;

import account.Instance;
import account.Snapshot;
import account.Volume;

import aws.Connection;

import cluster.Facts;

import ec2.Ec2Queries;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Notices a change in what the deletion of a snapshot set rests on: the cluster's volumes, their
 * nodes, the sets that are needed, and the set itself. It reads these by id, so its cost grows only
 * with the region's locks.
 */
final class PruneWatch {
    private final Ec2Queries queries;
    private final Map<String, Volume> volumes = new HashMap<>();
    private final Map<String, Instance> nodes = new HashMap<>();

    PruneWatch(Ec2Queries queries) {
        this.queries = queries;
    }

    /**
     * @param used the volumes that hold the members of the cluster
     */
    void rely(Facts facts, Collection<Volume> used) {
        volumes.clear();
        nodes.clear();
        for (Volume volume : used) {
            volumes.put(volume.id(), volume);
            facts.holderOf(volume).ifPresent(node -> nodes.put(node.id(), node));
        }
    }

    /**
     * The id of a resource that has changed, if there is one.
     *
     * @param set the snapshots that are to be deleted
     * @param needed those without which the set would be kept
     */
    Optional<String> change(List<Snapshot> set, List<Snapshot> needed) {
        List<String> ids = set.stream().map(Snapshot::id).toList();
        List<Snapshot> all = Stream.concat(set.stream(), needed.stream()).toList();
        Supplier<Optional<String>> snapshots = Connection.beside(() -> changeOf(all));
        Supplier<Optional<String>> members = Connection.beside(this::changeOfVolumes);
        Supplier<Optional<String>> holders = Connection.beside(this::changeOfNodes);
        Supplier<Optional<String>> made = Connection.beside(() -> madeFrom(ids));
        Supplier<Optional<String>> locked =
                Connection.beside(() -> queries.lockedOf(ids).stream().findFirst());
        for (Supplier<Optional<String>> look : List.of(snapshots, members, holders, made, locked)) {
            Optional<String> change = look.get();
            if (change.isPresent()) {
                return change;
            }
        }
        return Optional.empty();
    }

    /** A volume that was made from the set: a restore has begun, or somebody looks into it. */
    private Optional<String> madeFrom(List<String> ids) {
        return queries.volumesFrom(ids).stream().findFirst().map(Volume::id);
    }

    private Optional<String> changeOf(List<Snapshot> before) {
        Set<Snapshot> now =
                new HashSet<>(queries.snapshots(before.stream().map(Snapshot::id).toList()));
        return before.stream()
                .filter(snapshot -> !now.contains(snapshot))
                .findFirst()
                .map(Snapshot::id);
    }

    private Optional<String> changeOfVolumes() {
        Map<String, Volume> left = new HashMap<>(volumes);
        for (Volume now : queries.volumes(volumes.keySet())) {
            left.computeIfPresent(now.id(), (id, before) -> isSame(before, now) ? null : before);
        }
        return left.keySet().stream().findFirst();
    }

    private static boolean isSame(Volume before, Volume now) {
        boolean isWhereItWas = before.attachedTo().equals(now.attachedTo());
        return isWhereItWas
                && before.state().equals(now.state())
                && before.tags().equals(now.tags());
    }

    private Optional<String> changeOfNodes() {
        Map<String, Instance> now = queries.instances(nodes.keySet());
        for (Instance before : nodes.values()) {
            if (!now.containsKey(before.id())
                    || !now.get(before.id()).state().equals(before.state())) {
                return Optional.of(before.id());
            }
        }
        return Optional.empty();
    }
}
