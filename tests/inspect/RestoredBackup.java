package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import node.EtcdClient;
import node.Ports;
import node.Programs;

import support.Await;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** An etcd that etcd's own tools have restored from a backup, as etcd-manager reads one. */
final class RestoredBackup implements AutoCloseable {
    private final Process etcd;
    private final EtcdClient client;

    /**
     * @param backup holds etcd.backup.gz
     * @param folder where the restored data may lie; it must be empty
     */
    RestoredBackup(Path backup, EtcdProgram binary, Path folder) throws Exception {
        Files.createDirectories(folder);
        Path snapshot = folder.resolve("snapshot.db");
        try (InputStream in =
                new GZIPInputStream(Files.newInputStream(backup.resolve("etcd.backup.gz")))) {
            Files.copy(in, snapshot);
        }
        Path data = folder.resolve("restored");
        String peer = url();
        ProcessBuilder restoring =
                new ProcessBuilder(
                        tool(binary).toString(),
                        "snapshot",
                        "restore",
                        snapshot.toString(),
                        "--name=restored",
                        "--initial-cluster=restored=" + peer,
                        "--initial-advertise-peer-urls=" + peer,
                        "--data-dir=" + data);
        restoring.environment().put("ETCDCTL_API", "3"); // Debian's 3.4 knows both
        Process restored = restoring.redirectErrorStream(true).start();
        byte[] said = restored.getInputStream().readAllBytes();
        assertEquals(0, restored.waitFor(), () -> new String(said, StandardCharsets.UTF_8));
        String url = url();
        etcd =
                new ProcessBuilder(
                                binary.file().toString(),
                                "--name=restored",
                                "--data-dir=" + data,
                                "--listen-client-urls=" + url,
                                "--advertise-client-urls=" + url,
                                "--listen-peer-urls=" + peer,
                                "--initial-advertise-peer-urls=" + peer,
                                "--initial-cluster=restored=" + peer)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("log").toFile())
                        .start();
        client = new EtcdClient(url, Duration.ofSeconds(10));
        Await.until("the restored etcd", () -> isServing() || !etcd.isAlive());
    }

    /** etcd-manager takes etcdctl until 3.5, and etcdutl since (pkg/etcd/etcdprocess.go). */
    static Path tool(EtcdProgram binary) throws IOException {
        String minor = binary.version().substring(0, binary.version().lastIndexOf('.'));
        for (String folder : System.getenv("PATH").split(":")) {
            if (!Files.isDirectory(Path.of(folder))) {
                continue;
            }
            try (Stream<Path> files = Files.list(Path.of(folder))) {
                Optional<Path> tool =
                        files.filter(f -> f.getFileName().toString().startsWith("etcdutl-" + minor))
                                .findFirst();
                if (tool.isPresent()) {
                    return tool.get();
                }
            }
        }
        Optional<Path> old = Programs.onPath("etcdctl");
        assumeTrue(minor.equals("3.4") && old.isPresent(), "no etcdutl " + minor + " is installed");
        return old.get();
    }

    private static String url() throws IOException {
        return "http://127.0.0.1:" + Ports.reserve();
    }

    private boolean isServing() {
        try {
            return !client.status().leader().equals("0");
        } catch (IOException notYet) {
            return false;
        }
    }

    long revision() throws IOException {
        return client.status().revision();
    }

    List<String> keys(String prefix) throws IOException {
        return client.keys(prefix);
    }

    /** Every key with its value. */
    Map<String, String> pairs(String prefix) throws IOException {
        Map<String, String> pairs = new TreeMap<>();
        for (String key : client.keys(prefix)) {
            pairs.put(key, client.get(key).orElseThrow());
        }
        return pairs;
    }

    @Override
    public void close() {
        etcd.destroyForcibly().onExit().join();
    }
}
