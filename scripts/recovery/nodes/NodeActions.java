package scripts.recovery.nodes;

import static scripts.recovery.nodes.NodeCommands.call;
import static scripts.recovery.nodes.NodeCommands.onNode;
import static scripts.recovery.nodes.NodeCommands.onNodes;

import aws.Connection;

import scripts.recovery.state.Halt;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberUrls;
import scripts.recovery.state.Peer;
import scripts.recovery.state.UnusableCopy;
import scripts.recovery.state.VolumeUsers;

import store.BackupStore;

import tags.ProblemCode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a confirmed recovery does on the nodes. Each action shows its progress, and halts the
 * recovery if it fails.
 *
 * @param runId of the run that holds the lock
 */
public record NodeActions(
        NodeCommands commands, Path evidence, String runId, Consumer<String> progress) {
    /** With this variable, a wait returns after a part of its time. It has the seconds so far. */
    private static final String WAITED = "ETCD_OPS_WAITED";

    /** Whether a database came from the volume to which it goes, so that it need not be sent. */
    public enum Origin {
        ELSEWHERE,
        /** From the files of its member, which may have changed since. */
        MEMBER,
        /** Its node has just replayed it. */
        INBOX;

        private Map<String, String> variables() {
            return Map.of("ETCD_OPS_ORIGIN", name().toLowerCase(Locale.ROOT));
        }
    }

    /** A member for which a database is staged. */
    public record Recipient(MemberDisk disk, MemberUrls urls, Origin origin) {}

    public void stopApiServers(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "stop_api_servers"));
    }

    /** The volumes stay mounted. */
    public void pauseEtcd(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "pause_etcd"));
    }

    /** The same, while the API servers keep running. */
    public void stopManagers(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), onNodes(nodes, "stop_manager"));
    }

    public void stopAndDetach(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "stop_etcd"));
    }

    /** Stops etcd and unmounts its failed volume. The API server keeps running. */
    public void releaseFailed(String etcd, String node, String volume) throws Halt {
        run(List.of(etcd), onNode(node, "release_failed", volume));
    }

    /** The processes that keep a volume mounted. Throws if the node cannot be asked. */
    public VolumeUsers usersOf(String volume, String node) throws Halt {
        NodeCommands.Output answer =
                commands.run(
                        Map.of(NodeCommands.FRAMED, "yes"), onNode(node, "volume_users", volume));
        answer.haltIfFailed();
        Fields fields = Fields.of(answer.data());
        return new VolumeUsers(node, fields.all("process"), fields.all("pod"));
    }

    /** Throws if the AWS CLI cannot reach EC2, or may not detach the volume. */
    public void checkDetach(String volume) throws Halt {
        run(List.of(), List.of("can_detach", volume));
    }

    /** It succeeds if the volume can be retired, even if EC2 has not detached it. */
    public void forceDetach(String volume) throws Halt {
        run(List.of(), List.of("force_detach", volume));
    }

    public void startEtcd(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "start_etcd"));
    }

    /** Does not wait for etcd-manager, so that those of several etcd clusters start together. */
    public void beginStartingEtcd(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "start_etcd"), Map.of("ETCD_OPS_NO_WAIT", "yes"))
                .haltIfFailed();
    }

    /** Does not wait for the node. Returns why the request failed. */
    public Optional<String> requestNode(String zone) {
        return run(List.of(), List.of("request_nodes", zone), Map.of()).failure();
    }

    /** What Auto Scaling says about its latest attempt in this zone. */
    public String launchStatus(String zone) {
        NodeCommands.Output answer =
                commands.run(Map.of("ETCD", "main"), List.of("launch_status", zone));
        return answer.failure().orElse(String.join(" ", answer.data()));
    }

    /** Waits for a part of the time limit. Returns whether all have mounted a volume. */
    public boolean awaitMounts(String etcd, List<String> nodes, Duration waited) throws Halt {
        return await(etcd, call(nodes, "wait_until", "300", "have_mounted"), waited);
    }

    /**
     * The peer URLs of all members, as this member's etcd knows them. Empty if it has not answered
     * within a part of the time limit.
     */
    public Optional<Set<String>> knownPeers(
            String etcd, MemberDisk member, String peerPort, Duration waited) throws Halt {
        List<String> call = new ArrayList<>(List.of("wait_until", "300"));
        call.addAll(onVolume(member, "known_members", member.state().token(), peerPort));
        NodeCommands.Output answer =
                commands.run(Map.of("ETCD", etcd, WAITED, Long.toString(waited.toSeconds())), call);
        answer.messages().forEach(progress);
        if (!hasEnded(answer)) {
            return Optional.empty();
        }
        List<Peer> peers =
                answer.data().stream()
                        .flatMap(line -> EtcdJson.peers(line).stream())
                        .findFirst()
                        .orElseThrow(() ->
                                new Halt(
                                        ProblemCode.STEP_FAILED, "etcd did not list its members."));
        Set<String> urls = new TreeSet<>();
        peers.forEach(peer -> urls.addAll(peer.urls()));
        return Optional.of(urls);
    }

    public void writeFirstState(String etcd, MemberDisk member, String state) throws Halt {
        run(List.of(etcd), onVolume(member, "write_first_state", state));
    }

    public void switchMember(String etcd, MemberDisk member, String token, String state)
            throws Halt {
        run(List.of(etcd), onVolume(member, "switch_member", token, state));
    }

    public void revertMember(String etcd, MemberDisk member, String token) throws Halt {
        run(List.of(etcd), onVolume(member, "revert_member", token));
    }

    public void discardStaged(String etcd, MemberDisk member) throws Halt {
        run(List.of(etcd), onVolume(member, "discard_staged"));
    }

    public void writeRecord(List<String> nodes, byte[] file) throws Halt {
        String encoded = Base64.getEncoder().encodeToString(file);
        run(List.of(), onNodes(nodes, "write_record", encoded));
    }

    public void setAside(String etcd, MemberDisk member) throws Halt {
        run(List.of(etcd), onVolume(member, "set_aside"));
    }

    /** Keeps files that etcd-manager cannot read where it does not look. */
    public void setFilesAside(String etcd, MemberDisk member, List<String> files) throws Halt {
        run(List.of(etcd), onVolume(member, "set_files_aside", files.toArray(String[]::new)));
    }

    /** It is repeated, because etcd refuses a change of its members around an election. */
    public void removeMember(String etcd, String servingNode, MemberUrls member) throws Halt {
        run(
                List.of(etcd),
                call(
                        List.of(servingNode, member.name(), member.peer()),
                        "wait_until",
                        "60",
                        "remove_member"));
    }

    public void compact(String etcd, String node, long revision) throws Halt {
        run(List.of(etcd), onNode(node, "compact_here", Long.toString(revision)));
    }

    public void defragment(String etcd, List<String> nodesInOrder) throws Halt {
        run(List.of(etcd), call(nodesInOrder, "defragment"));
    }

    public void disarm(String etcd, String node) throws Halt {
        run(List.of(etcd), onNode(node, "disarm_here"));
    }

    public void disarmCorrupt(String etcd, String node) throws Halt {
        run(List.of(etcd), onNode(node, "disarm_corrupt"));
    }

    public void acceptData(List<String> nodes) throws Halt {
        run(List.of(), onNodes(nodes, "set_trashcan_aside"));
    }

    /** Has this member's node apply the WAL in a member's files. */
    public void replay(
            String etcd, MemberDisk on, Origin origin, String version, Path files, Path to)
            throws Halt, UnusableCopy {
        List<String> where = List.of(on.nodeId(), on.volumeId(), version);
        NodeCommands.Output result =
                run(
                        List.of(etcd),
                        call(where, "replay_member", files.toString(), to.toString()),
                        origin.variables());
        if (result.exit() == NodeCommands.Exit.COPY_UNUSABLE) {
            throw new UnusableCopy(result.failure().orElseThrow());
        }
        result.haltIfFailed();
    }

    /** Lets the member's node replay and stage data after its etcd-manager has stopped. */
    public void keepReplayPrograms(String etcd, MemberDisk member, String version) throws Halt {
        run(List.of(etcd), onVolume(member, "keep_replay_programs", version));
    }

    /**
     * Restores a database on several members at once.
     *
     * @param revision to bump it to; 0 to keep it
     * @param all the members of the new cluster, including the absent ones
     */
    public void stage(
            String etcd,
            Path database,
            ManagerState state,
            long revision,
            List<Recipient> members,
            List<MemberUrls> all)
            throws Halt, UnusableCopy {
        List<String> peers = all.stream().map(each -> each.name() + "=" + each.peer()).toList();
        List<Supplier<NodeCommands.Output>> results = new ArrayList<>();
        for (Recipient member : members) {
            List<String> arguments =
                    List.of(
                            member.disk.volumeId(),
                            state.version(),
                            state.token(),
                            Long.toString(revision),
                            member.urls.name(),
                            member.urls.peer(),
                            String.join(",", peers));
            List<String> call =
                    call(arguments, "stage_database", database.toString(), member.disk.nodeId());
            results.add(
                    Connection.beside(() -> run(List.of(etcd), call, member.origin.variables())));
        }
        List<NodeCommands.Output> outputs = results.stream().map(Supplier::get).toList();
        // If any node can restore it, the database is not at fault.
        if (outputs.stream().allMatch(output -> output.exit() == NodeCommands.Exit.COPY_UNUSABLE)) {
            throw new UnusableCopy(outputs.get(0).failure().orElseThrow());
        }
        for (NodeCommands.Output output : outputs) {
            output.haltIfFailed();
        }
    }

    private static List<String> onVolume(MemberDisk member, String function, String... arguments) {
        List<String> call = onNode(member.nodeId(), function, member.volumeId());
        call.addAll(List.of(arguments));
        return call;
    }

    public void saveMember(String etcd, String node) throws Halt {
        run(List.of(etcd), List.of("save_members", node));
    }

    public void keepBackup(BackupStore store, String name) throws Halt {
        run(List.of(store.etcd()), List.of("keep_backup", store.url(), name));
    }

    public void awaitBoot(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "wait_until", "600", "nodes_have_booted"));
    }

    /** Detaches the volumes of all etcd clusters from stopped nodes. */
    public void releaseVolumes(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "release_volumes"));
    }

    /** Waits for a part of the time limit. Returns whether one of the members serves. */
    public boolean awaitLeader(String etcd, List<String> nodes, Duration waited) throws Halt {
        return await(etcd, call(nodes, "wait_for_leader"), waited);
    }

    /** The same for identical data on all of them. */
    public boolean awaitMembers(String etcd, List<String> nodes, Duration waited) throws Halt {
        return await(etcd, call(nodes, "wait_for_members"), waited);
    }

    private boolean await(String etcd, List<String> call, Duration waited) throws Halt {
        return hasEnded(
                run(List.of(etcd), call, Map.of(WAITED, Long.toString(waited.toSeconds()))));
    }

    private static boolean hasEnded(NodeCommands.Output result) throws Halt {
        if (result.exit() == NodeCommands.Exit.STILL_WAITING) {
            return false;
        }
        result.haltIfFailed();
        return true;
    }

    public void startApiServers(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "start_api_servers"));
    }

    /** Waits for a part of the time limit. Returns whether all are ready. */
    public boolean awaitApiServers(List<String> nodes, Duration waited) throws Halt {
        return await("main", call(nodes, "wait_until", "300", "api_servers_ready"), waited);
    }

    public void syncFiles(List<String> nodes) throws Halt {
        run(List.of(), onNodes(nodes, "sync"));
    }

    private void run(List<String> etcds, List<String> call) throws Halt {
        run(etcds, call, Map.of()).haltIfFailed();
    }

    private NodeCommands.Output run(
            List<String> etcds, List<String> call, Map<String, String> more) {
        Map<String, String> variables =
                new HashMap<>(
                        Map.of(
                                "ETCD",
                                String.join(" ", etcds),
                                "EVIDENCE",
                                evidence.toString(),
                                NodeLocks.RUN,
                                runId));
        variables.putAll(more);
        return commands.run(variables, call, progress);
    }
}
