package etcd;

import process.Daemon;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;

/**
 * A proxy on loopback that leads the names by which members know each other to ports of this
 * machine, and no other name anywhere. So copies of members never reach the cluster that they are
 * copies of, provided that their {@link PeerUrls} do not bypass it.
 *
 * <p>It presents the run's certificate for peers without TLS, so it answers only those who know the
 * password in its {@link #environment}.
 */
public final class PeerNames implements Closeable {
    private static final Pattern ASKED =
            Pattern.compile("(?:(CONNECT) |\\S+ http://)([^/ ]+)\\S* HTTP/1\\.1\r\n");
    private static final Pattern AUTHORIZATION =
            Pattern.compile("\r\nProxy-Authorization: Basic (\\S+)");
    private static final int LONGEST = 8192;

    private final String credentials = "etcd:" + UUID.randomUUID();
    private final ServerSocket socket;
    private final SSLContext context;
    private final Map<String, Integer> ports;

    /**
     * @param context to reach a peer in place of one that uses no TLS, as in an old kops
     * @param ports by the host and port that a peer is known by; more may follow
     */
    public PeerNames(SSLContext context, Map<String, Integer> ports) throws IOException {
        this.context = context;
        this.ports = ports;
        socket = new ServerSocket(0, 0, loopback());
        begin(this::listen);
    }

    public static InetAddress loopback() throws IOException {
        return InetAddress.getByAddress(
                new byte[] {127, 0, 0, 1}); // etcd listens there, never on ::1
    }

    /**
     * The variables by which an etcd finds this proxy. Do not log them or put them on a command
     * line, which every user can read.
     */
    public Map<String, String> environment() {
        String proxy = "http://" + credentials + "@127.0.0.1:" + socket.getLocalPort();
        return Map.of("HTTPS_PROXY", proxy, "HTTP_PROXY", proxy);
    }

    private static void begin(Runnable work) {
        Daemon.of("peers", work).start();
    }

    private void listen() {
        while (!socket.isClosed()) {
            try {
                Socket from = socket.accept();
                begin(() -> lead(from));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void lead(Socket from) {
        try (from) {
            Matcher authorization = AUTHORIZATION.matcher(head(from.getInputStream()));
            if (!authorization.find() || !isOurs(authorization.group(1))) {
                return;
            }
            String head = authorization.replaceAll("");
            Matcher asked = ASKED.matcher(head);
            Integer port = asked.lookingAt() ? ports.get(asked.group(2)) : null;
            if (port == null) {
                say(from.getOutputStream(), "HTTP/1.1 403 Forbidden\r\n\r\n");
                return;
            }
            boolean isTunnel = asked.group(1) != null;
            SocketFactory sockets =
                    isTunnel ? SocketFactory.getDefault() : context.getSocketFactory();
            try (Socket to = sockets.createSocket(loopback(), port)) {
                if (isTunnel) {
                    say(from.getOutputStream(), "HTTP/1.1 200 OK\r\n\r\n");
                } else { // the next request of this connection could be for another peer
                    say(
                            to.getOutputStream(),
                            head.replaceFirst("\r\n", "\r\nConnection: close\r\n"));
                }
                begin(() -> copy(to, from));
                copy(from, to);
            }
        } catch (IOException gone) {
            return; // etcd asks again
        }
    }

    /** Go sends the credentials of a proxy's URL in Base64 (net/http, connectMethod.proxyAuth). */
    private boolean isOurs(String sent) {
        return MessageDigest.isEqual(
                Base64.getEncoder().encode(credentials.getBytes(StandardCharsets.US_ASCII)),
                sent.getBytes(StandardCharsets.US_ASCII));
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = in.read();
            if (next < 0 || head.length() == LONGEST) {
                throw new IOException("no request");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    private static void say(OutputStream out, String head) throws IOException {
        out.write(head.getBytes(StandardCharsets.US_ASCII));
    }

    /** Until one of both sides ends. */
    private static void copy(Socket from, Socket to) {
        try (from;
                to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException ended) {
            return;
        }
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }
}
