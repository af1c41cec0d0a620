package inspect;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import disk.DiskTest;
import disk.Disks;
import disk.Tier;

import etcd.EtcdProgram;

import image.Image;
import image.ImageFile;
import image.MemberReader;

import node.EtcdClient;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Await;
import support.Harness;
import support.Processes;
import support.RestoreFixture;
import support.SharedClasses;

import tools.jackson.databind.JsonNode;

import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;

/** A real etcd starts from the data of members, and serves what was written. */
@SuppressWarnings("try")
@Tag("slow")
class StartedSetTest {
    @TempDir private Path folder;

    static List<EtcdProgram> etcds() {
        return InspectImagesTest.etcds();
    }

    private Map<String, String> env() throws Exception {
        String temporary = Files.createDirectories(folder.resolve("tmp")).toString();
        return Map.of("PATH", System.getenv("PATH"), "NO_COLOR", "1", "TMPDIR", temporary);
    }

    private void leavesNothing() throws Exception {
        try (Stream<Path> left = Files.list(folder.resolve("tmp"))) {
            assertEquals(List.of(), left.toList());
        }
        String folder = this.folder.resolve("tmp").toString();
        assertEquals(
                List.of(),
                ProcessHandle.allProcesses()
                        .map(process -> process.info().commandLine().orElse(""))
                        .filter(line -> line.contains("--data-dir=" + folder))
                        .toList());
    }

    private Harness.Ran start(Path... images) throws Exception {
        Stream<String> files = Stream.of(images).map(Path::toString);
        Harness.Ran ran =
                new Harness(null)
                        .with(env())
                        .inspect(
                                Stream.concat(Stream.of("--start", "--file"), files)
                                        .toArray(String[]::new));
        leavesNothing();
        assertFalse(ran.shown().contains("nobody-may-see"), ran.shown());
        return ran;
    }

    @ParameterizedTest
    @MethodSource("etcds")
    void a_set_of_a_cluster_under_load_is_served_as_it_was_written(EtcdProgram etcd)
            throws Exception {
        try (EtcdImages images = new EtcdImages(folder, etcd, "a", "b", "c")) {
            images.client("a").put("/registry/secrets/shop/key", "a-value-nobody-may-see");
            images.write("a", 50);
            Path old = images.image("b", "b");
            images.write("a", 300);
            Path c = images.image("c", "c");
            images.write("a", 50);
            Path a = images.image("a", "a");
            long revision = images.client("a").status().revision();

            Harness.Ran ran = start(old, c, a).mustEnd("healthy", 0);
            JsonNode proof = ran.json().at("/proofs/0");
            assertEquals("proved", proof.get("verdict").asString(), ran.shown());
            assertEquals(revision, proof.get("revision").asLong(), ran.shown());
            assertEquals(301, proof.get("keys").asInt(), ran.shown());
            assertEquals(1, proof.at("/objects/secrets").asInt(), ran.shown());
            assertEquals(images.hash("a", revision), proof.get("hashkv").asLong());
            assertTrue(proof.get("entries_at_risk").asInt() > 0, ran.shown());
            assertEquals(
                    List.of("a", "c", "b"),
                    Stream.of(0, 1, 2)
                            .map(n -> proof.at("/members/" + n + "/member").asString())
                            .toList());
        }
    }

    /** The cluster goes on meanwhile, as that of a set from AWS does. */
    @Test
    void copies_of_members_without_tls_find_each_other_and_never_the_cluster() throws Exception {
        try (EtcdImages images = new EtcdImages(folder, etcds().get(0), "a", "b", "c")) {
            images.write("a", 20);
            for (EtcdClient.Member member : images.client("a").members()) {
                String url = member.peerUrl().replace("https:", "http:");
                images.client("a").moveMember(member.id(), url);
            }
            images.write("a", 5);
            Path[] set = {images.image("a", "a"), images.image("b", "b"), images.image("c", "c")};
            images.write("a", 500);
            JsonNode proof = start(set).mustEnd("healthy", 0).json().at("/proofs/0");
            assertEquals(20, proof.get("keys").asInt());
            assertTrue(proof.get("revision").asLong() < 30, proof.toString());

            for (EtcdClient.Member member : images.client("a").members()) {
                if (member.name().equals("etcd-c")) {
                    images.client("a").moveMember(member.id(), "https://127.0.0.1:1");
                }
            }
            Path[] near = new Path[2];
            AtomicInteger looks = new AtomicInteger();
            Await.until(
                    "a database that knows it",
                    () -> {
                        near[0] = images.image("a", "near-" + looks.getAndIncrement());
                        return isNear(near[0]);
                    });
            near[1] = images.image("b", "b-too");
            Harness.Ran refused = start(near).mustEnd("lost", 20);
            assertTrue(refused.shown().contains("could reach the live cluster"), refused.shown());
        }
    }

    private static boolean isNear(Path image) throws Exception {
        try (ImageFile file = new ImageFile(image)) {
            return MemberReader.find(new Image(file), false).member().peers().stream()
                    .anyMatch(peer -> peer.url().contains("127.0.0.1"));
        }
    }

    @Test
    void a_scheduler_has_the_set_of_the_night_proved() throws Exception {
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        EtcdProgram etcd = etcds().get(etcds().size() - 1);
        try (EtcdImages images = new EtcdImages(folder, etcd, "a", "b", "c")) {
            images.write("a", 100);
            Map<String, String> served = new TreeMap<>();
            for (World.Snapshot snapshot : world.snapshots()) {
                String member = snapshot.tags().get("etcd-ops/member");
                if (snapshot.tags().get("etcd-ops/etcd").equals("main")) {
                    images.image(member, member);
                    served.put(snapshot.id(), "snap-" + member);
                }
            }
            images.killAll();
            Disks disks = images.served(served);
            try (Cloud cloud = Cloud.start(world, RestoreFixture.quick().disks(disks))) {
                Harness tool = new Harness(cloud.endpoint()).with(env());
                String[] night = {
                    "--cluster", Worlds.CLUSTER, "--etcd", "main", "--max-age", "9999d", "--start"
                };
                cloud.policy(
                        tool.verifySnapshots(RestoreFixture.with(night, "--iam-policy")).out());
                Harness.Ran ran = tool.verifySnapshots(night).mustEnd("fresh", 0);
                assertEquals(List.of("proved"), ran.texts("proofs", "verdict"), ran.shown());
                assertEquals(List.of("s1"), ran.texts("proofs", "set"));
                leavesNothing();
                String[] required =
                        RestoreFixture.with(
                                night,
                                "--state-store",
                                StateStore.URL,
                                "--max-backup-age",
                                "9999d");
                String policy =
                        tool.verifySnapshots(RestoreFixture.with(required, "--iam-policy")).out();
                cloud.policy(policy.replace("*Z-*", "nothing"));
                assertEquals(
                        List.of("BACKUP_UNREAD"),
                        tool.verifySnapshots(required).mustEnd("unknown", 22).errors());
                String[] set = {"--cluster", Worlds.CLUSTER, "--etcd", "main", "--set", "s1"};
                Harness without = tool.with(Map.of("NO_COLOR", "1"));
                Harness.Ran lacks = without.inspect(RestoreFixture.with(set, "--start"));
                assertEquals(List.of("NO_ETCD"), lacks.mustEnd("unknown", 22).errors());
                assertTrue(lacks.err().contains("etcd " + etcd.version()), lacks.shown());
                List<String> writes =
                        cloud.journal().stream()
                                .map(call -> call.action())
                                .filter(action -> action.matches("(Create|Delete|Attach|Put).*"))
                                .toList();
                assertEquals(List.of(), writes);
            }
        }
    }

    private Processes.Started begin(Path image, String... how) throws Exception {
        List<String> command = new ArrayList<>(SharedClasses.java());
        command.add("scripts.InspectSnapshot");
        command.addAll(List.of(how));
        command.addAll(List.of("--file", image.toString()));
        return Processes.start(folder, env(), command.toArray(String[]::new));
    }

    /** The last member waits for the test, so that the first is up while it tries its ports. */
    @ParameterizedTest
    @MethodSource("etcds")
    void no_port_answers_another_user_whether_peers_use_tls_or_not(EtcdProgram etcd)
            throws Exception {
        Path waiting = Files.createDirectory(folder.resolve("bin")).resolve("etcd");
        Files.writeString(
                waiting,
                """
                #!/bin/sh
                case "$*" in *--name=etcd-c*) (cd %s && : >waiting && until rm go; do sleep 0.1; done && rm waiting) 2>/dev/null ;; esac
                exec %s "$@"
                """
                        .formatted(folder, etcd.file()));
        assertTrue(waiting.toFile().setExecutable(true));
        try (EtcdImages images = new EtcdImages(folder, etcd, "a", "b", "c")) {
            for (String scheme : List.of("https", "http")) {
                for (EtcdClient.Member member : images.client("a").members()) {
                    String url = member.peerUrl().replace("https", scheme);
                    images.client("a").moveMember(member.id(), url);
                }
                images.write("a", 50);
                images.client("c").commit();
                Path c = images.image("c", "c-" + scheme);
                images.write("a", 50);
                Path a = images.image("a", "a-" + scheme);
                Path b = images.image("b", "b-" + scheme);
                Processes.Started run =
                        begin(
                                a,
                                "--start",
                                "--etcd-program=" + waiting,
                                "--file=" + b,
                                "--file=" + c);
                try {
                    Await.until("the last member", () -> Files.exists(folder.resolve("waiting")));
                    Stranger stranger = new Stranger(folder.resolve("tmp"));
                    Set<Integer> ports = stranger.etcdPorts();
                    ports.addAll(Stranger.portsOf(run.process().toHandle()));
                    assertEquals(3, ports.size(), "two of the member, and the proxy");
                    stranger.mustGetNoAnswer(ports);
                } finally {
                    Files.createFile(folder.resolve("go"));
                }
                Processes.Ended ended = run.end();
                assertEquals(0, ended.code(), ended.toString());
            }
        }
    }

    /** What is left could be read by whoever comes next: it holds every Secret. */
    @Test
    void no_data_and_no_etcd_is_left_after_ctrl_c_or_a_kill() throws Exception {
        try (EtcdImages images = new EtcdImages(folder, etcds().get(0), "a")) {
            images.write("a", 10);
            Path a = images.image("a", "a");
            images.killAll();
            for (String signal : List.of("INT", "KILL")) {
                Processes.Started started = begin(a, "--start");
                started.awaitErr("Read the data of main a", 1);
                started.signal(signal);
                Processes.Ended ended = started.end();
                assertEquals(signal.equals("INT") ? 130 : 137, ended.code());
                assertFalse((ended.out() + ended.err()).contains("df -h"), ended.err());
                Await.until("an empty folder", () -> isEmpty(folder.resolve("tmp")));
                leavesNothing();
            }
            Path packed = folder.resolve("packed.img.gz");
            try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
                for (int mib = 0; mib < 500; mib++) {
                    out.write(new byte[1 << 20]);
                }
            }
            Processes.Started unpacking = begin(packed);
            Await.until("an unpacked image", () -> !files().isEmpty());
            unpacking.signal("KILL");
            assertEquals(137, unpacking.end().code());
            Await.until("an empty folder", () -> isEmpty(folder.resolve("tmp")));

            Path backups = folder.resolve("backups");
            for (int moment = 1; moment <= 10; moment++) {
                boolean isStart = moment % 2 == 0;
                Path own = backups.resolve("at-" + moment);
                Processes.Started started =
                        isStart ? begin(a, "--start") : begin(a, "--export", own.toString());
                Set<Path> seen = new HashSet<>();
                int files = (moment + 1) / 2;
                Await.until(
                        files + " files",
                        () -> {
                            seen.addAll(files());
                            return seen.size() >= files || !started.process().isAlive();
                        });
                started.signal("INT");
                int code = started.end().code();
                Await.until("an empty folder", () -> isEmpty(folder.resolve("tmp")));
                leavesNothing();
                List<String> made = backups(own);
                assertTrue(made.size() == 1 || isStart || code == 130, "at moment " + moment);
                made.forEach(
                        name -> assertTrue(name.matches(".*-95\\d{4}"), name + " lacks entries"));
            }
        }
    }

    /** Those that count for etcd-manager. */
    private static List<String> backups(Path folder) throws Exception {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(folder)) {
            return files.filter(file -> file.endsWith("_etcd_backup.meta"))
                    .map(file -> file.getParent().getFileName().toString())
                    .toList();
        }
    }

    /** A fault of this machine is no verdict on the data. */
    @Test
    void a_disk_that_fills_up_is_named_and_left_as_it_was() throws Exception {
        EtcdProgram etcd = etcds().get(0);
        try (EtcdImages images = new EtcdImages(folder, etcd, "a");
                Disks disks = DiskTest.open(Tier.BLOCK, folder.resolve("small"))) {
            images.write("a", 10);
            Path a = images.image("a", "a");
            images.killAll();
            disks.blank("vol-small", 1);
            Path small = disks.mount("vol-small").folder();
            Path temporary = Files.createDirectory(small.resolve("tmp"));
            Path filling = Files.createDirectory(folder.resolve("bin")).resolve("etcd");
            String fill = "[ \"$1\" = --version ] || cat /dev/zero >" + small + "/full 2>/dev/null";
            Files.writeString(
                    filling, "#!/bin/sh\n" + fill + "\nexec " + etcd.file() + " \"$@\"\n");
            assertTrue(filling.toFile().setExecutable(true));
            Map<String, String> env = new TreeMap<>(env());
            env.put("PATH", filling.getParent() + ":" + env.get("PATH"));
            env.put("TMPDIR", temporary.toString());
            String[] command = {"--start", "--file", a.toString()};
            Harness.Ran ran = new Harness(null).with(env).inspect(command);
            assertEquals(List.of("NO_SPACE"), ran.mustEnd("unknown", 22).errors());
            assertTrue(isEmpty(temporary));
            disks.unmount("vol-small");
        }
    }

    /** What is there of the data, while files come and go. */
    private List<Path> files() throws Exception {
        try (Stream<Path> files = Files.walk(folder.resolve("tmp"))) {
            return files.filter(Files::isRegularFile)
                    .filter(file -> !file.toString().endsWith(".temporary"))
                    .toList();
        } catch (UncheckedIOException gone) {
            return List.of();
        }
    }

    private static boolean isEmpty(Path folder) throws Exception {
        try (Stream<Path> left = Files.list(folder)) {
            return left.findAny().isEmpty();
        }
    }
}
