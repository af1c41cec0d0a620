package node;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;

/** Reserves loopback ports for programs that need their port before they start, such as etcd. */
public final class Ports {
    private static final int LOWEST = 20_000;
    private static final int HIGHEST = 32_000;
    private static final int ATTEMPTS = 100;

    /**
     * A TCP port is free until etcd opens it, so this process or another could pick it twice. The
     * UDP port of the same number, which etcd does not use, marks it as reserved until this process
     * exits. Unlike a lock file, it leaves nothing behind.
     */
    private static final Set<DatagramSocket> HELD = ConcurrentHashMap.newKeySet();

    private Ports() {}

    /**
     * Returns a port below the kernel's ephemeral range (ip(7), ip_local_port_range). A port in
     * that range can be taken by any outgoing connection before etcd opens it, even by etcd itself:
     * a peer that dials a closed local port can get that port as its source port and connect to
     * itself.
     */
    public static int reserve() throws IOException {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int port = ThreadLocalRandom.current().nextInt(LOWEST, HIGHEST);
            try {
                HELD.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
                new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
                return port;
            } catch (BindException taken) {
                // The next attempt picks another port.
            }
        }
        throw new IOException(
                "none of " + ATTEMPTS + " ports from " + LOWEST + " to " + HIGHEST + " is free");
    }
}
