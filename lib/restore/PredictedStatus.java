package restore;

import account.Volume;

import cluster.CommandWords;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.QuorumJudgement;

import report.Problem;

import tags.Reason;
import tags.Reason.Data;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Predicts the status after a plan, with the checks that every command uses. A plan is refused if a
 * member gets worse, or if a volume that it makes discoverable would fail a check of its data.
 */
final class PredictedStatus {
    private final Facts facts;
    private final List<EtcdCluster> after;

    private final Map<String, EtcdCluster> before = new HashMap<>();

    /** Volumes that were already in the wrong zone, which tags cannot change. */
    private final Set<String> inWrongZone = new HashSet<>();

    /**
     * @param statuses the etcd clusters that the plan changes, as they are before it
     */
    PredictedStatus(List<EtcdCluster> statuses, Facts after, String cluster) {
        for (EtcdCluster etcd : statuses) {
            before.put(etcd.etcd(), etcd);
            for (Claim claim : etcd.claims()) {
                if (claim.has(Reason.Code.WRONG_ZONE)) {
                    inWrongZone.add(claim.volume().id());
                }
            }
        }
        this.facts = after;
        this.after = QuorumJudgement.judge(after, cluster, Optional.empty(), before.keySet());
    }

    List<Problem> refusals() {
        List<Problem> refusals = new ArrayList<>();
        for (EtcdCluster etcd : after) {
            for (Member member : etcd.members()) {
                Optional<Member> previous = before.get(etcd.etcd()).member(member.name());
                Set<String> known = new HashSet<>();
                previous.ifPresent(
                        m -> m.claims().forEach(claim -> known.add(claim.volume().id())));
                for (Claim claim : member.claims()) {
                    boolean isNew = !known.contains(claim.volume().id());
                    boolean isWorse =
                            previous.isPresent() && previous.get().counted() && !member.counted();
                    if (isNew || isWorse && !isOnlyShownBlank(etcd, claim)) {
                        refusals.addAll(dataProblems(etcd, claim));
                    }
                }
            }
        }
        return refusals;
    }

    /** New empty volumes leave no quorum that can have filled this one. Its data is the same. */
    private boolean isOnlyShownBlank(EtcdCluster etcd, Claim claim) {
        Set<String> known = new HashSet<>();
        before.get(etcd.etcd()).claims().forEach(each -> known.add(each.volume().id()));
        List<Volume> added =
                etcd.claims().stream()
                        .map(Claim::volume)
                        .filter(volume -> !known.contains(volume.id()))
                        .toList();
        return !added.isEmpty()
                && added.stream().allMatch(Volume::isMadeEmpty)
                && claim.reasons().stream()
                        .filter(reason -> reason.code().data() != Data.SOUND)
                        .allMatch(reason -> reason.code() == Reason.Code.BLANK_SUSPECT);
    }

    /**
     * Refuses volumes that would duplicate a changed one: for a node by the member in the etcd tag,
     * or for kops by the Name.
     *
     * @param changed the ids of the volumes that get discovery tags
     * @param sameNameCode the code with which to refuse another volume of the same Name
     */
    List<Problem> duplicates(Set<String> changed, Reason.Code sameNameCode) {
        Set<Problem> refusals = new LinkedHashSet<>();
        for (EtcdCluster etcd : after) {
            for (Claim claim : etcd.claims()) {
                if (changed.contains(claim.volume().id())) {
                    refusals.addAll(duplicates(etcd, claim, sameNameCode));
                }
            }
        }
        return List.copyOf(refusals);
    }

    private List<Problem> duplicates(EtcdCluster etcd, Claim claim, Reason.Code sameNameCode) {
        Map<Volume, Reason.Code> others = new LinkedHashMap<>();
        etcd.twins(claim).forEach(duplicate -> others.put(duplicate, Reason.Code.DUPLICATE_MEMBER));
        if (claim.has(Reason.Code.DUPLICATE_NAME)) {
            facts.withNameOf(claim.volume()).forEach(other -> others.put(other, sameNameCode));
        }
        others.remove(claim.volume());
        List<Problem> refusals = new ArrayList<>();
        others.forEach((other, code) ->
                refusals.add(refusal(etcd, claim.member(), other, Reason.of(code))));
        return refusals;
    }

    private List<Problem> dataProblems(EtcdCluster etcd, Claim claim) {
        List<Problem> dataProblems = new ArrayList<>();
        for (Reason reason : claim.reasons()) {
            if (reason.code().data() != Data.SOUND && !isExpected(reason.code(), claim.volume())) {
                dataProblems.add(refusal(etcd, claim.member(), claim.volume(), reason));
            }
        }
        return dataProblems;
    }

    private Problem refusal(EtcdCluster etcd, String member, Volume volume, Reason reason) {
        String who = etcd.describe(member);
        String named = CommandWords.ofMember(etcd.etcd(), member);
        return Problem.error(
                reason,
                volume.id(),
                who + " would fail a check afterwards: " + reason.sentence(),
                reason.remedy().replace("--member MEMBER", named));
    }

    /**
     * An empty volume from a restore resyncs from the quorum. It is created in the zone of its
     * waiting node, which may differ from the zone of the member's other volumes.
     */
    private boolean isExpected(Reason.Code code, Volume volume) {
        if (code == Reason.Code.NOT_READY && volume.isReadable()) {
            return true; // A stopped node's volume now has to wait for the restored ones.
        }
        if (code == Reason.Code.WRONG_ZONE && inWrongZone.contains(volume.id())) {
            return true;
        }
        return volume.isMadeEmpty()
                && Set.of(Reason.Code.BLANK_SUSPECT, Reason.Code.WRONG_ZONE).contains(code);
    }
}
