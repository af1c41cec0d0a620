package nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;

import cluster.CommandWords;

import node.EtcdClient;

import scripts.recovery.nodes.NodeCommands.Exit;

import support.Await;
import support.Processes;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;

/** The functions of {@code runbooks/commands.sh} that concern a {@link LocalEtcd}. */
record LocalFunctions(Call call, LocalEtcd etcd, Waits waits) {
    /** Empty if the simulated nodes must run it too. */
    Optional<Exit> run() throws Exception {
        if (call.is("pause_etcd", "stop_manager", "start_etcd")) {
            for (LocalMember member : members()) {
                member.isStopped = !call.is("start_etcd");
                if (member.isStopped || !member.runs()) {
                    member.kill();
                }
            }
            etcd.settle();
            return Optional.empty();
        }
        return Optional.ofNullable(exit());
    }

    private Exit exit() throws Exception {
        return switch (call.function()) {
            case "wait_for_leader" ->
                    await(300, () -> members().stream().anyMatch(LocalMember::serves));
            case "wait_for_members", "same_data" -> await(600, this::haveSameData);
            case "known_members" -> knownMembers();
            case "data_hashes" -> hashes();
            case "defragment" -> defragment();
            case "remove_member" -> remove();
            case "fetch_wal" ->
                    onVolume("for n in 1 2; do wal_file $2 $3 $n >\"$1/$n.gz\" || exit; done");
            case "fetch_member" ->
                    onVolume(
                            "mkdir \"$1/data\" && member_files $2 $3 $4 | tar -xzf - -C \"$1/data\"");
            case "fetch_database" -> onVolume("save_data gzip -1 >\"$1\"");
            case "replay_member" ->
                    onVolume(
                            "cp -R \"$1/data\" \"$(open_inbox $3)\" && replay_inbox $3 $4 >\"$2\"");
            case "stage_database" ->
                    onVolume(
                            (call.variable("ETCD_OPS_ORIGIN").equals(Optional.of("inbox"))
                                            ? ""
                                            : "gzip -dc <\"$1\" >\"$(open_inbox $2)/db\" && ")
                                    + "shift && stage_member \"$@\"");
            case "write_first_state" -> thenSettle(onVolume("write_first_state \"$@\""));
            case "check_files",
                    "restore_support",
                    "discard_staged",
                    "switch_member",
                    "revert_member",
                    "set_aside",
                    "set_files_aside",
                    "keep_replay_programs",
                    "last_entries",
                    "find_entries",
                    "compact_here",
                    "disarm_here",
                    "disarm_corrupt",
                    "list_keys",
                    "page_checksums",
                    "key_checksums" ->
                    onVolume(call.function() + " \"$@\"");
            case "stop_etcd", "start_all", "start_quorum", "restart_etcd" ->
                    throw new AssertionError(
                            call.function() + " is for volumes, and none has changed");
            default -> null;
        };
    }

    private List<LocalMember> members() {
        return etcd.members.stream().filter(member -> call.nodes().contains(member.node)).toList();
    }

    private Exit thenSettle(Exit exit) throws Exception {
        etcd.settle();
        return exit;
    }

    private Exit await(int limit, Callable<Boolean> condition) throws Exception {
        if (!condition.call()) {
            etcd.settle();
        }
        return condition.call()
                ? Exit.SUCCESS
                : waits.part(call, limit, "the members do not serve the same data");
    }

    private boolean haveSameData() throws Exception {
        Set<String> hashes = new HashSet<>();
        for (LocalMember member : members()) {
            if (!member.serves()) {
                return false;
            }
            hashes.add(member.shell("hash_pages 0").out());
        }
        return hashes.size() == 1;
    }

    private Exit hashes() throws Exception {
        for (LocalMember member : members().stream().filter(LocalMember::serves).toList()) {
            String hash = member.shell("hash_pages " + call.argument(0)).out().strip();
            call.succeed(member.node + " " + hash + " 0");
        }
        return Exit.SUCCESS;
    }

    private Exit defragment() throws Exception {
        for (LocalMember member : members()) {
            assertEquals(0, member.shell("defragment_here").code());
        }
        return Exit.SUCCESS;
    }

    private Exit knownMembers() {
        return members()
                .get(0)
                .knownMembers()
                .map(call::succeed)
                .orElseGet(() -> waits.part(call, 300, "curl: (7) Failed to connect"));
    }

    private Exit remove() throws Exception {
        EtcdClient client = members().get(0).client;
        Await.until("a leader", members().get(0)::serves);
        for (EtcdClient.Member member : client.members()) {
            if (member.peerUrl().equals(LocalMember.local(call.argument(1)))) {
                client.removeMember(member.id());
            }
        }
        return Exit.SUCCESS;
    }

    private Exit onVolume(String script) throws Exception {
        String arguments =
                call.arguments().stream()
                        .map(CommandWords::quoted)
                        .collect(Collectors.joining(" "));
        Processes.Ended ended =
                members().get(0).shell("set -- " + LocalMember.local(arguments) + "; " + script);
        ended.out().lines().forEach(call.output());
        ended.err().lines().forEach(call.messages());
        return switch (ended.code()) {
            case 0 -> Exit.SUCCESS;
            case 65 -> Exit.COPY_UNUSABLE;
            default -> Exit.FAILURE;
        };
    }
}
