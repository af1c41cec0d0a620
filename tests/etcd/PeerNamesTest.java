package etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;

/** The proxy connects only those who have its URL, which is in the environment of our etcd. */
class PeerNamesTest {
    private static final String PEER = "etcd-a.internal.example:2380";
    private static final String GET = "GET http://" + PEER + "/members HTTP/1.1";
    private static final String CONNECT = "CONNECT " + PEER + " HTTP/1.1";

    @TempDir private static Path folder;
    private static RunCertificate certificate;

    private ServerSocket peer;
    private PeerNames names;

    @BeforeAll
    static void makeCertificate() throws IOException {
        certificate = RunCertificate.make(folder, List.of());
    }

    @BeforeEach
    void start() throws IOException {
        peer =
                certificate
                        .context()
                        .getServerSocketFactory()
                        .createServerSocket(0, 0, PeerNames.loopback());
        peer.setSoTimeout(30_000);
        names = new PeerNames(certificate.context(), Map.of(PEER, peer.getLocalPort()));
    }

    @AfterEach
    void stop() throws IOException {
        names.close();
        peer.close();
    }

    private static URI url(PeerNames proxy) {
        return URI.create(proxy.environment().get("HTTP_PROXY"));
    }

    /** The header that Go makes of the URL. */
    private static String authorization(PeerNames proxy) {
        byte[] user = String.valueOf(url(proxy).getUserInfo()).getBytes(StandardCharsets.UTF_8);
        return "Proxy-Authorization: Basic " + Base64.getEncoder().encodeToString(user);
    }

    private Socket send(String... lines) throws IOException {
        Socket client = new Socket(PeerNames.loopback(), url(names).getPort());
        client.setSoTimeout(30_000);
        String head = String.join("\r\n", lines) + "\r\n\r\n";
        client.getOutputStream().write(head.getBytes(StandardCharsets.US_ASCII));
        return client;
    }

    private static List<String> head(Socket from) throws IOException {
        return new BufferedReader(
                        new InputStreamReader(from.getInputStream(), StandardCharsets.US_ASCII))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .toList();
    }

    @Test
    void a_client_without_the_secret_gets_no_answer() throws IOException {
        try (PeerNames otherRun = new PeerNames(certificate.context(), Map.of())) {
            String right = authorization(names);
            assertNotEquals(right, authorization(otherRun));
            for (String request : List.of(CONNECT, GET, "CONNECT other:1 HTTP/1.1", "nonsense")) {
                for (String header :
                        List.of(
                                "Accept: */*",
                                "Proxy-Authorization: Basic ",
                                authorization(otherRun),
                                right.substring(0, right.length() - 1),
                                right + "A")) {
                    try (Socket client = send(request, header)) {
                        assertEquals(-1, client.getInputStream().read(), request + ", " + header);
                    }
                }
            }
        }
    }

    @Test
    void our_etcd_gets_a_tunnel_to_its_peers_and_to_no_other_host() throws IOException {
        try (Socket known = send(CONNECT, authorization(names));
                Socket unknown = send("CONNECT other:1 HTTP/1.1", authorization(names))) {
            assertEquals(List.of("HTTP/1.1 200 OK"), head(known));
            assertEquals(List.of("HTTP/1.1 403 Forbidden"), head(unknown));
        }
    }

    @Test
    @SuppressWarnings("try")
    void a_plain_request_reaches_the_peer_without_the_secret() throws IOException {
        try (Socket client = send(GET, "Host: " + PEER, authorization(names), "Accept: */*");
                Socket forwarded = peer.accept()) {
            assertEquals(
                    List.of(GET, "Connection: close", "Host: " + PEER, "Accept: */*"),
                    head(forwarded));
        }
    }
}
