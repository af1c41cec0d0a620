package sets;

import cluster.Characters;
import cluster.CommandWords;
import cluster.OwnTags;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.SnapshotRecord;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * A cluster that was snapshotted in this region a short time ago, and has neither volumes nor nodes
 * now. A check of the whole region would otherwise just stop mentioning it.
 *
 * @param last one etcd cluster's part of its last snapshot set
 */
public record VanishedCluster(SnapshotSet last) {
    /** The default of --max-age, which verify-quorum-volumes uses too. */
    public static final String MAX_AGE = "26h";

    /**
     * @param sets by cluster
     * @param present the clusters that have volumes or nodes
     */
    public static List<VanishedCluster> find(
            Map<String, List<SnapshotSet>> sets, Collection<String> present, Instant since) {
        List<VanishedCluster> vanished = new ArrayList<>();
        for (List<SnapshotSet> ofCluster : sets.values()) {
            ofCluster.stream()
                    .filter(set -> !present.contains(set.cluster()))
                    .max(Comparator.comparing(set -> set.newestStartAt().orElseThrow()))
                    .filter(last -> expectsVolumes(last, since))
                    .ifPresent(last -> vanished.add(new VanishedCluster(last)));
        }
        return vanished;
    }

    /** Whether the last snapshot set of an etcd cluster shows that it should still be here. */
    public static boolean expectsVolumes(SnapshotSet last, Instant since) {
        List<Snapshot> snapshots = last.snapshots();
        return last.newestStartAt().filter(since::isBefore).isPresent()
                && snapshots.stream().allMatch(VanishedCluster::isTakenHere)
                && snapshots.stream().noneMatch(SnapshotRecord::isOfRemovedEtcd);
    }

    /** A copy names another volume than its tags do, whoever has made it. */
    private static boolean isTakenHere(Snapshot snapshot) {
        return !SnapshotRecord.isCopy(snapshot)
                && snapshot.volume().equals(SnapshotRecord.sourceVolume(snapshot));
    }

    /** The command with which the operator says that the volumes were deleted on purpose. */
    public static String markRemoved(SnapshotSet last, String awsOptions) {
        String ids = CommandWords.quoted(last.snapshots().stream().map(Snapshot::id).toList());
        return "aws ec2 create-tags --resources %s --tags Key=%s,Value=%s%s"
                .formatted(ids, OwnTags.STATE, OwnTags.REMOVED, awsOptions);
    }

    public String name() {
        return last.cluster();
    }

    public Problem problem(String awsOptions) {
        String summary =
                "%s has neither etcd volumes nor running nodes, but was snapshotted here at %s"
                        .formatted(Characters.beside(name()), last.newestStartAt().orElseThrow());
        String hint =
                "see runbooks/cluster-deleted.md. Only if you deleted the cluster intentionally: "
                        + markRemoved(last, awsOptions);
        return Problem.error(ProblemCode.CLUSTER_UNSEEN, name(), summary, hint);
    }
}
