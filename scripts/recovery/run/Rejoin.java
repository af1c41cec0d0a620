package scripts.recovery.run;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.MemberUrls;
import scripts.recovery.state.Rebuild;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rebuilds a quorum around the survivors. An empty volume gets a state file with their token. Its
 * etcd then takes over the id of the lost member, votes, and receives the data.
 */
record Rejoin(Watch seen, NodeActions nodes, Rebuild rebuild) {
    /** Starts the survivors, which have no quorum by themselves, and asks whom they expect. */
    void checkSurvivors() throws Halt {
        List<MemberDisk> voters = ofKind(Kind.MEMBER);
        checkVolumes(seen.etcd(rebuild), voters);
        List<String> voting = voters.stream().map(MemberDisk::nodeId).toList();
        if (rebuild.origin() == Rebuild.Origin.LONE_SNAPSHOT) {
            nodes.removeEmptyKeys(voting);
        }
        nodes.startEtcd(rebuild.etcd(), voting);
        checkMembers(survivor(), MemberUrls.of(seen.etcd(rebuild), seen.now()));
    }

    /** Exactly a quorum starts, so the survivor with the newest WAL must win the election. */
    void formQuorum() throws Halt {
        EtcdCluster etcd = seen.etcd(rebuild);
        List<MemberDisk> voters = ofKind(Kind.MEMBER);
        checkVolumes(etcd, voters);
        int missing = Math.max(0, etcd.quorum() - voters.size());
        takeOver(ofKind(Kind.EMPTY).stream().limit(missing).toList());
        nodes.awaitLeader(rebuild.etcd(), voters.stream().map(MemberDisk::nodeId).toList());
    }

    /**
     * The last member is removed and added in the usual way if etcd-manager can add it, because it
     * may be doing so already. That is not possible for the others: etcd adds no member while one
     * is down.
     */
    void addOthers(VolumeSupply supply) throws Halt {
        supply.mountAll(rebuild);
        List<MemberDisk> empty = ofKind(Kind.EMPTY);
        int takeovers = canManagerAdd() ? Math.max(0, empty.size() - 1) : empty.size();
        for (MemberDisk disk : empty.subList(0, takeovers)) {
            takeOver(List.of(disk));
            nodes.awaitLeader(rebuild.etcd(), List.of(disk.nodeId()));
        }
        nodes.awaitMembers(rebuild.etcd(), seen.now().holders(seen.etcd(rebuild)));
        seen.record().finish(rebuild);
    }

    /**
     * etcd-manager reaches etcd by the client URLs (v3.0.20260707, controller.go,
     * updateClusterState). A shared host may lead to lost nodes until the Kubernetes API is back.
     */
    private boolean canManagerAdd() throws Halt {
        List<MemberUrls> members = MemberUrls.of(seen.etcd(rebuild), seen.now());
        long hosts = members.stream().map(MemberUrls::client).distinct().count();
        return hosts == members.size()
                && seen.now().versions(rebuild.etcd()).whyNoMemberIsAdded().isEmpty();
    }

    private void checkVolumes(EtcdCluster etcd, List<MemberDisk> voters) throws Halt {
        Optional<String> doubt = MemberDisk.doubt(etcd);
        if (doubt.isPresent()) {
            throw abandon(doubt.get());
        }
        if (!voters.stream().map(MemberDisk::member).toList().containsAll(rebuild.survivors())) {
            throw abandon("A volume that was expected to survive holds no member.");
        }
        if (!MemberDisk.areOfOneCluster(voters)) {
            throw abandon("The surviving volumes belong to different etcd clusters.");
        }
    }

    private Halt abandon(String why) {
        seen.record().abandon(rebuild);
        return new Halt(ProblemCode.STEP_FAILED, why + " Run recover again for a new plan.");
    }

    private void takeOver(List<MemberDisk> empty) throws Halt {
        if (empty.isEmpty()) {
            return;
        }
        List<MemberUrls> members = MemberUrls.of(seen.etcd(rebuild), seen.now());
        MemberDisk survivor = survivor();
        checkMembers(survivor, members);
        for (MemberDisk disk : empty) {
            if (disk.node().orElseThrow().manager(rebuild.etcd()).isEmpty()) {
                nodes.startEtcd(rebuild.etcd(), List.of(disk.nodeId()));
            }
            nodes.writeFirstState(rebuild.etcd(), disk, survivor.state().encode(members));
        }
    }

    /** An etcd that is started with another list than the cluster's exits at once. */
    private void checkMembers(MemberDisk survivor, List<MemberUrls> members) throws Halt {
        Set<String> expected = new TreeSet<>(members.stream().map(MemberUrls::peer).toList());
        Set<String> known = nodes.knownPeers(rebuild.etcd(), survivor, members.get(0).peerPort());
        if (!known.equals(expected)) {
            throw abandon(
                    "Member %s knows the peers %s, but the cluster should have %s."
                            .formatted(survivor.member(), known, expected));
        }
    }

    private List<MemberDisk> ofKind(Kind kind) {
        return seen.disks(rebuild).stream().filter(disk -> disk.is(kind)).toList();
    }

    private MemberDisk survivor() throws Halt {
        return ofKind(Kind.MEMBER).stream()
                .filter(disk -> rebuild.survivors().contains(disk.member()))
                .findFirst()
                .orElseThrow(() -> abandon("No survivor is left."));
    }
}
