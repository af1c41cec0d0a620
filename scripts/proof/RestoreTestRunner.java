package scripts.proof;

import cluster.Plural;

import etcd.EtcdProgram;
import etcd.PeerNames;
import etcd.PrivateFolder;
import etcd.RunCertificate;
import etcd.RunningEtcd;

import image.Copy;
import image.EtcdVersion;
import image.Inspected;
import image.InspectionReport;
import image.Judged;
import image.Member.Peer;

import scripts.proof.EtcdPrograms.MissingEtcd;
import scripts.proof.Proof.Served;
import scripts.proof.Proof.ServedKeys;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.ServerSocket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Runs a restore test: starts a real etcd from each member's data, in the order of a restore. A
 * quorum starts first, and the others once it has a leader. All members must then have the same
 * data, and every key is read.
 */
public final class RestoreTestRunner {
    /** An election takes a second. The rest allows for reading the database from a slow disk. */
    private static final Duration BASE_TIMEOUT = Duration.ofMinutes(1);

    private static final long BYTES_PER_SECOND = 10 << 20;

    /** Room for a new WAL segment, and for the database to grow. */
    private static final long EXTRA_BYTES = 200 << 20;

    private final Judged etcd;
    private final Workplace workplace;
    private final List<LocalMember> members = new ArrayList<>();
    private final Map<LocalMember, String> unresponsive = new HashMap<>();
    private final long startedAt = System.nanoTime();
    private long bytes;

    /**
     * A member whose data was copied to this machine.
     *
     * @param folder etcd's data directory
     */
    private record LocalMember(Inspected inspected, EtcdProgram program, Path folder) {
        private Peer self() {
            return inspected.data().self().orElseThrow();
        }

        private URI url() {
            return URI.create(self().url());
        }
    }

    private RestoreTestRunner(Judged etcd, Workplace workplace) {
        this.etcd = etcd;
        this.workplace = workplace;
    }

    /**
     * @throws MissingEtcd if the required etcd version is not installed
     * @throws IOException if the test fails because of this machine, and not because of the data
     */
    public static Proof run(Judged etcd, Workplace workplace) throws IOException {
        RestoreTestRunner runner = new RestoreTestRunner(etcd, workplace);
        if (etcd.isMixed() || etcd.able() < etcd.order().quorum()) {
            return runner.failed(InspectionReport.able(etcd) + ": " + etcd.order().because());
        }
        List<Inspected> startable = runner.startable();
        Optional<String> reachablePeer = runner.reachablePeer(startable);
        if (reachablePeer.isPresent()) {
            return runner.failed(
                    "a test member could reach the live cluster at " + reachablePeer.get());
        }
        runner.checkDiskSpace(startable);
        try (PrivateFolder folder = PrivateFolder.in(workplace.folder())) {
            for (Inspected member : startable) {
                runner.members.add(runner.copyData(member, folder.path()));
            }
            return runner.start(folder.path());
        }
    }

    /** The members whose data can start: voters first, ordered by newest WAL. */
    private List<Inspected> startable() throws MissingEtcd {
        List<String> newestFirst = etcd.proof().newestFirst();
        List<Inspected> startable = new ArrayList<>();
        for (Inspected member : etcd.snapshots()) {
            if (member.data().canStart()) {
                program(member);
                startable.add(member);
            }
        }
        startable.sort(
                Comparator.comparing((Inspected member) -> etcd.learners().contains(member))
                        .thenComparing(member -> newestFirst.indexOf(member.resource())));
        return startable;
    }

    /** A peer URL at which a real member may be running on this machine. */
    private Optional<String> reachablePeer(List<Inspected> startable) {
        return startable.stream()
                .flatMap(
                        member ->
                                member.data().peers().stream()
                                        .filter(peer -> !peer.id().equals(member.data().id())))
                .map(Peer::url)
                .filter(PeerNames::isPassedBy)
                .findFirst();
    }

    private EtcdProgram program(Inspected member) throws MissingEtcd {
        return workplace.programs().of(new EtcdVersion(member.data().version()));
    }

    private void checkDiskSpace(List<Inspected> startable) throws IOException {
        for (Inspected member : startable) {
            bytes += member.data().databaseBytes() + EXTRA_BYTES;
        }
        long free = Files.getFileStore(workplace.folder()).getUsableSpace();
        if (free < bytes) {
            String sizes = (free >> 20) + " MiB free, but " + (bytes >> 20) + " MiB are needed";
            throw new IOException(workplace.folder() + " has " + sizes);
        }
    }

    private LocalMember copyData(Inspected member, Path parent) throws IOException {
        Path folder = Files.createDirectory(parent.resolve(member.data().id()));
        MemberFiles.of(
                workplace.volumes(),
                member,
                volume -> MemberFiles.writeAll(volume, activeCopy(member), folder));
        workplace.say().accept("Read the data of " + etcd.etcd() + " " + member.label());
        return new LocalMember(member, program(member), folder);
    }

    /** The copy that etcd-manager would start. */
    private static Copy activeCopy(Inspected member) {
        return member.copies().stream()
                .filter(copy -> !copy.isTrashed())
                .filter(copy -> copy.token().equals(member.data().token()))
                .findFirst()
                .orElseThrow();
    }

    private Proof start(Path folder) throws IOException {
        List<LocalMember> quorum = members.subList(0, etcd.order().quorum());
        try (StartedMembers started = new StartedMembers(folder)) {
            long start = System.nanoTime();
            for (LocalMember member : quorum) {
                started.start(member);
            }
            Optional<Long> revision = started.revision(quorum.get(0));
            if (revision.isEmpty()) {
                return failed(whyNoLeader(started, quorum));
            }
            Duration after = Duration.ofNanos(System.nanoTime() - start);
            workplace
                    .say()
                    .accept(
                            names(quorum)
                                    + ": "
                                    + etcd.etcd()
                                    + " is up at revision "
                                    + revision.get());
            for (LocalMember member : members.subList(quorum.size(), members.size())) {
                started.start(member);
            }
            Set<Long> hashes = hashes(started, revision.get());
            if (hashes.size() > 1) {
                return failed("the members have different data at revision " + revision.get());
            }
            for (LocalMember member : quorum) {
                if (unresponsive.containsKey(member)) {
                    return failed(unresponsive.get(member));
                }
            }
            ServedKeys keys = started.read(quorum.get(0), revision.get());
            workplace
                    .say()
                    .accept("Read " + Plural.of(keys.count(), "key") + " from " + etcd.etcd());
            return passed(new Served(revision.get(), hashes.iterator().next(), keys, after));
        }
    }

    private String whyNoLeader(StartedMembers started, List<LocalMember> quorum)
            throws IOException {
        for (LocalMember member : quorum) {
            if (!started.isRunning(member)) {
                return label(member) + ": " + started.whyUnresponsive(member);
            }
        }
        return "no leader was elected: "
                + names(quorum)
                + " "
                + started.whyUnresponsive(quorum.get(0));
    }

    /** The distinct hashes of the members' data. Records the members that do not respond. */
    private Set<Long> hashes(StartedMembers started, long revision) throws IOException {
        Set<Long> hashes = new HashSet<>();
        for (LocalMember member : members) {
            Optional<Long> hash = started.hash(member, revision);
            hash.ifPresent(hashes::add);
            if (hash.isEmpty()) {
                unresponsive.put(member, label(member) + ": " + started.whyUnresponsive(member));
            }
        }
        return hashes;
    }

    private static String label(LocalMember member) {
        return member.inspected().label();
    }

    private static String names(List<LocalMember> members) {
        return members.stream().map(RestoreTestRunner::label).collect(Collectors.joining(" and "));
    }

    private Proof failed(String reason) {
        return result(reason, Optional.empty());
    }

    private Proof passed(Served served) {
        int serving = members.size() - unresponsive.size();
        String all = serving == 1 ? "1 member serves its" : serving + " members serve the same";
        return result(all + " data", Optional.of(served));
    }

    private Proof result(String reason, Optional<Served> served) {
        List<Proof.Member> started = new ArrayList<>();
        for (LocalMember member : members) {
            String why = unresponsive.getOrDefault(member, served.isEmpty() ? reason : "");
            started.add(new Proof.Member(member.inspected(), member.program().version(), why));
        }
        Duration took = Duration.ofNanos(System.nanoTime() - startedAt);
        return new Proof(etcd, reason, started, served, took);
    }

    /**
     * The members as local processes. Each listens on loopback, and accepts only this run's
     * certificate. They address each other by the host names that they have on AWS.
     */
    private final class StartedMembers implements AutoCloseable {
        private static final int PAUSE_MS = 50;

        private record Started(LocalMember local, RunningEtcd etcd, MemberClient client) {}

        private final Path folder;
        private final Map<String, Integer> ports = new TreeMap<>();
        private final Map<Inspected, Started> started = new LinkedHashMap<>();
        private final RunCertificate certificate;
        private final PeerNames names;

        /**
         * @param folder accessible only to its owner
         */
        StartedMembers(Path folder) throws IOException {
            this.folder = folder;
            List<String> hosts = new ArrayList<>();
            for (LocalMember member : members) {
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
         * A port below the kernel's range for outgoing connections (ip(7), ip_local_port_range). A
         * port in that range could be taken before etcd opens it.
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

        void start(LocalMember member) throws IOException {
            int peerPort = ports.get(member.url().getAuthority());
            String peers = "https://127.0.0.1:" + peerPort;
            int port = freePort();
            String clients = "https://127.0.0.1:" + port;
            List<String> options =
                    new ArrayList<>(
                            List.of(
                                    "--name=" + member.self().name(),
                                    "--data-dir=" + member.folder,
                                    "--listen-peer-urls=" + peers,
                                    "--initial-advertise-peer-urls=" + member.self().url(),
                                    "--initial-cluster="
                                            + member.self().name()
                                            + "="
                                            + member.self().url(),
                                    "--initial-cluster-state=existing",
                                    "--listen-client-urls=" + clients,
                                    "--advertise-client-urls=" + clients,
                                    "--quota-backend-bytes=" + RunningEtcd.QUOTA));
            options.addAll(certificate.options());
            Path log = folder.resolve("log-of-" + member.self().id());
            RunningEtcd etcd =
                    RunningEtcd.start(member.program, folder, log, options, names.environment());
            MemberClient client = new MemberClient(certificate.context(), port, peerPort);
            started.put(member.inspected, new Started(member, etcd, client));
        }

        /** The quorum's revision; empty if it elects no leader. */
        Optional<Long> revision(LocalMember local) throws IOException {
            Started member = started.get(local.inspected);
            return awaitResponse(member, member.client::revision);
        }

        /** The hash of all data up to a revision, once the member has it. */
        Optional<Long> hash(LocalMember local, long revision) throws IOException {
            Started member = started.get(local.inspected);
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

        boolean isRunning(LocalMember local) throws IOException {
            return started.get(local.inspected).etcd.isRunning();
        }

        String whyUnresponsive(LocalMember local) throws IOException {
            RunningEtcd etcd = started.get(local.inspected).etcd;
            return etcd.isRunning()
                    ? "did not respond within " + timeout().toSeconds() + " s"
                    : etcd.why();
        }

        /** Reads every key at this revision. */
        ServedKeys read(LocalMember from, long revision) throws IOException {
            MemberClient client = started.get(from.inspected).client;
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
}
