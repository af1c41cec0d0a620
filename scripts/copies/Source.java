package scripts.copies;

import account.Snapshot;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.LeftBehind;
import cluster.QuorumJudgement;

import command.Context;

import report.Problem;

import sets.OtherTools;
import sets.SnapshotSet;
import sets.SnapshotSets;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The cluster's volumes and snapshots in the region that is copied from. */
public record Source(
        Context ops, String region, String cluster, Facts facts, List<Snapshot> snapshots) {
    /** Refuses a cluster of which the region has no trace. */
    public static Source read(Context ops) {
        Facts facts = ops.session().queries().facts();
        String cluster = ops.names().clusters(facts).get(0);
        List<Snapshot> snapshots = ops.session().queries().snapshotsOfCluster(cluster);
        ops.names().mustHaveTrace(facts.withSnapshots(snapshots), cluster);
        return new Source(ops, ops.session().connection().region(), cluster, facts, snapshots);
    }

    public List<SnapshotSet> sets() {
        return SnapshotSets.of(cluster, snapshots);
    }

    /** The snapshot set that --set names. Refuses an unknown name. */
    public SetToCopy named(String typed) {
        Optional<Problem> ofOtherTool = OtherTools.refusalOf(typed, snapshots, "copied");
        if (ofOtherTool.isPresent()) {
            throw ops.refuse(
                    List.of(ofOtherTool.get()),
                    ops.commands().of("list-snapshots", "--cluster", cluster));
        }
        String set = ops.names().set(typed, cluster, snapshots);
        Optional<SetToCopy> found = SetToCopy.named(set, sets());
        if (found.isEmpty()) {
            String why = "snapshot set " + set + " of " + cluster + " was not found in " + region;
            throw ops.refuse(
                    List.of(Problem.error(ProblemCode.NO_SNAPSHOT, set, why)),
                    ops.commands().of("verify-snapshots", "--cluster", cluster));
        }
        return found.get();
    }

    /** The snapshot set to copy without --set. Refuses if none has ever been restorable. */
    public SetToCopy latest() {
        List<String> current =
                QuorumJudgement.judge(facts, cluster, ops.scope().generation(), Set.of()).stream()
                        .filter(etcd -> !etcd.volumes().isEmpty())
                        .map(EtcdCluster::etcd)
                        .toList();
        Facts all = facts.withSnapshots(snapshots);
        LeftBehind.warnings(all, List.of(cluster)).forEach(ops.report()::add);
        Set<String> ignored = LeftBehind.sets(all);
        List<SnapshotSet> sets =
                sets().stream().filter(set -> !ignored.contains(set.set())).toList();
        Optional<SetToCopy> found = SetToCopy.latest(sets, current);
        if (found.isEmpty()) {
            String why =
                    "no snapshot set of %s in %s is restorable for main and all its other etcd clusters"
                            .formatted(cluster, region);
            throw ops.refuse(
                    List.of(Problem.error(ProblemCode.NO_SET, cluster, why)),
                    ops.commands().of("snapshot-all", "--cluster", cluster));
        }
        return found.get();
    }
}
