package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Members.Known;

import tags.EtcdTag;
import tags.Membership;
import tags.OwnTags;
import tags.Reader;
import tags.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Determines the members of one etcd cluster. The evidence is, strongest first: the cluster spec if
 * kops has applied it to the volumes, the volumes attached to control-plane nodes, the newest
 * snapshot, and the unattached volumes.
 *
 * <p>kops writes a new member list only to the volumes in its spec, and never deletes a volume
 * (awstasks/ebsvolume.go). A removed member's volume therefore keeps the old list.
 */
final class MembershipResolver {
    /** A volume whose member list includes its own member. */
    private record ListedVolume(Volume volume, String etcd, String member, List<String> members) {}

    private static final String FROM_SNAPSHOTS = "the other etcd clusters or snapshot tags";

    private static final String FROM_QUORUM = "the data of a quorum";

    private final Facts facts;
    private final Clusters clusters;
    private final Ledger ledger;
    private final Holdings holdings;
    private final String cluster;
    private final String etcd;
    private final List<ListedVolume> listed;

    MembershipResolver(Ledger ledger, String etcd) {
        this.facts = ledger.facts();
        this.clusters = ledger.clusters();
        this.ledger = ledger;
        this.holdings = ledger.holdings();
        this.cluster = ledger.cluster();
        this.etcd = etcd;
        this.listed = listed(etcd);
    }

    Members members() {
        Members members = fromTagsAndData();
        Optional<OldCopies> old = holdings.oldCopies(etcd).filter(its -> mayPrevail(its, members));
        if (old.isPresent()) {
            List<List<String>> possible = List.of(old.get().members(), old.get().laterMembers());
            return new Members(Known.UNDECIDED, named(), "", possible, old);
        }
        Optional<String> alone = standaloneMember(members.names());
        if (!members.areProven() || alone.isEmpty()) {
            return members;
        }
        return unresolved(Known.UNDECIDED, List.of(members.names(), List.of(alone.get())));
    }

    /** Whether the cluster could continue with the list of the copies, and nobody asked for it. */
    private boolean mayPrevail(OldCopies copies, Members members) {
        boolean isOutvoted =
                members.areProven()
                        && !members.names().equals(copies.members())
                        && !copies.areQuorum();
        return !isOutvoted && !facts.specifiedMembers(etcd).equals(copies.members());
    }

    /**
     * A member outside this list whose data lists only itself. An S3 restore forms a cluster on
     * whichever volume the node has attached, even that of a removed member.
     */
    private Optional<String> standaloneMember(List<String> names) {
        Optional<String> alone = Optional.empty();
        for (Volume volume : holdings.withData(etcd)) {
            if (Trace.of(volume).hasStashedTags()) {
                continue;
            }
            String member = facts.memberByData(volume).orElseThrow().member();
            if (names.contains(member) && ledger.isHeldByNode(volume)) {
                return Optional.empty();
            }
            if (facts.servesAlone(volume)
                    && !names.contains(member)
                    && !ledger.isHeldByNode(volume)) {
                alone = Optional.of(member);
            }
        }
        return alone;
    }

    private Members fromTagsAndData() {
        List<String> specified = facts.specifiedMembers(etcd);
        if (listed.isEmpty()) {
            boolean areAllTooShort = !wellFormed(etcd).isEmpty();
            Members otherwise =
                    specified.isEmpty()
                            ? unresolved(areAllTooShort ? Known.TOO_FEW : Known.UNNAMED, List.of())
                            : resolved(specified, "the cluster spec");
            return fromData().orElse(otherwise);
        }
        if (!specified.isEmpty() && mayBeLatest(specified, listed)) {
            return resolved(specified, "the cluster spec");
        }
        Optional<Members> read = fromData();
        if (read.isPresent() && wereOthersRemoved(read.get().names())) {
            return read.get();
        }
        List<ListedVolume> attached = attached();
        if (attached.isEmpty()) {
            return fromUnattachedVolumes();
        }
        Optional<List<String>> majorityList = majority(attached);
        if (majorityList.isEmpty()) {
            return resolveDispute();
        }
        Set<List<String>> later = writtenLater(majorityList.get());
        boolean isQuorum = attached.size() > majorityList.get().size() / 2;
        if (!isQuorum && !later.isEmpty()) {
            return undecided(majorityList.get(), later);
        }
        return resolved(majorityList.get(), "the attached volumes of " + etcd);
    }

    /** The attached volumes have different lists. The data may confirm one of them. */
    private Members resolveDispute() {
        for (ListedVolume each : listed) {
            if (holdings.isListedByQuorum(etcd, each.members())) {
                return resolved(each.members(), FROM_QUORUM);
            }
        }
        return unresolved(Known.DISPUTED, List.of());
    }

    /**
     * The lists that kops may have written after this one. A node may have attached a removed
     * member's volume in its zone.
     */
    private Set<List<String>> writtenLater(List<String> list) {
        return listed.stream()
                .map(ListedVolume::members)
                .filter(its -> list.containsAll(its) && !its.equals(list))
                .filter(its -> mayBeLatest(its, listed))
                .collect(Collectors.toSet());
    }

    /**
     * The member list in the inspected data. Attached volumes take precedence, because a removed
     * member's volume may have a different list.
     */
    private Optional<Members> fromData() {
        Set<List<String>> attached = new HashSet<>();
        Set<List<String>> all = new HashSet<>();
        for (Volume volume : holdings.withData(etcd)) {
            Content read = holdings.data(volume);
            if (!read.members().isEmpty() && !holdings.isRemoved(volume)) {
                all.add(read.members());
                if (ledger.isHeldByNode(volume)) {
                    attached.add(read.members());
                }
            }
        }
        Set<List<String>> lists = attached.isEmpty() ? all : attached;
        return lists.size() == 1
                ? Optional.of(resolved(lists.iterator().next(), "the data on its volumes"))
                : Optional.empty();
    }

    /**
     * Whether all tags predate a removal of members: they list more than these, and each other
     * member's data records its own removal. If no such data remains, another etcd cluster must
     * have the new list.
     */
    private boolean wereOthersRemoved(List<String> remaining) {
        boolean isAnyRemoved = false;
        for (ListedVolume each : listedInAllEtcds()) {
            boolean isOtherEtcd = !each.etcd().equals(etcd) && ledger.isHeldByNode(each.volume);
            isAnyRemoved |= isOtherEtcd && each.members().equals(remaining);
        }
        for (ListedVolume each : listed) {
            if (each.volume.isInError()) {
                continue; // It can no longer be read.
            }
            Optional<String> member = facts.memberByData(each.volume).map(Membership::member);
            if (member.isEmpty() || !each.members().containsAll(remaining)) {
                return false;
            }
            if (!remaining.contains(member.get())) {
                if (holdings.data(each.volume).members().contains(member.get())) {
                    return false;
                }
                isAnyRemoved = true;
            }
        }
        // etcd-manager also removes a member briefly in order to re-add it.
        boolean isWritten = listed.stream().anyMatch(each -> each.members().equals(remaining));
        boolean isPermanent = isWritten || ledger.nodes().running() == remaining.size();
        return isAnyRemoved && remaining.size() % 2 == 1 && isPermanent;
    }

    private Members unresolved(Known why, List<List<String>> possible) {
        return new Members(why, named(), "", possible, Optional.empty());
    }

    /** A list that most volumes agree on needs no other evidence. */
    private Members resolved(List<String> names, String source) {
        boolean isMajority = majority(listed).filter(names::equals).isPresent();
        String evidence = isMajority ? "most volumes of " + etcd : source;
        return new Members(Known.PROVEN, names, evidence, List.of(), Optional.empty());
    }

    /** The volumes whose list may be that of the members. */
    private List<ListedVolume> listed(String ofEtcd) {
        Removals removals = new Removals(ledger, ofEtcd);
        List<ListedVolume> found = wellFormed(ofEtcd);
        found.removeIf(each -> removals.isTooShort(each.volume, each.members()));
        return found;
    }

    /** The volumes of the cluster with a well-formed list. */
    private List<ListedVolume> wellFormed(String ofEtcd) {
        List<ListedVolume> found = new ArrayList<>();
        for (Volume volume : ledger.ownVolumes()) {
            Optional<EtcdTag> tag = EtcdTag.listed(volume, ofEtcd);
            if (tag.isPresent() && !isMistyped(volume, tag.get())) {
                found.add(
                        new ListedVolume(volume, ofEtcd, tag.get().member(), tag.get().members()));
            }
        }
        return found;
    }

    /**
     * Whether the list has a zone in place of a member, or lacks the member in the Name. In that
     * case, one of the two is mistyped.
     */
    private boolean isMistyped(Volume volume, EtcdTag tag) {
        Optional<VolumeName> name = nameOf(volume).filter(n -> n.isOf(tag.etcd(), cluster));
        return tag.members().stream().anyMatch(ledger.exampleValues()::isZoneAsMember)
                || name.filter(n -> !tag.members().contains(n.member())).isPresent();
    }

    private Optional<VolumeName> nameOf(Volume volume) {
        return VolumeName.of(volume)
                .filter(n -> !ledger.exampleValues().isZoneAsMember(n.member()));
    }

    private List<ListedVolume> listedInAllEtcds() {
        SortedSet<String> etcds = new TreeSet<>();
        ledger.volumes().forEach(volume -> etcds.addAll(EtcdTag.etcdsOn(volume)));
        return etcds.stream().flatMap(each -> listed(each).stream()).toList();
    }

    /** The volumes on running nodes or, if there are none, on stopped nodes. */
    private List<ListedVolume> attached() {
        List<ListedVolume> running = new ArrayList<>(listed);
        running.removeIf(each -> !ledger.isHeldByNode(each.volume));
        if (!running.isEmpty()) {
            return running;
        }
        List<ListedVolume> waiting = new ArrayList<>(listed);
        waiting.removeIf(each -> !ledger.nodes().holds(each.volume));
        return waiting;
    }

    /** The list that more than half of the volumes name. */
    private static Optional<List<String>> majority(List<ListedVolume> volumes) {
        Map<List<String>, Integer> votes = new HashMap<>();
        for (ListedVolume each : volumes) {
            int count = votes.merge(each.members(), 1, Integer::sum);
            if (count * 2 > volumes.size()) {
                return Optional.of(each.members());
            }
        }
        return Optional.empty();
    }

    /**
     * No volume of the etcd cluster is attached. The majority's list may predate a removal of
     * members.
     */
    private Members fromUnattachedVolumes() {
        Optional<List<String>> named = majority(listed);
        if (named.isEmpty()) {
            Set<List<String>> lists = new HashSet<>();
            listed.forEach(each -> lists.add(each.members()));
            return latest(lists)
                    .map(list -> resolved(list, FROM_SNAPSHOTS))
                    .orElseGet(() -> unresolved(Known.DISPUTED, List.of()));
        }
        List<String> majorityList = named.get();
        List<ListedVolume> everywhere = listedInAllEtcds();
        List<ListedVolume> onNodes = new ArrayList<>(everywhere);
        onNodes.removeIf(each -> !ledger.isHeldByNode(each.volume) || isOutdated(each));
        Optional<List<String>> ofNodes =
                majority(onNodes).filter(list -> mayBeLatest(list, listed));
        if (ofNodes.isPresent()) {
            return resolved(ofNodes.get(), "the attached volumes of other etcd clusters");
        }

        Set<List<String>> others = new HashSet<>();
        for (ListedVolume each : everywhere) {
            if (majorityList.contains(each.member()) && mayBeLatest(each.members(), listed)) {
                others.add(each.members());
            }
        }
        List<String> vanished = new ArrayList<>(majorityList);
        vanished.removeIf(member -> hasAnyVolume(member) || isListedByLaterVolume(member));
        // kops deletes the nodes of the members that it removes.
        if (!vanished.isEmpty() && ledger.nodes().running() <= vanished.size()) {
            others.add(vanished);
        }
        others.remove(majorityList);
        Optional<List<String>> last = latest(others);
        if (last.isPresent()) {
            return resolved(last.get(), FROM_SNAPSHOTS);
        }
        if (countWithVolume(majorityList) <= majorityList.size() / 2) {
            // Without a quorum of volumes, it does not matter whether the others were removed.
            others.remove(vanished);
        }
        return others.isEmpty() ? resolved(majorityList, "") : undecided(majorityList, others);
    }

    /**
     * Whether a restore brought back a list from before members were added. Their volumes are newer
     * than its snapshot.
     */
    private boolean isOutdated(ListedVolume restored) {
        Optional<Snapshot> origin = facts.originOf(restored.volume);
        return origin.isPresent() && wasAnyAdded(restored.members(), origin.get());
    }

    private Members undecided(List<String> majorityList, Set<List<String>> others) {
        if (holdings.isListedByQuorum(etcd, majorityList)) {
            return resolved(majorityList, FROM_QUORUM);
        }
        List<List<String>> possible = new ArrayList<>(others);
        possible.add(majorityList);
        for (Volume volume : holdings.withData(etcd)) {
            Content read = holdings.data(volume);
            // The inspected snapshot may predate a removal of members.
            if (others.contains(read.members()) && ledger.nodes().holds(volume)) {
                return resolved(read.members(), "the data on an attached volume");
            }
        }
        Comparator<List<String>> longestFirst = Comparator.comparing(list -> -list.size());
        possible.sort(longestFirst.thenComparing(List::toString));
        return unresolved(Known.UNDECIDED, possible);
    }

    private int countWithVolume(List<String> members) {
        Set<String> remaining = new HashSet<>();
        listed.forEach(each -> remaining.add(each.member()));
        remaining.retainAll(members);
        return remaining.size();
    }

    /**
     * Which of these lists kops wrote last: the one that it wrote to the volumes of two etcd
     * clusters, or that the newest snapshot has.
     */
    private Optional<List<String>> latest(Set<List<String>> possible) {
        List<ListedVolume> everywhere = listedInAllEtcds();
        List<List<String>> written = new ArrayList<>();
        for (List<String> list : possible) {
            Stream<ListedVolume> with = everywhere.stream().filter(v -> v.members().equals(list));
            long etcds = with.map(ListedVolume::etcd).distinct().count();
            if (etcds > 1 && mayBeLatest(list, everywhere)) {
                written.add(list);
            }
        }
        return written.size() == 1 ? Optional.of(written.get(0)) : newestRecord(possible);
    }

    /**
     * Whether kops may have written this list last. It would have written it to the volume of each
     * member in it that it finds.
     */
    private boolean mayBeLatest(List<String> list, List<ListedVolume> all) {
        for (ListedVolume each : all) {
            boolean isAnother = list.contains(each.member()) && !each.members().equals(list);
            if (isAnother && Reader.KOPS_UPDATE.finds(each.volume, cluster, each.etcd())) {
                return false;
            }
        }
        return true;
    }

    /**
     * The list on the newest snapshot of these members, if kops may have written it last. A member
     * with a newer volume was added since. A snapshot cannot rule out a removal, because a newer
     * one may not have been loaded.
     */
    private Optional<List<String>> newestRecord(Set<List<String>> possible) {
        Set<String> members = new HashSet<>();
        possible.forEach(members::addAll);
        return records(members).stream()
                .filter(snapshot -> !recordedList(snapshot).isEmpty())
                .max(Comparator.comparing(Snapshot::startAt))
                .filter(newest -> !wasAnyAdded(recordedList(newest), newest))
                .map(this::recordedList)
                .filter(recorded -> possible.contains(recorded) && mayBeLatest(recorded, listed));
    }

    /** Whether a member that the list lacks has a volume that is newer than the snapshot. */
    private boolean wasAnyAdded(List<String> list, Snapshot snapshot) {
        return listed.stream()
                .filter(each -> !list.contains(each.member()))
                .anyMatch(each -> each.volume.createdAt().isAfter(snapshot.startAt()));
    }

    /** The snapshots of these members whose age is known. */
    private List<Snapshot> records(Set<String> members) {
        List<Snapshot> records = new ArrayList<>(clusters.records(cluster, etcd));
        records.removeIf(SnapshotRecord::hidesItsAge);
        records.removeIf(s -> s.record().member().filter(members::contains).isEmpty());
        return records;
    }

    /**
     * The members at the time of the snapshot; empty if unknown. Other tools copy the volume's
     * list, which adds nothing while that volume exists. Earlier releases recorded the majority's
     * list, even from leftover volumes. The recorded and the copied list must therefore agree.
     */
    private List<String> recordedList(Snapshot snapshot) {
        SnapshotRecord record = snapshot.record();
        List<String> recorded = record.members().orElse(List.of());
        String copied = snapshot.tags().getOrDefault(EtcdTag.key(etcd), "");
        Optional<EtcdTag> tag = EtcdTag.parse(etcd, copied);
        if (tag.isPresent() && !tag.get().members().equals(recorded)) {
            return List.of();
        }
        boolean isCopy = !snapshot.tags().containsKey(OwnTags.MEMBERS);
        return isCopy && countWithVolume(record.member().stream().toList()) > 0
                ? List.of()
                : recorded;
    }

    /** Whether the member has a volume in any etcd cluster. */
    private boolean hasAnyVolume(String member) {
        for (Volume volume : ledger.volumes()) {
            Optional<String> named = VolumeName.of(volume).map(VolumeName::member);
            if (Membership.isOfMember(volume, member) || named.equals(Optional.of(member))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a volume that is newer than the member's last snapshot lists it. The member was then
     * lost earlier, as after a restore of only a quorum.
     */
    private boolean isListedByLaterVolume(String member) {
        Instant last = Times.latest(records(Set.of(member)), Snapshot::startAt).orElse(Instant.MAX);
        return listed.stream()
                .filter(each -> each.members().contains(member))
                .anyMatch(each -> each.volume.createdAt().isAfter(last));
    }

    /**
     * Every member that a volume of this etcd cluster names, otherwise those of any etcd cluster.
     */
    private List<String> named() {
        SortedSet<String> named = new TreeSet<>();
        for (Volume volume : ledger.volumes()) {
            Optional<EtcdTag> tag = EtcdTag.of(volume, etcd);
            if (tag.isPresent() && !isMistyped(volume, tag.get()) && ledger.isOurs(volume, etcd)) {
                named.addAll(tag.get().members());
            }
            if (ledger.isNamed(volume, etcd)) {
                nameOf(volume).ifPresent(name -> named.add(name.member()));
            }
            boolean namesEtcd =
                    Trace.of(volume).isRestoredByHand()
                            && VolumeName.of(volume)
                                    .filter(name -> name.etcd().equals(etcd))
                                    .isPresent();
            boolean isOfEtcd = volume.isTaggedFor(etcd) || namesEtcd;
            if (isOfEtcd && clusters.isHome(volume, cluster)) {
                named.addAll(membersOfOrigin(volume));
            }
        }
        named.addAll(recorded());
        return List.copyOf(named.isEmpty() ? namedAnywhere() : named);
    }

    /** The members at the time of the volume's source snapshot, if its own list is of no use. */
    private List<String> membersOfOrigin(Volume volume) {
        if (listed.stream().anyMatch(each -> each.volume.id().equals(volume.id()))) {
            return List.of();
        }
        return facts.recordOf(volume)
                .filter(record -> record.cluster().equals(Optional.of(cluster)))
                .flatMap(SnapshotRecord::members)
                .orElse(List.of());
    }

    /** The members recorded on snapshots of volumes that have since lost their tags. */
    private SortedSet<String> recorded() {
        SortedSet<String> recorded = new TreeSet<>();
        for (Snapshot snapshot : clusters.records(cluster, etcd)) {
            Optional<Volume> source = facts.volume(snapshot.source());
            if (source.filter(clusters::isUnclaimed).isPresent()) {
                snapshot.record().members().ifPresent(recorded::addAll);
            }
        }
        return recorded;
    }

    private SortedSet<String> namedAnywhere() {
        SortedSet<String> named = new TreeSet<>();
        for (Volume volume : ledger.volumes()) {
            EtcdTag.listedOn(volume).forEach(tag -> named.addAll(tag.members()));
        }
        named.removeIf(ledger.exampleValues()::isZoneAsMember);
        return named;
    }
}
