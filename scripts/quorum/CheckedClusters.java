package scripts.quorum;

import account.Snapshot;

import cluster.Facts;

import command.Context;
import command.DurationForm;

import sets.SnapshotSets;
import sets.VanishedCluster;

import java.time.Instant;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** Selects the named cluster, or else all that the region has or had a short time ago. */
public record CheckedClusters(Context ops) {
    public List<String> select(Facts seen) {
        SortedSet<String> names = new TreeSet<>(ops.scope().clusters(seen));
        if (ops.scope().cluster().isEmpty()) {
            Instant since = ops.now().minus(new DurationForm().convert(VanishedCluster.MAX_AGE));
            List<Snapshot> records = ops.session().queries().records();
            for (VanishedCluster gone :
                    VanishedCluster.find(SnapshotSets.byCluster(records), names, since)) {
                ops.report().add(gone.problem(ops.commands().awsOptions()));
                names.add(gone.name());
            }
        }
        return ops.names().clusters(seen, List.copyOf(names), true);
    }
}
