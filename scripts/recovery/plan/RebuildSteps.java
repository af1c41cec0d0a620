package scripts.recovery.plan;

import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists the steps of the rebuilds. Whatever can fail on bad data comes before anything stops. */
record RebuildSteps(Observation now, Strategy strategy, History history) {
    List<PlannedStep> steps() {
        List<Rebuild> all = strategy.rebuilds();
        List<Rebuild> rejoins = all.stream().filter(Rebuild::rejoins).toList();
        List<Rebuild> leaderless = rejoins.stream().filter(r -> !now.serves(r.etcd())).toList();
        SwitchSteps switches = new SwitchSteps(now, all, history);
        List<PlannedStep> steps = new ArrayList<>();
        List<String> unsaved = all.stream().filter(this::mustBeSaved).map(Rebuild::etcd).toList();
        if (!unsaved.isEmpty()) {
            steps.add(Action.SAVE_VOLUMES.on(unsaved, List.of(), "save the volumes"));
        }
        all.forEach(rebuild -> providingVolumes(rebuild).ifPresent(steps::add));
        steps.addAll(switches.staging());
        for (Rebuild rejoin : leaderless) {
            String does = "check that new members can join " + members(rejoin, rejoin.survivors());
            addOnce(steps, Action.CHECK_SURVIVORS.on(rejoin.etcd(), does));
        }
        List<String> toStop = switches.toStop();
        if (!toStop.isEmpty() || !leaderless.isEmpty() && !history.has(Action.STOP)) {
            String what = toStop.isEmpty() ? "" : " and etcd " + String.join(" and ", toStop);
            steps.add(Action.STOP.on(toStop, now.nodeIds(), "stop the API servers" + what));
        }
        steps.addAll(switches.switching());
        rejoins.forEach(rejoin -> steps.addAll(rejoining(rejoin)));
        all.forEach(rebuild -> steps.addAll(repairing(rebuild)));
        return steps;
    }

    private void addOnce(List<PlannedStep> steps, PlannedStep step) {
        if (!history.has(step.action(), step.etcd())) {
            steps.add(step);
        }
    }

    /** The data that a backup replaces is saved later, when it no longer changes. */
    private boolean mustBeSaved(Rebuild rebuild) {
        return List.of(Origin.SURVIVORS, Origin.QUORUM, Origin.COMPACTION)
                        .contains(rebuild.origin())
                && !now.record().hasCopied(rebuild.key());
    }

    /** A rejoin mounts the volumes that its quorum does not need when it adds their members. */
    private Optional<PlannedStep> providingVolumes(Rebuild rebuild) {
        if (rebuild.rejoins() && history.has(Action.PROVIDE_VOLUMES, rebuild.etcd())) {
            return Optional.empty();
        }
        return RebuildVolumes.description(rebuild, now)
                .map(does -> Action.PROVIDE_VOLUMES.on(rebuild.etcd(), does));
    }

    private List<PlannedStep> rejoining(Rebuild rejoin) {
        String etcd = rejoin.etcd();
        List<PlannedStep> steps = new ArrayList<>();
        if (!rejoin.toSetAside(now).isEmpty()) {
            String does = "set the old data of " + members(rejoin, rejoin.discarded()) + " aside";
            steps.add(Action.SET_ASIDE.on(etcd, does));
        }
        if (!now.serves(etcd)) {
            String around = " around " + String.join(" and ", rejoin.survivors());
            steps.add(Action.FORM_QUORUM.on(etcd, "rebuild the quorum of " + etcd + around));
        }
        steps.add(Action.ADD_MEMBERS.on(etcd, "add the other members of " + etcd));
        return steps;
    }

    private List<PlannedStep> repairing(Rebuild rebuild) {
        String etcd = rebuild.etcd();
        List<PlannedStep> steps = new ArrayList<>();
        if (rebuild.origin() == Origin.QUORUM) {
            String does = "replace " + members(rebuild, rebuild.discarded());
            steps.add(Action.REPLACE_DAMAGED.on(etcd, does + ", and keep the old data"));
        } else if (rebuild.origin() == Origin.COMPACTION) {
            String does = "compact " + etcd + "; this discards only history";
            addOnce(steps, Action.COMPACT.on(etcd, does));
            addOnce(steps, Action.DEFRAGMENT.on(etcd, "defragment one member at a time"));
            steps.add(Action.DISARM.on(etcd, "disarm the alarm"));
        }
        return steps;
    }

    private static String members(Rebuild rebuild, List<String> names) {
        return rebuild.etcd() + "/" + String.join(" and ", names);
    }
}
