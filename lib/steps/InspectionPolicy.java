package steps;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Membership;
import cluster.Reason.Code;
import cluster.Trace;
import cluster.Volume;
import cluster.VolumeName;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which volumes must be read before any step relies on them. A volume is plain if kops or a
 * restore created it for a member, its tag and Name agree, it is in the member's zone, and the
 * member has no second volume. Every other volume is in doubt.
 */
record InspectionPolicy(PlanningState account, EtcdCluster etcd) {
    private static final Set<Code> UNUSUAL =
            Set.of(
                    Code.DUPLICATE_NAME,
                    Code.RECORD_MISMATCH,
                    Code.UNTAGGED,
                    Code.MEMBER_NOT_IN_LIST,
                    Code.MEMBER_LIST_DISAGREES,
                    Code.BEHIND_QUORUM,
                    Code.DATA_UNFIT);

    List<Claim> claims() {
        if (etcd.isAtHome(account.facts())) {
            return List.of();
        }
        List<Claim> doubtful = new ArrayList<>(etcd.claimsNotRetired());
        doubtful.removeIf(claim -> !claim.volume().isReadable() || isPlain(claim));
        Predicate<Member> isPlain = m -> m.counted() && !doubtful.containsAll(m.claims());
        if (account.serving(etcd).count(isPlain) >= etcd.quorum()) {
            doubtful.removeIf(this::isDispensable);
        }
        return doubtful;
    }

    /** A quorum on plain volumes has every write, so it does not matter what a free one holds. */
    private boolean isDispensable(Claim claim) {
        return hasRival(claim)
                ? account.serving(etcd).isFilled(claim.member())
                : claim.volume().isFree();
    }

    private boolean isPlain(Claim claim) {
        Volume volume = claim.volume();
        if (claim.has(Code.LEFT_OVER)) {
            // A restore from S3 may have used it, if a node could take it in place of a member's.
            return !account.running(etcd).isEmpty()
                    || etcd.members().stream().noneMatch(m -> m.zone().equals(volume.zone()));
        }
        boolean isUnusual = claim.reasons().stream().anyMatch(r -> UNUSUAL.contains(r.code()));
        if (isUnusual || !etcd.agreed() || !isNamedAlike(claim) || hasRival(claim)) {
            return false;
        }
        if (claim.has(Code.WRONG_ZONE) && !isOutOfReach(volume)) {
            return false;
        }
        if (claim.has(Code.BLANK_SUSPECT)) {
            boolean isUnfilled = volume.attachedTo().isPresent() && !etcd.hasData(claim.member());
            return account.isServing(etcd) && !isUnfilled;
        }
        boolean isOurs = volume.snapshot().isEmpty() || Trace.of(volume).isOfRestore();
        return isOurs || account.isServing(etcd);
    }

    /** Whether all nodes are in other zones, as after an instance group has moved. */
    private boolean isOutOfReach(Volume volume) {
        Facts facts = account.facts();
        return !facts.nodes(etcd.cluster()).isEmpty()
                && !facts.hasNodeIn(etcd.cluster(), volume.zone());
    }

    private boolean isNamedAlike(Claim claim) {
        List<String> names = new ArrayList<>();
        VolumeName.of(claim.volume()).map(VolumeName::member).ifPresent(names::add);
        Membership.claimed(claim.volume(), etcd.etcd()).ifPresent(names::add);
        return !claim.member().isEmpty() && names.stream().allMatch(claim.member()::equals);
    }

    /** A second volume of the member, or one that the restore of this volume had given up. */
    private boolean hasRival(Claim claim) {
        Volume volume = claim.volume();
        for (Claim other : etcd.claimsNotRetired()) {
            boolean isTwin = other != claim && other.member().equals(claim.member());
            boolean wasGivenUp =
                    Trace.of(volume).isOfDiscard()
                            && !Trace.of(other.volume()).isOfRestore()
                            && other.volume().createdAt().isBefore(volume.createdAt());
            if (isTwin || wasGivenUp) {
                return true;
            }
        }
        return false;
    }
}
