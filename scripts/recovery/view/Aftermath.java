package scripts.recovery.view;

import report.Row;

import scripts.recovery.run.RecoveryRun;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Says where a run that has taken steps leaves the old data, the new snapshots and its evidence.
 */
record Aftermath(RecoveryRun run) {
    List<Row> rows() {
        List<Row> rows = new ArrayList<>();
        oldData().ifPresent(where -> rows.add(Row.labelled("Old data", where)));
        run.newSet()
                .ifPresent(set -> rows.add(Row.labelled("New snapshots", "Snapshot set " + set)));
        rows.add(Row.labelled("Evidence", run.evidence().toString()));
        rows.add(Row.labelled(" ", "It can contain every Secret. Delete it after the incident."));
        return rows;
    }

    /** Empty unless the data of a member was replaced. */
    private Optional<String> oldData() {
        List<String> sets = new WayBack(run.now()).sets();
        if (!sets.isEmpty()) {
            return Optional.of("On the volumes, and in snapshot set " + String.join(" and ", sets));
        }
        boolean hasReplaced =
                run.record().finishedRebuilds().stream()
                        .anyMatch(done -> !done.discarded().isEmpty());
        return Optional.of("On the volumes, next to the new data").filter(_ -> hasReplaced);
    }
}
