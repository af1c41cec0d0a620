package scripts.recovery.plan;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.Switchover;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Lists the steps on the nodes that lead to a writable quorum. Whatever can fail on bad data comes
 * before anything stops. A step acts on all etcd clusters that need it, so that their waits
 * overlap.
 */
record RebuildSteps(Observation now, Strategy strategy, History history) {
    List<PlannedStep> steps() {
        List<Rebuild> all = strategy.rebuilds();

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
        stopping(switches.toStop()).ifPresent(steps::add);
        steps.addAll(switches.switching());

        Action.AWAIT_LEADER
                .onAll(
                        withoutQuorum().stream().filter(etcd -> !formsQuorum(etcd)).toList(),
                        "wait for a leader of %s")
                .ifPresent(steps::add);
        etcds(all, r -> r.origin() == Origin.COMPACTION)
                .forEach(etcd -> steps.addAll(compacting(etcd)));
        return steps;
    }

    /**
     * Only a switch of main stops the API servers. After one of events or leases, kube-apiserver
     * 1.34.3 reconnects and reloads its cache.
     */
    private Optional<PlannedStep> stopping(List<String> etcds) {
        if (etcds.isEmpty()) {
            return Optional.empty();
        }
        String names = "etcd " + String.join(" and ", etcds);
        boolean keepsApi = now.serves("main") && now.runsApiOnQuorum() && !formsQuorum("main");
        return Optional.of(
                keepsApi
                        ? Action.STOP_ETCD.on(etcds, now.nodeIds(), "stop " + names)
                        : Action.STOP.on(
                                etcds, now.nodeIds(), "stop the API servers and " + names));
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
                        .filter(Rebuild::awaitsMount)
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

    /** A survivor is saved at once. All replaced data is saved later, when it no longer changes. */
    private boolean mustBeSaved(Rebuild rebuild) {
        if (rebuild.origin() == Origin.COMPACTION) {
            return !now.record().hasCopied(rebuild.key());
        }
        boolean usesSurvivor =
                rebuild.origin() == Origin.MEMBER_FILES
                        && !rebuild.isGoBack()
                        && !now.serves(rebuild.etcd())
                        && now.sourceOf(rebuild)
                                .filter(disk -> !disk.is(MemberDisk.Kind.MEMBER))
                                .isEmpty();
        return usesSurvivor
                && SwitchSteps.mustBeStaged(rebuild, now)
                && now.record().startedSets().isEmpty();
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
