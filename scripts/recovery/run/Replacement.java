package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.MemberUrls;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Survivors;

import tags.ProblemCode;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Adds members to a serving quorum, whatever kept them out: their old data is set aside, etcd
 * forgets them, and etcd-manager adds them again. It can be repeated.
 */
record Replacement(Watch seen, NodeActions nodes, Programs programs, String etcd) {
    /** Returns the nodes whose members will serve. */
    List<String> begin() throws Halt {
        Observation now = seen.now();
        List<MemberDisk> unfit = toSetAside();
        List<MemberDisk> joining =
                now.disks(etcd, disk -> unfit.contains(disk) || disk.is(Kind.EMPTY));
        List<MemberDisk> serving =
                now.disks(etcd, disk -> disk.serves(etcd) && !joining.contains(disk));
        if (serving.size() < now.commits(etcd).votesNeeded()) {
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    etcd + " has lost its quorum. Run recover again for a new plan.");
        }
        Set<String> members = new TreeSet<>(now.voters(etcd));
        members.addAll(MemberDisk.nodeIds(joining));
        Optional<String> obstacle =
                members.size() < now.disks(etcd).size()
                        ? Optional.of(
                                "etcd adds no member to " + etcd + " while another one is down.")
                        : now.versions(etcd).whyNoMemberIsAdded();

        boolean canTakeOver = unfit.isEmpty() && now.record().of(etcd).hasNewQuorum();
        if (canTakeOver && (obstacle.isPresent() || sharesClientHost())) {
            new Takeover(seen, nodes, programs.waits().onNodes(), etcd, serving.get(0))
                    .start(joining);
        } else if (obstacle.isPresent()) {
            throw new Halt(ProblemCode.CHECK_FAILED, obstacle.get());
        } else if (!joining.isEmpty()) {
            programs.pause(etcd, MemberDisk.nodeIds(joining));
            empty(joining);
            remove(joining, serving.get(0));
            nodes.startEtcd(etcd, MemberDisk.nodeIds(joining));
        }
        return List.copyOf(members);
    }

    private List<MemberDisk> toSetAside() {
        return seen.plan()
                .strategy()
                .rebuild(etcd)
                .map(rebuild -> Survivors.toSetAside(rebuild, seen.now()))
                .orElse(List.of());
    }

    /** Moves the data of stopped members out of etcd-manager's sight. */
    private void empty(List<MemberDisk> disks) throws Halt {
        for (MemberDisk disk : disks) {
            nodes.setAside(etcd, disk);
        }
    }

    private void remove(List<MemberDisk> disks, MemberDisk serving) throws Halt {
        List<MemberUrls> urls = seen.now().urls(etcd);
        for (MemberDisk disk : disks) {
            nodes.removeMember(
                    etcd, serving.nodeId(), urls.get(seen.now().disks(etcd).indexOf(disk)));
        }
    }

    /**
     * etcd-manager reaches etcd by the client URLs (v3.0.20260707, controller.go,
     * updateClusterState). After an outage, a shared host may still lead to lost nodes.
     */
    private boolean sharesClientHost() throws Halt {
        List<MemberUrls> members = seen.now().urls(etcd);
        return members.stream().map(MemberUrls::client).distinct().count() < members.size();
    }
}
