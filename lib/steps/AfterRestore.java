package steps;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;

import restore.RecoveryPoints;

import sets.RecoveryPoint;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether recovery steps are part of a restore, and what must follow them.
 *
 * @param before the state before the steps
 * @param plan the steps, and the state after them
 */
record AfterRestore(PlanningState before, PlanBuilder plan) {
    /** A volume that is older than this belongs to an earlier incident. */
    private static final Duration ONE_INCIDENT = Duration.ofDays(1);

    /** Empty if the steps start no restored volume, or do not reach a healthy cluster. */
    Optional<Step> followUp() {
        if (plan.steps().isEmpty()
                || !plan.isHealthy()
                || plan.selected().stream().noneMatch(this::startsRestoredVolume)) {
            return Optional.empty();
        }
        List<String> regressed =
                plan.selected().stream()
                        .filter(etcd -> startsRestoredVolume(etcd) && revisionGoesBack(etcd))
                        .map(EtcdCluster::etcd)
                        .toList();
        String what =
                regressed.isEmpty()
                        ? "check the cluster"
                        : "check the cluster, then restart the API servers, controllers and"
                                + " kubelets, because the revision of "
                                + String.join(" and ", regressed)
                                + " may go back";
        return Optional.of(Question.AFTER_RESTORE.ask(what));
    }

    private boolean startsRestoredVolume(EtcdCluster etcd) {
        Facts facts = before.facts();
        for (Volume volume : etcd.volumes()) {
            boolean isRestored = !volume.snapshot().isEmpty() || volume.isMadeEmpty();
            boolean ran = facts.volume(volume.id()).flatMap(facts::runningHolderOf).isPresent();
            if (isRestored && isRecent(volume) && !ran) {
                return true;
            }
        }
        return false;
    }

    /**
     * A planned restore declares the answer. For a completed one, it is inferred from the volumes.
     */
    private boolean revisionGoesBack(EtcdCluster etcd) {
        return plan.steps().stream()
                .flatMap(step -> step.recoveryPoints().stream())
                .filter(point -> point.etcd().equals(etcd.etcd()))
                .findFirst()
                .map(RecoveryPoint::revisionGoesBack)
                .orElseGet(() -> RecoveryPoints.revisionMayHaveGoneBack(etcd, this::isRecent));
    }

    private boolean isRecent(Volume volume) {
        return volume.createdAt().isAfter(before.now().minus(ONE_INCIDENT));
    }
}
