package cluster;

import account.Trace;
import account.Volume;

import tags.EtcdTag;
import tags.Generation;
import tags.Membership;

import java.util.List;

/** Whether kops or a person has tagged a volume, and whether a member can have run on it. */
public record TypedTags(Ledger ledger) {
    /**
     * Whether the volume has none of the tags that kops has added since 1.9, although the nodes
     * have them. Its tags were then typed by hand, or kops no longer manages it.
     */
    boolean lacksLaterTags(Volume volume) {
        return Generation.detect(ledger.cluster(), List.of(volume.tags())) == Generation.PROTOKUBE
                && ledger.nodes().generation() != Generation.PROTOKUBE;
    }

    /** Whether it looks as kops creates it: empty, and with the tags that the nodes need. */
    boolean isByKops(Volume volume) {
        return volume.snapshot().isEmpty() && !lacksLaterTags(volume);
    }

    /**
     * Whether its etcd tag has a zone in place of the member, or a typed name that no member has.
     */
    boolean namesNoMember(Volume volume) {
        Membership tagged = Trace.of(volume).of();
        if (ledger.exampleValues().isZoneAsMember(tagged.member())) {
            return true;
        }
        if (isByKops(volume) || !volume.isTaggedFor(tagged.etcd())) {
            return false;
        }
        Members members = ledger.members(tagged.etcd());
        return members.areProven() && !members.names().contains(tagged.member());
    }

    /**
     * Whether it was restored with a zone in place of its member. A node may have mounted it, but
     * etcd-manager starts no member that the data does not list.
     */
    boolean cannotStart(Volume volume) {
        return !volume.snapshot().isEmpty()
                && EtcdTag.etcdsOn(volume).stream()
                        .filter(etcd -> !Membership.isMistyped(volume, etcd))
                        .map(etcd -> Ledger.claimedMember(volume, etcd))
                        .anyMatch(ledger.exampleValues()::isZoneAsMember);
    }

    /** Whether it was created by hand, with tags under which no node can have run a member. */
    public boolean hasNeverRun(Volume volume) {
        boolean isHidden =
                lacksLaterTags(volume) && volume.isFree() && !ledger.facts().wasOnNode(volume);
        return Trace.of(volume).createdBy().isEmpty() && (isHidden || cannotStart(volume));
    }
}
