package scripts.recovery;

import static scripts.recovery.NodeCommands.call;

import aws.Connection;

import cluster.ProblemCode;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import report.CommandWords;

import steps.NodeStep;

import store.BackupStore;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * What a confirmed recovery does on the nodes. Each action shows its progress, and halts the
 * recovery if it fails.
 */
record NodeActions(NodeCommands commands, Path evidence, Progress progress) {
    /** A member for which a database is staged. */
    record Staging(MemberDisk disk, MemberUrls urls) {}

    /**
     * @param holdsApiServers whether they stay off, even if the step would start them
     */
    void execute(NodeStep step, boolean holdsApiServers) throws Halt {
        run(step.etcds(), step.words(), holdsApiServers).haltIfFailed();
    }

    void stopApiServers(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "stop_api_servers"));
    }

    /** The volumes stay mounted. */
    void pauseEtcd(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "pause_etcd"));
    }

    void stopAndDetach(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "stop_etcd"));
    }

    void startEtcd(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "start_etcd"));
    }

    void launch(List<String> zones) throws Halt {
        run(List.of(), call(zones, "start_nodes"));
        awaitBoot();
    }

    void awaitMounts(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "wait_until", "300", "have_mounted"));
    }

    void removeEmptyKeys(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "on_nodes", "remove_empty_keys"));
    }

    /** The peer URLs of all members, as this member's etcd knows them. */
    Set<String> knownPeers(String etcd, MemberDisk member, String peerPort) throws Halt {
        List<String> call = new ArrayList<>(List.of("wait_until", "300"));
        call.addAll(onVolume(member, "known_members", member.state().token(), peerPort));
        List<String> lines = new ArrayList<>();
        Consumer<String> output =
                line -> {
                    lines.add(line);
                    if (!line.startsWith("[")) {
                        progress.detail(line);
                    }
                };
        boolean isSuccess = commands.run(Map.of("ETCD", etcd), call, output);
        new NodeCommands.Output(isSuccess, lines).haltIfFailed();
        Set<String> urls = new TreeSet<>();
        try {
            for (JsonNode peer : new ObjectMapper().readTree(lines.get(lines.size() - 1))) {
                peer.path("peerURLs").forEach(url -> urls.add(url.asText()));
            }
        } catch (JsonProcessingException garbled) {
            throw new Halt(ProblemCode.STEP_FAILED, "etcd did not list its members.");
        }
        return urls;
    }

    void writeFirstState(String etcd, MemberDisk member, String state) throws Halt {
        run(List.of(etcd), onVolume(member, "write_first_state", state));
    }

    void switchMember(String etcd, MemberDisk member, String token, String state) throws Halt {
        run(List.of(etcd), onVolume(member, "switch_member", token, state));
    }

    /** Fails if the stopped member has a write after this revision. */
    void checkEndedAt(String etcd, MemberDisk member, long revision) throws Halt {
        run(
                List.of(etcd),
                onVolume(member, "has_ended_at", member.state().token(), Long.toString(revision)));
    }

    void setAside(String etcd, MemberDisk member) throws Halt {
        run(List.of(etcd), onVolume(member, "set_aside"));
    }

    void removeMember(String etcd, String servingNode, String name) throws Halt {
        run(List.of(etcd), List.of("remove_member", servingNode, name));
    }

    void compact(String etcd, String node, long revision) throws Halt {
        run(List.of(etcd), List.of("on_node", node, "compact_here", Long.toString(revision)));
    }

    void defragment(String etcd, List<String> nodesInOrder) throws Halt {
        run(List.of(etcd), call(nodesInOrder, "defragment"));
    }

    void disarm(String etcd, String node) throws Halt {
        run(List.of(etcd), List.of("on_node", node, "disarm_here"));
    }

    void fetchDatabase(String etcd, String node, Path to) throws Halt {
        run(List.of(etcd), List.of("fetch_database", to.toString(), node));
    }

    /** Has this member's node apply the WAL in a member's files. */
    void replay(String etcd, MemberDisk on, String version, Path files, Path to) throws Halt {
        List<String> where = List.of(on.nodeId(), on.volumeId(), CommandWords.quoted(version));
        run(List.of(etcd), call(where, "replay_member", files.toString(), to.toString()));
    }

    /**
     * Restores a database on all members at once.
     *
     * @param revision to bump it to; 0 to keep it
     */
    void stage(String etcd, Path database, ManagerState state, long revision, List<Staging> members)
            throws Halt {
        List<String> peers =
                members.stream().map(each -> each.urls.name() + "=" + each.urls.peer()).toList();
        List<Supplier<NodeCommands.Output>> results = new ArrayList<>();
        for (Staging member : members) {
            List<String> arguments =
                    quoted(
                            member.disk.volumeId(),
                            state.version(),
                            state.token(),
                            Long.toString(revision),
                            member.urls.name(),
                            member.urls.peer(),
                            String.join(",", peers));
            List<String> call =
                    call(arguments, "stage_database", database.toString(), member.disk.nodeId());
            results.add(Connection.beside(() -> run(List.of(etcd), call, false)));
        }
        for (NodeCommands.Output result : results.stream().map(Supplier::get).toList()) {
            result.haltIfFailed();
        }
    }

    private static List<String> onVolume(MemberDisk member, String function, String... arguments) {
        return call(quoted(arguments), "on_node", member.nodeId(), function, member.volumeId());
    }

    /** The shell on the node reads these words, and some come from tags or from a volume. */
    private static List<String> quoted(String... words) {
        return Stream.of(words).map(CommandWords::quoted).toList();
    }

    void saveMember(String etcd, String node) throws Halt {
        run(List.of(etcd), List.of("save_members", node));
    }

    void keepBackup(BackupStore store, String name) throws Halt {
        run(List.of(store.etcd()), List.of("keep_backup", store.url(), name));
    }

    void awaitBoot() throws Halt {
        run(List.of(), List.of("wait_until", "600", "nodes_have_booted"));
    }

    void awaitLeader(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "wait_for_leader"));
    }

    /** Waits for identical data, and replaces members whose volume is empty. */
    void awaitMembers(String etcd, List<String> nodes) throws Halt {
        run(List.of(etcd), call(nodes, "wait_for_members"));
    }

    void startApiServers(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "start_api_servers"));
    }

    void awaitApiServers(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "wait_until", "300", "api_servers_ready"));
    }

    void syncFiles(List<String> nodes) throws Halt {
        run(List.of(), call(nodes, "on_nodes", "sync"));
    }

    private void run(List<String> etcds, List<String> call) throws Halt {
        run(etcds, call, false).haltIfFailed();
    }

    private NodeCommands.Output run(
            List<String> etcds, List<String> call, boolean holdsApiServers) {
        Map<String, String> variables =
                Map.of(
                        "ETCD", String.join(" ", etcds),
                        "EVIDENCE", evidence.toString(),
                        "HOLD_API_SERVERS", holdsApiServers ? "yes" : "");
        List<String> lines = new ArrayList<>();
        Consumer<String> shown = progress::detail;
        boolean isSuccess = commands.run(variables, call, shown.andThen(lines::add));
        return new NodeCommands.Output(isSuccess, lines);
    }
}
