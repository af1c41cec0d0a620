package restore;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.NameOptions;
import cluster.OwnTags;
import cluster.Problem;
import cluster.QuorumJudgement;
import cluster.Reason;
import cluster.Reason.Data;
import cluster.Volume;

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
 * Judges where a plan leads, by the judgement that every command uses. Refused is a plan by which a
 * member gets worse, or after which something speaks against the data of a volume that the plan
 * makes live.
 */
final class PredictedStatus {
    private final Facts facts;
    private final List<EtcdCluster> after;

    private final Map<String, EtcdCluster> before = new HashMap<>();

    /** Volumes that no tag brings nearer to their nodes. */
    private final Set<String> elsewhere = new HashSet<>();

    /**
     * @param judged what the plan changes, as it was judged before
     */
    PredictedStatus(List<EtcdCluster> judged, Facts after, String cluster) {
        for (EtcdCluster etcd : judged) {
            before.put(etcd.etcd(), etcd);
            for (Claim claim : etcd.claims()) {
                if (claim.has(Reason.Code.WRONG_ZONE)) {
                    elsewhere.add(claim.volume().id());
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
                Optional<Member> was = before.get(etcd.etcd()).member(member.name());
                Set<String> known = new HashSet<>();
                was.ifPresent(m -> m.claims().forEach(claim -> known.add(claim.volume().id())));
                for (Claim claim : member.claims()) {
                    boolean isNew = !known.contains(claim.volume().id());
                    boolean isWorse = was.isPresent() && was.get().counted() && !member.counted();
                    if (isNew || isWorse) {
                        refusals.addAll(against(etcd, claim));
                    }
                }
            }
        }
        return refusals;
    }

    /**
     * The volumes that a program would find beside the changed ones: a node by the member in the
     * etcd tag, or kops by the Name.
     *
     * @param changed the ids of the volumes that get live tags
     * @param ofSameName the code under which the command refuses another volume of the same Name
     */
    List<Problem> duplicates(Set<String> changed, Reason.Code ofSameName) {
        Set<Problem> refusals = new LinkedHashSet<>();
        for (EtcdCluster etcd : after) {
            for (Claim claim : etcd.claims()) {
                if (changed.contains(claim.volume().id())) {
                    refusals.addAll(duplicates(etcd, claim, ofSameName));
                }
            }
        }
        return List.copyOf(refusals);
    }

    private List<Problem> duplicates(EtcdCluster etcd, Claim claim, Reason.Code ofSameName) {
        Map<Volume, Reason.Code> others = new LinkedHashMap<>();
        etcd.twins(claim).forEach(twin -> others.put(twin, Reason.Code.DUPLICATE_MEMBER));
        if (claim.has(Reason.Code.DUPLICATE_NAME)) {
            facts.withNameOf(claim.volume()).forEach(other -> others.put(other, ofSameName));
        }
        others.remove(claim.volume());
        List<Problem> refusals = new ArrayList<>();
        others.forEach(
                (other, code) ->
                        refusals.add(refusal(etcd, claim.member(), other, Reason.of(code))));
        return refusals;
    }

    private List<Problem> against(EtcdCluster etcd, Claim claim) {
        List<Problem> against = new ArrayList<>();
        for (Reason reason : claim.reasons()) {
            if (reason.code().data() != Data.SOUND && !isMeant(reason.code(), claim.volume())) {
                against.add(refusal(etcd, claim.member(), claim.volume(), reason));
            }
        }
        return against;
    }

    private Problem refusal(EtcdCluster etcd, String member, Volume volume, Reason reason) {
        String who = etcd.describe(member);
        String named = NameOptions.ofMember(etcd.etcd(), member);
        return Problem.error(
                reason,
                volume.id(),
                who + " would fail a check afterwards: " + reason.sentence(),
                reason.remedy().replace("--member MEMBER", named));
    }

    /**
     * A living quorum fills a volume that a restore makes empty. It is made in the zone of the node
     * that waits for it, which the zones of other volumes do not tell.
     */
    private boolean isMeant(Reason.Code code, Volume volume) {
        if (code == Reason.Code.WRONG_ZONE && elsewhere.contains(volume.id())) {
            return true;
        }
        return OwnTags.isMadeEmpty(volume)
                && Set.of(Reason.Code.BLANK_SUSPECT, Reason.Code.WRONG_ZONE).contains(code);
    }
}
