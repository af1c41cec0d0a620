package scripts.recovery.plan;

import scripts.recovery.audit.ListedCopy;
import scripts.recovery.state.EtcdVersions;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Trashed;

import steps.CommandStep;
import steps.NodeStep;
import steps.QuestionStep;
import steps.Step;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Lists every step in its order. A step is listed until its effect is observed or recorded, so the
 * first one is always the next thing to do.
 *
 * @param bumps the etcd clusters whose revision must be bumped before the API servers start
 */
record StepOrder(Observation now, Strategy strategy, List<String> bumps, History history) {
    List<PlannedStep> steps() {
        RebuildSteps quorum = new RebuildSteps(now, strategy, history);
        MemberSteps members = new MemberSteps(now, strategy, quorum, bumps);
        if (history.has(Action.START_SERVING)) {
            return afterApiIsBack(members);
        }
        List<PlannedStep> steps = new ArrayList<>(preparations());
        int prepared = steps.size();
        steps.addAll(new UndoSteps(now, history).ofDiscontinued(strategy));
        List<PlannedStep> onNodes = quorum.steps();
        steps.addAll(onNodes.isEmpty() ? waits() : onNodes);
        List<PlannedStep> onVolumes = strategy.volumeSteps().stream().map(PlannedStep::of).toList();
        int forQuorum = volumeStepsForQuorum();
        steps.addAll(onVolumes.subList(0, forQuorum));
        // A quorum that serves without the nodes that are being terminated does not wait for them.
        boolean releasesFirst = steps.size() > prepared || !bumps.isEmpty() || !now.hasLeaders();
        if (releasesFirst) {
            steps.addAll(prepared, releases());
        }
        if (strategy.endsWithQuestion()) {
            return steps;
        }
        if (isUpgrading() && !history.has(Action.AWAIT_UPGRADE)) {
            steps.add(Action.AWAIT_UPGRADE.of("wait until etcd-manager has upgraded etcd"));
        }
        bumps.forEach(etcd -> steps.addAll(SwitchSteps.ofBump(etcd, now)));

        List<PlannedStep> others = new ArrayList<>(releasesFirst ? List.of() : releases());
        others.addAll(members.steps());
        Optional<PlannedStep> replacement = members.replacingLost(history);
        for (PlannedStep step : onVolumes.subList(forQuorum, onVolumes.size())) {
            others.add(replacement.map(step::before).orElse(step));
        }
        replacement.ifPresent(others::add);
        others.addAll(disarming(!others.isEmpty()));
        List<String> restarted = new ArrayList<>(quorum.withoutQuorum());
        restarted.addAll(bumps);
        if (steps.isEmpty() && others.isEmpty() && !isUnfinished()) {
            return steps;
        }
        if (!history.has(Action.RESUME_API)
                && ApiSteps.comeFirst(now, restarted, !others.isEmpty())) {
            steps.add(ApiSteps.resume());
        }
        steps.addAll(others);
        if (settlesOlderCopies()) {
            steps.add(Action.ACCEPT_DATA.of("keep the new cluster, and set the trashcans aside"));
        }
        steps.add(startServing());
        steps.add(takeSet());
        return steps;
    }

    /**
     * How many of the steps on volumes come before the API servers. A bump replaces the data of
     * every restored member, so it follows all of them.
     */
    private int volumeStepsForQuorum() {
        List<Step> steps = strategy.volumeSteps();
        if (strategy.endsWithQuestion() || !strategy.onNodes().containsAll(bumps)) {
            return steps.size();
        }
        Set<String> down = new HashSet<>(now.etcdNames());
        down.removeIf(etcd -> now.serves(etcd) || strategy.onNodes().contains(etcd));
        int needed = 0;
        for (int n = 0; n < steps.size(); n++) {
            Step step = steps.get(n);
            now.etcdNames().stream().filter(step::restoresQuorum).forEach(down::add);
            needed = down.isEmpty() ? needed : n + 1;
            if (step instanceof NodeStep) {
                down.removeIf(step::starts);
            }
        }
        return needed;
    }

    /** While members are still to be added, the step only shows what the next plan has. */
    private List<PlannedStep> disarming(boolean addsMembers) {
        List<PlannedStep> steps = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            boolean isDue =
                    strategy.plans(
                            etcd,
                            each ->
                                    each.origin() == Rebuild.Origin.AGREEMENT
                                            || addsMembers && each.keepsData());
            if (isDue && now.commits(etcd).isCorrupt()) {
                steps.add(
                        Action.DISARM_CORRUPT.on(
                                etcd,
                                "disarm the alarm CORRUPT of " + etcd + ", if all members agree"));
            }
        }
        return steps;
    }

    /** The volumes must remember it after the recovery. The token of a switch does that too. */
    private boolean settlesOlderCopies() {
        boolean isChosen =
                strategy.plans(Reset.ETCD, Rebuild::replacesDatabase)
                        || now.disks(Reset.ETCD).stream()
                                .anyMatch(disk -> disk.hasChosen(disk.token()));
        boolean isNamed =
                strategy.copies().has(Reset.ETCD, ListedCopy.Standing.OTHER_CLUSTER)
                        || Reset.isConfirmed(now);
        return isNamed
                && !isChosen
                && strategy.doubts().isEmpty()
                && !history.has(Action.ACCEPT_DATA);
    }

    /** Whether --to names a member whose data a reset has left. */
    private boolean keepsDataOfReset() {
        List<String> replaced = now.trashed(Reset.ETCD).stream().map(Trashed::token).toList();
        return strategy.plans(
                Reset.ETCD,
                each ->
                        each.isGoBack()
                                && each.origin() == Rebuild.Origin.MEMBER_FILES
                                && !replaced.contains(each.token()));
    }

    /** A recovery that was interrupted can have healthy volumes and still lack its last steps. */
    private boolean isUnfinished() {
        return now.record().isOpen() || !now.emptyMembers().isEmpty() || ApiSteps.isOneMissing(now);
    }

    private List<PlannedStep> preparations() {
        List<PlannedStep> steps = new ArrayList<>();
        PlannedStep.stopping(now).ifPresent(steps::add);
        boolean isReset =
                strategy.doubts().stream()
                        .anyMatch(doubt -> doubt.code() == ProblemCode.CLUSTER_RESET);
        if (isReset && keepsDataOfReset() && !history.has(Action.ACCEPT_DATA)) {
            steps.add(Action.ACCEPT_DATA.of("keep the new cluster, and set the trashcans aside"));
        }
        // These copies are in addition to the snapshots, so a run tries them only once.
        List<String> uncopied =
                now.etcdNames().stream()
                        .filter(etcd -> !SafetyCopy.missingFor(etcd, now, strategy).isEmpty())
                        .filter(etcd -> !history.has(Action.KEEP_COPIES, etcd))
                        .toList();
        String what =
                uncopied.stream().allMatch(strategy::replacesData)
                        ? "keep a copy of the"
                        : "copy data and";
        Action.KEEP_COPIES.onAll(uncopied, what + " S3 backup of %s").ifPresent(steps::add);
        Action.RENEW_KEYS
                .onAll(
                        now.etcdNames().stream().filter(this::needsNewKeys).toList(),
                        "set the damaged TLS keys of %s aside")
                .ifPresent(steps::add);
        return steps;
    }

    /** All later steps assume that the nodes which are being terminated are gone. */
    private List<PlannedStep> releases() {
        List<String> off = new ArrayList<>();
        List<String> on = new ArrayList<>();
        now.leaving().forEach(node -> (node.isOff() ? off : on).add(node.id()));
        List<PlannedStep> steps = new ArrayList<>();
        if (!off.isEmpty()) {
            String does = "detach the volumes of %s, which Auto Scaling is terminating";
            steps.add(
                    Action.RELEASE_VOLUMES.on(
                            List.of(), off, does.formatted(String.join(" and ", off))));
        }
        if (!on.isEmpty()) {
            steps.add(
                    Action.AWAIT_TERMINATION.on(
                            List.of(),
                            on,
                            "wait for the termination of " + String.join(" and ", on)));
        }
        return steps;
    }

    /** A switch brings new keys anyway. Before it, they could give older data a quorum. */
    private boolean needsNewKeys(String etcd) {
        return strategy.rebuild(etcd).filter(Rebuild::replacesDatabase).isEmpty()
                && now.disks(etcd).stream().anyMatch(disk -> !disk.damagedKeyFiles(etcd).isEmpty());
    }

    /** What must happen by itself before the first step on volumes. */
    private List<PlannedStep> waits() {
        List<PlannedStep> steps = new ArrayList<>();
        if (strategy.volumeSteps().isEmpty()) {
            return steps;
        }
        Step next = strategy.volumeSteps().get(0);
        boolean readsEarlierSnapshots =
                !(next instanceof CommandStep.Save || next instanceof QuestionStep)
                        && !history.has(Action.ON_VOLUMES)
                        && !history.has(Action.AWAIT_SNAPSHOTS);
        if (readsEarlierSnapshots
                && !strategy.pendingReads(now.facts().snapshots().values(), now).isEmpty()) {
            steps.add(Action.AWAIT_SNAPSHOTS.of("wait for the survivors' snapshots"));
        }
        for (String etcd : new EtcdGuard(now).needingLeaderBefore(next)) {
            steps.add(Action.AWAIT_LEADER.on(etcd, "wait for a leader of " + etcd));
        }
        return steps;
    }

    private boolean isUpgrading() {
        return EtcdVersions.isUpgradingRestoredData(now);
    }

    private static PlannedStep startServing() {
        return Action.START_SERVING.of("check etcd, wait for the API servers");
    }

    private static PlannedStep takeSet() {
        return Action.TAKE_SET.of("take a new snapshot set");
    }

    /** Nothing stops the API again. What is wrong from here on is for the next run. */
    private List<PlannedStep> afterApiIsBack(MemberSteps members) {
        if (!history.has(Action.TAKE_SET)) {
            return beforeSet(members);
        }
        boolean isSettled =
                !now.hasLeaders()
                        || now.areApiServersReady()
                        || !now.etcdNames().stream().allMatch(now::hasAllMembers);
        return isSettled || history.has(Action.AWAIT_API_SERVERS)
                ? List.of()
                : List.of(Action.AWAIT_API_SERVERS.of("check the API servers again"));
    }

    /** A node can mount an empty volume as late as during the last check. */
    private List<PlannedStep> beforeSet(MemberSteps members) {
        if (history.last().orElseThrow().action() == Action.ADD_MEMBERS) {
            return List.of(startServing(), takeSet());
        }
        return members.replacingLost(history)
                .filter(any -> strategy.volumeSteps().isEmpty())
                .map(late -> List.of(late, startServing(), takeSet()))
                .orElse(List.of(takeSet()));
    }
}
