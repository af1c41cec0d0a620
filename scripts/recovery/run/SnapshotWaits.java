package scripts.recovery.run;

import account.Snapshot;

import cluster.VolumeHealth;

import command.Context;

import scripts.recovery.copies.ListedCopy;
import scripts.recovery.copies.Selection;
import scripts.recovery.plan.RecoveryPlan;
import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Waits for snapshots while they make progress. AWS does not say that each one completes. */
record SnapshotWaits(Context ops, Watch seen, Progress progress) {
    private static final Duration PATIENCE = Duration.ofMinutes(15);
    private static final Duration PATIENCE_FOR_FAILED_DEVICE = Duration.ofMinutes(3);
    private static final Duration PATIENCE_WHILE_API_IS_UP = Duration.ofMinutes(30);

    /** A plain --yes has nobody to ask. */
    private static final Duration PATIENCE_FOR_SURVIVORS = Duration.ofHours(1);

    private static final Duration BETWEEN_LINES = Duration.ofSeconds(30);

    void awaitListed(List<ListedCopy> copies) throws Halt {
        copies.forEach(copy -> progress.detail(copy.message().summary()));
        boolean isApiUp = seen.now().isApiUp();
        if (isApiUp) {
            progress.detail("The Kubernetes API stays up meanwhile");
        } else {
            copyAtHand(copies.get(0).etcd()).ifPresent(this::offer);
        }
        Duration patience =
                copies.stream().allMatch(this::hasFailedDevice)
                        ? PATIENCE_FOR_FAILED_DEVICE
                        : PATIENCE;
        await(
                copies.stream().flatMap(copy -> copy.awaited().stream()).distinct().toList(),
                isApiUp ? PATIENCE_WHILE_API_IS_UP : patience);
    }

    /** If only the file system has failed, it is a snapshot like any other. */
    private boolean hasFailedDevice(ListedCopy copy) {
        Set<VolumeHealth> ofFileSystem =
                Set.of(VolumeHealth.UNMOUNTABLE, VolumeHealth.READ_ONLY, VolumeHealth.RUINED);
        Set<VolumeHealth> ofEc2 = Set.of(VolumeHealth.IMPAIRED, VolumeHealth.IO_DISABLED);
        return !Collections.disjoint(ofEc2, seen.now().facts().signsOf(copy.name()))
                || seen.record()
                        .of(copy.etcd())
                        .volumeRepair(copy.name())
                        .filter(repair -> !ofFileSystem.contains(repair.health()))
                        .isPresent();
    }

    /** The copy with which --to would not wait for the pending ones of this etcd cluster. */
    private Optional<String> copyAtHand(String etcd) {
        RecoveryPlan plan = seen.plan();
        Optional<String> serving =
                plan.now().disks(etcd, disk -> disk.serves(etcd)).stream()
                        .map(MemberDisk::volumeId)
                        .findFirst();
        return plan.fallback()
                .orElse(plan)
                .strategy()
                .selection(etcd)
                .flatMap(Selection::used)
                .filter(copy -> copy.position().isPresent())
                .map(DataCopy::name)
                .or(() -> serving);
    }

    private void offer(String copy) {
        List<String> words =
                new ArrayList<>(
                        List.of("recover", "--cluster", seen.now().cluster(), "--to", copy));
        seen.now().toStop().forEach(node -> words.addAll(List.of("--stop-node", node.id())));
        progress.detail("To go on now and LOSE any later writes, press Ctrl-C and plan this:");
        progress.detail(ops.commands().withStore(words));
    }

    /**
     * A snapshot's contents are fixed when it starts, so only those that are read must complete.
     */
    void awaitSurvivors(List<Snapshot> pending) throws Halt {
        await(pending, PATIENCE_FOR_SURVIVORS);
    }

    /**
     * @param patience after this time without any progress, the snapshots count as unread
     */
    private void await(List<Snapshot> snapshots, Duration patience) throws Halt {
        List<String> ids = snapshots.stream().map(Snapshot::id).toList();
        List<Snapshot> pending = snapshots;
        Duration pause = Duration.ofSeconds(1);
        Instant movedAt = progress.clock().instant();
        while (!pending.isEmpty() && progress.clock().instant().isBefore(movedAt.plus(patience))) {
            List<String> states =
                    pending.stream()
                            .map(each -> each.id() + " (" + each.progress() + "%)")
                            .toList();
            progress.detail("Waiting to read " + String.join(", ", states));
            progress.poll(BETWEEN_LINES, List.of(pause), () -> pendingOf(ids).isEmpty());
            pause = Duration.ofSeconds(5);
            List<Snapshot> before = pending;
            pending = pendingOf(ids);
            if (workLeft(pending) < workLeft(before)) {
                movedAt = progress.clock().instant();
            }
        }
        pending.forEach(seen.record()::stalled);
    }

    private List<Snapshot> pendingOf(List<String> ids) {
        return ops.session().queries().snapshots(ids).stream().filter(Snapshot::isPending).toList();
    }

    private static int workLeft(List<Snapshot> pending) {
        return pending.stream().mapToInt(each -> 100 - each.progress()).sum();
    }
}
