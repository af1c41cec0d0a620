package steps;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.OwnTags;
import cluster.Volume;

import restore.RecoveryPoints;

import sets.RecoveryPoint;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether recovery steps are part of a restore, and what must follow them.
 *
 * @param before the account before the steps
 * @param way the account after them
 */
record AfterRestore(PlanningState before, PlanBuilder way) {
    /** A volume that is older than this belongs to an earlier incident. */
    private static final Duration ONE_INCIDENT = Duration.ofDays(1);

    /** Empty if the steps start no restored volume, or do not reach a healthy cluster. */
    Optional<Step> followUp() {
        if (way.steps().isEmpty()
                || !way.isHome()
                || way.judged().stream().noneMatch(this::startsRestoredVolume)) {
            return Optional.empty();
        }
        List<String> wentBack =
                way.judged().stream()
                        .filter(etcd -> startsRestoredVolume(etcd) && revisionGoesBack(etcd))
                        .map(EtcdCluster::etcd)
                        .toList();
        String what =
                wentBack.isEmpty()
                        ? "check the cluster"
                        : "check the cluster, then restart the API servers, controllers and"
                                + " kubelets, because the revision of "
                                + String.join(" and ", wentBack)
                                + " goes back";
        return Optional.of(Question.AFTER_RESTORE.asked(what));
    }

    private boolean startsRestoredVolume(EtcdCluster etcd) {
        Facts facts = before.facts();
        for (Volume volume : etcd.volumes()) {
            boolean isRestored = !volume.snapshot().isEmpty() || OwnTags.isMadeEmpty(volume);
            boolean ran = facts.volume(volume.id()).flatMap(facts::runningHolderOf).isPresent();
            if (isRestored && isRecent(volume) && !ran) {
                return true;
            }
        }
        return false;
    }

    /** A restore among the steps knows the answer. For one that is done, the volumes tell. */
    private boolean revisionGoesBack(EtcdCluster etcd) {
        return way.steps().stream()
                .flatMap(step -> step.recoveryPoints().stream())
                .filter(point -> point.etcd().equals(etcd.etcd()))
                .findFirst()
                .map(RecoveryPoint::revisionGoesBack)
                .orElseGet(() -> RecoveryPoints.wentBack(etcd.volumes(), this::isRecent));
    }

    private boolean isRecent(Volume volume) {
        return volume.createdAt().isAfter(before.now().minus(ONE_INCIDENT));
    }
}
