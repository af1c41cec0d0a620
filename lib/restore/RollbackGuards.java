package restore;

import account.Trace;
import account.Volume;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.QuorumJudgement;
import cluster.Restores;
import cluster.Times;

import report.Problem;

import tags.EtcdTag;
import tags.LiveTags;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;
import tags.Reason.Code;
import tags.ReportCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The safety checks of a rollback. Each prevents one way of losing writes, or of making two volumes
 * match one member.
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
        checkLaterVolumes();
        rollback.created().forEach(this::checkNewVolume);
        checkRemovedMembers();
        rollback.retired().forEach(this::checkBehindQuorum);
        checkPredictedStatus();
        return refusals;
    }

    /**
     * Volumes that were created after the restore descend from the restored data. One of them could
     * win an election against an old volume, whose newest writes would then be lost.
     */
    private void checkLaterVolumes() {
        Set<String> etcds = etcdsWithStashedTags();
        Restores restores = rollback.ledger().restores();
        // If all new volumes are gone, the restore began after the old ones were created.
        Optional<Instant> begun =
                restores.begunAt(restore)
                        .or(() -> Times.latest(rollback.retired(), Trace::createdAt));
        for (Trace trace : restores.traces()) {
            Volume volume = trace.volume();
            boolean isLater = begun.isPresent() && volume.createdAt().isAfter(begun.get());
            if (isLater && !belongsToRestore(trace) && isDiscoverableInAny(etcds, volume)) {
                refuseLaterVolume(trace);
            }
        }
    }

    private void refuse(ReportCode code, String volume, String summary, String hint) {
        refusals.add(Problem.error(code, volume, summary, hint));
    }

    private void refuseLaterVolume(Trace trace) {
        String id = trace.volume().id();
        String untagIt =
                "remove its etcd tag first: aws ec2 delete-tags --resources "
                        + id
                        + " --tags "
                        + CommandWords.quoted("Key=" + EtcdTag.key(trace.of().etcd()));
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

    /** The etcd clusters in which an old volume does not have its etcd tag back yet. */
    private Set<String> etcdsWithStashedTags() {
        Set<String> etcds = new TreeSet<>();
        for (Trace old : rollback.retired()) {
            String key = EtcdTag.key(old.of().etcd());
            boolean isStashed = old.volume().tag(OwnTags.parked(key)).isPresent();
            if (isStashed && old.volume().tag(key).isEmpty()) {
                etcds.add(old.of().etcd());
            }
        }
        return etcds;
    }

    private boolean belongsToRestore(Trace trace) {
        return rollback.created().contains(trace) || trace.isRetiredBy(restore);
    }

    private boolean isDiscoverableInAny(Set<String> etcds, Volume volume) {
        return volume.hasTag(LiveTags.KUBERNETES_CLUSTER, cluster)
                && etcds.stream().anyMatch(etcd -> volume.isTaggedFor(etcd));
    }

    private static Optional<String> rollBackFirst(Trace trace) {
        return trace.createdBy().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "first roll back the restore that created it: "
                                + Rollback.inWords(trace.createdBy(), trace.of().etcd()));
    }

    private void checkNewVolume(Trace created) {
        String description = "the new volume of " + created.of();
        facts.runningHolderOf(created.volume())
                .map(holder -> Retirement.stillAttached(created.volume(), description, holder))
                .ifPresent(refusals::add);
        if (created.isRetired()) {
            refuse(
                    ProblemCode.LATER_RESTORE,
                    created.volume().id(),
                    description + " was retired by restore " + created.retiredBy(),
                    "roll back that restore first: "
                            + Rollback.inWords(created.retiredBy(), created.of().etcd()));
        }
    }

    /**
     * If members were removed after the restore, the old volumes would bring back the old member
     * list.
     */
    private void checkRemovedMembers() {
        Set<String> created = ids(rollback.created());
        for (EtcdCluster etcd : statusOf(Set.of())) {
            for (Claim claim : etcd.nearMisses()) {
                String id = claim.volume().id();
                if (created.contains(id) && claim.has(Code.LEFT_OVER)) {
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
     * The remaining quorum has run with this member's new volume. The old volume lacks what the
     * member has acknowledged since, and could vote for a WAL without those writes.
     */
    private void checkBehindQuorum(Trace old) {
        boolean wasAttached = false;
        for (Trace created : rollback.created()) {
            wasAttached |= created.of().equals(old.of()) && facts.wasOnNode(created.volume());
        }
        if (!wasAttached || !old.volume().isReadable()) {
            return;
        }
        Set<String> etcds = Set.of(old.of().etcd());
        for (EtcdCluster etcd : statusOf(etcds)) {
            Set<String> staying = new TreeSet<>();
            etcd.volumes().forEach(volume -> staying.add(volume.id()));
            staying.removeAll(ids(rollback.created()));
            staying.removeAll(ids(rollback.retired()));
            if (staying.size() >= etcd.quorum()) {
                Reason.Code code = Reason.Code.BEHIND_QUORUM;
                String keepIt = "keep the new volume, and start the nodes: verify-quorum-volumes";
                refuse(code, old.volume().id(), code.sentence(), keepIt);
            }
        }
    }

    /** Checks the old volumes as they would be with their tags back. */
    private void checkPredictedStatus() {
        Set<String> etcds = new TreeSet<>();
        rollback.retired().forEach(old -> etcds.add(old.of().etcd()));
        etcds.remove("");
        if (etcds.isEmpty()) {
            return;
        }
        Facts after = PlannedChange.applied(rollback.plan().changes(), facts);
        List<EtcdCluster> statuses = statusOf(etcds);
        PredictedStatus predicted = new PredictedStatus(statuses, after, cluster);
        refusals.addAll(
                predicted.duplicates(ids(rollback.retired()), Reason.Code.DUPLICATE_MEMBER));
        if (refusals.isEmpty()) {
            refusals.addAll(predicted.refusals());
            // After an S3 restore every old volume looks blank, although only these have the data.
            refusals.removeIf(problem -> problem.is(Reason.Code.BLANK_SUSPECT));
            // No node attaches a volume in the error state, and the next restore retires it again.
            refusals.removeIf(problem -> facts.isGone(problem.resource()));
        }
    }

    private List<EtcdCluster> statusOf(Set<String> etcds) {
        return QuorumJudgement.judge(
                rollback.ledger().clusters(), cluster, Optional.empty(), etcds);
    }

    private static Set<String> ids(List<Trace> traces) {
        Set<String> ids = new TreeSet<>();
        traces.forEach(trace -> ids.add(trace.volume().id()));
        return ids;
    }
}
