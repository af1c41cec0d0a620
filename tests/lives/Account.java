package lives;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * An AWS account with a kops cluster, and what its machines do when nobody looks: Auto Scaling
 * groups launch nodes, nodes mount volumes, and etcd elects its leaders. Nothing here asks the code
 * that is tested.
 */
final class Account {
    static final String CLUSTER = "k8s.mycompany.tld";
    static final String REGION = "eu-central-1";

    /** An instance that is no node of any cluster. */
    static final String OTHER_MACHINE = "i-00000000000000000";

    /** EC2 shows a terminated instance for about an hour. */
    private static final Duration SHOWN = Duration.ofHours(1);

    final Map<String, Volume> volumes = new TreeMap<>();

    /** Deleted volumes, which the Recycle Bin keeps. */
    final Map<String, Volume> bin = new TreeMap<>();

    final Map<String, Snapshot> snapshots = new TreeMap<>();
    final Map<String, Node> nodes = new TreeMap<>();

    /** By member, since kops makes a group for each. */
    final Map<String, Group> groups = new LinkedHashMap<>();

    final Map<String, Etcd> etcds = new TreeMap<>();

    /** The ids that Terraform keeps, by Name. Empty where kops itself makes the volumes. */
    final Map<String, String> terraform = new TreeMap<>();

    Instant now = Instant.parse("2026-03-01T00:00:00Z");

    /** Whether IAM denies reading the blocks of snapshots. */
    boolean isReadDenied;

    /** Whether the commands are given the state store, which has the cluster spec. */
    boolean hasStateStore;

    /** Whether a command plans again before each change, as StepGuard does. That is slow. */
    boolean isRechecked;

    /** The snapshot set of the latest plan of restore-volume, as its report names it. */
    String plannedSet = "";

    /** EC2 promises no order in which it describes volumes. */
    boolean isReversed;

    private int made;
    private int numbers;

    /**
     * @param members with the letter of the zone of each
     */
    Account(Map<String, String> members) {
        members.forEach((member, zone) -> groups.put(member, new Group(REGION + zone)));
        for (String name : List.of("main", "events")) {
            etcds.put(name, new Etcd(name));
        }
    }

    private Account(Account other) {
        other.volumes.forEach((id, volume) -> volumes.put(id, volume.copy()));
        snapshots.putAll(other.snapshots);
        other.nodes.forEach((id, node) -> nodes.put(id, node.copy()));
        other.groups.forEach((member, group) -> groups.put(member, group.copy()));
        other.etcds.forEach((name, etcd) -> etcds.put(name, etcd.copy()));
        terraform.putAll(other.terraform);
        now = other.now;
        hasStateStore = other.hasStateStore;
        isReversed = other.isReversed;
        made = other.made;
        numbers = other.numbers;
    }

    Account copy() {
        return new Account(this);
    }

    List<String> members() {
        return List.copyOf(groups.keySet());
    }

    /** A member whose node is in the zone, else any. */
    String memberIn(String zone) {
        for (Map.Entry<String, Group> each : groups.entrySet()) {
            if (each.getValue().zone.equals(zone)) {
                return each.getKey();
            }
        }
        return members().get(0);
    }

    /** Every write that stands on a volume or in a snapshot. */
    Set<Write> stored() {
        Set<Write> stored = new HashSet<>();
        volumes.values().stream()
                .filter(volume -> volume.data != null && !volume.state.equals("error"))
                .forEach(volume -> stored.addAll(volume.data.log()));
        snapshots.values().stream()
                .filter(snapshot -> snapshot.data() != null)
                .forEach(snapshot -> stored.addAll(snapshot.data().log()));
        return stored;
    }

    /** An id in no order, as those of EC2. */
    String newId(String prefix) {
        long mixed = (++made * 0x9E3779B97F4A7C15L) >>> 4;
        return prefix + "-0" + String.format("%016x", mixed);
    }

    /** A number that nothing else in this account has. */
    int number() {
        return ++numbers;
    }

    /** A number below this one, which differs from life to life. */
    int pick(int below) {
        return below == 0 ? 0 : made % below;
    }

    Volume make(String zone, String snapshot, Map<String, String> tags) {
        Volume volume = new Volume(newId("vol"), zone, now, snapshot, tags);
        if (snapshots.containsKey(snapshot)) {
            volume.data = snapshots.get(snapshot).data();
        }
        volumes.put(volume.id, volume);
        now = now.plusMillis(100);
        return volume;
    }

    Snapshot take(Volume volume, Map<String, String> tags) {
        Snapshot taken = new Snapshot(newId("snap"), volume.id, now, Map.copyOf(tags), volume.data);
        snapshots.put(taken.id(), taken);
        now = now.plusMillis(100);
        return taken;
    }

    void delete(Volume volume) {
        volumes.remove(volume.id);
        bin.put(volume.id, volume);
    }

    void terminate(Node node) {
        node.state = "terminated";
        etcds.keySet().forEach(etcd -> endEtcd(node, etcd));
        for (Volume volume : heldBy(node)) {
            volume.detach();
        }
    }

    void stop(Node node) {
        node.state = "stopped"; // The volumes stay attached.
        etcds.keySet().forEach(etcd -> endEtcd(node, etcd));
    }

    void endEtcd(Node node, String etcd) {
        Node.Mount mount = node.mounts.remove(etcd);
        if (mount != null) {
            etcds.get(etcd).ended(mount.volume());
        }
    }

    /** As the runbooks do it: the manifest is put aside, and the volume is detached. */
    void stopEtcd(Node node, String etcd) {
        node.off.add(etcd);
        endEtcd(node, etcd);
        for (Volume volume : heldBy(node)) {
            if (volume.tags.containsKey("k8s.io/etcd/" + etcd)) {
                volume.detach();
            }
        }
    }

    /**
     * Whether anything in EC2 says that a volume is of etcd: the node that holds it, a tag of etcd
     * or of a node, or a record of the volume that it was made of. A node's own disk has the tags
     * of the node too, but comes from an image.
     */
    boolean isTold(Volume volume) {
        boolean isOfNode = volume.tags.containsKey("k8s.io/role/master");
        if (!volume.node.isEmpty()
                || isOfEtcd(volume.tags)
                || isOfNode && volume.snapshot.isEmpty()) {
            return true;
        }
        for (Snapshot snapshot : snapshots.values()) {
            boolean isOfIt = List.of(volume.id, volume.snapshot).contains(snapshot.volume());
            if (isOfIt && isOfEtcd(snapshot.tags())) {
                return true;
            }
        }
        return false;
    }

    static boolean isOfEtcd(Map<String, String> tags) {
        return tags.containsKey("etcd-ops/member")
                || tags.getOrDefault("Name", "").contains(".etcd-")
                || tags.keySet().stream().anyMatch(key -> key.contains("k8s.io/etcd/"));
    }

    /**
     * The snapshots to which anything in EC2 leads: a tag, a volume that is there, or another
     * snapshot of their volume. A region has too many others to ask for them all.
     */
    List<Snapshot> traceable() {
        Set<String> known = new HashSet<>(volumes.keySet());
        Set<String> origins = new HashSet<>();
        volumes.values().forEach(volume -> origins.add(volume.snapshot));
        List<Snapshot> found = new ArrayList<>();
        List<Snapshot> others = new ArrayList<>();
        for (Snapshot snapshot : snapshots.values()) {
            Map<String, String> tags = snapshot.tags();
            boolean isTagged = isOfEtcd(tags) || tags.containsKey("etcd-ops/cluster");
            (isTagged || origins.contains(snapshot.id()) ? found : others).add(snapshot);
        }
        for (Snapshot snapshot : found) {
            known.add(snapshot.tags().getOrDefault("etcd-ops/source-volume", snapshot.volume()));
        }
        others.removeIf(snapshot -> !known.contains(snapshot.volume()));
        found.addAll(others);
        return found;
    }

    /** Whether all members of an etcd cluster serve. */
    boolean isWhole(String etcd) {
        return etcds.get(etcd).serving(this).containsAll(members());
    }

    Collection<Volume> heldBy(Node node) {
        List<Volume> held = new ArrayList<>(volumes.values());
        held.removeIf(volume -> !volume.node.equals(node.id));
        return held;
    }

    List<Node> running() {
        List<Node> running = new ArrayList<>(nodes.values());
        running.removeIf(node -> !node.isRunning());
        return running;
    }

    /** What happens by itself in this time. */
    void pass(Duration time) {
        now = now.plus(time);
        nodes.values()
                .removeIf(n ->
                        n.state.equals("terminated") && n.launchedAt.plus(SHOWN).isBefore(now));
        launch();
        for (Node node : running()) {
            for (Etcd etcd : etcds.values()) {
                new Mounter(this, node, etcd.name).mount();
            }
        }
        etcds.values().forEach(etcd -> etcd.settle(this));
    }

    /** Clients write, whatever else is done. */
    void goOn() {
        for (Etcd etcd : etcds.values()) {
            etcd.write(this, made % 3, made % 2);
        }
    }

    /** The members for which nodes find several volumes. */
    Set<String> claimedTwice() {
        Set<String> once = new TreeSet<>();
        Set<String> twice = new TreeSet<>();
        for (Volume volume : volumes.values()) {
            for (String etcd : etcds.keySet()) {
                if (Mounter.finds(volume, etcd)) {
                    String member = etcd + "/" + Mounter.member(volume, etcd);
                    if (!once.add(member)) {
                        twice.add(member);
                    }
                }
            }
        }
        return twice;
    }

    private void launch() {
        groups.forEach((member, group) -> {
            if (!group.isSuspended && !group.isZoneLost) {
                launch(member, group);
            }
        });
    }

    /** A group replaces a node that does not run, and one that is in a zone that it has left. */
    private void launch(String member, Group group) {
        int running = 0;
        for (Node node : List.copyOf(nodes.values())) {
            if (!node.group.equals(member) || node.state.equals("terminated")) {
                continue;
            }
            if (!node.isRunning() || running >= group.wanted || !node.zone.equals(group.zone)) {
                terminate(node);
            } else {
                running++;
            }
        }
        for (; running < group.wanted; running++) {
            Node node = new Node(newId("i"), member, group.zone, now);
            nodes.put(node.id, node);
        }
    }
}
