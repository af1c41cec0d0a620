package scripts.recovery.plan;

import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Machine;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The steps for failed volumes, which come before all others. Each is saved, remounted once if that
 * can help, and otherwise retired. The rest of the plan is that of the expected state, in which a
 * retired volume is as good as deleted.
 */
record VolumeRepairs(List<FailedVolume> failed, Observation now, History history) {
    static VolumeRepairs of(Observation now, History history) {
        List<FailedVolume> failed = new ArrayList<>(FailedVolume.in(now));
        // Each repair that succeeds gives the next one a member more to spare.
        failed.sort(
                Comparator.comparing((FailedVolume each) -> history.stuck().contains(each.id()))
                        .thenComparing(each -> !each.etcd().equals("main"))
                        .thenComparing(FailedVolume::commits)
                        .thenComparing(each -> !each.mayRecover()));
        return new VolumeRepairs(
                history.has(Action.START_SERVING) ? List.of() : failed, now, history);
    }

    VolumeRepairs only(Predicate<FailedVolume> wanted) {
        return new VolumeRepairs(failed.stream().filter(wanted).toList(), now, history);
    }

    Observation expected() {
        Observation expected = now;
        for (FailedVolume each : failed) {
            expected = expected.afterRepairing(each.id());
        }
        return expected;
    }

    /** These steps, followed by those of the expected state. */
    List<PlannedStep> before(List<PlannedStep> rest) {
        // The first step saves all volumes.
        List<PlannedStep> later =
                rest.stream()
                        .filter(step -> step.action() != Action.STOP_NODES)
                        .filter(step -> step.action() != Action.SAVE_VOLUMES)
                        .toList();
        return inOrder(retrying(), saving(), stopping(), repairing(), later);
    }

    /**
     * The steps that give up no data, for a plan that cannot go further yet. A volume is retired
     * only around the stop of a node, which would otherwise mount it again and need another stop.
     */
    List<PlannedStep> harmless() {
        if (!now.toStop().isEmpty()) {
            return inOrder(
                    unlessBlocked(retrying()),
                    saving(),
                    stopping(),
                    unlessBlocked(repairing()),
                    launching());
        }
        if (history.has(Action.STOP_NODES)) {
            return inOrder(unlessBlocked(inOrder(savingOnce(), repairing())), launching());
        }
        return unlessBlocked(inOrder(retrying(), savingOnce(), remounting()));
    }

    private List<PlannedStep> unlessBlocked(List<PlannedStep> steps) {
        return obstacle().isPresent() ? List.of() : steps;
    }

    @SafeVarargs
    private static List<PlannedStep> inOrder(List<PlannedStep>... parts) {
        List<PlannedStep> steps = new ArrayList<>();
        for (List<PlannedStep> part : parts) {
            steps.addAll(part);
        }
        return steps;
    }

    /**
     * etcd-manager runs fsck at the next mount, and formats a volume that it does not recognise.
     */
    private List<PlannedStep> saving() {
        List<FailedVolume> targets = failed.stream().filter(this::needsSnapshot).toList();
        String volumes = targets.size() == 1 ? "volume" : "volumes";
        String does = "snapshot the failed " + volumes + " of %s, and all others";
        return targets.isEmpty() ? List.of() : List.of(Action.SAVE_FAILED.onFailed(targets, does));
    }

    /** Saving alone is worth a plan only once. After that, the operator must see the obstacle. */
    private List<PlannedStep> savingOnce() {
        return failed.stream().allMatch(each -> each.isRecorded() && !each.mayRecover())
                ? List.of()
                : saving();
    }

    /**
     * Whether the volume may have writes that no snapshot has. A step can let its member write
     * again, so this goes through the run's steps in their order.
     */
    private boolean needsSnapshot(FailedVolume volume) {
        boolean isSaved = volume.isUnchangedSinceSnapshot();
        for (PlannedStep step : history.steps()) {
            if (step.volumes().contains(volume.id()) || step.action() == Action.STOP_NODES) {
                isSaved = isSavedAfter(step.action(), volume, isSaved);
            }
        }
        return !isSaved;
    }

    private static boolean isSavedAfter(Action step, FailedVolume volume, boolean wasSaved) {
        // A remount or a retirement begins only after the snapshot.
        if (step == Action.SAVE_FAILED || volume.repair().isUnderWay()) {
            return true;
        }
        boolean hasChangedNothing = step == Action.REMOUNT_FAILED && volume.isUnchangedByRemount();
        return wasSaved && hasChangedNothing;
    }

    /** EBS may have recovered since an earlier run has decided to retire a volume. */
    private List<PlannedStep> retrying() {
        return failed.stream()
                .filter(each -> each.mayWorkAgain() && !wasTried(each))
                .map(each ->
                        Action.REMOUNT_FAILED.onFailed(
                                List.of(each), "check whether the volume of %s works again"))
                .toList();
    }

    private boolean wasTried(FailedVolume volume) {
        return history.stuck().contains(volume.id())
                || history.has(Action.STOP_NODES)
                || history.steps().stream().anyMatch(step -> step.volumes().contains(volume.id()));
    }

    /** One step for each volume. The stop of its node remounts a volume too. */
    private List<PlannedStep> repairing() {
        List<PlannedStep> steps = new ArrayList<>();
        for (FailedVolume each : failed) {
            if (!each.mayRecover()) {
                String does = "detach and retire the failed volume of %s";
                steps.add(
                        mustBeRetiredFirst(each) ? 0 : steps.size(),
                        Action.RETIRE_FAILED.onFailed(List.of(each), does));
            } else if (!each.isOnNodeToStop()) {
                steps.add(
                        Action.REMOUNT_FAILED.onFailed(List.of(each), "remount the volume of %s"));
            }
        }
        return steps;
    }

    /** A new node could attach a volume that no running node holds. */
    private boolean mustBeRetiredFirst(FailedVolume volume) {
        return volume.node().isEmpty() && !history.stuck().contains(volume.id());
    }

    private List<PlannedStep> remounting() {
        return repairing().stream().filter(step -> step.action() == Action.REMOUNT_FAILED).toList();
    }

    private List<PlannedStep> stopping() {
        return PlannedStep.stopping(now).stream().toList();
    }

    private List<PlannedStep> launching() {
        PlannedStep launch = PlannedStep.launching(now.etcdNames(), now);
        return launch.zones().isEmpty() ? List.of() : List.of(launch);
    }

    /** Why the members cannot be stopped as they are. */
    Optional<Halt> obstacle() {
        return failed.stream().flatMap(each -> obstacleOf(each).stream()).findFirst();
    }

    private Optional<Halt> obstacleOf(FailedVolume volume) {
        boolean mayGetSpare =
                failed.stream()
                        .anyMatch(each ->
                                each.etcd().equals(volume.etcd())
                                        && each.mayRecover()
                                        && !each.commits());
        if (!mayGetSpare
                && volume.commits()
                && !volume.mayRecover()
                && now.commits(volume.etcd())
                        .needs(volume.volume().attachedTo().stream().toList())) {
            return Optional.of(
                    new Halt(
                            ProblemCode.QUORUM_ANSWERS,
                            "The quorum of %s still serves from %s, which cannot be mounted again."
                                    .formatted(volume.etcd(), volume.id())));
        }
        Optional<Node> node = volume.blockedNode();
        if (node.isEmpty()) {
            return Optional.empty();
        }
        String why =
                node.get().machine().shows(Machine::hasFailedRoot)
                        ? "The root volume has failed too"
                        : volume.id() + " hangs";
        return Optional.of(
                new Halt(
                        ProblemCode.VOLUME_UNUSABLE,
                        "%s, so etcd on %s cannot be killed. EC2 must stop the node."
                                .formatted(why, node.get().id())));
    }
}
