package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Members.Known;

import tags.EtcdTag;
import tags.Membership;
import tags.Reader;
import tags.VolumeName;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Determines the members of one etcd cluster: from the cluster spec if kops has applied it, from a
 * quorum, or from tags that all agree. Otherwise they are unproven, and the operator is asked.
 *
 * <p>kops writes a new member list only to the volumes in its spec, and never deletes a volume
 * (awstasks/ebsvolume.go). A removed member's volume therefore keeps the old list, and a majority
 * of volumes proves nothing.
 */
final class MembershipResolver {
    /** A volume whose member list includes its own member. */
    private record ListedVolume(Volume volume, String etcd, String member, List<String> members) {}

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
        return fromSpec()
                .or(this::fromDataOfQuorum)
                .or(this::fromRunningQuorum)
                .orElseGet(this::fromTags);
    }

    private Optional<Members> fromSpec() {
        return Optional.of(facts.specifiedMembers(etcd))
                .filter(list -> !list.isEmpty() && isApplied(list))
                .map(list -> proven(list, "the cluster spec"));
    }

    /** kops writes a list to the volume of each member in it that it finds. */
    private boolean isApplied(List<String> list) {
        return listed.stream()
                .filter(each -> list.contains(each.member()))
                .filter(each -> Reader.KOPS_UPDATE.finds(each.volume, cluster, etcd))
                .allMatch(each -> each.members().equals(list));
    }

    /** Another etcd cluster has the same members, unless a restore has brought back an old list. */
    private Optional<Members> fromRunningQuorum() {
        List<ListedVolume> others = new ArrayList<>(listedInAllEtcds());
        others.removeIf(each -> each.etcd().equals(etcd) || !each.volume.snapshot().isEmpty());
        return listOfQuorum(listed)
                .map(list -> proven(list, "most volumes of " + etcd))
                .or(() ->
                        listOfQuorum(others)
                                .filter(list -> !listed.isEmpty() && isApplied(list))
                                .map(list ->
                                        proven(
                                                list,
                                                "the attached volumes of other etcd clusters")));
    }

    /** A mistyped list of one member is a quorum too, so most attached volumes must agree. */
    private Optional<List<String>> listOfQuorum(List<ListedVolume> volumes) {
        List<List<String>> attached = attachedLists(volumes);
        return attached.stream()
                .filter(list ->
                        Collections.frequency(attached, list) * 2
                                > Math.max(list.size(), attached.size()))
                .findFirst();
    }

    private List<List<String>> attachedLists(List<ListedVolume> volumes) {
        return volumes.stream()
                .filter(each -> ledger.nodes().holds(each.volume))
                .map(ListedVolume::members)
                .toList();
    }

    /**
     * etcd-manager removes a member briefly in order to add it again, which leaves an even number.
     */
    private Optional<Members> fromDataOfQuorum() {
        return holdings.withData(etcd).stream()
                .map(volume -> holdings.data(volume).members())
                .filter(list -> list.size() % 2 == 1 && holdings.isListedByQuorum(etcd, list))
                .filter(list ->
                        listed.isEmpty()
                                || listedInAllEtcds().stream()
                                        .anyMatch(each -> each.members().equals(list)))
                .findFirst()
                .map(list -> proven(list, "the data of a quorum"));
    }

    /** kops gives all etcd clusters the same members, so their tags must agree too. */
    private Members fromTags() {
        if (listed.isEmpty()) {
            return unresolved(
                    wellFormed(etcd).isEmpty() ? Known.UNNAMED : Known.TOO_FEW, List.of());
        }
        if (Set.copyOf(attachedLists(listed)).size() > 1) {
            return unresolved(Known.DISPUTED, List.of());
        }
        List<List<String>> lists =
                listedInAllEtcds().stream()
                        .filter(each ->
                                each.etcd().equals(etcd)
                                        || listed.getFirst().members().contains(each.member()))
                        .map(ListedVolume::members)
                        .distinct()
                        .sorted(
                                Comparator.comparing(List<String>::size)
                                        .reversed()
                                        .thenComparing(List::toString))
                        .toList();
        if (lists.size() > 1) {
            return unresolved(Known.UNDECIDED, lists);
        }
        List<String> list = lists.getFirst();
        List<String> vanished = new ArrayList<>(list);
        vanished.removeIf(member -> hasAnyVolume(member) || isListedByLaterVolume(member));
        // They may have been the only members left. kops deletes the nodes of those that it
        // removes.
        boolean mayBeAll =
                !vanished.isEmpty()
                        && listed.size() > list.size() / 2
                        && ledger.nodes().running() <= vanished.size();
        return mayBeAll
                ? unresolved(Known.UNDECIDED, List.of(list, vanished))
                : proven(list, "most volumes of " + etcd);
    }

    private Members unresolved(Known why, List<List<String>> possible) {
        return new Members(why, named(), "", possible, Optional.empty());
    }

    private static Members proven(List<String> names, String source) {
        return new Members(Known.PROVEN, names, source, List.of(), Optional.empty());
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

    /** The snapshots of these members whose age is known. */
    private List<Snapshot> records(Set<String> members) {
        List<Snapshot> records = new ArrayList<>(clusters.records(cluster, etcd));
        records.removeIf(SnapshotRecord::hidesItsAge);
        records.removeIf(s -> s.record().member().filter(members::contains).isEmpty());
        return records;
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
