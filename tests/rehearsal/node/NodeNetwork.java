package node;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import practice.World;

/**
 * The network of the nodes: a namespace with a bridge, which no other network of this machine can see. So any number of
 * practice clouds can have the same addresses at the same time. The {@link Gateway} in the namespace is reached through
 * sockets in the folder of the nodes.
 */
final class NodeNetwork {

    /**
     * The hardware address is given, since a bridge takes the lowest one among its ports otherwise. It would change when nodes
     * come and go, and those that stay would not reach the metadata service for a minute.
     */
    private static final String BRIDGE = """
            ip link set lo up && ip link add name br0 address 02:00:00:00:00:01 type bridge && ip addr add "$1/32" dev br0 \\
                && ip addr add "$2/32" dev br0 && ip link set br0 up && ip route add default dev br0 && shift 2 && exec "$@"
            """;

    private final Path folder;
    private final Function<String, Optional<String>> addresses;
    private final Map<String, ServerSocketChannel> ports = new TreeMap<>();
    private final ServerSocketChannel cloud;
    private final Process gateway;

    /** @param addresses where a member serves its clients now, as {@code ADDRESS PORT} */
    NodeNetwork(Path folder, URI endpoint, Function<String, Optional<String>> addresses) throws IOException {
        this.folder = folder;
        this.addresses = addresses;
        this.cloud = ServerSocketChannel.open(StandardProtocolFamily.UNIX).bind(Gateway.cloud(folder));
        Relay.start(cloud, from -> SocketChannel.open(new InetSocketAddress(endpoint.getHost(), endpoint.getPort())));
        ProcessBuilder builder = new ProcessBuilder("unshare", "--net", "sh", "-c", BRIDGE, "sh", Gateway.ADDRESS,
                Gateway.CLOUD_ADDRESS,
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1",
                "-Xmx48m", "-Xss256k", "-cp", System.getProperty("java.class.path"), Gateway.class.getName(), folder.toString());
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        Path log = folder.resolve("gateway.log");
        this.gateway = builder.redirectError(log.toFile()).start();
        BufferedReader said = new BufferedReader(new InputStreamReader(gateway.getInputStream(), StandardCharsets.UTF_8));
        String line = said.readLine();
        if (!"ready".equals(line)) {
            close();
            throw new IOException("cannot create the node network: " + Files.readString(log).strip());
        }
    }

    /** A process in the network. */
    long process() {
        return gateway.pid();
    }

    /** What the metadata service tells an instance (EC2 User Guide, "Instance metadata categories"). */
    void describe(World.Instance instance, String address, String region) throws IOException {
        Path latest = folder.resolve("metadata").resolve(address).resolve("latest");
        String role = "masters";
        Map<String, String> facts = Map.of("meta-data/instance-id", instance.id(), "meta-data/local-ipv4", address,
                "meta-data/placement/availability-zone", instance.zone(), "meta-data/placement/region", region,
                "dynamic/instance-identity/document", "{\"region\":\"" + region + "\",\"availabilityZone\":\"" + instance.zone()
                        + "\",\"instanceId\":\"" + instance.id() + "\",\"privateIp\":\"" + address + "\"}",
                "meta-data/iam/security-credentials/" + role, "{\"Code\":\"Success\",\"Type\":\"AWS-HMAC\",\"AccessKeyId\":\""
                        + instance.id() + "\",\"SecretAccessKey\":\"practice\",\"Token\":\"practice\","
                        + "\"LastUpdated\":\"2026-01-01T00:00:00Z\",\"Expiration\":\"2099-01-01T00:00:00Z\"}",
                "meta-data/iam/security-credentials/index", role);
        for (Map.Entry<String, String> fact : facts.entrySet()) {
            Path file = latest.resolve(fact.getKey());
            Files.createDirectories(file.getParent());
            Files.writeString(file, fact.getValue());
        }
    }

    /**
     * A port on loopback that leads to a member, on whichever node it is. TLS begins behind the port, so clients here need no
     * certificate.
     */
    synchronized String clientUrl(String member) {
        ServerSocketChannel port = ports.computeIfAbsent(member, name -> {
            try {
                ServerSocketChannel opened = ServerSocketChannel.open()
                        .bind(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0));
                Relay.start(opened, from -> connect(name));
                return opened;
            } catch (IOException cannot) {
                throw new UncheckedIOException("cannot open a port for " + name, cannot);
            }
        });
        return "http://127.0.0.1:" + port.socket().getLocalPort();
    }

    private SocketChannel connect(String member) throws IOException {
        String address = addresses.apply(member).orElseThrow(() -> new IOException(member + " is not running on any node"));
        SocketChannel to = SocketChannel.open(Gateway.members(folder));
        to.write(ByteBuffer.wrap((address + " ").getBytes(StandardCharsets.UTF_8)));
        return to;
    }

    void close() {
        try {
            for (ServerSocketChannel port : ports.values()) {
                port.close();
            }
            cloud.close();
            gateway.destroyForcibly().waitFor(1, TimeUnit.MINUTES);
        } catch (IOException cannot) {
            throw new UncheckedIOException("cannot close the node network", cannot);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
