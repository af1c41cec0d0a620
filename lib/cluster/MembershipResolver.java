package cluster;

import cluster.Members.Known;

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

/**
 * Who the members of one etcd cluster are. What proves it is, strongest first: the spec of the
 * cluster, if kops has written it to the volumes, the volumes that control-plane nodes hold, the
 * newest record on a snapshot, and the volumes that nobody holds.
 *
 * <p>kops writes a new list of members to the volumes of its spec alone, and deletes no volume
 * (awstasks/ebsvolume.go). So the volume of a member that was removed keeps the old list for ever.
 */
final class MembershipResolver {
    /** A volume with a list of members that its own member stands in. */
    private record Listed(Volume volume, String etcd, String member, List<String> members) {}

    private static final String OF_RECORD = "the other etcd clusters or snapshot tags";

    private static final String OF_QUORUM = "the data of a quorum";

    private final Facts facts;
    private final Clusters clusters;
    private final Ledger ledger;
    private final Holdings holdings;
    private final String cluster;
    private final String etcd;
    private final List<Listed> listed;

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
        Members members = ofTagsAndData();
        Optional<String> alone = servedAlone(members.names());
        if (!members.areProven() || alone.isEmpty()) {
            return members;
        }
        return unproven(Known.UNDECIDED, List.of(members.names(), List.of(alone.get())));
    }

    /**
     * A member that is none of these, and whose data lists nobody else. A restore from S3 makes a
     * cluster of whatever volume the node has taken, also of one that a removed member has left.
     */
    private Optional<String> servedAlone(List<String> names) {
        Optional<String> alone = Optional.empty();
        for (Volume volume : holdings.withData(etcd)) {
            if (Trace.of(volume).isParked()) {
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

    private Members ofTagsAndData() {
        if (listed.isEmpty()) {
            return ofData().orElseGet(() -> unproven(Known.UNNAMED, List.of()));
        }
        List<String> specified =
                facts.specified().getOrDefault(etcd, List.of()).stream()
                        .map(MemberSpec::name)
                        .sorted()
                        .toList();
        if (!specified.isEmpty() && mayBeLast(specified, listed)) {
            return proven(specified, "the cluster spec");
        }
        Optional<Members> read = ofData();
        if (read.isPresent() && wereOthersRemoved(read.get().names())) {
            return read.get();
        }
        List<Listed> held = held();
        if (held.isEmpty()) {
            return ofFreeVolumes();
        }
        Optional<List<String>> most = majority(held);
        if (most.isEmpty()) {
            return disputed();
        }
        Set<List<String>> later = writtenLater(most.get());
        boolean isQuorum = held.size() > most.get().size() / 2;
        if (!isQuorum && !later.isEmpty()) {
            return undecided(most.get(), later);
        }
        return proven(most.get(), "the attached volumes of " + etcd);
    }

    /** The volumes that nodes hold have different lists. The data may bear one of them out. */
    private Members disputed() {
        for (Listed each : listed) {
            if (holdings.isListedByQuorum(etcd, each.members())) {
                return proven(each.members(), OF_QUORUM);
            }
        }
        return unproven(Known.DISPUTED, List.of());
    }

    /**
     * The lists that kops may have written after this one. In a zone with volumes of removed
     * members, a node may have taken one of these.
     */
    private Set<List<String>> writtenLater(List<String> list) {
        Set<List<String>> later = new HashSet<>();
        for (Listed each : listed) {
            boolean isPart = list.containsAll(each.members()) && !each.members().equals(list);
            if (isPart && mayBeLast(each.members(), listed)) {
                later.add(each.members());
            }
        }
        return later;
    }

    /**
     * No tag lists the members. The data of a volume does, where it was read. What a removed member
     * has left may list others than the volumes that nodes hold.
     */
    private Optional<Members> ofData() {
        Set<List<String>> held = new HashSet<>();
        Set<List<String>> all = new HashSet<>();
        for (Volume volume : holdings.withData(etcd)) {
            Content read = holdings.data(volume);
            if (!read.members().isEmpty() && !holdings.isRemoved(volume)) {
                all.add(read.members());
                if (ledger.isHeldByNode(volume)) {
                    held.add(read.members());
                }
            }
        }
        Set<List<String>> lists = held.isEmpty() ? all : held;
        return lists.size() == 1
                ? Optional.of(proven(lists.iterator().next(), "the data on its volumes"))
                : Optional.empty();
    }

    /**
     * Whether all lists are from before members were removed: they name more than these, and the
     * data of each other member has its own removal. Where no such data is left, another etcd
     * cluster has the new list.
     */
    private boolean wereOthersRemoved(List<String> left) {
        boolean isAnyRemoved = false;
        for (Listed each : listedOfEveryEtcd()) {
            boolean isOfAnother = !each.etcd().equals(etcd) && ledger.isHeldByNode(each.volume);
            isAnyRemoved |= isOfAnother && each.members().equals(left);
        }
        for (Listed each : listed) {
            if (each.volume.isInError()) {
                continue; // nobody can read it any more
            }
            Optional<String> member = facts.memberByData(each.volume).map(Membership::member);
            if (member.isEmpty() || !each.members().containsAll(left)) {
                return false;
            }
            if (!left.contains(member.get())) {
                if (holdings.data(each.volume).members().contains(member.get())) {
                    return false;
                }
                isAnyRemoved = true;
            }
        }
        // etcd-manager also removes a member for a moment, to add it anew.
        boolean isWritten = listed.stream().anyMatch(each -> each.members().equals(left));
        boolean isForGood = isWritten || ledger.nodes().running() == left.size();
        return isAnyRemoved && left.size() % 2 == 1 && isForGood;
    }

    private Members unproven(Known why, List<List<String>> possible) {
        return new Members(why, named(), "", possible);
    }

    /** What most volumes name needs no other proof. */
    private Members proven(List<String> names, String by) {
        boolean isOfMost = majority(listed).filter(names::equals).isPresent();
        String proof = isOfMost ? "most volumes of " + etcd : by;
        return new Members(Known.PROVEN, names, proof, List.of());
    }

    /** The volumes of the cluster with a well-formed list. */
    private List<Listed> listed(String ofEtcd) {
        List<Listed> found = new ArrayList<>();
        for (Volume volume : ledger.atHome()) {
            Optional<EtcdTag> tag = EtcdTag.listed(volume, ofEtcd);
            if (tag.isPresent() && !isMistyped(volume, tag.get())) {
                found.add(new Listed(volume, ofEtcd, tag.get().member(), tag.get().members()));
            }
        }
        return found;
    }

    /** Where the Name is of a member that the list lacks, one of the two is mistyped. */
    private boolean isMistyped(Volume volume, EtcdTag tag) {
        Optional<VolumeName> name = VolumeName.of(volume).filter(n -> n.isOf(tag.etcd(), cluster));
        return name.filter(n -> !tag.members().contains(n.member())).isPresent();
    }

    private List<Listed> listedOfEveryEtcd() {
        SortedSet<String> etcds = new TreeSet<>();
        ledger.volumes().forEach(volume -> etcds.addAll(EtcdTag.etcdsOn(volume)));
        return etcds.stream().flatMap(each -> listed(each).stream()).toList();
    }

    /** Those that running nodes hold. Where none runs, those that wait on stopped nodes. */
    private List<Listed> held() {
        List<Listed> running = new ArrayList<>(listed);
        running.removeIf(each -> !ledger.isHeldByNode(each.volume));
        if (!running.isEmpty()) {
            return running;
        }
        List<Listed> waiting = new ArrayList<>(listed);
        waiting.removeIf(each -> !ledger.nodes().holds(each.volume));
        return waiting;
    }

    /** The list that more than half of the volumes name. */
    private static Optional<List<String>> majority(List<Listed> of) {
        Map<List<String>, Integer> votes = new HashMap<>();
        for (Listed each : of) {
            int count = votes.merge(each.members(), 1, Integer::sum);
            if (count * 2 > of.size()) {
                return Optional.of(each.members());
            }
        }
        return Optional.empty();
    }

    /**
     * No node holds a volume of the etcd cluster. What most volumes name may be of a time before
     * members were removed.
     */
    private Members ofFreeVolumes() {
        Optional<List<String>> named = majority(listed);
        if (named.isEmpty()) {
            Set<List<String>> lists = new HashSet<>();
            listed.forEach(each -> lists.add(each.members()));
            return last(lists)
                    .map(list -> proven(list, OF_RECORD))
                    .orElseGet(() -> unproven(Known.DISPUTED, List.of()));
        }
        List<String> most = named.get();
        List<Listed> everywhere = listedOfEveryEtcd();
        List<Listed> onNodes = new ArrayList<>(everywhere);
        onNodes.removeIf(each -> !ledger.isHeldByNode(each.volume) || isOutdated(each));
        Optional<List<String>> ofNodes = majority(onNodes).filter(list -> mayBeLast(list, listed));
        if (ofNodes.isPresent()) {
            return proven(ofNodes.get(), "the attached volumes of other etcd clusters");
        }

        Set<List<String>> others = new HashSet<>();
        for (Listed each : everywhere) {
            if (most.contains(each.member()) && mayBeLast(each.members(), listed)) {
                others.add(each.members());
            }
        }
        List<String> vanished = new ArrayList<>(most);
        vanished.removeIf(member -> isSeen(member) || isOutlived(member));
        // kops deletes the nodes of the members that it removes.
        if (!vanished.isEmpty() && ledger.nodes().running() <= vanished.size()) {
            others.add(vanished);
        }
        others.remove(most);
        Optional<List<String>> last = last(others);
        if (last.isPresent()) {
            return proven(last.get(), OF_RECORD);
        }
        if (left(most) <= most.size() / 2) {
            // Beside fewer than a quorum it makes no difference whether the others were removed.
            others.remove(vanished);
        }
        return others.isEmpty() ? proven(most, "") : undecided(most, others);
    }

    /**
     * Whether a restore brought back a list of before members were added. Their volumes are younger
     * than its snapshot.
     */
    private boolean isOutdated(Listed restored) {
        Optional<Snapshot> origin = facts.originOf(restored.volume);
        return origin.isPresent() && wasAnyAdded(restored.members(), origin.get());
    }

    private Members undecided(List<String> most, Set<List<String>> others) {
        if (holdings.isListedByQuorum(etcd, most)) {
            return proven(most, OF_QUORUM);
        }
        List<List<String>> possible = new ArrayList<>(others);
        possible.add(most);
        for (Volume volume : holdings.withData(etcd)) {
            Content read = holdings.data(volume);
            // The snapshot that was read may be from before members were removed.
            if (others.contains(read.members()) && ledger.nodes().holds(volume)) {
                return proven(read.members(), "the data on an attached volume");
            }
        }
        Comparator<List<String>> longestFirst = Comparator.comparing(list -> -list.size());
        possible.sort(longestFirst.thenComparing(List::toString));
        return unproven(Known.UNDECIDED, possible);
    }

    /** How many of these members have a volume that is left. */
    private int left(List<String> members) {
        Set<String> left = new HashSet<>();
        listed.forEach(each -> left.add(each.member()));
        left.retainAll(members);
        return left.size();
    }

    /**
     * Which of these lists kops wrote last: the one that it wrote to the volumes of two etcd
     * clusters, or that the newest snapshot has.
     */
    private Optional<List<String>> last(Set<List<String>> possible) {
        List<Listed> everywhere = listedOfEveryEtcd();
        for (List<String> list : possible) {
            Set<String> etcds = new HashSet<>();
            for (Listed each : everywhere) {
                if (each.members().equals(list)) {
                    etcds.add(each.etcd());
                }
            }
            if (etcds.size() > 1 && mayBeLast(list, everywhere)) {
                return Optional.of(list);
            }
        }
        return newestRecord(possible);
    }

    /**
     * Whether kops may have written this list last. It would have written it to the volume of each
     * member in it that it finds.
     */
    private boolean mayBeLast(List<String> list, List<Listed> all) {
        for (Listed each : all) {
            boolean isAnother = list.contains(each.member()) && !each.members().equals(list);
            if (isAnother && Reader.KOPS_UPDATE.finds(each.volume, cluster, each.etcd())) {
                return false;
            }
        }
        return true;
    }

    /**
     * The list that the newest snapshot of these members has, if kops may have written it last. A
     * member whose volume is younger was added since. No record proves that nobody was removed: a
     * younger one may not have been read.
     */
    private Optional<List<String>> newestRecord(Set<List<String>> possible) {
        if (possible.isEmpty()) {
            return Optional.empty();
        }
        Set<String> members = new HashSet<>();
        possible.forEach(members::addAll);
        return records(members).stream()
                .filter(snapshot -> !recordedList(snapshot).isEmpty())
                .max(Comparator.comparing(Snapshot::startAt))
                .filter(newest -> !wasAnyAdded(recordedList(newest), newest))
                .map(this::recordedList)
                .filter(recorded -> possible.contains(recorded) && mayBeLast(recorded, listed));
    }

    /** Whether a member that the list lacks has a volume that is younger than the snapshot. */
    private boolean wasAnyAdded(List<String> list, Snapshot snapshot) {
        return listed.stream()
                .filter(each -> !list.contains(each.member()))
                .anyMatch(each -> each.volume.createdAt().isAfter(snapshot.startAt()));
    }

    /** The snapshots of these members whose age is known. */
    private List<Snapshot> records(Set<String> members) {
        List<Snapshot> records = new ArrayList<>(clusters.records(cluster, etcd));
        records.removeIf(SnapshotRecord::hidesItsAge);
        records.removeIf(s -> SnapshotRecord.of(s).member().filter(members::contains).isEmpty());
        return records;
    }

    /**
     * Who the members were when the snapshot was taken; empty if it does not tell. Another tool
     * copies the list of the volume, which tells nothing new while there is a volume. Earlier
     * versions wrote down what most volumes named, left over or not. So both must say the same.
     */
    private List<String> recordedList(Snapshot snapshot) {
        SnapshotRecord record = SnapshotRecord.of(snapshot);
        List<String> recorded = record.members().orElse(List.of());
        String copied = snapshot.tags().getOrDefault(EtcdTag.key(etcd), "");
        Optional<EtcdTag> tag = EtcdTag.parse(etcd, copied);
        if (tag.isPresent() && !tag.get().members().equals(recorded)) {
            return List.of();
        }
        boolean isCopy = !snapshot.tags().containsKey(OwnTags.MEMBERS);
        return isCopy && left(record.member().stream().toList()) > 0 ? List.of() : recorded;
    }

    /** Whether any volume of the cluster is the member's, of whatever etcd cluster. */
    private boolean isSeen(String member) {
        for (Volume volume : ledger.volumes()) {
            Optional<String> named = VolumeName.of(volume).map(VolumeName::member);
            if (Membership.isOfMember(volume, member) || named.equals(Optional.of(member))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a volume is younger than the last snapshot of the member, and names it. Then the
     * member was lost before, as where a restore has brought back a quorum and no more.
     */
    private boolean isOutlived(String member) {
        Instant last = Times.latest(records(Set.of(member)), Snapshot::startAt).orElse(Instant.MAX);
        return listed.stream()
                .filter(each -> each.members().contains(member))
                .anyMatch(each -> each.volume.createdAt().isAfter(last));
    }

    /** Every member that a volume of this etcd cluster names, else of any etcd cluster. */
    private List<String> named() {
        SortedSet<String> named = new TreeSet<>();
        for (Volume volume : ledger.volumes()) {
            Optional<EtcdTag> tag = EtcdTag.of(volume, etcd);
            if (tag.isPresent() && !isMistyped(volume, tag.get()) && ledger.isOurs(volume, etcd)) {
                named.addAll(tag.get().members());
            }
            if (ledger.isNamed(volume, etcd)) {
                named.add(VolumeName.of(volume).orElseThrow().member());
            }
        }
        named.addAll(recorded());
        return List.copyOf(named.isEmpty() ? namedAnywhere() : named);
    }

    /** The members that snapshots recorded of volumes that have lost their tags since. */
    private SortedSet<String> recorded() {
        SortedSet<String> recorded = new TreeSet<>();
        for (Snapshot snapshot : clusters.records(cluster, etcd)) {
            Optional<Volume> source = facts.volume(SnapshotRecord.sourceVolume(snapshot));
            if (source.filter(clusters::isUnclaimed).isPresent()) {
                SnapshotRecord.of(snapshot).members().ifPresent(recorded::addAll);
            }
        }
        return recorded;
    }

    private SortedSet<String> namedAnywhere() {
        SortedSet<String> named = new TreeSet<>();
        for (Volume volume : ledger.volumes()) {
            for (String each : EtcdTag.etcdsOn(volume)) {
                EtcdTag.listed(volume, each).ifPresent(tag -> named.addAll(tag.members()));
            }
        }
        return named;
    }
}
