package scripts.recovery.run;

import cluster.VolumeHealth;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.PlannedStep;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.EtcdRecord;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;
import scripts.recovery.state.VolumeRepair;
import scripts.recovery.state.VolumeRepair.Stage;
import scripts.recovery.state.VolumeUsers;

import tags.ProblemCode;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Saves, remounts and retires failed volumes. Each method can be repeated. */
record FailedVolumeActions(
        Watch seen, NodeActions nodes, VolumeActions volumes, Journal journal, Progress progress) {

    private static final Duration LONGEST_START = Duration.ofSeconds(90);
    private static final Duration LONGEST_MOUNT = Duration.ofMinutes(3);

    /** A snapshot that fails does not stop the recovery, because the volume itself is kept. */
    void save(PlannedStep step) throws Halt {
        RecoveryPlan plan = seen.plan();
        Optional<String> set = snapshot(targets(step));

        for (FailedVolume failed : targets(step)) {
            if (failed.commits()) {
                copyDatabase(failed);
            }
        }
        if (set.isPresent()) {
            Stream.concat(Stream.of(plan), plan.fallback().stream())
                    .flatMap(each -> each.rebuilds().stream())
                    .forEach(rebuild -> seen.record().copied(rebuild.key()));
        }
        journal.save();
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
    void remount(PlannedStep step) throws Halt {
        FailedVolume failed = targets(step).get(0);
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

    void retire(PlannedStep step) throws Halt {
        FailedVolume failed = targets(step).get(0);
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
    void aroundStop(Progress.Work stop) throws Halt {
        List<FailedVolume> affected =
                seen.plan().failedVolumes().stream().filter(FailedVolume::isOnNodeToStop).toList();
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

    private List<FailedVolume> targets(PlannedStep step) {
        return seen.plan().failedVolumes().stream()
                .filter(each -> step.volumes().contains(each.id()))
                .toList();
    }

    private void record(FailedVolume failed, VolumeRepair repair) {
        seen.record().of(failed.etcd()).repairing(repair);
    }
}
