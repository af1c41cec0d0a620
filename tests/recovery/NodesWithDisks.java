package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import image.Message;

import practice.StateStore;
import practice.World;

import scripts.recovery.nodes.NodeCommands;

import support.RecoveryRules;
import support.RestoreFixture;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Nodes whose volumes hold a state file and data directories. A member serves if a quorum runs with
 * its token. {@link RebuildOnNodesTest} runs the real functions.
 */
final class NodesWithDisks implements NodeCommands, RecoveryRules.Witness {
    static final String OLD = "old";
    static final Set<String> ALL_KEYS = Set.of("/early", "/late");
    static final List<String> ETCDS = List.of("main", "events");

    /** The functions that were called and can change something. */
    final List<String> calls = new ArrayList<>();

    /** By volume, the token in its state file. A volume without one is empty. */
    final Map<String, String> tokens = new HashMap<>();

    /** By node, lines that it reports in place of its usual ones. */
    final Map<String, List<String>> reported = new HashMap<>();

    /** By function, what it prints. */
    final Map<String, String> answers = new HashMap<>(Map.of("restore_support", "bump"));

    final Set<String> unreachable = new HashSet<>();
    final Set<String> failing = new HashSet<>();
    final List<Long> stagedRevisions = new ArrayList<>();
    final Set<String> stoppedApiServers = new HashSet<>();
    long revision = 7;
    long freeKib = 10 << 20;
    long stagedKib = 1024;
    List<String> knownMembers = List.of("a", "b", "c");
    Consumer<String> afterCall = function -> {};

    /** By function, what else it does with the words of its call. */
    final Map<String, Consumer<List<String>>> effects = new HashMap<>();

    /** The etcd versions in the state files that were switched. */
    final Set<String> switchedVersions = new HashSet<>();

    final SimulatedData data = new SimulatedData();
    final RecordsAndLocks stored;

    /** Each is a node and an etcd cluster, joined. */
    final Set<String> stoppedManagers = new HashSet<>();

    /** The same for the etcd-managers whose manifest is gone. They are among the stopped ones. */
    final Set<String> withoutManifest = new HashSet<>();

    /** The same for the members that run, and cannot reach their peers. */
    final Set<String> isolated = new HashSet<>();

    /** In seconds. */
    long longestWait;

    /** By volume and new token, the token that a switch has replaced. */
    final Map<List<String>, String> statesBefore = new HashMap<>();

    /** By snapshot, the token and the keys of its volume when it was taken. */
    final Map<String, Map.Entry<String, Set<String>>> snapshots = new HashMap<>();

    /** Runs after every change, also of the record and the lock. */
    Runnable afterChange = () -> {};

    /** Whether the run was killed, so that its clean-up has no effect either. */
    volatile boolean isDead;

    /** By file on the operator's machine, the keys that were copied to it. */
    private final Map<String, Set<String>> fetched = new HashMap<>();

    private final RestoreFixture account;

    NodesWithDisks(RestoreFixture account) {
        this.account = account;
        stored = new RecordsAndLocks(account.cloud().clock());
        for (World.Volume volume : account.cloud().volumes()) {
            tokens.put(volume.id(), OLD);
            data.put(volume.id(), OLD, ALL_KEYS);
            data.started(volume.id()).add(OLD);
        }
        Map.Entry<String, Set<String>> early = Map.entry(OLD, SimulatedData.BACKED_UP);
        account.cloud().snapshots().forEach(snapshot -> snapshots.put(snapshot.id(), early));
    }

    @Override
    public synchronized boolean run(
            Map<String, String> variables, List<String> call, Consumer<String> output) {
        if (isDead) {
            throw new RecoverFixture.Killed();
        }
        noteSnapshots();
        List<String> words = call.get(0).equals("wait_until") ? call.subList(2, call.size()) : call;
        String function = words.get(0).equals("on_node") ? words.get(2) : words.get(0);
        List<String> nodes = words.stream().filter(word -> word.startsWith("i-")).toList();
        String etcd = variables.get("ETCD").isEmpty() ? "main" : variables.get("ETCD");
        answers.getOrDefault(function, "").lines().forEach(output);
        if (nodes.stream().anyMatch(unreachable::contains)) {
            output.accept("ssh: connect to host 172.20.0.5 port 22: Connection timed out");
            return false;
        }
        if (failing.contains(function)) {
            output.accept(function + " went wrong");
            return false;
        }
        boolean needsManifest = List.of("pause_etcd", "start_etcd").contains(function);
        if (needsManifest
                && nodes.stream().anyMatch(node -> withoutManifest.contains(node + etcd))) {
            output.accept("no etcd-" + etcd + " manifest");
            return false;
        }
        if (stored.refuses(variables, nodes, output)) {
            return false;
        }
        if (RecordsAndLocks.handles(call)) {
            boolean isSuccess = stored.run(call, this::mounted);
            afterChange.run();
            return isSuccess;
        }
        effects.getOrDefault(function, any -> {}).accept(words);
        if (function.equals("fetch_wal") && !effects.containsKey(function)) {
            writeEmptyWal(Path.of(words.get(1)));
        }
        if (words.contains("sync")) {
            backUp();
        }
        if (function.equals("has_ended_at")) {
            return revision <= Long.parseLong(words.get(5));
        }
        if (function.equals("describe_node")) {
            describe(nodes.get(0), output);
            return true;
        }
        if (function.equals("known_members")) {
            output.accept(members(etcd, words.get(5)));
            return true;
        }
        boolean holdsApiServers = !variables.getOrDefault("HOLD_API_SERVERS", "").isEmpty();
        if (act(function, words, nodes, etcd, holdsApiServers)) {
            settle();
            calls.add(function);
            afterCall.accept(function);
            afterChange.run();
        }
        boolean isUp =
                switch (function) {
                    case "wait_for_leader", "start_quorum" ->
                            nodes.stream().anyMatch(node -> serves(node, etcd));
                    case "wait_for_members" -> nodes.stream().allMatch(node -> serves(node, etcd));
                    default -> true;
                };
        if (!isUp) {
            longestWait = Math.max(longestWait, SimulatedWait.fail(variables, output));
        }
        return isUp;
    }

    private static void writeEmptyWal(Path folder) {
        for (String name : List.of("1.gz", "2.gz")) {
            assertDoesNotThrow(
                    () -> Files.write(folder.resolve(name), ModelData.gzip(new byte[0])));
        }
    }

    @Override
    public synchronized Optional<RecoveryRules.Facts> facts() {
        List<String> nodes =
                volumes("main").stream()
                        .map(World.Volume::attachedTo)
                        .filter(node -> !node.isEmpty())
                        .toList();
        boolean hasQuorums =
                ETCDS.stream()
                        .allMatch(etcd -> nodes.stream().anyMatch(node -> serves(node, etcd)));
        boolean runsApi =
                !stoppedApiServers.containsAll(nodes) || failing.contains("start_api_servers");
        return Optional.of(new RecoveryRules.Facts(hasQuorums, runsApi, true, false))
                .filter(any -> !isDead);
    }

    /** Returns whether the function can change something. */
    private boolean act(
            String function, List<String> words, List<String> nodes, String etcd, boolean holds) {
        switch (function) {
            case "stop_api_servers" -> stoppedApiServers.addAll(nodes);
            case "start_api_servers" -> stoppedApiServers.removeAll(nodes);
            case "pause_etcd" -> nodes.forEach(node -> stop(node, etcd));
            case "stop_etcd" -> nodes.forEach(node -> detach(node, etcd));
            case "start_etcd", "start_quorum" -> nodes.forEach(node -> start(node, etcd));
            case "start_all" -> {
                nodes.forEach(node -> start(node, etcd));
                fillEmpty(nodes, etcd);
                stoppedApiServers.removeAll(holds ? List.of() : nodes);
            }
            case "stage_database" -> {
                discardStaged(words.get(3));
                Set<String> keys = fetched.getOrDefault(words.get(1), SimulatedData.BACKED_UP);
                data.put(words.get(3), words.get(5), keys);
                stagedRevisions.add(Long.valueOf(words.get(6)));
            }
            case "fetch_database" -> {
                fetched.put(words.get(1), keys(held(nodes.get(0), etcd).orElseThrow().id()));
                return false;
            }
            case "switch_member" -> switchMember(words, etcd);
            case "revert_member" -> revertMember(words, etcd);
            case "discard_staged" -> discardStaged(words.get(3));
            case "write_first_state" -> {
                assertFalse(tokens.containsKey(words.get(3)), "the volume is empty");
                tokens.put(words.get(3), tokenIn(words.get(4)));
            }
            case "set_aside" -> {
                assertTrue(stoppedManagers.contains(nodes.get(0) + etcd), "etcd is stopped");
                tokens.remove(words.get(3));
                data.of(words.get(3)).clear();
                reported.remove(nodes.get(0));
                reported.values().removeIf(lines -> !lines.contains("main.process="));
            }
            case "disarm_here" -> reported.clear();
            case "request_nodes" -> startInstances();
            case "wait_for_members" -> {
                fillEmpty(nodes, etcd);
                settle();
                return false;
            }
            default -> {
                return Set.of("keep_backup", "remove_member", "compact_here", "defragment")
                        .contains(function);
            }
        }
        return true;
    }

    private void switchMember(List<String> words, String etcd) {
        String node = words.get(1);
        String volume = words.get(3);
        assertTrue(stoppedManagers.contains(node + etcd), "etcd is stopped");
        assertTrue(data.of(volume).containsKey(words.get(4)), "the data is staged");
        String before = tokens.put(volume, tokenIn(words.get(5)));
        if (before != null) {
            statesBefore.put(List.of(volume, words.get(4)), before);
        }
        byte[] version = new Message(Base64.getDecoder().decode(words.get(5))).bytes(3);
        switchedVersions.add(new String(version, StandardCharsets.UTF_8));
        reported.computeIfPresent(node, (id, lines) -> ofNodeItself(lines));
        stagedRevisions.forEach(staged -> revision = Math.max(revision, staged));
    }

    private void revertMember(List<String> words, String etcd) {
        assertTrue(stoppedManagers.contains(words.get(1) + etcd), "etcd is stopped");
        String volume = words.get(3);
        tokens.compute(volume, (id, token) -> statesBefore.remove(List.of(volume, words.get(4))));
        data.started(volume).remove(words.get(4));
    }

    /** etcd-manager takes a backup soon after all members are up. Its contents are not modelled. */
    private void backUp() {
        account.cloud().clock().advance(Duration.ofSeconds(2));
        Instant now = account.cloud().clock().now().truncatedTo(ChronoUnit.SECONDS);
        for (World.StoredObject file : RecoverFixture.THREE.objects()) {
            String key = file.key().replace(RebuildFixture.BACKUP, now + "-000002");
            if (!key.equals(file.key())) {
                account.cloud().put(new World.StoredObject(file.bucket(), key, file.text(), now));
            }
        }
    }

    /** The tokens whose data is in etcd-ops/staged. */
    Set<String> staged(String volume) {
        Set<String> staged = new HashSet<>(data.of(volume).keySet());
        staged.removeAll(data.started(volume));
        staged.remove(tokens.get(volume));
        return staged;
    }

    private void discardStaged(String volume) {
        data.of(volume).keySet().removeAll(staged(volume));
    }

    /** The keys of the member that the volume starts. */
    Set<String> keys(String volume) {
        return Set.copyOf(data.of(volume).getOrDefault(tokens.get(volume), Set.of()));
    }

    /** Called before the volumes change, so they still hold what the new snapshots do. */
    synchronized void noteSnapshots() {
        for (World.Snapshot snapshot : account.cloud().snapshots()) {
            String volume = snapshot.volumeId();
            snapshots.putIfAbsent(
                    snapshot.id(), Map.entry(tokens.getOrDefault(volume, ""), keys(volume)));
        }
    }

    /** Starts the members that can start, lets quorums form, and has the API servers write. */
    void settle() {
        for (String etcd : ETCDS) {
            Map<String, List<String>> quorums = new HashMap<>();
            boolean hasClient = false;
            for (World.Volume volume : volumes(etcd)) {
                String node = volume.attachedTo();
                Optional<String> token = node.isEmpty() ? Optional.empty() : token(node, etcd);
                token.ifPresent(data.started(volume.id())::add);
                if (token.isPresent() && serves(node, etcd)) {
                    quorums.computeIfAbsent(token.get(), t -> new ArrayList<>()).add(volume.id());
                    hasClient |= !stoppedApiServers.contains(node);
                }
            }
            assertTrue(quorums.size() <= 1, "two clusters serve at once: " + quorums);
            for (Map.Entry<String, List<String>> quorum : quorums.entrySet()) {
                data.serve(etcd, quorum.getKey(), quorum.getValue(), hasClient);
            }
        }
    }

    private List<String> mounted(String node) {
        return ETCDS.stream().flatMap(e -> held(node, e).stream()).map(World.Volume::id).toList();
    }

    private static List<String> ofNodeItself(List<String> lines) {
        return lines.stream().filter(line -> line.startsWith("etcd_versions=")).toList();
    }

    private static String tokenIn(String state) {
        Message cluster = new Message(new Message(Base64.getDecoder().decode(state)).bytes(2));
        return new String(cluster.bytes(5), StandardCharsets.UTF_8);
    }

    private static String state(String token) {
        String cluster = "*" + (char) token.length() + token;
        String version = "\032" + (char) 6 + StateStore.ETCD_VERSION;
        String state = "\022" + (char) cluster.length() + cluster + version;
        return Base64.getEncoder().encodeToString(state.getBytes(StandardCharsets.US_ASCII));
    }

    private String members(String etcd, String port) {
        String peer = "{\"peerURLs\":[\"https://%s-%s.internal.%s:%s\"]}";
        return knownMembers.stream()
                .map(member -> peer.formatted(clusterName(etcd), member, C, port))
                .toList()
                .toString();
    }

    private static String clusterName(String etcd) {
        return etcd.equals("main") ? "etcd" : "etcd-" + etcd;
    }

    private void fillEmpty(List<String> nodes, String etcd) {
        Optional<String> serving =
                nodes.stream()
                        .filter(n -> serves(n, etcd))
                        .findFirst()
                        .flatMap(n -> token(n, etcd));
        for (String node : nodes) {
            serving.ifPresent(t -> held(node, etcd).ifPresent(v -> tokens.putIfAbsent(v.id(), t)));
        }
    }

    private void describe(String node, Consumer<String> out) {
        List.of("identified=yes", "booted=yes", "runtime=ctr").forEach(out);
        boolean runsApi = !stoppedApiServers.contains(node);
        out.accept("api_server=" + (runsApi ? "12" : ""));
        out.accept("api_ready=" + (runsApi && serves(node, "main") ? "yes" : ""));
        List<String> empty = new ArrayList<>();
        stored.describe(node, mounted(node), out);
        for (String etcd : ETCDS) {
            out.accept(etcd + ".manager=" + (stoppedManagers.contains(node + etcd) ? "" : "33"));
            if (!withoutManifest.contains(node + etcd)) {
                out.accept(etcd + ".store=" + StateStore.backups(C, etcd));
            }
            out.accept(etcd + ".cluster-name=" + clusterName(etcd));
            out.accept(etcd + ".dns-suffix=.internal." + C);
            for (String flag : List.of("peer-urls", "client-urls", "quarantine-client-urls")) {
                out.accept(etcd + "." + flag + "=https://__name__:2380");
            }
            held(node, etcd).ifPresent(volume -> describe(volume.id(), empty, out));
            if (token(node, etcd).isPresent()) {
                out.accept(etcd + ".process=34");
                out.accept(
                        "%s.status=[{\"Status\":{\"header\":{\"revision\":%d}}}]"
                                .formatted(etcd, revision));
                out.accept(etcd + ".serves=" + (serves(node, etcd) ? "yes" : ""));
            }
        }
        out.accept("empty_volumes=" + String.join(" ", empty));
        for (String line : reported.getOrDefault(node, List.of())) {
            boolean isOfStoppedPod =
                    line.startsWith("main.manager=") && stoppedManagers.contains(node + "main");
            out.accept(isOfStoppedPod ? "main.manager=" : line);
        }
    }

    private void describe(String volume, List<String> empty, Consumer<String> out) {
        out.accept(
                volume + ".state=" + (tokens.containsKey(volume) ? state(tokens.get(volume)) : ""));
        out.accept(volume + ".free_kib=" + (freeKib - staged(volume).size() * stagedKib));
        out.accept(volume + ".staged_kib=" + staged(volume).size() * stagedKib);
        out.accept(volume + ".tokens=" + String.join(" ", data.of(volume).keySet()));
        out.accept(volume + ".started=" + String.join(" ", data.started(volume)));
        statesBefore.forEach(
                (place, token) -> {
                    if (place.get(0).equals(volume)) {
                        out.accept(volume + ".state-before-" + place.get(1) + "=" + state(token));
                    }
                });
        if (!tokens.containsKey(volume)) {
            empty.add(volume);
        }
    }

    /** The token of the member that runs on this node. */
    private Optional<String> token(String node, String etcd) {
        return held(node, etcd)
                .filter(volume -> !stoppedManagers.contains(node + etcd) && !isDamaged(node, etcd))
                .map(volume -> tokens.get(volume.id()));
    }

    private boolean isDamaged(String node, String etcd) {
        return reported.getOrDefault(node, List.of()).contains(etcd + ".process=");
    }

    private boolean serves(String node, String etcd) {
        Optional<String> token = token(node, etcd);
        List<World.Instance> all = new ArrayList<>(account.cloud().instances());
        all.removeIf(instance -> instance.tags().containsKey("k8s.io/role/node"));
        long voters = all.stream().filter(other -> token(other.id(), etcd).equals(token)).count();
        return token.isPresent() && voters > all.size() / 2 && !isolated.contains(node + etcd);
    }

    boolean acceptsWrites() {
        return account.cloud().instances().stream().anyMatch(node -> serves(node.id(), "main"));
    }

    void reportOnAllNodes(String... lines) {
        account.cloud().instances().forEach(node -> reported.put(node.id(), List.of(lines)));
    }

    private void startInstances() {
        for (World.Instance node : account.cloud().instances()) {
            if (node.state().equals("stopped")) {
                account.ec2().startInstances(r -> r.instanceIds(node.id()));
                unreachable.remove(node.id());
                account.cloud().clock().advance(Duration.ofMinutes(1));
                ETCDS.forEach(etcd -> start(node.id(), etcd));
            }
        }
    }

    /** A reboot starts all pods. */
    synchronized void rebootAll() {
        noteSnapshots();
        stoppedApiServers.clear();
        stored.reboot();
        for (World.Instance node : account.cloud().instances()) {
            if (node.state().equals("running") && node.tags().containsKey("k8s.io/role/master")) {
                ETCDS.forEach(etcd -> start(node.id(), etcd));
            }
        }
        settle();
    }

    private void stop(String node, String etcd) {
        stoppedApiServers.add(node);
        stoppedManagers.add(node + etcd);
    }

    private void detach(String node, String etcd) {
        stop(node, etcd);
        held(node, etcd).ifPresent(v -> account.ec2().detachVolume(r -> r.volumeId(v.id())));
        account.cloud().clock().advance(Duration.ofSeconds(10));
    }

    private void start(String node, String etcd) {
        if (withoutManifest.contains(node + etcd)) {
            return;
        }
        stoppedManagers.remove(node + etcd);
        String zone = account.now().instance(node).zone();
        String device = etcd.equals("main") ? "/dev/xvdy" : "/dev/xvdz";
        for (World.Volume volume : volumes(etcd)) {
            boolean isFree = volume.attachedTo().isEmpty();
            if (isFree && volume.zone().equals(zone) && held(node, etcd).isEmpty()) {
                account.ec2()
                        .attachVolume(r -> r.volumeId(volume.id()).instanceId(node).device(device));
                account.cloud().clock().advance(Duration.ofSeconds(10));
                if (!volume.snapshotId().isEmpty() && !tokens.containsKey(volume.id())) {
                    Map.Entry<String, Set<String>> saved = snapshots.get(volume.snapshotId());
                    tokens.put(volume.id(), saved.getKey());
                    data.put(volume.id(), saved.getKey(), saved.getValue());
                    data.started(volume.id()).add(saved.getKey());
                }
            }
        }
    }

    private Optional<World.Volume> held(String node, String etcd) {
        return volumes(etcd).stream().filter(v -> v.attachedTo().equals(node)).findFirst();
    }

    List<World.Volume> volumes(String etcd) {
        return account.cloud().volumes().stream()
                .filter(volume -> volume.tags().containsKey("k8s.io/etcd/" + etcd))
                .toList();
    }
}
