package scripts.recovery.plan;

import account.Snapshot;
import account.Volume;

import restore.Proposal;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Placement;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Finds the volumes that the members of an etcd cluster still need. */
public record RebuildVolumes(String etcd, Optional<Rebuild> rebuild, Observation now) {
    /** All volumes that are still to be created. */
    public List<Proposal> proposals() {
        return proposals(now.disks(etcd));
    }

    /** A zone without a node may be down, so its volume waits for the node. */
    public List<Proposal> forRunningNodes() {
        return proposals(now.placement(etcd).present());
    }

    /** Those that are created now. */
    public List<Proposal> due() {
        return lacksQuorum()
                ? proposals(forQuorum(now.placement(etcd).present()))
                : forRunningNodes();
    }

    /** Whether no quorum serves the data that the plan keeps. */
    boolean lacksQuorum() {
        return !now.serves(etcd) || rebuild.filter(Rebuild::formsQuorum).isPresent();
    }

    /** Leaves out the members whose empty volumes can wait until the API is back. */
    List<MemberDisk> forQuorum(List<MemberDisk> members) {

        Placement placement = now.placement(etcd);
        Predicate<MemberDisk> cannotStart =
                disk ->
                        placement
                                .nodeOf(disk)
                                .filter(node -> node.member(etcd).cannotStart())
                                .isPresent();
        List<MemberDisk> missing =
                members.stream()
                        .filter(disk -> disk.is(Kind.MISSING) && snapshotFor(disk).isEmpty())
                        .sorted(
                                Comparator.<MemberDisk, Boolean>comparing(cannotStart::test)
                                        .thenComparing(disk -> placement.nodeOf(disk).isEmpty()))
                        .toList();
        long able =
                members.stream()
                        .filter(disk -> !missing.contains(disk) && !cannotStart.test(disk))
                        .count();
        long needed = Math.max(0, now.etcd(etcd).quorum() - able);
        // Any node of a zone may take a new volume, so a zone gets all of its volumes at once.
        List<String> zones =
                missing.stream().limit(needed).flatMap(disk -> zoneOf(disk).stream()).toList();
        List<MemberDisk> later =
                missing.stream()
                        .skip(needed)
                        .filter(disk -> zoneOf(disk).filter(zones::contains).isEmpty())
                        .toList();
        return members.stream().filter(disk -> !later.contains(disk)).toList();
    }

    private Optional<String> zoneOf(MemberDisk disk) {
        return now.placement(etcd).nodeOf(disk).map(node -> node.instance().zone());
    }

    private List<Proposal> proposals(List<MemberDisk> disks) {
        List<Proposal> all = new ArrayList<>();
        for (MemberDisk disk : disks) {
            Optional<Snapshot> snapshot = snapshotFor(disk);
            if (snapshot.isPresent() && !disk.is(Kind.EMPTY)) {
                all.add(now.proposalsForRebuild().ofSnapshot(snapshot.get(), etcd, disk.member()));
            } else if (disk.is(Kind.MISSING)) {
                all.add(now.proposalsForRebuild().ofNothing(etcd, disk.member()));
            }
        }
        return all;
    }

    /** The lone snapshot, if this is its member and has no volume from it yet. */
    private Optional<Snapshot> snapshotFor(MemberDisk disk) {
        return rebuild.filter(each -> each.origin() == Rebuild.Origin.LONE_SNAPSHOT)
                .filter(each -> each.survivors().contains(disk.member()) && !disk.is(Kind.MEMBER))
                .map(each -> each.data().location())
                .filter(id -> !disk.volume().map(Volume::snapshot).equals(Optional.of(id)))
                .map(now.facts().snapshots()::get);
    }

    /** Whether a single member gets a volume from a snapshot. */
    public boolean restoresOnlyMember() {
        return now.disks(etcd).size() == 1 && snapshotFor(now.disks(etcd).get(0)).isPresent();
    }

    /** Whether a mounted empty volume is in the place of the one from the lone snapshot. */
    public boolean mustDetach() {
        return now.disks(etcd).stream()
                .anyMatch(d -> d.is(Kind.EMPTY) && snapshotFor(d).isPresent());
    }

    /**
     * One step for all these etcd clusters. Empty if their volumes are mounted.
     *
     * @param members those of an etcd cluster that will have a node by then
     */
    static Optional<PlannedStep> step(
            List<RebuildVolumes> all, Function<String, List<MemberDisk>> members) {
        List<String> created = new ArrayList<>();
        Set<String> etcds = new LinkedHashSet<>();
        for (RebuildVolumes volumes : all) {
            for (MemberDisk disk : members.apply(volumes.etcd)) {
                boolean isNew = disk.is(Kind.MISSING) || volumes.snapshotFor(disk).isPresent();
                if (isNew) {
                    created.add(volumes.etcd + "/" + disk.member());
                }
                if (isNew || disk.node().isEmpty()) {
                    etcds.add(volumes.etcd);
                }
            }
        }
        String does =
                created.isEmpty()
                        ? "mount the volumes of %s"
                        : "create and mount volumes for "
                                + String.join(", ", created).replace("%", "%%");
        return Action.PROVIDE_VOLUMES.onAll(etcds, does);
    }
}
