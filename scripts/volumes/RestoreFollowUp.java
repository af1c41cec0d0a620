package scripts.volumes;

import change.PlanResult;

import cluster.CommandWords;
import cluster.PlannedChange;

import command.CommandLines;
import command.Context;

import output.EtcdReport;
import output.Launcher;

import report.Outcome;
import report.Problem;

import restore.Restore;
import restore.Rollback;

import sets.RecoveryPoint;

import store.StoreContents;

import tags.ProblemCode;

import java.util.List;

/** What the operator must do before and after a restore, and how to roll it back. */
record RestoreFollowUp(Context ops, Restore restore, StoreContents stateStore, PlanResult result) {
    void report(List<RecoveryPoint> points, int rate, CreatedVolumes created) {
        EtcdReport report = ops.report();
        List<PlannedChange> done = result.done();
        if (hasNoUsableVolume() && done.isEmpty()) {
            remind(ProblemCode.BACKUP_FIRST);
        }
        if (stateStore.url().isEmpty() && restoresData()) {
            remindOfBackupStores();
        }
        remind(ProblemCode.NODES, ProblemCode.TERRAFORM);
        if (result.outcome() != Outcome.REFUSED) {
            restore.startOrder().forEach(report::add);
        }
        if (result.outcome() == Outcome.PLANNED) {
            report.add(restore.expectedTime(rate));
        }
        if (!done.isEmpty()) {
            created.terraformImports().forEach(report::add);
            remind(ProblemCode.LEADER);
            reportOlderData(points);
            report.next(ops.commands().verify(ops.namedCluster()));
            reportUndo();
        }
    }

    private String firstEtcd() {
        return restore.etcds().get(0);
    }

    private boolean hasNoUsableVolume() {
        return result.statuses().stream()
                .anyMatch(etcd -> etcd.etcd().equals(firstEtcd()) && etcd.counted() == 0);
    }

    /** EC2 does not show whether somebody has done these tasks, so every run names them. */
    private void remind(ProblemCode... codes) {
        String store = CommandWords.quoted(stateStore.address(firstEtcd()));
        for (ProblemCode code : codes) {
            ops.report().add(Problem.note(code, code.remedy().replace("STORE", store)));
        }
    }

    private boolean restoresData() {
        return result.outcome() != Outcome.UNCHANGED
                && restore.newVolumes().values().stream()
                        .anyMatch(volume -> !volume.spec().snapshot().isEmpty());
    }

    /** A note about a resource is shown without --verbose. */
    private void remindOfBackupStores() {
        ProblemCode code = ProblemCode.BACKUP_STORE;
        String etcds = String.join(", ", restore.etcds());
        ops.report().add(Problem.note(code, etcds, code.sentence(), code.remedy()));
    }

    private void reportOlderData(List<RecoveryPoint> points) {
        if (points.stream().anyMatch(RecoveryPoint::revisionGoesBack)) {
            remind(ProblemCode.REVISION);
        }
        if (points.stream().anyMatch(point -> point.source().isPresent())) {
            remind(ProblemCode.LAZY_LOAD);
            String runbook = Launcher.pathOf("runbooks/after-a-restore.md", ops.console().env());
            ops.report().recovery().followUp("When etcd is up, follow " + runbook);
        }
    }

    private void reportUndo() {
        EtcdReport report = ops.report();
        for (Problem problem : report.problems()) {
            // A recovered volume has its old tags, and would now be a duplicate of the new one.
            boolean isInRecycleBin = problem.code().equals(ProblemCode.IN_RECYCLE_BIN.word());
            if (isInRecycleBin && report.next().contains(problem.hint())) {
                report.undo(problem.hint());
            }
        }
        // Without --etcd, the restore also has etcd clusters that were restored from the set
        // earlier.
        List<String> etcds =
                ops.scope().etcds().isEmpty()
                        ? result.done().stream().map(PlannedChange::etcd).toList()
                        : restore.etcds();
        CommandLines commands = ops.commands();
        List<String> command = List.of("restore-volume", "--cluster", ops.namedCluster());
        report.undo(
                commands.of(command, Rollback.options(restore.id(), etcds), commands.stateStore()));
    }
}
