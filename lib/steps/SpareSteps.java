package steps;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdTag;
import cluster.Holdings.Standing;
import cluster.Membership;
import cluster.Reason;
import cluster.Volume;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * The steps that keep nodes away from volumes that no member needs. Each method returns whether it
 * took a step.
 *
 * @param withRemoved whether to include the volumes of removed members. They are the evidence for
 *     correcting the member list, so they come after the tag fixes
 */
record SpareSteps(PlanBuilder way, boolean withRemoved) {
    /** A node takes any volume that it finds in its zone, so a spare volume loses its tags. */
    boolean retire() {
        String does = "retire a volume that no member needs";
        for (EtcdCluster etcd : way.judged()) {
            for (Volume volume : spares(etcd)) {
                if (way.take(way.proposals().ofSpare(volume.id()), does, 10)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Stops etcd on the nodes that hold spare volumes, unless a serving quorum needs them. */
    boolean free() {
        Map<List<String>, Set<String>> etcdsByNodes = new LinkedHashMap<>();
        for (EtcdCluster etcd : way.judged()) {
            List<Volume> held = spares(etcd);
            // stop_etcd finds the volumes by their etcd tag.
            held.removeIf(volume -> !way.ledger().isHeldByNode(volume) || !EtcdTag.isOn(volume));
            held.removeIf(volume -> way.serving(etcd).mayServe() && mayRunAnother(etcd, volume));
            if (!held.isEmpty() && !way.holdings().doesQuorumNeed(held)) {
                List<String> nodes =
                        held.stream().flatMap(v -> v.attachedTo().stream()).sorted().toList();
                etcdsByNodes.computeIfAbsent(nodes, any -> new TreeSet<>()).add(etcd.etcd());
            }
        }
        Optional<List<String>> first = etcdsByNodes.keySet().stream().findFirst();
        String does = "stop etcd and detach blank or outdated volumes";
        first.ifPresent(nodes -> way.stop(etcdsByNodes.get(nodes), nodes, does));
        return first.isPresent();
    }

    /** Nothing is started or restored while a member's newest data has another member's tag. */
    boolean askAboutMistagged() {
        for (EtcdCluster etcd : way.judged()) {
            for (Claim claim : etcd.claimsNotRetired()) {
                boolean isNewest = way.holdings().of(claim.volume()) == Standing.NEWEST;
                Optional<String> tagged = Membership.claimed(claim.volume(), etcd.etcd());
                boolean isMistagged = tagged.isPresent() && !tagged.get().equals(claim.member());
                if (isNewest && isMistagged && !way.serving(etcd).isServing()) {
                    way.end(way.question());
                    return true;
                }
            }
        }
        return false;
    }

    private List<Volume> spares(EtcdCluster etcd) {
        List<Volume> spares = new ArrayList<>();
        for (Claim claim : etcd.claimsNotRetired()) {
            boolean isLeftOver = claim.has(Reason.Code.LEFT_OVER);
            if (!withRemoved && (isLeftOver || way.holdings().isRemoved(claim.volume()))) {
                continue;
            }
            boolean isNeedless = isLeftOver && !way.account().running(etcd).isEmpty();
            if (isNeedless || isReplaced(etcd, claim) || way.holdings().isSpare(claim.volume())) {
                spares.add(claim.volume());
            }
        }
        return spares;
    }

    /** Whether the volume is free, and its member runs on another one alongside a quorum. */
    private boolean isReplaced(EtcdCluster etcd, Claim claim) {
        return claim.volume().isFree() && way.serving(etcd).isFilled(claim.member());
    }

    /** A node attaches a volume only while it runs none, so it runs the one it attached last. */
    private static boolean mayRunAnother(EtcdCluster etcd, Volume held) {
        for (Claim claim : etcd.claimsNotRetired()) {
            Volume other = claim.volume();
            boolean isOnNode = !other.equals(held) && other.attachedTo().equals(held.attachedTo());
            if (isOnNode && !held.isAttachedAfter(other)) {
                return true;
            }
        }
        return false;
    }
}
