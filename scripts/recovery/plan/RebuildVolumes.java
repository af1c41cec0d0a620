package scripts.recovery.plan;

import cluster.Snapshot;

import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.GuardOverride;
import restore.VolumeSpec;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;

import sets.SetProof;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the volumes that a rebuild still needs. */
public final class RebuildVolumes {
    private RebuildVolumes() {}

    /** The volumes that are still to be created. */
    public static List<Proposal> proposals(Rebuild rebuild, Observation now) {
        Proposals.Options options =
                new Proposals.Options(
                        Optional.empty(),
                        VolumeSpec.Wish.NONE,
                        Set.of(GuardOverride.FOR_REBUILD),
                        set -> SetProof.UNREAD);
        Proposals proposals = new Proposals(now.facts(), now.cluster(), List.of(), options);
        List<Proposal> all = new ArrayList<>();
        for (MemberDisk disk : MemberDisk.of(now.etcd(rebuild.etcd()), now)) {
            Optional<Snapshot> snapshot = snapshotFor(disk, rebuild, now);
            if (snapshot.isPresent() && !disk.is(Kind.EMPTY)) {
                all.add(0, proposals.ofSnapshot(snapshot.get(), rebuild.etcd(), disk.member()));
            } else if (disk.is(Kind.MISSING)) {
                all.add(proposals.ofNothing(rebuild.etcd(), disk.member()));
            }
        }
        return all;
    }

    /** The lone snapshot, if this is its member and has no volume from it yet. */
    private static Optional<Snapshot> snapshotFor(
            MemberDisk disk, Rebuild rebuild, Observation now) {
        String id = rebuild.data().location();
        boolean isDue =
                rebuild.origin() == Rebuild.Origin.LONE_SNAPSHOT
                        && rebuild.survivors().contains(disk.member())
                        && !disk.is(Kind.MEMBER)
                        && disk.volume().filter(volume -> volume.snapshot().equals(id)).isEmpty();
        return isDue ? Optional.ofNullable(now.facts().snapshots().get(id)) : Optional.empty();
    }

    /** Whether a mounted empty volume is in the place of the one from the lone snapshot. */
    public static boolean mustDetach(Rebuild rebuild, Observation now) {
        return MemberDisk.of(now.etcd(rebuild.etcd()), now).stream()
                .anyMatch(d -> d.is(Kind.EMPTY) && snapshotFor(d, rebuild, now).isPresent());
    }

    /** What is left to do, for the plan. Empty if every member's volume is mounted. */
    static Optional<String> description(Rebuild rebuild, Observation now) {
        List<String> created = new ArrayList<>();
        boolean areMounted = true;
        for (MemberDisk disk : MemberDisk.of(now.etcd(rebuild.etcd()), now)) {
            areMounted &= disk.node().isPresent();
            if (disk.is(Kind.MISSING) || snapshotFor(disk, rebuild, now).isPresent()) {
                created.add(rebuild.etcd() + "/" + disk.member());
            }
        }
        if (!created.isEmpty()) {
            return Optional.of("create and mount volumes for " + String.join(", ", created));
        }
        return areMounted
                ? Optional.empty()
                : Optional.of("mount the volumes of " + rebuild.etcd());
    }
}
