package scripts.proof;

import etcd.EtcdProgram;
import etcd.PeerNames;
import etcd.RunCertificate;
import etcd.RunningEtcd;

import image.Member.Peer;

import scripts.proof.Proof.ServedKeys;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;

/**
 * The members as local processes. Each listens on loopback, and accepts only this run's
 * certificate. They address each other by the host names that they have on AWS.
 */
final class StartedMembers implements AutoCloseable {
    /** An election takes a second. The rest allows for reading the database from a slow disk. */
    private static final Duration BASE_TIMEOUT = Duration.ofMinutes(1);

    private static final long BYTES_PER_SECOND = 10 << 20;

    private static final int PAUSE_MS = 50;

    /** Data on this machine, and the etcd that reads it. */
    interface Member {
        Peer self();

        EtcdProgram program();

        /** etcd's data directory. */
        Path folder();

        /** Whether it continues alone. */
        default boolean dropsPeers() {
            return false;
        }

        default URI url() {
            return URI.create(self().url());
        }
    }

    private record Started(RunningEtcd etcd, MemberClient client) {}

    private final Path folder;
    private final long bytes;
    private final Workplace workplace;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<Member, Started> started = new LinkedHashMap<>();
    private final RunCertificate certificate;
    private final PeerNames names;

    /**
     * @param folder accessible only to its owner
     * @param bytes the size of all databases
     */
    StartedMembers(Path folder, List<? extends Member> members, long bytes, Workplace workplace)
            throws IOException {
        this.folder = folder;
        this.bytes = bytes;
        this.workplace = workplace;
        List<String> hosts = new ArrayList<>();
        for (Member member : members) {
            ports.put(member.url().getAuthority(), freePort());
            hosts.add(member.url().getHost());
        }
        certificate = RunCertificate.make(folder, hosts);
        names = new PeerNames(certificate.context(), ports);
    }

    /** How long a step may take. */
    private Duration timeout() {
        return BASE_TIMEOUT.plusSeconds(bytes / BYTES_PER_SECOND);
    }

    /**
     * A port below the kernel's range for outgoing connections (ip(7), ip_local_port_range). A port
     * in that range could be taken before etcd opens it.
     */
    private int freePort() throws IOException {
        while (true) {
            int port = ThreadLocalRandom.current().nextInt(20_000, 32_000);
            try (ServerSocket socket = new ServerSocket(port, 1, PeerNames.loopback())) {
                if (!ports.containsValue(port)) {
                    return socket.getLocalPort();
                }
            } catch (BindException taken) {
                continue;
            }
        }
    }

    void start(Member member) throws IOException {
        int peerPort = ports.get(member.url().getAuthority());
        String peers = "https://127.0.0.1:" + peerPort;
        int port = freePort();
        String clients = "https://127.0.0.1:" + port;
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "--name=" + member.self().name(),
                                "--data-dir=" + member.folder(),
                                "--listen-peer-urls=" + peers,
                                "--initial-advertise-peer-urls=" + member.self().url(),
                                "--initial-cluster="
                                        + member.self().name()
                                        + "="
                                        + member.self().url(),
                                "--initial-cluster-state=existing",
                                "--force-new-cluster=" + member.dropsPeers(),
                                "--listen-client-urls=" + clients,
                                "--advertise-client-urls=" + clients,
                                "--quota-backend-bytes=" + RunningEtcd.QUOTA));
        options.addAll(certificate.options());
        Path log = folder.resolve("log-of-" + member.self().id());
        RunningEtcd etcd =
                RunningEtcd.start(member.program(), folder, log, options, names.environment());
        MemberClient client = new MemberClient(certificate.context(), port, peerPort);
        started.put(member, new Started(etcd, client));
    }

    /** The quorum's revision; empty if it elects no leader. */
    Optional<Long> revision(Member local) throws IOException {
        Started member = started.get(local);
        return awaitResponse(member, member.client::revision);
    }

    /** The hash of all data up to a revision, once the member has it. */
    Optional<Long> hash(Member local, long revision) throws IOException {
        Started member = started.get(local);
        return awaitResponse(member, () -> member.client.hash(revision));
    }

    private interface Request {
        long send() throws IOException;
    }

    private Optional<Long> awaitResponse(Started member, Request request) throws IOException {
        long end = System.nanoTime() + timeout().toNanos();
        while (System.nanoTime() < end && member.etcd.isRunning()) {
            if (workplace.isStopped().getAsBoolean()) {
                throw new InterruptedIOException("interrupted");
            }
            try {
                return Optional.of(request.send());
            } catch (InterruptedIOException interrupted) {
                throw interrupted;
            } catch (IOException notYet) {
                pause();
            }
        }
        return Optional.empty();
    }

    private static void pause() throws IOException {
        try {
            TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    boolean isRunning(Member local) throws IOException {
        return started.get(local).etcd.isRunning();
    }

    String whyUnresponsive(Member local) throws IOException {
        RunningEtcd etcd = started.get(local).etcd;
        return etcd.isRunning()
                ? "did not respond within " + timeout().toSeconds() + " s"
                : etcd.why();
    }

    /** Reads every key at this revision. */
    ServedKeys read(Member from, long revision) throws IOException {
        MemberClient client = started.get(from).client;
        Map<String, Long> objects = new TreeMap<>();
        long[] keys = new long[1];
        String[] lease = {""};
        long[] newest = new long[1];
        client.keys(
                revision,
                (key, written) -> {
                    keys[0]++;
                    KubernetesObject.of(key)
                            .ifPresent(object -> objects.merge(object.kind(), 1L, Long::sum));
                    if (key.startsWith(MemberClient.LeaseTime.PREFIX) && written > newest[0]) {
                        newest[0] = written;
                        lease[0] = key;
                    }
                });
        Optional<Instant> renewed =
                lease[0].isEmpty()
                        ? Optional.empty()
                        : MemberClient.LeaseTime.of(client.value(lease[0]));
        return new ServedKeys(keys[0], objects, renewed, List.copyOf(client.alarms()));
    }

    @Override
    public void close() throws IOException {
        names.close();
        for (Started member : started.values()) {
            member.etcd.close();
        }
    }
}
