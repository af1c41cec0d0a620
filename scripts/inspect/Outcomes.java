package scripts.inspect;

import image.Judged;
import image.Member.Health;

import report.Outcome;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Turns the health of snapshots into the command's outcome. */
final class Outcomes {
    private static final List<Outcome> FROM_BEST =
            List.of(
                    Outcome.HEALTHY,
                    Outcome.DEGRADED,
                    Outcome.AT_RISK,
                    Outcome.UNKNOWN,
                    Outcome.LOST);

    private Outcomes() {}

    static Outcome worst(Stream<Outcome> all) {
        return all.max(Comparator.comparing(FROM_BEST::indexOf)).orElse(Outcome.UNKNOWN);
    }

    /** A single snapshot needs only to be intact. Several must form a quorum. */
    static Outcome of(Judged etcd) {
        List<Health> health = etcd.snapshots().stream().map(each -> each.data().health()).toList();
        if (health.size() == 1 && !etcd.isMixed()) {
            return switch (health.get(0)) {
                case OK -> etcd.learners().isEmpty() ? Outcome.HEALTHY : Outcome.DEGRADED;
                case WARN -> Outcome.DEGRADED;
                case DAMAGED -> Outcome.LOST;
                case UNREADABLE -> Outcome.UNKNOWN;
            };
        }
        boolean areAllIntact = health.stream().allMatch(Health.OK::equals);
        return switch (etcd.order().verdict()) {
            case ANY_ORDER -> areAllIntact ? Outcome.HEALTHY : Outcome.DEGRADED;
            case ORDERED -> Outcome.AT_RISK;
            case SINGLE, NOT_RESTORABLE -> etcd.isOpen() ? Outcome.UNKNOWN : Outcome.LOST;
        };
    }
}
