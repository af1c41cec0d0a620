package restore;

import account.Instance;
import account.Snapshot;
import account.SnapshotRecord;
import account.Trace;
import account.Volume;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Ledger;

import restore.RestoreRequest.MemberSource;

import tags.ClusterTags;
import tags.Membership;
import tags.OwnTags;
import tags.Reason;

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
 * Finds the availability zone in which a member's node runs or will run. A node attaches volumes
 * only in its own zone. kops runs the same-named members of all etcd clusters on one node.
 */
final class NodeZones {
    private final Ledger ledger;
    private final Facts facts;
    private final EtcdCluster status;
    private final Map<String, MemberSource> sources = new HashMap<>();
    private final Map<String, String> pinned = new HashMap<>();

    NodeZones(Ledger ledger, EtcdCluster status, List<MemberSource> sources) {
        this.ledger = ledger;
        this.facts = ledger.facts();
        this.status = status;
        sources.forEach(source -> this.sources.put(source.member(), source));
    }

    /** A resumed restore keeps the zone that it chose before. */
    void pinTo(Volume created) {
        created.tag(OwnTags.MEMBER).ifPresent(member -> pinned.put(member, created.zone()));
    }

    /**
     * The zone in which the member's node runs or will run, if more than its snapshot shows that.
     * Nothing in etcd's data depends on the zone.
     */
    Optional<String> ofNode(String member) {
        return ofRunningNode(member)
                .or(() -> Optional.ofNullable(sources.get(member)).flatMap(this::sinceSnapshot));
    }

    /** Whether the zone is only a guess for a copy, and all nodes are in other zones. */
    boolean isWrongGuess(MemberSource source) {
        boolean hasAllNodes = facts.nodes(ledger.cluster()).size() >= sources.size();
        return source.snapshot().filter(SnapshotRecord::isZoneGuessed).isPresent()
                && hasAllNodes
                && !facts.hasNodeIn(ledger.cluster(), source.zone());
    }

    /** The zone in which the member was recreated after its snapshot, or in a backup region. */
    private Optional<String> sinceSnapshot(MemberSource source) {
        if (source.snapshot().isEmpty() || source.zone().isEmpty()) {
            return Optional.empty();
        }
        Snapshot snapshot = source.snapshot().get();
        List<Volume> volumes = currentVolumesOf(source.member());
        List<String> zones = volumes.stream().map(Volume::zone).distinct().toList();
        Optional<String> zone = zones.size() == 1 ? Optional.of(zones.get(0)) : Optional.empty();
        if (SnapshotRecord.isZoneGuessed(snapshot)) {
            return zone.or(() -> specifiedInRegionOf(source));
        }
        // A volume that was already elsewhere at the time of the snapshot may be mis-tagged.
        boolean isRecreated =
                volumes.stream().allMatch(volume -> volume.createdAt().isAfter(snapshot.startAt()));
        return zone.filter(now -> isRecreated && !isAwaitedOnlyIn(source.zone(), now));
    }

    private boolean isAwaitedOnlyIn(String zone, String other) {
        return status.isAwaitedIn(zone, facts) && !status.isAwaitedIn(other, facts);
    }

    /**
     * The member's volumes that show its zone. Retired ones count if there are no others, because
     * the first stage of a restore also retires the volumes of the second stage's members.
     */
    private List<Volume> currentVolumesOf(String member) {
        List<Volume> volumes = volumesOf(member);
        volumes.removeIf(volume -> isStrayClone(volume) || Trace.of(volume).isRolledBack());
        for (EtcdCluster.Claim claim : status.claims()) {
            if (claim.has(Reason.Code.WRONG_ZONE)) {
                volumes.remove(claim.volume());
            }
        }
        List<Volume> inService = volumes.stream().filter(v -> !Trace.of(v).isRetired()).toList();
        return inService.isEmpty() ? volumes : inService;
    }

    /** The instance groups of a recreated cluster may still be named after the lost region. */
    private Optional<String> specifiedInRegionOf(MemberSource source) {
        return ledger.specifiedZone(status.etcd(), source.member())
                .filter(zone -> regionOf(zone).equals(regionOf(source.zone())));
    }

    private static String regionOf(String zone) {
        return zone.substring(0, zone.length() - 1);
    }

    /** The zone of the member's running node, even if its instance group has moved. */
    private Optional<String> ofRunningNode(String member) {
        SortedSet<String> zones = zonesOfNode(member);
        if (zones.isEmpty()) {
            zones = ofAttachedVolumes(member);
            zones.removeIf(zone -> !status.isAwaitedIn(zone, facts));
        }
        return zones.size() == 1 ? Optional.of(zones.first()) : Optional.empty();
    }

    /**
     * The possible zones; empty if there is no evidence. The volumes decide, unless the instance
     * group has moved away from them. If a member has lost every volume, its snapshots and the
     * waiting nodes decide.
     */
    SortedSet<String> candidates(String member) {
        if (pinned.containsKey(member)) {
            return new TreeSet<>(Set.of(pinned.get(member)));
        }
        SortedSet<String> ofNode = zonesOfNode(member);
        if (!ofNode.isEmpty()) {
            return ofNode;
        }
        SortedSet<String> zones = ofVolumes(member);
        List<String> members = status.membersExpected();
        if (!zones.isEmpty() || !members.isEmpty() && !members.contains(member)) {
            return zones;
        }
        SortedSet<String> waiting = ofWaitingNodes();
        Optional<String> recorded = recorded(member);
        if (recorded.isPresent() && (waiting.isEmpty() || waiting.contains(recorded.get()))) {
            return new TreeSet<>(Set.of(recorded.get()));
        }
        zones.addAll(waiting);
        if (!isOnlyOneWithoutNode(member)) {
            recorded.ifPresent(zones::add); // A waiting node may be another member's.
        }
        SortedSet<String> named = bySpec(member).orElseGet(() -> byName(member));
        // If several members are waiting, the names show which node is whose.
        boolean isOneOfThem =
                !named.isEmpty() && zones.containsAll(named) && !isOnlyOneWithoutNode(member);
        if (zones.isEmpty() && named.isEmpty()) {
            return sharedZone();
        }
        return zones.isEmpty() || isOneOfThem ? named : zones;
    }

    /** A node runs one member of each etcd cluster, so the last member gets the last free node. */
    private SortedSet<String> zonesOfNode(String member) {
        SortedSet<String> awaited = new TreeSet<>();
        if (isLastAndItsNodeTaken(member)) {
            facts.runningNodes(ledger.cluster()).forEach(node -> awaited.add(node.zone()));
            awaited.removeIf(zone -> !status.isAwaitedIn(zone, facts));
        }
        return awaited.size() == 1 ? awaited : ledger.zonesOfNode(status.etcd(), member);
    }

    /** Whether all other members run, and one of them on the node that has this one's volumes. */
    private boolean isLastAndItsNodeTaken(String member) {
        List<String> taken =
                status.running(facts).stream()
                        .filter(other -> !other.name().equals(member))
                        .flatMap(other -> other.volume().orElseThrow().attachedTo().stream())
                        .toList();
        return taken.size() == status.members().size() - 1
                && volumesOf(member).stream()
                        .flatMap(volume -> volume.attachedTo().stream())
                        .anyMatch(taken::contains);
    }

    /** The cluster's only zone, if a quorum of members shows that it has just one. */
    private SortedSet<String> sharedZone() {
        List<String> zones = new ArrayList<>();
        status.members().forEach(other -> zones.add(other.zone()));
        zones.removeIf(String::isEmpty);
        boolean isSingleZone = zones.size() >= status.quorum() && Set.copyOf(zones).size() == 1;
        return new TreeSet<>(isSingleZone ? zones : List.of());
    }

    private Optional<SortedSet<String>> bySpec(String member) {
        return ledger.specifiedZone(status.etcd(), member).map(zone -> new TreeSet<>(Set.of(zone)));
    }

    /**
     * kops names members after their zones. This is used only if all other members fit the pattern.
     */
    private SortedSet<String> byName(String member) {
        SortedSet<String> zones = new TreeSet<>();
        for (EtcdCluster.Member other : status.members()) {
            if (other.zone().isEmpty()) {
                continue;
            }
            String region = regionOf(other.zone());
            if (!other.zone().equals(region + letterOf(other.name()))
                    || letterOf(member).length() != 1) {
                return new TreeSet<>();
            }
            zones.add(region + letterOf(member));
        }
        return zones;
    }

    /** Several members in one zone are numbered: a-1, a-2. */
    private static String letterOf(String member) {
        return member.split("-", 2)[0];
    }

    /** The zones of the member's volumes of any etcd cluster, retired ones included. */
    SortedSet<String> ofVolumes(String member) {
        SortedSet<String> attached = ofAttachedVolumes(member);
        if (attached.size() == 1) {
            return attached;
        }
        SortedSet<String> zones = new TreeSet<>();
        for (Volume volume : volumesOf(member)) {
            if (!isStrayClone(volume)) {
                zones.add(volume.zone());
            }
        }
        return zones;
    }

    /**
     * The zones in which a running node has a volume of the member, or a restore created an empty
     * one.
     */
    private SortedSet<String> ofAttachedVolumes(String member) {
        SortedSet<String> zones = new TreeSet<>();
        for (Volume volume : volumesOf(member)) {
            boolean runs = facts.holderOf(volume).filter(Instance::isRunning).isPresent();
            if (runs || volume.isMadeEmpty()) {
                zones.add(volume.zone());
            }
        }
        return zones;
    }

    private List<Volume> volumesOf(String member) {
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        volumes.removeIf(
                volume -> !Membership.isOfMember(volume, member) || !belongsToCluster(volume));
        return volumes;
    }

    /** Whether another tool created it from a snapshot, outside the zone of the source volume. */
    private boolean isStrayClone(Volume volume) {
        return facts.hasLeftZone(volume)
                && volume.isFree()
                && Trace.of(volume).createdBy().isEmpty();
    }

    private boolean belongsToCluster(Volume volume) {
        return volume.exists() && ClusterTags.evidence(volume).contains(ledger.cluster());
    }

    /** The zone recorded on the member's newest snapshot that has one. */
    private Optional<String> recorded(String member) {
        return ledger.clusters().records(ledger.cluster()).stream()
                .filter(snapshot -> snapshot.record().member().equals(Optional.of(member)))
                .filter(snapshot -> snapshot.record().zone().isPresent())
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(snapshot -> snapshot.record().zone());
    }

    /** The zones of running control-plane nodes that have no etcd volume attached. */
    private SortedSet<String> ofWaitingNodes() {
        Set<String> holders = new HashSet<>();
        for (Volume volume : facts.volumes()) {
            if (Clusters.isEtcd(volume)) {
                volume.attachedTo().ifPresent(holders::add);
            }
        }
        SortedSet<String> zones = new TreeSet<>();
        for (Instance node : facts.runningNodes(ledger.cluster())) {
            if (!holders.contains(node.id())) {
                zones.add(node.zone());
            }
        }
        return zones;
    }

    private boolean isOnlyOneWithoutNode(String member) {
        List<String> others = new ArrayList<>(status.membersExpected());
        others.remove(member);
        for (Volume volume : facts.volumes()) {
            if (belongsToCluster(volume) && facts.runningHolderOf(volume).isPresent()) {
                others.removeIf(other -> Membership.isOfMember(volume, other));
            }
        }
        return others.isEmpty();
    }
}
