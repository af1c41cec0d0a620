package recovery;

import image.Message;

import practice.StateStore;
import practice.World;
import practice.Worlds;

import scripts.export.Backup;
import scripts.recovery.nodes.NodeCommands;

import support.RecoveryRules;
import support.RestoreFixture;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Nodes with a model of etcd-manager and Raft. The least up-to-date member that can win an election
 * wins it, and a client writes whenever an API server works. {@link CombinationsOnNodesTest}
 * compares it with the real programs.
 */
final class ModelNodes implements NodeCommands, RecoveryRules.Witness {
    private static final List<String> ETCDS = List.of("main", "events");

    /** The rules that a run has broken. */
    final List<String> violations = new ArrayList<>();

    /** The keys that the client has written. */
    final List<String> acknowledged = new ArrayList<>();

    /** The terminated nodes whose Auto Scaling group can launch another one. */
    final List<World.Instance> launchable = new ArrayList<>();

    final RecordsAndLocks stored;

    /** Gets the name of each function that can change something, after it has run. */
    Consumer<String> afterChange = function -> {};

    final ModelFaults faults = new ModelFaults();

    boolean crashesOnReplay;
    long freeKib = 10 << 20;

    /** Whether the next recovery replaces the data of a serving cluster. */
    boolean mayStopApi;

    /** Whether the run was killed, so that its clean-up has no effect either. */
    boolean isDead;

    private final RestoreFixture account;
    private final Map<String, ModelData> data;
    private final List<String> members;

    /** By volume and token, the data that is staged or was replaced. */
    private final Map<String, Map<String, ModelData>> unused = new HashMap<>();

    private final Map<String, Set<String>> started = new HashMap<>();
    private final Map<String, ModelData> beforeSwitch = new HashMap<>();

    /** Each is a node, joined with an etcd cluster or with "api". */
    private final Set<String> stopped = new HashSet<>();

    /** By etcd cluster, the keys that its quorum has. */
    private final Map<String, ModelData> leaders = new HashMap<>();

    /** By token, the members that were restored. */
    private final Map<String, List<String>> staged = new HashMap<>();

    private final Set<String> removed = new HashSet<>();
    private final Set<String> hasServed = new HashSet<>();
    private boolean wasApiUp;

    ModelNodes(RestoreFixture account, ModelDisks disks, List<String> members) {
        this.account = account;
        this.members = members;
        data = disks.data;
        stored = new RecordsAndLocks(account.cloud().clock());
        settle();
    }

    @Override
    public synchronized boolean run(
            Map<String, String> variables, List<String> call, Consumer<String> output) {
        if (isDead) {
            throw new RecoverFixture.Killed();
        }
        if (RecordsAndLocks.handles(call)) {
            return stored.run(call, this::mounted);
        }
        List<String> words =
                new ArrayList<>(
                        call.subList(call.get(0).equals("wait_until") ? 2 : 0, call.size()));
        words.remove("on_node");
        List<String> nodes = words.stream().filter(word -> word.startsWith("i-")).toList();
        words.removeAll(nodes);
        if (faults.fails(words.get(0), output)) {
            return false;
        }
        boolean holdsApi = !variables.getOrDefault("HOLD_API_SERVERS", "").isEmpty();
        try {
            for (String etcd : variables.get("ETCD").split(" ")) {
                if (change(words, nodes, etcd, holdsApi)) {
                    settle();
                    afterChange.accept(words.get(0));
                }
                if (!answer(words, nodes, etcd, output)) {
                    return false;
                }
            }
            return true;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns whether the function can change something. */
    private boolean change(List<String> words, List<String> nodes, String etcd, boolean holdsApi)
            throws IOException {
        String volume =
                words.stream().filter(word -> word.startsWith("vol-")).findFirst().orElse("");
        switch (words.get(0)) {
            case "stop_api_servers" -> nodes.forEach(node -> stopped.add(node + "api"));
            case "start_api_servers" -> nodes.forEach(node -> stopped.remove(node + "api"));
            case "pause_etcd" ->
                    nodes.forEach(node -> stopped.addAll(List.of(node + "api", node + etcd)));
            case "stop_etcd" -> nodes.forEach(node -> detach(node, etcd));
            case "start_etcd", "start_quorum" -> nodes.forEach(node -> start(node, etcd));
            case "start_all" -> {
                nodes.forEach(node -> start(node, etcd));
                addEmpty(nodes, etcd);
                nodes.stream()
                        .filter(any -> !holdsApi)
                        .forEach(node -> stopped.remove(node + "api"));
            }
            case "join_in_turn", "wait_for_members" -> addEmpty(nodes, etcd);
            case "request_nodes" -> launch(words.get(1));
            case "remove_member" -> remove(etcd, words);
            case "stage_database" -> stage(volume, words, etcd);
            case "write_first_state" -> {
                String token =
                        new String(
                                new Message(
                                                new Message(
                                                                Base64.getDecoder()
                                                                        .decode(words.get(2)))
                                                        .bytes(2))
                                        .bytes(5),
                                StandardCharsets.UTF_8);
                require(
                        data.put(volume, newData(token, volume, etcd, List.of())) == null,
                        "a state file was overwritten");
            }
            case "switch_member" -> {
                Optional<ModelData> old =
                        replace(nodes.get(0), etcd, unused(volume).remove(words.get(2)));
                old.ifPresent(held -> beforeSwitch.put(volume, held));
            }
            case "revert_member" -> replace(nodes.get(0), etcd, beforeSwitch.remove(volume));
            case "set_aside" -> {
                replace(nodes.get(0), etcd, null);
                unused(volume).clear();
            }
            default -> {
                return false;
            }
        }
        return true;
    }

    private boolean answer(
            List<String> words, List<String> nodes, String etcd, Consumer<String> out)
            throws IOException {
        String wait = "waited in vain: " + etcd + " " + words;
        switch (words.get(0).split(" ")[0]) {
            case "describe_node" -> describe(nodes.get(0), out);
            case "restore_support" -> out.accept("bump");
            case "launch_status" ->
                    out.accept("Auto Scaling reports: There is not enough capacity.");
            case "known_members" ->
                    out.accept(
                            members.stream()
                                    .map(
                                            name ->
                                                    "{\"peerURLs\":[\"https://"
                                                            + clusterName(etcd)
                                                            + "-"
                                                            + name
                                                            + ":2380\"]}")
                                    .toList()
                                    .toString());
            case "data_hashes" ->
                    nodes.forEach(
                            node ->
                                    out.accept(
                                            node
                                                    + (faults.wrong.contains(
                                                                    held(node, etcd).orElseThrow())
                                                            ? " 666 0"
                                                            : " 111 0")));
            case "page_checksums", "key_checksums" ->
                    out.accept(faults.checksum(held(nodes.get(0), etcd).orElseThrow()));
            case "fetch_member" ->
                    files(words.get(2), words.get(3)).write(Path.of(words.get(1), "data"));
            case "fetch_database" ->
                    Files.write(
                            Path.of(words.get(1)),
                            faults.asStored(
                                            held(nodes.get(0), etcd).orElseThrow(),
                                            running(nodes.get(0), etcd).orElseThrow())
                                    .backup());
            case "fetch_wal" -> {
                Files.write(
                        Path.of(words.get(1), "1.gz"),
                        ModelData.gzip(files(words.get(2), words.get(3)).wal()));
                Files.write(Path.of(words.get(1), "2.gz"), ModelData.gzip(new byte[0]));
            }
            case "replay_member" -> {
                if (crashesOnReplay) {
                    out.accept("etcd does not start from the copy: panic");
                    return false;
                }
                Files.write(
                        Path.of(words.get(2)),
                        newData("copy", words.get(3), etcd, ModelData.replay(Path.of(words.get(1))))
                                .backup());
            }
            case "wait_for_leader", "start_quorum" -> {
                return require(nodes.stream().anyMatch(node -> serves(node, etcd)), wait);
            }
            case "wait_for_members", "start_all", "join_in_turn", "same_data" -> {
                return require(
                        !nodes.isEmpty() && nodes.stream().allMatch(node -> serves(node, etcd)),
                        wait);
            }
            case "have_mounted" -> {
                return require(nodes.stream().allMatch(node -> held(node, etcd).isPresent()), wait);
            }
            case "api_servers_ready" -> {
                return require(!nodes.isEmpty() && nodes.stream().allMatch(this::isApiReady), wait);
            }
            default -> {}
        }
        return true;
    }

    private ModelData files(String volume, String token) {
        return faults.trashed(volume, token)
                .orElseGet(() -> faults.asStored(volume, data.get(volume)));
    }

    /** What etcd-manager does for a missing etcd-cluster-created file, and for a restore. */
    void replaceMain(String token, List<String> keys, Instant at, List<String> volumes) {
        for (String volume : volumes) {
            ModelData old = data.put(volume, newData(token, volume, "main", keys));
            faults.trashcan(volume).add(new ModelFaults.Trash(old, at));
        }
        leaders.remove("main");
        mayStopApi = true;
        settle();
    }

    @Override
    public synchronized Optional<RecoveryRules.Facts> facts() {
        boolean agree =
                serving("main").stream()
                                .map(
                                        node ->
                                                faults.wrong.contains(
                                                        held(node, "main").orElseThrow()))
                                .distinct()
                                .count()
                        <= 1;
        boolean isOwn = leader() == null || !faults.isReset.test(leader());
        boolean runsApi = nodes().stream().anyMatch(node -> !stopped.contains(node + "api"));
        RecoveryRules.Facts facts =
                new RecoveryRules.Facts(
                        leaders.keySet().containsAll(ETCDS),
                        runsApi,
                        agree && isOwn,
                        faults.hasUnreadCopy);
        faults.hasUnreadCopy = false;
        return Optional.of(facts).filter(any -> !isDead);
    }

    private boolean require(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
        return holds;
    }

    private void remove(String etcd, List<String> words) {
        String member = words.get(1).replaceFirst("etcd-(events-)?", "");
        if (hasName(etcd, member) || words.contains("https://" + words.get(1) + ":2380")) {
            removed.add(etcd + member);
        }
    }

    /** A restored member has no name until it has started. */
    private boolean hasName(String etcd, String member) {
        return staged.getOrDefault(leaders.get(etcd).token(), members).contains(member);
    }

    private void stage(String volume, List<String> words, String etcd) throws IOException {
        Path database = Path.of(words.get(1) + volume);
        Backup.unpack(Path.of(words.get(1)), database);
        require(
                words.get(8).split(",").length == members.size(),
                "a member is missing from the new cluster");
        unused(volume)
                .put(words.get(4), newData(words.get(4), volume, etcd, ModelData.keysIn(database)));
        staged.computeIfAbsent(words.get(4), token -> new ArrayList<>())
                .add(memberOf(volume, etcd));
        Files.delete(database);
    }

    private Optional<ModelData> replace(String node, String etcd, ModelData next) {
        require(stopped.contains(node + etcd), "the data of a running member was replaced");
        String volume = held(node, etcd).orElseThrow();
        Optional<ModelData> old =
                Optional.ofNullable(next == null ? data.remove(volume) : data.put(volume, next));
        old.ifPresent(held -> unused(volume).put(held.token(), held));
        faults.wrong.remove(volume);
        return old;
    }

    private Map<String, ModelData> unused(String volume) {
        return unused.computeIfAbsent(volume, id -> new TreeMap<>());
    }

    private Set<String> started(String volume) {
        return started.computeIfAbsent(volume, id -> new TreeSet<>());
    }

    private ModelData newData(String token, String volume, String etcd, List<String> keys) {
        return new ModelData(etcd, token, memberOf(volume, etcd), members, keys, Optional.empty());
    }

    private String memberOf(String volume, String etcd) {
        return account.now().volume(volume).tags().get("k8s.io/etcd/" + etcd).split("/")[0];
    }

    /**
     * etcd adds no member while another one is down. The wait removes only one lost member by
     * itself.
     */
    private void addEmpty(List<String> awaited, String etcd) {
        settle();
        List<String> empty =
                awaited.stream()
                        .filter(node -> !stopped.contains(node + etcd))
                        .flatMap(node -> held(node, etcd).stream())
                        .filter(volume -> !data.containsKey(volume))
                        .toList();
        boolean areRemoved =
                empty.size() == 1
                                && leaders.containsKey(etcd)
                                && hasName(etcd, memberOf(empty.get(0), etcd))
                        || empty.stream()
                                .allMatch(
                                        volume -> removed.contains(etcd + memberOf(volume, etcd)));
        if (leaders.containsKey(etcd)
                && areRemoved
                && serving(etcd).size() + empty.size() == members.size()
                && !empty.isEmpty()) {
            require(
                    wasApiUp || !leaders.keySet().containsAll(ETCDS),
                    "a member was added before the API was back");
            empty.forEach(volume -> data.put(volume, leaders.get(etcd).of(memberOf(volume, etcd))));
            if (faults.wrong.contains(faults.leader)) {
                faults.wrong.addAll(empty);
            }
            faults.filledLater.addAll(empty);
            removed.removeIf(member -> member.startsWith(etcd));
        }
    }

    void settle() {
        ETCDS.forEach(this::elect);
        boolean isUp = isApiUp();
        if (wasApiUp && !isUp) {
            require(mayStopApi, "the API was stopped again");
            mayStopApi = false;
            acknowledged.clear();
        }
        wasApiUp = isUp;
        if (isUp && acknowledged.isEmpty()) {
            acknowledged.add(keys().contains("/k/later") ? "/k/latest" : "/k/later");
            List<String> keys = new ArrayList<>(keys());
            keys.addAll(acknowledged);
            acknowledge(keys);
        }
    }

    /** The serving quorum of main has these keys from now on. */
    void acknowledge(List<String> keys) {
        leaders.put("main", leaders.get("main").with(keys));
        elect("main");
    }

    private void elect(String etcd) {
        Map<String, List<String>> byToken = new HashMap<>();
        for (String node : nodes()) {
            Optional<String> volume =
                    held(node, etcd)
                            .filter(data::containsKey)
                            .filter(any -> !stopped.contains(node + etcd));
            volume.ifPresent(id -> started(id).add(data.get(id).token()));
            running(node, etcd)
                    .ifPresent(
                            member ->
                                    byToken.computeIfAbsent(
                                                    member.token(), token -> new ArrayList<>())
                                            .add(volume.orElseThrow()));
        }
        List<String> quorum =
                byToken.values().stream()
                        .filter(volumes -> volumes.size() > members.size() / 2)
                        .findFirst()
                        .orElse(List.of());
        if (quorum.isEmpty()) {
            leaders.remove(etcd);
            return;
        }
        List<ModelData> voters =
                quorum.stream()
                        .map(data::get)
                        .sorted(Comparator.comparing(voter -> voter.keys().size()))
                        .toList();
        ModelData leader = leaders.computeIfAbsent(etcd, any -> voters.get(members.size() / 2));
        for (String volume : quorum) {
            require(
                    leader.keys().containsAll(data.get(volume).keys()),
                    "a member with other writes met the leader");
            data.put(volume, data.get(volume).with(leader.keys()));
        }
    }

    synchronized void launch(String zone) {
        for (World.Instance old :
                launchable.stream().filter(node -> node.zone().equals(zone)).toList()) {
            launchable.remove(old);
            String node =
                    account.ec2()
                            .runInstances(
                                    r ->
                                            r.imageId("ami-12c6146b")
                                                    .minCount(1)
                                                    .maxCount(1)
                                                    .placement(p -> p.availabilityZone(zone)))
                            .instances()
                            .get(0)
                            .instanceId();
            old.tags().forEach((key, value) -> account.tag(node, key, value));
            ETCDS.forEach(etcd -> start(node, etcd));
        }
        settle();
    }

    private void start(String node, String etcd) {
        stopped.remove(node + etcd);
        String zone = account.now().instance(node).zone();
        for (World.Volume volume : volumes(etcd)) {
            if (volume.attachedTo().isEmpty()
                    && volume.zone().equals(zone)
                    && held(node, etcd).isEmpty()) {
                account.ec2()
                        .attachVolume(
                                r ->
                                        r.volumeId(volume.id())
                                                .instanceId(node)
                                                .device(
                                                        etcd.equals("main")
                                                                ? "/dev/xvdy"
                                                                : "/dev/xvdz"));
            }
        }
        account.cloud().clock().advance(Duration.ofSeconds(10));
    }

    private void detach(String node, String etcd) {
        stopped.addAll(List.of(node + "api", node + etcd));
        held(node, etcd).ifPresent(volume -> account.ec2().detachVolume(r -> r.volumeId(volume)));
        account.cloud().clock().advance(Duration.ofSeconds(10));
    }

    private void describe(String node, Consumer<String> out) {
        List.of("identified=yes", "booted=yes", "runtime=ctr", "kubelet=active").forEach(out);
        out.accept("api_server=" + (stopped.contains(node + "api") ? "" : "12"));
        out.accept("api_ready=" + (isApiReady(node) ? "yes" : ""));
        stored.describe(node, mounted(node), out);
        out.accept(
                "empty_volumes="
                        + mounted(node).stream()
                                .filter(volume -> !data.containsKey(volume))
                                .collect(Collectors.joining(" ")));
        mounted(node)
                .forEach(volume -> describeVolume(volume, line -> out.accept(volume + "." + line)));
        ETCDS.forEach(etcd -> describeMember(node, etcd, line -> out.accept(etcd + "." + line)));
    }

    private void describeVolume(String volume, Consumer<String> out) {
        Optional<ModelData> held = Optional.ofNullable(data.get(volume));
        out.accept("state=" + held.map(ModelData::state).orElse(""));
        out.accept("free_kib=" + freeKib);
        out.accept(
                "tokens="
                        + String.join(" ", unused(volume).keySet())
                        + " "
                        + held.map(ModelData::token).orElse(""));
        faults.describeTrashcan(volume, out);
        out.accept("started=" + String.join(" ", started(volume)));
        if (held.isPresent() && beforeSwitch.containsKey(volume)) {
            out.accept(
                    "state-before-" + held.get().token() + "=" + beforeSwitch.get(volume).state());
        }
    }

    /** A member that was started without a quorum reports no status. */
    private void describeMember(String node, String etcd, Consumer<String> out) {
        out.accept("manager=" + (stopped.contains(node + etcd) ? "" : "33"));
        out.accept("store=" + StateStore.backups(Worlds.CLUSTER, etcd));
        out.accept("cluster-name=" + clusterName(etcd));
        List.of("peer", "client", "quarantine-client")
                .forEach(kind -> out.accept(kind + "-urls=https://__name__:2380"));
        if (held(node, etcd).map(data::get).flatMap(ModelData::damage).isPresent()) {
            List.of("log=invalid database", "log=etcd process exited").forEach(out);
        }
        Optional<ModelData> member = running(node, etcd);
        int restarts = held(node, etcd).filter(faults.filledLater::contains).isPresent() ? 1 : 0;
        out.accept(
                "process="
                        + member.map(data -> data.id() + restarts).map(String::valueOf).orElse(""));
        out.accept("serves=" + (serves(node, etcd) ? "yes" : ""));
        if (serves(node, etcd)) {
            hasServed.add(member.orElseThrow().token());
            faults.describeServing(held(node, etcd).orElseThrow(), member.get(), out);
        }
        if (member.map(ModelData::token).filter(hasServed::contains).isPresent()) {
            out.accept(
                    "status=[{\"Status\":{\"header\":{\"revision\":%d}}}]"
                            .formatted(member.get().keys().size() + 1));
        }
    }

    private static String clusterName(String etcd) {
        return etcd.equals("main") ? "etcd" : "etcd-" + etcd;
    }

    /** What the quorum of main serves. */
    List<String> keys() {
        return leaders.containsKey("main") ? leaders.get("main").keys() : List.of();
    }

    ModelData leader() {
        return leaders.get("main");
    }

    private boolean isApiUp() {
        return nodes().stream().anyMatch(this::isApiReady);
    }

    long readyApiServers() {
        return nodes().stream().filter(this::isApiReady).count();
    }

    private boolean isApiReady(String node) {
        return !stopped.contains(node + "api")
                && ETCDS.stream().allMatch(etcd -> serves(node, etcd));
    }

    private List<String> serving(String etcd) {
        return nodes().stream().filter(node -> serves(node, etcd)).toList();
    }

    private boolean serves(String node, String etcd) {
        return leaders.containsKey(etcd)
                && running(node, etcd)
                        .filter(member -> member.token().equals(leaders.get(etcd).token()))
                        .isPresent();
    }

    private Optional<ModelData> running(String node, String etcd) {
        return held(node, etcd)
                .map(data::get)
                .filter(member -> member.damage().isEmpty() && !stopped.contains(node + etcd));
    }

    private List<String> nodes() {
        return account.cloud().instances().stream()
                .filter(node -> node.state().equals("running"))
                .map(World.Instance::id)
                .toList();
    }

    private List<String> mounted(String node) {
        return ETCDS.stream().flatMap(etcd -> held(node, etcd).stream()).toList();
    }

    private Optional<String> held(String node, String etcd) {
        return volumes(etcd).stream()
                .filter(volume -> volume.attachedTo().equals(node))
                .map(World.Volume::id)
                .findFirst();
    }

    private List<World.Volume> volumes(String etcd) {
        return account.cloud().volumes().stream()
                .filter(volume -> volume.tags().containsKey("k8s.io/etcd/" + etcd))
                .toList();
    }
}
