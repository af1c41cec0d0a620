package scripts.recovery.plan;

import cluster.Snapshot;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.FailedVolume;
import scripts.recovery.state.Identity;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Confirm the data, not the method. Within the run whose plan the operator has reviewed, any other
 * rebuild may follow that keeps at least the same writes.
 */
public final class ConfirmedData {
    /**
     * The copy with which an etcd cluster was to get its quorum back.
     *
     * @param isLastResort whether it loses writes, and was accepted only for the case that no
     *     remount works
     */
    private record Kept(DataCopy copy, DataLoss loss, boolean isLastResort) {}

    private final Map<String, List<Kept>> byEtcd = new HashMap<>();

    /** The volumes of the members that served when the plan for a failed one was reviewed. */
    private final Set<String> served = new HashSet<>();

    private final boolean isReviewed;

    private ConfirmedData(boolean isReviewed) {
        this.isReviewed = isReviewed;
    }

    /** For a run that only continues a recorded confirmation, or has a plain --yes. */
    public static ConfirmedData none() {
        return new ConfirmedData(false);
    }

    public static ConfirmedData of(RecoveryPlan reviewed) {
        ConfirmedData data = new ConfirmedData(!reviewed.isAbort());
        data.add(reviewed, false);
        reviewed.fallback().ifPresent(plan -> data.add(plan, true));
        for (FailedVolume failed : reviewed.failedVolumes()) {
            if (failed.commits()) {
                data.served.add(failed.id());
                reviewed.now().disks(failed.etcd()).stream()
                        .filter(disk -> disk.serves(failed.etcd()))
                        .forEach(disk -> data.served.add(disk.volumeId()));
            }
        }
        return data;
    }

    private void add(RecoveryPlan plan, boolean isFallback) {
        for (RecoveryPoint point : plan.recoveryPoints()) {
            boolean isLastResort = isFallback && point.loss().compareTo(DataLoss.POSSIBLE) >= 0;
            List<Kept> all = byEtcd.computeIfAbsent(point.etcd(), any -> new ArrayList<>());
            plan.strategy()
                    .selection(point.etcd())
                    .flatMap(Selection::used)
                    .ifPresent(copy -> all.add(new Kept(copy, point.loss(), isLastResort)));
        }
    }

    public boolean isReviewed() {
        return isReviewed;
    }

    /** The keys of the plan's rebuilds and repairs that need no further confirmation. */
    public List<String> covered(RecoveryPlan plan) {
        // A quorum accepts writes, which the confirmed copy lacks.
        byEtcd.keySet().removeIf(plan.now()::serves);
        List<String> keys = new ArrayList<>(isReviewed ? plan.keys() : List.of());
        plan.rebuilds().stream()
                .filter(rebuild -> !rebuild.keepsData() && !keepsConfirmed(rebuild, plan))
                .filter(rebuild -> !keepsServed(rebuild, plan))
                .forEach(rebuild -> keys.remove(rebuild.key()));
        return keys;
    }

    private boolean keepsConfirmed(Rebuild rebuild, RecoveryPlan plan) {
        return byEtcd.getOrDefault(rebuild.etcd(), List.of()).stream()
                .filter(kept -> !kept.isLastResort || hasTriedEverything(rebuild.etcd(), plan))
                .anyMatch(kept -> keeps(kept, rebuild, plan));
    }

    /** Whether every failed volume is given up, and no snapshot of one is still to come. */
    private static boolean hasTriedEverything(String etcd, RecoveryPlan plan) {
        return !plan.has(Action.SAVE_FAILED)
                && plan.now().record().of(etcd).volumeRepairs().stream()
                        .allMatch(
                                repair ->
                                        plan.givesUp(repair)
                                                && !repair.isBeingSaved(plan.now().facts()));
    }

    private static boolean keeps(Kept kept, Rebuild rebuild, RecoveryPlan plan) {
        Optional<Selection> selection = plan.strategy().selection(rebuild.etcd());
        Optional<DataCopy> used = selection.flatMap(Selection::used);
        if (used.isEmpty()) {
            return false;
        }
        // The snapshot of a failed volume is announced in the plan, and can only add writes.
        boolean isAnnounced =
                Optional.ofNullable(plan.now().facts().snapshots().get(used.get().name()))
                        .filter(plan.now().record().of(rebuild.etcd())::isOfFailedVolume)
                        .isPresent();
        if (!isAnnounced && rebuild.loss().compareTo(kept.loss) > 0) {
            return false;
        }
        Identity confirmed = kept.copy.identity();
        if (confirmed.isKnown() && !confirmed.matches(used.get().identity())) {
            return false;
        }
        // The confirmed copy may have been read only since, when a node mounted its volume.
        List<DataCopy> readings = new ArrayList<>(selection.get().ranking().copies());
        readings.add(kept.copy);
        readings.removeIf(
                copy -> !copy.name().equals(kept.copy.name()) || copy.position().isEmpty());
        return !readings.isEmpty() && readings.stream().allMatch(used.get()::includes);
    }

    /**
     * Whether the next step may still yield later writes, so that a question about the data comes
     * too early.
     */
    public boolean awaitsLastWrites(RecoveryPlan plan) {
        PlannedStep next = plan.steps().get(0);
        boolean hasLastResort =
                byEtcd.values().stream().flatMap(List::stream).anyMatch(Kept::isLastResort);
        return switch (next.action()) {
            case AWAIT_FAILED_SNAPSHOTS -> true;
            case SAVE_FAILED -> hasLastResort || next.nodes().stream().anyMatch(served::contains);
            case REMOUNT_FAILED -> hasLastResort && new Consent(plan).unacceptedRisk().isEmpty();
            default -> false;
        };
    }

    /** A run that has stopped a serving quorum does not ask whether it may bring that back. */
    private boolean keepsServed(Rebuild rebuild, RecoveryPlan plan) {
        Optional<DataCopy> used =
                plan.strategy().selection(rebuild.etcd()).flatMap(Selection::used);
        if (used.isEmpty() || plan.has(Action.SAVE_FAILED)) {
            return false;
        }
        Stream<String> lastSnapshots =
                plan.failedVolumes().stream()
                        .filter(
                                failed ->
                                        served.contains(failed.id())
                                                && failed.repair().sets().size() > 1)
                        .flatMap(failed -> failed.savedIn().stream())
                        .map(Snapshot::id);
        return used.get().is(DataCopy.Kind.MEMBER)
                ? served.contains(used.get().name())
                : lastSnapshots.anyMatch(used.get().name()::equals);
    }
}
