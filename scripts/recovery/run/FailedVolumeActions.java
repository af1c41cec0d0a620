package scripts.recovery.run;

import account.Snapshot;

import cluster.VolumeHealth;

import image.Inspected;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.Consent;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.UnusableCopy;
import scripts.recovery.state.VolumeRepair;
import scripts.recovery.state.VolumeRepair.Stage;
import scripts.recovery.state.VolumeUsers;

import tags.ProblemCode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Saves, remounts and retires failed volumes. Each method can be repeated. */
record FailedVolumeActions(
        Watch seen, NodeActions nodes, VolumeActions volumes, Journal journal, Progress progress) {

    private static final Duration LONGEST_START = Duration.ofSeconds(90);
    private static final Duration LONGEST_MOUNT = Duration.ofMinutes(3);

    /**
     * Returns whether the snapshots have started. The recovery goes on without, because the volumes
     * are kept.
     */
    boolean save(List<FailedVolume> targets) throws Halt {
        Optional<String> set = snapshot(targets);
        for (FailedVolume failed : targets) {
            if (failed.commits()) {
                copyDatabase(failed);
            }
        }
        journal.save();
        return set.isPresent();
    }

    /**
     * Throws if the operator expects the quorum that needs this volume to stay up. A volume that
     * still serves the only copy may never mount again, so it must also be restorable from its
     * snapshot.
     */
    void checkBeforeStop(FailedVolume failed) throws Halt {
        Optional<Halt> objection = new Consent(seen.plan()).objectionTo(failed);
        if (objection.isPresent()) {
            throw objection.get();
        }
        if (failed.commits() && failed.needsSnapshotFirst() && !isRestorable(failed)) {
            throw new Halt(
                    ProblemCode.QUORUM_ANSWERS,
                    "%s still serves from %s, which has no readable new snapshot. It was not stopped."
                            .formatted(failed.name(), failed.id()));
        }
    }

    private boolean isRestorable(FailedVolume failed) throws Halt {
        Optional<Snapshot> snapshot = failed.savedIn();
        Optional<Inspected> read =
                snapshot.isEmpty() ? Optional.empty() : seen.readings().snapshot(snapshot.get());
        if (read.isEmpty() || !read.get().data().canStart()) {
            return false;
        }
        try {
            seen.readings().member(read.get());
            return true;
        } catch (UnusableCopy damaged) {
            return false;
        }
    }

    /** Returns the name of the snapshot set, if it has started. */
    Optional<String> snapshot(List<FailedVolume> targets) throws Halt {
        Optional<String> set = volumes.tryStartingSet(List.of());
        String name = set.orElse(VolumeRepair.NO_SET);
        targets.forEach(failed -> record(failed, failed.repair().savedIn(name)));
        return set;
    }

    /** The copy is in addition to the snapshot, so it may fail. */
    private void copyDatabase(FailedVolume failed) throws Halt {
        try {
            nodes.saveMember(failed.etcd(), failed.holder().orElseThrow().id());
        } catch (Halt unsaved) {
            progress.haltIfInterrupted();
            progress.detail("Continuing without this copy: " + unsaved.getMessage());
        }
    }

    /** etcd-manager runs fsck when it mounts a volume that is not mounted yet. */
    void remount(FailedVolume failed) throws Halt {
        withMemberStopped(failed, Stage.REMOUNTING, () -> {});
        record(failed, failed.repair().in(Stage.REMOUNTED));
        seen.forgetFileChecks(failed.id());
        journal.save();
        progress.poll(
                LONGEST_MOUNT,
                List.of(Duration.ofSeconds(2)),
                () -> signOf(failed) != VolumeHealth.UNKNOWN);
        if (signOf(failed) == VolumeHealth.WORKS) {
            record(failed, failed.repair().working());
            if (failed.isOnNodeToStop()) {
                seen.record().spare(failed.holder().orElseThrow().id());
            }
        }
        awaitMembers(failed);
    }

    private VolumeHealth signOf(FailedVolume failed) {
        return seen.look().asked().stream()
                .filter(node -> node.holds(failed.volume()))
                .findFirst()
                .map(node -> node.volume(failed.volume()).health())
                .orElse(VolumeHealth.PENDING);
    }

    /** The next repair can stop a member on another node, so those of this node must be back. */
    private void awaitMembers(FailedVolume failed) throws Halt {
        if (failed.holder().isPresent() && seen.plan().failedVolumes().size() > 1) {
            List<Duration> pauses = List.of(Duration.ofSeconds(2), Duration.ofSeconds(5));
            progress.poll(LONGEST_START, pauses, () -> !isAnyStarting(failed, seen.look()));
        }
    }

    private static boolean isAnyStarting(FailedVolume failed, Observation now) {
        Node before = failed.holder().orElseThrow();
        for (String etcd : now.etcdNames()) {
            List<MemberDisk> members = now.disks(etcd, disk -> disk.is(MemberDisk.Kind.MEMBER));
            boolean isAwaited = etcd.equals(failed.etcd()) || before.member(etcd).serves();
            boolean isSilent =
                    members.stream()
                            .anyMatch(disk ->
                                    disk.nodeId().equals(before.id()) && !disk.serves(etcd));
            if (isAwaited
                    && isSilent
                    && (now.serves(etcd) || now.commits(etcd).canElect(members))) {
                return true;
            }
        }
        return false;
    }

    void retire(FailedVolume failed) throws Halt {
        withMemberStopped(
                failed,
                Stage.RETIRING,
                () -> {
                    orStopNode(
                            () -> nodes.forceDetach(failed.id()),
                            () -> nodes.checkDetach(failed.id()));
                    volumes.retire(failed);
                });
        awaitMembers(failed);
    }

    /** The stop of their nodes ends the evidence, so the record must know what follows it. */
    void aroundStop(List<FailedVolume> affected, Progress.Work stop) throws Halt {
        List<FailedVolume> remounted = affected.stream().filter(FailedVolume::mayRecover).toList();
        affected.stream()
                .filter(failed -> !remounted.contains(failed))
                .forEach(failed -> record(failed, failed.repair().in(Stage.RETIRING)));
        journal.save();
        stop.run();
        remounted.forEach(failed -> record(failed, failed.repair().in(Stage.REMOUNTED)));
    }

    private void withMemberStopped(FailedVolume failed, Stage stage, Progress.Work work)
            throws Halt {
        if (failed.commits()) {
            haltIfInUse(failed, failed.holder().orElseThrow().id());
        }
        VolumeRepair before = failed.repair();
        EtcdRecord record = seen.record().of(failed.etcd());
        boolean wereOthersStopped = record.isStopped();
        record(failed, before.in(stage));
        record.stopped(wereOthersStopped || failed.holder().isPresent());
        journal.save();
        if (failed.holder().isEmpty()) {
            work.run();
            return;
        }
        String node = failed.holder().get().id();
        seen.stopped().stopping(node, failed.etcd());
        try {
            orStopNode(
                    () -> nodes.releaseFailed(failed.etcd(), node, failed.id()),
                    () -> haltIfInUse(failed, node));
        } catch (Halt stuck) {
            if (stuck.code() == ProblemCode.VOLUME_IN_USE && failed.commits()) {
                nodes.beginStartingEtcd(failed.etcd(), List.of(node));
                record(failed, before);
            }
            if (before.stage() == Stage.RETIRING) {
                record(failed, before);
            }
            throw stuck;
        }
        work.run();
        nodes.beginStartingEtcd(failed.etcd(), List.of(node));
        record.stopped(wereOthersStopped);
    }

    private void haltIfInUse(FailedVolume failed, String node) throws Halt {
        VolumeUsers users = nodes.usersOf(failed.id(), node);
        if (!users.processes().isEmpty()) {
            String message = failed.id() + " is in use by " + users.description() + ".";
            throw new Halt(ProblemCode.VOLUME_IN_USE, message, Optional.of(users));
        }
    }

    /**
     * The advice after VOLUME_UNUSABLE is --stop-node, which a dropped connection must not lead to.
     *
     * @param ruleOutOtherCauses throws if it finds one
     */
    private static void orStopNode(Progress.Work work, Progress.Work ruleOutOtherCauses)
            throws Halt {
        String failure = "";
        for (int attempt = 0; attempt < 2; attempt++) {
            try {
                work.run();
                return;
            } catch (Halt failed) {
                ruleOutOtherCauses.run();
                failure = failed.getMessage();
            }
        }
        throw new Halt(ProblemCode.VOLUME_UNUSABLE, failure);
    }

    private void record(FailedVolume failed, VolumeRepair repair) {
        seen.record().of(failed.etcd()).repairing(repair);
    }
}
