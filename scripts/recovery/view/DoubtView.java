package scripts.recovery.view;

import report.Problem;
import report.Row;
import report.Rows;

import scripts.recovery.copies.Doubt;
import scripts.recovery.plan.RecoveryPlan;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;

/** Shows why serving data is not accepted. It comes before all other causes. */
record DoubtView(RecoveryPlan plan) {
    static final String RESET_RUNBOOK = "cluster-reset.md";

    List<Rows> blocks(boolean canConfirm) {
        List<Rows> blocks = new ArrayList<>();
        for (Doubt doubt : plan.strategy().doubts()) {
            boolean isResolved = canConfirm && plan.strategy().rebuild(doubt.etcd()).isPresent();
            List<Row> rows = new ArrayList<>();
            rows.add(Row.labelled("Cause", doubt.sentence() + " (" + doubt.code() + ")"));
            rows.add(Row.labelled("Evidence", doubt.evidence()));
            if (isResolved) {
                rows.add(Row.labelled("Next", "Confirm the steps below."));
            }
            if (doubt.code() == ProblemCode.CLUSTER_RESET) {
                rows.add(
                        Row.labelled(
                                "Alternative",
                                "To keep the new cluster instead, read runbooks/"
                                        + RESET_RUNBOOK
                                        + ", Keep the new cluster"));
            }
            blocks.add(new Rows("", rows));
        }
        return blocks;
    }

    boolean shows(Problem problem) {
        return plan.strategy().doubts().stream()
                .anyMatch(doubt ->
                        problem.summary().equals(doubt.summary())
                                || problem.is(ProblemCode.ETCD_SILENT));
    }
}
