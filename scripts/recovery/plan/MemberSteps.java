package scripts.recovery.plan;

import restore.Proposal;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import steps.CommandStep;
import steps.NodeStep;
import steps.Step;

import tags.Reason;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Lists the steps that add the other members to a serving quorum, whatever kept them out.
 *
 * @param quorum the steps that come before these
 */
public record MemberSteps(
        Observation now, Strategy strategy, RebuildSteps quorum, List<String> bumps) {
    /** The members that wait on an empty volume alongside a serving quorum. */
    public static List<MemberDisk> empty(String etcd, Observation now) {
        List<String> names = now.emptyMembers();
        return now.disks(
                etcd, disk -> disk.is(Kind.EMPTY) && names.contains(etcd + "/" + disk.member()));
    }

    /** The steps on volumes only start a member on its empty volume. This step follows them. */
    Optional<PlannedStep> replacingLost(History history) {
        List<String> etcds = new ArrayList<>();
        List<String> names = new ArrayList<>();
        for (String etcd : now.etcdNames()) {
            boolean canAdd =
                    !strategy.onNodes().contains(etcd)
                            && !bumps.contains(etcd)
                            && now.unfit(etcd).isEmpty()
                            && now.dispute(etcd).isEmpty()
                            && !history.has(Action.ADD_MEMBERS, etcd)
                            && now.nodes().stream()
                                    .noneMatch(node -> node.member(etcd).cannotStart());
            Set<String> lost = canAdd ? lost(etcd) : Set.of();
            if (!lost.isEmpty()) {
                etcds.add(etcd);
                lost.forEach(member -> names.add(etcd + "/" + member));
            }
        }
        String does = "replace the lost member " + String.join(" and ", names);
        return Optional.of(Action.ADD_MEMBERS.on(etcds, List.of(), does))
                .filter(any -> !etcds.isEmpty());
    }

    /** The members that are empty, or will be after the steps on volumes. */
    private Set<String> lost(String etcd) {
        Set<String> lost = new TreeSet<>(MemberDisk.names(empty(etcd, now)));
        for (Step step : strategy.volumeSteps()) {
            if (step instanceof CommandStep.Change change
                    && change.proposal().kind() == Proposal.Kind.CREATE_EMPTY) {
                change.proposal().plan().changes().stream()
                        .filter(each -> each.isMaking() && each.etcd().equals(etcd))
                        .forEach(each -> lost.add(each.member()));
            } else if (step instanceof NodeStep && step.starts(etcd)) {
                now.disks(etcd).stream()
                        .filter(disk -> looksBlank(etcd, disk))
                        .forEach(disk -> lost.add(disk.member()));
            }
        }
        return lost;
    }

    private boolean looksBlank(String etcd, MemberDisk disk) {
        return disk.is(Kind.UNMOUNTED)
                && (now.facts().isBlank(disk.volumeId())
                        || now.etcd(etcd)
                                .member(disk.member())
                                .orElseThrow()
                                .has(Reason.Code.BLANK_SUSPECT));
    }

    /** For the etcd clusters that are recovered on the nodes. */
    List<PlannedStep> steps() {
        // A new member would copy the leader, which may be the one with the wrong data.
        List<String> etcds = new ArrayList<>(strategy.onNodes());
        etcds.removeIf(etcd -> now.dispute(etcd).isPresent() && strategy.rebuild(etcd).isEmpty());
        List<PlannedStep> steps = new ArrayList<>();
        List<String> unsaved = etcds.stream().filter(this::replacesUnsavedData).toList();
        Action.SAVE_VOLUMES.onAll(unsaved, "save the volumes").ifPresent(steps::add);
        PlannedStep launch = PlannedStep.launching(etcds, now);
        if (!launch.zones().isEmpty() && !quorum.launchesNodes()) {
            steps.add(launch);
        }
        List<RebuildVolumes> volumes =
                etcds.stream()
                        .map(etcd -> new RebuildVolumes(etcd, Optional.empty(), now))
                        .toList();
        RebuildVolumes.step(volumes, this::toMount).ifPresent(steps::add);

        List<String> replaced = new ArrayList<>();
        for (String etcd : etcds) {
            replacement(etcd)
                    .ifPresent(repair ->
                            replaced.add(etcd + "/" + String.join(" and ", repair.discarded())));
        }
        List<String> growing = etcds.stream().filter(this::gainsMembers).toList();
        if (!growing.isEmpty()) {
            String does =
                    replaced.isEmpty()
                            ? "add the other members of " + String.join(" and ", growing)
                            : "replace " + String.join(", ", replaced) + ", and keep the old data";
            steps.add(Action.ADD_MEMBERS.on(growing, List.of(), does));
        }
        return steps;
    }

    private Optional<Rebuild> replacement(String etcd) {
        return strategy.rebuild(etcd).filter(rebuild -> rebuild.origin() == Origin.QUORUM);
    }

    private boolean replacesUnsavedData(String etcd) {
        return replacement(etcd)
                .filter(repair -> !now.record().hasCopied(repair.key()))
                .isPresent();
    }

    private List<MemberDisk> toMount(String etcd) {
        List<MemberDisk> members = new ArrayList<>(now.disks(etcd));
        members.removeAll(now.placement(etcd).leftOut());
        members.removeAll(quorum.mountedForQuorum(etcd));
        return members;
    }

    private boolean gainsMembers(String etcd) {
        Optional<Rebuild> rebuild = strategy.rebuild(etcd);
        List<MemberDisk> members = new ArrayList<>(now.disks(etcd));
        members.removeAll(now.placement(etcd).leftOut());
        boolean switchesData = rebuild.filter(r -> r.replacesDatabase() || r.isBump()).isPresent();
        if (switchesData || bumps.contains(etcd)) {
            return toMount(etcd).stream().anyMatch(disk -> disk.node().isEmpty());
        }

        // etcd adds no member while another one is down. Only a new quorum lets one take over an
        // id.
        boolean isBlocked = members.size() < now.disks(etcd).size() || !now.unfit(etcd).isEmpty();
        boolean canAdd = !isBlocked || now.record().of(etcd).hasNewQuorum();
        boolean lacksMember = members.stream().anyMatch(disk -> disk.is(Kind.MISSING, Kind.EMPTY));
        return replacement(etcd).isPresent() || canAdd && lacksMember;
    }
}
