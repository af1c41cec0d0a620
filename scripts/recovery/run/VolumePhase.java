package scripts.recovery.run;

import scripts.recovery.plan.Action;
import scripts.recovery.plan.TagChange;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.Retag;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Phase 3: each failed volume is remounted once, or else retired. Then the tags are corrected. */
record VolumePhase(Steps steps, ApiPhases api, SavePhase saving) {
    private static final Set<ProblemCode> OF_ONE_VOLUME =
            Set.of(ProblemCode.VOLUME_IN_USE, ProblemCode.VOLUME_UNUSABLE);

    /** A volume that cannot be released holds up no other, because those may give a quorum. */
    void repair(Predicate<FailedVolume> isDue) throws Halt {
        // EBS may have recovered since an earlier run has decided to retire a volume.
        repairEach(
                isDue.and(failed -> failed.mayWorkAgain() && !steps.hasDone(Action.STOP_NODES)),
                _ -> Action.REMOUNT_FAILED);
        stopNodes();
        Optional<Halt> stuck =
                repairEach(
                        isDue.and(this::needsOwnStep),
                        failed ->
                                failed.mayRecover() ? Action.REMOUNT_FAILED : Action.RETIRE_FAILED);
        if (stuck.isPresent()) {
            throw stuck.get();
        }
    }

    /**
     * The stop of its node remounts a volume too. None is retired while no data can take its place,
     * unless the next node would mount it again and need another stop.
     */
    private boolean needsOwnStep(FailedVolume failed) {
        return failed.mayRecover()
                ? !failed.isOnNodeToStop()
                : steps.plan().obstacle().isEmpty() || steps.hasDone(Action.STOP_NODES);
    }

    private Optional<Halt> repairEach(
            Predicate<FailedVolume> isDue, Function<FailedVolume, Action> actionFor) throws Halt {
        List<Halt> stuck = new ArrayList<>();
        while (true) {
            steps.review();
            Optional<FailedVolume> next =
                    steps.plan().failedVolumes().stream()
                            .filter(isDue)
                            .filter(each -> !steps.hasDone(actionFor.apply(each), each.id()))
                            .findFirst();
            if (next.isEmpty()) {
                return stuck.stream().findFirst();
            }
            FailedVolume failed = next.get();
            prepare(List.of(failed));
            if (failed.now() != steps.plan().now()) {
                continue; // The state has changed meanwhile.
            }
            steps.once(actionFor.apply(failed), failed.id());
            try {
                repair(failed, actionFor.apply(failed));
            } catch (Halt halt) {
                if (!OF_ONE_VOLUME.contains(halt.code())) {
                    throw halt;
                }
                stuck.add(halt);
                steps.note(actions -> actions.seen().refresh());
            }
        }
    }

    private void repair(FailedVolume failed, Action action) throws Halt {
        Optional<Halt> obstacle = steps.plan().repairs().obstacleOf(failed);
        if (obstacle.isPresent()) {
            throw obstacle.get();
        }
        guard(List.of(failed));
        if (action == Action.RETIRE_FAILED) {
            steps.take(
                    action.on(
                            failed.etcd(),
                            "detach and retire the failed volume of " + failed.name()),
                    actions -> actions.failedVolumes().retire(failed));
        } else {
            String does =
                    failed.mayRecover()
                            ? "remount the volume of %s"
                            : "check whether the volume of %s works again";
            steps.take(
                    action.on(failed.etcd(), does.formatted(failed.name())),
                    actions -> actions.failedVolumes().remount(failed));
        }
    }

    private void stopNodes() throws Halt {
        if (steps.plan().now().toStop().isEmpty() || steps.hasDone(Action.STOP_NODES)) {
            return;
        }
        prepare(onNodesToStop());
        List<FailedVolume> affected = onNodesToStop();
        List<String> ids = steps.plan().now().toStop().stream().map(Node::id).toList();
        guard(affected);
        steps.take(
                Action.STOP_NODES.of("have EC2 force-stop " + String.join(" and ", ids)),
                actions -> {
                    actions.failedVolumes()
                            .aroundStop(
                                    affected,
                                    () -> {
                                        actions.hungNodes().stop(steps.now(), actions.progress());
                                        ids.forEach(actions.record()::forceStopped);
                                    });
                });
    }

    private List<FailedVolume> onNodesToStop() {
        return steps.plan().failedVolumes().stream().filter(FailedVolume::isOnNodeToStop).toList();
    }

    /** Saves what the repair could destroy. */
    private void prepare(List<FailedVolume> volumes) throws Halt {
        saving.saveVolumes();
        List<String> atRisk =
                volumes.stream()
                        .filter(each -> each.needsSnapshotFirst() || each.mayBeAheadOfQuorum())
                        .map(FailedVolume::id)
                        .toList();
        saving.awaitUnreadCopies(copy -> atRisk.contains(copy.name()));
    }

    private void guard(List<FailedVolume> volumes) throws Halt {
        steps.agree();
        for (FailedVolume failed : volumes) {
            steps.note(actions -> actions.failedVolumes().checkBeforeStop(failed));
            if (failed.etcd().equals("main") && failed.isNeededBy("main")) {
                api.hold();
            }
        }
        steps.note(actions -> {
            actions.safetySnapshots()
                    .retakeBeforeFsck(volumes.stream().filter(FailedVolume::mayRecover).toList());
            if (volumes.stream()
                    .anyMatch(failed ->
                            failed.etcd().equals("main") && !failed.now().serves("main"))) {
                actions.programs().pauseDamaged("main");
            }
        });
    }

    /**
     * @param mayWait whether the recovery waits now for the snapshots of an etcd cluster
     */
    void correctTags(Predicate<String> mayWait) throws Halt {
        changeTags();
        SavePhase.awaitSnapshotsOf(
                steps.now().etcdNames().stream()
                        .filter(mayWait)
                        .flatMap(etcd -> steps.plan().repairs().unread(etcd).stream())
                        .toList(),
                steps);
        changeTags();
        for (Retag retag : steps.plan().repairs().retagged()) {
            if (steps.once(retag)) {
                steps.take(
                        Action.RESTART_RETAGGED.on(
                                retag.etcd(), "make etcd-manager read the corrected tags"),
                        actions -> {
                            actions.programs().restart(retag.etcd(), retag.node());
                            actions.record().forget(retag);
                        });
            }
        }
    }

    private void changeTags() throws Halt {
        while (true) {
            steps.review();
            Optional<TagChange> next =
                    steps.plan().repairs().tags().stream()
                            .filter(each -> !hasUnrepairedVolume(steps, each.etcd()))
                            .filter(each ->
                                    !steps.hasDone(Action.FIX_TAGS, each.proposal().plan().id()))
                            .findFirst();
            if (next.isEmpty()) {
                return;
            }
            TagChange change = next.get();
            steps.agree();
            if (change.holder().isPresent()
                    && steps.once(Action.DETACH_SPARE, change.etcd(), change.holder())) {
                steps.take(
                        Action.DETACH_SPARE.on(
                                change.etcd(),
                                "stop etcd %s on "
                                        + change.holder().get()
                                        + ", and detach its spare volume"),
                        actions ->
                                actions.programs()
                                        .stopAndDetach(
                                                change.etcd(), List.of(change.holder().get())));
            } else {
                steps.once(Action.FIX_TAGS, change.proposal().plan().id());
                steps.take(
                        Action.FIX_TAGS.on(change.etcd(), change.does()),
                        actions -> actions.volumes().change(change.proposal()));
            }
        }
    }

    static boolean hasUnrepairedVolume(Steps steps, String etcd) {
        return steps.plan().failedVolumes().stream()
                .filter(failed -> failed.etcd().equals(etcd) && !failed.isOnNodeToStop())
                .anyMatch(failed ->
                        !steps.hasDone(
                                failed.mayRecover() ? Action.REMOUNT_FAILED : Action.RETIRE_FAILED,
                                failed.id()));
    }
}
