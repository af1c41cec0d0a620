package etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import data.JoinedData;
import data.MemberFiles;

import node.EtcdClient;
import node.Ports;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

import support.Await;
import support.Processes;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** An etcd on copied data does not connect to a peer on loopback, for which Go uses no proxy. */
@Tag("ci")
class OriginalPeerTest {
    private static final int KEYS = 20;

    @TempDir private Path folder;

    private final int clientPort = Ports.reserve();
    private final int peerPort = Ports.reserve();
    private final String url = "http://127.0.0.1:" + clientPort;
    private final EtcdClient client = new EtcdClient(url, Duration.ofSeconds(10));

    OriginalPeerTest() throws IOException {}

    static List<EtcdProgram> etcds() {
        Set<String> versions = new HashSet<>();
        return EtcdProgram.installed().stream().filter(each -> versions.add(each.minor())).toList();
    }

    @ParameterizedTest(allowZeroInvocations = true)
    @MethodSource("etcds")
    void a_replay_reaches_no_peer_that_the_database_or_the_WAL_names(EtcdProgram etcd)
            throws Exception {
        Path member = Files.createDirectory(folder.resolve("member"));
        Path withoutPeer = folder.resolve("without-peer");
        Path withPeer = folder.resolve("with-peer");
        try (RunningEtcd original = start(etcd, member)) {
            saveDatabase(member, withoutPeer);
            addPeer();
            saveDatabase(member, withPeer);
            for (int n = 0; n < KEYS; n++) {
                client.put("/key/" + n, "value");
            }
            original.end();
        }

        for (Path database : List.of(withPeer, withoutPeer)) {
            Files.move(database, MemberFiles.database(member), StandardCopyOption.REPLACE_EXISTING);
            Path copy = Path.of(database + "-replayed");
            JoinedData.of(member, Optional.empty(), copy);
            try (ServerSocket peer = new ServerSocket(peerPort, 50, PeerNames.loopback())) {
                assertEquals(Optional.of(1L + KEYS), replay(etcd, copy));
                peer.setSoTimeout(1);
                assertThrows(SocketTimeoutException.class, peer::accept, database.toString());
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "https://etcd-a.internal.k8s.mycompany.tld:2380, false",
        "http://10.0.0.1:2380, false",
        "http://localhost:2380, true",
        "https://127.0.0.2:2380, true",
        "http://[::ffff:127.0.0.1]:2380, true",
        "unix://a:1, true"
    })
    void only_a_URL_that_bypasses_the_proxy_is_replaced(String peer, boolean isReplaced) {
        String harmless = PeerUrls.harmless(peer);
        assertEquals(isReplaced, !harmless.equals(peer));
        assertEquals(peer.length(), harmless.length());
        assertFalse(PeerUrls.bypassesProxy(harmless), harmless);
    }

    private RunningEtcd start(EtcdProgram etcd, Path member) throws Exception {
        String own = "http://127.0.0.1:" + Ports.reserve();
        List<String> options =
                List.of(
                        "--data-dir=" + MemberFiles.DATA,
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=" + own,
                        "--initial-advertise-peer-urls=" + own,
                        "--initial-cluster=default=" + own,
                        "--heartbeat-interval=10",
                        "--election-timeout=50");
        RunningEtcd started =
                RunningEtcd.start(etcd, member, folder.resolve("log"), options, Map.of());
        Await.until("etcd", this::isUp);
        return started;
    }

    private boolean isUp() {
        try {
            return client.get("none").isEmpty();
        } catch (IOException starting) {
            return false;
        }
    }

    private void saveDatabase(Path member, Path to) throws IOException {
        client.delete("none");
        client.commit();
        Files.copy(MemberFiles.database(member), to);
    }

    /** A learner leaves the quorum as it is. */
    private void addPeer() throws Exception {
        String add =
                "etcdctl --endpoints=%s member add b --learner --peer-urls=http://127.0.0.1:%d";
        Processes.Ended added = Processes.run(folder, add.formatted(url, peerPort).split(" "));
        assertEquals(0, added.code(), added.err());
    }

    private static Optional<Long> replay(EtcdProgram etcd, Path copy) throws IOException {
        LocalCluster.Member alone = LocalCluster.Member.alone(etcd, copy.resolve(MemberFiles.DATA));
        try (LocalCluster local = new LocalCluster(copy, List.of(alone), 0, () -> false)) {
            local.start(alone);
            return local.revision(alone);
        }
    }
}
