package scripts.recovery.plan;

import scripts.recovery.state.Commits;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Switchover;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Lists the steps on the nodes that lead to a writable quorum. Whatever can fail on bad data comes
 * before anything stops. A step acts on all etcd clusters that need it, so that their waits
 * overlap.
 */
record RebuildSteps(Observation now, Strategy strategy, History history) {
    List<PlannedStep> steps() {
        List<Rebuild> all = strategy.rebuilds();
        List<Rebuild> leaderless =
                all.stream().filter(Rebuild::rejoins).filter(r -> !now.serves(r.etcd())).toList();
        SwitchSteps switches = new SwitchSteps(now, all, history);
        List<PlannedStep> steps = new ArrayList<>();
        Action.SAVE_VOLUMES
                .onAll(etcds(all, this::mustBeSaved), "save the volumes")
                .ifPresent(steps::add);
        if (launchesNodes()) {
            steps.add(PlannedStep.launching(withoutQuorum(), now));
        }
        List<RebuildVolumes> volumes = withoutQuorum().stream().map(this::volumes).toList();
        RebuildVolumes.step(volumes, this::mountedForQuorum).ifPresent(steps::add);
        steps.addAll(switches.staging());
        Action.CHECK_SURVIVORS
                .onAll(
                        etcds(leaderless, r -> !history.has(Action.CHECK_SURVIVORS, r.etcd())),
                        "check that new members can join %s")
                .ifPresent(steps::add);
        List<String> toStop = switches.toStop();
        // While main serves, the API is up, and a rejoin of events must not take it down.
        boolean rejoinsMain = leaderless.stream().anyMatch(each -> each.etcd().equals("main"));
        if (!toStop.isEmpty() || rejoinsMain && !history.has(Action.STOP)) {
            String what = toStop.isEmpty() ? "" : " and etcd " + String.join(" and ", toStop);
            steps.add(Action.STOP.on(toStop, now.nodeIds(), "stop the API servers" + what));
        }
        steps.addAll(switches.switching());
        steps.addAll(rejoining(leaderless));
        Action.AWAIT_LEADER
                .onAll(
                        withoutQuorum().stream().filter(this::electsByItself).toList(),
                        "wait for a leader of %s")
                .ifPresent(steps::add);
        etcds(all, r -> r.origin() == Origin.COMPACTION || keepsQuotaAlarm(r))
                .forEach(etcd -> steps.addAll(compacting(etcd)));
        return steps;
    }

    /** The next plan has the compaction. This one shows it, so that the operator knows. */
    private boolean keepsQuotaAlarm(Rebuild rebuild) {
        Commits commits = now.commits(rebuild.etcd());
        return rebuild.rejoins() && commits.isOverQuota();
    }

    /** The etcd clusters whose quorum these steps form. */
    List<String> withoutQuorum() {
        return strategy.onNodes().stream().filter(etcd -> volumes(etcd).lacksQuorum()).toList();
    }

    private RebuildVolumes volumes(String etcd) {
        return new RebuildVolumes(etcd, strategy.rebuild(etcd), now);
    }

    private boolean formsQuorum(String etcd) {
        return strategy.plans(etcd, Rebuild::formsQuorum);
    }

    private boolean electsByItself(String etcd) {
        return !formsQuorum(etcd)
                || now.serves(etcd) && strategy.rebuild(etcd).orElseThrow().rejoins();
    }

    boolean launchesNodes() {
        return withoutQuorum().stream().anyMatch(this::needsAnotherNode);
    }

    private boolean needsAnotherNode(String etcd) {
        Placement placement = now.placement(etcd);
        List<MemberDisk> voters = new ArrayList<>(placement.present());
        if (!formsQuorum(etcd)) {
            voters.retainAll(Survivors.voters(etcd, now));
        }
        Switchover.of(etcd, now)
                .filter(Switchover::isDecided)
                .filter(Switchover::isUnderWay)
                .ifPresent(decided -> voters.retainAll(decided.disks()));
        List<String> needed =
                strategy.rebuild(etcd)
                        .filter(Rebuild::rejoins)
                        .map(Rebuild::survivors)
                        .orElse(List.of());
        boolean areEnough =
                voters.size() >= now.etcd(etcd).quorum()
                        && MemberDisk.names(voters).containsAll(needed);
        return !areEnough && !placement.zonesToLaunch().isEmpty();
    }

    /** The members whose volumes these steps mount. */
    List<MemberDisk> mountedForQuorum(String etcd) {
        if (!withoutQuorum().contains(etcd)) {
            return List.of();
        }
        Placement placement = now.placement(etcd);
        List<MemberDisk> members =
                new ArrayList<>(formsQuorum(etcd) ? now.disks(etcd) : Survivors.voters(etcd, now));
        members.removeAll(launchesNodes() ? placement.leftOut() : placement.absent());
        return volumes(etcd).forQuorum(members);
    }

    private static List<String> etcds(List<Rebuild> rebuilds, Predicate<Rebuild> wanted) {
        return rebuilds.stream().filter(wanted).map(Rebuild::etcd).toList();
    }

    /** The data that a backup replaces is saved later, when it no longer changes. */
    private boolean mustBeSaved(Rebuild rebuild) {
        return List.of(Origin.SURVIVORS, Origin.COMPACTION).contains(rebuild.origin())
                && !now.record().hasCopied(rebuild.key());
    }

    private List<PlannedStep> rejoining(List<Rebuild> rejoins) {
        List<PlannedStep> steps = new ArrayList<>();
        List<String> quorums = new ArrayList<>();
        for (Rebuild rejoin : rejoins) {
            if (!Survivors.toSetAside(rejoin, now).isEmpty()) {
                steps.add(
                        Action.SET_ASIDE.on(
                                rejoin.etcd(),
                                "set the old data of %s/%s aside"
                                        .formatted(
                                                rejoin.etcd(),
                                                String.join(" and ", rejoin.discarded()))));
            }
            quorums.add(
                    "of " + rejoin.etcd() + " around " + String.join(" and ", rejoin.survivors()));
        }
        if (!rejoins.isEmpty()) {
            steps.add(
                    Action.FORM_QUORUM.on(
                            etcds(rejoins, any -> true),
                            List.of(),
                            "rebuild the quorum " + String.join(", and ", quorums)));
        }
        return steps;
    }

    private List<PlannedStep> compacting(String etcd) {
        List<PlannedStep> steps = new ArrayList<>();
        steps.add(Action.COMPACT.on(etcd, "compact " + etcd + "; this discards only history"));
        steps.add(Action.DEFRAGMENT.on(etcd, "defragment one member at a time"));
        steps.removeIf(step -> history.has(step.action(), etcd));
        steps.add(Action.DISARM.on(etcd, "disarm the alarm"));
        return steps;
    }
}
