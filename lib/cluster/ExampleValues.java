package cluster;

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
 */
final class ExampleValues {
    private static final Predicate<String> ZONE =
            Pattern.compile("[a-z]{2}(-[a-z]+)+-\\d[a-z]").asMatchPredicate();

    private final Ledger ledger;
    private final Facts facts;
    private Optional<Set<String>> confirmed = Optional.empty();

    ExampleValues(Ledger ledger) {
        this.ledger = ledger;
        this.facts = ledger.facts();
    }

    /** Whether this name in a tag is a zone, and not known to be a member. */
    boolean isExample(String name) {
        if (!ZONE.test(name)) {
            return false;
        }
        if (!confirmedMembers().isEmpty()) {
            return !confirmedMembers().contains(name);
        }
        // Nothing is confirmed. Suspect exactly the page's tags, or a zone whose letter is a
        // member in another tag.
        String letter = name.substring(name.length() - 1);
        return listing(name).stream().allMatch(this::isAsOnPage) || !listing(letter).isEmpty();
    }

    private List<Volume> listing(String member) {
        return ledger.ownVolumes().stream()
                .filter(volume -> lists(volume).stream().anyMatch(list -> list.contains(member)))
                .toList();
    }

    private boolean isAsOnPage(Volume volume) {
        return !volume.snapshot().isEmpty()
                && ledger.typedTags().lacksLaterTags(volume)
                && lists(volume).stream().allMatch(list -> list.size() == 1);
    }

    /** The only member that the cluster spec has in the zone which the volume's tags name. */
    Optional<String> memberMeant(Volume volume, String etcd) {
        List<String> typed = new ArrayList<>();
        Membership.claimed(volume, etcd).ifPresent(typed::add);
        VolumeName.currentOrStashed(volume)
                .filter(name -> name.etcd().equals(etcd))
                .ifPresent(name -> typed.add(name.member()));
        List<String> zones = typed.stream().filter(this::isExample).distinct().toList();
        if (zones.size() != 1) {
            return Optional.empty();
        }
        List<String> members =
                facts.specified().getOrDefault(etcd, List.of()).stream()
                        .map(MemberSpec::name)
                        .filter(member -> runsIn(etcd, member, zones.get(0)))
                        .toList();
        return members.size() == 1 ? Optional.of(members.get(0)) : Optional.empty();
    }

    /** If its group does not show the zone, the name does: kops uses the zone's last letter. */
    private boolean runsIn(String etcd, String member, String zone) {
        Optional<String> ofGroup = ledger.zoneOfGroup(etcd, member);
        boolean isOnlyMember = facts.specified().get(etcd).size() == 1;
        return isOnlyMember || ofGroup.map(zone::equals).orElse(zone.endsWith(member));
    }

    /** The members that kops or etcd has named, as opposed to a person. */
    private Set<String> confirmedMembers() {
        if (confirmed.isEmpty()) {
            Set<String> names = new HashSet<>();
            facts.specified().values().forEach(all -> all.forEach(spec -> names.add(spec.name())));
            ledger.ownVolumes().forEach(volume -> names.addAll(confirmedBy(volume)));
            if (facts.specified().isEmpty()) {
                onlyMemberOfKops().ifPresent(names::add);
            }
            for (Snapshot snapshot : ledger.clusters().records(ledger.cluster())) {
                if (!isOfVolumeByHand(snapshot)) {
                    SnapshotRecord.of(snapshot).members().ifPresent(names::addAll);
                }
            }
            confirmed = Optional.of(names);
        }
        return confirmed.get();
    }

    /**
     * The only member, if every volume looks as kops would create it for that one. Snapshots alone
     * do not contradict this, because they may be of an earlier cluster with the same name.
     */
    private Optional<String> onlyMemberOfKops() {
        List<String> named = new ArrayList<>();
        for (Volume volume : ledger.volumes()) {
            boolean mayBeReplaced = lists(volume).isEmpty() && !ledger.isHeldByNode(volume);
            boolean isKnown = !confirmedBy(volume).isEmpty();
            if (!ledger.typedTags().isByKops(volume) || mayBeReplaced || isKnown) {
                return Optional.empty();
            }
            lists(volume).forEach(named::addAll);
        }
        boolean isOnlyMember = Set.copyOf(named).size() == 1 && ledger.nodes().runningGroups() <= 1;
        return isOnlyMember ? Optional.of(named.get(0)) : Optional.empty();
    }

    /** Such a snapshot only repeats the tags that the volume was given. */
    private boolean isOfVolumeByHand(Snapshot snapshot) {
        return facts.volume(SnapshotRecord.sourceVolume(snapshot))
                .filter(source -> !confirmsNames(source))
                .isPresent();
    }

    private Set<String> confirmedBy(Volume volume) {
        Set<String> names = new HashSet<>();
        Optional.ofNullable(ledger.holdings().data(volume))
                .ifPresent(data -> names.addAll(data.members()));
        facts.recordOf(volume).flatMap(SnapshotRecord::members).ifPresent(names::addAll);
        if (confirmsNames(volume)) {
            lists(volume).forEach(names::addAll);
        }
        return names;
    }

    /** An empty volume may have been created by hand too, with the page's value and all tags. */
    private boolean confirmsNames(Volume volume) {
        return ledger.typedTags().isByKops(volume)
                && lists(volume).stream()
                        .allMatch(list -> list.size() > 1 || !ZONE.test(list.get(0)));
    }

    private static List<List<String>> lists(Volume volume) {
        return EtcdTag.listedOn(volume).stream().map(EtcdTag::members).toList();
    }
}
