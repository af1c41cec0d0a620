package steps;

import cluster.Content;
import cluster.EtcdCluster;
import cluster.EtcdCluster.Member;
import cluster.Instance;
import cluster.Membership;
import cluster.Reason;
import cluster.Volume;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The steps that tell nodes what to do. Each method says whether it has taken one. */
record NodeSteps(Way way) {
    /**
     * Nodes may hold blank volumes, while those with the members' data are free or have no tags.
     * All are stopped together: once one is, it looks as if it ran on the other volume.
     */
    boolean freeBlank() {
        Set<String> etcds = new TreeSet<>();
        Set<String> nodes = new TreeSet<>();
        for (EtcdCluster etcd : way.judged()) {
            for (EtcdCluster.Claim claim : etcd.claims()) {
                boolean isBlank = way.facts().isKnown(claim.volume(), Content.Kind.BLANK);
                boolean isHeld = way.ledger().isHeldByNode(claim.volume());
                boolean isUseless = isBlank && way.spares().isSpare(etcd, claim);
                if (isHeld && isUseless && !way.account().mayServe(etcd)) {
                    etcds.add(etcd.etcd());
                    nodes.add(claim.volume().attachedTo().orElseThrow());
                }
            }
        }
        if (nodes.isEmpty()) {
            return false;
        }
        String does = "frees volumes that were made empty beside the members' own";
        way.stop(etcds, List.copyOf(nodes), does);
        return true;
    }

    /** A node may run the volume of a removed member, while that of its own member is free. */
    boolean freeRemoved() {
        for (EtcdCluster etcd : way.judged()) {
            for (EtcdCluster.Claim claim : etcd.nearMisses()) {
                Optional<String> node = way.facts().runningHolderOf(claim.volume());
                boolean isOfRemoved =
                        claim.hasCode(Reason.Code.MEMBER_NOT_IN_LIST)
                                && !servesAlone(claim.volume());
                if (node.isPresent() && isOfRemoved && waitsIn(etcd, claim.volume().zone())) {
                    String does = "frees the volume of a member that the cluster no longer has";
                    way.stop(Set.of(etcd.etcd()), List.of(node.get()), does);
                    return true;
                }
            }
        }
        return false;
    }

    /** A restore from S3 makes a cluster of whatever volume the node has. */
    private boolean servesAlone(Volume volume) {
        Optional<Membership> member = way.facts().memberByData(volume);
        return member.isPresent()
                && way.facts()
                        .contents()
                        .get(volume.id())
                        .members()
                        .equals(List.of(member.get().member()));
    }

    private static boolean waitsIn(EtcdCluster etcd, String zone) {
        for (Member member : etcd.members()) {
            boolean isFree = member.volume().filter(v -> v.attachedTo().isEmpty()).isPresent();
            if (isFree && member.zone().equals(zone)) {
                return etcd.agreed();
            }
        }
        return false;
    }

    /** A node runs one member of an etcd cluster, and the others wait for a node of their own. */
    boolean detachUnused() {
        for (EtcdCluster etcd : way.judged()) {
            for (Instance node : way.nodes().running()) {
                List<Volume> held = new ArrayList<>();
                for (Member member : etcd.members()) {
                    member.volume()
                            .filter(volume -> volume.attachedTo().equals(Optional.of(node.id())))
                            .ifPresent(held::add);
                }
                if (held.size() > 1) {
                    free(etcd, node, held.subList(1, held.size()));
                    return true;
                }
            }
        }
        return false;
    }

    private void free(EtcdCluster etcd, Instance node, List<Volume> unused) {
        List<Volume> volumes = new ArrayList<>(way.facts().volumes());
        volumes.replaceAll(volume -> unused.contains(volume) ? volume.free() : volume);
        String does = "detaches the volumes that the node holds and does not use";
        way.take(
                way.onNodes("detach_unused", List.of(node.id()), Set.of(etcd.etcd()), does, 30),
                way.facts().withVolumes(volumes));
    }

    /** etcd-manager lets an empty member in only while no other one waits. */
    boolean joinInTurn() {
        for (EtcdCluster etcd : way.judged()) {
            List<String> nodes = new ArrayList<>();
            Map<String, Content> filled = new HashMap<>();
            for (Member member : way.account().keptOut(etcd)) {
                Volume volume = member.volume().orElseThrow();
                nodes.add(volume.attachedTo().orElseThrow());
                filled.put(volume.id(), new Content(Content.Kind.SOUND, ""));
            }
            if (!nodes.isEmpty()) {
                String does = "lets the members with empty volumes join one after the other";
                way.take(
                        way.onNodes(
                                "join_in_turn",
                                nodes,
                                Set.of(etcd.etcd()),
                                does,
                                180 * nodes.size()),
                        way.knowing(filled));
                return true;
            }
        }
        return false;
    }

    boolean start() {
        Optional<Starts.Start> start = new Starts(way.account(), way.judged()).next();
        start.ifPresent(found -> way.take(found.step(), found.after()));
        return start.isPresent();
    }
}
