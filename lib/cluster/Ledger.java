package cluster;

import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import tags.Characters;
import tags.EtcdTag;
import tags.Generation;
import tags.Membership;
import tags.OwnTags;
import tags.Reader;
import tags.Reason;
import tags.Reason.Code;
import tags.VolumeName;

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
 * Answers "whose volume is this?" for one kops cluster, from one reading of EC2. Commands ask here
 * instead of interpreting tags: {@link #members} lists the members, {@link #memberOf} says whose
 * data a volume holds, and {@link #restores} which restore created or retired it.
 *
 * <p>Tags can be lost or wrong, so three cases are distinguished:
 *
 * <ul>
 *   <li>A volume <i>claims</i> the member that its etcd tag ({@code k8s.io/etcd/ETCD}) names.
 *   <li>An <i>unclaimed</i> volume has lost its tags, but snapshots record it as a member's latest
 *       volume.
 *   <li>An <i>untagged</i> volume has neither those tags nor that record. It may be an etcd volume
 *       because of its device name, or because it has a node's tags.
 * </ul>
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
    private final ExampleValues exampleValues;
    private final Holdings holdings;
    private Optional<Restores> restores = Optional.empty();
    private Optional<MemberGroups> groups = Optional.empty();

    /**
     * @param requested the kops generation whose tags are required; if empty, it is detected
     */
    Ledger(Clusters clusters, String cluster, Optional<Generation> requested) {
        this.facts = clusters.facts();
        this.clusters = clusters;
        this.cluster = cluster;
        this.volumes = clusters.volumes(cluster);
        this.nodes = new ControlPlane(facts, cluster);
        this.generation = requested.or(this::generationOfVolumesAndNodes);
        this.exampleValues = new ExampleValues(this);
        this.holdings = new Holdings(this);
    }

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

    ExampleValues exampleValues() {
        return exampleValues;
    }

    public TypedTags typedTags() {
        return new TypedTags(this);
    }

    public Generation generation() {
        return generation.orElseGet(
                () -> volumes.isEmpty() ? generationOfSnapshots() : Generation.PROTOKUBE);
    }

    /**
     * Snapshots have the tags of their volumes. In a second region, nothing else shows the
     * generation.
     */
    private Generation generationOfSnapshots() {
        return Generation.detect(
                cluster, clusters.records(cluster).stream().map(Snapshot::tags).toList());
    }

    /** The requested or detected generation. Empty if no tagged volume and no node is left. */
    public Optional<Generation> knownGeneration() {
        return generation;
    }

    /**
     * Nodes are included because kops tags them alike, and the volumes may have lost their tags.
     */
    private Optional<Generation> generationOfVolumesAndNodes() {
        List<Map<String, String>> live = new ArrayList<>();
        ownVolumes().stream().filter(EtcdTag::isOn).forEach(volume -> live.add(volume.tags()));
        facts.nodes(cluster).forEach(node -> live.add(node.tags()));
        return live.isEmpty() ? Optional.empty() : Optional.of(Generation.detect(cluster, live));
    }

    /**
     * The etcd volumes that belong to the cluster or whose tags name it, and detached ones that
     * name no cluster. Sorted by id.
     */
    List<Volume> volumes() {
        return volumes;
    }

    /** The volumes that belong to this cluster. {@link Clusters} decides if their tags disagree. */
    List<Volume> ownVolumes() {
        List<Volume> own = new ArrayList<>(volumes);
        own.removeIf(volume -> !clusters.isHome(volume, cluster));
        return own;
    }

    /** How the data on the volumes compares. */
    public Holdings holdings() {
        return holdings;
    }

    /** Which restore created or retired each volume. */
    public Restores restores() {
        if (restores.isEmpty()) {
            restores = Optional.of(new Restores(clusters, cluster));
        }
        return restores.get();
    }

    /** The members of the etcd cluster, and the evidence for that list. */
    public Members members(String etcd) {
        if (!members.containsKey(etcd)) {
            members.put(etcd, new MembershipResolver(this, etcd).members());
        }
        return members.get(etcd);
    }

    /**
     * Why the volume cannot be used for any member of the etcd cluster. Empty if it claims a
     * member, or is only mis-tagged.
     *
     * <p>A retired volume that has its etcd tag back is not reported as retired, because
     * etcd-manager goes by that tag and ignores the stashed ones.
     */
    Optional<Reason> exclusionReason(Volume volume, String etcd) {
        String key = EtcdTag.key(etcd);
        if (clusters.isUnclaimed(volume)) {
            return Optional.of(Reason.of(Code.TAG_MISSING, key));
        }
        if (isUntagged(volume)) {
            return Optional.of(Reason.of(Code.UNTAGGED));
        }
        boolean isStashed = volume.tag(OwnTags.parked(key)).isPresent();
        if (isStashed && !volume.isTaggedFor(etcd)) {
            return Optional.of(Reason.of(Code.RETIRED));
        }
        return isLeftOver(volume, etcd) ? Optional.of(Reason.of(Code.LEFT_OVER)) : Optional.empty();
    }

    private boolean isUntagged(Volume volume) {
        return Clusters.isUntagged(volume) && !clusters.isUnclaimed(volume);
    }

    /**
     * The member whose data the volume holds, if known. The data itself and the records on the
     * volume's snapshots take precedence over its tags. If those name no member, its source
     * snapshot or the cluster spec may.
     */
    Optional<String> memberOf(Volume volume, String etcd) {
        List<String> names = members(etcd).names();
        Optional<Membership> recorded = clusters.recordedMember(volume, cluster);
        if (recorded.isPresent() && !recorded.get().etcd().equals(etcd)) {
            return Optional.empty();
        }
        return recorded.map(Membership::member)
                .filter(member -> names.isEmpty() || names.contains(member))
                .or(() -> Membership.among(names, volume, etcd))
                .or(() -> memberOfOrigin(volume, etcd).filter(names::contains))
                .or(() -> memberMeantByZone(volume, etcd).filter(names::contains));
    }

    private Optional<String> memberOfOrigin(Volume volume, String etcd) {
        if (!volume.isTaggedFor(etcd) && !isNamed(volume, etcd)) {
            return Optional.empty();
        }
        return facts.recordOf(volume)
                .filter(record -> record.cluster().equals(Optional.of(cluster)))
                .flatMap(SnapshotRecord::membership)
                .filter(of -> of.etcd().equals(etcd))
                .map(Membership::member);
    }

    /** The spec's member in the zone that the volume's tags have in place of a member's name. */
    public Optional<String> memberMeantByZone(Volume volume, String etcd) {
        return exampleValues.memberMeant(volume, etcd);
    }

    /**
     * The unclaimed volumes that may still hold their member's latest data, by member. They are
     * newer than their snapshots, so a restore must not ignore them. A volume is omitted if the
     * member has continued on a tagged one.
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
            // The tags may be on an old copy, while the member kept writing to the source.
            boolean isCopy =
                    source != null
                            && !isHeldByNode(volume)
                            && (isHeldByNode(source)
                                    || holdings().isOlderCopy(volume, source)
                                    || holdings().of(source) == Holdings.Standing.RIVAL);
            if (source != null
                    && !isCopy
                    && !mayBeBlank(volume, source)
                    && mayHaveRun(volume, etcd)) {
                unclaimed.remove(member.get());
            }
        }
        return unclaimed;
    }

    /** A volume that was created by hand may be hidden from the nodes, or have the wrong data. */
    private boolean mayHaveRun(Volume volume, String etcd) {
        String member = memberOf(volume, etcd).orElse("");
        boolean isMismatch =
                facts.recordOf(volume)
                        .filter(of -> of.contradicts(cluster, etcd, member))
                        .isPresent();
        return !isMismatch && !typedTags().hasNeverRun(volume);
    }

    /**
     * Whether this volume must give up the member's tags, because a mis-tagged volume has the
     * member's data. That is so if this one is blank, in the state error, outdated, or an older
     * copy of the other.
     */
    public boolean isInTheWay(Volume volume, Membership member) {
        for (Volume other : volumes) {
            if (other.id().equals(volume.id()) || !isMistagged(other, member)) {
                continue;
            }
            if (volume.isMadeEmpty() && other.isFree()) {
                continue; // The empty volume replaces the other one, which can no longer rejoin.
            }
            if (!mayHaveData(volume) || holdings().isOlderCopy(volume, other)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether the volume is attached outside the control plane, and no member needs it: it is
     * blank, spare, or a copy of a volume that a node uses. Its tags can then be removed while it
     * is attached.
     */
    public boolean isUnneededOnOtherMachine(Volume volume) {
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
     * Whether the volume has the member's data, but its tags hide it from kops and etcd-manager, or
     * name another member. Tags that a restore has removed or withheld are not a mistake.
     */
    private boolean isMistagged(Volume volume, Membership member) {
        boolean isTaggedCorrectly = member.isClaimedBy(volume) && isFound(volume, member.etcd());
        if (isTaggedCorrectly
                || !memberOf(volume, member.etcd()).equals(Optional.of(member.member()))) {
            return false;
        }
        Trace trace = Trace.of(volume);
        boolean isHiddenByRestore =
                trace.hasStashedTags() || trace.isStaged() || trace.isRolledBack();
        return !isHiddenByRestore && mayHaveData(volume);
    }

    /**
     * Whether the volume was created empty after the source, and is not known to hold intact data.
     */
    private boolean mayBeBlank(Volume volume, Volume source) {
        boolean isLater = volume.createdAt().isAfter(source.createdAt());
        return isLater && volume.snapshot().isEmpty() && !facts.isKnown(volume, Content.Kind.SOUND);
    }

    /** Whether the volume belongs to a removed member, and no running node uses it. */
    private boolean isLeftOver(Volume volume, String etcd) {
        Members current = members(etcd);
        boolean isOfMember = memberOf(volume, etcd).isPresent();
        if (isOfMember || !current.areProven() || isHeldByNode(volume)) {
            return false;
        }
        boolean namesAnother = EtcdTag.listed(volume, etcd).isPresent() || isNamed(volume, etcd);
        return namesAnother
                && clusters.isHome(volume, cluster)
                && new Removals(this, etcd).explain(volume);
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

    /** Whether the volume belongs to the cluster, or kops or etcd-manager would treat it so. */
    boolean isOurs(Volume volume, String etcd) {
        return clusters.isHome(volume, cluster) || isFound(volume, etcd);
    }

    /** Whether kops, etcd-manager or protokube finds the volume by its tags. */
    boolean isFound(Volume volume, String etcd) {
        return Reader.isFound(volume, generation(), cluster, etcd);
    }

    /** Whether etcd-manager or protokube finds the volume by its tags, regardless of kops. */
    boolean isFoundByNodes(Volume volume, String etcd) {
        return Reader.ofNodes(generation()).finds(volume, cluster, etcd);
    }

    /**
     * A time at which the member already belonged to the etcd cluster, or {@link Instant#MAX} if
     * unknown. kops creates the volumes of main and events together. It may add other etcd clusters
     * later, so these count only from their own oldest volume.
     */
    Instant existedAt(String etcd, String member) {
        List<Instant> created = new ArrayList<>(List.of(Instant.MAX));
        for (String first : EtcdTag.REQUIRED_ETCDS) {
            // Older volumes of the same member may be left-over copies.
            Times.latest(claiming(first, member), v -> facts.beganWith(v).orElse(v.createdAt()))
                    .ifPresent(created::add);
        }
        Instant since = Collections.min(created);
        return Times.earliest(tagged(etcd), Volume::createdAt)
                .filter(added -> !EtcdTag.REQUIRED_ETCDS.contains(etcd) && added.isAfter(since))
                .orElse(since);
    }

    /** The volumes whose etcd tag names the member. */
    List<Volume> claiming(String etcd, String member) {
        return tagged(etcd).stream().filter(new Membership(etcd, member)::isClaimedBy).toList();
    }

    /** Whether the volume has the Name of a volume of this etcd cluster. */
    boolean isNamed(Volume volume, String etcd) {
        return VolumeName.of(volume)
                .filter(name -> name.etcd().equals(etcd))
                .filter(name -> Characters.trimmed(name.cluster()).equals(cluster))
                .isPresent();
    }

    /**
     * Whether the volume is attached to a running control-plane node of this cluster, in the same
     * availability zone.
     */
    public boolean isHeldByNode(Volume volume) {
        return nodes.runsOn(volume);
    }

    /** Whether the volume has the etcd cluster's tag, or may have lost it. */
    public boolean mayBeOf(Volume volume, String etcd) {
        return volume.isTaggedFor(etcd) || volumes.contains(volume) && !EtcdTag.isOn(volume);
    }

    /**
     * The untagged volumes that may hold data of this etcd cluster. Unless the data or a snapshot
     * names the etcd cluster, this is inferred. A detached volume qualifies if a member lacks one.
     * An attached volume qualifies unless its node already had one, because a node mounts one
     * volume per etcd cluster.
     */
    List<Volume> untagged(String etcd) {
        List<Volume> untagged = new ArrayList<>();
        for (Volume volume : volumes) {
            if (!isUntagged(volume) || !mayHaveData(volume)) {
                continue;
            }
            Optional<Membership> recorded = clusters.recordedMember(volume, cluster);
            Optional<Boolean> isOfEtcd = recorded.map(of -> of.etcd().equals(etcd));
            if (isOfEtcd.orElseGet(() -> fillsGap(volume, etcd))) {
                untagged.add(volume);
            }
        }
        return untagged;
    }

    private boolean fillsGap(Volume untagged, String etcd) {
        return untagged.isFree()
                ? anyMemberLacksVolume(etcd, untagged)
                : !nodeHasOlderVolume(untagged, etcd);
    }

    /**
     * Whether a member may need the volume's data. EC2 cannot recover a volume in the state error.
     */
    private boolean mayHaveData(Volume volume) {
        return !volume.isInError()
                && !facts.isBlank(volume.id())
                && holdings().of(volume) != Holdings.Standing.OUTDATED
                && !new StrippedVolumes(this).isLeftBehind(volume);
    }

    /**
     * Whether a member has no tagged volume, or only one that may be a blank replacement or an
     * older copy of the untagged volume.
     */
    private boolean anyMemberLacksVolume(String etcd, Volume untagged) {
        List<String> lacking = new ArrayList<>(members(etcd).names());
        for (Volume volume : tagged(etcd)) {
            boolean mayBeReplacement =
                    volume.zone().equals(untagged.zone()) && !volume.isMadeEmpty();
            boolean mayBeUseless =
                    mayBeReplacement && mayBeBlank(volume, untagged)
                            || mayBeOutdated(volume, untagged);
            if (!mayBeUseless) {
                lacking.remove(claimedMember(volume, etcd));
            }
        }
        return !lacking.isEmpty() || members(etcd).names().isEmpty();
    }

    /**
     * Whether the member may have moved from the tagged volume to the newer, untagged one. Both are
     * detached, so EC2 does not show which was used last.
     */
    boolean mayBeOutdated(Volume tagged, Volume untagged) {
        boolean areFree = tagged.isFree() && untagged.isFree();
        boolean isCopy = facts.copiedAt(tagged, untagged).isPresent();
        boolean isLaterInSameZone =
                tagged.createdAt().isBefore(untagged.createdAt())
                        && tagged.zone().equals(untagged.zone());
        return areFree && (isCopy || isLaterInSameZone);
    }

    /** Whether the untagged volume's node had a tagged volume of the etcd cluster first. */
    private boolean nodeHasOlderVolume(Volume untagged, String etcd) {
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

    boolean holds(Optional<String> node, String etcd) {
        return tagged(etcd).stream().anyMatch(volume -> volume.attachedTo().equals(node));
    }

    /**
     * Whether a node has more untagged volumes than these etcd clusters can account for, which
     * suggests a further etcd cluster.
     */
    boolean suggestsAnotherEtcd(Set<String> etcds) {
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
     * The availability zones in which the member's node may be, even if its instance group has
     * moved away from the volumes. Empty if unknown; the node may then return in the zone of its
     * volumes.
     */
    public SortedSet<String> zonesOfNode(String etcd, String member) {
        return new MovedNodes(nodes, groups(), ownVolumes(), etcd, members(etcd).names())
                .zonesFor(member);
    }

    /** The zone after which the member's instance group in the cluster spec is named. */
    public Optional<String> specifiedZone(String etcd, String member) {
        return groups().specifiedZone(etcd, member);
    }

    /** The zone of the member's instance group, by its node or else by its name. */
    Optional<String> zoneOfGroup(String etcd, String member) {
        return groups().zoneOfNode(etcd, member).or(() -> specifiedZone(etcd, member));
    }

    private MemberGroups groups() {
        if (groups.isEmpty()) {
            groups = Optional.of(new MemberGroups(this));
        }
        return groups.get();
    }
}
