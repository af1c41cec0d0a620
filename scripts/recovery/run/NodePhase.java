package scripts.recovery.run;

import account.Instance;
import account.Volume;

import scripts.recovery.copies.RebuildVolumes;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Members;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Switchover;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Phase 4: each member gets a node and a mounted volume, so that later phases go by its files. */
record NodePhase(Steps steps) {
    /**
     * A quorum does not wait for a node that it can do without. Returns whether anything was due.
     */
    boolean provideForQuorums() throws Halt {
        steps.review();
        SavePhase.awaitSnapshotsOf(
                steps.plan().down().stream()
                        .flatMap(etcd -> unreadSurvivors(etcd).stream())
                        .toList(),
                steps);
        List<String> down = steps.plan().down();
        if (down.isEmpty()) {
            return false;
        }
        new ApiPhases(steps).holdUnlessMainIsGood();
        releaseVolumes();
        if (steps.once(this, zonesFor(down)) && launch(down, () -> zonesFor(down))) {
            return true;
        }
        Map<String, List<MemberDisk>> wanted = new LinkedHashMap<>();
        for (String etcd : down) {
            Members members = new Members(etcd, steps.now());
            List<MemberDisk> present = new ArrayList<>(steps.withNodes(etcd));
            present.removeAll(members.startingLast());
            if (steps.plan().strategy().switches(etcd)
                    || present.stream()
                            .anyMatch(disk ->
                                    disk.node().isEmpty() && members.voters().contains(disk))) {
                wanted.put(etcd, present);
            }
        }
        return !provideVolumes(wanted).isEmpty();
    }

    /**
     * The volumes that only their snapshots can show, if a start without the best of them could
     * lose writes.
     */
    private List<String> unreadSurvivors(String etcd) {
        RecoveryPlan plan = steps.plan();
        Observation expected = plan.expected();
        int withData =
                expected.disks(
                                etcd,
                                disk -> !disk.is(MemberDisk.Kind.MISSING, MemberDisk.Kind.EMPTY))
                        .size();
        // Exactly a quorum elects the member with the longest log.
        if (withData <= expected.etcd(etcd).quorum()
                || Observation.isExpendable(etcd)
                || !plan.now().whySnapshotsAreUnread().isEmpty()) {
            return List.of();
        }
        List<String> unread =
                plan.strategy().selection(etcd).stream()
                        .flatMap(found -> found.ranking().survivors().stream())
                        .filter(copy -> !copy.isRead())
                        .map(DataCopy::name)
                        .filter(id ->
                                plan.now().mounted(etcd, id).isEmpty()
                                        && expected.record().of(etcd).volumeRepair(id).isEmpty())
                        .toList();
        return unread.size() > 1 ? unread : List.of();
    }

    /** Returns the members that it has given a volume, as etcd/member. */
    List<String> provideForAll(List<String> etcds) throws Halt {
        releaseVolumes();
        launch(
                etcds,
                () -> etcds.stream().flatMap(this::zonesOfAbsent).distinct().sorted().toList());
        Map<String, List<MemberDisk>> wanted = new LinkedHashMap<>();
        etcds.forEach(etcd -> wanted.put(etcd, steps.withNodes(etcd)));
        return provideVolumes(wanted);
    }

    private Stream<String> zonesOfAbsent(String etcd) {
        List<MemberDisk> present = steps.withNodes(etcd);
        return steps.now().disks(etcd, disk -> !present.contains(disk)).stream()
                .flatMap(disk -> steps.now().placement(etcd).zoneToLaunch(disk).stream());
    }

    private List<String> zonesFor(List<String> down) {
        Observation now = steps.now();
        List<String> later =
                down.stream()
                        .flatMap(etcd -> new Members(etcd, now).startingLast().stream())
                        .map(disk -> disk.volume().orElseThrow().zone())
                        .toList();
        List<String> zones =
                down.stream()
                        .filter(this::needsAnotherNode)
                        .flatMap(this::zonesOfAbsent)
                        .distinct()
                        .sorted()
                        .toList();
        return later.containsAll(zones)
                ? zones
                : zones.stream().filter(zone -> !later.contains(zone)).toList();
    }

    private boolean needsAnotherNode(String etcd) {
        Observation now = steps.now();
        Members members = new Members(etcd, now);
        Optional<Rebuild> rebuild =
                steps.plan().strategy().rebuild(etcd).filter(Rebuild::formsQuorum);
        List<MemberDisk> voters = new ArrayList<>(steps.withNodes(etcd));
        voters.removeAll(members.startingLast());
        if (rebuild.isEmpty()) {
            voters.retainAll(members.voters());
        }
        Switchover.of(etcd, now)
                .filter(Switchover::isDecided)
                .filter(Switchover::isUnderWay)
                .ifPresent(decided -> voters.retainAll(decided.disks()));
        List<String> needed =
                new ArrayList<>(
                        rebuild.filter(Rebuild::awaitsMount)
                                .map(Rebuild::survivors)
                                .orElse(List.of()));
        needed.removeAll(MemberDisk.names(members.startingLast()));
        return voters.size() < now.etcd(etcd).quorum()
                || !MemberDisk.names(voters).containsAll(needed);
    }

    /**
     * @param awaited the zones that still need a node
     */
    private boolean launch(List<String> etcds, Supplier<List<String>> awaited) throws Halt {
        List<String> zones = awaited.get();
        if (zones.isEmpty()) {
            return false;
        }
        steps.agree();
        zones.forEach(zone -> steps.once(Action.LAUNCH_NODES, zone));
        steps.take(
                Action.LAUNCH_NODES.on(etcds, "start the nodes in " + String.join(", ", zones)),
                actions -> actions.launches().launch(zones, awaited));
        return true;
    }

    /** A node that is being terminated may write until it has stopped. */
    private void releaseVolumes() throws Halt {
        release();
        List<String> running = leaving(node -> !node.isOff());
        if (!running.isEmpty() && steps.once(Action.AWAIT_TERMINATION, running)) {
            steps.take(
                    Action.AWAIT_TERMINATION.of(
                            "wait for the termination of " + String.join(" and ", running)),
                    actions -> actions.launches().awaitTermination());
            release();
        }
    }

    private void release() throws Halt {
        List<String> off = leaving(Instance::isOff);
        if (!off.isEmpty() && steps.once(Action.RELEASE_VOLUMES, off)) {
            steps.take(
                    Action.RELEASE_VOLUMES.of(
                            "detach the volumes of "
                                    + String.join(" and ", off)
                                    + ", which Auto Scaling is terminating"),
                    actions -> actions.nodes().releaseVolumes(off));
        }
    }

    private List<String> leaving(Predicate<Instance> wanted) {
        return steps.now().leaving().stream().filter(wanted).map(Instance::id).toList();
    }

    private List<String> provideVolumes(Map<String, List<MemberDisk>> wanted) throws Halt {
        Map<String, List<String>> due = new LinkedHashMap<>();
        List<String> all = new ArrayList<>();
        List<String> created = new ArrayList<>();
        for (String etcd : wanted.keySet()) {
            RebuildVolumes volumes =
                    new RebuildVolumes(etcd, steps.plan().strategy().rebuild(etcd), steps.now());
            for (MemberDisk disk : wanted.get(etcd)) {
                if ((volumes.isNew(disk) || disk.node().isEmpty())
                        && steps.once(
                                Action.PROVIDE_VOLUMES,
                                etcd,
                                disk.member(),
                                disk.volume().map(Volume::id))) {
                    due.computeIfAbsent(etcd, _ -> new ArrayList<>()).add(disk.member());
                    all.add(etcd + "/" + disk.member());
                    created.addAll(volumes.isNew(disk) ? List.of(all.getLast()) : List.of());
                }
            }
        }
        if (!due.isEmpty()) {
            steps.agree();
            String does =
                    created.isEmpty()
                            ? "mount the volumes of %s"
                            : "create and mount volumes for " + String.join(", ", created);
            steps.take(
                    Action.PROVIDE_VOLUMES.on(List.copyOf(due.keySet()), does),
                    actions -> new VolumeSupply(actions, due).provide());
        }
        return all;
    }
}
