package steps;

import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.Holdings.Standing;

import tags.EtcdTag;
import tags.Membership;
import tags.Reason;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Plans the steps that keep nodes from attaching volumes that no member needs. Each rule returns
 * whether it added a step.
 *
 * @param withRemoved whether to include the volumes of removed members. They are the evidence for
 *     correcting the member list, so they come after the tag fixes
 */
record SpareSteps(PlanBuilder plan, boolean withRemoved) {
    /** A node attaches any volume that it discovers in its zone, so spare volumes are retired. */
    boolean retire() {
        String does = "retire a volume that no member needs";
        for (EtcdCluster etcd : plan.selected()) {
            for (Volume volume : spares(etcd)) {
                if (plan.add(plan.proposals().ofSpare(volume.id()), does, 10)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Stops etcd on the nodes with spare volumes, unless a running quorum needs them. */
    boolean detach() {
        Map<List<String>, Set<String>> etcdsByNodes = new LinkedHashMap<>();
        for (EtcdCluster etcd : plan.selected()) {
            List<Volume> attached = spares(etcd);
            // stop_etcd finds the volumes by their etcd tag.
            attached.removeIf(
                    volume -> !plan.ledger().isHeldByNode(volume) || !EtcdTag.isOn(volume));
            attached.removeIf(volume -> plan.quorum(etcd).mayBeUp() && mayRunAnother(etcd, volume));
            if (!attached.isEmpty() && !plan.holdings().doesQuorumNeed(attached)) {
                List<String> nodes =
                        attached.stream().flatMap(v -> v.attachedTo().stream()).sorted().toList();
                etcdsByNodes.computeIfAbsent(nodes, any -> new TreeSet<>()).add(etcd.etcd());
            }
        }
        Optional<List<String>> first = etcdsByNodes.keySet().stream().findFirst();
        String does = "stop etcd and detach blank or outdated volumes";
        first.ifPresent(nodes -> plan.stop(etcdsByNodes.get(nodes), nodes, does));
        return first.isPresent();
    }

    /** Nothing is started or restored while a member's newest data has another member's tag. */
    boolean askAboutMistagged() {
        for (EtcdCluster etcd : plan.selected()) {
            for (Claim claim : etcd.claimsNotRetired()) {
                boolean isNewest = plan.holdings().of(claim.volume()) == Standing.NEWEST;
                Optional<String> tagged = Membership.claimed(claim.volume(), etcd.etcd());
                boolean isMistagged = tagged.isPresent() && !tagged.get().equals(claim.member());
                boolean mayHaveWrites =
                        isNewest && !plan.ledger().typedTags().hasNeverRun(claim.volume());
                if (mayHaveWrites && isMistagged && !plan.quorum(etcd).isUp()) {
                    plan.endWith(plan.question());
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
            if (!withRemoved && (isLeftOver || plan.holdings().isRemoved(claim.volume()))) {
                continue;
            }
            boolean isUnneeded = isLeftOver && !plan.state().running(etcd).isEmpty();
            isUnneeded |= withRemoved && plan.holdings().isMisplacedSpare(etcd, claim.volume());
            if (isUnneeded || isReplaced(etcd, claim) || plan.holdings().isSpare(claim.volume())) {
                spares.add(claim.volume());
            }
        }
        return spares;
    }

    /** Whether the volume is unattached, and its member runs on another one alongside a quorum. */
    private boolean isReplaced(EtcdCluster etcd, Claim claim) {
        return claim.volume().isFree() && plan.quorum(etcd).isResyncing(claim.member());
    }

    /** A node attaches a volume only while it runs none, so it runs the one it attached last. */
    private static boolean mayRunAnother(EtcdCluster etcd, Volume attached) {
        for (Claim claim : etcd.claimsNotRetired()) {
            Volume other = claim.volume();
            boolean isOnNode =
                    !other.equals(attached) && other.attachedTo().equals(attached.attachedTo());
            if (isOnNode && !attached.isAttachedAfter(other)) {
                return true;
            }
        }
        return false;
    }
}
