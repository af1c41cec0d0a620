package cluster;

import account.Instance;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import tags.EtcdTag;
import tags.Membership;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * In which zone a member's volumes must be. Kops runs main and events of one member on one node,
 * and a node looks for volumes in its own zone only. So all volumes of a member share one zone. No
 * name is ever derived from a zone. But where kops named members after their zones (`a` in
 * eu-central-1a), a volume that alone breaks the pattern is in the wrong zone. So is one that
 * stands alone where its snapshot's record names another zone. A node that holds a volume proves
 * that the member moved.
 */
final class MemberZones {
    /**
     * @param isWhereNodeIs whether the member's node holds it, or waits for it in the same zone
     * @param isMixed whether the only node of its zone holds it beside a volume of another member.
     *     One of the two is not what its tag says, so neither tells where other volumes belong
     */
    private record Sighting(String member, Volume volume, boolean isWhereNodeIs, boolean isMixed) {
        boolean isOf(Volume other) {
            return volume.id().equals(other.id());
        }

        boolean isNamedAfterZone() {
            return MemberZones.isNamedAfterZone(member, volume);
        }
    }

    private final Ledger ledger;
    private final List<Sighting> sightings = new ArrayList<>();

    /** Looks at the volumes of all these etcd clusters. */
    MemberZones(Ledger ledger, Set<String> etcds) {
        this.ledger = ledger;
        for (String etcd : etcds) {
            for (Volume volume : ledger.tagged(etcd)) {
                String member = Ledger.claimedMember(volume, etcd);
                boolean isHeld = ledger.isHeldByNode(volume);
                boolean isMixed = isHeld && isBesideAnother(volume, member);
                boolean isWhereNodeIs = isHeld || volume.isMadeEmpty();
                sightings.add(new Sighting(member, volume, isWhereNodeIs, isMixed));
            }
        }
    }

    private boolean isBesideAnother(Volume held, String member) {
        for (Volume other : ledger.volumes()) {
            boolean isBeside = other.attachedTo().equals(held.attachedTo()) && EtcdTag.isOn(other);
            if (isBeside && !Membership.isOfMember(other, member)) {
                return ledger.nodes().runningByZone().get(held.zone()) == 1;
            }
        }
        return false;
    }

    /** Whether the node of the volume's member cannot attach it. Nodes tell before volumes do. */
    boolean isWrong(Volume volume, String etcd) {
        Optional<Instance> holder = ledger.facts().holderOf(volume);
        if (holder.isPresent() && !holder.get().zone().equals(volume.zone())) {
            return true;
        }
        if (isNodeForEachIn(volume, etcd)) {
            return false;
        }
        String claimed = Ledger.claimedMember(volume, etcd);
        boolean namesMember = ledger.members(etcd).names().contains(claimed);
        boolean isMisnamed = volume.isTaggedFor(etcd) && !namesMember;
        String member = isMisnamed ? ledger.memberOf(volume, etcd).orElse(claimed) : claimed;
        boolean isUnidentified = member.equals(claimed) && ledger.typedTags().namesNoMember(volume);
        if (isUnidentified && !ledger.exampleValues().isZoneAsMember(claimed)) {
            return false; // Only a member has a zone.
        }
        Set<String> ofNode = ledger.zonesOfNode(etcd, member);
        if (!ofNode.isEmpty()) {
            return !ofNode.contains(volume.zone()); // the node's group may have moved
        }
        return volume.isTaggedFor(etcd) && isOutlier(etcd, member, volume);
    }

    /**
     * Whether a restore made the volume in a zone that has a running node for each of its volumes.
     * A node takes any of them.
     */
    private boolean isNodeForEachIn(Volume made, String etcd) {
        List<Volume> there = new ArrayList<>(ledger.tagged(etcd));
        there.removeIf(volume -> !volume.zone().equals(made.zone()) || !volume.isReadable());
        int nodes = ledger.nodes().runningByZone().getOrDefault(made.zone(), 0);
        return Trace.of(made).step() == Trace.Step.LIVE && there.size() <= nodes;
    }

    private boolean isOutlier(String etcd, String member, Volume volume) {
        Set<String> proven = new HashSet<>();
        int here = 0;
        int elsewhere = 0;
        for (Sighting seen : sightings) {
            if (!seen.member.equals(member) || seen.isMixed && !seen.isOf(volume)) {
                continue;
            }
            if (seen.isWhereNodeIs && seen.isOf(volume)) {
                return false;
            }
            if (seen.isWhereNodeIs) {
                proven.add(seen.volume.zone());
            }
            if (seen.volume.zone().equals(volume.zone())) {
                here++;
            } else {
                elsewhere++;
            }
        }
        if (proven.size() == 1) {
            return !proven.contains(volume.zone());
        }
        if (here == 1 && ledger.facts().hasLeftZone(volume)) {
            return true;
        }
        boolean isTie = elsewhere > 0 && elsewhere == here;
        return elsewhere > here
                || breaksPattern(member, volume)
                        && (elsewhere > 0 || !isConfirmed(etcd, member, volume))
                || isTie && !keepsPattern(member, volume);
    }

    /** Whether the spec, an earlier attachment or its snapshot puts the member in this zone. */
    private boolean isConfirmed(String etcd, String member, Volume volume) {
        Optional<String> zone = Optional.of(volume.zone());
        return ledger.specifiedZone(etcd, member).equals(zone)
                || ledger.facts().recordOf(volume).flatMap(SnapshotRecord::zone).equals(zone)
                || ledger.facts().wasOnNode(volume);
    }

    /** Whether all other volumes show the pattern, and this one does not. */
    private boolean breaksPattern(String member, Volume volume) {
        List<Sighting> others = othersThan(volume);
        boolean isPattern =
                others.size() >= 2 && others.stream().allMatch(Sighting::isNamedAfterZone);
        return isPattern && !isNamedAfterZone(member, volume);
    }

    private boolean keepsPattern(String member, Volume volume) {
        List<Sighting> others = othersThan(volume);
        others.removeIf(other -> !other.isNamedAfterZone());
        return others.size() >= 2 && isNamedAfterZone(member, volume);
    }

    private List<Sighting> othersThan(Volume volume) {
        List<Sighting> others = new ArrayList<>(sightings);
        others.removeIf(seen -> seen.isOf(volume));
        return others;
    }

    private static boolean isNamedAfterZone(String member, Volume volume) {
        String letter = member.split("-", 2)[0];
        boolean endsWithIt = letter.length() == 1 && volume.zone().endsWith(letter);
        return endsWithIt || volume.zone().equals(member);
    }
}
