package steps;

import account.Trace;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;

import tags.Membership;
import tags.Reader;
import tags.Reason.Code;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides which volumes must be inspected before any step relies on them. A volume is trusted if
 * kops or a restore created it for a member, its tag and Name agree, it is in the member's zone,
 * and the member has no second volume. Every other volume is suspect.
 */
record SuspectVolumes(Facts facts, EtcdCluster etcd) {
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
        if (etcd.isAtHome(facts)) {
            return List.of();
        }
        List<Claim> suspect = new ArrayList<>(etcd.claimsNotRetired());
        suspect.removeIf(claim -> !claim.volume().isReadable() || isTrusted(claim));
        suspect.removeIf(claim -> facts.health(claim.volume()).isLost());
        Predicate<Member> isTrusted = m -> m.counted() && !suspect.containsAll(m.claims());
        if (etcd.serving(facts).count(isTrusted) >= etcd.quorum()) {
            suspect.removeIf(this::isDispensable);
        }
        return suspect;
    }

    /**
     * A quorum on trusted volumes has every write, so an unattached volume's data is irrelevant.
     * One with an unknown name must still be retired, if a node could mount it at its next start.
     */
    private boolean isDispensable(Claim claim) {
        boolean isMountable =
                Reader.isMountable(claim.volume(), etcd.generation(), etcd.cluster(), etcd.etcd());
        if (claim.isMisnamed() && isMountable) {
            return false;
        }
        return hasCompetingVolume(claim)
                ? etcd.serving(facts).isResyncing(claim.member())
                : claim.volume().isFree();
    }

    private boolean isTrusted(Claim claim) {
        Volume volume = claim.volume();
        if (claim.has(Code.LEFT_OVER)) {
            // An S3 restore may have used it, if a node could attach it instead of a member's.
            return !etcd.running(facts).isEmpty()
                    || etcd.members().stream().noneMatch(m -> m.zone().equals(volume.zone()));
        }
        boolean isUnusual = claim.reasons().stream().anyMatch(r -> UNUSUAL.contains(r.code()));
        if (isUnusual || !etcd.agreed() || !tagAndNameAgree(claim) || hasCompetingVolume(claim)) {
            return false;
        }
        if (claim.has(Code.WRONG_ZONE)) {
            return false;
        }
        if (claim.has(Code.BLANK_SUSPECT)) {
            boolean isUnsynced = volume.attachedTo().isPresent() && !etcd.hasData(claim.member());
            return etcd.serving(facts).isUp() && !isUnsynced;
        }
        boolean isOurs = volume.snapshot().isEmpty() || Trace.of(volume).isOfRestore();
        return isOurs || etcd.serving(facts).isUp();
    }

    private boolean tagAndNameAgree(Claim claim) {
        List<String> names = new ArrayList<>();
        VolumeName.of(claim.volume()).map(VolumeName::member).ifPresent(names::add);
        Membership.claimed(claim.volume(), etcd.etcd()).ifPresent(names::add);
        return !claim.member().isEmpty() && names.stream().allMatch(claim.member()::equals);
    }

    /** Whether the member has a second volume, or one that this volume's restore discarded. */
    private boolean hasCompetingVolume(Claim claim) {
        Volume volume = claim.volume();
        for (Claim other : etcd.claimsNotRetired()) {
            boolean isDuplicate = other != claim && other.member().equals(claim.member());
            boolean wasDiscarded =
                    Trace.of(volume).discardsSurvivors()
                            && !Trace.of(other.volume()).isOfRestore()
                            && other.volume().createdAt().isBefore(volume.createdAt());
            if (isDuplicate || wasDiscarded) {
                return true;
            }
        }
        return false;
    }
}
