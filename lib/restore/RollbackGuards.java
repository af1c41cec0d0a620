package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.LiveTags;
import cluster.OwnTags;
import cluster.PlannedChange;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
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
        Optional<Instant> begun = begunAt();
        for (Trace trace : rollback.ledger().restores().traces()) {
            Volume volume = trace.volume();
            boolean isLater = begun.isPresent() && volume.createdAt().isAfter(begun.get());
            if (isLater && !isOfRestore(trace) && isLiveInAny(etcds, volume)) {
                refuseMadeSince(trace);
            }
        }
    }

    private void refuseMadeSince(Trace trace) {
        String id = trace.volume().id();
        String untagIt =
                "remove its etcd tag first: aws ec2 delete-tags --resources "
                        + id
                        + " --tags Key="
                        + EtcdTag.key(trace.of().etcd());
        refusals.add(
                Problem.error(
                        ProblemCode.MADE_SINCE,
                        id,
                        id
                                + " of "
                                + trace.of()
                                + " was created after the restore, so its data is"
                                + " incompatible with the old volumes",
                        rollBackFirst(trace).orElse(untagIt)));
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

    /** When the restore made its first volume. Where all are gone, it was after the old ones. */
    private Optional<Instant> begunAt() {
        Optional<Instant> first = Optional.empty();
        for (Trace trace : rollback.ledger().restores().madeBy(restore)) {
            Instant madeAt = trace.volume().createdAt();
            if (first.isEmpty() || madeAt.isBefore(first.get())) {
                first = Optional.of(madeAt);
            }
        }
        if (first.isPresent()) {
            return first;
        }
        return rollback.retired().stream()
                .map(old -> old.volume().createdAt())
                .max(Instant::compareTo);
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
            refusals.add(
                    Problem.error(
                            ProblemCode.LATER_RESTORE,
                            made.volume().id(),
                            whose + " was retired by restore " + made.retiredBy(),
                            "roll back that restore first"));
        }
    }

    /**
     * New volumes that members left who were removed since. The old volumes are of those members
     * too, and know no other list.
     */
    private void membersRemoved() {
        Set<String> made = ids(rollback.made());
        Reason leftOver = Reason.of(Reason.Code.LEFT_OVER);
        for (EtcdCluster etcd : QuorumJudgement.judge(facts, cluster, Optional.empty(), Set.of())) {
            for (Claim claim : etcd.nearMisses()) {
                String id = claim.volume().id();
                if (made.contains(id) && claim.reasons().contains(leftOver)) {
                    refusals.add(
                            Problem.error(
                                    Reason.Code.LEFT_OVER,
                                    id,
                                    "members of "
                                            + etcd.etcd()
                                            + " of "
                                            + cluster
                                            + " were removed after the restore, but the old"
                                            + " volumes still include them",
                                    "use a snapshot set that matches the current members:"
                                            + " verify-snapshots"));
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
        for (EtcdCluster etcd : QuorumJudgement.judge(facts, cluster, Optional.empty(), etcds)) {
            Set<String> staying = new TreeSet<>();
            for (Member member : etcd.members()) {
                member.volume().ifPresent(volume -> staying.add(volume.id()));
            }
            staying.removeAll(ids(rollback.made()));
            staying.removeAll(ids(rollback.retired()));
            if (staying.size() >= etcd.quorum()) {
                Reason.Code code = Reason.Code.BEHIND_QUORUM;
                String keepIt = "keep the new volume, and start the nodes: verify-quorum-volumes";
                refusals.add(Problem.error(code, old.volume().id(), code.sentence(), keepIt));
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
        List<EtcdCluster> judged = QuorumJudgement.judge(facts, cluster, Optional.empty(), etcds);
        JudgedEnd end = new JudgedEnd(judged, after, cluster);
        refusals.addAll(end.duplicates(ids(rollback.retired()), Reason.Code.DUPLICATE_MEMBER));
        if (refusals.isEmpty()) {
            refusals.addAll(end.refusals());
            // After a restore from S3 every old volume looks so, and only these have the data.
            refusals.removeIf(problem -> problem.code().equals(Reason.Code.BLANK_SUSPECT.word()));
            // No node takes a volume in error, and the next restore retires it again.
            refusals.removeIf(problem -> facts.isGone(problem.resource()));
        }
    }

    private static Set<String> ids(List<Trace> traces) {
        Set<String> ids = new TreeSet<>();
        traces.forEach(trace -> ids.add(trace.volume().id()));
        return ids;
    }
}
