package scripts.retention;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.PlannedChange;
import cluster.PlannedChange.Action;
import cluster.Plural;

import report.Problem;

import sets.SnapshotSet;

import tags.OwnTags;
import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which sets of one kops cluster are kept and which are deleted, each with its reasons. A set is
 * kept or deleted as a whole, with the snapshots of all its etcd clusters.
 *
 * @param sets the snapshots of every set, both newest first
 * @param kept the reasons by set, newest first
 * @param notKept the reason for each other set
 * @param failed the failed snapshots that are deleted although their sets are kept
 * @param needed the snapshots without which another set would be kept
 * @param refusals what forbids to delete any set today
 */
public record Retention(
        Map<String, List<Snapshot>> sets,
        Map<String, List<SetReason>> kept,
        Map<String, SetReason> notKept,
        List<Snapshot> failed,
        List<Snapshot> needed,
        List<Problem> refusals) {

    /**
     * The snapshots to delete, by set. Sets that an earlier run began come first, then the oldest.
     */
    public Map<String, List<Snapshot>> deleted() {
        Comparator<List<Snapshot>> begunFirst =
                Comparator.comparing(set -> !SnapshotSet.isMarked(set));
        Comparator<List<Snapshot>> order = begunFirst.thenComparing(set -> set.get(0).startAt());
        Map<String, List<Snapshot>> deleted = new LinkedHashMap<>();
        sets.keySet().stream()
                .filter(set -> !toDelete(set).isEmpty())
                .sorted(Comparator.comparing(sets::get, order))
                .forEach(set -> deleted.put(set, toDelete(set)));
        return deleted;
    }

    public List<Snapshot> toDelete(String set) {
        return sets.getOrDefault(set, List.of()).stream()
                .filter(snapshot -> notKept.containsKey(set) || failed.contains(snapshot))
                .toList();
    }

    /** Every reason to keep the snapshot set, in full. Empty if it is deleted. */
    public List<String> reasonsFor(String set) {
        return kept.getOrDefault(set, List.of()).stream().map(SetReason::detail).toList();
    }

    /** The same, refused if more sets than this would be deleted. */
    public Retention atMost(int limit) {
        if (notKept.size() <= limit) {
            return this;
        }
        String why =
                Plural.of(notKept.size(), "snapshot set")
                        + " would be deleted, but --max-delete is "
                        + limit;
        String hint = "if the plan is correct, use --max-delete " + notKept.size();
        List<Problem> all = new ArrayList<>(refusals);
        all.add(Problem.error(ProblemCode.MORE_THAN_MAX_DELETE, "", why, hint));
        return new Retention(sets, kept, notKept, failed, needed, all);
    }

    /**
     * Every snapshot of a set is marked before the first is deleted, so what is left of the set
     * never looks whole.
     */
    public List<PlannedChange> changes() {
        List<PlannedChange> changes = new ArrayList<>();
        for (List<Snapshot> set : deleted().values()) {
            for (Snapshot snapshot : set) {
                if (!SnapshotRecord.isMarked(snapshot)) {
                    Map<String, String> before = new TreeMap<>(snapshot.tags());
                    before.keySet().retainAll(Set.of(OwnTags.STATE));
                    changes.add(
                            change(
                                    Action.TAG,
                                    snapshot,
                                    before,
                                    Map.of(OwnTags.STATE, OwnTags.PRUNING)));
                }
            }
            for (Snapshot snapshot : set) {
                Map<String, String> of = Map.of(OwnTags.SET, snapshot.tags().get(OwnTags.SET));
                changes.add(change(Action.DELETE_SNAPSHOT, snapshot, of, Map.of()));
            }
        }
        return changes;
    }

    private static PlannedChange change(
            Action action, Snapshot s, Map<String, String> before, Map<String, String> after) {
        SnapshotRecord record = s.record();
        return new PlannedChange(
                action,
                s.id(),
                s.id(),
                record.etcd().orElse(""),
                record.member().orElse(""),
                ProblemCode.NOT_KEPT.name(),
                before,
                after);
    }
}
