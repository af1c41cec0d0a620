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
 * Starts a real etcd from the data of each member of an etcd cluster, in the order in which a
 * restore brings them: a quorum first, and the others once it has a leader. Then all must hold the
 * same, and every key is read.
 */
public final class RestoreTestRunner {
    /** An election takes a second, and reading a database from a slow disk takes the rest. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private static final long BYTES_A_SECOND = 10 << 20;

    /** A log that is begun anew, and what the database may grow by. */
    private static final long BESIDE_DATABASE = 200 << 20;

    private final Judged etcd;
    private final Workplace here;
    private final List<Brought> members = new ArrayList<>();
    private final Map<Brought, String> silent = new HashMap<>();
    private final long begin = System.nanoTime();
    private long bytes;

    /**
     * A member whose data is on this machine.
     *
     * @param folder the data folder of etcd
     */
    private record Brought(Inspected of, EtcdProgram program, Path folder) {
        private Peer self() {
            return of.data().self().orElseThrow();
        }

        private URI url() {
            return URI.create(self().url());
        }
    }

    private RestoreTestRunner(Judged etcd, Workplace here) {
        this.etcd = etcd;
        this.here = here;
    }

    /**
     * @throws MissingEtcd where this machine lacks an etcd
     * @throws IOException where this machine, and not the data, is why nothing is known
     */
    public static Proof of(Judged etcd, Workplace here) throws IOException {
        RestoreTestRunner trial = new RestoreTestRunner(etcd, here);
        if (etcd.isMixed() || etcd.able() < etcd.order().quorum()) {
            return trial.notProved(InspectionReport.able(etcd) + ": " + etcd.order().because());
        }
        List<Inspected> able = trial.able();
        Optional<String> near = trial.near(able);
        if (near.isPresent()) {
            return trial.notProved("a test member could reach the live cluster at " + near.get());
        }
        trial.mustFit(able);
        try (PrivateFolder folder = PrivateFolder.in(here.folder())) {
            for (Inspected member : able) {
                trial.members.add(trial.bring(member, folder.path()));
            }
            return trial.start(folder.path());
        }
    }

    /** Those whose data can start: voters first, with the newest log in front. */
    private List<Inspected> able() throws MissingEtcd {
        List<String> newestFirst = etcd.proof().newestFirst();
        List<Inspected> able = new ArrayList<>();
        for (Inspected member : etcd.snapshots()) {
            if (member.data().canStart()) {
                program(member);
                able.add(member);
            }
        }
        able.sort(
                Comparator.comparing((Inspected member) -> etcd.learners().contains(member))
                        .thenComparing(member -> newestFirst.indexOf(member.resource())));
        return able;
    }

    /** Where another member may run on this very machine. */
    private Optional<String> near(List<Inspected> able) {
        return able.stream()
                .flatMap(
                        member ->
                                member.data().peers().stream()
                                        .filter(peer -> !peer.id().equals(member.data().id())))
                .map(Peer::url)
                .filter(PeerNames::isPassedBy)
                .findFirst();
    }

    private EtcdProgram program(Inspected member) throws MissingEtcd {
        return here.programs().of(new EtcdVersion(member.data().version()));
    }

    private void mustFit(List<Inspected> able) throws IOException {
        for (Inspected member : able) {
            bytes += member.data().databaseBytes() + BESIDE_DATABASE;
        }
        long free = Files.getFileStore(here.folder()).getUsableSpace();
        if (free < bytes) {
            String sizes = (free >> 20) + " MiB free, but " + (bytes >> 20) + " MiB are needed";
            throw new IOException(here.folder() + " has " + sizes);
        }
    }

    private Brought bring(Inspected member, Path parent) throws IOException {
        Path folder = Files.createDirectory(parent.resolve(member.data().id()));
        MemberFiles.of(
                here.volumes(),
                member,
                volume -> MemberFiles.writeAll(volume, live(member), folder));
        here.say().accept("Read the data of " + etcd.etcd() + " " + member.label());
        return new Brought(member, program(member), folder);
    }

    /** The copy that etcd-manager would start. */
    private static Copy live(Inspected member) {
        return member.copies().stream()
                .filter(copy -> !copy.isTrashed())
                .filter(copy -> copy.token().equals(member.data().token()))
                .findFirst()
                .orElseThrow();
    }

    private Proof start(Path folder) throws IOException {
        List<Brought> quorum = members.subList(0, etcd.order().quorum());
        try (StartedMembers started = new StartedMembers(folder)) {
            long start = System.nanoTime();
            for (Brought member : quorum) {
                started.start(member);
            }
            Optional<Long> revision = started.revision(quorum.get(0));
            if (revision.isEmpty()) {
                return notProved(whyNoLeader(started, quorum));
            }
            Duration after = Duration.ofNanos(System.nanoTime() - start);
            here.say()
                    .accept(
                            names(quorum)
                                    + ": "
                                    + etcd.etcd()
                                    + " is up at revision "
                                    + revision.get());
            for (Brought member : members.subList(quorum.size(), members.size())) {
                started.start(member);
            }
            Set<Long> hashes = hashes(started, revision.get());
            if (hashes.size() > 1) {
                return notProved("the members have different data at revision " + revision.get());
            }
            for (Brought member : quorum) {
                if (silent.containsKey(member)) {
                    return notProved(silent.get(member));
                }
            }
            ServedKeys keys = started.read(quorum.get(0), revision.get());
            here.say().accept("Read " + Plural.of(keys.count(), "key") + " from " + etcd.etcd());
            return proved(new Served(revision.get(), hashes.iterator().next(), keys, after));
        }
    }

    private String whyNoLeader(StartedMembers started, List<Brought> quorum) throws IOException {
        for (Brought member : quorum) {
            if (!started.isRunning(member)) {
                return label(member) + ": " + started.why(member);
            }
        }
        return "no leader was elected: " + names(quorum) + " " + started.why(quorum.get(0));
    }

    /** One where all members hold the same. Who gives no answer is remembered. */
    private Set<Long> hashes(StartedMembers started, long revision) throws IOException {
        Set<Long> hashes = new HashSet<>();
        for (Brought member : members) {
            Optional<Long> hash = started.hash(member, revision);
            hash.ifPresent(hashes::add);
            if (hash.isEmpty()) {
                silent.put(member, label(member) + ": " + started.why(member));
            }
        }
        return hashes;
    }

    private static String label(Brought member) {
        return member.of().label();
    }

    private static String names(List<Brought> members) {
        return members.stream().map(RestoreTestRunner::label).collect(Collectors.joining(" and "));
    }

    private Proof notProved(String because) {
        return proof(because, Optional.empty());
    }

    private Proof proved(Served served) {
        int serving = members.size() - silent.size();
        String all = serving == 1 ? "1 member serves its" : serving + " members serve the same";
        return proof(all + " data", Optional.of(served));
    }

    private Proof proof(String because, Optional<Served> served) {
        List<Proof.Member> started = new ArrayList<>();
        for (Brought member : members) {
            String why = silent.getOrDefault(member, served.isEmpty() ? because : "");
            started.add(new Proof.Member(member.of(), member.program().version(), why));
        }
        Duration took = Duration.ofNanos(System.nanoTime() - begin);
        return new Proof(etcd, because, started, served, took);
    }

    /**
     * The members of an etcd cluster as processes of this machine. Each listens on loopback, and
     * answers only whoever has the certificate of this run. They know each other by the names that
     * they have on AWS.
     */
    private final class StartedMembers implements AutoCloseable {
        private static final int PAUSE_MS = 50;

        private record Started(Brought brought, RunningEtcd etcd, MemberClient client) {}

        private final Path folder;
        private final Map<String, Integer> ports = new TreeMap<>();
        private final Map<Inspected, Started> started = new LinkedHashMap<>();
        private final RunCertificate certificate;
        private final PeerNames names;

        /**
         * @param folder only its owner may enter it
         */
        StartedMembers(Path folder) throws IOException {
            this.folder = folder;
            List<String> hosts = new ArrayList<>();
            for (Brought member : members) {
                ports.put(member.url().getAuthority(), free());
                hosts.add(member.url().getHost());
            }
            certificate = RunCertificate.make(folder, hosts);
            names = new PeerNames(certificate.context(), ports);
        }

        /** How long a step may take. */
        private Duration patience() {
            return PATIENCE.plusSeconds(bytes / BYTES_A_SECOND);
        }

        /**
         * A port below the range that the kernel uses for outgoing connections (ip(7),
         * ip_local_port_range): one of that range may be taken before etcd opens it.
         */
        private int free() throws IOException {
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

        void start(Brought member) throws IOException {
            int peerPort = ports.get(member.url().getAuthority());
            String peers = "https://127.0.0.1:" + peerPort;
            int port = free();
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
            started.put(member.of, new Started(member, etcd, client));
        }

        /** The revision that a quorum with a leader serves; empty where there is none. */
        Optional<Long> revision(Brought of) throws IOException {
            Started member = started.get(of.of);
            return answer(member, member.client::revision);
        }

        /** The hash of all data up to a revision, once the member has it. */
        Optional<Long> hash(Brought of, long revision) throws IOException {
            Started member = started.get(of.of);
            return answer(member, () -> member.client.hash(revision));
        }

        private interface Question {
            long ask() throws IOException;
        }

        private Optional<Long> answer(Started member, Question question) throws IOException {
            long end = System.nanoTime() + patience().toNanos();
            while (System.nanoTime() < end && member.etcd.isRunning()) {
                if (here.isStopped().getAsBoolean()) {
                    throw new InterruptedIOException("interrupted");
                }
                try {
                    return Optional.of(question.ask());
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

        boolean isRunning(Brought of) throws IOException {
            return started.get(of.of).etcd.isRunning();
        }

        /** Why the member gives no answer. */
        String why(Brought of) throws IOException {
            RunningEtcd etcd = started.get(of.of).etcd;
            return etcd.isRunning()
                    ? "did not respond within " + patience().toSeconds() + " s"
                    : etcd.why();
        }

        /** What all members hold up to a revision. */
        ServedKeys read(Brought from, long revision) throws IOException {
            MemberClient client = started.get(from.of).client;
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
            return new ServedKeys(keys[0], objects, renewed);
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
