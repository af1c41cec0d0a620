package steps;

import account.Instance;
import account.Volume;

import cluster.EtcdCluster;
import cluster.EtcdCluster.Claim;
import cluster.EtcdCluster.Member;
import cluster.Facts;
import cluster.RunningQuorum;
import cluster.Verdict;

import restore.Proposal;
import restore.StaleVoters;

import tags.Reason.Code;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The rows of {@link NextStep} that get every member running. */
record MemberRows(Situation now, Facts facts) {
    /** A new node attaches its volumes within this time. */
    private static final Duration ATTACH_TIME = Duration.ofMinutes(5);

    /** A node that was just launched attaches its volumes by itself, as in a rolling update. */
    boolean isWell(EtcdCluster etcd) {
        Instant since = facts.readAt().minus(ATTACH_TIME);
        List<String> booting =
                facts.runningNodes(now.cluster()).stream()
                        .filter(node -> node.launchedAt().isAfter(since))
                        .filter(node -> node.launchedAt().isBefore(Instant.MAX))
                        .map(Instance::zone)
                        .toList();
        List<Member> waiting = startable(etcd);
        boolean areAwaited =
                !waiting.isEmpty()
                        && etcd.volumes().stream().allMatch(volume -> volume.snapshot().isEmpty())
                        && withNodes(etcd, waiting).stream()
                                        .filter(m -> booting.contains(m.zone()))
                                        .count()
                                == waiting.size();
        return etcd.isAtHome(facts) || etcd.verdict() == Verdict.HEALTHY && areAwaited;
    }

    /** A node runs only one member of an etcd cluster, so its second volume blocks another node. */
    Optional<Step> twoVolumesOnNode(EtcdCluster etcd) {
        return nodeWithTwo(etcd.running(facts).stream().map(it -> it.volume().orElseThrow()))
                .map(node -> node + " has two volumes of " + etcd.etcd())
                .map(Section.DETACH_UNUSED::read);
    }

    private static Optional<String> nodeWithTwo(Stream<Volume> volumes) {
        List<String> nodes = volumes.flatMap(volume -> volume.attachedTo().stream()).toList();
        return nodes.stream().filter(node -> Collections.frequency(nodes, node) > 1).findFirst();
    }

    /** etcd-manager adds an empty member only while no other empty member is waiting. */
    Optional<Step> emptyMembers(EtcdCluster etcd) {
        String nodes =
                etcd.serving(facts).blockedFromJoining().stream()
                        .flatMap(member -> member.volume().orElseThrow().attachedTo().stream())
                        .collect(Collectors.joining(" "));
        String does = "the volumes of " + etcd.etcd() + " are empty on " + nodes;
        return nodes.isEmpty() ? Optional.empty() : Optional.of(Section.JOIN_IN_TURN.read(does));
    }

    /** Nothing is started while an etcd cluster lacks its data, because a node starts them all. */
    Optional<Step> unsafeStart(EtcdCluster etcd) {
        if (!etcd.lacksData() && !isUnsafeToStart(etcd)) {
            return Optional.empty();
        }
        Step decision = now.decision(etcd);
        boolean isOfOrder =
                decision instanceof Step.Read read && read.section() == Section.WHICH_ORDER;
        return isOfOrder
                ? newestQuorum(etcd).or(() -> Optional.of(decision))
                : Optional.of(decision);
    }

    /** Only if each of its members has a waiting node that can attach no other volume. */
    private Optional<Step> newestQuorum(EtcdCluster etcd) {
        List<Member> first = new ArrayList<>(withNodes(etcd, startable(etcd)));
        first.removeIf(member -> !etcd.startFirst(facts).contains(member.name()));
        List<String> zones = first.stream().map(Member::zone).toList();
        List<Volume> found =
                etcd.claimsNotRetired().stream()
                        .map(Claim::volume)
                        .filter(it -> zones.contains(it.zone()))
                        .toList();
        boolean isSafe =
                etcd.agreed()
                        && first.size() + etcd.serving(facts).voters() == etcd.quorum()
                        && found.size() == first.size()
                        && new StaleVoters(now.judgement().ledger(), etcd)
                                .among(found::contains)
                                .isEmpty();
        String does = "the newest data of " + etcd.etcd() + " is in " + String.join(" ", zones);
        return isSafe ? Optional.of(Section.START_IN_ORDER.read(does)) : Optional.empty();
    }

    /** Whether the outcome depends on which volumes the nodes attach first. */
    private boolean isUnsafeToStart(EtcdCluster etcd) {
        if (!etcd.agreed()) {
            return !etcd.claimsNotRetired().isEmpty(); // One may be that of a removed member.
        }
        // EC2 does not show which of the two it runs, so the quorum may only seem to be up.
        if (nodeWithTwo(etcd.claimsNotRetired().stream().map(Claim::volume)).isPresent()) {
            return true;
        }
        RunningQuorum quorum = etcd.serving(facts);
        boolean needsOrder =
                !etcd.startFirst(facts).isEmpty()
                        && quorum.voters() + startable(etcd).size() > etcd.quorum();
        boolean hasStaleVoters =
                !new StaleVoters(now.judgement().ledger(), etcd).among(any -> true).isEmpty();
        return !quorum.isUp()
                && (etcd.verdict() == Verdict.AMBIGUOUS || needsOrder || hasStaleVoters);
    }

    Optional<Step> stoppedMembers(EtcdCluster etcd) {
        List<Member> ready = withNodes(etcd, startable(etcd));
        RunningQuorum quorum = etcd.serving(facts);
        boolean areEnough = quorum.isUp() || quorum.voters() + ready.size() >= etcd.quorum();
        if (ready.isEmpty() || !areEnough) {
            return Optional.empty();
        }
        int starting = etcd.running(facts).size() + ready.size();
        boolean areAll = starting == etcd.members().size();
        boolean mustWait = quorum.voters() < etcd.quorum() && attachable(etcd) > starting;
        if (!areAll && mustWait) {
            // The other sections start every node, also one with a volume that must wait.
            String zones = ready.stream().map(Member::zone).collect(Collectors.joining(" "));
            return Optional.of(
                    Section.START_IN_ORDER.read(
                            "the usable volumes of " + etcd.etcd() + " are in " + zones));
        }
        Section section = areAll ? Section.START_ALL : Section.START_QUORUM;
        return Optional.of(section.read("members of " + etcd.etcd() + " have not been started"));
    }

    /** How many tagged volumes are in the availability zone of a running node. */
    private long attachable(EtcdCluster etcd) {
        List<String> nodeZones =
                facts.runningNodes(now.cluster()).stream().map(Instance::zone).toList();
        return etcd.claimsNotRetired().stream()
                .map(Claim::volume)
                .filter(it -> it.isTaggedFor(etcd.etcd()) && nodeZones.contains(it.zone()))
                .count();
    }

    Optional<Step> lostMember(EtcdCluster etcd) {
        for (Member member : etcd.members()) {
            Set<String> etcds = new TreeSet<>();
            now.judgement().judge(now.selected()).stream()
                    .filter(each ->
                            each.member(member.name()).filter(it -> isLost(each, it)).isPresent())
                    .forEach(each -> etcds.add(each.etcd()));
            if (!etcds.contains(etcd.etcd())) {
                continue;
            }
            // The runbook reads no snapshots.
            Proposal empty =
                    now.onceStopped(at ->
                            now.proposalsAt(at.withContents(Map.of()))
                                    .ofNothing(etcds, member.name()));
            now.refusalsOf(etcd).addAll(empty.refusals());
            if (empty.wouldChange()) {
                String does =
                        "member %s of %s has no usable volume"
                                .formatted(member.name(), String.join(" and ", etcds));
                return Optional.of(Section.REPLACE_MEMBER.read(does));
            }
        }
        return Optional.empty();
    }

    /** An attached volume is given up only if it has failed, or its data cannot be used. */
    private boolean isLost(EtcdCluster etcd, Member member) {
        RunningQuorum quorum = etcd.serving(facts);
        boolean isUnusable =
                member.lacksVolume()
                        || member.has(Code.DATA_UNFIT)
                        || member.volume().filter(Volume::isFree).isPresent();
        return quorum.isUp()
                && isUnusable
                && !member.counted()
                && !startable(etcd).contains(member)
                && !quorum.runsOnAnother(member.name());
    }

    /** A node that is launched starts every etcd cluster, selected or not. */
    Optional<Step> missingNodes(EtcdCluster etcd) {
        List<Member> waiting = new ArrayList<>(startable(etcd));
        int voters = etcd.serving(facts).voters() + waiting.size();
        waiting.removeAll(withNodes(etcd, waiting));
        if (waiting.isEmpty() || voters < etcd.quorum()) {
            return Optional.empty();
        }
        if (now.judgement().judge(now.selected()).size() < now.judgement().judge(Set.of()).size()) {
            List<String> words = List.of("verify-quorum-volumes", "--cluster", now.cluster());
            String does = "check all etcd clusters, because a node starts them all";
            return Optional.of(new Step.Command(words, does));
        }

        String zones =
                waiting.stream().map(Member::zone).distinct().collect(Collectors.joining(" "));
        return Optional.of(Section.START_NODES.read("nodes are missing in " + zones));
    }

    /** The members that are not running, and need nothing but a node. */
    private List<Member> startable(EtcdCluster etcd) {
        RunningQuorum quorum = etcd.serving(facts);
        List<Member> waiting = new ArrayList<>(etcd.members());
        waiting.removeAll(etcd.running(facts));
        waiting.removeIf(member -> member.volume().isEmpty() || member.has(Code.WRONG_ZONE));
        waiting.removeIf(member -> quorum.runsOnAnother(member.name()));
        return waiting.stream()
                .filter(member ->
                        member.counted()
                                || member.hasOnly(Code.NOT_READY)
                                        && facts.holderOf(member.volume().orElseThrow()).isPresent()
                                || member.hasOnly(Code.BLANK_SUSPECT) && quorum.isUp())
                .toList();
    }

    /** Those for which a running node waits in their zone. */
    private List<Member> withNodes(EtcdCluster etcd, List<Member> members) {
        List<String> taken =
                etcd.claims().stream()
                        .filter(claim -> claim.volume().isTaggedFor(etcd.etcd()))
                        .flatMap(claim -> claim.volume().attachedTo().stream())
                        .toList();
        List<String> zones = new ArrayList<>();
        facts.runningNodes(now.cluster()).stream()
                .filter(node -> !taken.contains(node.id()))
                .forEach(node -> zones.add(node.zone()));
        List<Member> awaited = new ArrayList<>();
        for (Member member : members) {
            if (member.volume().orElseThrow().isFree() && zones.remove(member.zone())) {
                awaited.add(member);
            }
        }
        return awaited;
    }
}
