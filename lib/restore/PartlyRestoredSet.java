package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.Ledger;
import cluster.UnusedSnapshot;
import cluster.VolumeUse;

import report.Problem;

import tags.ProblemCode;

import java.util.Optional;
import java.util.stream.Stream;

/**
 * A snapshot with later writes than a quorum that was restored by hand. Tags would start that
 * quorum, and those writes could never be added. restore-volume restores that snapshot first, and
 * keeps the volumes that fit.
 *
 * @param set the snapshot's set, or its id if another tool took it
 * @param isOfChosenSet whether the quorum was restored from the same snapshot set
 * @param untagged the volume that the operator must name next to give those writes up
 */
public record PartlyRestoredSet(
        String etcd, String set, UnusedSnapshot unused, boolean isOfChosenSet, Claim untagged) {
    /**
     * @param repaired the status once the tags are repaired
     * @param facts the facts then
     * @param before the volumes without the repair
     */
    static Optional<PartlyRestoredSet> of(EtcdCluster repaired, Facts facts, Ledger before) {
        if (repaired.counted() < repaired.quorum()) {
            return Optional.empty();
        }
        return UnusedSnapshot.of(repaired, facts)
                .map(unused -> of(repaired, unused, facts, before))
                .filter(partly -> partly.isStillUsable(repaired, facts, before));
    }

    private static PartlyRestoredSet of(
            EtcdCluster repaired, UnusedSnapshot unused, Facts facts, Ledger before) {
        Optional<String> chosen =
                facts.recordOf(unused.newestUsed().volume()).flatMap(SnapshotRecord::set);
        String set = unused.snapshot().record().set().orElse(unused.snapshot().id());
        Claim untagged =
                Stream.concat(Stream.of(unused.newestUsed()), repaired.claimsOfMembers().stream())
                        .filter(claim -> isRetagged(claim.volume(), before))
                        .findFirst()
                        .orElse(unused.newestUsed());
        return new PartlyRestoredSet(
                repaired.etcd(), set, unused, chosen.equals(Optional.of(set)), untagged);
    }

    private static boolean isRetagged(Volume repaired, Ledger before) {
        return !before.facts()
                .volume(repaired.id())
                .map(Volume::tags)
                .equals(Optional.of(repaired.tags()));
    }

    /** The snapshots of one set are seconds apart, which is not worth a longer outage. */
    private boolean isStillUsable(EtcdCluster repaired, Facts facts, Ledger before) {
        if (isOfChosenSet) {
            return !mayHaveRun(repaired, before)
                    && canStartNow(unused.snapshot(), repaired.cluster(), facts);
        }
        return repaired.volumes().stream().filter(v -> VolumeUse.hasRun(facts, v)).count()
                < repaired.quorum();
    }

    String snapshot() {
        return unused.snapshot().id();
    }

    /** Otherwise the others would have to start without that member anyway. */
    private static boolean canStartNow(Snapshot snapshot, String cluster, Facts facts) {
        String zone = snapshot.record().zone().orElse("");
        boolean hasNode = facts.runningNodes(cluster).stream().anyMatch(n -> n.zone().equals(zone));
        return hasNode && snapshot.isCompleted() && !snapshot.isArchived();
    }

    /** A volume that has run may be newer than any snapshot. */
    private static boolean mayHaveRun(EtcdCluster repaired, Ledger before) {
        return repaired.volumes().stream()
                .map(Volume::id)
                .flatMap(id -> before.facts().volume(id).stream())
                .anyMatch(volume -> !before.typedTags().hasNeverRun(volume));
    }

    Problem refusal() {
        String restore =
                "restore-volume --etcd %s --set %s".formatted(etcd, CommandWords.quoted(set));
        if (isOfChosenSet) {
            return Problem.error(
                    ProblemCode.WOULD_WORSEN,
                    snapshot(),
                    "%s would start without the writes in this snapshot, the newest of snapshot set %s"
                            .formatted(etcd, set),
                    "restore it too: " + restore);
        }
        return Problem.error(
                ProblemCode.WOULD_WORSEN,
                snapshot(),
                etcd
                        + " would start without the writes in this snapshot, which is later than those that were restored",
                ("to keep them: %s --discard-survivors. To give them up, name each volume, next: fix-tags"
                                + " --volume %s --etcd %s --member %s")
                        .formatted(
                                restore,
                                untagged.volume().id(),
                                etcd,
                                CommandWords.quoted(untagged.member())));
    }
}
