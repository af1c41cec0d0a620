package scripts.recovery.nodes;

import static scripts.recovery.nodes.NodeCommands.call;
import static scripts.recovery.nodes.NodeCommands.onNode;
import static scripts.recovery.nodes.NodeCommands.repeatablyOnNode;

import account.Instance;
import account.Volume;

import aws.Connection;

import cluster.EtcdCluster;

import ec2.Ec2Queries;

import scripts.recovery.state.Causes;
import scripts.recovery.state.FileCheck;
import scripts.recovery.state.Halt;
import scripts.recovery.state.ListedKeys;
import scripts.recovery.state.LogEntry;
import scripts.recovery.state.MemberDisk;
import scripts.recovery.state.MemberHealth;
import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.Observation;
import scripts.recovery.state.Registration;
import scripts.recovery.state.RestoreSupport;
import scripts.recovery.state.Silence;
import scripts.recovery.state.WalScan;

import tags.ProblemCode;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The read-only questions that recover asks the nodes. A check returns why it failed. */
public final class NodeQueries {
    private static final Pattern CHECKSUM =
            Pattern.compile(
                    "([A-Za-z0-9+/]{4})*([A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)? [0-9a-f]{64}");

    /** A first login can wait for a passphrase. */
    private static final Duration USUAL_SILENCE = Duration.ofMinutes(5);

    /** Longer than a probe of a volume. */
    private static final Duration SUSPECT_SILENCE = Duration.ofSeconds(30);

    private static final List<String> NO_WAIT = List.of("--no-wait");

    private final Map<String, Node> hung = new HashMap<>();
    private final ClusterShell commands;
    private final Ec2Queries ec2;

    /** By question. The programs of a node do not change. */
    private final Map<List<String>, RestoreSupport> support = new HashMap<>();

    private final Consumer<String> progress;
    private Set<Silence> knownSilent = Set.of();

    /**
     * @param progress is told how far a transfer is
     */
    public NodeQueries(ClusterShell commands, Ec2Queries ec2, Consumer<String> progress) {
        this.progress = progress;
        this.commands = commands;
        this.ec2 = ec2;
    }

    /**
     * What all nodes can do. If they differ, the members would get different data. Next to a
     * quorum, a node without etcd-manager does not count, because nothing is restored on it.
     */
    public RestoreSupport restoreSupport(String etcd, String version, Observation now) {
        List<Node> managed =
                now.nodes().stream()
                        .filter(node -> node.member(etcd).manager().isPresent())
                        .toList();
        List<Node> asked = managed.size() >= now.etcd(etcd).quorum() ? managed : now.nodes();
        return asked.stream()
                .map(node -> restoreSupport(etcd, version, node))
                .min(Comparator.naturalOrder())
                .orElse(RestoreSupport.UNKNOWN);
    }

    private RestoreSupport restoreSupport(String etcd, String version, Node node) {
        List<String> call = onNode(node.id(), "restore_support", version);
        if (!support.containsKey(call)
                && node.member(etcd).manager().isPresent()
                && !version.isEmpty()) {
            NodeCommands.Output answer = ask(etcd, call);
            for (RestoreSupport known : RestoreSupport.values()) {
                String word = known.name().toLowerCase(Locale.ROOT);
                if (known != RestoreSupport.UNKNOWN
                        && answer.isSuccess()
                        && answer.data().contains(word)) {
                    support.put(call, known);
                }
            }
        }
        return support.getOrDefault(call, RestoreSupport.UNKNOWN);
    }

    /** The next descriptions ask these members only briefly. */
    public void expectSilence(Set<Silence> known) {
        knownSilent = Set.copyOf(known);
    }

    /** A read without a leader takes 5 s to time out, so it waits only if one can be elected. */
    public List<Node> describe(List<Instance> instances, Collection<String> etcds) {
        commands.remember(ec2.logins(instances.stream().map(Instance::id).toList()));
        List<Node> nodes = askAll(instances, etcds, NO_WAIT, USUAL_SILENCE);
        boolean mayElect = etcds.stream().anyMatch(etcd -> mayBeElecting(nodes, etcd));
        return mayElect ? askAll(instances, etcds, List.of(), USUAL_SILENCE) : nodes;
    }

    /** The nodes that run only an API server. */
    public List<Node> describeApiNodes(String cluster) {
        List<Instance> instances = ec2.apiServerNodes(cluster);
        commands.rememberApiNodes(!instances.isEmpty());
        return describe(instances, List.of());
    }

    /** For nodes that may hang themselves. One that does not answer is not asked again. */
    public List<Node> describeSuspects(List<Instance> instances, Collection<String> etcds) {
        List<Instance> open =
                instances.stream().filter(each -> !hung.containsKey(each.id())).toList();
        if (!open.isEmpty()) {
            commands.remember(ec2.logins(open.stream().map(Instance::id).toList()));
        }
        List<Node> nodes = new ArrayList<>();
        instances.stream()
                .filter(each -> !open.contains(each))
                .forEach(each -> nodes.add(hung.get(each.id())));
        nodes.addAll(askAll(open, etcds, NO_WAIT, SUSPECT_SILENCE));
        nodes.stream()
                .filter(node -> node.failure().isPresent())
                .forEach(node -> hung.put(node.id(), node));
        nodes.sort(Comparator.comparing(Node::id));
        return nodes;
    }

    private static boolean mayBeElecting(List<Node> nodes, String etcd) {
        long voters =
                nodes.stream()
                        .filter(node -> node.member(etcd).runs() || node.failure().isPresent())
                        .count();
        return voters > 1
                && nodes.stream()
                        .anyMatch(node -> node.member(etcd).is(NodeMember.Service.NOT_AWAITED));
    }

    private List<Node> askAll(
            List<Instance> instances,
            Collection<String> etcds,
            List<String> options,
            Duration silence) {
        List<Supplier<Node>> answers = new ArrayList<>();
        for (Instance instance : instances) {
            List<String> call = call(options, "describe_node", instance.id());
            call.addAll(etcds);
            answers.add(Connection.beside(() -> describe(instance, etcds, call, silence)));
        }
        return answers.stream().map(Supplier::get).toList();
    }

    /**
     * A file or a process can vanish while it is read, and a volume can begin to hang after its
     * probe. A second attempt finds that.
     */
    private Node describe(
            Instance instance, Collection<String> etcds, List<String> call, Duration silence) {
        String silent =
                knownSilent.stream()
                        .filter(known -> known.node().equals(instance.id()))
                        .map(Silence::word)
                        .sorted()
                        .collect(Collectors.joining(" "));
        Map<String, String> variables =
                Map.of(
                        "ETCD",
                        "main",
                        "ETCD_OPS_SILENT",
                        silent,
                        NodeCommands.FRAMED,
                        "yes",
                        NodeCommands.LONGEST_SILENCE,
                        Long.toString(silence.toSeconds()));
        NodeCommands.Output answer = commands.run(variables, call);
        Node node = NodeParser.parse(instance, etcds, answer);
        boolean isPartial = !answer.data().isEmpty() && hasGaps(node);
        return isPartial || answer.exit() == NodeCommands.Exit.VOLUME_HANGS
                ? NodeParser.parse(instance, etcds, commands.run(variables, call))
                : node;
    }

    private static boolean hasGaps(Node node) {
        return node.failure().isPresent()
                || node.volumes().values().stream()
                        .anyMatch(volume -> volume.whyUnread().isPresent())
                || node.members().values().stream()
                        .anyMatch(member -> member.state() == NodeMember.State.UNKNOWN);
    }

    /** Has the node check the data that the member's state file names. */
    public FileCheck checkFiles(String etcd, MemberDisk member) {
        NodeCommands.Output answer =
                ask(
                        etcd,
                        repeatablyOnNode(
                                member.nodeId(),
                                "check_files",
                                member.volumeId(),
                                member.state().token(),
                                member.state().version()));
        return Answers.fileCheck(answer, member.nodeId());
    }

    /** The last entries in the database and the WAL of a member that does not serve. */
    public WalScan lastEntries(String etcd, MemberDisk member) {
        return entries(etcd, member, "last_entries", List.of());
    }

    /** What a serving member has at the indexes of these entries. */
    public WalScan findEntries(String etcd, MemberDisk member, List<LogEntry> wanted) {
        List<String> indexes =
                wanted.stream().map(entry -> Long.toString(entry.index())).distinct().toList();
        return entries(etcd, member, "find_entries", indexes);
    }

    private WalScan entries(String etcd, MemberDisk member, String function, List<String> indexes) {
        List<String> call =
                repeatablyOnNode(member.nodeId(), function, member.volumeId(), member.token());
        call.addAll(indexes);
        return Answers.scan(ask(etcd, call));
    }

    /** The end of a member's log. */
    public record LogTail(String etcd, String node, List<String> lines) {}

    /** From every node, for each etcd cluster in which a member does not answer. */
    public List<LogTail> lastLogLines(Observation now) {
        List<LogTail> logs = new ArrayList<>();
        for (EtcdCluster etcd : now.silent()) {
            for (Node node : now.nodes()) {
                if (node.failure().isEmpty()) {
                    List<String> call = onNode(node.id(), "log_here", "3");
                    NodeCommands.Output answer = commands.run(Map.of("ETCD", etcd.etcd()), call);
                    logs.add(
                            new LogTail(
                                    etcd.etcd(),
                                    node.id(),
                                    answer.isSuccess() ? answer.data() : answer.messages()));
                }
            }
        }
        return logs;
    }

    /** Copies the logs of each etcd cluster that has a finding. Returns whether all were saved. */
    public boolean saveLogs(Observation now, Causes causes, Path evidence) {
        List<String> reachable = now.reachable().stream().map(Node::id).toList();
        String etcds =
                causes.findings().stream()
                        .map(MemberHealth.Finding::etcd)
                        .distinct()
                        .collect(Collectors.joining(" "));
        Map<String, String> variables = Map.of("ETCD", etcds, "EVIDENCE", evidence.toString());
        return commands.run(variables, call(reachable, "save_logs")).isSuccess();
    }

    /**
     * Copies the last two WAL files, compressed, to FOLDER/2.gz and 1.gz. Returns why that failed.
     */
    public Optional<String> fetchWal(String etcd, MemberDisk member, String token, Path folder) {
        return fetch("fetch_wal", etcd, member, token, OptionalLong.empty(), folder);
    }

    /**
     * Copies a member's data directory to FOLDER/data. Returns why that failed.
     *
     * @param walFrom set if only the WAL is needed, for a database that ends at this Raft index
     */
    public Optional<String> fetchMember(
            String etcd, MemberDisk member, String token, OptionalLong walFrom, Path folder) {
        return fetch("fetch_member", etcd, member, token, walFrom, folder);
    }

    private Optional<String> fetch(
            String function,
            String etcd,
            MemberDisk member,
            String token,
            OptionalLong walFrom,
            Path folder) {
        List<String> call =
                call(
                        walFrom.stream().mapToObj(Long::toString).toList(),
                        function,
                        folder.toString(),
                        member.nodeId(),
                        member.volumeId(),
                        token);
        return transfer(etcd, call);
    }

    private Optional<String> transfer(String etcd, List<String> call) {
        return commands.run(Map.of("ETCD", etcd), call, progress).failure();
    }

    /** Writes a compressed etcd snapshot of a running member. Returns why that failed. */
    public Optional<String> fetchDatabase(String etcd, String node, Path to) {
        return transfer(etcd, List.of("fetch_database", to.toString(), node));
    }

    /** By node, the hash of its data at this revision. Empty if the hashes cannot be compared. */
    public Map<String, String> hashes(String etcd, List<String> nodes, long revision) {
        Map<String, String> hashes = new TreeMap<>();
        Set<String> compactions = new HashSet<>();
        for (String line : ask(etcd, call(nodes, "data_hashes", Long.toString(revision))).data()) {
            String[] words = line.split(" ");
            if (words.length == 3 && nodes.contains(words[0])) {
                hashes.put(words[0], words[1]);
                compactions.add(words[2]);
            }
        }
        return compactions.size() == 1 ? hashes : Map.of();
    }

    /**
     * The first keys whose values differ between two members at this revision. Only names and
     * checksums leave the nodes. Empty if they cannot be listed.
     */
    public List<String> differingKeys(String etcd, String one, String other, long revision) {
        List<String> nodes = List.of(one, other);
        String at = Long.toString(revision);
        List<String> pages = differingNames(etcd, nodes, "page_checksums", at);
        if (pages.isEmpty()) {
            return List.of();
        }
        return differingNames(etcd, nodes, "key_checksums", at, pages.get(0));
    }

    /** Each line of the function's output has a name in Base64, and a checksum. */
    private List<String> differingNames(
            String etcd, List<String> nodes, String function, String... arguments) {
        Map<String, Integer> counts = new HashMap<>();
        for (String node : nodes) {
            NodeCommands.Output answer = ask(etcd, onNode(node, function, arguments));
            if (!answer.isSuccess()) {
                return List.of();
            }
            answer.data().stream()
                    .filter(CHECKSUM.asMatchPredicate())
                    .forEach(line -> counts.merge(line, 1, Integer::sum));
        }
        counts.values().removeIf(count -> count > 1);
        return counts.keySet().stream()
                .map(line -> Base64.getDecoder().decode(line.split(" ")[0]))
                .map(name -> new String(name, StandardCharsets.UTF_8).replaceAll("\\p{C}", "?"))
                .distinct()
                .sorted()
                .toList();
    }

    /** The keys of main from this one on. Only their names and revisions leave the node. */
    public ListedKeys keys(String node, String first) throws Halt {
        NodeCommands.Output answer = ask("main", onNode(node, "list_keys", first));
        String why = answer.failure().orElse("The list is incomplete.");
        return Answers.keys(answer.data())
                .filter(any -> answer.isSuccess())
                .orElseThrow(() ->
                        new Halt(
                                ProblemCode.COPY_UNREAD,
                                "The keys of main were not listed. " + why));
    }

    /** The Node objects. Empty if no API server lists them. */
    public Optional<List<Registration>> registrations(Observation now) {
        for (String node : now.nodeIds()) {
            NodeCommands.Output answer = ask("main", onNode(node, "registered_nodes"));
            if (answer.isSuccess()) {
                return Optional.of(Answers.registrations(answer.data()));
            }
        }
        return Optional.empty();
    }

    /** The next description shows whether they have. */
    public void awaitBoot(List<String> nodes, Duration longest) {
        ask(
                "main",
                call(nodes, "wait_until", Long.toString(longest.toSeconds()), "nodes_have_booted"));
    }

    public Optional<String> checkTools() {
        return ask("main", List.of("check_tools")).failure();
    }

    public Optional<String> checkDetach(Volume volume) {
        return ask("main", List.of("can_detach", volume.id())).failure();
    }

    /** Waits a little, because the hashes cannot be compared during a compaction. */
    public Optional<String> checkSameData(EtcdCluster etcd, Observation now) {
        return ask(etcd.etcd(), call(now.holders(etcd), "wait_until", "30", "same_data")).failure();
    }

    public Optional<String> checkApiServer(String node) {
        return ask("main", List.of("wait_until", "15", "api_servers_ready", node)).failure();
    }

    private NodeCommands.Output ask(String etcd, List<String> call) {
        boolean isOneAnswer = Set.of("call_node", "call_node_repeatably").contains(call.get(0));
        return commands.run(
                isOneAnswer
                        ? Map.of("ETCD", etcd, NodeCommands.FRAMED, "yes")
                        : Map.of("ETCD", etcd),
                call);
    }
}
