package nodes;

import scripts.recovery.nodes.NodeCommands.Exit;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * One call of a shell function, without the functions that only repeat it or send it to a node.
 *
 * @param arguments all but the nodes
 * @param output gets each line of stdout
 * @param messages gets each line of stderr
 */
public record Call(
        String function,
        List<String> nodes,
        List<String> arguments,
        Map<String, String> variables,
        Consumer<String> output,
        Consumer<String> messages) {
    private static final Set<String> CHANGING =
            Set.of(
                    "save_members",
                    "keep_backup",
                    "request_nodes",
                    "release_volumes",
                    "release_failed",
                    "force_detach",
                    "stop_api_servers",
                    "start_api_servers",
                    "pause_etcd",
                    "stop_manager",
                    "stop_etcd",
                    "start_etcd",
                    "start_quorum",
                    "start_all",
                    "restart_etcd",
                    "detach_unused",
                    "stage_database",
                    "discard_staged",
                    "switch_member",
                    "revert_member",
                    "write_first_state",
                    "set_aside",
                    "set_files_aside",
                    "remove_member",
                    "compact_here",
                    "defragment",
                    "disarm_corrupt",
                    "set_trashcan_aside",
                    "disarm_here");

    static Call parse(
            Map<String, String> variables,
            List<String> line,
            Consumer<String> output,
            Consumer<String> messages) {
        List<String> words =
                new ArrayList<>(
                        line.subList(line.get(0).equals("wait_until") ? 2 : 0, line.size()));
        words.removeAll(List.of("call_node", "call_node_repeatably", "call_nodes", "--"));
        List<String> nodes = words.stream().filter(word -> word.startsWith("i-")).toList();
        words.removeAll(nodes);
        return new Call(words.remove(0), nodes, words, variables, output, messages);
    }

    public boolean is(String... functions) {
        return List.of(functions).contains(function);
    }

    /** Whether it can change something other than the record and the lock. */
    public boolean changes() {
        return CHANGING.contains(function);
    }

    public String argument(int index) {
        return arguments.get(index);
    }

    public List<String> etcds() {
        return List.of(variable("ETCD").orElse("main").split(" "));
    }

    Optional<String> variable(String name) {
        return Optional.ofNullable(variables.get(name)).filter(value -> !value.isEmpty());
    }

    Exit succeed(String... lines) {
        List.of(lines).forEach(output);
        return Exit.SUCCESS;
    }

    Exit fail(String reason) {
        messages.accept(reason);
        return Exit.FAILURE;
    }
}
