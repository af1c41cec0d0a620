package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import etcd.PeerNames;

import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/** Another user of this machine, who knows the ports of a restore test but none of its secrets. */
final class Stranger {
    private static final List<String> REQUESTS =
            List.of(
                    "GET /members",
                    "GET /members/hashkv",
                    "GET /version",
                    "GET /health",
                    "GET /metrics",
                    "POST /v3/kv/range");
    private static final String BODY = "{\"key\":\"AA==\",\"range_end\":\"AA==\"}";
    private static final String LISTENING = "0A";

    private final List<ProcessHandle> etcds;

    /** Finds the etcds that run on data in this folder. */
    Stranger(Path temporary) {
        etcds =
                ProcessHandle.current()
                        .descendants()
                        .filter(process -> option(process, "data-dir").startsWith(temporary + "/"))
                        .toList();
    }

    private static List<String> words(ProcessHandle process, String file) {
        try {
            return List.of(Files.readString(Path.of("/proc/" + process.pid(), file)).split("\0"));
        } catch (IOException ended) {
            return List.of();
        }
    }

    private static String value(List<String> words, String name) {
        return words.stream()
                .filter(word -> word.startsWith(name + "="))
                .map(word -> word.substring(name.length() + 1))
                .findFirst()
                .orElse("");
    }

    private static String option(ProcessHandle process, String name) {
        return value(words(process, "cmdline"), "--" + name);
    }

    /** The test may read this. Another user may not. */
    URI proxy() {
        return URI.create(value(words(etcds.get(0), "environ"), "HTTP_PROXY"));
    }

    Set<Integer> etcdPorts() throws IOException {
        Set<Integer> ports = new TreeSet<>();
        for (ProcessHandle etcd : etcds) {
            ports.addAll(portsOf(etcd));
        }
        return ports;
    }

    /** The TCP ports on which a process listens (proc_net(5)). */
    static Set<Integer> portsOf(ProcessHandle process) throws IOException {
        Path own = Path.of("/proc/" + process.pid());
        Set<String> open = new HashSet<>();
        try (Stream<Path> descriptors = Files.list(own.resolve("fd"))) {
            for (Path descriptor : descriptors.toList()) {
                try {
                    open.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closed) {
                    continue;
                }
            }
        }
        Set<Integer> ports = new TreeSet<>();
        for (Path table : List.of(own.resolve("net/tcp"), own.resolve("net/tcp6"))) {
            for (String line :
                    Files.exists(table) ? Files.readAllLines(table) : List.<String>of()) {
                String[] fields = line.strip().split(" +");
                if (fields[3].equals(LISTENING) && open.contains("socket:[" + fields[9] + "]")) {
                    ports.add(Integer.parseInt(fields[1].split(":")[1], 16));
                }
            }
        }
        return ports;
    }

    /** Tries each port with and without TLS, and as a proxy to each member. */
    void mustGetNoAnswer(Set<Integer> ports) throws Exception {
        SSLContext withoutKey = withoutKey();
        List<String> answers = new ArrayList<>();
        for (int port : ports) {
            for (String request : requests()) {
                try (Socket plain = new Socket(PeerNames.loopback(), port)) {
                    ask(plain, request, answers);
                }
            }
            // The proxy would wait for the end of a request, which a TLS handshake does not have.
            for (String request : port == proxy().getPort() ? List.<String>of() : REQUESTS) {
                try (Socket tls =
                        withoutKey.getSocketFactory().createSocket(PeerNames.loopback(), port)) {
                    ask(tls, request, answers);
                }
            }
        }
        assertEquals(List.of(), answers);
        String secret = proxy().getUserInfo().split(":")[1];
        for (ProcessHandle etcd : etcds) {
            assertFalse(words(etcd, "cmdline").toString().contains(secret));
            Path log = Path.of("/proc/" + etcd.pid(), "fd/1");
            assertFalse(
                    Files.isRegularFile(log)
                            && Files.readString(log, StandardCharsets.ISO_8859_1).contains(secret));
        }
    }

    private Set<String> requests() {
        Set<String> requests = new TreeSet<>(REQUESTS);
        for (ProcessHandle etcd : etcds) {
            String peer = URI.create(option(etcd, "initial-advertise-peer-urls")).getAuthority();
            requests.add("CONNECT " + peer);
            REQUESTS.forEach(request -> requests.add(request.replace(" ", " http://" + peer)));
        }
        return requests;
    }

    /** Trusts the server, so that only the server can end the connection. */
    private SSLContext withoutKey() throws Exception {
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (var file = Files.newInputStream(Path.of(option(etcds.get(0), "cert-file")))) {
            trusted.setCertificateEntry(
                    "run", CertificateFactory.getInstance("X.509").generateCertificate(file));
        }
        TrustManagerFactory trust =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }

    private static void ask(Socket socket, String request, List<String> answers)
            throws IOException {
        socket.setSoTimeout(30_000);
        String whole =
                "%s HTTP/1.1\r\nHost: 127.0.0.1\r\nContent-Length: %d\r\n\r\n%s"
                        .formatted(request, BODY.length(), BODY);
        try {
            socket.getOutputStream().write(whole.getBytes(StandardCharsets.US_ASCII));
            if (socket.getInputStream().read() >= 0) {
                answers.add(socket.getPort() + ": " + request);
            }
        } catch (SSLException | SocketException refused) {
            return;
        }
    }
}
