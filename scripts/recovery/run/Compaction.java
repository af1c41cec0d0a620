package scripts.recovery.run;

import scripts.recovery.copies.RebuildChecks;
import scripts.recovery.nodes.NodeActions;
import scripts.recovery.state.Halt;
import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.Rebuild;

import tags.ProblemCode;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Brings the serving members below their quota. Each method can be repeated. */
record Compaction(Watch seen, NodeActions nodes, Rebuild rebuild) {
    private static final long MIB = 1 << 20;

    void compact() throws Halt {
        long revision = seen.now().revision(rebuild.etcd()).orElse(0);
        if (revision == 0) {
            throw new Halt(ProblemCode.STEP_FAILED, "No member reports its revision.");
        }
        // Each call waits only for the member that it asks (etcd 3.5.35, v3_server.go, Compact).
        for (String node : serving()) {
            nodes.compact(rebuild.etcd(), node, revision);
        }
    }

    /** A member answers nobody meanwhile, so the leader is last. */
    void defragment() throws Halt {
        List<Node> members = new ArrayList<>(seen.now().nodes());
        members.removeIf(node -> !serving().contains(node.id()));
        members.sort(
                Comparator.comparing(
                        node -> node.member(rebuild.etcd()).state() == NodeMember.State.LEADER));
        long live = 0;
        for (Node node : members) {
            live = Math.max(live, node.member(rebuild.etcd()).status().orHalt().liveBytes());
        }
        RebuildChecks.checkSpace(rebuild.etcd(), live, seen.now());
        nodes.defragment(rebuild.etcd(), members.stream().map(Node::id).toList());
    }

    /** If the live data does not fit, the next write would raise the alarm again. */
    void disarm() throws Halt {
        for (String id : serving()) {
            NodeMember member = seen.now().node(id).orElseThrow().member(rebuild.etcd());
            long size = member.status().orHalt().databaseBytes();
            long quota =
                    member.process()
                            .orElseThrow(() ->
                                    new Halt(
                                            ProblemCode.STEP_FAILED,
                                            "etcd has restarted on " + id + "."))
                            .quotaBytes();
            if (size >= quota) {
                seen.record().abandon(rebuild);
                throw new Halt(
                        ProblemCode.QUOTA_TOO_SMALL,
                        "The live data of %s needs %d MiB, but its quota is %d MiB."
                                .formatted(rebuild.etcd(), size / MIB, quota / MIB));
            }
        }
        nodes.disarm(rebuild.etcd(), serving().get(0));
        seen.record().finish(rebuild);
    }

    private List<String> serving() {
        return seen.now().serving(seen.etcd(rebuild));
    }
}
