package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Volume;

import tags.EtcdTag;
import tags.Membership;
import tags.VolumeName;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Recognises tags that have an availability zone in place of the member's name. kops documented a
 * restore by hand with the example {@code eu-central-1a/eu-central-1a} (v1.24.0,
 * docs/operations/etcd_backup_restore_encryption.md), but has named that member {@code a} since
 * 1.5. Older clusters and hand-written specs do have such members, so the name alone is not enough.
 *
 * <p>A name is <i>confirmed</i> if kops or etcd has written it, and not a person. A zone that is
 * not confirmed is a mistake. If no name at all is confirmed, only the form of the tags is left.
 *
 * <p>Without the state store, a cluster of one member can therefore be healthy although its tag has
 * the zone, and its spec has the letter.
 */
final class ExampleValues {
    private static final Predicate<String> ZONE =
            Pattern.compile("[a-z]{2}(-[a-z]+)+-\\d[a-z]").asMatchPredicate();

    private final Ledger ledger;
    private final Facts facts;

    /** Found on first use, because most clusters have no member that is named like a zone. */
    private Optional<Set<String>> confirmed = Optional.empty();

    ExampleValues(Ledger ledger) {
        this.ledger = ledger;
        this.facts = ledger.facts();
    }

    /** Whether this name in a tag is a zone that somebody has typed in place of a member. */
    boolean isZoneAsMember(String name) {
        if (!ZONE.test(name)) {
            return false;
        }
        if (confirmed.isEmpty()) {
            confirmed = Optional.of(findConfirmedNames());
        }
        return confirmed.get().isEmpty() ? looksTyped(name) : !confirmed.get().contains(name);
    }

    /** The only member that the cluster spec has in the zone which the volume's tags name. */
    Optional<String> memberMeant(Volume volume, String etcd) {
        List<String> typed = new ArrayList<>();
        Membership.claimed(volume, etcd).ifPresent(typed::add);
        VolumeName.currentOrStashed(volume)
                .filter(name -> name.etcd().equals(etcd))
                .ifPresent(name -> typed.add(name.member()));
        List<String> zones = typed.stream().filter(this::isZoneAsMember).distinct().toList();
        if (zones.size() != 1) {
            return Optional.empty();
        }
        List<String> members = new ArrayList<>(facts.specifiedMembers(etcd));
        if (members.size() > 1) {
            members.removeIf(member -> !runsIn(etcd, member, zones.getFirst()));
        }
        return members.size() == 1 ? Optional.of(members.getFirst()) : Optional.empty();
    }

    /** If its group does not show the zone, the name does: kops uses the zone's last letter. */
    private boolean runsIn(String etcd, String member, String zone) {
        return ledger.zoneOfGroup(etcd, member).map(zone::equals).orElse(zone.endsWith(member));
    }

    /** Whether its volumes all follow kops' example, or another tag has the zone's letter. */
    private boolean looksTyped(String zone) {
        String letter = zone.substring(zone.length() - 1);
        return volumesThatList(zone).stream().allMatch(this::followsExample)
                || !volumesThatList(letter).isEmpty();
    }

    private List<Volume> volumesThatList(String member) {
        return ledger.ownVolumes().stream()
                .filter(volume -> namesInTags(volume).contains(member))
                .toList();
    }

    /** The example restores a snapshot, sets only the old tags, and lists a single member. */
    private boolean followsExample(Volume volume) {
        return !volume.snapshot().isEmpty()
                && ledger.typedTags().lacksLaterTags(volume)
                && EtcdTag.listedOn(volume).stream().allMatch(tag -> tag.members().size() == 1);
    }

    /** The names in the cluster spec, on the volumes and on the snapshots that can be trusted. */
    private Set<String> findConfirmedNames() {
        Set<String> names = new HashSet<>();
        facts.specified().keySet().forEach(etcd -> names.addAll(facts.specifiedMembers(etcd)));
        if (facts.specified().isEmpty()) {
            memberOfSingleNodeCluster().ifPresent(names::add);
        }
        ledger.ownVolumes().forEach(volume -> names.addAll(namesConfirmedBy(volume)));
        for (Snapshot snapshot : ledger.clusters().records(ledger.cluster())) {
            // A snapshot only repeats the tags that its volume was given.
            if (facts.volume(snapshot.source()).map(this::isTaggedByKops).orElse(true)) {
                snapshot.record().members().ifPresent(names::addAll);
            }
        }
        return names;
    }

    /** The names in its data, on its source snapshot, and in its tags if kops wrote those. */
    private Set<String> namesConfirmedBy(Volume volume) {
        Set<String> names = new HashSet<>();
        Optional.ofNullable(facts.contents().get(volume.id()))
                .ifPresent(data -> names.addAll(data.members()));
        facts.recordOf(volume).flatMap(SnapshotRecord::members).ifPresent(names::addAll);
        if (isTaggedByKops(volume)) {
            names.addAll(namesInTags(volume));
        }
        return names;
    }

    /** An empty volume may have been created by hand too, with the example and all other tags. */
    private boolean isTaggedByKops(Volume volume) {
        boolean hasExample =
                EtcdTag.listedOn(volume).stream()
                        .anyMatch(tag -> tag.members().size() == 1 && ZONE.test(tag.member()));
        return ledger.typedTags().isByKops(volume) && !hasExample;
    }

    /**
     * A single member that is named after its zone has the same tag as the example. It is confirmed
     * if every volume looks as kops would create it for that member. Snapshots alone do not
     * contradict this, because they may be of an earlier cluster with the same name.
     */
    private Optional<String> memberOfSingleNodeCluster() {
        Set<String> names = new HashSet<>();
        for (Volume volume : ledger.volumes()) {
            boolean mayBeReplaced = namesInTags(volume).isEmpty() && !ledger.isHeldByNode(volume);
            boolean confirmsNames = !namesConfirmedBy(volume).isEmpty();
            if (!ledger.typedTags().isByKops(volume) || mayBeReplaced || confirmsNames) {
                return Optional.empty();
            }
            names.addAll(namesInTags(volume));
        }
        boolean isSingle = names.size() == 1 && ledger.nodes().runningGroups() <= 1;
        return isSingle ? names.stream().findFirst() : Optional.empty();
    }

    /** Every member that the volume's etcd tags list. */
    private static List<String> namesInTags(Volume volume) {
        return EtcdTag.listedOn(volume).stream().flatMap(tag -> tag.members().stream()).toList();
    }
}
