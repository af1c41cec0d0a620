package steps;

import account.Instance;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;

import steps.NodeStep.Operation;

import tags.Reason;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Decides which nodes can start etcd without losing an acknowledged write. If no quorum is up, the
 * members with the newest data must elect a leader before any other member starts.
 */
record SafeStarts(
        PlanningState state, List<EtcdCluster> selected, List<EtcdCluster> all, Nodes nodes) {
    /** A step, and the predicted facts after it. */
    record Start(Step step, Facts after) {}

    SafeStarts(PlanBuilder plan) {
        this(plan.state(), plan.selected(), plan.all(), plan.nodes());
    }

    /** The waiting members that can start together, by etcd cluster. */
    private Map<String, Set<Member>> waiting() {
        Map<String, Set<Member>> waiting = new TreeMap<>();
        for (EtcdCluster etcd : selected) {
            Set<Member> members = startableMembers(etcd);
            if (!members.isEmpty()) {
                waiting.put(etcd.etcd(), members);
            }
        }
        return waiting;
    }

    /** Starts etcd on running nodes, for all etcd clusters in one step. */
    Optional<Start> onRunningNodes() {
        Map<String, Set<Member>> waiting = waiting();
        Map<String, Set<Member>> ready =
                missingNodes(waiting).isEmpty() ? waiting : quorumsWithNodes(waiting);
        return ready.isEmpty() ? Optional.empty() : Optional.of(startEtcd(ready));
    }

    /** Launches the nodes that members are waiting for, in as few steps as possible. */
    Optional<Start> onMissingNodes() {
        Map<String, Set<Member>> waiting = waiting();
        List<Map<String, Integer>> choices = new ArrayList<>(List.of(missingNodes(waiting)));
        waiting.forEach((etcd, members) -> choices.add(missingNodes(Map.of(etcd, members))));
        for (Map<String, Integer> missing : choices) {
            if (!missing.isEmpty() && !isUnsafeToLaunch(missing.keySet())) {
                return Optional.of(launch(missing));
            }
        }
        return Optional.empty();
    }

    /**
     * The members that have nodes, if they are enough for a quorum. They do not wait for the other
     * nodes, which never launch if their zone is down.
     */
    private Map<String, Set<Member>> quorumsWithNodes(Map<String, Set<Member>> waiting) {
        Map<String, Set<Member>> quorums = new TreeMap<>();
        for (EtcdCluster etcd : selected) {
            Set<Member> members = new HashSet<>(waiting.getOrDefault(etcd.etcd(), Set.of()));
            Set<String> lacking = missingNodes(Map.of(etcd.etcd(), members)).keySet();
            members.removeIf(member -> lacking.contains(member.zone()));
            boolean areEnough = state.quorum(etcd).voters() + members.size() >= etcd.quorum();
            if (!state.isUp(etcd) && !members.isEmpty() && areEnough) {
                quorums.put(etcd.etcd(), members);
            }
        }
        return quorums;
    }

    boolean isAnyWaiting() {
        return !waiting().isEmpty();
    }

    /**
     * A launched node attaches a volume of every etcd cluster, including unselected ones. All of
     * these volumes must be safe to start.
     */
    private boolean isUnsafeToLaunch(Set<String> zones) {
        for (EtcdCluster etcd : all) {
            Set<Volume> own = new HashSet<>();
            startableMembers(etcd).forEach(member -> own.add(member.volume().orElseThrow()));
            // The volumes of an unselected etcd cluster have not been inspected.
            boolean isSuspect =
                    !selected.contains(etcd)
                            && etcd.nearMisses().stream().anyMatch(Claim::isUntold);
            if (isSuspect || isAnotherAvailable(etcd, zones, own)) {
                return true;
            }
        }
        return false;
    }

    /** The waiting members that can start together; none if that could lose a write. */
    private Set<Member> startableMembers(EtcdCluster etcd) {
        if (!etcd.agreed()) {
            return Set.of(); // One of them may be a removed member.
        }
        boolean isUp = state.isUp(etcd);
        List<Member> running = state.running(etcd);
        Set<Member> waiting = new HashSet<>(etcd.members());
        running.forEach(waiting::remove);
        waiting.removeIf(member -> !canStart(etcd, member, isUp));
        waiting.removeIf(member -> state.quorum(etcd).runsOnAnother(member.name()));
        if (isUp) {
            return waiting;
        }
        List<String> first = etcd.startFirst(state.facts());
        waiting.removeIf(member -> !first.isEmpty() && !first.contains(member.name()));
        boolean areEnough = state.quorum(etcd).voters() + waiting.size() >= etcd.quorum();
        return areEnough && !mayAttachAnother(etcd, waiting) ? waiting : Set.of();
    }

    /** A possibly empty volume starts only alongside a quorum from which it can resync. */
    private boolean canStart(EtcdCluster etcd, Member member, boolean isUp) {
        if (member.volume().isEmpty() || member.has(Reason.Code.WRONG_ZONE)) {
            return false;
        }
        if (member.has(Reason.Code.BLANK_SUSPECT)) {
            return isUp && nodes.discovers(member.volume().get(), etcd.etcd());
        }
        boolean isOnNode = state.facts().holderOf(member.volume().get()).isPresent();
        boolean isNodeStopped = isOnNode && member.hasOnly(Reason.Code.NOT_READY);
        return member.counted() || isNodeStopped;
    }

    /** A node attaches any available volume in its zone, not necessarily the intended one. */
    private boolean mayAttachAnother(EtcdCluster etcd, Set<Member> starting) {
        Set<String> zones = new HashSet<>();
        Set<Volume> own = new HashSet<>();
        for (Member member : starting) {
            Volume volume = member.volume().orElseThrow();
            own.add(volume);
            if (volume.isFree()) {
                zones.add(member.zone());
            }
        }
        return isAnotherAvailable(etcd, zones, own);
    }

    private boolean isAnotherAvailable(EtcdCluster etcd, Set<String> zones, Set<Volume> own) {
        for (Claim claim : etcd.claims()) {
            Volume volume = claim.volume();
            boolean isUnattached = volume.isFree() && nodes.discovers(volume, etcd.etcd());
            boolean isAnother =
                    isUnattached && zones.contains(volume.zone()) && !own.contains(volume);
            if (isAnother && !isSafeSubstitute(etcd, claim)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a quorum can safely form with this volume instead. It must be blank, or its member's
     * node must be in another zone. The start order must not matter either, so that any quorum has
     * all acknowledged writes.
     */
    private boolean isSafeSubstitute(EtcdCluster etcd, Claim claim) {
        boolean isIntact = claim.hasOnly(Reason.Code.WRONG_ZONE);
        boolean isBlank = state.facts().isBlank(claim.volume().id());
        boolean isHarmless =
                isIntact || isBlank && etcd.nearMisses().stream().noneMatch(Claim::isUntold);
        return isHarmless && !etcd.hasSeveral(claim) && etcd.startFirst(state.facts()).isEmpty();
    }

    /**
     * The number of nodes that the waiting members lack, by zone. A volume that is attached to a
     * stopped node needs that node.
     */
    private Map<String, Integer> missingNodes(Map<String, Set<Member>> waiting) {
        Map<String, Integer> missing = new TreeMap<>();
        for (String etcd : waiting.keySet()) {
            Map<String, Integer> unattached = new TreeMap<>();
            Map<String, Integer> needed = new TreeMap<>();
            for (Member member : waiting.get(etcd)) {
                boolean isUnattached = member.volume().orElseThrow().isFree();
                (isUnattached ? unattached : needed).merge(member.zone(), 1, Integer::sum);
            }
            for (String zone : unattached.keySet()) {
                int ready = nodes.withoutVolume(etcd, zone).size();
                needed.merge(zone, Math.max(0, unattached.get(zone) - ready), Integer::sum);
            }
            needed.forEach((zone, count) -> missing.merge(zone, count, Math::max));
        }
        missing.values().removeIf(count -> count <= 0);
        return missing;
    }

    private Start launch(Map<String, Integer> missing) {
        List<String> etcds = selected.stream().map(EtcdCluster::etcd).toList();
        String does = "start the nodes in " + String.join(", ", missing.keySet());
        Step step = Operation.START_NODES.on(missing.keySet(), List.of(), does, 180);
        return new Start(step, nodes.afterLaunch(missing, etcds, state.now()));
    }

    private Start startEtcd(Map<String, Set<Member>> waiting) {
        Set<Instance> starting = new HashSet<>();
        boolean isLast = true;
        for (EtcdCluster etcd : selected) {
            Set<Member> members = waiting.getOrDefault(etcd.etcd(), Set.of());
            isLast &= state.running(etcd).size() + members.size() == etcd.members().size();
            for (Member member : members) {
                starting.addAll(nodes.withoutVolume(etcd.etcd(), member.zone()));
            }
        }
        List<String> etcds = List.copyOf(waiting.keySet());
        Facts after = nodes.afterStart(etcds, starting, state.now());
        Operation operation = isLast ? Operation.START_ALL : Operation.START_QUORUM;
        Collection<Instance> targets = isLast ? nodes.running() : starting;
        List<String> ids = nodes.asTargets(targets.stream().map(Instance::id).toList());
        String does =
                isLast
                        ? "start all members, compare their data, start the API servers"
                        : "start the most up-to-date members, wait for a leader";
        if (waiting.values().stream().flatMap(Set::stream).anyMatch(this::mayBeEmpty)) {
            does =
                    isLast
                            ? "start etcd, replace the lost member, start the API servers"
                            : "start etcd, replace the lost member";
        }
        return new Start(operation.on(ids, etcds, does, 90), after);
    }

    private boolean mayBeEmpty(Member member) {
        Volume volume = member.volume().orElseThrow();
        return member.has(Reason.Code.BLANK_SUSPECT) || state.facts().isBlank(volume.id());
    }
}
