package scripts.recovery.run;

import cluster.EtcdCluster;
import cluster.ProblemCode;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.plan.RebuildChecks;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberUrls;
import scripts.recovery.state.Node;
import scripts.recovery.state.Rebuild;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Repairs an etcd cluster that has all its volumes. Each method can be repeated. */
record Repairs(Watch seen, NodeActions nodes, Programs programs, Rebuild rebuild) {
    private static final long MIB = 1 << 20;

    /** Moves the damaged data out of etcd-manager's sight, so that the volumes count as empty. */
    void setDamagedAside() throws Halt {
        String etcd = rebuild.etcd();
        boolean hasQuorum = rebuild.origin() == Rebuild.Origin.QUORUM;
        List<String> stopped = new ArrayList<>();
        for (MemberDisk disk : rebuild.toSetAside(seen.now())) {
            List<String> serving = hasQuorum ? servingWithout(disk) : List.of();
            Optional<String> obstacle = seen.now().versions(etcd).whyNoMemberIsAdded();
            if (hasQuorum && obstacle.isPresent()) {
                throw new Halt(ProblemCode.CHECK_FAILED, obstacle.get());
            }
            programs.pause(etcd, List.of(disk.nodeId()));
            nodes.setAside(etcd, disk);
            if (hasQuorum) {
                // etcd adds no member while another one is down, so all are removed first.
                List<MemberUrls> urls = MemberUrls.of(seen.etcd(rebuild), seen.now());
                String name = urls.get(seen.disks(rebuild).indexOf(disk)).name();
                nodes.removeMember(etcd, serving.get(0), name);
            }

            stopped.add(disk.nodeId());
        }
        for (MemberDisk disk : seen.disks(rebuild)) {
            if (disk.isStopped(etcd) && !stopped.contains(disk.nodeId())) {
                stopped.add(disk.nodeId());
            }
        }
        if (!stopped.isEmpty()) {
            nodes.startEtcd(etcd, stopped);
        }
    }

    private List<String> servingWithout(MemberDisk disk) throws Halt {
        EtcdCluster etcd = seen.etcd(rebuild);
        List<String> serving = new ArrayList<>(seen.now().serving(etcd));
        serving.remove(disk.nodeId());
        if (serving.size() < etcd.quorum()) {
            seen.record().abandon(rebuild);
            throw new Halt(
                    ProblemCode.STEP_FAILED,
                    etcd.etcd() + " has lost its quorum. Run recover again for a new plan.");
        }
        return serving;
    }

    void replaceDamaged() throws Halt {
        setDamagedAside();
        nodes.awaitMembers(rebuild.etcd(), holders());
        seen.record().finish(rebuild);
    }

    void compact() throws Halt {
        long revision = seen.now().revision(rebuild.etcd()).orElse(0);
        if (revision == 0) {
            throw new Halt(ProblemCode.STEP_FAILED, "No member reports its revision.");
        }
        nodes.compact(rebuild.etcd(), holders().get(0), revision);
    }

    /** A member answers nobody meanwhile, so the leader is last. */
    void defragment() throws Halt {
        List<Node> members = new ArrayList<>(seen.now().nodes());
        members.removeIf(node -> !holders().contains(node.id()));
        members.sort(Comparator.comparing(node -> node.state(rebuild.etcd()) == Node.State.LEADER));
        long live =
                members.stream().mapToLong(node -> node.liveBytes(rebuild.etcd())).max().orElse(0);
        RebuildChecks.checkSpace(rebuild.etcd(), live, seen.now());
        nodes.defragment(rebuild.etcd(), members.stream().map(Node::id).toList());
    }

    /** If the live data does not fit, the next write would raise the alarm again. */
    void disarm() throws Halt {
        for (Node node : seen.now().nodes()) {
            long size = node.databaseBytes(rebuild.etcd());
            long quota = node.quotaBytes(rebuild.etcd());
            if (size >= quota) {
                seen.record().abandon(rebuild);
                throw new Halt(
                        ProblemCode.QUOTA_TOO_SMALL,
                        "The live data of %s needs %d MiB, but its quota is %d MiB."
                                .formatted(rebuild.etcd(), size / MIB, quota / MIB));
            }
        }
        nodes.disarm(rebuild.etcd(), holders().get(0));
        seen.record().finish(rebuild);
    }

    private List<String> holders() {
        return seen.now().holders(seen.etcd(rebuild));
    }
}
