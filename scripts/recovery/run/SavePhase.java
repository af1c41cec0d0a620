package scripts.recovery.run;

import account.Snapshot;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.plan.Action;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.VolumeRepair;

import store.BackupStore;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Phase 2: copies from before any change. Nobody waits for a snapshot unless it must be read. */
record SavePhase(Steps steps) {
    /**
     * etcd-manager runs fsck at the next mount, and formats a volume that it does not recognise.
     */
    void saveVolumes() throws Halt {
        RecoveryPlan plan = steps.plan();
        RecoveryRecord record = plan.now().record();
        List<FailedVolume> failed = plan.failedVolumes().stream().filter(this::isUnsaved).toList();
        List<String> repairs =
                plan.rebuilds().stream()
                        .filter(each ->
                                each.origin() == Origin.QUORUM
                                        || each.origin() == Origin.COMPACTION)
                        .map(Rebuild::key)
                        .filter(key ->
                                !record.hasCopied(key) && steps.once(Action.SAVE_VOLUMES, key))
                        .toList();
        // A switch saves the data that it replaces once that has stopped.
        boolean isFirst =
                steps.once(this)
                        && record.startedSets().isEmpty()
                        && plan.hasRepairs()
                        && plan.rebuilds().stream().noneMatch(Rebuild::isGoBack)
                        && plan.now().etcds().stream()
                                .anyMatch(etcd -> !etcd.claimsNotRetired().isEmpty());
        if (!failed.isEmpty()) {
            String names = String.join(" and ", failed.stream().map(FailedVolume::name).toList());
            String does =
                    "snapshot the failed "
                            + (failed.size() == 1 ? "volume" : "volumes")
                            + " of "
                            + names
                            + ", and all others";
            steps.take(
                    Action.SAVE_FAILED.on(
                            failed.stream().map(FailedVolume::etcd).distinct().toList(), does),
                    actions -> {
                        if (actions.failedVolumes().save(failed)) {
                            repairs.forEach(record::copied);
                        }
                    });
        } else if (isFirst || !repairs.isEmpty()) {
            steps.take(
                    Action.SAVE_VOLUMES.of("save the volumes"),
                    actions -> {
                        actions.volumes().startSet(List.of());
                        repairs.forEach(record::copied);
                    });
        }
    }

    /**
     * Whether it may have writes that no snapshot has. A remount can let its member write again.
     */
    private boolean isUnsaved(FailedVolume volume) {
        boolean wasRemounted =
                steps.hasDone(Action.REMOUNT_FAILED, volume.id())
                        && volume.repair().stage() == VolumeRepair.Stage.REMOUNTED;
        boolean isSaved =
                wasRemounted ? volume.isUnchangedByRemount() : volume.isUnchangedSinceSnapshot();
        return steps.once(Action.SAVE_FAILED, volume.id(), wasRemounted) && !isSaved;
    }

    /**
     * Gives the S3 backups a name that etcd-manager does not delete. The snapshots remain if that
     * fails.
     */
    void keepBackups() throws Halt {
        Map<BackupStore, List<String>> due = new LinkedHashMap<>();
        for (Rebuild rebuild : steps.plan().rebuilds()) {
            steps.now()
                    .store(rebuild.etcd())
                    .filter(_ -> rebuild.replacesDatabase())
                    .ifPresent(store -> due.put(store, unkept(store, rebuild)));
        }
        due.values().removeIf(List::isEmpty);
        if (!due.isEmpty()) {
            steps.take(
                    Action.KEEP_COPIES.on(
                            due.keySet().stream().map(BackupStore::etcd).toList(),
                            "keep a copy of the S3 backup of %s"),
                    actions -> {
                        for (BackupStore store : due.keySet()) {
                            for (String name : due.get(store)) {
                                if (actions.closing()
                                        .attempt(
                                                "A safety copy",
                                                () -> actions.nodes().keepBackup(store, name))) {
                                    actions.record().copied(store.etcd() + " " + name);
                                }
                            }
                        }
                    });
        }
    }

    /** The backup that is restored, and the newest one that etcd-manager can delete. */
    private List<String> unkept(BackupStore store, Rebuild rebuild) {
        BackupStore unprotected =
                store.without(name ->
                        name.startsWith(BackupStore.KEPT) || BackupStore.time(name).isEmpty());
        return Stream.concat(Stream.of(rebuild.data().name()), unprotected.newest().stream())
                .filter(unprotected.backups()::contains)
                .filter(name ->
                        !steps.now().record().hasCopied(store.etcd() + " " + name)
                                && steps.once(Action.KEEP_COPIES, store.etcd(), name))
                .toList();
    }

    /** Returns whether it has waited for a snapshot that may have later writes. */
    boolean awaitUnreadCopies(Predicate<ListedCopy> isWanted) throws Halt {
        steps.review();
        List<ListedCopy> pending =
                steps.plan().copies().all().stream()
                        .filter(copy -> isAwaited(copy) && isWanted.test(copy))
                        .filter(copy ->
                                steps.once(
                                        Action.AWAIT_FAILED_SNAPSHOTS,
                                        copy.name(),
                                        copy.awaited().map(Snapshot::id)))
                        .toList();
        if (!pending.isEmpty()) {
            String does =
                    "wait for the snapshots of "
                            + String.join(
                                    " and ",
                                    pending.stream().map(ListedCopy::name).distinct().toList());
            steps.take(
                    Action.AWAIT_FAILED_SNAPSHOTS.on(
                            pending.stream().map(ListedCopy::etcd).distinct().toList(), does),
                    actions -> actions.volumes().waits().awaitListed(pending));
            steps.review();
        }
        return !pending.isEmpty();
    }

    /** In a first plan, the snapshot of a volume that will be retired has not begun yet. */
    private boolean isAwaited(ListedCopy copy) {
        return copy.awaited().isPresent()
                || copy.is(ListedCopy.Standing.PENDING)
                        && steps.plan().failedVolumes().stream()
                                .anyMatch(failed ->
                                        failed.id().equals(copy.name()) && !failed.mayRecover());
    }

    /** For volumes that no node has mounted, so that only their snapshots show what they have. */
    static void awaitSnapshotsOf(List<String> volumes, Steps steps) throws Halt {
        List<String> unread =
                volumes.stream().filter(id -> steps.once(Action.AWAIT_SNAPSHOTS, id)).toList();
        if (!unread.isEmpty()) {
            steps.take(
                    Action.AWAIT_SNAPSHOTS.of(
                            "wait for the snapshots, which show what the volumes have"),
                    actions ->
                            actions.volumes()
                                    .waits()
                                    .awaitSurvivors(steps.now().pendingSnapshotsOf(unread)));
            steps.review();
        }
    }
}
