package nodes;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import etcd.RunningEtcd;

import node.EtcdClient;
import node.Ports;

import practice.Worlds;

import scripts.recovery.state.MemberUrls;

import support.Await;
import support.Checkout;
import support.Processes;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A real etcd on real files, with what etcd-manager does for it (v3.0.20260707,
 * pkg/etcd/etcdserver.go). The folder of the member stands for its mounted volume. Peers talk over
 * sockets in the parent folder.
 */
public final class LocalMember {
    /** Loads the node functions for the files in $VOLUME and the etcd $SERVER. */
    public static final String NODE =
            """
            . "$CHECKOUT/runbooks/on-a-node.sh" && RUN=local || exit
            mount_points() { echo "$VOLUME"; }
            log_file() { echo "$VOLUME.log"; }
            etcd_process() { :; }
            manager_processes() { echo "$MANAGER"; }
            pod_processes() { manager_processes; }
            any_etcd_program() { etcd_program "$1"; }
            etcd_program() { echo "${SERVER%/*}/$1${SERVER##*/etcd}"; }
            restore_support() { case $("$(restore_program "$1")" snapshot restore --help) in *--bump-revision*) echo bump ;; *) echo restore ;; esac; }
            etcdctl() { "$(etcd_program etcdctl)" --endpoints "$URL" "$@"; }
            database_file() { echo "$VOLUME"/data/*/member/snap/db; }
            sync() { :; }
            """;

    public final String name;
    public final Path volume;
    public final EtcdClient client;

    /** Whether the kernel kills its etcd at every start. */
    public boolean lacksMemory;

    final String node;
    final MemberUrls urls;
    boolean isStopped;

    private final LocalEtcd cluster;
    public final String url;
    private Optional<RunningEtcd> etcd = Optional.empty();
    private boolean hasManager;
    private int managerStarts;

    LocalMember(LocalEtcd cluster, MemberUrls urls, String name, Path volume) throws IOException {
        this.cluster = cluster;
        this.urls = urls;
        this.name = name;
        this.volume = volume;
        node = Worlds.instanceId(Worlds.CLUSTER, name);
        url = "http://127.0.0.1:" + Ports.reserve();
        client = new EtcdClient(url, Duration.ofSeconds(60));
    }

    /** The same host and port name a socket. */
    static String local(String peerUrls) {
        return peerUrls.replace("https://", "unix://");
    }

    String volumeId() {
        return volume.getFileName().toString().replace("master-", "");
    }

    /** The process of etcd-manager. Empty if it is stopped, or has failed on the state file. */
    String manager() {
        return hasManager && !isStopped ? Integer.toString(100 + managerStarts) : "";
    }

    /** Ends the pod. */
    public void kill() throws IOException {
        etcd.ifPresent(RunningEtcd::close);
        etcd = Optional.empty();
        hasManager = false;
    }

    /** It stays off until it is resumed. */
    public void stop() throws IOException {
        isStopped = true;
        kill();
    }

    public void resume() {
        isStopped = false;
    }

    /** Runs its etcd once with --force-new-cluster, if it has data. */
    public void forceNewCluster() throws Exception {
        kill();
        if (Files.isDirectory(volume.resolve("data/" + LocalEtcd.FIRST_TOKEN + "/member"))) {
            startEtcd(LocalEtcd.FIRST_TOKEN, "--force-new-cluster");
            Await.until("a cluster of one", () -> !runs() || serves());
            kill();
        }
    }

    boolean runs() {
        return etcd.filter(each -> each.process().isAlive()).isPresent();
    }

    boolean isEmpty() throws IOException {
        try (Stream<Path> files = Files.walk(volume, 2)) {
            return files.map(file -> volume.relativize(file).toString())
                    .noneMatch(file -> file.matches("state|data/.+"));
        }
    }

    /** Starts etcd-manager and etcd, as far as the files allow it. */
    void start(boolean isNewCluster) throws IOException {
        noticeExit();
        if (isStopped || runs()) {
            return;
        }
        if (!hasManager) {
            managerStarts++;
            log("etcd-manager");
        }
        Path file = volume.resolve("state");
        byte[] bytes = Files.isRegularFile(file) ? Files.readAllBytes(file) : new byte[0];
        Optional<String> token = cluster.tokenIn(bytes);
        hasManager = bytes.length == 0 || token.isPresent();
        if (!hasManager) {
            log("error parsing state file");
        } else if (token.isPresent()) {
            log("I0101 00:00:00 1 etcdserver.go:619] starting etcd with state " + token.get());
            startEtcd(
                    token.get(), "--initial-cluster-state=" + (isNewCluster ? "new" : "existing"));
        }
    }

    private void startEtcd(String token, String mode) throws IOException {
        for (String pair : List.of("peers/me", "clients/server")) {
            if (!KeyPairs.complete(volume.resolve("pki/" + token + "/" + pair))) {
                log("W0101 00:00:00 1 etcdserver.go:128] error running etcd: unusable key pair");
                return;
            }
        }
        if (lacksMemory) {
            logExit(-1);
            return;
        }
        List<String> options =
                List.of(
                        "--name=" + urls.name(),
                        "--data-dir=" + volume.resolve("data/" + token),
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + local(urls.peer()),
                        "--initial-advertise-peer-urls=" + local(urls.peer()),
                        "--initial-cluster=" + cluster.initialCluster(this),
                        "--initial-cluster-token=" + token,
                        mode,
                        "--strict-reconfig-check=false",
                        "--snapshot-count=50",
                        "--heartbeat-interval=30",
                        "--election-timeout=300");
        etcd =
                Optional.of(
                        RunningEtcd.start(
                                cluster.limitedProgram(),
                                volume.getParent(),
                                logFile(),
                                options,
                                Map.of()));
    }

    void noticeExit() throws IOException {
        if (etcd.isPresent() && !runs()) {
            logExit(etcd.get().process().exitValue());
            etcd = Optional.empty();
        }
    }

    private void logExit(int code) throws IOException {
        log(
                "I0101 00:00:00 1 etcdprocess.go:303] etcd process exited (datadir data; pid=1); exitCode="
                        + code
                        + ", exitErr=<nil>");
    }

    private Path logFile() {
        return Path.of(volume + ".log");
    }

    private void log(String line) throws IOException {
        Files.writeString(
                logFile(), line + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    /** What its peer port lists, which it does once etcd has read its files. */
    Optional<String> knownMembers() {
        Path socket = volume.resolveSibling(urls.peer().replace("https://", ""));
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            // A starting etcd can accept a connection, and never answer it.
            CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS)
                    .execute(() -> assertDoesNotThrow(channel::close));
            channel.write(StandardCharsets.US_ASCII.encode("GET /members HTTP/1.0\r\n\r\n"));
            // etcd 3.4 can keep the connection open for seconds after its answer.
            return new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8))
                    .lines()

                    // A member whose WAL has no committed entry lists nobody.
                    .filter(line -> line.startsWith("[") || line.equals("null"))
                    .findFirst()
                    .map(list -> list.replace("unix://", "https://"));
        } catch (IOException | UncheckedIOException notListening) {
            return Optional.empty();
        }
    }

    boolean mayHaveQuorum() {
        if (!cluster.hasOtherMembers) {
            long running = cluster.members.stream().filter(LocalMember::runs).count();
            return running > cluster.members.size() / 2;
        }
        String list = knownMembers().orElse("");
        long running =
                cluster.members.stream()
                        .filter(member -> member.runs() && list.contains(member.urls.peer()))
                        .count();
        return running > (list.split("peerURLs").length - 1) / 2;
    }

    /** Empty unless it answers a linearizable read. */
    Optional<EtcdClient.Status> serving() {
        try {
            // A member that has never had a quorum accepts connections, and answers none.
            if (!runs() || !mayHaveQuorum()) {
                return Optional.empty();
            }
            EtcdClient impatient = new EtcdClient(url, Duration.ofSeconds(5));
            impatient.get("/");
            return Optional.of(impatient.status());
        } catch (IOException noQuorum) {
            return Optional.empty();
        }
    }

    public boolean serves() {
        return serving().isPresent();
    }

    /** Runs the functions of {@code runbooks/on-a-node.sh} on its volume. */
    public Processes.Ended shell(String script) throws IOException, InterruptedException {
        Map<String, String> env =
                Map.of(
                        "CHECKOUT", Checkout.root().toString(),
                        "VOLUME", volume.toString(),
                        "MANAGER", manager(),
                        "SERVER", cluster.program.file().toString(),
                        "URL", url,
                        "ETCD", cluster.name,
                        "INSTANCE", node);
        return Processes.run(volume.getParent(), env, "sh", "-c", NODE + script);
    }
}
