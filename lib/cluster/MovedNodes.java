package cluster;

import account.Volume;

import tags.Membership;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Where the node of a member is, also when its group moved to another zone and the volumes stayed
 * behind. The member's group tells. Where it does not, the nodes of each zone are counted against
 * the members whose volumes are there.
 *
 * @param volumes those at home in the kops cluster
 * @param members of the etcd cluster
 */
record MovedNodes(
        ControlPlane nodes,
        MemberGroups groups,
        List<Volume> volumes,
        String etcd,
        List<String> members) {
    /**
     * The zone of the member's node. Where its name does not tell, a zone that has a node too many,
     * if the member's own zone lacks one; else none.
     */
    SortedSet<String> zonesFor(String member) {
        SortedSet<String> zones = new TreeSet<>();
        Optional<String> ofGroup = groups.zoneOfNode(etcd, member);
        // A node takes any volume of its zone, also where its group has taken another one's place.
        if (ofGroup.isPresent() && nodes.moved() < 2) {
            zones.add(ofGroup.get());
            return zones;
        }
        if (!members.contains(member) || hasNode(member)) {
            return zones;
        }
        Map<String, Integer> spare = spareNodes();
        if (spare.isEmpty()) {
            ofGroup.ifPresent(zones::add);
            return zones;
        }
        String zone = zoneOf(member).orElseThrow();
        boolean isNodeMissing = waitingIn(zone, -spare.get(zone)).contains(member);
        int sum = spare.values().stream().mapToInt(Integer::intValue).sum();
        if (!isNodeMissing || sum < 0) {
            ofGroup.ifPresent(moved -> zones.add(zone)); // another group's node is there
            return zones; // the node may be, or come back, where the volumes are
        }
        zones.add(spareNodeOf(member, spare));
        return zones;
    }

    /** A node takes any volume. So the members without a node get the spare ones in turn. */
    private String spareNodeOf(String member, Map<String, Integer> spare) {
        List<String> zones = new ArrayList<>();
        List<String> waiting = new ArrayList<>();
        spare.forEach((zone, count) -> {
            zones.addAll(Collections.nCopies(Math.max(0, count), zone));
            waiting.addAll(waitingIn(zone, -count));
        });
        return groups.zoneOfNode(etcd, member)
                .filter(zones::contains)
                .orElse(zones.get(waiting.indexOf(member)));
    }

    /** By zone, running nodes less members. Empty where the zone of any member is unknown. */
    private Map<String, Integer> spareNodes() {
        Map<String, Integer> spare = new TreeMap<>(nodes.runningByZone());
        for (String member : members) {
            Optional<String> zone = zoneOf(member);
            if (zone.isEmpty()) {
                return Map.of(); // a node without a volume may be that member's
            }
            spare.merge(zone.get(), -1, Integer::sum);
        }
        return spare;
    }

    /**
     * Those of the zone's members that have no volume on a node, and are to go where nodes are. Any
     * of them may lack its node. So those go that run there already, and then those that have no
     * volume to lose.
     */
    private List<String> waitingIn(String zone, int nodesMissing) {
        List<String> waiting = new ArrayList<>(members);
        waiting.removeIf(m -> hasNode(m) || !zoneOf(m).equals(Optional.of(zone)));
        waiting.sort(Comparator.comparing(m -> ofEtcd(m).stream().noneMatch(Volume::isReadable)));
        waiting.sort(Comparator.comparing(m -> runsOutside(m, zone)));
        int first = Math.max(0, waiting.size() - Math.max(0, nodesMissing));
        return waiting.subList(first, waiting.size());
    }

    /** Whether a node of another zone runs the member of another etcd cluster. */
    private boolean runsOutside(String member, String zone) {
        return volumes.stream()
                .filter(volume -> !volume.zone().equals(zone) && nodes.runsOn(volume))
                .anyMatch(volume -> Membership.isOfMember(volume, member));
    }

    private boolean hasNode(String member) {
        return ofEtcd(member).stream().anyMatch(nodes::runsOn);
    }

    private List<Volume> ofEtcd(String member) {
        List<Volume> own = new ArrayList<>(volumes);
        own.removeIf(v -> !new Membership(etcd, member).isClaimedBy(v));
        return own;
    }

    /**
     * The one zone of the member's volumes. Those on nodes come first. Where members share a zone,
     * a node may run one member of main and another one of events. So the volumes of other etcd
     * clusters tell only of a member that has none of this one.
     */
    private Optional<String> zoneOf(String member) {
        List<Volume> own = ofEtcd(member);
        if (own.isEmpty()) {
            own.addAll(volumes);
            own.removeIf(volume -> !Membership.isOfMember(volume, member));
        }
        Set<String> held = new HashSet<>();
        Set<String> all = new HashSet<>();
        for (Volume volume : own) {
            all.add(volume.zone());
            if (nodes.runsOn(volume)) {
                held.add(volume.zone());
            }
        }
        Set<String> zones = held.isEmpty() ? all : held;
        return zones.size() == 1 ? Optional.of(zones.iterator().next()) : Optional.empty();
    }
}
