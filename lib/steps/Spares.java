package steps;

import cluster.Clusters;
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
        // After a restore from S3 the cluster may have gone on with what a removed member left. A
        // node shows that it has not, and so does the data.
        boolean isAnyHeld =
                etcd.members().stream()
                        .anyMatch(
                                member -> member.volume().flatMap(Volume::attachedTo).isPresent());
        boolean isAmongMembers =
                etcd.members().stream()
                        .anyMatch(member -> member.zone().equals(claim.volume().zone()));
        boolean keepsFromStart = isWhole && isAnyHeld && isAmongMembers;
        boolean isNeedless =
                account.isServing(etcd)
                        || keepsFromStart
                        || account.facts().isRemoved(claim.volume());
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
                if (isBeside && isOfFormer(claim) && isOfToday(etcd, other)) {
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

    /** Whether its member has gone on with another volume, as the logs show. */
    boolean isBehind(Volume volume) {
        Facts facts = account.facts();
        return facts.volumes().stream().anyMatch(other -> facts.isBehind(volume, other));
    }

    /** Whether the volume is free, and has data of an etcd cluster that was there before. */
    private static boolean isOfFormer(EtcdCluster.Claim claim) {
        return claim.volume().attachedTo().isEmpty() && claim.has(Reason.Code.DATA_UNFIT);
    }

    /** Whether the volume has data of the etcd cluster that nodes run now. */
    private boolean isOfToday(EtcdCluster etcd, EtcdCluster.Claim claim) {
        Facts facts = account.facts();
        boolean isHeld =
                facts.holderOf(claim.volume())
                        .filter(node -> Clusters.isNodeOf(etcd.cluster(), node))
                        .isPresent();
        boolean isSound = facts.isKnown(claim.volume(), Content.Kind.SOUND);
        return isSound && (isHeld || etcd.isBesideQuorum(claim, facts));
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
