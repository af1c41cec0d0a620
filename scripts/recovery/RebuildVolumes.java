package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Instance;
import cluster.ProblemCode;
import cluster.Snapshot;
import cluster.Volume;

import restore.Proposal;
import restore.Proposals;
import restore.RestoreRequest.GuardOverride;
import restore.VolumeSpec;

import scripts.recovery.MemberDisk.Kind;

import sets.SetProof;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Gives every member of a rebuild a volume, and has the nodes mount them. */
record RebuildVolumes(Observations seen, VolumeActions volumes, NodeActions nodes) {
    /** The volumes that are still to be created. */
    static List<Proposal> proposals(Rebuild rebuild, Diagnosis now) {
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
    private static Optional<Snapshot> snapshotFor(MemberDisk disk, Rebuild rebuild, Diagnosis now) {
        String id = rebuild.data().location();
        boolean isDue =
                rebuild.origin() == Rebuild.Origin.LONE_SNAPSHOT
                        && rebuild.survivors().contains(disk.member())
                        && !disk.is(Kind.MEMBER)
                        && disk.volume().filter(volume -> volume.snapshot().equals(id)).isEmpty();
        return isDue ? Optional.ofNullable(now.facts().snapshots().get(id)) : Optional.empty();
    }

    /** Whether a mounted empty volume is in the place of the one from the lone snapshot. */
    private static boolean mustDetach(Rebuild rebuild, Diagnosis now) {
        return MemberDisk.of(now.etcd(rebuild.etcd()), now).stream()
                .anyMatch(d -> d.is(Kind.EMPTY) && snapshotFor(d, rebuild, now).isPresent());
    }

    /** What is left to do, for the plan. Empty if every member's volume is mounted. */
    static Optional<String> description(Rebuild rebuild, Diagnosis now) {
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

    /** A rejoin does not wait for missing nodes if the running ones are enough for a quorum. */
    void provide(Rebuild rebuild) throws Halt {
        if (mustDetach(rebuild, seen.now())) {
            seen.stopped().stopping(seen.now().nodeIds(), List.of(rebuild.etcd()), seen.now());
            nodes.stopAndDetach(rebuild.etcd(), seen.now().nodeIds());
            seen.recheck();
        }
        for (int left = proposals(rebuild, seen.now()).size(); left > 0; left--) {
            volumes.create(proposals(rebuild, seen.now()).get(0), seen.now());
            seen.recheck();
        }
        mountOnRunningNodes(rebuild);
        if (!rebuild.rejoins() || !isEnoughToRejoin(rebuild)) {
            mountAll(rebuild);
        }
    }

    private boolean isEnoughToRejoin(Rebuild rebuild) {
        List<String> mounted =
                seen.disks(rebuild).stream()
                        .filter(disk -> disk.node().isPresent())
                        .map(MemberDisk::member)
                        .toList();
        return mounted.containsAll(rebuild.survivors())
                && mounted.size() >= seen.etcd(rebuild).quorum();
    }

    /** Launches the nodes that are missing. */
    void mountAll(Rebuild rebuild) throws Halt {
        List<String> zones = unmounted(rebuild).stream().map(Volume::zone).distinct().toList();
        if (zones.isEmpty()) {
            return;
        }
        nodes.launch(zones);
        seen.recheck();
        mountOnRunningNodes(rebuild);
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (disk.node().isEmpty()) {
                String member = rebuild.etcd() + "/" + disk.member();
                throw new Halt(
                        ProblemCode.STEP_FAILED,
                        "No node has mounted a volume for " + member + ".");
            }
        }
    }

    /** A restart spares the minute that etcd-manager sleeps between its searches for a volume. */
    private void mountOnRunningNodes(Rebuild rebuild) throws Halt {
        EtcdCluster etcd = seen.etcd(rebuild);
        List<Instance> waiting = new ArrayList<>(seen.now().facts().runningNodes(etcd.cluster()));
        for (MemberDisk disk : seen.disks(rebuild)) {
            waiting.removeIf(node -> disk.node().isPresent() && disk.nodeId().equals(node.id()));
        }
        List<String> zones = unmounted(rebuild).stream().map(Volume::zone).toList();
        waiting.removeIf(node -> !zones.contains(node.zone()));
        if (waiting.isEmpty()) {
            return;
        }
        List<String> ids = waiting.stream().map(Instance::id).toList();
        nodes.startEtcd(rebuild.etcd(), ids);
        nodes.awaitMounts(rebuild.etcd(), ids);
        seen.recheck();
    }

    private List<Volume> unmounted(Rebuild rebuild) {
        return seen.disks(rebuild).stream()
                .filter(disk -> disk.is(Kind.UNMOUNTED))
                .map(disk -> disk.volume().orElseThrow())
                .toList();
    }
}
