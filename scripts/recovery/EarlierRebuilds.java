package scripts.recovery;

import cluster.EtcdCluster;
import cluster.Problem;
import cluster.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides which rebuilds of an interrupted run continue, and which confirmations have ended.
 *
 * @param target the recovery point after --to in this run
 */
record EarlierRebuilds(Diagnosis now, Incident incident, Optional<String> target) {
    /** One that is not due stays recorded, because an absent member may have been switched. */
    boolean isDue(Rebuild begun) {
        if (!begun.restoresBackup() || begun.isTo(target) || hasSwitchedAnywhere(begun)) {
            return true;
        }
        return !isServing(begun) && !needsTarget(begun);
    }

    /** Call it once, before a run changes anything. Returns whether a confirmation has ended. */
    boolean endOutdatedConfirmations() {
        RebuildLog log = incident.rebuilds();
        boolean hasEnded = false;
        for (Rebuild begun : List.copyOf(log.begun.values())) {
            if (isOutdated(begun) || !isDue(begun)) {
                end(begun);
                hasEnded = true;
            }
        }
        for (Rebuild planned : now.rebuilds()) {
            if (needsTarget(planned) && !planned.discarded().isEmpty()) {
                hasEnded |= log.accepted.remove(planned.key());
            }
        }
        return hasEnded;
    }

    private void end(Rebuild begun) {
        RebuildLog log = incident.rebuilds();
        // Older files lack `chosen`. A restore onto empty volumes is planned again, and continues.
        if (isOutdated(begun) || !begun.discarded().isEmpty()) {
            log.accepted.remove(begun.key());
        }
        if (hasSwitched(begun)) {
            return;
        }
        log.toRestart.add(begun.etcd());
        if (begun.restoresBackup() && !hasSwitchedAnywhere(begun) && log.finished.isEmpty()) {
            log.returnSet = "";
        }
        if (isDue(begun) && !hasSwitchedAnywhere(begun)) {
            log.abandon(begun);
            log.bumped.remove(begun.etcd());
        }
    }

    private boolean isOutdated(Rebuild begun) {
        EtcdCluster etcd = now.etcd(begun.etcd());
        if (DatabaseSwitch.switched(etcd, now, incident).size() >= etcd.quorum()) {
            return false;
        }
        boolean mayHaveNewWrites =
                isServing(begun) || incident.hasServedSinceConfirmation(etcd.etcd(), now);
        boolean discardsUnasked = begun.restoresBackup() && !begun.isTo(target);
        return incident.deletedVolume(now).isPresent() || discardsUnasked && mayHaveNewWrites;
    }

    /** Whether it is a go-back that has switched no member, and this run does not name it. */
    private boolean needsTarget(Rebuild rebuild) {
        boolean isGoBack =
                rebuild.restoresBackup() && !incident.rebuilds().chosen.contains(rebuild.key());
        return isGoBack && !rebuild.isTo(target) && !hasSwitchedAnywhere(rebuild);
    }

    /** One --to covers several etcd clusters, which are switched in turn. */
    private boolean hasSwitchedAnywhere(Rebuild rebuild) {
        RebuildLog log = incident.rebuilds();
        List<Rebuild> switched = new ArrayList<>(log.begun.values());
        switched.removeIf(each -> !hasSwitched(each));
        switched.addAll(log.finished.values());
        Optional<String> name = Optional.of(rebuild.data().name());
        return rebuild.restoresBackup() && switched.stream().anyMatch(each -> each.isTo(name));
    }

    private boolean hasSwitched(Rebuild begun) {
        return DatabaseSwitch.hasBegun(now.etcd(begun.etcd()), now, incident);
    }

    private boolean isServing(Rebuild begun) {
        return !now.serving(now.etcd(begun.etcd())).isEmpty();
    }

    /** Names the restores that these plans do not continue. */
    List<Problem> notes(List<Rebuild> planned) {
        List<Problem> notes = new ArrayList<>();
        for (Rebuild begun : incident.rebuilds().begun.values()) {
            if (needsTarget(begun) && !planned.contains(begun)) {
                notes.add(
                        Problem.warning(
                                ProblemCode.GO_BACK_CANCELLED,
                                "",
                                "The interrupted restore of "
                                        + begun.description()
                                        + " is not continued.",
                                "To go back to it and lose all later writes, add --to "
                                        + begun.data().name()));
            }
        }
        return notes.stream().distinct().toList();
    }
}
