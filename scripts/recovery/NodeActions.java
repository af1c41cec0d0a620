package scripts.recovery;

import static scripts.recovery.NodeCommands.call;

import cluster.ProblemCode;

import steps.NodeStep;

import store.BackupStore;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What a confirmed recovery does on the nodes. Each action shows its progress, and halts the
 * recovery if it fails.
 */
record NodeActions(NodeCommands commands, Path evidence, Progress progress) {
    void execute(NodeStep step) throws Halt {
        run(step.etcds(), step.words());
    }

    void saveMember(String etcd, String node) throws Halt {
        run(List.of(etcd), List.of("save_members", node));
    }

    void keepBackup(BackupStore store) throws Halt {
        run(List.of(store.etcd()), List.of("keep_backup", store.url()));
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
        Map<String, String> variables =
                Map.of("ETCD", String.join(" ", etcds), "EVIDENCE", evidence.toString());
        List<String> lines = new ArrayList<>();
        Consumer<String> shown = progress::detail;
        boolean isSuccess = commands.run(variables, call, shown.andThen(lines::add));
        Optional<String> failure = new NodeCommands.Output(isSuccess, lines).failure();
        if (failure.isPresent()) {
            throw new Halt(ProblemCode.STEP_FAILED, failure.get());
        }
    }
}
