package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import node.EtcdClient;

import support.ClusterWatcher;
import support.RecoveryRules;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What the {@link ClusterWatcher} sees of nodes with the real etcd-manager. */
final class WatchedNodes implements ClusterWatcher.Cluster {
    private final OnNodesFixture nodes;
    private final Map<String, EtcdClient> clients = new HashMap<>();
    private final Set<String> written = new TreeSet<>();
    private final List<ClusterWatcher.Copy> sets = new ArrayList<>();

    WatchedNodes(OnNodesFixture nodes) {
        this.nodes = nodes;
    }

    void wrote(String key) {
        written.add(key);
    }

    void tookSet(String name) {
        servedKeys().ifPresent(keys -> sets.add(new ClusterWatcher.Copy(List.of(name), keys)));
    }

    @Override
    public Set<ClusterWatcher.Pod> running() {
        return ask("on_nodes 'for ETCD in main events; do [ -z \"$(manager_processes)\" ] || echo $INSTANCE $ETCD; done' $(nodes)")
                .map(line -> line.split(" "))
                .map(words -> new ClusterWatcher.Pod(words[0], words[1]))
                .collect(Collectors.toSet());
    }

    @Override
    public boolean hasQuorumOfMain() {
        return urls().filter(WatchedNodes::listens).count() > urls().count() / 2;
    }

    /** A slow answer is no outage, whereas a stopped member's connection is closed at once. */
    private static boolean listens(String url) {
        URI address = URI.create(url);
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(300);
            socket.getOutputStream()
                    .write("GET /version HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            return socket.getInputStream().read() >= 0;
        } catch (IOException failed) {
            return failed instanceof SocketTimeoutException;
        }
    }

    /** Asking the nodes takes seconds, so it is done only while a key is missing. */
    @Override
    public boolean isApiOnData() {
        boolean lacksKey =
                hasQuorumOfMain()
                        && servedKeys()
                                .filter(
                                        keys ->
                                                sets.stream()
                                                        .anyMatch(
                                                                set ->
                                                                        !keys.containsAll(
                                                                                set.keys())))
                                .isPresent();
        return lacksKey && ask(RecoveryRules.ASK_NODES).anyMatch("api"::equals);
    }

    @Override
    public Optional<Set<String>> servedKeys() {
        return urls().flatMap(url -> keysAt(url).stream()).findFirst();
    }

    private Optional<Set<String>> keysAt(String url) {
        EtcdClient client =
                clients.computeIfAbsent(url, any -> new EtcdClient(url, Duration.ofSeconds(2)));
        Set<String> keys = new TreeSet<>();
        try {
            client.get("/");
            for (String key : written) {
                keys.addAll(client.keys(key));
            }
            return Optional.of(keys);
        } catch (IOException notServing) {
            return Optional.empty();
        }
    }

    @Override
    public List<ClusterWatcher.Copy> copies() {
        return List.copyOf(sets);
    }

    private Stream<String> urls() {
        return Stream.of(nodes.env.get("ETCDCTL_ENDPOINTS").split(","));
    }

    private Stream<String> ask(String command) {
        return assertDoesNotThrow(() -> nodes.shell(command + " || :")).lines();
    }
}
