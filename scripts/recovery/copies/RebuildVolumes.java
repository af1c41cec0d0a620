package scripts.recovery.copies;

import account.Snapshot;
import account.Volume;

import restore.Proposal;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds the volumes that the members of an etcd cluster still need. */
public record RebuildVolumes(String etcd, Optional<Rebuild> rebuild, Observation now) {
    /** All volumes that are still to be created. */
    public List<Proposal> proposals() {
        return proposals(now.disks(etcd));
    }

    /** A zone without a node may be down, so its volume waits for the node. */
    public List<Proposal> forRunningNodes() {
        return MemberDisk.doubt(now.etcd(etcd)).isEmpty()
                ? proposals(now.placement(etcd).present())
                : List.of();
    }

    public List<Proposal> proposals(List<MemberDisk> disks) {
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

    /** Whether this member gets a new volume. */
    public boolean isNew(MemberDisk disk) {
        return disk.is(Kind.MISSING) || snapshotFor(disk).isPresent();
    }

    /** Whether a snapshot that cannot be read is still to become a volume, and can. */
    boolean lacksRestoredVolume() {
        return now.disks(etcd).stream()
                .filter(disk ->
                        disk.is(Kind.MISSING, Kind.EMPTY)
                                && !now.placement(etcd).leftOut().contains(disk))
                .flatMap(disk -> snapshotFor(disk).stream())
                .anyMatch(snapshot ->
                        !now.record().of(etcd).hasFailedVolumeFrom(snapshot.id(), now.facts()));
    }

    /** Whether a mounted empty volume is in the place of one from a snapshot. */
    public boolean mustDetach() {
        return now.disks(etcd).stream()
                .anyMatch(disk -> disk.is(Kind.EMPTY) && snapshotFor(disk).isPresent());
    }

    /** The snapshot from which this member gets its volume, unless it has that already. */
    private Optional<Snapshot> snapshotFor(MemberDisk disk) {
        Inventory inventory = new Inventory(etcd, now);
        return rebuild.filter(each -> each.origin() == Rebuild.Origin.LONE_SNAPSHOT)
                .filter(each -> each.survivors().contains(disk.member()) && !disk.is(Kind.MEMBER))
                .flatMap(lone ->
                        inventory.snapshots().stream()
                                .filter(item -> item.member().equals(disk.member()))
                                .map(inventory::snapshot)
                                .filter(snapshot ->
                                        snapshot.id().equals(lone.data().location())
                                                || lone.isTo(snapshot.record().set()))
                                .findFirst())
                .filter(snapshot ->
                        !disk.volume().map(Volume::snapshot).equals(Optional.of(snapshot.id())));
    }
}
