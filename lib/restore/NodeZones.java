package restore;

import cluster.Clusters;
import cluster.EtcdCluster;
import cluster.Facts;
import cluster.Instance;
import cluster.Ledger;
import cluster.Membership;
import cluster.OwnTags;
import cluster.Snapshot;
import cluster.SnapshotRecord;
import cluster.Trace;
import cluster.Volume;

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
 * In which zone the node of a member is, or will be. A node looks for volumes in its own zone only.
 * kops runs all members of one name on one node, whatever their etcd cluster.
 */
final class NodeZones {
    private final Ledger ledger;
    private final Facts facts;
    private final EtcdCluster judged;
    private final Map<String, String> proven = new HashMap<>();

    NodeZones(Ledger ledger, EtcdCluster judged) {
        this.ledger = ledger;
        this.facts = ledger.facts();
        this.judged = judged;
    }

    /** A restore that goes on makes no second choice. */
    void proves(Volume made) {
        made.tag(OwnTags.MEMBER).ifPresent(member -> proven.put(member, made.zone()));
    }

    /** The zone in which the member's node runs, also where its group left the volumes behind. */
    Optional<String> ofNode(String member) {
        SortedSet<String> zones = ledger.zonesOfNode(judged.etcd(), member);
        if (zones.isEmpty()) {
            zones = ofHeldVolumes(member);
            zones.removeIf(zone -> !judged.isAwaitedIn(zone, facts));
        }
        return zones.size() == 1 ? Optional.of(zones.first()) : Optional.empty();
    }

    /**
     * The zones that are possible; none where nothing tells. Volumes come first. Where a node's
     * group moved and the volumes stayed behind, the node does. A member that has lost every volume
     * is known by its snapshots, and by the node that waits for a volume.
     */
    SortedSet<String> of(String member) {
        if (proven.containsKey(member)) {
            return new TreeSet<>(Set.of(proven.get(member)));
        }
        SortedSet<String> ofNode = ledger.zonesOfNode(judged.etcd(), member);
        if (!ofNode.isEmpty()) {
            return ofNode;
        }
        SortedSet<String> zones = ofVolumes(member);
        List<String> members = judged.membersExpected();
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
            recorded.ifPresent(zones::add); // a node that waits may be another member's
        }
        SortedSet<String> named = bySpec(member).orElseGet(() -> byName(member));
        // Where several members wait, the names tell which node is whose.
        boolean isOneOfThem =
                !named.isEmpty() && zones.containsAll(named) && !isOnlyOneWithoutNode(member);
        if (zones.isEmpty() && named.isEmpty()) {
            return ofAllOthers();
        }
        return zones.isEmpty() || isOneOfThem ? named : zones;
    }

    /** The zone of a cluster that has only one, as several members show. */
    private SortedSet<String> ofAllOthers() {
        List<String> zones = new ArrayList<>();
        judged.members().forEach(other -> zones.add(other.zone()));
        zones.removeIf(String::isEmpty);
        boolean isOne = zones.size() >= judged.quorum() && Set.copyOf(zones).size() == 1;
        return new TreeSet<>(isOne ? zones : List.of());
    }

    private Optional<SortedSet<String>> bySpec(String member) {
        return ledger.specifiedZone(judged.etcd(), member).map(zone -> new TreeSet<>(Set.of(zone)));
    }

    /** kops names members after their zones. It did so where all others show it. */
    private SortedSet<String> byName(String member) {
        SortedSet<String> zones = new TreeSet<>();
        for (EtcdCluster.Member other : judged.members()) {
            if (other.zone().isEmpty()) {
                continue;
            }
            String region = other.zone().substring(0, other.zone().length() - 1);
            if (!other.zone().equals(region + letterOf(other.name()))
                    || letterOf(member).length() != 1) {
                return new TreeSet<>();
            }
            zones.add(region + letterOf(member));
        }
        return zones;
    }

    /** Where a zone has several members, a number follows: a-1, a-2. */
    private static String letterOf(String member) {
        return member.split("-", 2)[0];
    }

    /** The zones of the member's volumes of any etcd cluster, retired ones included. */
    SortedSet<String> ofVolumes(String member) {
        SortedSet<String> held = ofHeldVolumes(member);
        if (held.size() == 1) {
            return held;
        }
        SortedSet<String> zones = new TreeSet<>();
        for (Volume volume : volumesOf(member)) {
            if (!isStrayClone(volume)) {
                zones.add(volume.zone());
            }
        }
        return zones;
    }

    /** Where a running node holds a volume of the member, or where a restore made one for it. */
    private SortedSet<String> ofHeldVolumes(String member) {
        SortedSet<String> zones = new TreeSet<>();
        for (Volume volume : volumesOf(member)) {
            boolean runs = facts.holderOf(volume).filter(Instance::isRunning).isPresent();
            if (runs || OwnTags.isMadeEmpty(volume)) {
                zones.add(volume.zone());
            }
        }
        return zones;
    }

    private List<Volume> volumesOf(String member) {
        List<Volume> volumes = new ArrayList<>(facts.volumes());
        volumes.removeIf(volume -> !isOfCluster(volume) || !Membership.isOfMember(volume, member));
        return volumes;
    }

    /** Whether somebody else made it from a snapshot, in another zone than that of its source. */
    private boolean isStrayClone(Volume volume) {
        return facts.hasLeftZone(volume) && volume.isFree() && Trace.of(volume).madeBy().isEmpty();
    }

    private boolean isOfCluster(Volume volume) {
        return volume.exists() && Clusters.evidence(volume).contains(ledger.cluster());
    }

    /** What the newest snapshot of the member says that has a record. */
    private Optional<String> recorded(String member) {
        return ledger.clusters().records(ledger.cluster()).stream()
                .filter(
                        snapshot ->
                                SnapshotRecord.of(snapshot).member().equals(Optional.of(member)))
                .filter(snapshot -> SnapshotRecord.of(snapshot).zone().isPresent())
                .max(Comparator.comparing(Snapshot::startAt))
                .flatMap(snapshot -> SnapshotRecord.of(snapshot).zone());
    }

    /** The zones of running control-plane nodes that hold no etcd volume. */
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
        List<String> others = new ArrayList<>(judged.membersExpected());
        others.remove(member);
        for (Volume volume : facts.volumes()) {
            if (isOfCluster(volume) && facts.runningHolderOf(volume).isPresent()) {
                others.removeIf(other -> Membership.isOfMember(volume, other));
            }
        }
        return others.isEmpty();
    }
}
