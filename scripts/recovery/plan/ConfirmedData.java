package scripts.recovery.plan;

import scripts.recovery.state.DataCopy;
import scripts.recovery.state.Identity;
import scripts.recovery.state.Node;
import scripts.recovery.state.Rebuild;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Confirm the data, not the method. Within the run whose plan the operator has reviewed, any other
 * rebuild may follow that keeps at least the same writes.
 */
public final class ConfirmedData {
    /** The copy with which an etcd cluster was to get its quorum back. */
    private record Kept(DataCopy copy, DataLoss loss) {}

    private final Map<String, Kept> byEtcd = new HashMap<>();
    private final boolean isReviewed;
    private final boolean keepsApiUp;

    private ConfirmedData(boolean isReviewed, boolean keepsApiUp) {
        this.isReviewed = isReviewed;
        this.keepsApiUp = keepsApiUp;
    }

    /** For a run that only continues a recorded confirmation, or has a plain --yes. */
    public static ConfirmedData none() {
        return new ConfirmedData(false, false);
    }

    public static ConfirmedData of(RecoveryPlan reviewed) {
        ConfirmedData data =
                new ConfirmedData(!reviewed.isAbort(), isApiUp(reviewed) && !reviewed.stopsApi());
        for (RecoveryPoint point : reviewed.recoveryPoints()) {
            reviewed.strategy()
                    .selection(point.etcd())
                    .flatMap(Selection::used)
                    .ifPresent(copy -> data.byEtcd.put(point.etcd(), new Kept(copy, point.loss())));
        }
        return data;
    }

    public boolean isReviewed() {
        return isReviewed;
    }

    /** Whether the plan stops an API that was to stay up. */
    public boolean stopsApiUnasked(RecoveryPlan plan) {
        return keepsApiUp && isApiUp(plan) && plan.stopsApi();
    }

    private static boolean isApiUp(RecoveryPlan plan) {
        return plan.now().allNodes().stream().anyMatch(Node::isApiServerReady);
    }

    /** The keys of the plan's rebuilds and repairs that need no further confirmation. */
    public List<String> covered(RecoveryPlan plan) {
        // A quorum accepts writes, which the confirmed copy lacks.
        byEtcd.keySet().removeIf(plan.now()::serves);
        List<String> keys = new ArrayList<>(isReviewed ? plan.keys() : List.of());
        plan.rebuilds().stream()
                .filter(rebuild -> !rebuild.keepsData() && !keepsConfirmed(rebuild, plan))
                .forEach(rebuild -> keys.remove(rebuild.key()));
        return keys;
    }

    private boolean keepsConfirmed(Rebuild rebuild, RecoveryPlan plan) {
        Kept kept = byEtcd.get(rebuild.etcd());
        Optional<Selection> selection = plan.strategy().selection(rebuild.etcd());
        Optional<DataCopy> used = selection.flatMap(Selection::used);
        if (kept == null || used.isEmpty()) {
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
}
