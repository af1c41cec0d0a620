package cluster;

import account.Instance;
import account.Volume;

import tags.ClusterTags;
import tags.Generation;
import tags.LiveTags;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The control-plane nodes of one kops cluster, and the volumes that they hold. */
final class ControlPlane {
    /** kops tags each node with the name of its instance group (kops, pkg/model/context.go). */
    private static final String GROUP = "kops.k8s.io/instancegroup";

    /**
     * kops names a group after its zone, and adds a number where the zone has several. It names a
     * member by the end of that name (cloudup/new_cluster.go). Where members share a zone, any of
     * its nodes may hold the volume of any of them.
     */
    private static final Pattern ONLY_ONE = Pattern.compile("(.*-)?[a-z]+(-[a-z]+)+-\\d[a-z]");

    private static final Pattern DEFAULT_NAME =
            Pattern.compile("(?:master|control-plane)-([a-z]{2}(?:-[a-z]+)+-\\d[a-z])");

    private final Facts facts;
    private final String cluster;
    private final List<Instance> all;
    private final List<Instance> running;

    ControlPlane(Facts facts, String cluster) {
        this.facts = facts;
        this.cluster = cluster;
        this.all = facts.nodes(cluster);
        this.running = facts.runningNodes(cluster);
    }

    /** Whether the node has an instance group. Early versions of kops put that only in its Name. */
    static boolean isByKops(Instance node, String cluster) {
        return node.tags().containsKey(GROUP)
                || node.tags().getOrDefault(LiveTags.NAME, "").endsWith(".masters." + cluster);
    }

    /** Whether a node holds the volume, running or not. */
    boolean holds(Volume volume) {
        return holderOf(volume).isPresent();
    }

    /** Whether a running node holds the volume, in its own zone. */
    boolean runsOn(Volume volume) {
        Optional<Instance> holder = holderOf(volume).filter(Instance::isRunning);
        return holder.isPresent() && holder.get().zone().equals(volume.zone());
    }

    private Optional<Instance> holderOf(Volume volume) {
        return facts.holderOf(volume).filter(node -> ClusterTags.isNodeOf(cluster, node));
    }

    /** How many nodes run in each zone. */
    Map<String, Integer> runningByZone() {
        Map<String, Integer> byZone = new TreeMap<>();
        running.forEach(node -> byZone.merge(node.zone(), 1, Integer::sum));
        return byZone;
    }

    int running() {
        return running.size();
    }

    /**
     * How many instance groups have a running node. A group may briefly have two while its node is
     * replaced. kops also puts the group into the node's Name.
     */
    int runningGroups() {
        Set<String> groups = new HashSet<>();
        for (Instance node : running) {
            String name = node.tags().getOrDefault(LiveTags.NAME, node.zone());
            groups.add(node.tags().getOrDefault(GROUP, name));
        }
        return groups.size();
    }

    /** The generation that the nodes' own tags show. */
    Generation generation() {
        return Generation.detect(cluster, all.stream().map(Instance::tags).toList());
    }

    /** How many nodes run in another zone than the one that their group is named after. */
    int moved() {
        int moved = 0;
        for (Instance instance : running) {
            String group = instance.tags().getOrDefault(GROUP, "");
            boolean isThere = group.endsWith(instance.zone());
            if (!isThere && ONLY_ONE.matcher(group).matches()) {
                moved++;
            }
        }
        return moved;
    }

    /** The zone of the node whose group is named after a zone that ends like this. */
    Optional<String> zoneOfGroupEndingIn(String end) {
        return zoneOf(group -> group.endsWith(end) && ONLY_ONE.matcher(group).matches());
    }

    /** The zone of the group's node, unless the group may be one of several for that zone. */
    Optional<String> zoneOfGroup(String name) {
        boolean isOnePerZone = all.stream().map(Instance::zone).distinct().count() == all.size();
        boolean isOnlyOne = isOnePerZone || ONLY_ONE.matcher(name).matches();
        return isOnlyOne && !name.isEmpty() ? zoneOf(name::equals) : Optional.empty();
    }

    static Optional<String> zoneInName(String group) {
        Matcher zone = DEFAULT_NAME.matcher(group);
        return zone.matches() ? Optional.of(zone.group(1)) : Optional.empty();
    }

    private Optional<String> zoneOf(Predicate<String> isGroup) {
        Set<String> zones = new HashSet<>();
        for (Instance instance : all) {
            if (isGroup.test(instance.tags().getOrDefault(GROUP, ""))) {
                zones.add(instance.zone());
            }
        }
        return zones.size() == 1 ? Optional.of(zones.iterator().next()) : Optional.empty();
    }
}
