package scripts.recovery.observe;

import account.Volume;

import aws.AwsFailure;

import cluster.EtcdCluster;
import cluster.Facts;
import cluster.VolumeHealth;

import ec2.Ec2Queries;

import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.RecoveryRecord;
import scripts.recovery.state.VolumeRepair;

import tags.EtcdTag;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Collects what only recover knows about the health of the volumes. {@link VolumeHealth} decides.
 *
 * @param unreadable the volumes on which a check of the files has met an I/O error
 */
record VolumeSigns(
        List<Node> nodes,
        RecoveryRecord record,
        Set<String> unreadable,
        Ec2Queries ec2,
        Instant now) {
    /** A new node boots, and etcd-manager mounts its volume, within this time. */
    private static final Duration TIME_TO_MOUNT = Duration.ofMinutes(5);

    Facts addTo(Facts facts) {
        Facts known = facts;
        for (Volume volume : facts.volumes()) {
            for (String etcd : EtcdTag.etcdsOn(volume)) {
                known = known.withSign(volume.id(), sign(etcd, volume));
            }
        }
        return known;
    }

    private VolumeHealth sign(String etcd, Volume volume) {
        Optional<Node> holder = nodes.stream().filter(node -> node.holds(volume)).findFirst();
        VolumeHealth ofNode =
                holder.map(node -> node.volume(volume).health()).orElse(VolumeHealth.UNKNOWN);
        if (ofNode == VolumeHealth.WORKS && unreadable.contains(volume.id())) {
            return VolumeHealth.IO_ERRORS;
        }
        if (ofNode != VolumeHealth.UNKNOWN) {
            return ofNode;
        }
        Optional<VolumeRepair> repair = repairOf(volume);
        if (repair.filter(VolumeRepair::isUnderWay).isPresent()) {
            return repair.get().health();
        }
        if (holder.filter(node -> isOverdue(etcd, volume, node)).isPresent()) {
            return hasStalledVolume(holder.get()) ? VolumeHealth.IMPAIRED : VolumeHealth.UNKNOWN;
        }
        boolean awaitsMount =
                repair.filter(each -> each.stage() == VolumeRepair.Stage.REMOUNTED).isPresent();
        return awaitsMount ? VolumeHealth.PENDING : VolumeHealth.UNKNOWN;
    }

    private Optional<VolumeRepair> repairOf(Volume volume) {
        return record.etcds().stream()
                .flatMap(etcd -> etcd.volumeRepair(volume.id()).stream())
                .findFirst();
    }

    /** etcd-manager waits for ever, and logs no error, if the device does not appear. */
    private boolean isOverdue(String etcd, Volume volume, Node holder) {
        return holder.member(etcd).manager().isPresent()
                && !holder.member(etcd).runs()
                && !holder.wasLaunchedWithin(TIME_TO_MOUNT, now)
                && volume.isAttachedSince(now.minus(TIME_TO_MOUNT));
    }

    /** The read is optional, because deployed IAM policies lack it. */
    private boolean hasStalledVolume(Node node) {
        try {
            return !ec2.instancesWithStalledVolume(List.of(node.id())).isEmpty();
        } catch (AwsFailure unknown) {
            return false;
        }
    }

    /** A failed volume explains whatever error etcdctl has reported for its member. */
    static Node explained(Node node, EtcdCluster etcd) {
        return node.hasFailedVolume(etcd) ? node.with(etcd.etcd(), NodeMember::explained) : node;
    }
}
