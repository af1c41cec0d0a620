package sets;

import account.Snapshot;
import account.SnapshotRecord;

import cluster.CommandWords;

import report.Problem;

import tags.Characters;
import tags.OwnTags;
import tags.ProblemCode;

import java.time.Instant;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A cluster that was snapshotted in this region a short time ago, and has neither volumes nor nodes
 * now. A check of the whole region would otherwise just stop mentioning it.
 *
 * @param sets its snapshot sets, whoever took them
 */
public record VanishedCluster(String name, List<SnapshotSet> sets) {
    /** The default of --max-age, which verify-quorum-volumes uses too. */
    public static final String MAX_AGE = "26h";

    /**
     * @param sets by cluster
     * @param present the clusters that have volumes or nodes
     */
    public static List<VanishedCluster> find(
            Map<String, List<SnapshotSet>> sets, Collection<String> present, Instant since) {
        return sets.entrySet().stream()
                .filter(of ->
                        !present.contains(of.getKey()) && expectsVolumes(of.getValue(), since))
                .map(of -> new VanishedCluster(of.getKey(), of.getValue()))
                .toList();
    }

    /** Whether the last of these snapshot sets shows that the volumes should still be here. */
    private static boolean expectsVolumes(List<SnapshotSet> sets, Instant since) {
        boolean isRemoved =
                lastOfOurs(sets).stream()
                        .flatMap(set -> set.snapshots().stream())
                        .anyMatch(SnapshotRecord::isOfRemovedEtcd);
        return !isRemoved
                && last(sets)
                        .filter(set -> since.isBefore(set.newestStartAt().orElseThrow()))
                        .filter(set ->
                                set.snapshots().stream().allMatch(VanishedCluster::isTakenHere))
                        .isPresent();
    }

    private static Optional<SnapshotSet> last(List<SnapshotSet> sets) {
        return sets.stream().max(Comparator.comparing(set -> set.newestStartAt().orElseThrow()));
    }

    private static Optional<SnapshotSet> lastOfOurs(List<SnapshotSet> sets) {
        return last(sets.stream().filter(SnapshotTool::isOurs).toList());
    }

    /** A copy names another volume than its tags do, whoever has made it. */
    private static boolean isTakenHere(Snapshot snapshot) {
        return !SnapshotRecord.isCopy(snapshot) && snapshot.volume().equals(snapshot.source());
    }

    /**
     * The command with which the operator says that the volumes were deleted on purpose. Empty if
     * all snapshots are another tool's.
     */
    public static Optional<String> markRemoved(List<SnapshotSet> sets, String awsOptions) {
        return lastOfOurs(sets)
                .map(set ->
                        CommandWords.quoted(set.snapshots().stream().map(Snapshot::id).toList()))
                .map(ids ->
                        "aws ec2 create-tags --resources %s --tags Key=%s,Value=%s%s"
                                .formatted(ids, OwnTags.STATE, OwnTags.REMOVED, awsOptions));
    }

    public Problem problem(String awsOptions) {
        Instant at = last(sets).flatMap(SnapshotSet::newestStartAt).orElseThrow();
        String summary =
                "%s has neither etcd volumes nor running nodes, but was snapshotted here at %s"
                        .formatted(Characters.beside(name), at);
        String hint =
                "see runbooks/cluster-deleted.md. Only if you deleted the cluster intentionally: "
                        + markRemoved(sets, awsOptions)
                                .orElse("wait until its last snapshot is older than --max-age");
        return Problem.error(ProblemCode.CLUSTER_UNSEEN, name, summary, hint);
    }
}
