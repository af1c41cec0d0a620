package node;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ByteChannel;
import java.nio.channels.Channels;
import java.nio.channels.ReadableByteChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

/**
 * The one way into the network of the nodes and out of it: a process of its own, since only a process in a network namespace
 * can open connections there. It is the metadata service of the instances, passes their calls to the practice cloud on, and
 * connects clients of this machine to members of etcd. It ends with the process that started it.
 */
public final class Gateway {

    /** The address of the metadata service on AWS. */
    static final String ADDRESS = "169.254.169.254";
    /** The practice cloud answers to addresses in 10.0.0.0/8, since no web page can make a name of its own lead there. */
    static final String CLOUD_ADDRESS = "10.71.0.1";
    static final int CLOUD_PORT = 80;

    private Gateway() {
    }

    static UnixDomainSocketAddress cloud(Path folder) {
        return UnixDomainSocketAddress.of(folder.resolve("cloud"));
    }

    static UnixDomainSocketAddress members(Path folder) {
        return UnixDomainSocketAddress.of(folder.resolve("members"));
    }

    /** @param args the folder of the nodes */
    public static void main(String[] args) throws IOException, GeneralSecurityException {
        Path folder = Path.of(args[0]);
        HttpServer metadata = HttpServer.create(new InetSocketAddress(ADDRESS, 80), 0);
        metadata.createContext("/", exchange -> answer(exchange, folder.resolve("metadata")));
        metadata.start();
        ServerSocketChannel outward = ServerSocketChannel.open().bind(new InetSocketAddress(CLOUD_ADDRESS, CLOUD_PORT));
        Relay.start(outward, from -> SocketChannel.open(cloud(folder)));
        SSLContext ofApiServer = tls(folder.resolve("pki"), KeyPairs.Client.API_SERVER);
        SSLContext ofCilium = tls(folder.resolve("pki"), KeyPairs.Client.CILIUM);
        ServerSocketChannel inward = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(members(folder));
        Relay.start(inward, from -> member(from, ofApiServer, ofCilium));
        System.out.println("ready");
        while (System.in.read() >= 0) {
            // the other end of this pipe is closed when that process ends, however it ends
        }
        System.exit(0);
    }

    /** What an instance is told is a file in the folder of its address. */
    private static void answer(HttpExchange exchange, Path folder) throws IOException {
        try (exchange) {
            Path file = folder.resolve(exchange.getRemoteAddress().getAddress().getHostAddress())
                    .resolve(exchange.getRequestURI().getPath().replaceFirst("^/+", "").replaceFirst("/+$", ""));
            file = Files.isDirectory(file) ? file.resolve("index") : file;
            boolean isToken = exchange.getRequestMethod().equals("PUT");
            boolean isThere = isToken || Files.isRegularFile(file);
            byte[] body = isToken ? "practice".getBytes(StandardCharsets.UTF_8) : isThere ? Files.readAllBytes(file)
                    : new byte[0];
            if (isToken) {
                exchange.getResponseHeaders().set("X-Aws-Ec2-Metadata-Token-Ttl-Seconds", "21600");
            }
            exchange.sendResponseHeaders(isThere ? 200 : 404, body.length == 0 ? -1 : body.length);
            exchange.getResponseBody().write(body);
        }
    }

    /**
     * A connection begins with the address and the port, each ended by a space. The rest goes to the member by TLS with the
     * certificate of its usual client. A gRPC client speaks HTTP/2 from its first bytes on, and etcd wants that named in
     * the handshake.
     */
    private static ByteChannel member(SocketChannel from, SSLContext ofApiServer, SSLContext ofCilium) throws IOException {
        String address = word(from);
        int port = Integer.parseInt(word(from));
        ByteBuffer first = ByteBuffer.allocate(16_384);
        if (from.read(first) < 0) {
            throw new IOException("the client disconnected");
        }
        first.flip();
        boolean isHttp2 = StandardCharsets.US_ASCII.decode(first.duplicate()).toString().startsWith("PRI");
        SSLContext tls = port == EtcdPorts.of("cilium").client() ? ofCilium : ofApiServer;
        SSLSocket socket = (SSLSocket) tls.getSocketFactory().createSocket(address, port);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(new String[] {isHttp2 ? "h2" : "http/1.1"});
        socket.setSSLParameters(parameters);
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        ByteChannel to = channel(socket);
        while (first.hasRemaining()) {
            to.write(first);
        }
        return to;
    }

    private static String word(SocketChannel from) throws IOException {
        StringBuilder word = new StringBuilder();
        ByteBuffer one = ByteBuffer.allocate(1);
        while (from.read(one) > 0 && one.get(0) != ' ') {
            word.append((char) one.get(0));
            one.clear();
        }
        return word.toString();
    }

    private static ByteChannel channel(SSLSocket socket) throws IOException {
        InputStream in = socket.getInputStream();
        OutputStream out = socket.getOutputStream();
        ReadableByteChannel reading = Channels.newChannel(in);
        WritableByteChannel writing = Channels.newChannel(out);
        return new ByteChannel() {
            @Override
            public int read(ByteBuffer into) throws IOException {
                return reading.read(into);
            }

            @Override
            public int write(ByteBuffer from) throws IOException {
                return writing.write(from);
            }

            @Override
            public boolean isOpen() {
                return !socket.isClosed();
            }

            @Override
            public void close() throws IOException {
                socket.close();
            }
        };
    }

    private static SSLContext tls(Path pki, KeyPairs.Client client) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("ca", certificate(pki.resolve(client.authority + ".crt")));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        KeyStore own = KeyStore.getInstance(KeyStore.getDefaultType());
        own.load(null, null);
        own.setKeyEntry("client", key(pki.resolve(client.keyPair + ".key")), new char[0],
                new Certificate[] {certificate(pki.resolve(client.keyPair + ".crt"))});
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(own, new char[0]);
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
        return tls;
    }

    private static Certificate certificate(Path file) throws IOException, GeneralSecurityException {
        try (InputStream in = Files.newInputStream(file)) {
            return CertificateFactory.getInstance("X.509").generateCertificate(in);
        }
    }

    private static PrivateKey key(Path file) throws IOException, GeneralSecurityException {
        String text = Files.readString(file).replaceAll("-----[A-Z ]+-----", "");
        return KeyFactory.getInstance("RSA").generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text)));
    }
}
