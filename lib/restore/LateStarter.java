package restore;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.PlannedChange;
import cluster.QuorumJudgement;

import report.Problem;

import tags.EtcdTag;
import tags.LiveTags;
import tags.ProblemCode;
import tags.Reader;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A restored volume that gets its discovery tags only once the members with newer data are running.
 * Its node is waiting, and would attach it within a minute. It could then help to elect a leader
 * that lacks the newest writes. restore-volume has two stages for the same reason.
 *
 * @param first the members that must start before it
 */
record LateStarter(TagFixes.Fix fix, String cluster, List<String> first) {
    /**
     * The late starters by volume.
     *
     * @param before the status without these repairs
     */
    static Map<String, LateStarter> among(List<TagFixes.Fix> fixes, QuorumJudgement before) {
        Map<String, LateStarter> late = new LinkedHashMap<>();
        Facts facts = before.ledger().facts();
        List<PlannedChange> changes = fixes.stream().flatMap(f -> f.changes().stream()).toList();
        Facts repaired = PlannedChange.applied(changes, facts);
        QuorumJudgement after = before.at(repaired);
        for (TagFixes.Fix fix : fixes) {
            Set<String> etcd = Set.of(fix.etcd());
            boolean isRestored = !fix.volume().snapshot().isEmpty();
            if (isRestored && !before.judge(etcd).get(0).serving(facts).isUp()) {
                of(fix, after.judge(etcd).get(0), repaired)
                        .ifPresent(starter -> late.put(fix.volume().id(), starter));
            }
        }
        return late;
    }

    /**
     * @param repaired the status of the etcd cluster if all its tags were repaired
     * @param facts the facts then
     */
    private static Optional<LateStarter> of(TagFixes.Fix fix, EtcdCluster repaired, Facts facts) {
        Volume volume = fix.volume();
        boolean isMountable =
                Reader.isMountable(volume, repaired.generation(), repaired.cluster(), fix.etcd());
        if (isMountable || !volume.isFree()) {
            return Optional.empty();
        }
        List<String> first = repaired.startFirst(facts);
        boolean isLate = !first.isEmpty() && !first.contains(fix.member());
        // If one of the first members has no node, the quorum needs this one.
        boolean haveNodes = first.stream().allMatch(member -> hasNode(member, repaired, facts));
        return isLate && haveNodes && repaired.isAwaitedIn(volume.zone(), facts)
                ? Optional.of(new LateStarter(fix, repaired.cluster(), first))
                : Optional.empty();
    }

    private static boolean hasNode(String name, EtcdCluster etcd, Facts facts) {
        EtcdCluster.Member member = etcd.member(name).orElseThrow();
        return etcd.running(facts).contains(member) || etcd.isAwaitedIn(member.zone(), facts);
    }

    /**
     * What cannot wait: it loses the etcd tag and Name of another member, who may need them now.
     */
    Optional<TagFixes.Fix> firstPart(TagFixes.Fix repair) {
        boolean hasOtherName =
                VolumeName.of(repair.volume())
                        .map(VolumeName::member)
                        .filter(first::contains)
                        .isPresent();
        List<PlannedChange> changes = new ArrayList<>();
        for (PlannedChange change : repair.changes()) {
            boolean isRemoval = change.action() == PlannedChange.Action.UNTAG;
            if (isRemoval && change.before().containsKey(EtcdTag.key(repair.etcd()))) {
                changes.add(change);
            } else if (hasOtherName && change.after().containsKey(LiveTags.NAME)) {
                Map<String, String> name = Map.of(LiveTags.NAME, change.after().get(LiveTags.NAME));
                changes.add(
                        PlannedChange.tag(
                                repair.volume(),
                                repair.etcd(),
                                repair.member(),
                                change.reason(),
                                name));
            }
        }
        return changes.isEmpty() ? Optional.empty() : Optional.of(repair.with(changes));
    }

    Problem warning() {
        String summary =
                "%s/%s of %s: its tags are not repaired yet, because members %s must start first"
                        .formatted(fix.etcd(), fix.member(), cluster, String.join(" and ", first));
        return Problem.warning(
                ProblemCode.START_ORDER,
                fix.volume().id(),
                summary,
                "re-run fix-tags once they have a leader");
    }
}
