package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.LiveTags;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Reason.Code;
import cluster.ReportCode;
import cluster.Restores;
import cluster.Times;
import cluster.Trace;
import cluster.Volume;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * What speaks against rolling a restore back. Each guard stands for one way in which writes are
 * lost, or in which two volumes match one member.
 */
final class RollbackGuards {
    private final Rollback rollback;
    private final String restore;
    private final String cluster;
    private final Facts facts;
    private final List<Problem> refusals = new ArrayList<>();

    RollbackGuards(Rollback rollback) {
        this.rollback = rollback;
        this.restore = rollback.restore();
        this.cluster = rollback.ledger().cluster();
        this.facts = rollback.ledger().facts();
    }

    List<Problem> refusals() {
        madeSince();
        rollback.made().forEach(this::newVolume);
        membersRemoved();
        rollback.retired().forEach(this::leftBehind);
        atItsEnd();
        return refusals;
    }

    /**
     * Other members' volumes that were made since. They went on from the restored data. Beside an
     * old volume one of them can win the election, and then the old volume's newest writes are
     * gone.
     */
    private void madeSince() {
        Set<String> etcds = waitingForTheirTags();
        Restores restores = rollback.ledger().restores();
        // If all new volumes are gone, the restore began after the old ones were created.
        Optional<Instant> begun =
                restores.begunAt(restore).or(() -> Times.latest(rollback.retired(), Trace::madeAt));
        for (Trace trace : restores.traces()) {
            Volume volume = trace.volume();
            boolean isLater = begun.isPresent() && volume.createdAt().isAfter(begun.get());
            if (isLater && !isOfRestore(trace) && isLiveInAny(etcds, volume)) {
                refuseMadeSince(trace);
            }
        }
    }

    private void refuse(ReportCode code, String volume, String summary, String hint) {
        refusals.add(Problem.error(code, volume, summary, hint));
    }

    private void refuseMadeSince(Trace trace) {
        String id = trace.volume().id();
        String untagIt =
                "remove its etcd tag first: aws ec2 delete-tags --resources "
                        + id
                        + " --tags Key="
                        + EtcdTag.key(trace.of().etcd());
        refuse(
                ProblemCode.MADE_SINCE,
                id,
                id
                        + " of "
                        + trace.of()
                        + " was created after the restore, so its data is"
                        + " incompatible with the old volumes",
                rollBackFirst(trace).orElse(untagIt));
    }

    /** The etcd clusters of which an old volume has not got its etcd tag back. */
    private Set<String> waitingForTheirTags() {
        Set<String> etcds = new TreeSet<>();
        for (Trace old : rollback.retired()) {
            String key = EtcdTag.key(old.of().etcd());
            boolean isParked = old.volume().tag(OwnTags.parked(key)).isPresent();
            if (isParked && old.volume().tag(key).isEmpty()) {
                etcds.add(old.of().etcd());
            }
        }
        return etcds;
    }

    private boolean isOfRestore(Trace trace) {
        return rollback.made().contains(trace) || trace.isRetiredBy(restore);
    }

    private boolean isLiveInAny(Set<String> etcds, Volume volume) {
        return volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster)
                && etcds.stream().anyMatch(etcd -> volume.isTaggedFor(etcd));
    }

    private static Optional<String> rollBackFirst(Trace trace) {
        return trace.madeBy().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "first roll back the restore that created it: restore-volume --rollback "
                                + trace.madeBy());
    }

    private void newVolume(Trace made) {
        String whose = "the new volume of " + made.of();
        facts.runningHolderOf(made.volume())
                .map(holder -> VolumeGuards.stillAttached(made.volume(), whose, holder))
                .ifPresent(refusals::add);
        if (made.isRetired()) {
            refuse(
                    ProblemCode.LATER_RESTORE,
                    made.volume().id(),
                    whose + " was retired by restore " + made.retiredBy(),
                    "roll back that restore first");
        }
    }

    /**
     * New volumes that members left who were removed since. The old volumes are of those members
     * too, and know no other list.
     */
    private void membersRemoved() {
        Set<String> made = ids(rollback.made());
        for (EtcdCluster etcd : judge(Set.of())) {
            for (Claim claim : etcd.nearMisses()) {
                String id = claim.volume().id();
                if (made.contains(id) && claim.has(Code.LEFT_OVER)) {
                    refuse(
                            Reason.Code.LEFT_OVER,
                            id,
                            "members of "
                                    + etcd.etcd()
                                    + " of "
                                    + cluster
                                    + " were removed after the restore, but the old"
                                    + " volumes still include them",
                            "use a snapshot set that matches the current members:"
                                    + " verify-snapshots");
                }
            }
        }
    }

    /**
     * A quorum that stays has served with the new volume of this member. The old one knows nothing
     * of what the member acknowledged since, and may vote for a log that lacks it.
     */
    private void leftBehind(Trace old) {
        boolean hasServed = false;
        for (Trace made : rollback.made()) {
            hasServed |= made.of().equals(old.of()) && facts.wasOnNode(made.volume());
        }
        if (!hasServed || !old.volume().isReadable()) {
            return;
        }
        Set<String> etcds = Set.of(old.of().etcd());
        for (EtcdCluster etcd : judge(etcds)) {
            Set<String> staying = new TreeSet<>();
            etcd.volumes().forEach(volume -> staying.add(volume.id()));
            staying.removeAll(ids(rollback.made()));
            staying.removeAll(ids(rollback.retired()));
            if (staying.size() >= etcd.quorum()) {
                Reason.Code code = Reason.Code.BEHIND_QUORUM;
                String keepIt = "keep the new volume, and start the nodes: verify-quorum-volumes";
                refuse(code, old.volume().id(), code.sentence(), keepIt);
            }
        }
    }

    /** What the judge says against the old volumes once they have their tags back. */
    private void atItsEnd() {
        Set<String> etcds = new TreeSet<>();
        rollback.retired().forEach(old -> etcds.add(old.of().etcd()));
        etcds.remove("");
        if (etcds.isEmpty()) {
            return;
        }
        Facts after = PlannedChange.applied(rollback.plan().changes(), facts);
        List<EtcdCluster> judged = judge(etcds);
        PredictedStatus end = new PredictedStatus(judged, after, cluster);
        refusals.addAll(end.duplicates(ids(rollback.retired()), Reason.Code.DUPLICATE_MEMBER));
        if (refusals.isEmpty()) {
            refusals.addAll(end.refusals());
            // After a restore from S3 every old volume looks so, and only these have the data.
            refusals.removeIf(problem -> problem.is(Reason.Code.BLANK_SUSPECT));
            // No node takes a volume in error, and the next restore retires it again.
            refusals.removeIf(problem -> facts.isGone(problem.resource()));
        }
    }

    private List<EtcdCluster> judge(Set<String> etcds) {
        return QuorumJudgement.judge(
                rollback.ledger().clusters(), cluster, Optional.empty(), etcds);
    }

    private static Set<String> ids(List<Trace> traces) {
        Set<String> ids = new TreeSet<>();
        traces.forEach(trace -> ids.add(trace.volume().id()));
        return ids;
    }
}
