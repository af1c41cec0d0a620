package cluster;

import cluster.Reason.Code;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * What each volume of a kops cluster is, by one look at EC2. Commands ask here, and no other class
 * works it out from tags: {@link #excluded} says why a volume is no member's, {@link #members} who
 * its members are, and {@link #restores} which restore made or retired which volume.
 */
public final class Ledger {
    private final Facts facts;
    private final Clusters clusters;
    private final String cluster;
    private final List<Volume> volumes;
    private final ControlPlane nodes;
    private final Optional<Generation> generation;
    private final Map<String, Members> members = new HashMap<>();
    private final Map<String, List<Volume>> tagged = new HashMap<>();
    private Optional<Restores> restores = Optional.empty();
    private Optional<Holdings> holdings = Optional.empty();
    private Optional<MemberGroups> groups = Optional.empty();

    /**
     * @param asked the generation whose readers must be satisfied; empty: the newest that shows
     */
    Ledger(Clusters clusters, String cluster, Optional<Generation> asked) {
        this.facts = clusters.facts();
        this.clusters = clusters;
        this.cluster = cluster;
        this.volumes = clusters.volumes(cluster);
        this.nodes = new ControlPlane(facts, cluster);
        this.generation = asked.or(this::newestOfLive);
    }

    /** What one look shows of a kops cluster. */
    public static Ledger of(Facts facts, String cluster) {
        return new Ledger(new Clusters(facts), cluster, Optional.empty());
    }

    public Facts facts() {
        return facts;
    }

    public String cluster() {
        return cluster;
    }

    public Clusters clusters() {
        return clusters;
    }

    ControlPlane nodes() {
        return nodes;
    }

    Generation generation() {
        return generation.orElseGet(() -> volumes.isEmpty() ? ofSnapshots() : Generation.PROTOKUBE);
    }

    /**
     * Snapshots have the tags of their volumes. In a second region, nothing else shows the
     * generation.
     */
    private Generation ofSnapshots() {
        return Generation.detect(
                cluster, clusters.records(cluster).stream().map(Snapshot::tags).toList());
    }

    /** Empty where neither a volume nor a node is left that shows one. */
    public Optional<Generation> shownGeneration() {
        return generation;
    }

    /** kops gives nodes the same tags as volumes, which may have lost theirs. */
    private Optional<Generation> newestOfLive() {
        List<Map<String, String>> live = new ArrayList<>();
        atHome().stream().filter(EtcdTag::isOn).forEach(volume -> live.add(volume.tags()));
        facts.nodes(cluster).forEach(node -> live.add(node.tags()));
        return live.isEmpty() ? Optional.empty() : Optional.of(Generation.detect(cluster, live));
    }

    /** The etcd volumes that name the cluster or are at home there, in the order of their ids. */
    List<Volume> volumes() {
        return volumes;
    }

    /** Those that belong to this cluster, and not to another one that they also name. */
    List<Volume> atHome() {
        List<Volume> own = new ArrayList<>(volumes);
        own.removeIf(volume -> !clusters.isHome(volume, cluster));
        return own;
    }

    /** How the data on the volumes compares. */
    public Holdings holdings() {
        if (holdings.isEmpty()) {
            holdings = Optional.of(new Holdings(this));
        }
        return holdings.get();
    }

    /** What restores did to the volumes. */
    public Restores restores() {
        if (restores.isEmpty()) {
            restores = Optional.of(new Restores(clusters, cluster));
        }
        return restores.get();
    }

    /** Who the members of the etcd cluster are, and what proves it. */
    public Members members(String etcd) {
        if (!members.containsKey(etcd)) {
            members.put(etcd, new MembershipResolver(this, etcd).members());
        }
        return members.get(etcd);
    }

    /**
     * Why the volume claims no member of the etcd cluster; empty if it claims one, or nearly does.
     * What programs find comes before what restores did.
     */
    Optional<Reason> excluded(Volume volume, String etcd) {
        String key = EtcdTag.key(etcd);
        if (clusters.isUnclaimed(volume)) {
            return Optional.of(Reason.of(Code.TAG_MISSING, key));
        }
        if (isUntagged(volume)) {
            return Optional.of(Reason.of(Code.UNTAGGED));
        }
        if (!volume.isTaggedFor(etcd) && volume.tag(OwnTags.parked(key)).isPresent()) {
            return Optional.of(Reason.of(Code.RETIRED));
        }
        return isLeftOver(volume, etcd) ? Optional.of(Reason.of(Code.LEFT_OVER)) : Optional.empty();
    }

    private boolean isUntagged(Volume volume) {
        return Clusters.isUntagged(volume) && !clusters.isUnclaimed(volume);
    }

    /**
     * Whose data the volume holds, as far as anything tells: one of the members by its tags, unless
     * snapshots of the volume recorded another one.
     */
    Optional<String> memberOf(Volume volume, String etcd) {
        List<String> names = members(etcd).names();
        Optional<Membership> recorded = clusters.recordedMember(volume, cluster);
        if (recorded.isPresent() && !recorded.get().etcd().equals(etcd)) {
            return Optional.empty();
        }
        return recorded.map(Membership::member)
                .filter(member -> names.isEmpty() || names.contains(member))
                .or(() -> Membership.among(names, volume, etcd));
    }

    /**
     * By member, the volume that was its last one, of which no tag says so any more. Snapshots
     * recorded it. Its data is newer than any snapshot, so nothing is restored past it.
     */
    public SortedMap<String, Volume> unclaimedSources(String etcd) {
        SortedMap<String, Volume> unclaimed = new TreeMap<>();
        for (Volume volume : volumes) {
            if (clusters.isUnclaimed(volume) && mayHaveData(volume)) {
                memberOf(volume, etcd).ifPresent(member -> unclaimed.put(member, volume));
            }
        }
        for (Volume volume : tagged(etcd)) {
            if (volume.isInError()) {
                continue;
            }
            Optional<String> member = memberOf(volume, etcd);
            Volume source = member.map(unclaimed::get).orElse(null);
            // An old copy may have the tags, while the source has gone on.
            boolean isCopy =
                    source != null
                            && !isHeldByNode(volume)
                            && (isHeldByNode(source)
                                    || holdings().isOlderCopy(volume, source)
                                    || holdings().of(source) == Holdings.Standing.RIVAL);
            if (source != null && !isCopy && !mayBeBlank(volume, source)) {
                unclaimed.remove(member.get());
            }
        }
        return unclaimed;
    }

    /**
     * Whether a volume has the tags that the one with the member's data lacks, and is of no use
     * beside it: it is blank, in error, of a removed member, or an old copy.
     */
    public boolean isInTheWay(Volume volume, Membership member) {
        for (Volume other : volumes) {
            if (other.id().equals(volume.id()) || !isMisnamed(other, member)) {
                continue;
            }
            if (OwnTags.isMadeEmpty(volume) && other.isFree()) {
                continue; // it was made since that one cannot join any more
            }
            if (!mayHaveData(volume) || holdings().isOlderCopy(volume, other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a machine that is no node holds a blank or spare volume, or a copy of one that a node
     * runs. It needs no tags there.
     */
    public boolean isOnlyLookedInto(Volume volume) {
        if (facts.holderOf(volume).isEmpty() || nodes.holds(volume)) {
            return false;
        }
        if (facts.isBlank(volume.id()) || holdings().isSpare(volume)) {
            return true;
        }
        return volumes.stream()
                .anyMatch(
                        other -> isHeldByNode(other) && facts.copiedAt(volume, other).isPresent());
    }

    /**
     * Whether the volume has the member's data, and no reader finds it or its etcd tag names
     * another member. Its Name, a record or the data itself tells.
     */
    private boolean isMisnamed(Volume volume, Membership member) {
        boolean isRight = member.isClaimedBy(volume) && isFound(volume, member.etcd());
        if (isRight || !memberOf(volume, member.etcd()).equals(Optional.of(member.member()))) {
            return false;
        }
        Trace trace = Trace.of(volume);
        boolean isPutAside = trace.isParked() || trace.isInert() || trace.isRolledBack();
        return !isPutAside && mayHaveData(volume);
    }

    /** Whether the volume was made empty, while the other one had the member's data. */
    private boolean mayBeBlank(Volume volume, Volume source) {
        boolean isLater = volume.createdAt().isAfter(source.createdAt());
        return isLater && volume.snapshot().isEmpty() && !facts.isKnown(volume, Content.Kind.SOUND);
    }

    private boolean isLeftOver(Volume volume, String etcd) {
        Members now = members(etcd);
        boolean isOfMember = memberOf(volume, etcd).isPresent();
        if (isOfMember || !now.areProven() || isHeldByNode(volume)) {
            return false;
        }
        boolean namesAnother = EtcdTag.listed(volume, etcd).isPresent() || isNamed(volume, etcd);
        return namesAnother && clusters.isHome(volume, cluster);
    }

    /** The volumes with a tag of this etcd cluster, whatever its value. */
    List<Volume> tagged(String etcd) {
        return tagged.computeIfAbsent(
                etcd, key -> volumes.stream().filter(v -> v.isTaggedFor(etcd)).toList());
    }

    /** The member by the etcd tag alone; empty if it names none. */
    static String claimedMember(Volume volume, String etcd) {
        return Membership.claimed(volume, etcd).orElse("");
    }

    /** Whether the volume is the cluster's own, or a reader takes it for that. */
    boolean isOurs(Volume volume, String etcd) {
        return clusters.isHome(volume, cluster) || isFound(volume, etcd);
    }

    boolean isFound(Volume volume, String etcd) {
        return Reader.isFound(volume, generation(), cluster, etcd);
    }

    /** Whether a node takes the volume for one of the etcd cluster. */
    boolean isFoundByNodes(Volume volume, String etcd) {
        return Reader.finders(generation()).get(0).finds(volume, cluster, etcd);
    }

    /**
     * When the member was there at the latest: kops makes its volumes of main and events in one
     * run, and may add other etcd clusters later.
     */
    Instant since(String member) {
        List<Instant> made = new ArrayList<>(List.of(Instant.MAX));
        for (String etcd : List.of("main", "events")) {
            // The older ones may be copies that were left.
            Times.latest(claiming(etcd, member), Volume::createdAt).ifPresent(made::add);
        }
        return Collections.min(made);
    }

    /** The volumes whose etcd tag names the member. */
    List<Volume> claiming(String etcd, String member) {
        return tagged(etcd).stream().filter(new Membership(etcd, member)::isClaimedBy).toList();
    }

    /** Whether the volume has the Name of a volume of this etcd cluster. */
    boolean isNamed(Volume volume, String etcd) {
        Optional<VolumeName> name = VolumeName.of(volume);
        // A Name that was pasted may end with a blank.
        return name.filter(n -> n.etcd().equals(etcd) && n.cluster().strip().equals(cluster))
                .isPresent();
    }

    /** Whether a running control-plane node of the cluster holds the volume, in its own zone. */
    public boolean isHeldByNode(Volume volume) {
        return nodes.runsOn(volume);
    }

    /**
     * A node holds one volume of an etcd cluster. So one without tags is of those that it lacks, or
     * for which kops has made another volume since.
     */
    List<Volume> untagged(String etcd) {
        List<Volume> untagged = new ArrayList<>();
        for (Volume volume : volumes) {
            if (!isUntagged(volume) || !mayHaveData(volume)) {
                continue;
            }
            Optional<Membership> recorded = clusters.recordedMember(volume, cluster);
            boolean isRecorded = recorded.filter(of -> of.etcd().equals(etcd)).isPresent();
            if (recorded.isPresent() && !isRecorded) {
                continue;
            }
            boolean isFree = volume.isFree();
            if (isRecorded || (isFree ? lacksVolume(etcd, volume) : !holdsOlder(volume, etcd))) {
                untagged.add(volume);
            }
        }
        return untagged;
    }

    /** Whether a member may need what it holds. EC2 cannot bring a volume in error back. */
    private boolean mayHaveData(Volume volume) {
        return !volume.isInError()
                && !facts.isBlank(volume.id())
                && holdings().of(volume) != Holdings.Standing.OUTDATED;
    }

    /** Whether a member has no volume, or one that kops may have made in the place of this one. */
    private boolean lacksVolume(String etcd, Volume untagged) {
        List<String> lacking = new ArrayList<>(members(etcd).names());
        for (Volume volume : tagged(etcd)) {
            boolean isBeside =
                    volume.zone().equals(untagged.zone()) && !OwnTags.isMadeEmpty(volume);
            boolean mayBeUseless =
                    isBeside && mayBeBlank(volume, untagged) || mayBeOutdated(volume, untagged);
            if (!mayBeUseless) {
                lacking.remove(claimedMember(volume, etcd));
            }
        }
        return !lacking.isEmpty() || members(etcd).names().isEmpty();
    }

    /**
     * Whether no node tells which of the two it ran on last, and the one with tags is the older.
     */
    boolean mayBeOutdated(Volume tagged, Volume untagged) {
        boolean areFree = tagged.isFree() && untagged.isFree();
        boolean isOlder =
                facts.copiedAt(tagged, untagged).isPresent()
                        || tagged.createdAt().isBefore(untagged.createdAt());
        return areFree && isOlder && tagged.zone().equals(untagged.zone());
    }

    /** Whether the volume's node held one of the etcd cluster before this one. */
    private boolean holdsOlder(Volume untagged, String etcd) {
        for (Volume volume : tagged(etcd)) {
            boolean isOnSameNode = volume.attachedTo().equals(untagged.attachedTo());
            boolean isOlder =
                    !volume.createdAt().isAfter(untagged.createdAt())
                            && !volume.isAttachedAfter(untagged);
            if (isOnSameNode && isOlder && !holdings().isOlderCopy(volume, untagged)) {
                return true;
            }
        }
        return false;
    }

    private boolean holds(Optional<String> node, String etcd) {
        return tagged(etcd).stream().anyMatch(volume -> volume.attachedTo().equals(node));
    }

    /** Whether a node holds more volumes without tags than it lacks of these etcd clusters. */
    boolean isAnotherBeside(Set<String> etcds) {
        Map<Optional<String>, Integer> untagged = new HashMap<>();
        for (Volume volume : volumes) {
            if (isUntagged(volume)) {
                untagged.merge(volume.attachedTo(), 1, Integer::sum);
            }
        }
        for (Map.Entry<Optional<String>, Integer> node : untagged.entrySet()) {
            long lacked = etcds.stream().filter(etcd -> !holds(node.getKey(), etcd)).count();
            if (node.getValue() > lacked) {
                return true;
            }
        }
        return false;
    }

    /**
     * The zones of which one is that of the member's node, also where the node's group moved and
     * the volumes stayed behind. Empty where nothing tells, so that the node may come back in the
     * volumes' zone.
     */
    public SortedSet<String> zonesOfNode(String etcd, String member) {
        return new MovedNodes(nodes, groups(), atHome(), etcd, members(etcd).names())
                .zonesFor(member);
    }

    /** The zone after which the member's instance group in the cluster spec is named. */
    public Optional<String> specifiedZone(String etcd, String member) {
        return groups().specifiedZone(etcd, member);
    }

    private MemberGroups groups() {
        if (groups.isEmpty()) {
            groups = Optional.of(new MemberGroups(this));
        }
        return groups.get();
    }
}
