package etcd;

import process.Stop;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

/**
 * Starts etcd on copied data, for restore tests and to replay a WAL. Each member listens on
 * loopback, and accepts only this run's certificate. They address each other by the host names that
 * they have on AWS.
 */
public final class LocalCluster implements AutoCloseable {
    /** An election takes a second. The rest allows for reading the database from a slow disk. */
    private static final Duration BASE_TIMEOUT = Duration.ofMinutes(1);

    private static final long BYTES_PER_SECOND = 10 << 20;
    private static final List<Duration> PAUSES = List.of(Duration.ofMillis(50));

    /**
     * @param folder etcd's data directory
     * @param dropsPeers whether it continues alone
     */
    public record Member(
            String name, URI url, EtcdProgram program, Path folder, boolean dropsPeers) {
        /**
         * The name and the URL come from the copied data, and go into comma-separated lists.
         *
         * @throws IllegalArgumentException if one of them would be more than one item there
         */
        public Member {
            if (!name.matches("[^,=\\p{Cntrl}]*")
                    || !url.toString().matches("https?://[^,/?#][^,]*")) {
                throw new IllegalArgumentException("invalid member name or peer URL");
            }
        }

        /** It has no peers, so nothing connects to its URL. */
        public static Member alone(EtcdProgram program, Path folder) {
            return new Member(
                    "copy", URI.create("https://copy.invalid:2380"), program, folder, true);
        }
    }

    private record Started(RunningEtcd etcd, MemberClient client) {}

    private interface Request {
        long send() throws IOException;
    }

    private final Path folder;
    private final long bytes;
    private final BooleanSupplier isStopped;
    private final Map<String, Integer> ports = new TreeMap<>();
    private final Map<Member, Started> started = new LinkedHashMap<>();
    private final RunCertificate certificate;
    private final PeerNames names;

    /**
     * @param folder accessible only to its owner
     * @param bytes the size of all data
     */
    public LocalCluster(Path folder, List<Member> members, long bytes, BooleanSupplier isStopped)
            throws IOException {
        this.folder = folder;
        this.bytes = bytes;
        this.isStopped = isStopped;
        List<String> hosts = new ArrayList<>();
        for (Member member : members) {
            ports.put(member.url().getAuthority(), freePort());
            hosts.add(member.url().getHost());
        }
        // etcd shares the memory. The scripts set MaxHeapFreeRatio, so that the heap shrinks.
        System.gc();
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

    public void start(Member member) throws IOException {
        if (member.dropsPeers()) {
            PeerUrls.makeHarmless(member.folder().resolve("member/snap/db"));
        }
        int peerPort = ports.get(member.url().getAuthority());
        int port = freePort();
        String clients = "https://127.0.0.1:" + port;
        List<String> options =
                new ArrayList<>(
                        List.of(
                                "--name=" + member.name(),
                                "--data-dir=" + member.folder(),
                                "--listen-peer-urls=https://127.0.0.1:" + peerPort,
                                "--initial-advertise-peer-urls=" + member.url(),
                                "--initial-cluster=" + member.name() + "=" + member.url(),
                                "--initial-cluster-state=existing",
                                "--force-new-cluster=" + member.dropsPeers(),
                                "--listen-client-urls=" + clients,
                                "--advertise-client-urls=" + clients,
                                "--quota-backend-bytes=" + RunningEtcd.QUOTA));
        options.addAll(certificate.options());
        Path log = folder.resolve("log-" + started.size());
        Map<String, String> environment = new TreeMap<>(names.environment());
        // Go lets as much garbage build up as etcd has data. This soft limit is a quarter of the
        // machine or container, because the heap's is half.
        environment.put("GOMEMLIMIT", Long.toString(Runtime.getRuntime().maxMemory() / 2));
        RunningEtcd etcd = RunningEtcd.start(member.program(), folder, log, options, environment);
        started.put(
                member, new Started(etcd, new MemberClient(certificate.context(), port, peerPort)));
    }

    public MemberClient client(Member member) {
        return started.get(member).client;
    }

    /** The quorum's revision, once the member has applied its WAL. Empty if there is no leader. */
    public Optional<Long> revision(Member member) throws IOException {
        return awaitResponse(member, client(member)::revision);
    }

    /** The hash of all data up to a revision, once the member has it. */
    public Optional<Long> hash(Member member, long revision) throws IOException {
        return awaitResponse(member, () -> client(member).hash(revision));
    }

    /** etcd runs in real time, whatever clock the command has. */
    private Optional<Long> awaitResponse(Member member, Request request) throws IOException {
        AtomicReference<Optional<Long>> response = new AtomicReference<>(Optional.empty());
        new Stop()
                .poll(
                        timeout(),
                        PAUSES,
                        () -> {
                            if (isStopped.getAsBoolean()) {
                                throw new CancellationException();
                            }
                            response.set(attempt(request));
                            return response.get().isPresent() || !isRunning(member);
                        });
        return response.get();
    }

    private static Optional<Long> attempt(Request request) throws InterruptedIOException {
        try {
            return Optional.of(request.send());
        } catch (InterruptedIOException interrupted) {
            throw interrupted;
        } catch (IOException notYet) {
            return Optional.empty();
        }
    }

    public boolean isRunning(Member member) throws IOException {
        return started.get(member).etcd.isRunning();
    }

    /**
     * Why etcd has given up.
     *
     * @throws RunningEtcd.Starved if it has not, because a slow machine looks the same
     */
    public String whyUnresponsive(Member member) throws IOException {
        if (isRunning(member)) {
            throw new RunningEtcd.Starved(
                    "the local etcd did not respond within " + timeout().toSeconds() + " s");
        }
        return started.get(member).etcd.why();
    }

    /** Frees its memory. It cannot be asked any more. */
    public void kill(Member member) {
        started.get(member).etcd.close();
    }

    /** Afterwards its database has everything that it has applied. */
    public void shutDown(Member member) throws IOException {
        try {
            started.get(member).etcd.end();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    @Override
    public void close() throws IOException {
        for (Started member : started.values()) {
            member.etcd.close();
        }
        names.close(); // Last, because another user could take its port and get the peers' traffic.
    }
}
