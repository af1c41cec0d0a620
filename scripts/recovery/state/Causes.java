package scripts.recovery.state;

import account.Volume;

import cluster.EtcdCluster;
import cluster.Findings;
import cluster.VolumeHealth;

import image.DatabaseFile.Alarm;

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

/** Why members do not work, and what will stop them soon. */
public final class Causes {
    private final List<Finding> findings = new ArrayList<>();
    private final List<Problem> warnings = new ArrayList<>();

    /**
     * @param isRecovering whether steps are planned, which stop pods and wait for volumes on
     *     purpose
     */
    public Causes(Observation now, boolean isRecovering) {
        FailedVolume.in(now).forEach(failed -> findings.add(failed.finding()));
        for (EtcdCluster etcd : now.etcds()) {
            warnings.addAll(outdatedStatuses(etcd, now));
            warnings.addAll(Findings.degraded(etcd, now.facts()));
            warnings.addAll(strangers(now.commits(etcd.etcd())));
            List<MemberHealth> members = members(etcd, now);
            diagnose(etcd, members, now);
            findings.addAll(deniedAttachments(etcd, now));
            if (!concern(etcd)) {
                members.forEach(member -> warnings.addAll(member.warnings()));
            }
        }
        if (isRecovering) {
            findings.removeIf(found -> found.cause().mayPass() && isPartOfRecovery(found, now));
        }
        findings.sort(
                Comparator.comparing((Finding found) -> isRecovering && found.cause().mayPass())
                        .thenComparing(Finding::cause));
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

    /** A member that only lacks a quorum, because of the others, gets no finding. */
    private void diagnose(EtcdCluster etcd, List<MemberHealth> members, Observation now) {
        List<MemberHealth> waiting = new ArrayList<>();
        List<String> unfit = MemberDisk.names(now.unfit(etcd.etcd()));
        for (MemberHealth member : members) {
            Optional<Finding> fault = member.ownFault();
            Node node = member.node();
            if (fault.isPresent()) {
                findings.add(fault.get());
            } else if (unfit.contains(member.member())) {
                findings.add(member.unfit(now.quorumToken(etcd.etcd()).orElse("")));
            } else if (!node.member(etcd.etcd()).runs()
                    && !node.volume(member.volume()).isEmpty()) {
                findings.add(member.unexplained());
            } else if (node.member(etcd.etcd()).runs() && !node.member(etcd.etcd()).serves()) {
                waiting.add(member);
            }
        }
        Commits commits = now.commits(etcd.etcd());
        boolean isExplained =
                commits.hasAlarm(Alarm.CORRUPT)
                        && findings.stream().anyMatch(f -> f.cause() == Cause.DAMAGED);
        List<String> running = waiting.stream().map(MemberHealth::member).toList();
        List<MemberDisk> voters = new ArrayList<>(now.disks(etcd.etcd()));
        voters.removeIf(disk -> !disk.serves(etcd.etcd()) && !running.contains(disk.member()));
        if (commits.canElect(voters)) {
            int peers = etcd.members().size() - 1;
            int down = etcd.members().size() - voters.size();
            waiting.stream()
                    .filter(any -> !isExplained)
                    .forEach(member -> findings.add(member.isolation(peers, down)));
        } else if (!commits.hasQuorum() && !commits.strangers().isEmpty()) {
            String evidence = "etcd lists " + commits.strangers().get(0).description() + ".";
            waiting.forEach(member -> findings.add(member.finding(Cause.STRANGER, evidence)));
        }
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

    public List<Finding> findings() {
        return findings;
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
