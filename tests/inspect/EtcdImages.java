package inspect;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

import disk.Disks;
import disk.Tier;
import etcd.EtcdProgram;
import etcd.PeerNames;
import etcd.PrivateFolder;
import etcd.RunCertificate;
import etcd.RunningEtcd;
import node.EtcdClient;
import node.EtcdState;
import node.Ports;
import node.Programs;
import node.Writer;
import practice.Worlds;
import etcd.MemberClient;
import disk.DiskTest;
import support.Await;

/** Three members of a real etcd on real file systems, of which images are taken while they write. */
public final class EtcdImages implements AutoCloseable {
    private static final Pattern START = Pattern.compile("newRaft (\\w+) \\[peers: \\[.*?], term: (\\d+), commit: (\\d+), "
            + "applied: \\d+, lastindex: (\\d+), lastterm: (\\d+)]");

    /** What etcd itself says of its log, at a start from these bytes. */
    record Start(String id, long term, long commit, long lastIndex, long lastTerm) {
    }

    private int written;
    private final Path folder;
    private final Disks disks;
    private final EtcdProgram etcd;
    private final Map<String, Integer> ports = new LinkedHashMap<>();
    private final Map<String, RunningEtcd> running = new HashMap<>();
    private final PrivateFolder keys;
    private final RunCertificate certificate;
    private final PeerNames names;
    private int starts;

    public EtcdImages(Path folder, EtcdProgram etcd, String... members) throws Exception {
        this.folder = folder;
        this.etcd = etcd;
        disks = DiskTest.open(Tier.BLOCK, folder.resolve("disks"));
        for (String member : members) {
            ports.put(member, Ports.reserve());
        }
        keys = PrivateFolder.in(folder);
        certificate = RunCertificate.make(keys.path(), ports.keySet().stream().map(EtcdImages::host).toList());
        names = new PeerNames(certificate.context(), ports.keySet().stream().collect(Collectors.toMap(m -> host(m) + ":2380", ports::get)));
        for (String member : members) {
            disks.blank("vol-" + member, 1);
            Path volume = disks.mount("vol-" + member).folder();
            new EtcdState(false, "token-1", List.of(), etcd.version()).write(volume);
            try (FileChannel state = FileChannel.open(volume.resolve("state"), WRITE)) {
                state.force(true); // etcd-manager does not, and then an early image has an empty file
            }
            Files.createDirectories(volume.resolve("data/token-0/member/wal")); // etcd-manager goes by the state alone
        }
        for (String member : members) {
            start(member, "vol-" + member, "new");
        }
        Await.until("a cluster that serves", this::isServing);
    }

    private static String host(String member) {
        return "etcd-" + member + ".internal." + Worlds.CLUSTER;
    }

    /** Starts a member on a volume that is mounted, and returns its log. */
    private Path start(String member, String volume, String state) throws IOException {
        Path data = mountPoint(volume).resolve("data/token-1");
        Path log = folder.resolve("log-" + ++starts);
        String client = url(member);
        List<String> options = new ArrayList<>(certificate.peerOptions());
        options.addAll(List.of("--name=etcd-" + member, "--data-dir=" + data, "--listen-client-urls=" + client,
                "--advertise-client-urls=" + client, "--listen-peer-urls=https://127.0.0.1:" + ports.get(member),
                "--initial-cluster-token=" + folder.getFileName(), // else all would be one etcd cluster, having the same names
                "--initial-advertise-peer-urls=" + peer(member), "--initial-cluster-state=" + state, "--initial-cluster="
                + ports.keySet().stream().map(m -> "etcd-" + m + "=" + peer(m)).collect(Collectors.joining(",")),
                "--snapshot-count=200"));
        running.put(member, RunningEtcd.start(etcd, folder, log, options, names.environment()));
        disks.writer(volume, running.get(member).handle());
        return log;
    }

    public Path mountPoint(String volume) {
        return Path.of(disks.mounted().stream().filter(f -> f.endsWith("/" + volume)).findFirst().orElseThrow());
    }

    /** As kops names it. */
    private static String peer(String member) {
        return "https://" + host(member) + ":2380";
    }

    /** Clients ask another address, so that one free port serves for both. */
    public String url(String member) {
        return "http://127.0.0.2:" + ports.get(member);
    }

    EtcdClient client(String member) {
        return new EtcdClient(url(member), Duration.ofSeconds(10));
    }

    /** The hash of all that a member holds up to a revision, as members ask each other for it. */
    long hash(String member, long revision) throws IOException {
        return new MemberClient(certificate.context(), 0, ports.get(member)).hash(revision);
    }

    /** Whether every member knows a leader and has what the leader has. Before that, a member may have nothing on its disk. */
    private boolean isServing() {
        try {
            for (String member : ports.keySet()) {
                EtcdClient.Status status = client(member).status();
                if (status.leader().equals("0") || status.appliedIndex() <= ports.size()) { // one entry for each member
                    return false;
                }
            }
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }

    /** Writes keys through one member; each is acknowledged before the next. */
    public void write(String member, int count) throws IOException {
        for (int n = 0; n < count; n++) {
            client(member).put("a-key-nobody-may-see/" + n, "a-value-nobody-may-see ".repeat(20) + ++written);
        }
    }

    public void killAll() throws InterruptedException {
        for (String member : List.copyOf(running.keySet())) {
            kill(member);
        }
    }

    /** The same, and returns all pairs that were acknowledged. */
    Map<String, String> writeAll(String member, int count) throws IOException {
        Map<String, String> acked = new HashMap<>();
        for (int n = 0; n < count; n++) {
            String key = "a-key-nobody-may-see/" + n;
            String value = "a-value-nobody-may-see " + n + " of the second time";
            client(member).put(key, value);
            acked.put(key, value);
        }
        return acked;
    }

    /** Starts a member again on its own volume, which is still mounted. */
    void startAgain(String member) throws IOException {
        start(member, "vol-" + member, "existing");
    }

    /** Starts the only member from an image, as after a restore. Its volume is that of a member "restored". */
    void restore(String member, String name) throws Exception {
        disks.copy("snap-" + name, "vol-restored", 1);
        disks.mount("vol-restored");
        start(member, "vol-restored", "existing");
        Await.until("a restored cluster that serves", this::isServing);
    }

    /** Writes keys through one member as fast as it answers. */
    void writeMany(String member, int count) throws Exception {
        try (Writer writer = Writer.start("/a-key-nobody-may-see/", List.of(url(member)), 16)) {
            Await.until(count + " keys", () -> writer.acks().size() >= count);
        }
    }

    public void kill(String member) throws InterruptedException {
        running.remove(member).close();
    }

    /** A backup as etcd-manager takes it: what etcdctl saves, packed. */
    public byte[] backup(String member) throws Exception {
        Path etcdctl = Programs.onPath("etcdctl").orElse(null);
        assumeTrue(etcdctl != null, "etcdctl is not installed: apt-get install etcd-client");
        Path file = folder.resolve("saved-" + ++starts);
        ProcessBuilder saving = new ProcessBuilder(etcdctl.toString(), "--endpoints=" + url(member),
                "snapshot", "save", file.toString());
        saving.environment().put("ETCDCTL_API", "3"); // Debian's 3.4 knows both
        Process saved = saving.redirectErrorStream(true).start();
        String said = new String(saved.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, saved.waitFor(), said);
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            Files.copy(file, out);
        }
        return packed.toByteArray();
    }

    /** The image of a volume at one instant, while it is written to. */
    public Path image(String member, String name) throws IOException {
        disks.cut(Map.of("vol-" + member, "snap-" + name));
        return file("snap-" + name);
    }

    /** Disks of a practice cloud that have these images as their snapshots. */
    public Disks served(Map<String, String> images) {
        return ServedImages.of(disks, images);
    }

    private Path file(String id) throws IOException {
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(f -> f.getFileName().toString().equals(id + ".img")).findFirst().orElseThrow();
        }
    }

    /** What somebody did to the files of a volume. */
    interface Edit {
        void edit(Path volume) throws Exception;
    }

    /** A volume from an image, with its files changed. */
    Path edited(String name, String volume, Edit edit) throws Exception {
        disks.copy("snap-" + name, "vol-" + volume, 1);
        edit.edit(disks.mount("vol-" + volume).folder());
        disks.unmount("vol-" + volume);
        return file("vol-" + volume);
    }

    /** Whether etcd comes so far as to take part in elections. No other member may run. */
    boolean starts(String member, String volume) throws Exception {
        disks.mount("vol-" + volume);
        Path log = start(member, "vol-" + volume, "existing");
        ProcessHandle process = running.get(member).handle();
        Await.until("etcd's start from " + volume, () -> !process.isAlive() || START.matcher(Files.readString(log)).find());
        boolean isUp = START.matcher(Files.readString(log)).find();
        kill(member);
        disks.unmount("vol-" + volume);
        return isUp;
    }

    /** Starts the member from an image, and returns what etcd reads there. No other member may run. */
    Start started(String member, String name) throws Exception {
        disks.copy("snap-" + name, "vol-of-" + name, 1);
        return startedOn(member, "vol-of-" + name).orElseThrow();
    }

    /** The same on a volume that is not mounted. Empty where etcd ends before. */
    Optional<Start> startedOn(String member, String volume) throws Exception {
        disks.mount(volume);
        Path log = start(member, volume, "existing");
        ProcessHandle process = running.get(member).handle();
        Await.until("etcd's reading of " + volume, () -> !process.isAlive() || START.matcher(Files.readString(log)).find());
        kill(member);
        disks.unmount(volume);
        Matcher start = START.matcher(Files.readString(log));
        return !start.find() ? Optional.empty() : Optional.of(new Start(start.group(1), Long.parseLong(start.group(2)),
                Long.parseLong(start.group(3)), Long.parseLong(start.group(4)), Long.parseLong(start.group(5))));
    }

    @Override
    public void close() throws Exception {
        killAll();
        disks.close();
        names.close();
        keys.close();
    }
}
