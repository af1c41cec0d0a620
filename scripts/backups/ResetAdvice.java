package scripts.backups;

import cluster.Problem;
import cluster.ProblemCode;

import command.Context;

import sets.ConfirmedData;

import java.util.List;
import java.util.Optional;

/** Reports that a cluster may have been emptied, with both ways to make the check pass. */
record ResetAdvice(Context ops, String cluster) {
    /**
     * The confirmation is no next command, because pasting it unread would hide a real reset.
     *
     * @param ifLost the first sentence of the hint
     * @param lastGoodSet the last snapshot set from before the reset
     */
    void report(String summary, String ifLost, Optional<String> lastGoodSet) {
        String confirm = snapshotAll(ConfirmedData.options(ops.report().startedAt()));
        String hint = ifLost + ". Only if the cluster has the data that you want: " + confirm;
        ops.report().add(Problem.error(ProblemCode.CLUSTER_RESET, cluster, summary, hint));
        lastGoodSet
                .map(set -> List.of("--protect", set, "--keep-for", ConfirmedData.keepFor()))
                .ifPresent(protect -> ops.report().next(snapshotAll(protect)));
    }

    private String snapshotAll(List<String> options) {
        return ops.commands()
                .of(
                        List.of("snapshot-all", "--cluster", cluster),
                        options,
                        ops.commands().stateStore());
    }
}
