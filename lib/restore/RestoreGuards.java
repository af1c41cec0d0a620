package restore;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.CommandWords;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Members;
import cluster.Plural;
import cluster.QuorumJudgement;
import cluster.RunningQuorum;

import report.Problem;

import restore.RestoreRequest.GuardOverride;
import restore.RestoreRequest.Stage;

import sets.OtherTools;
import sets.SnapshotSets;

import tags.EtcdTag;
import tags.OwnTags;
import tags.ProblemCode;
import tags.Reason;
import tags.ReportCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The safety checks of a restore. Each prevents one way of losing acknowledged writes or a volume.
 * The checks of a single volume are in {@link VolumeGuards}.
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
     * A plan that is already applied skips most checks, because etcd may be up by now. Membership
     * is still checked, because the volumes of members that were removed since must not start.
     *
     * @param unusableKeys the KMS keys that EC2 cannot use, with their states
     */
    static List<Problem> check(RestorePlan plan, Map<String, String> unusableKeys) {
        RestoreGuards guards = new RestoreGuards(plan);
        if (guards.isMembershipUnclear()) {
            guards.refuseUnclearMembership();
            return guards.refusals;
        }
        guards.checkDiscardRestoresData();
        if (plan.isApplied()) {
            guards.checkMemberLists();
            return guards.refusals;
        }
        VolumeGuards volumeGuards = new VolumeGuards(plan);
        guards.refusals.addAll(volumeGuards.checkKeys(unusableKeys));
        guards.checkUntaggedVolumes();
        guards.checkEnoughMembers();
        guards.checkSurvivors();
        guards.checkStartOrder();
        guards.checkSingleMemberRestore();
        guards.checkMemberLists();
        guards.checkForeignClusters();
        guards.checkLaterRestores();
        guards.refusals.addAll(volumeGuards.check());
        return guards.refusals.stream().distinct().toList();
    }

    /** A proposed set is only shown, because the operator must choose the recovery point. */
    static Problem setNotNamed(String proposedSet) {
        return Problem.error(
                ProblemCode.SET_NOT_NAMED,
                proposedSet,
                "this snapshot set is only a suggestion until you select it with --set");
    }

    /** If no volume of the cluster is found, the region or the response from AWS may be wrong. */
    static Optional<Problem> clusterNotFound(RestorePlan plan) {
        String cluster = plan.request().cluster();
        boolean isSeen =
                QuorumJudgement.clusters(plan.ledger().facts()).contains(cluster)
                        || plan.ledger().restores().traces().stream().anyMatch(Trace::isOfRestore);
        // After a failover, the new nodes confirm the region, and no volume is expected.
        boolean isFailover =
                !plan.ledger().facts().runningNodes(cluster).isEmpty()
                        && plan.request().snapshotsInStage().stream()
                                .anyMatch(SnapshotRecord::isCopy);
        if (isSeen || isFailover) {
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

    /** An untagged volume may be a member's, and have later writes than the snapshots. */
    private void checkUntaggedVolumes() {
        Reason.Code code = Reason.Code.UNTAGGED;
        for (Claim claim : plan.status().nearMisses()) {
            // A healthy quorum has all writes, but a node may be running the member on this volume.
            boolean isUnattached = claim.volume().isFree();
            if (claim.has(code) && !(isUnattached && request.createsOnlyEmptyVolumes())) {
                String id = claim.volume().id();
                refuse(
                        code,
                        id,
                        code.sentence(),
                        code.remedy().replace("--volume ID", "--volume " + id));
            }
        }
        if (request.createsOnlyEmptyVolumes()) {
            return;
        }
        Map<String, Volume> unclaimed = plan.ledger().unclaimedSources(request.etcd());
        unclaimed.keySet().removeIf(plan.status()::hasData);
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

    /** Fewer members than a quorum cannot elect a leader. */
    private void checkEnoughMembers() {
        boolean isAlone = request.sources().size() == 1 && request.stage() == Stage.ALL;
        int kept = request.survivors().members().size();
        if (wouldJoinRunningQuorum()) {
            refuseRunningQuorum();
        } else if (kept >= request.quorum() && request.stage() != Stage.REST) {
            refuse(
                    ProblemCode.NOTHING_LOST,
                    request.etcd(),
                    "found " + Plural.of(kept, "intact volume") + needed(),
                    "start their nodes. To restore older data anyway, add --discard-survivors");
        } else if (!isAlone && kept + request.sources().size() < request.quorum()) {
            refusals.addAll(request.unusable());
            refuseTooFew(kept);
        }
        if (request.stage() == Stage.REST && kept + request.sources().size() <= request.quorum()) {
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
                request.sources().size()
                        + "/"
                        + request.members().size()
                        + " members can be restored"
                        + survived
                        + needed(),
                "use another snapshot set, or "
                        + export().orElse("run recover, which needs only one copy"));
    }

    /** Whether the snapshots or the survivors may be those of removed members. */
    private boolean isMembershipUnclear() {
        return !plan.status().agreed() && (areSnapshotsUnclear() || keepsUnclearSurvivors());
    }

    private boolean keepsUnclearSurvivors() {
        boolean areListed = request.members().containsAll(request.survivors().members());
        boolean areClear = areListed && plan.status().membersPossible().isEmpty();
        return !areClear && !request.discardsSurvivors();
    }

    private boolean areSnapshotsUnclear() {
        return plan.status().claims().stream().anyMatch(this::listsFewer);
    }

    /** kops writes a shorter list to the volumes of the members that it keeps. */
    private boolean listsFewer(Claim claim) {
        Optional<EtcdTag> tag = EtcdTag.listed(claim.volume(), request.etcd());
        return tag.isPresent()
                && tag.get().members().size() < request.members().size()
                && request.members().containsAll(tag.get().members());
    }

    private void refuseUnclearMembership() {
        Members known = plan.status().known();
        if (known.oldCopies().isPresent()) {
            String why = "restored volumes lack members that later data lists";
            refuse(ProblemCode.MEMBERS_UNPROVEN, request.etcd(), why, known.hint());
            return;
        }
        refuse(
                ProblemCode.MEMBERS_UNPROVEN,
                request.etcd(),
                "the remaining volumes may belong to removed members",
                "check the members in the cluster spec: kops get cluster "
                        + CommandWords.quoted(request.cluster())
                        + " -o yaml. Add --state-store to use that list"
                        + (areSnapshotsUnclear()
                                ? ""
                                : ". To discard the surviving data, add --discard-survivors"));
    }

    /**
     * Survivors may have the newest writes, so they are kept unless the operator discards them. The
     * operator is never told to stop a node of a quorum that may be up.
     */
    private void checkSurvivors() {
        Optional<String> begun = new InterruptedDiscard(plan.ledger(), plan.status()).restore();
        if (begun.isPresent() && !resumes(begun.get())) {
            refusals.add(InterruptedDiscard.refusal(begun.get(), plan.status()));
            return;
        }
        refusals.addAll(request.survivors().unclear());
        if (request.stage() != Stage.REST && !wouldJoinRunningQuorum()) {
            refusals.addAll(request.survivors().refusalsIfRunning(request.etcd()));
        }
    }

    /** Retiring a survivor would not be enough, because the copies may have its writes by now. */
    private void checkDiscardRestoresData() {
        for (Volume survivor : plan.survivorsBesideQuorum()) {
            refuse(
                    ProblemCode.RESTORED_BEFORE,
                    survivor.id(),
                    "this snapshot set was already restored alongside the surviving volume",
                    "to discard its data, first run: "
                            + Rollback.inWords(request.restore(), request.etcd()));
        }
    }

    /** Restoring one member from a named snapshot also discards the member's old volume. */
    private boolean resumes(String restore) {
        boolean discards = request.discardsSurvivors() || !request.isFromSet();
        return discards && OwnTags.sourceOf(restore).equals(OwnTags.sourceOf(request.restore()));
    }

    /**
     * The members' snapshots are never taken at the same instant. The members with the newest ones
     * must elect a leader before an older member starts. Otherwise the older member can win the
     * election, and the newest writes are lost (measured with etcd 3.4 and 3.5).
     */
    private void checkStartOrder() {
        boolean isRace =
                request.stage() == Stage.ALL && request.startFirst().size() > request.quorum();
        if (isRace && !request.overrides().contains(GuardOverride.ACCEPT_SKEW)) {
            refuse(
                    ProblemCode.START_ORDER,
                    request.etcd(),
                    "starting all members at once may elect a leader that lacks the newest writes",
                    "use --stage quorum, wait for a leader, then use --stage rest");
        }
        int started = startedMembers();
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

    /** A single member cannot form a quorum, so enough other members must be running. */
    private void checkSingleMemberRestore() {
        if (request.stage() != Stage.ALL || request.restoresQuorum() || request.isForRebuild()) {
            return;
        }
        int others = runningMembers();
        if (request.createsOnlyEmptyVolumes() && others < request.quorum()) {
            refuse(
                    ProblemCode.QUORUM_NOT_STARTED,
                    request.etcd(),
                    "an empty volume can only resync from a running quorum. Running nodes"
                            + " have volumes for "
                            + Plural.of(others, "other member")
                            + needed(),
                    "restore quorum first: restore-volume --set");
        }
        boolean isOneOfSeveral = !request.createsOnlyEmptyVolumes() && request.members().size() > 1;
        if (isOneOfSeveral && others < request.quorum() && !onlyChangesZone()) {
            refuse(
                    ProblemCode.FEWER_THAN_QUORUM,
                    request.etcd(),
                    "one snapshot restores only 1/"
                            + request.members().size()
                            + " members"
                            + needed(),
                    howToRestoreQuorum());
        }
    }

    private String howToRestoreQuorum() {
        boolean hasSet =
                SnapshotSets.withOtherTools(request.cluster(), facts, Optional.empty()).stream()
                        .anyMatch(set ->
                                set.etcd().equals(request.etcd())
                                        && SnapshotSets.mayBringQuorum(set));
        return export().filter(any -> !hasSet).orElse("use a snapshot set: restore-volume --set");
    }

    private Optional<String> export() {
        return request.sources().stream()
                .flatMap(source -> source.snapshot().stream())
                .findFirst()
                .map(snapshot -> OtherTools.howToExport(snapshot.id()));
    }

    /** Whether the member keeps all its data, and only follows its node to another zone. */
    private boolean onlyChangesZone() {
        for (RestoreRequest.MemberSource source : request.sources()) {
            Snapshot snapshot = source.snapshot().orElseThrow();
            Optional<Volume> sourceVolume = facts.volume(snapshot.source());
            if (sourceVolume.filter(v -> Trace.of(v).isRetiredBy(request.restore())).isPresent()) {
                return true; // An earlier run started the move.
            }
            if (plan.status().wholeOfStranded(source.member(), facts).contains(snapshot)) {
                return true;
            }
        }
        return false;
    }

    /** Whether snapshot data would be added to a quorum that may be up. */
    private boolean wouldJoinRunningQuorum() {
        if (request.stage() == Stage.REST
                || request.createsOnlyEmptyVolumes()
                || request.isForRebuild()) {
            return false;
        }
        return runningMembers() >= request.quorum()
                && !request.overrides().contains(GuardOverride.INTO_LIVE_QUORUM);
    }

    private void refuseRunningQuorum() {
        String hint =
                "give the lost member an empty volume: restore-volume "
                        + CommandWords.ofMember(request.etcd(), "MEMBER")
                        + " --empty. If quorum really is lost, stop every"
                        + " control-plane node first";
        if (request.isFromSet() && plan.status().isAtHome(facts)) {
            hint = goingBackTo(OwnTags.sourceOf(request.restore()));
        }
        refuse(
                ProblemCode.LIVE_QUORUM,
                request.etcd(),
                "running nodes have volumes for "
                        + Plural.of(runningMembers(), "member")
                        + ", so a quorum may be up. Adding snapshot data to it can lose"
                        + " acknowledged writes",
                hint);
    }

    static String goingBackTo(String set) {
        return "to take a running cluster back to a snapshot set, use recover --to "
                + CommandWords.quoted(set);
    }

    /** The number of members that run on a survivor or on a volume from this restore. */
    private int startedMembers() {
        Set<String> kept = request.survivors().members();
        return plan.status()
                .serving(facts)
                .count(m -> kept.contains(m.name()) || isRestoredFromSource(m));
    }

    private boolean isRestoredFromSource(Member member) {
        String snapshot = member.volume().orElseThrow().snapshot();
        return request.sources().stream()
                .anyMatch(p -> p.member().equals(member.name()) && p.isFrom(snapshot));
    }

    /** Excludes the members without data. */
    private int runningMembers() {
        RunningQuorum quorum = plan.status().serving(facts);
        return quorum.count(m -> !m.has(Reason.Code.VOLUME_UNUSABLE) && !getsEmptyVolume(m));
    }

    private boolean getsEmptyVolume(Member member) {
        return request.createsOnlyEmptyVolumes() && request.isInStage(member.name());
    }

    /** The snapshots and the remaining volumes must list the same members. */
    private void checkMemberLists() {
        List<String> now = plan.status().membersExpected();
        if (plan.status().agreed() && !now.equals(request.members())) {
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

    private void checkForeignClusters() {
        for (Member member : plan.status().members()) {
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

    /** Volumes from a later restore cannot form a quorum with those of this one. */
    private void checkLaterRestores() {
        Optional<Instant> begun = plan.startedAt();
        if (begun.isEmpty()) {
            return;
        }
        for (Claim claim : plan.status().claimsNotRetired()) {
            Volume volume = claim.volume();
            boolean isFromAnotherSet =
                    !volume.snapshot().isEmpty()
                            && request.sources().stream()
                                    .noneMatch(p -> p.isFrom(volume.snapshot()));
            boolean stays =
                    !request.survivors().isKept(volume)
                            && plan.oldVolumes().stream()
                                    .noneMatch(old -> old.volume().equals(volume));
            if (isFromAnotherSet && stays && volume.createdAt().isAfter(begun.get())) {
                refuseLater(volume);
            }
        }
    }

    private void refuseLater(Volume volume) {
        String creator = Trace.of(volume).createdBy();
        refuse(
                ProblemCode.LATER_RESTORE,
                volume.id(),
                "the volume was created from another snapshot set after restore "
                        + request.restore()
                        + " began",
                !creator.isEmpty()
                        ? "roll that restore back first: "
                                + Rollback.inWords(creator, request.etcd())
                        : "use a snapshot set taken since then");
    }
}
