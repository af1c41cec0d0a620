package cluster;

import tags.Reason;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Turns what the origins of an etcd cluster's volumes show into reasons against those volumes. */
final class OriginReasons {
    private OriginReasons() {}

    /**
     * The reasons by volume id.
     *
     * @param haveServed whether a quorum is known to have served from these volumes, so that none
     *     is blank
     */
    static Map<String, List<Reason>> of(
            Origins origins, BlankSuspects blanks, int quorum, boolean haveServed) {
        WrongSources wrongSources = new WrongSources(origins);
        OutdatedVolumes outdated = new OutdatedVolumes(origins, quorum);
        RestoreSkew skew = new RestoreSkew(origins, quorum);
        List<Origin> discarded = new DiscardedHistory(origins).volumes();
        Set<String> unfilled = new Resync(origins, blanks, quorum).membersStillEmpty(Set.of());

        Map<String, List<Reason>> reasons = new HashMap<>();
        for (Origin origin : origins.all()) {
            List<Reason> found = new ArrayList<>();
            if (wrongSources.hasAnotherMembersData(origin)) {
                found.add(Reason.of(Reason.Code.RECORD_MISMATCH));
            }
            if (!haveServed
                    && blanks.mayBeBlank(origin)
                    && (unfilled.contains(origin.member()) || !blanks.hasSettled(origin))) {
                found.add(Reason.of(Reason.Code.BLANK_SUSPECT));
            }
            if (outdated.isBehindRunningQuorum(origin) || discarded.contains(origin)) {
                found.add(Reason.of(Reason.Code.BEHIND_QUORUM));
            } else if (skew.mustWaitForNewerVolumes(origin)) {
                found.add(Reason.of(Reason.Code.SKEWED_SET));
            }
            reasons.put(origin.volume().id(), found);
        }
        return reasons;
    }
}
