package scripts.recovery.state;

import account.Volume;

import cluster.EtcdCluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which members of an etcd cluster have a node, can still get one, or must be left out. */
public final class Placement {
    private final Observation now;
    private final int quorum;
    private final List<MemberDisk> present = new ArrayList<>();
    private final Map<MemberDisk, String> zonesOfAbsent = new LinkedHashMap<>();
    private final List<MemberDisk> leftOut = new ArrayList<>();

    Placement(EtcdCluster etcd, Observation now) {
        this.now = now;
        quorum = etcd.quorum();
        List<MemberDisk> disks = new ArrayList<>(now.disks(etcd.etcd()));
        List<String> holders = now.holders(etcd);
        List<Node> waiting = new ArrayList<>(now.nodes());
        waiting.removeIf(node -> holders.contains(node.id()));
        // A waiting node takes any free volume of its zone, so the existing ones come first.
        disks.sort(Comparator.comparing(disk -> disk.volume().isEmpty()));
        for (MemberDisk disk : disks) {
            String zone =
                    disk.volume().map(Volume::zone).orElseGet(() -> zoneOfNewVolume(etcd, disk));
            boolean isFree = disk.volume().flatMap(Volume::attachedTo).isEmpty();
            Optional<Node> node =
                    isFree ? take(waiting, zone) : disk.volume().flatMap(now::holderOf);
            if (node.isPresent()) {
                present.add(disk);
            } else {
                zonesOfAbsent.put(disk, zone);
            }
        }
        absent().stream().filter(disk -> failure(disk).isPresent()).forEach(leftOut::add);
        if (disks.size() - leftOut.size() < etcd.quorum()) {
            leftOut.clear(); // Only another attempt can help.
        }
    }

    /** An unknown zone fits any node. */
    private static Optional<Node> take(List<Node> waiting, String zone) {
        Optional<Node> node =
                waiting.stream()
                        .filter(each -> zone.isEmpty() || each.instance().zone().equals(zone))
                        .findFirst();
        node.ifPresent(waiting::remove);
        return node;
    }

    /** Empty if it is unknown. The check of the new volume then refuses the plan. */
    private String zoneOfNewVolume(EtcdCluster etcd, MemberDisk disk) {
        for (EtcdCluster other : now.etcds()) { // Members of the same name share a node.
            Optional<Volume> sibling =
                    other.member(disk.member()).flatMap(EtcdCluster.Member::volume);
            if (sibling.isPresent()) {
                return sibling.get().zone();
            }
        }
        return now.proposalsForRebuild().ofNothing(etcd.etcd(), disk.member()).restore().stream()
                .flatMap(restore -> restore.newVolumes().values().stream())
                .map(volume -> volume.spec().zone())
                .findFirst()
                .orElse("");
    }

    /** The members whose volume a running node holds or is waiting for. */
    public List<MemberDisk> present() {
        return List.copyOf(present);
    }

    public List<MemberDisk> absent() {
        return List.copyOf(zonesOfAbsent.keySet());
    }

    /** Whether it has no node, and the members that have one are a quorum. */
    public boolean isNeedlessForQuorum(MemberDisk disk) {
        return present.size() >= quorum && zonesOfAbsent.containsKey(disk);
    }

    /** The absent members whose node was not launched in time, if the others are a quorum. */
    public List<MemberDisk> leftOut() {
        return leftOut;
    }

    /** Empty unless the member is absent, and is not left out. */
    public Optional<String> zoneToLaunch(MemberDisk disk) {
        return Optional.ofNullable(zonesOfAbsent.get(disk))
                .filter(zone -> !zone.isEmpty() && !leftOut.contains(disk));
    }

    public Optional<FailedLaunch> failure(MemberDisk disk) {
        return now.record().failedLaunches().stream()
                .filter(launch -> launch.zone().equals(zonesOfAbsent.get(disk)))
                .filter(launch -> launch.isRecent(now.time()))
                .findFirst();
    }
}
