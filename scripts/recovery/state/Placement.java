package scripts.recovery.state;

import cluster.EtcdCluster;
import cluster.Volume;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Which members of an etcd cluster have a node, can still get one, or must be left out. */
public final class Placement {
    private final Observation now;
    private final List<MemberDisk> present = new ArrayList<>();
    private final Map<MemberDisk, String> zonesOfAbsent = new LinkedHashMap<>();
    private final List<MemberDisk> leftOut = new ArrayList<>();

    Placement(EtcdCluster etcd, Observation now) {
        this.now = now;
        List<MemberDisk> disks = new ArrayList<>(now.disks(etcd.etcd()));
        if (now.nodes().size() >= disks.size()) {
            present.addAll(disks);
            return;
        }
        List<String> holders = now.holders(etcd);
        List<String> waiting = new ArrayList<>();
        now.nodes().stream()
                .filter(node -> !holders.contains(node.id()))
                .forEach(node -> waiting.add(node.instance().zone()));
        // A waiting node takes any free volume of its zone, so the existing ones come first.
        disks.sort(Comparator.comparing(disk -> disk.volume().isEmpty()));
        for (MemberDisk disk : disks) {
            String zone =
                    disk.volume().map(Volume::zone).orElseGet(() -> zoneOfNewVolume(etcd, disk));
            boolean isHeld = disk.volume().flatMap(now::holderOf).isPresent();
            boolean isFree = disk.volume().flatMap(Volume::attachedTo).isEmpty();
            if (isHeld || isFree && waiting.remove(zone)) {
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
        return present;
    }

    public List<MemberDisk> absent() {
        return List.copyOf(zonesOfAbsent.keySet());
    }

    /** The absent members whose node was not launched in time, if the others are a quorum. */
    public List<MemberDisk> leftOut() {
        return leftOut;
    }

    /** The zones of the absent members that are not left out. */
    public List<String> zonesToLaunch() {
        return absent().stream()
                .filter(disk -> !leftOut.contains(disk))
                .map(zonesOfAbsent::get)
                .filter(zone -> !zone.isEmpty())
                .distinct()
                .sorted()
                .toList();
    }

    public Optional<FailedLaunch> failure(MemberDisk disk) {
        return now.record().failedLaunches().stream()
                .filter(launch -> launch.zone().equals(zonesOfAbsent.get(disk)))
                .filter(launch -> launch.isRecent(now.time()))
                .findFirst();
    }
}
