package scripts.recovery.state;

import cluster.Instance;
import cluster.Volume;
import cluster.VolumeHealth;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;

import image.KubeSystem;
import image.Revisions.Revision;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a running control-plane node says about itself.
 *
 * @param values the output of {@code describe_here} in {@code runbooks/on-a-node.sh}
 * @param fileChecks by etcd cluster, for the members that were checked
 * @param failure why the node could not be asked
 */
public record Node(
        Instance instance,
        Map<String, String> values,
        Map<String, StartLog> logs,
        Map<String, FileCheck> fileChecks,
        Optional<String> failure) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /** etcd 3.5.35, server/etcdserver/quota.go. kops sets no other. */
    private static final long DEFAULT_QUOTA = 2L << 30;

    /**
     * A mount that has failed because of the volume, and not of the node, as mount-utils 0.35.3
     * (mount_linux.go) and mount of util-linux 2.38 report it.
     */
    private static final String FILE_SYSTEM_FAULT =
            "'fsck' found errors|bad superblock|can't read superblock|Structure needs cleaning"
                    + "|Bad message|Input/output error";

    private static final Pattern MOUNT_FAULT =
            Pattern.compile("unable to mount master volume.*(" + FILE_SYSTEM_FAULT + ")");

    /** The state of one etcd member. */
    public enum State {
        UNKNOWN,
        NOT_RUNNING,
        NO_ANSWER,
        NO_LEADER,
        FOLLOWER,
        LEADER
    }

    public static Node parse(Instance instance, boolean isSuccess, List<String> lines) {
        Map<String, String> values = new HashMap<>();
        Map<String, List<String>> logged = new HashMap<>();
        for (String line : lines) {
            String[] pair = line.split("=", 2);
            if (pair.length == 2 && pair[0].endsWith(".log")) {
                logged.computeIfAbsent(pair[0], name -> new ArrayList<>()).add(pair[1]);
            } else if (pair.length == 2) {
                values.put(pair[0], pair[1]);
            }
        }
        if (isSuccess && values.containsKey("runtime")) {
            Map<String, StartLog> logs = new HashMap<>();
            logged.forEach((name, log) -> logs.put(name, new StartLog(log)));
            return new Node(instance, values, logs, Map.of(), Optional.empty());
        }
        // Each failed login has a line of its own.
        String failure = String.join("; ", lines).replace(instance.id() + ": ", "");
        return new Node(
                instance,
                Map.of(),
                Map.of(),
                Map.of(),
                Optional.of(failure.isEmpty() ? "The node did not report its state." : failure));
    }

    public String id() {
        return instance.id();
    }

    private Optional<String> value(String name) {
        return Optional.ofNullable(values.get(name)).filter(value -> !value.isEmpty());
    }

    public boolean runsApiServer() {
        return value("api_server").isPresent();
    }

    public boolean isApiServerReady() {
        return value("api_ready").isPresent();
    }

    /** The user that EC2 Instance Connect logged in as. Empty for the operator's own access. */
    public Optional<String> temporaryKeyUser() {
        return value("temporary_key_user");
    }

    /** How the nodes were reached. Empty if none was. */
    public static Optional<String> access(List<Node> nodes) {
        return nodes.stream()
                .filter(node -> node.failure().isEmpty())
                .map(Node::access)
                .distinct()
                .reduce((one, other) -> one + "; " + other);
    }

    private String access() {
        return temporaryKeyUser()
                .map(user -> "EC2 Instance Connect as " + user + ", with a temporary key")
                .orElse("Your ssh configuration");
    }

    /** Whether the machine confirmed that it is this instance. */
    public boolean isIdentified() {
        return value("identified").isPresent();
    }

    public boolean hasBooted() {
        return value("booted").isPresent();
    }

    public boolean wasLaunchedWithin(Duration time, Instant now) {
        return !instance.launchedAt().equals(Instant.MAX)
                && instance.launchedAt().plus(time).isAfter(now);
    }

    public boolean hasRuntime() {
        return value("runtime").isPresent();
    }

    public boolean lacksCurl() {
        return value("lacks_curl").isPresent();
    }

    /** The versions that etcd-manager can start, oldest first. Empty if it is not running. */
    List<String> etcdVersions() {
        return value("etcd_versions").map(all -> List.of(all.split(" "))).orElse(List.of());
    }

    boolean lacksVersion(String version) {
        return !etcdVersions().isEmpty() && !etcdVersions().contains(version);
    }

    /** From the manifest of etcd-manager. Empty if there is none. */
    public Optional<String> backupStore(String etcd) {
        return value(etcd + ".store").map(url -> url.replaceFirst("/+$", ""));
    }

    /** The process id of etcd-manager, which changes when it restarts. */
    public Optional<String> manager(String etcd) {
        return value(etcd + ".manager");
    }

    /** Whether the node has mounted this volume, and found no member on it. */
    boolean hasMountedEmpty(Volume volume) {
        return List.of(value("empty_volumes").orElse("").split(" ")).contains(volume.id());
    }

    public boolean holds(Volume volume) {
        return volume.attachedTo().equals(Optional.of(id()));
    }

    /** Whether the volume is in the node's mount table, even if it has failed. */
    boolean mounts(Volume volume) {
        return mountedVolumes().contains(volume.id());
    }

    private List<String> mountedVolumes() {
        return List.of(value("mounted_volumes").orElse("").split(" "));
    }

    /** The ids of the mounted volumes that hang. */
    public List<String> hangingMounts() {
        return mountedVolumes().stream().filter(id -> probe(id).equals("hangs")).toList();
    }

    private String probe(String volume) {
        return value(volume + ".probe").orElse("");
    }

    /** What {@code probe_volume} or a failed mount shows about a volume. */
    public VolumeHealth signOf(String etcd, Volume volume) {
        return switch (probe(volume.id())) {
            case "works" -> VolumeHealth.WORKS;
            case "slow" -> VolumeHealth.PENDING;
            case "hangs" -> VolumeHealth.HANGS;
            case "io_errors" -> VolumeHealth.IO_ERRORS;
            case "read_only" -> VolumeHealth.READ_ONLY;
            default ->
                    mountError(etcd, volume).isPresent()
                            ? VolumeHealth.UNMOUNTABLE
                            : VolumeHealth.UNKNOWN;
        };
    }

    /** Whether etcd-manager would not recognise the volume at its next mount, and format it. */
    boolean lacksFileSystem(Volume volume) {
        return value(volume.id() + ".no_file_system").isPresent();
    }

    /** The node can then move no manifest, and may have no place for the record. */
    public boolean hasFailedRoot() {
        return value("root_failed").isPresent();
    }

    public boolean findsFault(String etcd, Volume volume) {
        return signOf(etcd, volume).fails();
    }

    /** The log can be that of an earlier volume. */
    Optional<String> mountError(String etcd, Volume volume) {
        return startLog(etcd)
                .lastMatch(MOUNT_FAULT)
                .filter(line -> line.contains(volume.id()) && !mounts(volume))
                .map(line -> line.replaceFirst(".*?(?=" + FILE_SYSTEM_FAULT + ")", ""))
                .map(line -> line.replaceFirst("\\\\n.*|\"$", ""));
    }

    /** The same node, with a member that neither serves nor explains why. */
    public Node silent(String etcd) {
        Map<String, String> rest = new HashMap<>(values);
        rest.keySet().removeAll(List.of(etcd + ".serves", etcd + ".error"));
        return new Node(instance, rest, logs, fileChecks, failure);
    }

    /** The node as it is once etcd-manager has been restarted without this volume. */
    Node without(String etcd, Volume volume) {
        Map<String, String> rest = new HashMap<>(silent(etcd).values);
        rest.keySet().removeIf(name -> name.startsWith(volume.id() + "."));
        rest.keySet().removeAll(List.of(etcd + ".process", etcd + ".status"));
        Map<String, StartLog> otherLogs = new HashMap<>(logs);
        otherLogs.remove(etcd + ".log");
        return new Node(instance, rest, otherLogs, fileChecks, failure);
    }

    /** Whether the node has mounted this volume, and can read it. */
    boolean hasMounted(Volume volume) {
        return values.containsKey(volume.id() + ".state");
    }

    ManagerState managerState(Volume volume) {
        return value(volume.id() + ".state").map(ManagerState::parse).orElse(ManagerState.NONE);
    }

    /** Whether it has a state file that is not empty, and names no cluster. */
    boolean hasUnreadableState(Volume volume) {
        return value(volume.id() + ".state").isPresent() && managerState(volume).token().isEmpty();
    }

    /** The token that etcd-manager started last. Empty if the volume shows none. */
    String lastStarted(Volume volume) {
        return value(volume.id() + ".last_started").orElse("");
    }

    /** Whether etcd-manager has moved the data of that token to its trashcan. */
    boolean wasReset(Volume volume) {
        return value(volume.id() + ".was_reset").isPresent();
    }

    /** Changes whenever a data directory or a WAL is created or moved away. */
    public String directories(Volume volume) {
        return value(volume.id() + ".inodes").orElse("");
    }

    /**
     * The paths of the unusable keys and certificates, without the extension. An empty member may
     * get any token.
     */
    List<String> damagedKeys(Volume volume) {
        String token = managerState(volume).token();
        return value(volume.id() + ".damaged_keys").stream()
                .flatMap(all -> Stream.of(all.split(" ")))
                .filter(pair -> token.isEmpty() || pair.startsWith("pki/" + token + "/"))
                .toList();
    }

    /** Why etcd-manager could not store its latest backup. */
    Optional<String> failedUpload(String etcd) {
        return value(etcd + ".failed_upload");
    }

    /** The kernel's latest message that it has killed an etcd or an etcd-manager. */
    Optional<String> memoryKill(String etcd) {
        return value(etcd + ".memory_kill");
    }

    /** The tokens under which the volume has data. */
    List<String> tokens(Volume volume) {
        return List.of(value(volume.id() + ".tokens").orElse("").split(" "));
    }

    /**
     * Whether etcd-manager has ever started this token here. It first writes the member's keys to
     * pki/TOKEN (v3.0.20260707, pkg/etcd/etcdserver.go, startEtcdProcess).
     */
    boolean hasStarted(Volume volume, String token) {
        return List.of(value(volume.id() + ".started").orElse("").split(" ")).contains(token);
    }

    /** The state file that a switch to this token has replaced. Empty if there was none. */
    Optional<ManagerState> stateBefore(Volume volume, String token) {
        return Optional.ofNullable(values.get(volume.id() + ".state-before-" + token))
                .map(ManagerState::parse);
    }

    /** Without the etcd clusters that never held a Kubernetes object. */
    List<Trashed> trashed(Volume volume) {
        String prefix = volume.id() + ".trashed.";
        List<Trashed> all = new ArrayList<>();
        values.forEach(
                (name, times) -> {
                    if (name.startsWith(prefix) && times.matches("\\d{1,12} \\d{1,12}")) {
                        List<Instant> both =
                                Stream.of(times.split(" "))
                                        .map(Long::valueOf)
                                        .map(Instant::ofEpochSecond)
                                        .toList();
                        all.add(
                                new Trashed(
                                        name.substring(prefix.length()), both.get(0), both.get(1)));
                    }
                });
        return all;
    }

    /** Whether set_trashcan_aside has accepted the data under this token. */
    boolean hasAccepted(Volume volume, String token) {
        return List.of(values.getOrDefault(volume.id() + ".accepted", "").split(" "))
                .contains(token);
    }

    /** Whether the member of main has answered the read of the namespace kube-system. */
    public boolean hasLookedUpKubeSystem() {
        return json("main.kube_system").has("header");
    }

    /** Empty if main does not have the namespace. */
    public Optional<KubeSystem> kubeSystem() {
        return namespace(KubeSystem.KEY).map(write -> KubeSystem.parse(write.value()));
    }

    /**
     * @param key of kube-system or kube-public
     */
    public Optional<Revision> namespace(String key) {
        for (JsonNode pair : json("main.kube_system").path("kvs")) {
            Revision write = ListedKeys.parse(pair);
            if (write.key().equals(key)) {
                return Optional.of(write);
            }
        }
        return Optional.empty();
    }

    /** When the running member's data directory was created. Empty if the node cannot tell. */
    public Optional<Instant> joinedAt(String etcd) {
        return Optional.of(number(etcd + ".created"))
                .filter(seconds -> seconds > 0)
                .map(Instant::ofEpochSecond);
    }

    /** Without one, the member has applied every write itself, and has received no database. */
    boolean hasRaftSnapshot(String etcd) {
        return value(etcd + ".raft_snapshot").isPresent();
    }

    /** Whether etcd-manager is off, and its manifest is not where our functions look for it. */
    public boolean cannotStart(String etcd) {
        return manager(etcd).isEmpty() && backupStore(etcd).isEmpty() && failure.isEmpty();
    }

    /** The space that the next staging frees first. */
    long stagedBytes(Volume volume) {
        return number(volume.id() + ".staged_kib") * 1024;
    }

    public Optional<LockHolder> lock() {
        return value("lock").flatMap(LockHolder::parse);
    }

    /** The stored copies of the record of a recovery, in Base64, by their place. */
    public Map<String, String> records() {
        Map<String, String> records = new TreeMap<>();
        values.forEach(
                (name, text) -> {
                    if (name.equals("record")) {
                        records.put(id() + ":/var/lib/etcd-ops/recovery", text);
                    } else if (name.matches("vol-\\w+\\.record")) {
                        String volume = name.substring(0, name.indexOf('.'));
                        records.put(volume + ":etcd-ops/recovery-" + volume, text);
                    }
                });
        return records;
    }

    long freeBytes(Volume volume) {
        return number(volume.id() + ".free_kib") * 1024;
    }

    long usedBytes(Volume volume) {
        return number(volume.id() + ".used_kib") * 1024;
    }

    /** By the node's clock, which decides whether a certificate has expired. */
    public Instant time() {
        return Instant.ofEpochSecond(number("time"));
    }

    boolean runsKubelet() {
        return value("kubelet").equals(Optional.of("active"));
    }

    /** Whether the manifest of etcd-manager is where the kubelet reads it. */
    public boolean hasManifest(String etcd) {
        return value(etcd + ".manifest").isPresent();
    }

    /** Empty while the member serves. */
    StartLog startLog(String etcd) {
        return logs.getOrDefault(etcd + ".log", new StartLog(List.of()));
    }

    /** Whether the latest start of a member that is not serving has failed. */
    public boolean hasExited(String etcd) {
        return startLog(etcd).hasExited();
    }

    StartLog kubeletLog(String etcd) {
        return new StartLog(value(etcd + ".kubelet_log").stream().toList());
    }

    /** Of the member's certificates, its CAs' and that of the API server's client. */
    Optional<Certificate> firstToExpire(String etcd, Volume volume) {
        String ofMember = volume.id() + ".certificate.pki/" + managerState(volume).token() + "/";
        return values.keySet().stream()
                .filter(
                        name ->
                                name.startsWith(etcd + ".certificate.")
                                        || name.startsWith(ofMember))
                .flatMap(name -> Certificate.parse(name, values.get(name)).stream())
                .min(Comparator.comparing(Certificate::expiresAt).thenComparing(Certificate::path));
    }

    public long quotaBytes(String etcd) {
        long configured = number(etcd + ".quota");
        return configured > 0 ? configured : DEFAULT_QUOTA;
    }

    /** An alarm of any member applies to the whole etcd cluster. */
    boolean hasAlarm(String etcd, String name) {
        return alarms(etcd, name).findAny().isPresent();
    }

    /** Whether the alarm names this member. An alarm without a member id concerns them all. */
    boolean hasRaised(String etcd, String name) {
        String own = "memberID:" + status(etcd).at("/header/member_id").asText() + " ";
        return alarms(etcd, name).anyMatch(a -> a.startsWith(own) || !a.startsWith("memberID:"));
    }

    private Stream<String> alarms(String etcd, String name) {
        return status(etcd)
                .path("errors")
                .valueStream()
                .map(JsonNode::asText)
                .filter(error -> error.contains("alarm:" + name));
    }

    private long number(String name) {
        return value(name).filter(text -> text.matches("\\d{1,15}")).map(Long::valueOf).orElse(0L);
    }

    /** From the manifest of etcd-manager. Empty if it is not set. */
    String flag(String etcd, String name) {
        return value(etcd + "." + name).orElse("");
    }

    public long databaseBytes(String etcd) {
        return status(etcd).path("dbSize").asLong();
    }

    /** The size that the database has after a defragmentation. */
    public long liveBytes(String etcd) {
        return status(etcd).path("dbSizeInUse").asLong();
    }

    /** Why it is unknown whether the running member has a quorum. */
    public Optional<String> etcdctlFailure(String etcd) {
        // An etcd that crashes on damaged files can drop a connection in any way.
        boolean isDamaged =
                fileCheck(etcd).filter(check -> check.is(FileCheck.Result.DAMAGED)).isPresent();
        return value(etcd + ".error")
                .filter(any -> !isDamaged)
                .map(EtcdctlError::new)
                .filter(error -> !error.meansNotServing())
                .map(EtcdctlError::cause);
    }

    /** Whether the member answers reads, and commits nothing. */
    boolean onlyReads(String etcd) {
        return value(etcd + ".only_reads").isPresent();
    }

    /** The Raft index of a running member's database, if that is past its WAL. Otherwise 0. */
    long indexPastWal(String etcd) {
        return number(etcd + ".database_ahead");
    }

    /** The member list of the running etcd. Empty if it has not answered. */
    List<Peer> peers(String etcd) {
        return json(etcd + ".members").valueStream().map(Peer::parse).toList();
    }

    Optional<String> leaderId(String etcd) {
        return Optional.of(status(etcd).path("leader").bigIntegerValue().toString(16))
                .filter(id -> !id.equals("0"));
    }

    /** Whether the member answers a linearizable read, and commits a request. */
    public boolean serves(String etcd) {
        return value(etcd + ".serves").isPresent();
    }

    public boolean runs(String etcd) {
        return value(etcd + ".process").isPresent();
    }

    /** Whether the member reported no leader, and was not given time to elect one. */
    public boolean skippedRead(String etcd) {
        return value(etcd + ".read_skipped").isPresent();
    }

    public State state(String etcd) {
        JsonNode status = status(etcd);
        if (failure.isPresent() || etcdctlFailure(etcd).isPresent()) {
            return State.UNKNOWN;
        }
        if (serves(etcd)) {
            boolean leads = status.path("leader").equals(status.at("/header/member_id"));
            return leads && status.has("leader") ? State.LEADER : State.FOLLOWER;
        }
        if (!runs(etcd)) {
            return State.NOT_RUNNING;
        }
        return status.isMissingNode() ? State.NO_ANSWER : State.NO_LEADER;
    }

    public OptionalLong revision(String etcd) {
        JsonNode revision = status(etcd).at("/header/revision");
        return revision.isNumber() ? OptionalLong.of(revision.asLong()) : OptionalLong.empty();
    }

    /** In hexadecimal, as a database lists it. */
    public String memberId(String etcd) {
        return status(etcd).at("/header/member_id").bigIntegerValue().toString(16);
    }

    /** Changes whenever the member restarts, or gets other data. */
    public String incarnation(String etcd) {
        return String.join(
                " ", id(), clusterId(etcd), memberId(etcd), value(etcd + ".process").orElse(""));
    }

    String clusterId(String etcd) {
        return status(etcd).at("/header/cluster_id").bigIntegerValue().toString(16);
    }

    /** How the member's data differs from that of a majority. Empty if it was not found to. */
    Optional<String> difference(String etcd) {
        return value(etcd + ".differs");
    }

    Node differing(String etcd, String evidence) {
        Map<String, String> all = new HashMap<>(values);
        all.put(etcd + ".differs", evidence);
        return new Node(instance, all, logs, fileChecks, failure);
    }

    public Optional<FileCheck> fileCheck(String etcd) {
        return Optional.ofNullable(fileChecks.get(etcd));
    }

    public Node with(String etcd, FileCheck check) {
        Map<String, FileCheck> all = new HashMap<>(fileChecks);
        all.put(etcd, check);
        return new Node(instance, values, logs, all, failure);
    }

    /** 0 if the member does not answer. Its WAL can have later entries. */
    public long committedIndex(String etcd) {
        return status(etcd).path("raftIndex").asLong();
    }

    private JsonNode status(String etcd) {
        return json(etcd + ".status").at("/0/Status");
    }

    private JsonNode json(String name) {
        try {
            return JSON.readTree(value(name).orElse("[]"));
        } catch (JsonProcessingException garbled) {
            return JSON.missingNode();
        }
    }
}
