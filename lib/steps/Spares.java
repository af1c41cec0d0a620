package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Ledger;
import cluster.Membership;
import cluster.Reason;
import cluster.Trace;
import cluster.Volume;

/** Which volumes no member needs beside its own, so that they lose their tags. */
final class Spares {
    private final Account account;
    private final Ledger ledger;

    Spares(Account account, Ledger ledger) {
        this.account = account;
        this.ledger = ledger;
    }

    boolean isSpare(EtcdCluster etcd, EtcdCluster.Claim claim) {
        if (claim.has(Reason.Code.RETIRED)) {
            return false;
        }
        boolean isWhole = etcd.members().stream().allMatch(member -> member.volume().isPresent());
        // Only a node shows that the cluster has not gone on with what a removed member left.
        boolean isAnyHeld =
                etcd.members().stream()
                        .anyMatch(
                                member -> member.volume().flatMap(Volume::attachedTo).isPresent());
        boolean isAmongMembers =
                etcd.members().stream()
                        .anyMatch(member -> member.zone().equals(claim.volume().zone()));
        boolean keepsFromStart = isWhole && isAnyHeld && isAmongMembers;
        boolean isNeedless = account.isServing(etcd) || keepsFromStart;
        boolean isLeftOver = claim.has(Reason.Code.LEFT_OVER) && isNeedless;
        if (isLeftOver || isInTheWay(etcd, claim) || ledger.isOnlyLookedInto(claim.volume())) {
            return true;
        }
        for (Member member : etcd.members()) {
            for (EtcdCluster.Claim other : member.claims()) {
                boolean isBeside = claim.member().equals(member.name()) && other != claim;
                if (isBeside && claim.volume().isInError() && !other.volume().isInError()) {
                    return true;
                }
                if (isBeside && isOlderThan(other.volume(), claim.volume())) {
                    return true;
                }
                if (isBeside && isOfFormer(claim) && serves(other.volume())) {
                    return true;
                }
                boolean isFree = claim.volume().attachedTo().isEmpty();
                if (isBeside && isFree && etcd.isFilled(other, account.facts())) {
                    return true;
                }
                // Whatever member the tags name: the node goes on with what this one is a copy of.
                boolean isRun = account.facts().runningHolderOf(other.volume()).isPresent();
                if (isFree && isRun && isCopyOf(other.volume(), claim.volume())) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Whether the volume has the tags that the one with the member's data has lost. */
    boolean isInTheWay(EtcdCluster etcd, EtcdCluster.Claim claim) {
        if (claim.has(Reason.Code.RETIRED)) {
            return false;
        }
        return ledger.isInTheWay(claim.volume(), new Membership(etcd.etcd(), claim.member()));
    }

    /** Whether the volume is free, and has data of an etcd cluster that was there before. */
    private static boolean isOfFormer(EtcdCluster.Claim claim) {
        return claim.volume().attachedTo().isEmpty() && claim.has(Reason.Code.DATA_UNFIT);
    }

    private boolean serves(Volume volume) {
        Facts facts = account.facts();
        boolean isHeld = facts.runningHolderOf(volume).isPresent();
        return isHeld && facts.isKnown(volume, Content.Kind.SOUND);
    }

    /**
     * Whether the volume is a copy of the other one, superseded by it, or blank where the other one
     * is not.
     */
    private boolean isOlderThan(Volume other, Volume volume) {
        Facts facts = account.facts();
        if (facts.isKnown(volume, Content.Kind.BLANK)) {
            return !facts.isKnown(other, Content.Kind.BLANK);
        }
        return isCopyOf(other, volume) || facts.isSuperseded(volume, other);
    }

    private boolean isCopyOf(Volume other, Volume volume) {
        boolean isCopy = account.facts().isOlderCopy(volume, other);
        return isCopy && !Trace.of(volume).isInPlaceOf(other);
    }
}
