package steps;

import cluster.EtcdCluster;

import restore.PartlyRestoredSet;
import restore.Proposal;
import restore.TagFixes;
import restore.TagFixes.ByHand;

import java.util.Optional;
import java.util.Set;

/** Plans the steps that only change tags. Each rule returns whether it added a step. */
record TagSteps(PlanBuilder plan) {
    private static final String DESCRIPTION = "repair the discovery tags";

    boolean fixTags() {
        if (fixTags(plan.state().etcds())) {
            return true;
        }
        for (EtcdCluster etcd : plan.selected()) {
            if (plan.selected().size() > 1 && fixTags(Set.of(etcd.etcd()))) {
                return true;
            }
        }
        return false;
    }

    private boolean fixTags(Set<String> etcds) {
        return plan.add(plan.proposals().ofTags(etcds, Optional.empty()), DESCRIPTION, 10);
    }

    /**
     * Repairs one volume at a time if the repair is refused, unless a restore keeps more writes.
     */
    boolean fixEach() {
        TagFixes fixes = plan.proposals().fixes(plan.state().etcds(), Optional.empty());
        for (PartlyRestoredSet partly : fixes.partlyRestoredSets()) {
            if (new RestoreSteps(plan, false).restoreSet(partly.set(), Set.of(partly.etcd()))) {
                return true;
            }
        }
        for (TagFixes.Fix fix : fixes.sound()) {
            ByHand named = new ByHand(fix.volume().id(), fix.etcd(), fix.member());
            Proposal alone = plan.proposals().ofTags(Set.of(fix.etcd()), Optional.of(named));
            if (plan.add(alone, DESCRIPTION, 10)) {
                return true;
            }
        }
        return false;
    }
}
