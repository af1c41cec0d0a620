package scripts.recovery.run;

import cluster.EtcdCluster;

import process.Clock;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Cause;
import scripts.recovery.state.Causes;
import scripts.recovery.state.FileCheck;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberHealth.Finding;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import tags.ProblemCode;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Waits for members, but not in vain. It looks at the nodes between the parts of a wait, and gives
 * up on each member whose node shows that it will not come.
 */
final class MemberWaits {
    /** As in wait_until of {@code runbooks/commands.sh}, which also ends the wait at its limit. */
    private static final Duration PART = Duration.ofSeconds(20);

    /** A log or a certificate can be that of the start before. */
    private static final int LOOKS_AT_FAULT = 2;

    /** A new member exits until it reaches its peers, and a pod takes time to start. */
    private static final int LOOKS_AT_FAILED_START = 5;

    /** What ends a wait although some of its members do not serve. */
    private enum Enough {
        /** A quorum of them serves. */
        QUORUM,
        /** The others are empty, and wait for the step that replaces them. */
        ALL_WITH_DATA,
        ALL
    }

    /** A restart of etcd-manager gives the member a new chance. */
    private record Member(String etcd, String node, Optional<String> manager) {
        static Member of(String etcd, String node, Observation now) {
            return new Member(
                    etcd, node, now.node(node).flatMap(each -> each.member(etcd).manager()));
        }
    }

    private interface Part {
        boolean hasSucceeded(String etcd, List<String> nodes, Duration waited) throws Halt;
    }

    private final Watch seen;
    private final NodeActions nodes;
    private final Progress progress;
    private final Map<Member, Integer> badLooks = new HashMap<>();
    private final Set<Member> givenUp = new HashSet<>();

    /** They were silent next to a serving quorum before this run, which does nothing for them. */
    private final Set<Member> outBefore = new HashSet<>();

    MemberWaits(Watch seen, NodeActions nodes, Progress progress) {
        this.seen = seen;
        this.nodes = nodes;
        this.progress = progress;
        Observation first = seen.now();

        for (Finding found : Causes.in(first).findings()) {
            if (first.serves(found.etcd()) && found.cause().mayPass()) {
                outBefore.add(Member.of(found.etcd(), found.node(), first));
            }
        }
    }

    void awaitLeader(String etcd, List<String> members) throws Halt {
        await(etcd, members, nodes::awaitLeader, Enough.ALL_WITH_DATA);
    }

    /** Throws at once if too few members can start. */
    void awaitElection(String etcd) throws Halt {
        List<String> voters = seen.now().voters(etcd);
        if (voters.size() < seen.now().etcd(etcd).quorum()) {
            throw new Halt(
                    ProblemCode.ETCD_SILENT,
                    "Too few members of " + etcd + " can start, so it cannot elect a leader.");
        }
        awaitLeader(etcd, voters);
    }

    /**
     * A new member copies the leader, so it must first be known that the others agree with that.
     */
    void compareUnlessKnown() throws Halt {
        Observation now = seen.now();
        for (EtcdCluster etcd : now.etcds()) {
            List<String> serving = now.serving(etcd);
            boolean isDue = now.lacksComparison(etcd.etcd()) && !now.hasAllMembers(etcd.etcd());
            if (isDue && !awaitAll(etcd.etcd(), serving).equals(serving)) {
                throw new Halt(
                        ProblemCode.PLAN_DIFFERS,
                        "A member of " + etcd.etcd() + " has failed. Review the plan again.");
            }
        }
    }

    /** Returns the nodes whose members serve the same data. They are at least a quorum. */
    List<String> awaitQuorum(String etcd, List<String> members) throws Halt {
        return await(etcd, members, nodes::awaitMembers, Enough.QUORUM);
    }

    /** The same, for all that can still come. */
    List<String> awaitAll(String etcd, List<String> members) throws Halt {
        return awaitAll(etcd, members, Enough.ALL_WITH_DATA);
    }

    /** The same, once the empty members can join. */
    List<String> awaitAdded(String etcd, List<String> members) throws Halt {
        return awaitAll(etcd, members, Enough.ALL);
    }

    private List<String> awaitAll(String etcd, List<String> members, Enough enough) throws Halt {
        List<String> awaited =
                members.stream().filter(node -> !isGivenUp(etcd, node, seen.now())).toList();
        return await(
                etcd,
                awaited.size() < seen.now().commits(etcd).votesNeeded() ? members : awaited,
                nodes::awaitMembers,
                enough);
    }

    boolean isGivenUp(String etcd, String node, Observation now) {
        return givenUp.contains(Member.of(etcd, node, now))
                && !now.serving(now.etcd(etcd)).contains(node);
    }

    private List<String> await(String etcd, List<String> members, Part part, Enough enough)
            throws Halt {
        boolean isQuorumEnough = enough == Enough.QUORUM;
        Instant begun = progress.clock().instant();
        Duration waited = Duration.ZERO;
        List<String> awaited = members;
        while (!awaited.isEmpty() && !part.hasSucceeded(etcd, awaited, waited)) {
            progress.haltIfInterrupted();
            Observation now = seen.look();
            awaited =
                    stillAwaited(
                            etcd,
                            enough == Enough.ALL ? awaited : withData(etcd, awaited, now),
                            now);
            List<String> serving =
                    awaited.stream().filter(now.serving(now.etcd(etcd))::contains).toList();
            if (serving.equals(awaited)) {
                seen.forgetComparison(etcd);
            }
            if (isQuorumEnough && serving.size() >= now.commits(etcd).votesNeeded()) {
                awaited = serving;
            }
            waited = afterPart(waited, begun, progress.clock());
        }
        return awaited;
    }

    /** How long a wait has taken, with the part that has just ended. */
    static Duration afterPart(Duration before, Instant begun, Clock clock) {
        return Collections.max(
                List.of(before.plus(PART), Duration.between(begun, clock.instant())));
    }

    NodeWaits onNodes() {
        return new NodeWaits(seen, nodes, progress);
    }

    /** Without the members that wait on an empty volume alongside a quorum. */
    private static List<String> withData(String etcd, List<String> members, Observation now) {
        List<String> empty =
                MemberDisk.nodeIds(
                        now.disks(
                                etcd,
                                disk ->
                                        disk.is(MemberDisk.Kind.EMPTY)
                                                && now.commits(etcd).isQuorumSeen()));
        return members.stream().filter(node -> !empty.contains(node)).toList();
    }

    /** Throws if the members disagree, or if too few are left for a quorum. */
    private List<String> stillAwaited(String etcd, List<String> awaited, Observation now)
            throws Halt {
        Optional<String> dispute = now.dispute(etcd);
        if (dispute.isPresent()) {
            throw new Halt(ProblemCode.MEMBERS_DISAGREE, dispute.get());
        }
        List<Finding> findings = Causes.in(now).of(etcd);
        List<String> left = new ArrayList<>(now.nodeIds());
        left.removeIf(
                node -> !awaited.contains(node) && !now.holders(now.etcd(etcd)).contains(node));
        List<String> reasons = new ArrayList<>();
        for (String node : awaited) {
            Optional<String> reason = whyInVain(etcd, node, findings, now);
            if (reason.isPresent()) {
                givenUp.add(Member.of(etcd, node, now));
                left.remove(node);
                reasons.add(node + ": " + reason.get() + ".");
            }
        }
        left.removeIf(node -> !awaited.contains(node) && isGivenUp(etcd, node, now));
        if (!reasons.isEmpty() && left.size() < now.commits(etcd).votesNeeded()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    "Too few members of " + etcd + " can start. " + String.join(" ", reasons));
        }
        reasons.forEach(reason -> progress.detail("Not waiting for " + etcd + " on " + reason));
        return awaited.stream().filter(left::contains).toList();
    }

    private Optional<String> whyInVain(
            String etcd, String id, List<Finding> findings, Observation now) {
        Optional<Node> node = now.node(id);
        if (node.isEmpty()) {
            return Optional.of("The node is no longer running");
        }
        Optional<Cause> cause =
                findings.stream()
                        .filter(found -> found.node().equals(id))
                        .map(Finding::cause)
                        .findFirst();
        Optional<MemberDisk> disk =
                now.disks(etcd).stream().filter(each -> each.node().equals(node)).findFirst();
        Optional<String> staysEmpty =
                disk.filter(each -> each.is(MemberDisk.Kind.EMPTY))
                        .flatMap(any -> now.versions(etcd).whyNoMemberIsAdded());
        boolean mayBeJoining =
                node.get()
                        .member(etcd)
                        .fileCheck()
                        .filter(check -> check.is(FileCheck.Result.BLANK))
                        .isPresent();
        boolean isFault =
                cause.filter(Cause::keepsMemberOut).filter(any -> !mayBeJoining).isPresent()
                        || staysEmpty.isPresent();
        // A node that cannot be asked shows no etcd-manager either.
        boolean failsToStart =
                mayBeJoining
                        || node.get().member(etcd).manager().isEmpty()
                        || node.get().member(etcd).hasExited()
                        || disk.filter(each -> each.is(MemberDisk.Kind.LEFTOVERS)).isPresent();
        Member member = Member.of(etcd, id, now);
        boolean staysOut = outBefore.contains(member) && cause.isPresent();
        if (!isFault && !failsToStart && !staysOut) {
            badLooks.remove(member);
            return Optional.empty();
        }
        boolean isLasting =
                badLooks.merge(member, 1, Integer::sum)
                        >= (isFault ? LOOKS_AT_FAULT : LOOKS_AT_FAILED_START);
        return staysEmpty
                .map(why -> why.replaceFirst("\\.$", ""))
                .or(() -> cause.map(Cause::sentence))
                .or(() -> Optional.of("The node does not answer"))
                .filter(any -> isLasting);
    }
}
