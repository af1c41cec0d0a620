package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.NameOptions;
import cluster.Plural;
import cluster.Problem;
import cluster.ProblemCode;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.ReportCode;
import cluster.Restores;
import cluster.RunningQuorum;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Trace;
import cluster.Volume;

import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What speaks against a restore. Each guard stands for one way in which acknowledged writes or a
 * volume get lost. Those that concern one volume are in {@link VolumeGuards}.
 */
final class RestoreGuards {
    private final RestorePlan plan;
    private final RestoreRequest request;
    private final Facts facts;
    private final List<Problem> refusals = new ArrayList<>();

    private RestoreGuards(RestorePlan plan) {
        this.plan = plan;
        this.request = plan.request();
        this.facts = plan.ledger().facts();
    }

    /**
     * Little is asked of a plan that is carried out already: the etcd cluster may be up by now. But
     * members may have been removed since, and their volumes must not start.
     *
     * @param unusableKeys KMS keys that EC2 cannot use, with the state they are in
     */
    static List<Problem> check(RestorePlan plan, Map<String, String> unusableKeys) {
        RestoreGuards guards = new RestoreGuards(plan);
        if (guards.isUndecided()) {
            guards.refuseUndecided();
            return guards.refusals;
        }
        if (plan.isCarriedOut()) {
            guards.lists();
            return guards.refusals;
        }
        VolumeGuards ofVolumes = new VolumeGuards(plan);
        guards.refusals.addAll(ofVolumes.keys(unusableKeys));
        guards.untagged();
        guards.enough();
        guards.survivors();
        guards.order();
        guards.quorumAlive();
        guards.lists();
        guards.clusters();
        guards.laterRestores();
        guards.refusals.addAll(ofVolumes.check());
        return guards.refusals.stream().distinct().toList();
    }

    /**
     * A set that was chosen because nobody named one is only shown: the operator decides how far
     * back to go.
     */
    static Problem unnamed(String proposedSet) {
        return Problem.error(
                ProblemCode.SET_NOT_NAMED,
                proposedSet,
                "this snapshot set is only a suggestion until you select it with --set");
    }

    /**
     * A region that shows no volume of the cluster may be the wrong one, or what AWS answered may
     * be wrong.
     */
    static Optional<Problem> unseen(RestorePlan plan) {
        String cluster = plan.request().cluster();
        boolean isSeen =
                QuorumJudgement.clusters(plan.ledger().facts()).contains(cluster)
                        || plan.ledger().restores().traces().stream().anyMatch(Trace::isOfRestore);
        if (isSeen) {
            return Optional.empty();
        }
        return Optional.of(
                Problem.error(
                        ProblemCode.CLUSTER_UNSEEN,
                        cluster,
                        "no etcd volume of "
                                + cluster
                                + " was found in this region, so the plan must be confirmed",
                        "check the account and region, review the plan, then add --plan ID"));
    }

    private void refuse(ReportCode code, String resource, String summary, String hint) {
        refusals.add(request.refusal(code, resource, summary, hint));
    }

    /**
     * Nothing older is restored past a volume that may be a member's, with what was written since.
     */
    private void untagged() {
        Reason.Code code = Reason.Code.UNTAGGED;
        for (Claim claim : plan.judged().nearMisses()) {
            // A living quorum has all writes. But a node may run the member on such a volume.
            boolean isFree = claim.volume().isFree();
            if (claim.has(code) && !(isFree && request.isOfEmptyVolumes())) {
                String id = claim.volume().id();
                refuse(
                        code,
                        id,
                        code.sentence(),
                        code.remedy().replace("--volume ID", "--volume " + id));
            }
        }
        if (request.isOfEmptyVolumes()) {
            return;
        }
        Map<String, Volume> unclaimed = plan.ledger().unclaimedSources(request.etcd());
        unclaimed.keySet().removeIf(plan.judged()::hasData);
        unclaimed.forEach(this::refuseUnclaimed);
    }

    private void refuseUnclaimed(String member, Volume volume) {
        refuse(
                Reason.Code.UNTAGGED,
                volume.id(),
                "the volume has lost its tags. Its snapshots show that member "
                        + member
                        + " used it last, and its data is newer than theirs",
                "restore its tags: fix-tags");
    }

    /** Fewer members than a quorum elect no leader, however they are started. */
    private void enough() {
        boolean isAlone = request.pieces().size() == 1 && request.stage() == Stage.ALL;
        int kept = request.survivors().members().size();
        if (mayQuorumLive()) {
            refuseBesideQuorum();
        } else if (kept >= request.quorum() && request.stage() != Stage.REST) {
            refuse(
                    ProblemCode.NOTHING_LOST,
                    request.etcd(),
                    "found " + Plural.of(kept, "intact volume") + needed(),
                    "start their nodes. To restore older data anyway, add --discard-survivors");
        } else if (!isAlone && kept + request.pieces().size() < request.quorum()) {
            refusals.addAll(request.unusable());
            refuseTooFew(kept);
        }
        if (request.stage() == Stage.REST && kept + request.pieces().size() <= request.quorum()) {
            refusals.addAll(request.unusable());
        }
    }

    private String needed() {
        return " (" + request.quorum() + " needed)";
    }

    private void refuseTooFew(int kept) {
        String survived = kept == 0 ? "" : " and " + kept + " survived";
        refuse(
                ProblemCode.FEWER_THAN_QUORUM,
                request.etcd(),
                request.pieces().size()
                        + "/"
                        + request.members().size()
                        + " members can be restored"
                        + survived
                        + needed(),
                "use another snapshot set. A single readable volume needs etcd's"
                        + " --force-new-cluster, isolated from all nodes");
    }

    /**
     * Whether nothing proves who the members are, so that a volume of a removed one may be taken
     * for a member's.
     */
    private boolean isUndecided() {
        EtcdCluster judged = plan.judged();
        if (judged.agreed() || request.discards()) {
            return false;
        }
        return !judged.membersPossible().isEmpty()
                || !request.members().containsAll(request.survivors().members())
                || judged.claims().stream().anyMatch(this::listsFewer);
    }

    /** kops writes a shorter list to the volumes of the members that it keeps. */
    private boolean listsFewer(Claim claim) {
        Optional<EtcdTag> tag = EtcdTag.listed(claim.volume(), request.etcd());
        return tag.isPresent()
                && tag.get().members().size() < request.members().size()
                && request.members().containsAll(tag.get().members());
    }

    private void refuseUndecided() {
        refuse(
                ProblemCode.MEMBERS_UNPROVEN,
                request.etcd(),
                "the remaining volumes may belong to removed members",
                "check the members in the cluster spec: kops get cluster "
                        + request.cluster()
                        + " -o yaml. Delete the volumes of members that it does not list. To"
                        + " discard the surviving data, add --discard-survivors");
    }

    /**
     * The newest writes may be on the volumes that are left, so these are kept, or somebody
     * decides. Nobody is told to stop the node of a quorum that may live.
     */
    private void survivors() {
        Optional<String> begun = new InterruptedDiscard(plan.ledger(), plan.judged()).restore();
        if (begun.isPresent() && !endsWhatWasBegun(begun.get())) {
            refusals.add(InterruptedDiscard.refusal(begun.get(), plan.judged()));
            return;
        }
        refusals.addAll(request.survivors().unclear());
        if (request.stage() != Stage.REST && !mayQuorumLive()) {
            refusals.addAll(request.survivors().running(request.etcd()));
        }
    }

    /** Whoever names one snapshot for one member gives up the member's old volume, too. */
    private boolean endsWhatWasBegun(String restore) {
        boolean discards = request.discards() || !request.isOfSet();
        return discards && Restores.source(restore).equals(Restores.source(request.restore()));
    }

    /**
     * Snapshots of three members are never one moment. The members of the newest snapshots must
     * have a leader before an older member starts. Else the older member can win the election, and
     * the newest writes are gone (measured with etcd 3.4, 3.5).
     */
    private void order() {
        boolean isRace =
                request.stage() == Stage.ALL && request.startFirst().size() > request.quorum();
        if (isRace && !request.overrides().contains(GuardOverride.ACCEPT_SKEW)) {
            refuse(
                    ProblemCode.START_ORDER,
                    request.etcd(),
                    "starting all members at once may elect a leader that lacks the newest writes",
                    "use --stage quorum, wait for a leader, then use --stage rest");
        }
        int started = started();
        if (request.stage() == Stage.REST && started < request.quorum()) {
            refuse(
                    ProblemCode.QUORUM_NOT_STARTED,
                    request.etcd(),
                    "running nodes have "
                            + Plural.of(started, "restored volume")
                            + " attached"
                            + needed(),
                    ProblemCode.QUORUM_NOT_STARTED.remedy());
        }
    }

    /**
     * Members that live have newer data than any snapshot, and count on each other's
     * acknowledgements.
     */
    private void quorumAlive() {
        if (request.stage() != Stage.ALL || request.bringsQuorum()) {
            return;
        }
        int others = serving();
        if (request.isOfEmptyVolumes() && others < request.quorum()) {
            refuse(
                    ProblemCode.QUORUM_NOT_STARTED,
                    request.etcd(),
                    "an empty volume can only resync from a running quorum. Running nodes"
                            + " have volumes for "
                            + Plural.of(others, "other member")
                            + needed(),
                    "restore quorum first: restore-volume --set");
        }
        boolean isOneOfSeveral = !request.isOfEmptyVolumes() && request.members().size() > 1;
        if (isOneOfSeveral && others < request.quorum() && !onlyMoves()) {
            refuse(
                    ProblemCode.FEWER_THAN_QUORUM,
                    request.etcd(),
                    "one snapshot restores only 1/"
                            + request.members().size()
                            + " members"
                            + needed(),
                    "use a snapshot set: restore-volume --set");
        }
    }

    /** Whether the member gets all that it has now, in the zone that its node has moved to. */
    private boolean onlyMoves() {
        for (RestoreRequest.Piece piece : request.pieces()) {
            Snapshot snapshot = piece.snapshot().orElseThrow();
            Optional<Volume> source = facts.volume(SnapshotRecord.sourceVolume(snapshot));
            if (source.filter(v -> Trace.of(v).isRetiredBy(request.restore())).isPresent()) {
                return true; // an earlier run has begun with it
            }
            if (plan.judged().wholeOfStranded(piece.member(), facts).contains(snapshot)) {
                return true;
            }
        }
        return false;
    }

    /** Whether data from snapshots would come beside a quorum that serves. */
    private boolean mayQuorumLive() {
        if (request.stage() == Stage.REST || request.isOfEmptyVolumes()) {
            return false;
        }
        return serving() >= request.quorum()
                && !request.overrides().contains(GuardOverride.INTO_LIVE_QUORUM);
    }

    private void refuseBesideQuorum() {
        refuse(
                ProblemCode.LIVE_QUORUM,
                request.etcd(),
                "running nodes have volumes for "
                        + Plural.of(serving(), "member")
                        + ", so a quorum may be up. Adding snapshot data to it can lose"
                        + " acknowledged writes",
                "give the lost member an empty volume: restore-volume "
                        + NameOptions.ofMember(request.etcd(), "MEMBER")
                        + " --empty. If quorum really is lost, stop every"
                        + " control-plane node first");
    }

    /** How many members run on what this restore has kept or brought. */
    private int started() {
        Set<String> kept = request.survivors().members();
        return plan.judged().serving(facts).count(m -> kept.contains(m.name()) || cameFromPiece(m));
    }

    private boolean cameFromPiece(Member member) {
        String snapshot = member.volume().orElseThrow().snapshot();
        return request.pieces().stream()
                .anyMatch(p -> p.member().equals(member.name()) && p.isFrom(snapshot));
    }

    /** How many members run. One that is to get an empty volume has nothing to serve from. */
    private int serving() {
        RunningQuorum serving = plan.judged().serving(facts);
        return serving.count(m -> !request.isOfEmptyVolumes() || !request.isStaged(m.name()));
    }

    /** The set and the volumes that are left must speak of one and the same etcd cluster. */
    private void lists() {
        List<String> now = plan.judged().membersExpected();
        if (plan.judged().agreed() && !now.equals(request.members())) {
            refuse(
                    Reason.Code.MEMBER_LIST_DISAGREES,
                    request.etcd(),
                    "the snapshots list members "
                            + request.members()
                            + ", but the volumes list "
                            + now,
                    "data from before a membership change cannot join. Use a newer snapshot set");
        }
    }

    private void clusters() {
        for (Member member : plan.judged().members()) {
            if (member.has(Reason.Code.FOREIGN_CLUSTER)) {
                refuse(
                        Reason.Code.FOREIGN_CLUSTER,
                        request.etcd(),
                        "a volume is also tagged for another cluster",
                        "first check which cluster owns it: verify-quorum-volumes");
                return;
            }
        }
    }

    /** This restore has begun, and since then another one made volumes. No quorum forms of both. */
    private void laterRestores() {
        Optional<Instant> begun = plan.begunAt();
        if (begun.isEmpty()) {
            return;
        }
        for (Claim claim : plan.judged().claimsNotRetired()) {
            Volume volume = claim.volume();
            boolean isOfAnother =
                    !volume.snapshot().isEmpty()
                            && request.pieces().stream()
                                    .noneMatch(p -> p.isFrom(volume.snapshot()));
            boolean stays =
                    !request.survivors().isKept(volume)
                            && plan.olds().stream().noneMatch(old -> old.volume().equals(volume));
            if (isOfAnother && stays && volume.createdAt().isAfter(begun.get())) {
                refuseLater(volume);
            }
        }
    }

    private void refuseLater(Volume volume) {
        String maker = Trace.of(volume).madeBy();
        refuse(
                ProblemCode.LATER_RESTORE,
                volume.id(),
                "the volume was created from another snapshot set after restore "
                        + request.restore()
                        + " began",
                !maker.isEmpty()
                        ? "roll that restore back first: restore-volume --rollback " + maker
                        : "use a snapshot set taken since then");
    }
}
