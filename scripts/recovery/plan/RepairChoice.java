package scripts.recovery.plan;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import java.util.List;

/** Chooses what an etcd cluster needs whose quorum serves, and keeps its data. */
final class RepairChoice {
    private RepairChoice() {}

    /**
     * @param usual the steps on volumes, if nothing were done on the nodes
     * @param offersNew whether it may plan what needs a confirmation of its own
     */
    static Choice of(String etcd, Observation now, Strategy usual, boolean offersNew) {
        boolean isRebuilt = now.record().of(etcd).hasNewQuorum();
        if (usual.restoresQuorum(etcd) && !isRebuilt) {
            return Choice.onVolumes(etcd); // The guard asks whether this quorum has the right data.
        }
        List<String> serving = now.serving(now.etcd(etcd));
        if (offersNew && serving.size() >= now.etcd(etcd).quorum()) {
            boolean isOverQuota = now.hasAlarm(etcd, "NOSPACE") && !now.hasAlarm(etcd, "CORRUPT");
            if (isOverQuota && serving.containsAll(now.voters(etcd))) {
                return Choice.of(Rebuild.keepingData(etcd, Origin.COMPACTION, List.of()));
            }
            if (!now.unfit(etcd).isEmpty()) {
                return replacing(etcd, now);
            }
        }
        return isRebuilt
                        || now.record().of(etcd).hasFailedVolume()
                        || hasLostSeveral(etcd, now, usual)
                        || !now.placement(etcd).leftOut().isEmpty()
                ? Choice.onNodes(etcd)
                : Choice.onVolumes(etcd);
    }

    /** The steps on volumes remove one empty member at a time, and etcd then refuses to add it. */
    private static boolean hasLostSeveral(String etcd, Observation now, Strategy usual) {
        boolean isRestoring =
                usual.restorePoints().stream()
                        .anyMatch(point -> point.etcd().equals(etcd) && point.source().isPresent());
        return !isRestoring
                && now.disks(etcd).stream()
                                .filter(
                                        disk ->
                                                disk.is(
                                                        MemberDisk.Kind.MISSING,
                                                        MemberDisk.Kind.EMPTY))
                                .count()
                        > 1;
    }

    /** etcd adds no member while another one is down, so none is removed then. */
    static Choice replacing(String etcd, Observation now) {
        List<String> unfit = MemberDisk.names(now.unfit(etcd));
        boolean isOneDown =
                !now.placement(etcd).leftOut().isEmpty()
                        || now.nodes().stream().anyMatch(node -> node.cannotStart(etcd));
        if (unfit.isEmpty() || isOneDown) {
            return Choice.onNodes(etcd);
        }
        return Choice.of(Rebuild.keepingData(etcd, Origin.QUORUM, unfit));
    }
}
