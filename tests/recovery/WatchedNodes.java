package recovery;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import node.EtcdClient;

import nodes.StoredBackups;

import practice.Cloud;
import practice.World;

import support.ClusterWatcher;
import support.ClusterWatcher.Access;
import support.ClusterWatcher.Copy;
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
    private final Map<String, Set<String>> sets = new HashMap<>();
    private Set<String> inCopies = Set.of();

    WatchedNodes(OnNodesFixture nodes) {
        this.nodes = nodes;
    }

    void wrote(String key) {
        written.add(key);
    }

    void tookSet(String name) {
        servedKeys().ifPresent(keys -> sets.put(name, keys));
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
                        && servedKeys().filter(keys -> !keys.containsAll(inCopies)).isPresent();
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

    /** Reading images would take too long, so only backups and the test's sets have keys. */
    @Override
    public List<Copy> copies() {
        Cloud cloud = nodes.cluster().cloud();
        List<Copy> copies = new ArrayList<>();
        for (Copy backup : StoredBackups.in(cloud)) {
            Set<String> keys = new TreeSet<>(written);
            keys.retainAll(backup.keys());
            copies.add(new Copy(backup.names(), keys, backup.access()));
        }
        cloud.snapshots().stream()
                .filter(each -> isOfMain(each.tags()))
                .forEach(each -> copies.add(copyIn(each)));
        cloud.volumes().stream()
                .filter(each -> isOfMain(each.tags()))
                .forEach(each -> copies.add(new Copy(List.of(each.id()), Set.of(), Access.UNREAD)));
        inCopies =
                copies.stream().flatMap(copy -> copy.keys().stream()).collect(Collectors.toSet());
        return copies;
    }

    private static boolean isOfMain(Map<String, String> tags) {
        return "main".equals(tags.get("etcd-ops/etcd"))
                || tags.keySet().stream().anyMatch(key -> key.endsWith("k8s.io/etcd/main"));
    }

    private Copy copyIn(World.Snapshot snapshot) {
        String set = snapshot.tags().getOrDefault("etcd-ops/set", snapshot.id());
        return new Copy(
                List.of(snapshot.id(), snapshot.volumeId(), set),
                sets.getOrDefault(set, Set.of()),
                sets.containsKey(set) ? Access.READABLE : Access.UNREAD);
    }

    private Stream<String> urls() {
        return Stream.of(nodes.env.get("ETCDCTL_ENDPOINTS").split(","));
    }

    private Stream<String> ask(String command) {
        return assertDoesNotThrow(() -> nodes.shell(command + " || :")).lines();
    }
}
