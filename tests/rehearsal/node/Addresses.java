package node;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

import etcd.PeerNames;
import etcd.RunCertificate;

/**
 * The addresses of the etcd members. On AWS a name such as {@code etcd-a.internal.CLUSTER} leads to the node that has the
 * volume of the member. Here it leads to a port on loopback, so the port belongs to the volume as well. Data from here is
 * thus like data from AWS: a copy can be started beside its cluster.
 */
final class Addresses implements Closeable {

    private final Map<String, Address> byName = new TreeMap<>();
    private final Map<String, Integer> ports = new ConcurrentHashMap<>();
    private final RunCertificate certificate;
    private final PeerNames names;

    /** @param listeningUrl where etcd listens for those who ask the peer URL */
    record Address(String peerUrl, String listeningUrl, String clientUrl) {
    }

    /** @param folder for the key of the members, which guards nothing but practice data */
    Addresses(Path folder, Collection<String> clusters) throws IOException {
        certificate = RunCertificate.make(folder, clusters.stream().map(cluster -> "*.internal." + cluster).toList());
        names = new PeerNames(certificate.context(), ports);
    }

    RunCertificate certificate() {
        return certificate;
    }

    /** The variables by which an etcd finds the others. */
    Map<String, String> environment() {
        return names.environment();
    }

    @Override
    public void close() {
        names.close();
    }

    synchronized Address of(String cluster, String etcdName) {
        return byName.computeIfAbsent(cluster + "/" + etcdName, name -> {
            try {
                int peer = Ports.reserve();
                String host = etcdName + ".internal." + cluster + ":2380";
                ports.put(host, peer);
                return new Address("https://" + host, "https://127.0.0.1:" + peer, "http://127.0.0.1:" + Ports.reserve());
            } catch (IOException cannot) {
                throw new UncheckedIOException("cannot find free ports on the loopback interface", cannot);
            }
        });
    }
}
