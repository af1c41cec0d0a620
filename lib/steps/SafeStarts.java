package steps;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.Instance;
import cluster.Reason;
import cluster.Volume;

import steps.NodeStep.Operation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Which nodes may start etcd now, so that no acknowledged write is lost. Where no quorum serves,
 * the members with the newest data need a leader before any other starts.
 */
record SafeStarts(
        PlanningState account, List<EtcdCluster> judged, List<EtcdCluster> all, Nodes nodes) {
    /** A step, and what EC2 shows after it. */
    record Start(Step step, Facts after) {}

    SafeStarts(PlanBuilder way) {
        this(way.account(), way.judged(), way.all(), way.nodes());
    }

    /** By etcd cluster, the members that wait and may start together. */
    private Map<String, Set<Member>> waiting() {
        Map<String, Set<Member>> waiting = new TreeMap<>();
        for (EtcdCluster etcd : judged) {
            Set<Member> members = mayStart(etcd);
            if (!members.isEmpty()) {
                waiting.put(etcd.etcd(), members);
            }
        }
        return waiting;
    }

    /** Starts etcd on nodes that run, for all etcd clusters in one step. */
    Optional<Start> onRunningNodes() {
        Map<String, Set<Member>> waiting = waiting();
        Map<String, Set<Member>> able =
                missing(waiting).isEmpty() ? waiting : quorumsWithNodes(waiting);
        return able.isEmpty() ? Optional.empty() : Optional.of(startEtcd(able));
    }

    /** Brings back the nodes that members wait for, in as few steps as possible. */
    Optional<Start> ofMissingNodes() {
        Map<String, Set<Member>> waiting = waiting();
        List<Map<String, Integer>> choices = new ArrayList<>(List.of(missing(waiting)));
        waiting.forEach((etcd, members) -> choices.add(missing(Map.of(etcd, members))));
        for (Map<String, Integer> missing : choices) {
            if (!missing.isEmpty() && !bringsHarm(missing.keySet())) {
                return Optional.of(launch(missing));
            }
        }
        return Optional.empty();
    }

    /**
     * The members that have their nodes, where they bring a quorum back by themselves. They wait
     * for no other node, which never comes if its zone is lost.
     */
    private Map<String, Set<Member>> quorumsWithNodes(Map<String, Set<Member>> waiting) {
        Map<String, Set<Member>> quorums = new TreeMap<>();
        for (EtcdCluster etcd : judged) {
            Set<Member> members = new HashSet<>(waiting.getOrDefault(etcd.etcd(), Set.of()));
            Set<String> lacking = missing(Map.of(etcd.etcd(), members)).keySet();
            members.removeIf(member -> lacking.contains(member.zone()));
            boolean areEnough = account.serving(etcd).voters() + members.size() >= etcd.quorum();
            if (!account.isServing(etcd) && !members.isEmpty() && areEnough) {
                quorums.put(etcd.etcd(), members);
            }
        }
        return quorums;
    }

    boolean isAnyWaiting() {
        return !waiting().isEmpty();
    }

    /**
     * A node that is launched takes a volume of every etcd cluster, also of those that no option
     * has named. None of them may be one that must not start.
     */
    private boolean bringsHarm(Set<String> zones) {
        for (EtcdCluster etcd : all) {
            Set<Volume> own = new HashSet<>();
            mayStart(etcd).forEach(member -> own.add(member.volume().orElseThrow()));
            // Nobody has read what an etcd cluster holds that was not named.
            boolean isInDoubt =
                    !judged.contains(etcd) && etcd.nearMisses().stream().anyMatch(Claim::isUntold);
            if (isInDoubt || isAnotherFree(etcd, zones, own)) {
                return true;
            }
        }
        return false;
    }

    /** The members that wait and may start together; none where this could cost a write. */
    private Set<Member> mayStart(EtcdCluster etcd) {
        if (!etcd.agreed()) {
            return Set.of(); // a removed member may be among them
        }
        boolean isServing = account.isServing(etcd);
        List<Member> running = account.running(etcd);
        Set<Member> waiting = new HashSet<>(etcd.members());
        running.forEach(waiting::remove);
        waiting.removeIf(member -> !canStart(etcd, member, isServing));
        waiting.removeIf(member -> account.serving(etcd).runsOnAnother(member.name()));
        if (isServing) {
            return waiting;
        }
        List<String> first = etcd.startFirst(account.facts());
        waiting.removeIf(member -> !first.isEmpty() && !first.contains(member.name()));
        boolean areEnough = account.serving(etcd).voters() + waiting.size() >= etcd.quorum();
        return areEnough && !mayTakeAnother(etcd, waiting) ? waiting : Set.of();
    }

    /** A volume that may be empty starts only beside a quorum, which fills it. */
    private boolean canStart(EtcdCluster etcd, Member member, boolean isServing) {
        if (member.volume().isEmpty() || member.has(Reason.Code.WRONG_ZONE)) {
            return false;
        }
        if (member.has(Reason.Code.BLANK_SUSPECT)) {
            return isServing && nodes.finds(member.volume().get(), etcd.etcd());
        }
        boolean isOnNode = account.facts().holderOf(member.volume().get()).isPresent();
        boolean isNodeStopped = isOnNode && member.hasOnly(Reason.Code.NOT_READY);
        return member.counted() || isNodeStopped;
    }

    /** A node takes any free volume of its zone. So no other may be free where these start. */
    private boolean mayTakeAnother(EtcdCluster etcd, Set<Member> starting) {
        Set<String> zones = new HashSet<>();
        Set<Volume> own = new HashSet<>();
        for (Member member : starting) {
            Volume volume = member.volume().orElseThrow();
            own.add(volume);
            if (volume.isFree()) {
                zones.add(member.zone());
            }
        }
        return isAnotherFree(etcd, zones, own);
    }

    private boolean isAnotherFree(EtcdCluster etcd, Set<String> zones, Set<Volume> own) {
        for (Claim claim : etcd.claims()) {
            Volume volume = claim.volume();
            boolean isFree = volume.isFree() && nodes.finds(volume, etcd.etcd());
            boolean isAnother = isFree && zones.contains(volume.zone()) && !own.contains(volume);
            if (isAnother && !isAsGood(etcd, claim)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Whether a quorum may as well form with this volume. It is blank, or its member's node is in
     * another zone. And no volume was restored, so that any quorum has all acknowledged writes.
     */
    private boolean isAsGood(EtcdCluster etcd, Claim claim) {
        boolean isSound = claim.hasOnly(Reason.Code.WRONG_ZONE);
        boolean isBlank = account.facts().isBlank(claim.volume().id());
        boolean isHarmless =
                isSound || isBlank && etcd.nearMisses().stream().noneMatch(Claim::isUntold);
        return isHarmless && !etcd.hasSeveral(claim) && etcd.startFirst(account.facts()).isEmpty();
    }

    /**
     * By zone, how many nodes are missing for the members that wait there. A volume on a stopped
     * node waits for that node.
     */
    private Map<String, Integer> missing(Map<String, Set<Member>> waiting) {
        Map<String, Integer> missing = new TreeMap<>();
        for (String etcd : waiting.keySet()) {
            Map<String, Integer> free = new TreeMap<>();
            Map<String, Integer> lacks = new TreeMap<>();
            for (Member member : waiting.get(etcd)) {
                boolean isFree = member.volume().orElseThrow().isFree();
                (isFree ? free : lacks).merge(member.zone(), 1, Integer::sum);
            }
            for (String zone : free.keySet()) {
                int able = nodes.withoutVolume(etcd, zone).size();
                lacks.merge(zone, Math.max(0, free.get(zone) - able), Integer::sum);
            }
            lacks.forEach((zone, count) -> missing.merge(zone, count, Math::max));
        }
        missing.values().removeIf(count -> count <= 0);
        return missing;
    }

    private Start launch(Map<String, Integer> missing) {
        List<String> etcds = judged.stream().map(EtcdCluster::etcd).toList();
        String does = "start the nodes in " + String.join(", ", missing.keySet());
        Step step = Operation.START_NODES.on(missing.keySet(), List.of(), does, 180);
        return new Start(step, nodes.launched(missing, etcds, account.now()));
    }

    private Start startEtcd(Map<String, Set<Member>> waiting) {
        Set<Instance> starting = new HashSet<>();
        boolean isLast = true;
        for (EtcdCluster etcd : judged) {
            Set<Member> members = waiting.getOrDefault(etcd.etcd(), Set.of());
            isLast &= account.running(etcd).size() + members.size() == etcd.members().size();
            for (Member member : members) {
                starting.addAll(nodes.withoutVolume(etcd.etcd(), member.zone()));
            }
        }
        List<String> etcds = List.copyOf(waiting.keySet());
        Facts after = nodes.started(etcds, starting, account.now());
        Operation operation = isLast ? Operation.START_ALL : Operation.START_QUORUM;
        Collection<Instance> named = isLast ? nodes.running() : starting;
        List<String> ids = nodes.typed(named.stream().map(Instance::id).toList());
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
        return member.has(Reason.Code.BLANK_SUSPECT) || account.facts().isBlank(volume.id());
    }
}
