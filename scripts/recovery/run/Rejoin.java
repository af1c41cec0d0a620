package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.Survivors;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Rebuild;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Rebuilds a quorum around the survivors, with a {@link Takeover} of the lost members.
 *
 * <p>All new volumes are created at once, because etcd waits 30 s for a member whose name does not
 * resolve.
 */
record Rejoin(Watch seen, NodeActions nodes, MemberWaits waits, Rebuild rebuild) {

    /** Starts the survivors, which have no quorum by themselves, and asks whom they expect. */
    void checkSurvivors() throws Halt {
        List<MemberDisk> voters = checkedVoters();
        if (rebuild.origin() == Rebuild.Origin.LONE_SNAPSHOT) {
            nodes.removeEmptyKeys(MemberDisk.nodeIds(voters));
        }
        voters.removeIf(disk -> disk.node().orElseThrow().member(rebuild.etcd()).runs());
        if (!voters.isEmpty()) {
            nodes.startEtcd(rebuild.etcd(), MemberDisk.nodeIds(voters));
        }
        takeover().checkedMembers();
    }

    /**
     * Exactly a quorum starts, so the survivor with the newest WAL must win the election. Returns
     * its nodes.
     */
    List<String> startQuorum() throws Halt {
        List<MemberDisk> voters = checkedVoters();
        int missing = Math.max(0, seen.etcd(rebuild).quorum() - voters.size());
        List<MemberDisk> joining = ofKind(Kind.EMPTY).stream().limit(missing).toList();
        takeover().start(joining);
        voters.addAll(joining);
        return MemberDisk.nodeIds(voters);
    }

    /**
     * If the quorum does not form, and nothing outside the data explains that, the method has
     * failed.
     */
    List<String> awaitQuorum(List<String> voters) throws Halt {
        try {
            return waits.awaitQuorum(rebuild.etcd(), voters);
        } catch (Halt failed) {
            if (new FailedElection(rebuild.etcd(), rebuild.survivors(), voters, failed)
                    .callsForSwitch(seen)) {
                seen.record().giveUp(rebuild, failed.getMessage());
            }
            throw failed;
        }
    }

    private Takeover takeover() throws Halt {
        return new Takeover(seen, nodes, waits.onNodes(), rebuild.etcd(), survivor());
    }

    private List<MemberDisk> checkedVoters() throws Halt {
        List<MemberDisk> voters = new ArrayList<>(ofKind(Kind.MEMBER));
        voters.removeAll(Survivors.toSetAside(rebuild, seen.now()));
        Optional<String> doubt = MemberDisk.doubt(seen.etcd(rebuild));
        if (doubt.isPresent()) {
            throw abandon(doubt.get());
        }
        if (!voters.stream().map(MemberDisk::member).toList().containsAll(rebuild.survivors())) {
            throw abandon("A volume that was expected to survive holds no member.");
        }
        if (!MemberDisk.areOfOneCluster(voters)) {
            throw abandon("The surviving volumes belong to different etcd clusters.");
        }
        return voters;
    }

    private Halt abandon(String why) {
        seen.record().abandon(rebuild);
        return new Halt(ProblemCode.STEP_FAILED, why + " Run recover again for a new plan.");
    }

    private List<MemberDisk> ofKind(Kind kind) {
        return seen.now().disks(rebuild.etcd(), disk -> disk.is(kind));
    }

    private MemberDisk survivor() throws Halt {
        return ofKind(Kind.MEMBER).stream()
                .filter(disk -> rebuild.survivors().contains(disk.member()))
                .findFirst()
                .orElseThrow(() -> abandon("No survivor is left."));
    }
}
