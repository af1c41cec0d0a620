package scripts.recovery.view;

import report.Report;

import scripts.recovery.plan.RecoveryPlan;

import sets.RecoveryPoint;
import sets.RecoveryPoint.DataLoss;
import sets.RecoveryPoint.Source;

import java.util.Optional;

/**
 * Says how the plan after a stop differs from the one with which the run began. It does not say
 * which loses more, because a restore can rescue writes that a survivor lacks.
 */
record NextPlan(RecoveryPlan first, RecoveryPlan next) {
    /** Empty if it restores the same data, or loses nothing. */
    Optional<String> difference() {
        return next.recoveryPoints().stream()
                .filter(point -> next.hasWork() && point.loss() != DataLoss.NONE)
                .flatMap(point -> difference(point).stream())
                .findFirst()
                .map(sentence -> sentence + " Read its data loss before you confirm it.");
    }

    private Optional<String> difference(RecoveryPoint point) {
        Optional<RecoveryPoint> before =
                first.fallback().orElse(first).recoveryPoints().stream()
                        .filter(each -> each.etcd().equals(point.etcd()))
                        .findFirst();
        String takes = "The next plan takes " + point.etcd() + " from " + origin(point);
        if (before.isEmpty()) {
            return Optional.of(takes + ", which this one did not.");
        }
        if (!haveSameData(before.get(), point)) {
            return Optional.of(takes + ", instead of " + origin(before.get()) + ".");
        }
        return Optional.of(takes + " too, but with another data loss.")
                .filter(any -> point.loss().compareTo(before.get().loss()) > 0);
    }

    /** A snapshot has the data of its set. */
    private static boolean haveSameData(RecoveryPoint one, RecoveryPoint other) {
        boolean areOfOneTime = one.source().map(Source::at).equals(other.source().map(Source::at));
        boolean areOnlyStored = isOnlyStored(one) && isOnlyStored(other);
        return origin(one).equals(origin(other)) || areOnlyStored && areOfOneTime;
    }

    private static boolean isOnlyStored(RecoveryPoint point) {
        return point.survivors().isEmpty() && point.salvage().isEmpty();
    }

    private static String origin(RecoveryPoint point) {
        if (!point.survivors().isEmpty()
                && (point.salvage().isEmpty() || point.source().isEmpty())) {
            return "the data of " + String.join(" and ", point.survivors());
        }
        String source =
                point.source()
                        .map(it -> it.description() + " of " + Report.second(it.at()))
                        .orElse("the members' files");
        return source + point.salvage().map(words -> " (" + words + ")").orElse("");
    }
}
