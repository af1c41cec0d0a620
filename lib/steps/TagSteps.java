package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdTag;
import cluster.Facts;
import cluster.Membership;
import cluster.Volume;

import restore.Proposal;
import restore.Proposals;
import restore.TagFixes;
import restore.TagFixes.ByHand;

import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;

/** The steps that change only tags. Each method says whether it has taken one. */
record TagSteps(Way way) {
    private static final String SETS_TAGS = "sets the tags by which nodes find the volumes";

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
        TagFixes fixes = way.proposals().fixes(etcds, Optional.empty());
        boolean isRisky =
                fixes.refusals().isEmpty() && fixes.fixes().stream().anyMatch(this::mayJoinOldCopy);
        return !isRisky && way.take(Proposals.ofTags(fixes), SETS_TAGS, 10);
    }

    /** One volume after the other, where something speaks against others. */
    boolean fixEach() {
        for (TagFixes.Fix sound :
                way.proposals().fixes(way.account().etcds(), Optional.empty()).sound()) {
            if (way.isAssumed(sound.volume().id()) || mayJoinOldCopy(sound)) {
                continue;
            }
            ByHand named = new ByHand(sound.volume().id(), sound.etcd(), sound.member());
            Proposal alone = way.proposals().ofTags(Set.of(sound.etcd()), Optional.of(named));
            if (way.take(alone, SETS_TAGS, 10)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a node that finds the volume could form a quorum with an old copy of another one. */
    private boolean mayJoinOldCopy(TagFixes.Fix fix) {
        // Nodes find it already where it has the tag of another member.
        boolean isFree =
                fix.volume().attachedTo().isEmpty()
                        && !way.facts().isKnown(fix.volume(), Content.Kind.UNFIT);
        for (EtcdCluster etcd : way.judged()) {
            if (!etcd.etcd().equals(fix.etcd())) {
                continue;
            }
            boolean isUnread = isFree && isToBeRead(etcd, fix.volume());
            if (isUnread
                    || isOutdoneBySnapshot(etcd, fix.volume())
                    || isFree && isOfFormerCluster(etcd, fix.volume())) {
                return true;
            }
            for (EtcdCluster.Claim claim : etcd.claims()) {
                if (way.spares().isInTheWay(etcd, claim) || isFree && etcd.hasSeveral(claim)) {
                    return true;
                }
            }
        }
        return false;
    }

    /**
     * Whether only its data tells that nodes should find the volume again. A copy may be of any
     * age. And where nodes run and none waits for it, its member may have been removed.
     */
    private boolean isToBeRead(EtcdCluster etcd, Volume free) {
        boolean isRead = way.account().isRead() || way.facts().contents().containsKey(free.id());
        if (isRead || EtcdTag.isOn(free)) {
            return false;
        }
        if (!free.snapshot().isEmpty() && !way.account().isServing(etcd)) {
            return true;
        }
        return !way.nodes().running().isEmpty() && !etcd.isAwaitedIn(free.zone(), way.facts());
    }

    /** Whether a younger volume has data of another etcd cluster, as after a restore from S3. */
    private boolean isOfFormerCluster(EtcdCluster etcd, Volume volume) {
        Facts facts = way.facts();
        Optional<String> its = facts.memberByData(volume).map(Membership::etcd);
        for (EtcdCluster.Claim claim : etcd.claimsNotRetired()) {
            Volume other = claim.volume();
            boolean isLater =
                    other.snapshot().isEmpty() && other.createdAt().isAfter(volume.createdAt());
            boolean isOfEtcd =
                    its.isPresent() && its.equals(facts.memberByData(other).map(Membership::etcd));
            if (isLater && isOfEtcd && !facts.areOfOneCluster(volume, other)) {
                return true;
            }
        }
        return false;
    }

    /** Whether the clone would serve alone, while a snapshot of its lost source has more. */
    private boolean isOutdoneBySnapshot(EtcdCluster etcd, Volume clone) {
        Facts facts = way.facts();
        boolean isStale =
                facts.isStaleClone(clone) && facts.isGone(facts.sourceOf(clone).orElseThrow());
        return isStale && !EtcdTag.isOn(clone) && etcd.quorum() == 1;
    }

    /**
     * A node takes any volume that it finds in its zone. So a copy loses its live tags beside the
     * volume that it was made of, and so does what a removed member has left.
     */
    boolean retire() {
        return retire(way.spares()::isSpare);
    }

    private boolean retire(BiPredicate<EtcdCluster, EtcdCluster.Claim> which) {
        for (EtcdCluster etcd : way.judged()) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                Volume volume = claim.volume();
                // What is on a stopped node has the newest data, if it has any.
                boolean isBlank = way.facts().isKnown(volume, Content.Kind.BLANK);
                boolean isFree =
                        isBlank && !way.isAssumed(volume.id())
                                ? way.facts().runningHolderOf(volume).isEmpty()
                                : volume.attachedTo().isEmpty();
                if ((isFree || way.ledger().isOnlyLookedInto(volume)) && which.test(etcd, claim)) {
                    String does = "takes the tags off a volume that no member needs";
                    if (way.take(way.proposals().ofSpare(volume.id()), does, 10)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    /**
     * As long as an old copy has the tags of a member, a quorum may form with it. One that a node
     * may have gone on with is read first.
     */
    boolean retireCopies() {
        Set<String> unread = new TreeSet<>();
        if (!way.account().isRead()) {
            unread.addAll(new Doubts(way.account(), way.judged()).maybeUsed().keySet());
            unread.removeAll(way.facts().contents().keySet());
        }
        return retire(
                (etcd, claim) ->
                        !unread.contains(claim.volume().id())
                                && way.spares().isInTheWay(etcd, claim));
    }
}
