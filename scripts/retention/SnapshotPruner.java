package scripts.retention;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

import cluster.Facts;
import cluster.Instance;
import cluster.Plan;
import cluster.Snapshot;
import cluster.PlannedChange;
import cluster.SnapshotRecord;
import cluster.Volume;
import aws.AwsFailure;
import aws.Connection;
import aws.Retries;
import change.ChangeMaker;
import ec2.Ec2Queries;
import ec2.Ec2Writer;
import change.Lookout;

/**
 * Deletes sets of snapshots. A set is marked in one call and looked at once, and then each snapshot is deleted. All calls may be
 * repeated without harm.
 */
public final class SnapshotPruner implements ChangeMaker {
    private final List<PlannedChange> planned;
    private final Lookout lookout;
    private final Ec2Writer writer;
    private final Map<String, Snapshot> seen = new HashMap<>();
    private final List<PlannedChange> left;
    private Runnable beforeMark = () -> { };

    public SnapshotPruner(List<PlannedChange> planned, Lookout lookout, Ec2Writer writer) {
        this.planned = planned;
        this.lookout = lookout;
        this.writer = writer;
        this.left = new ArrayList<>(planned);
    }

    /** @param check runs before each attempt to mark a set, and throws if the set must stay */
    public void checkBeforeMark(Runnable check) {
        beforeMark = check;
    }

    /** The changes that EC2 has not accepted yet. */
    public Plan left() {
        return new Plan(left);
    }

    /** The ids of the snapshots that are deleted together with this one: before a deletion stands its set. */
    private List<String> setOf(String snapshot) {
        for (PlannedChange deletion : planned) {
            if (deletion.action() == PlannedChange.Action.DELETE_SNAPSHOT && deletion.resource().equals(snapshot)) {
                return planned.stream().filter(other -> other.before().equals(deletion.before()))
                        .map(PlannedChange::resource).toList();
            }
        }
        return List.of(snapshot);
    }

    @Override
    public ChangeResult make(PlannedChange change) {
        lookout.expectChange();
        if (change.action() == PlannedChange.Action.TAG) {
            mark(change);
        } else {
            delete(change.resource());
            left.remove(change);
        }
        return new ChangeResult(change.resource(), false);
    }

    /** The plan has a mark for each snapshot. The first of them is made for the whole set. */
    private void mark(PlannedChange change) {
        if (seen.containsKey(change.resource())) {
            return;
        }
        List<String> set = setOf(change.resource());
        Retries.make(writer.stop(), () -> writer.backoff().run(() -> {
            beforeMark.run();
            writer.tag(set, change.after());
        }));
        left.removeIf(other -> other.action() == PlannedChange.Action.TAG && set.contains(other.resource()));
        // Nothing of a set is deleted before EC2 shows every mark.
        if (!Retries.isShown(writer.stop(), Retries.READ_BACK,
                () -> look(set).stream().filter(SnapshotRecord::isMarked).count() == set.size())) {
            throw AwsFailure.notSeen("reading back the tags of " + String.join(", ", set));
        }
    }

    private List<Snapshot> look(List<String> set) {
        List<Snapshot> found = Retries.asked(writer.stop(), () -> lookout.queries().snapshots(set));
        found.stream().filter(snapshot -> set.contains(snapshot.id())).forEach(snapshot -> seen.put(snapshot.id(), snapshot));
        return found;
    }

    private void delete(String id) {
        if (!seen.containsKey(id)) { // an earlier run marked the set
            look(setOf(id));
        }
        Snapshot snapshot = seen.get(id);
        if (snapshot == null) {
            return; // somebody else has deleted it
        }
        Retries.make(writer.stop(), () -> {
            try {
                writer.backoff().run(() -> writer.deleteSnapshot(snapshot));
            } catch (AwsFailure failure) {
                if (!failure.isOfSnapshotGone()) {
                    throw failure;
                }
            }
        });
    }

    /**
     * Tells whether all is as it was that the deletion of a set rests on: the cluster's volumes, their
     * nodes, the sets that are needed, and the set itself. It asks for these by id, so its cost
     * grows only with the region's locks.
     */
    public static final class PruneWatch {
        private final Ec2Queries queries;
        private final Map<String, Volume> volumes = new HashMap<>();
        private final Map<String, Instance> nodes = new HashMap<>();

        public PruneWatch(Ec2Queries queries) {
            this.queries = queries;
        }

        /**
         * @param used the volumes that hold the members of the cluster
         */
        public void rely(Facts facts, Collection<Volume> used) {
            volumes.clear();
            nodes.clear();
            for (Volume volume : used) {
                volumes.put(volume.id(), volume);
                facts.holderOf(volume).ifPresent(node -> nodes.put(node.id(), node));
            }
        }

        /**
         * What is not as it was; empty when nothing has changed.
         *
         * @param set the snapshots that are to be deleted
         * @param needed those without which the set would be kept
         */
        public Optional<String> change(List<Snapshot> set, List<Snapshot> needed) {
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
}
