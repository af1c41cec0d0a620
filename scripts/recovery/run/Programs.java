package scripts.recovery.run;

import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberDisk.Kind;
import scripts.recovery.state.Node;
import scripts.recovery.state.Observation;

import java.util.ArrayList;
import java.util.List;

/** Stops and starts etcd and the API servers. Every stop is recorded before it happens. */
record Programs(Watch seen, NodeActions nodes, Journal journal, MemberWaits waits) {
    /** Also those without a process: the kubelet restarts them as soon as etcd is back. */
    void stopApiServers() throws Halt {
        stopApiServers(seen.now().nodeIds());
    }

    void stopApiServers(List<String> all) throws Halt {
        if (!all.isEmpty()) {
            stopping(all, List.of());
            nodes.stopApiServers(all);
        }
    }

    /** The volumes stay mounted. */
    void pause(String etcd, List<String> ids) throws Halt {
        stopping(ids, List.of(etcd));
        List<String> startable = startable(etcd, ids);
        if (!startable.isEmpty()) {
            nodes.pauseEtcd(etcd, startable);
        }
    }

    /** The same, but only main takes the API servers with it. */
    void pauseForSwitch(String etcd, List<String> ids) throws Halt {
        if (etcd.equals("main")) {
            pause(etcd, ids);
            return;
        }

        seen.record().of(etcd).stopped(true);
        journal.save();
        ids.forEach(node -> seen.stopped().stopping(node, etcd));
        List<String> startable = startable(etcd, ids);
        if (!startable.isEmpty()) {
            nodes.stopManagers(etcd, startable);
        }
    }

    /** A failure on some nodes is no reason to stop, if a quorum has its etcd-manager. */
    void startQuorum(String etcd, List<String> ids) throws Halt {
        List<String> startable = startable(etcd, ids);
        try {
            if (!startable.isEmpty()) {
                nodes.startEtcd(etcd, startable);
            }
        } catch (Halt failed) {
            Observation now = seen.look();
            if (now.reachable().size() - now.withoutManager(etcd).size()
                    < now.etcd(etcd).quorum()) {
                throw failed;
            }
        }
    }

    private List<String> startable(String etcd, List<String> ids) {
        List<String> startable = new ArrayList<>(ids);
        seen.now().nodes().stream()
                .filter(node -> node.member(etcd).cannotStart())
                .map(Node::id)
                .forEach(startable::remove);
        return startable;
    }

    /** Moves files that etcd-manager cannot read, and restarts it so that it does not back off. */
    void restartWithout(List<String> files, String etcd, MemberDisk member) throws Halt {
        nodes.setFilesAside(etcd, member, files);
        if (member.node().orElseThrow().member(etcd).hasManifest()) {
            nodes.startEtcd(etcd, List.of(member.nodeId()));
        }
    }

    void stopAndDetach(String etcd, List<String> ids) throws Halt {
        stopping(ids, List.of(etcd));
        nodes.stopAndDetach(etcd, ids);
    }

    /**
     * A wiped member would give the first volume that is remounted a quorum, and the next may have
     * later writes.
     */
    void pauseDamaged(String etcd) throws Halt {
        List<MemberDisk> damaged =
                seen.now().disks(etcd, disk -> disk.is(Kind.DAMAGED) && !disk.isStopped(etcd));
        if (!damaged.isEmpty()) {
            pause(etcd, MemberDisk.nodeIds(damaged));
        }
    }

    /** Its API server keeps running. */
    void restart(String etcd, String node) throws Halt {
        seen.record().of(etcd).stopped(true);
        journal.save();
        nodes.stopManagers(etcd, List.of(node));
        startStopped(etcd, List.of(node));
    }

    /** Stopping etcd on a node also stops its API server. */
    private void stopping(List<String> ids, List<String> etcds) throws Halt {
        seen.record().stoppedApi(true);
        etcds.forEach(etcd -> seen.record().of(etcd).stopped(true));
        journal.save();
        seen.stopped().stopping(ids, etcds, seen.now());
    }

    /** It waits for a leader only if the volumes can have one. */
    void startStopped(String etcd, List<String> ids) throws Halt {
        startQuorum(etcd, ids);
        List<String> voters =
                seen.now().disks(etcd).stream()
                        .filter(disk -> disk.is(Kind.MEMBER))
                        .map(MemberDisk::nodeId)
                        .toList();
        if (voters.size() >= seen.now().etcd(etcd).quorum()) {
            waits.awaitLeader(etcd, voters);
        }
        seen.record().of(etcd).stopped(false);
    }

    /** After an abort, etcd may be as broken as it was before the recovery. */
    void startApiServers() throws Halt {
        Observation now = seen.now();
        nodes.startApiServers(now.allNodes().stream().map(Node::id).toList());
        List<String> working =
                now.nodes().stream()
                        .filter(node ->
                                now.etcdNames().stream()
                                        .allMatch(etcd -> node.member(etcd).serves()))
                        .map(Node::id)
                        .toList();
        if (!working.isEmpty()) {
            waits.onNodes().awaitApiServers(working);
        }
        seen.record().stoppedApi(false);
    }
}
