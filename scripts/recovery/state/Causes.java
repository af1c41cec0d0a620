package scripts.recovery.state;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Findings;
import cluster.VolumeHealth;

import output.Launcher;

import report.Problem;

import scripts.recovery.state.MemberHealth.Finding;

import tags.ProblemCode;
import tags.Reason;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Why members do not work, and what will stop them soon. {@link MemberHealth} judges one member,
 * and this adds what only the whole etcd cluster shows.
 *
 * @param findings the one to act on first
 */
public record Causes(List<Finding> findings, List<Problem> warnings) {
    /** The findings are in the order of {@link Cause}. */
    public static Causes in(Observation now) {
        List<Finding> findings = new ArrayList<>();
        List<Problem> warnings = new ArrayList<>();
        FailedVolume.in(now).forEach(failed -> findings.add(failed.finding()));
        for (EtcdCluster etcd : now.etcds()) {
            List<MemberHealth> members = members(etcd, now);
            members.forEach(member -> faultOf(member, now).ifPresent(findings::add));
            // This includes the members of the etcd clusters before this one.
            boolean isAnyDamaged =
                    findings.stream().anyMatch(found -> found.cause() == Cause.DAMAGED);
            findings.addAll(ofWaitingMembers(etcd, members, isAnyDamaged, now));
            findings.addAll(deniedAttachments(etcd, now));

            warnings.addAll(outdatedStatuses(etcd, now));
            warnings.addAll(Findings.degraded(etcd, now.facts()));
            warnings.addAll(strangers(now.commits(etcd.etcd())));
            if (findings.stream().noneMatch(found -> found.etcd().equals(etcd.etcd()))) {
                members.forEach(member -> warnings.addAll(member.warnings()));
            }
        }
        findings.sort(Comparator.comparing(Finding::cause));
        return new Causes(findings, warnings);
    }

    /**
     * For a plan whose steps stop pods and wait for volumes on purpose. What that explains is left
     * out, and the other causes that may pass come last.
     */
    public static Causes duringRecovery(Observation now) {
        Causes all = in(now);
        List<Finding> findings =
                all.findings.stream()
                        .filter(found -> !found.cause().mayPass() || !isPartOfRecovery(found, now))
                        .sorted(Comparator.comparing(found -> found.cause().mayPass()))
                        .toList();
        return new Causes(findings, all.warnings);
    }

    /** Whether it may only follow from the lost quorum, or from what the recovery has stopped. */
    private static boolean isPartOfRecovery(Finding found, Observation now) {
        String etcd = found.etcd();
        Node node = now.node(found.node()).orElseThrow();
        boolean isOwnFault =
                now.serves(etcd)
                        || found.cause() == Cause.POD_NOT_RUNNING
                        || found.cause() == Cause.NODE_DENIED
                        || found.cause() == Cause.PEERS_UNREACHABLE
                        || node.member(etcd).hasExited();
        boolean isCrashing =
                node.member(etcd).manager().isPresent() && node.member(etcd).hasExited();
        boolean isStopped = now.record().of(etcd).isStopped() && !isCrashing;
        return !isOwnFault || isStopped;
    }

    /** Those whose volume works, on a node that has answered. */
    private static List<MemberHealth> members(EtcdCluster etcd, Observation now) {
        List<MemberHealth> members = new ArrayList<>();
        for (EtcdCluster.Member member : etcd.members()) {
            Optional<Volume> volume =
                    now.volumeOf(etcd.etcd(), member)
                            .filter(each -> !now.facts().health(each).fails());
            volume.flatMap(now::holderOf)
                    .filter(node -> node.failure().isEmpty())
                    .map(node -> new MemberHealth(etcd.etcd(), member.name(), node, volume.get()))
                    .ifPresent(members::add);
        }
        return members;
    }

    /** Empty if the member serves, is empty, or may only be waiting for the others. */
    private static Optional<Finding> faultOf(MemberHealth member, Observation now) {
        String etcd = member.etcd();
        Optional<Finding> own = member.ownFault();
        if (own.isPresent()) {
            return own;
        }
        if (MemberDisk.names(now.unfit(etcd)).contains(member.member())) {
            return Optional.of(member.unfit(now.quorumToken(etcd).orElse("")));
        }
        boolean shouldRun = !member.node().volume(member.volume()).isEmpty();
        return shouldRun && !member.seen().runs()
                ? Optional.of(member.unexplained())
                : Optional.empty();
    }

    /**
     * For the members that run without a fault, and do not serve. One that only lacks a quorum,
     * because of the others, gets no finding.
     *
     * @param isAnyDamaged if so, that explains the alarm CORRUPT, which stops all members
     */
    private static List<Finding> ofWaitingMembers(
            EtcdCluster etcd, List<MemberHealth> members, boolean isAnyDamaged, Observation now) {
        List<MemberHealth> waiting =
                members.stream()
                        .filter(member -> member.seen().runs() && !member.seen().serves())
                        .filter(member -> faultOf(member, now).isEmpty())
                        .toList();
        List<String> names = waiting.stream().map(MemberHealth::member).toList();
        List<MemberDisk> voters =
                now.disks(
                        etcd.etcd(),
                        disk -> disk.serves(etcd.etcd()) || names.contains(disk.member()));
        Commits commits = now.commits(etcd.etcd());
        if (commits.canElect(voters)) {
            int peers = etcd.members().size() - 1;
            int down = etcd.members().size() - voters.size();
            return commits.isCorrupt() && isAnyDamaged
                    ? List.of()
                    : waiting.stream().map(member -> member.isolation(peers, down)).toList();
        }
        if (commits.hasQuorum() || commits.strangers().isEmpty()) {
            return List.of();
        }
        String evidence = "etcd lists " + commits.strangers().getFirst().description() + ".";
        return waiting.stream().map(member -> member.finding(Cause.STRANGER, evidence)).toList();
    }

    /** The volumes that EC2 reports as impaired, although their nodes can use them. */
    private static List<Problem> outdatedStatuses(EtcdCluster etcd, Observation now) {
        Set<VolumeHealth> ofEc2 = Set.of(VolumeHealth.IMPAIRED, VolumeHealth.IO_DISABLED);
        return etcd.volumes().stream()
                .filter(volume -> now.facts().health(volume) == VolumeHealth.WORKS)
                .filter(volume -> !Collections.disjoint(now.facts().signsOf(volume.id()), ofEc2))
                .map(volume ->
                        Problem.warning(
                                Reason.Code.IMPAIRED,
                                volume.id(),
                                "EC2 reports the volume as impaired, but its node can read and write it.",
                                "If the status stays, see runbooks/volume-failed.md, Manual procedure"))
                .toList();
    }

    /** The members whose volume is free, because AWS does not let a node of its zone attach it. */
    private static List<Finding> deniedAttachments(EtcdCluster etcd, Observation now) {
        List<Finding> denied = new ArrayList<>();
        List<Node> waiting = new ArrayList<>(now.reachable());
        waiting.removeIf(node -> now.holders(etcd).contains(node.id()));
        for (EtcdCluster.Member member : etcd.members()) {
            Optional<String> zone = member.volume().filter(Volume::isFree).map(Volume::zone);
            for (Node node : waiting) {
                node.member(etcd.etcd())
                        .startLog()
                        .flatMap(Cause.NODE_DENIED::evidenceIn)
                        .filter(any -> zone.equals(Optional.of(node.instance().zone())))
                        .map(line ->
                                new Finding(
                                        Cause.NODE_DENIED,
                                        etcd.etcd(),
                                        member.name(),
                                        node.id(),
                                        line))
                        .ifPresent(denied::add);
            }
        }
        return denied;
    }

    /** While a quorum commits, such a member only brings the next outage closer. */
    private static List<Problem> strangers(Commits commits) {
        List<Peer> found = commits.hasQuorum() ? commits.strangers() : List.of();
        return found.stream()
                .map(peer ->
                        Problem.warning(
                                ProblemCode.MEMBER_UNKNOWN,
                                commits.etcd().etcd(),
                                "etcd lists the member "
                                        + peer.description()
                                        + ", which kops does not know.",
                                "See runbooks/restore-troubleshooting.md, An unknown member"))
                .toList();
    }

    public List<Finding> of(String etcd) {
        return findings.stream().filter(found -> found.etcd().equals(etcd)).toList();
    }

    public boolean concern(EtcdCluster etcd) {
        return !of(etcd.etcd()).isEmpty();
    }

    public boolean isEmpty() {
        return findings.isEmpty();
    }

    /** The findings, then the early warnings. */
    public List<Problem> problems() {
        List<Problem> problems = new ArrayList<>(findings.stream().map(Finding::problem).toList());
        problems.addAll(warnings);
        return problems;
    }

    /** Whether recover has a repair for the first cause, at least in the usual case. */
    public boolean mayBeRepaired() {
        return !isEmpty() && findings.get(0).cause().isRepairable();
    }

    /** The runbook for the first cause, as a comment that can be pasted. */
    public Optional<String> runbook(Map<String, String> env) {
        return findings.stream()
                .findFirst()
                .map(Finding::cause)
                .map(cause -> Launcher.readLine(cause.runbook(), cause.heading(), env));
    }
}
