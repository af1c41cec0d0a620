package recovery;

import practice.World;

import scripts.recovery.nodes.NodeCommands;

import support.RecoveryRules;
import support.RestoreFixture;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The functions of {@code runbooks/commands.sh} for nodes that only attach and detach volumes.
 * {@link RecoverOnNodesTest} runs the real ones.
 */
final class SimulatedNodes implements NodeCommands, RecoveryRules.Witness {
    private static final List<String> ETCDS = List.of("main", "events");
    private static final Set<String> READING =
            Set.of(
                    "describe_node",
                    "check_tools",
                    "data_hashes",
                    "can_detach",
                    "save_logs",
                    "on_node",
                    "on_nodes",
                    "wait_until",
                    "wait_for_members");

    /** The functions that were called and can change something. */
    final List<String> calls = new ArrayList<>();

    final Set<String> unreachable = new HashSet<>();
    final Set<String> stoppedApiServers = new HashSet<>();
    final Set<String> unreadyApiServers = new HashSet<>();

    /** Volumes without a member. As with an older etcd-manager, none is filled unaided. */
    final Set<String> emptyVolumes = new HashSet<>();

    /** Functions that fail without any effect. */
    final Set<String> failing = new HashSet<>();

    /** Lines that every node reports in place of its usual ones. */
    final List<String> reported = new ArrayList<>();

    /** Whether main has no leader when it is first asked. */
    boolean isLeaderlessAtFirst;

    int awaitedReads;
    boolean hasDifferentData;
    Map<String, String> lastVariables = Map.of();

    /** What main does whatever its volumes suggest. Empty: it serves if a quorum has volumes. */
    Optional<Boolean> mainServes = Optional.empty();

    /** Functions that report success and do nothing. */
    final Set<String> ineffective = new HashSet<>();

    /** Runs after each function that can change something. */
    Consumer<String> afterCall = function -> {};

    private final Set<String> stoppedManagers = new HashSet<>();
    private final RestoreFixture account;
    private final RecordsAndLocks stored;

    SimulatedNodes(RestoreFixture account) {
        this.account = account;
        stored = new RecordsAndLocks(account.cloud().clock());
    }

    @Override
    public synchronized boolean run(
            Map<String, String> variables, List<String> call, Consumer<String> output) {
        lastVariables = variables;
        String function = call.get(0);
        List<String> nodes = call.stream().filter(word -> word.startsWith("i-")).toList();
        String named = variables.get("ETCD");
        List<String> etcds = List.of((named.isEmpty() ? "main" : named).split(" "));
        if (nodes.stream().anyMatch(unreachable::contains)) {
            output.accept("ssh: connect to host 172.20.0.5 port 22: Connection timed out");
            return false;
        }
        if (RecordsAndLocks.handles(call)) {
            return stored.run(call, node -> List.of());
        }
        if (failing.contains(function)) {
            output.accept(function + " went wrong");
            afterCall.accept(function);
            return false;
        }
        if (call.contains("api_servers_ready")
                && nodes.stream().anyMatch(unreadyApiServers::contains)) {
            output.accept("the API server is not ready. Failed checks: informer-sync");
            output.accept("Timed out after 300 s: api_servers_ready");
            return false;
        }
        if (hasDifferentData && (call.contains("same_data") || call.contains("wait_for_members"))) {
            output.accept("main: DIFFERENT DATA");
            return false;
        }
        if (!ineffective.contains(function)) {
            act(function, nodes, etcds, output);
        }
        if (function.equals("describe_node") && isLeaderlessAtFirst) {
            if (call.contains("--no-wait")) {
                List.of("main.serves=", "main.read_skipped=yes").forEach(output);
            } else {
                awaitedReads++;
            }
        }
        if (call.contains("api_servers_ready")) {
            afterCall.accept("api_servers_ready");
        }
        if (!READING.contains(function)) {
            calls.add(function);
            afterCall.accept(function);
        }
        boolean needsLeader =
                Set.of("start_quorum", "start_all", "wait_for_leader", "wait_for_members")
                        .contains(function);
        return !needsLeader || etcds.stream().allMatch(this::serves);
    }

    private void act(
            String function, List<String> nodes, List<String> etcds, Consumer<String> out) {
        for (String node : nodes) {
            switch (function) {
                case "describe_node" -> describe(node, out);
                case "on_node" -> out.accept("rafthttp: dial tcp: no route to host");
                case "stop_etcd" -> etcds.forEach(etcd -> stop(node, etcd));
                case "start_quorum", "start_all" -> etcds.forEach(etcd -> start(node, etcd));
                case "wait_for_members" ->
                        held(node, etcds.get(0)).ifPresent(v -> emptyVolumes.remove(v.id()));
                default -> {}
            }
        }
        if (function.equals("start_all") || function.equals("start_api_servers")) {
            nodes.forEach(stoppedApiServers::remove);
        }
    }

    private void describe(String node, Consumer<String> out) {
        List.of("identified=yes", "booted=yes", "runtime=ctr").forEach(out);
        out.accept("api_server=" + (stoppedApiServers.contains(node) ? "" : "12"));
        boolean isReady = !stoppedApiServers.contains(node) && !unreadyApiServers.contains(node);
        out.accept("api_ready=" + (isReady && serves("main") ? "yes" : ""));
        out.accept("empty_volumes=" + String.join(" ", emptyVolumes));
        for (String etcd : ETCDS) {
            out.accept(etcd + ".manager=" + (stoppedManagers.contains(node + etcd) ? "" : "33"));
            out.accept(
                    etcd
                            + ".store=s3://my-kops-state/"
                            + RestoreFixture.C
                            + "/backups/etcd/"
                            + etcd);
            if (held(node, etcd).filter(v -> !emptyVolumes.contains(v.id())).isPresent()) {
                out.accept(etcd + ".process=34");
                out.accept(etcd + ".status=[{\"Status\":{\"header\":{\"revision\":7}}}]");
                out.accept(etcd + ".serves=" + (serves(etcd) ? "yes" : ""));
            }
        }
        stored.describe(node, List.of(), out);
        reported.forEach(out);
    }

    private boolean serves(String etcd) {
        boolean hasQuorum =
                volumes(etcd).stream().filter(v -> !v.attachedTo().isEmpty()).count() > 1;
        return mainServes.filter(any -> etcd.equals("main")).orElse(hasQuorum);
    }

    private void stop(String node, String etcd) {
        stoppedApiServers.add(node);
        stoppedManagers.add(node + etcd);
        held(node, etcd).ifPresent(v -> account.ec2().detachVolume(r -> r.volumeId(v.id())));
        settle();
    }

    private void start(String node, String etcd) {
        stoppedManagers.remove(node + etcd);
        String zone = account.now().instance(node).zone();
        String device = etcd.equals("main") ? "/dev/xvdy" : "/dev/xvdz";
        for (World.Volume volume : volumes(etcd)) {
            if (volume.zone().equals(zone) && held(node, etcd).isEmpty()) {
                account.ec2()
                        .attachVolume(r -> r.volumeId(volume.id()).instanceId(node).device(device));
                settle();
            }
        }
    }

    private void settle() {
        account.cloud().clock().advance(Duration.ofSeconds(10));
    }

    private Optional<World.Volume> held(String node, String etcd) {
        return volumes(etcd).stream().filter(v -> v.attachedTo().equals(node)).findFirst();
    }

    private List<World.Volume> volumes(String etcd) {
        return account.cloud().volumes().stream()
                .filter(volume -> volume.tags().containsKey("k8s.io/etcd/" + etcd))
                .toList();
    }

    @Override
    public Optional<RecoveryRules.Facts> facts() {
        boolean cannotStartApi =
                failing.contains("start_api_servers") || ineffective.contains("start_api_servers");
        boolean runsApi =
                volumes("main").stream()
                        .map(World.Volume::attachedTo)
                        .anyMatch(node -> !node.isEmpty() && !stoppedApiServers.contains(node));
        return Optional.of(
                new RecoveryRules.Facts(
                        ETCDS.stream().allMatch(this::serves),
                        runsApi || cannotStartApi,
                        !hasDifferentData,
                        false));
    }
}
