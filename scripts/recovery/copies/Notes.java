package scripts.recovery.copies;

import image.DatabaseFile;

import report.Problem;

import scripts.recovery.state.FailedLaunch;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;
import scripts.recovery.state.UnusableCopy;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;

/** What a plan must say about a choice, apart from the writes that it leaves behind. */
public record Notes(RebuildSources sources, Observation now) {
    public List<Problem> of(Choice choice) {
        List<Problem> notes = new ArrayList<>();
        now.problems().stream()
                .filter(problem -> problem.is(ProblemCode.CLUSTER_GONE))
                .forEach(notes::add);
        Placement placement = now.placement(choice.etcd());
        for (MemberDisk disk : placement.leftOut()) {
            FailedLaunch launch = placement.failure(disk).orElseThrow();
            notes.add(
                    Problem.warning(
                            ProblemCode.NODE_NOT_LAUNCHED,
                            launch.zone(),
                            "Member " + disk.member() + " is left out. " + launch.sentences()));
        }
        if (choice.etcd().equals(Reset.ETCD) && choice.rebuild().isEmpty()) {
            notes.addAll(Reset.ofKeptData(now));
        }
        choice.selection().flatMap(Selection::note).ifPresent(notes::add);
        if (Observation.isExpendable(choice.etcd()) && choice.selection().isPresent()) {
            String summary =
                    "events gets the best copy at hand. Later events may be lost. Its volumes are kept.";
            notes.add(Problem.note(ProblemCode.WRITES_NOT_SAVED, choice.etcd(), summary, ""));
        }
        if (choice.lacksCopy()) {
            notes.add(
                    Problem.warning(
                            ProblemCode.NO_READABLE_COPY,
                            choice.etcd(),
                            "No member, snapshot or S3 backup of "
                                    + choice.etcd()
                                    + " has data that can be read."));
        }
        if (choice.rebuild().isEmpty()) {
            return notes;
        }
        Rebuild rebuild = choice.rebuild().get();
        now.record()
                .of(choice.etcd())
                .failedRejoin()
                .ifPresent(failed ->
                        notes.add(
                                Problem.note(
                                        ProblemCode.STEP_FAILED,
                                        choice.etcd(),
                                        "The members of "
                                                + choice.etcd()
                                                + " formed no quorum with their present ids. "
                                                + failed.why(),
                                        "")));

        if (bringsBackQuotaAlarm(rebuild)) {
            notes.add(
                    Problem.warning(
                            ProblemCode.ALARM_ACTIVE,
                            rebuild.etcd(),
                            "The recovery point of " + rebuild.etcd() + " has the alarm NOSPACE.",
                            "recover compacts and defragments it after the restore."));
        }
        return notes;
    }

    private boolean bringsBackQuotaAlarm(Rebuild rebuild) {
        try {
            return Switchover.mustBeStaged(rebuild, now)
                    && sources.fetch(rebuild, now)
                            .contents()
                            .alarms()
                            .contains(DatabaseFile.Alarm.NOSPACE);
        } catch (Halt | UnusableCopy unreadable) {
            return false; // The check of the recovery point reports it.
        }
    }
}
