package scripts.recovery.view;

import report.Row;

import scripts.recovery.run.RecoveryRun;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.VolumeRepair;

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

    /** Empty unless the data or the volume of a member was replaced. */
    private Optional<String> oldData() {
        List<String> places = new ArrayList<>();
        for (Rebuild done : run.record().finishedRebuilds()) {
            if (!done.discarded().isEmpty()) {
                places.add(
                        "the volumes of "
                                + done.etcd()
                                + " ("
                                + String.join(", ", done.discarded())
                                + ")");
            }
        }
        run.record().etcds().stream()
                .flatMap(etcd -> etcd.volumeRepairs().stream())
                .filter(repair -> repair.stage() == VolumeRepair.Stage.RETIRING)
                .forEach(repair -> places.add(repair.volume()));
        List<String> sets = new WayBack(run.now()).sets();
        if (sets.isEmpty() && !places.isEmpty()) {
            sets = run.record().safetySet().stream().toList();
        }
        places.addAll(0, sets.stream().map("snapshot set "::concat).toList());
        return Optional.of("In " + String.join(", and ", places)).filter(_ -> !places.isEmpty());
    }
}
