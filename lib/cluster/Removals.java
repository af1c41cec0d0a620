package cluster;

import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import tags.EtcdTag;
import tags.Membership;
import tags.OwnTags;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the signs that members were removed. A volume or a node that does not fit the member list
 * is unexplained without one, because the list or the volume's tags may have been typed by hand.
 *
 * <p>When kops removes a member, it writes the shorter list to the other members' volumes. The
 * removed member's volume keeps the longer one (awstasks/ebsvolume.go).
 */
record Removals(Ledger ledger, String etcd) {
    /** Whether the volume, which belongs to no current member, is that of a former one. */
    boolean explain(Volume volume) {
        String member = Membership.claimedOrNamed(volume, etcd).orElse("");
        if (ledger.members(etcd).names().contains(member)) {
            return false; // It is tagged for a member, but has the data of another etcd cluster.
        }
        if (ledger.holdings().isRemoved(volume)) {
            return true;
        }
        if (ledger.exampleValues().isZoneAsMember(member)) {
            return false;
        }
        if (ledger.typedTags().isByKops(volume) && EtcdTag.listed(volume, etcd).isPresent()) {
            return true;
        }
        if (!wasOneOfSeveral(member)) {
            return false;
        }
        Optional<String> ofOrigin = ledger.facts().recordOf(volume).flatMap(SnapshotRecord::member);
        if (ofOrigin.isPresent()) {
            return ofOrigin.get().equals(member);
        }
        // A copy of unknown origin may have been created for a member that lacks a volume.
        return volume.snapshot().isEmpty() || hasEveryMemberOwnVolume();
    }

    private boolean wasOneOfSeveral(String member) {
        Stream<List<String>> ofSnapshots =
                ledger.clusters().records(ledger.cluster(), etcd).stream()
                        .flatMap(snapshot -> snapshot.record().members().stream());
        Stream<List<String>> ofVolumes =
                ledger.ownVolumes().stream()
                        .flatMap(volume -> EtcdTag.listedOn(volume).stream())
                        .map(EtcdTag::members);
        return Stream.concat(ofVolumes, ofSnapshots)
                .anyMatch(list -> list.size() > 1 && list.contains(member));
    }

    private boolean hasEveryMemberOwnVolume() {
        return ledger.members(etcd).names().stream()
                .noneMatch(member -> ledger.claiming(etcd, member).isEmpty());
    }

    /**
     * Whether the volume's list may have been typed by hand, and leaves running control-plane nodes
     * or other such volumes without a member. kops requires a member for each control-plane
     * instance group (v1.36.2, pkg/apis/kops/validation/instancegroup.go).
     */
    boolean isTooShort(Volume volume, List<String> list) {
        boolean mayBeTyped = !ledger.typedTags().isByKops(volume);
        return mayBeTyped && list.size() < fewestMembers() && !isConfirmed(volume, list);
    }

    private long fewestMembers() {
        return Math.max(ledger.nodes().runningGroups(), membersTypedAlone());
    }

    private boolean isConfirmed(Volume volume, List<String> list) {
        Optional<List<String>> ofData =
                Optional.ofNullable(ledger.holdings().data(volume))
                        .map(Content::members)
                        .or(() -> ledger.facts().recordOf(volume).flatMap(SnapshotRecord::members));
        boolean isInData = ofData.equals(Optional.of(list));
        boolean isSpecified = ledger.facts().specifiedMembers(etcd).equals(list);
        boolean isAfterRemoval =
                !ledger.typedTags().lacksLaterTags(volume) && isAnyVolumeRemovedFrom(list);
        return isInData || isSpecified || isAfterRemoval || isInUseByAll(list);
    }

    /** Whether several members have this list, and each runs. A further node is being replaced. */
    private boolean isInUseByAll(List<String> list) {
        List<String> running =
                ledger.tagged(etcd).stream()
                        .filter(ledger::isHeldByNode)
                        .flatMap(volume -> EtcdTag.listed(volume, etcd).stream())
                        .filter(tag -> tag.members().equals(list))
                        .map(EtcdTag::member)
                        .toList();
        return list.size() > 1 && running.containsAll(list);
    }

    /** How many members, each in a zone of its own, have a restored volume that lists only them. */
    private long membersTypedAlone() {
        Set<String> zones = new HashSet<>();
        Set<String> members = new HashSet<>();
        for (Volume volume : ledger.tagged(etcd)) {
            Optional<EtcdTag> tag = EtcdTag.listed(volume, etcd);
            if (tag.isPresent()
                    && tag.get().members().size() == 1
                    && !ledger.typedTags().isByKops(volume)) {
                zones.add(volume.zone());
                members.add(tag.get().member());
            }
        }
        return Math.min(zones.size(), members.size());
    }

    private boolean isAnyVolumeRemovedFrom(List<String> list) {
        return ledger.ownVolumes().stream()
                .flatMap(this::tagsOf)
                .anyMatch(tag -> !list.contains(tag.member()) && tag.members().containsAll(list));
    }

    /** A removed member's volume may have been retired as a spare since. */
    private Stream<EtcdTag> tagsOf(Volume volume) {
        Optional<EtcdTag> stashed =
                volume.tag(OwnTags.parked(EtcdTag.key(etcd)))
                        .filter(value -> Trace.of(volume).isSpare())
                        .flatMap(value -> EtcdTag.parse(etcd, value));
        return Stream.concat(EtcdTag.listedOn(volume).stream(), stashed.stream());
    }
}
