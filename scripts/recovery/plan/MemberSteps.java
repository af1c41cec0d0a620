package scripts.recovery.plan;

import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Rebuild;
import scripts.recovery.state.Rebuild.Origin;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the steps that add the other members to a serving quorum, whatever kept them out.
 *
 * @param quorum the steps that come before these
 */
record MemberSteps(Observation now, Strategy strategy, RebuildSteps quorum, List<String> bumps) {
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
                    .ifPresent(
                            repair ->
                                    replaced.add(
                                            etcd + "/" + String.join(" and ", repair.discarded())));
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
        if (rebuild.filter(Rebuild::rejoins).isPresent()) {
            return members.size() > now.etcd(etcd).quorum();
        }
        // etcd adds no member while another one is down. Only a new quorum lets one take over an
        // id.
        boolean isBlocked = members.size() < now.disks(etcd).size() || !now.unfit(etcd).isEmpty();
        boolean canAdd = !isBlocked || now.record().of(etcd).hasNewQuorum();
        boolean lacksMember = members.stream().anyMatch(disk -> disk.is(Kind.MISSING, Kind.EMPTY));
        return replacement(etcd).isPresent() || canAdd && lacksMember;
    }
}
