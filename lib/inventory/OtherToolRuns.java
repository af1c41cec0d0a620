package inventory;

import cluster.Facts;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import sets.OtherTools;
import sets.SnapshotSet;
import sets.SnapshotSets;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

/** Groups other tools' snapshots into snapshot sets, under names that restore-volume accepts. */
public final class OtherToolRuns {
    private OtherToolRuns() {}

    /** The runs that have snapshots for a quorum, newest first, with one entry per etcd cluster. */
    public static List<SnapshotSet> of(String cluster, Facts facts) {
        Collection<Snapshot> all = facts.snapshots().values();
        TreeSet<Snapshot> ungrouped =
                new TreeSet<>(Comparator.comparing(Snapshot::startAt).thenComparing(Snapshot::id));
        for (Snapshot snapshot : all) {
            if (snapshot.isCompleted() && SnapshotRecord.of(snapshot).set().isEmpty()) {
                ungrouped.add(snapshot);
            }
        }
        List<SnapshotSet> runs = new ArrayList<>();
        while (!ungrouped.isEmpty()) {
            Snapshot last = ungrouped.last();
            Instant start = last.startAt().minus(OtherTools.ONE_RUN);
            for (SnapshotSet set : SnapshotSets.upTo(last, cluster, all, facts)) {
                // An etcd cluster that this run skipped is filled in with older snapshots.
                List<Snapshot> ofRun =
                        set.snapshots().stream()
                                .filter(s -> ungrouped.contains(s) && s.startAt().isAfter(start))
                                .toList();
                ofRun.forEach(ungrouped::remove);
                if (!ofRun.isEmpty() && SnapshotSets.mayBringQuorum(set)) {
                    runs.add(set);
                }
            }
            ungrouped.remove(last);
        }
        return runs;
    }
}
