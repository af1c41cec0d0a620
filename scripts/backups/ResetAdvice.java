package scripts.backups;

import command.Context;

import report.Problem;

import sets.ConfirmedData;
import sets.SnapshotSet;
import sets.SnapshotTool;

import tags.ProblemCode;

import java.util.List;
import java.util.stream.Collectors;

/** Reports that a cluster may have been emptied, with both ways to make the check pass. */
record ResetAdvice(Context ops, String cluster) {
    /**
     * The confirmation is no next command, because pasting it unread would hide a real reset.
     *
     * @param ifLost the first sentence of the hint
     * @param goodSets the snapshot sets from before the reset, newest first
     */
    void report(String summary, String ifLost, List<SnapshotSet> goodSets) {

        String hint =
                ifLost
                        + goodSets.stream()
                                .limit(1)
                                .map(ResetAdvice::retention)
                                .collect(Collectors.joining())
                        + ops.commands().howToConfirm(cluster, ops.report().startedAt());
        ops.report().add(Problem.error(ProblemCode.CLUSTER_RESET, cluster, summary, hint));
        goodSets.stream()
                .filter(SnapshotTool::isOurs)
                .findFirst()
                .map(set ->
                        List.of(
                                "snapshot-all",
                                "--cluster",
                                cluster,
                                "--protect",
                                set.set(),
                                "--keep-for",
                                ConfirmedData.keepFor()))
                .map(words -> ops.commands().of(words, ops.commands().stateStore()))
                .ifPresent(ops.report()::next);
    }

    /** --protect covers only our own sets. */
    private static String retention(SnapshotSet set) {
        return SnapshotTool.isOurs(set)
                ? ""
                : ". Make sure that %s does not delete the snapshots up to %s"
                        .formatted(SnapshotTool.inWords(set.snapshots()), set.set());
    }
}
