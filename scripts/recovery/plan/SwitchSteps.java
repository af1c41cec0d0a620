package scripts.recovery.plan;

import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the steps that replace a database: stage it, stop the old data, save that, switch every
 * member, and start. Until a switch is decided, members are switched back whenever one of the
 * earlier steps must be repeated, so that no snapshot set holds two clusters.
 */
record SwitchSteps(Observation now, List<Rebuild> rebuilds, History history) {
    /** For a bump that has not begun. */
    static List<PlannedStep> ofBump(String etcd, Observation now) {
        String does = "copy " + etcd + " to bump its revision, and stop it";
        Rebuild bump = Rebuild.bumping(etcd);
        return List.of(
                Action.COPY_AND_STOP.on(List.of(etcd), now.nodeIds(), does),
                switchStep(bump),
                startStep(List.of(bump)).orElseThrow());
    }

    List<PlannedStep> staging() {
        List<PlannedStep> steps = new ArrayList<>();
        for (Rebuild rebuild : undecided()) {
            if (mustBeStaged(rebuild, now)) {
                steps.addAll(new UndoSteps(now, history).switchingBack(rebuild.etcd()));
                String does = "stage %s for %s".formatted(rebuild.description(), rebuild.etcd());
                steps.add(Action.STAGE.on(rebuild.etcd(), does));
            }
        }
        return steps;
    }

    static boolean mustBeStaged(Rebuild rebuild, Observation now) {
        return rebuild.restoresBackup()
                && switchover(rebuild, now)
                        .filter(staged -> staged.isDecided() || staged.isStagedEverywhere())
                        .isEmpty();
    }

    /** The etcd clusters whose old data is running, or will be after the staging. */
    List<String> toStop() {
        return undecided().stream().filter(this::runs).map(Rebuild::etcd).toList();
    }

    private boolean runs(Rebuild rebuild) {
        return mustBeStaged(rebuild, now)
                || now.withoutManager(rebuild.etcd()).size() < now.nodes().size();
    }

    /** All etcd clusters are switched before any starts, so that --abort works for longer. */
    List<PlannedStep> switching() {
        List<PlannedStep> steps = new ArrayList<>();
        List<Rebuild> unsaved = undecided().stream().filter(this::mustBeSaved).toList();
        for (Rebuild rebuild : unsaved) {
            if (!mustBeStaged(rebuild, now)) {
                new UndoSteps(now, history).switchBack(rebuild.etcd()).ifPresent(steps::add);
            }
        }
        if (!unsaved.isEmpty()) {
            List<String> etcds = unsaved.stream().map(Rebuild::etcd).toList();
            String does = "save the present data as a snapshot set";
            steps.add(Action.SAVE_REPLACED_DATA.on(etcds, List.of(), does));
        }
        List<Rebuild> all =
                rebuilds.stream().filter(each -> each.replacesDatabase() || each.isBump()).toList();
        for (Rebuild rebuild : all) {
            if (mustBeStaged(rebuild, now)
                    || switchover(rebuild, now).filter(s -> s.unswitched().isEmpty()).isEmpty()) {
                steps.add(switchStep(rebuild));
            }
        }
        startStep(all).ifPresent(steps::add);
        return steps;
    }

    /**
     * Before the commit point, somebody may have run the old data since an earlier run saved it.
     */
    private boolean mustBeSaved(Rebuild rebuild) {
        boolean isCommitted =
                rebuilds.stream()
                        .flatMap(each -> switchover(each, now).stream())
                        .anyMatch(Switchover::isUnderWay);
        boolean isCurrent =
                now.record().of(rebuild.etcd()).isReplacedDataSaved()
                        && !runs(rebuild)
                        && (isCommitted || history.has(Action.SAVE_REPLACED_DATA, rebuild.etcd()));
        return !rebuild.discarded().isEmpty() && !isCurrent;
    }

    private List<Rebuild> undecided() {
        return rebuilds.stream()
                .filter(Rebuild::replacesDatabase)
                .filter(each -> switchover(each, now).filter(Switchover::isDecided).isEmpty())
                .toList();
    }

    /** Empty if the staged data, if any, is that of another rebuild. */
    private static Optional<Switchover> switchover(Rebuild rebuild, Observation now) {
        return now.record()
                .of(rebuild.etcd())
                .begun()
                .filter(begun -> begun.key().equals(rebuild.key()))
                .flatMap(begun -> Switchover.of(rebuild.etcd(), now));
    }

    private static PlannedStep switchStep(Rebuild rebuild) {
        String data = rebuild.isBump() ? "the bumped copy" : "the restored data";
        return Action.SWITCH.on(rebuild.etcd(), "switch " + rebuild.etcd() + " to " + data);
    }

    private static Optional<PlannedStep> startStep(List<Rebuild> rebuilds) {
        return Action.START_SWITCHED.onAll(
                rebuilds.stream().map(Rebuild::etcd).toList(), "start %s, and compare the members");
    }
}
