package steps;

import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Holdings;
import cluster.Holdings.Standing;

import tags.LiveTags;
import tags.Reason;
import tags.Reason.Code;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/** What is known about the volumes whose data must be inspected. It does not change the plan. */
final class SuspectVolumes {
    private static final Set<Code> TAG_FAULTS = Set.of(Code.UNTAGGED, Code.TAG_MISSING);

    private final Holdings holdings;
    private final List<Claim> claims = new ArrayList<>();

    /** All volumes of the etcd clusters that have a suspect one. */
    private final List<Claim> compared = new ArrayList<>();

    SuspectVolumes(PlanBuilder plan) {
        holdings = plan.holdings();
        for (EtcdCluster etcd : plan.selected()) {
            List<Claim> suspects = new InspectionPolicy(plan.state(), etcd).suspectClaims();
            if (!suspects.isEmpty()) {
                claims.addAll(suspects);
                compared.addAll(etcd.claimsNotRetired());
            }
        }
    }

    boolean isEmpty() {
        return claims.isEmpty();
    }

    List<Claim> claims() {
        return claims;
    }

    List<Claim> compared() {
        return compared;
    }

    /** Whether kops has created them all, and they have lost some of their tags but not all. */
    boolean onlyLackTags() {
        return claims.stream().allMatch(SuspectVolumes::onlyLacksTags);
    }

    private static boolean onlyLacksTags(Claim claim) {
        Volume volume = claim.volume();
        boolean isFromKops = volume.snapshot().isEmpty() && volume.tag(LiveTags.NAME).isPresent();
        List<Code> faults = claim.reasons().stream().map(Reason::code).toList();
        return isFromKops && !faults.isEmpty() && TAG_FAULTS.containsAll(faults);
    }

    /** Those whose data has not been read. */
    List<Claim> unknown() {
        return claims.stream()
                .filter(claim -> holdings.of(claim.volume()) == Standing.UNREAD)
                .toList();
    }

    /** Those for which an inspection was inconclusive. */
    List<Volume> unresolved(SnapshotCoverage coverage) {
        List<Volume> unresolved = new ArrayList<>();
        for (Claim claim : claims) {
            Standing standing = holdings.of(claim.volume());
            // A volume that snapshot-all skips can never be inspected.
            boolean isUnread = standing == Standing.UNREAD && coverage.covers(claim.volume());
            if (isUnread || standing == Standing.RIVAL) {
                unresolved.add(claim.volume());
            }
        }
        return unresolved;
    }
}
