package steps;

import cluster.EtcdCluster;

import restore.Proposal;
import restore.TagFixes;
import restore.TagFixes.ByHand;

import java.util.Optional;
import java.util.Set;

/** The steps that change only tags. Each method says whether it has taken one. */
record TagSteps(PlanBuilder way) {
    private static final String SETS_TAGS = "repair the discovery tags";

    boolean fixTags() {
        if (fixTags(way.account().etcds())) {
            return true;
        }
        for (EtcdCluster etcd : way.judged()) {
            if (way.judged().size() > 1 && fixTags(Set.of(etcd.etcd()))) {
                return true;
            }
        }
        return false;
    }

    private boolean fixTags(Set<String> etcds) {
        return way.take(way.proposals().ofTags(etcds, Optional.empty()), SETS_TAGS, 10);
    }

    /** One volume after the other, where something speaks against others. */
    boolean fixEach() {
        for (TagFixes.Fix sound :
                way.proposals().fixes(way.account().etcds(), Optional.empty()).sound()) {
            ByHand named = new ByHand(sound.volume().id(), sound.etcd(), sound.member());
            Proposal alone = way.proposals().ofTags(Set.of(sound.etcd()), Optional.of(named));
            if (way.take(alone, SETS_TAGS, 10)) {
                return true;
            }
        }
        return false;
    }
}
