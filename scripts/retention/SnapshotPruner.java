package scripts.retention;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import cluster.Plan;
import account.Snapshot;
import cluster.PlannedChange;
import account.SnapshotRecord;
import aws.AwsFailure;
import aws.Retries;
import change.ChangeMaker;
import ec2.Ec2Writer;
import change.Lookout;

/**
 * Deletes sets of snapshots. A set is marked in one call and looked at once, and then each snapshot is deleted. All calls may be
 * repeated without harm.
 */
public final class SnapshotPruner implements ChangeMaker {
    /** By snapshot id, the ids of the snapshots that are deleted together with it. */
    private final Map<String, List<String>> sets = new HashMap<>();
    private final Lookout lookout;
    private final Ec2Writer writer;
    private final Map<String, Snapshot> seen = new HashMap<>();
    private final Set<PlannedChange> left;
    private final Map<String, PlannedChange> marks = new HashMap<>();
    private Runnable beforeMark = () -> { };

    public SnapshotPruner(List<PlannedChange> planned, Lookout lookout, Ec2Writer writer) {
        this.lookout = lookout;
        this.writer = writer;
        this.left = new LinkedHashSet<>(planned);
        Map<Map<String, String>, List<String>> bySet = new HashMap<>();
        for (PlannedChange change : planned) {
            if (change.action() == PlannedChange.Action.TAG) {
                marks.put(change.resource(), change);
            } else { // before a deletion stands its set
                List<String> set = bySet.computeIfAbsent(change.before(), any -> new ArrayList<>());
                set.add(change.resource());
                sets.put(change.resource(), set);
            }
        }
    }

    /** @param check runs before each attempt to mark a set, and throws if the set must stay */
    public void checkBeforeMark(Runnable check) {
        beforeMark = check;
    }

    /** The changes that EC2 has not accepted yet. */
    public Plan left() {
        return new Plan(List.copyOf(left));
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
        List<String> set = sets.get(change.resource());
        Retries.make(writer.stop(), () -> writer.backoff().run(() -> {
            beforeMark.run();
            writer.tag(set, change.after());
        }));
        set.stream().map(marks::get).forEach(left::remove);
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
            look(sets.getOrDefault(id, List.of(id)));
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
}
