package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import tags.EtcdTag;

import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Matches members to instance groups. kops names both after their zone by default, but a spec may
 * put member b in zone c. Attachments therefore come first, then the spec, and names last.
 */
final class MemberGroups {
    private final Facts facts;
    private final ControlPlane nodes;
    private final Map<String, Set<String>> attachedIn;

    /** By member, the zone of its volumes, if there is just one and no other member shares it. */
    private final Map<String, String> ownZones = new HashMap<>();

    private final boolean namesMislead;

    MemberGroups(Ledger ledger) {
        this.facts = ledger.facts();
        this.nodes = ledger.nodes();
        List<Volume> volumes = ledger.ownVolumes();
        this.attachedIn = zonesOf(volumes.stream().filter(nodes::runsOn).toList());
        Map<String, Set<String>> seenIn =
                new HashMap<>(
                        ledger.clusters()
                                .ofRecords(
                                        List.of("zones", ledger.cluster()),
                                        () -> lastRecordedZones(ledger)));
        seenIn.putAll(zonesOf(volumes));
        seenIn.putAll(attachedIn);
        seenIn.forEach((member, zones) -> {
            if (zones.size() == 1 && Collections.frequency(seenIn.values(), zones) == 1) {
                ownZones.put(member, zones.iterator().next());
            }
        });
        this.namesMislead = ownZones.keySet().stream().anyMatch(this::contradictsItsName);
    }

    /** The zone of the node of the member's instance group, if that is known. */
    Optional<String> zoneOfNode(String etcd, String member) {
        Optional<String> specified =
                facts.specOf(etcd, member).map(MemberSpec::group).flatMap(nodes::zoneOfGroup);
        if (specified.isPresent() && !isAttachedOutside(member, specified.get())) {
            return specified;
        }
        if (specified.isEmpty() && specifiedZone(etcd, member).isPresent()) {
            return Optional.empty(); // The group has no node at the moment.
        }
        return namesMislead
                ? Optional.ofNullable(ownZones.get(member)).flatMap(nodes::zoneOfGroupEndingIn)
                : nodes.zoneOfGroupEndingIn(member);
    }

    /** The zone after which the member's instance group in the spec is named. */
    Optional<String> specifiedZone(String etcd, String member) {
        return facts.specOf(etcd, member).map(MemberSpec::group).flatMap(ControlPlane::zoneInName);
    }

    private boolean isAttachedOutside(String member, String zone) {
        return attachedIn.containsKey(member) && !attachedIn.get(member).contains(zone);
    }

    /** Whether the member is in another group's zone, although its namesake has not moved there. */
    private boolean contradictsItsName(String member) {
        String zone = ownZones.get(member);
        return !zone.endsWith(member)
                && nodes.zoneOfGroupEndingIn(zone).isPresent()
                && !nodes.zoneOfGroupEndingIn(member).equals(Optional.of(zone));
    }

    private static Map<String, Set<String>> zonesOf(List<Volume> volumes) {
        Map<String, Set<String>> zones = new HashMap<>();
        for (Volume volume : volumes) {
            for (EtcdTag tag : EtcdTag.listedOn(volume)) {
                zones.computeIfAbsent(tag.member(), member -> new HashSet<>()).add(volume.zone());
            }
        }
        return zones;
    }

    private static Map<String, Set<String>> lastRecordedZones(Ledger ledger) {
        Map<String, Snapshot> newest = new HashMap<>();
        for (Snapshot snapshot : ledger.clusters().records(ledger.cluster())) {
            SnapshotRecord record = snapshot.record();
            boolean isGuessed = SnapshotRecord.isZoneGuessed(snapshot);
            if (!isGuessed && record.member().isPresent() && record.zone().isPresent()) {
                newest.merge(
                        record.member().get(),
                        snapshot,
                        (one, other) -> one.startAt().isAfter(other.startAt()) ? one : other);
            }
        }
        Map<String, Set<String>> zones = new HashMap<>();
        newest.forEach(
                (member, last) -> zones.put(member, Set.of(last.record().zone().orElseThrow())));
        return zones;
    }
}
