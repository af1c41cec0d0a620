///usr/bin/env jbang "$0" "$@" ; exit $?
//DESCRIPTION Measures how much inspect-snapshot fetches, and how fast, for databases of several sizes
//JAVA 25+
//SOURCES ../../scripts/InspectSnapshot.java
//SOURCES ../support/Await.java
//SOURCES ../../tests/rehearsal/disk/package-info.java
//SOURCES ../../tests/rehearsal/iam/package-info.java
//SOURCES ../../tests/rehearsal/s3/package-info.java
//SOURCES ../../tests/rehearsal/practice/package-info.java
//SOURCES ../../tests/rehearsal/node/package-info.java

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import disk.Disks;
import disk.Tier;
import disk.Tiers;
import etcd.EtcdProgram;
import node.EtcdClient;
import node.EtcdState;
import practice.Cloud;
import practice.Settings;
import practice.World;
import output.Console;
import scripts.InspectSnapshot;
import support.Await;

/**
 * Fills a real etcd on a volume of 20 GiB, takes a snapshot while it runs, and reads the snapshot. Needs root, loop mounts and
 * etcd.
 * Usage: ./jbang tests/bench/InspectBench.java [MEGABYTES...]     (default: 100 2048)
 */
public final class InspectBench {
    private static final World.Volume VOLUME = World.Volume.gp3("vol-0000000000000000a", "eu-central-1a", 20, Instant.now());
    private static final String SNAPSHOT = "snap-0000000000000000a";
    private static final String URL = "http://127.0.0.1:23790";
    private static final int VALUE = 12 << 10;
    private static final int WRITERS = 16;
    /** The first run is what a command does. The last shows what is left once Java has compiled the code. */
    private static final int DEEP_RUNS = 20;
    /** GetSnapshotBlock calls of an account in a second (AWS General Reference, "Amazon EBS endpoints and quotas"). */
    private static final double QUOTA = 1000;

    public static void main(String[] args) throws Exception {
        System.setProperty("aws.accessKeyId", "bench");
        System.setProperty("aws.secretAccessKey", "bench");
        for (String megabytes : args.length == 0 ? new String[] {"100", "2048"} : args) {
            Path folder = Files.createTempDirectory("bench");
            World world = new World("bench", "A volume and its snapshot.", "eu-central-1", List.of(), List.of(VOLUME),
                    List.of(World.Snapshot.of(SNAPSHOT, VOLUME, Instant.now())));
            try (Disks disks = Tiers.open(Tier.BLOCK, folder.resolve("disks"));
                    Cloud cloud = Cloud.start(world, Settings.defaults().disks(disks))) {
                disks.delete(SNAPSHOT);
                fill(disks, Integer.parseInt(megabytes));
                int written = disks.blocks(SNAPSHOT).cardinality();
                System.out.println(megabytes + " MB in etcd, " + written + " blocks in the snapshot");
                measure(cloud, written);
                measure(cloud, written);
                for (int run = 0; run < DEEP_RUNS; run++) {
                    measure(cloud, written, "--deep");
                }
            }
            Files.delete(folder);
        }
    }

    private static void fill(Disks disks, int megabytes) throws Exception {
        EtcdProgram etcd = EtcdProgram.installed().get(0);
        Path volume = disks.mount(VOLUME.id()).folder();
        new EtcdState(false, "token", List.of(), etcd.version()).write(volume);
        try (FileChannel state = FileChannel.open(volume.resolve("state"), StandardOpenOption.WRITE)) {
            state.force(true);
        }
        String data = volume.resolve("data/token").toString();
        Process process = new ProcessBuilder(etcd.file().toString(), "--name", "etcd-a", "--data-dir", data,
                "--listen-client-urls", URL, "--advertise-client-urls", URL, "--listen-peer-urls",
                "http://127.0.0.1:23800", "--initial-advertise-peer-urls", "http://127.0.0.1:23800", "--initial-cluster",
                "etcd-a=http://127.0.0.1:23800", "--quota-backend-bytes", "8589934592")
                .redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.DISCARD).start();
        disks.writer(VOLUME.id(), process.toHandle());
        try {
            EtcdClient client = new EtcdClient(URL, Duration.ofSeconds(60));
            Await.until("etcd to serve", () -> serves(client));
            int each = (int) ((long) megabytes * (1 << 20) / VALUE / WRITERS);
            IntStream.range(0, WRITERS).mapToObj(writer -> new Thread(() -> write(writer, each))).peek(Thread::start).toList()
                    .forEach(InspectBench::join);
            disks.cut(Map.of(VOLUME.id(), SNAPSHOT));
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    private static boolean serves(EtcdClient client) {
        try {
            return !client.status().leader().equals("0");
        } catch (IOException notYet) {
            return false;
        }
    }

    private static void write(int writer, int count) {
        byte[] value = new byte[VALUE * 3 / 4];
        Random random = new Random(writer);
        EtcdClient client = new EtcdClient(URL, Duration.ofSeconds(60));
        try {
            for (int n = 0; n < count; n++) {
                random.nextBytes(value);
                client.put("/registry/" + random.nextLong() + "/" + writer, Base64.getEncoder().encodeToString(value));
            }
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static void measure(Cloud cloud, int written, String... how) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        List<String> words = new ArrayList<>(List.of("--region", "eu-central-1", "--endpoint-url",
                cloud.endpoint().toString(), "--output", "json", SNAPSHOT));
        words.addAll(List.of(how));
        long before = cpu();
        new InspectSnapshot().run(words.toArray(String[]::new), new Console(new PrintStream(out), System.err, false, false,
                Map.of(), InstantSource.system()));
        JsonNode report = new ObjectMapper().readTree(out.toByteArray());
        JsonNode read = report.get("snapshots").get(0);
        int blocks = read.get("blocks_read").asInt();
        double cpu = (cpu() - before) / 1e6;
        double seconds = report.get("took_ms").asInt() / 1000.0;
        System.out.println(String.format(Locale.ROOT, "  %-7s %-5s %6d blocks, %5d MiB, %3.0f %% of a download, %5.1f s, "
                + "%4.0f blocks/s, %.2f of the quota, $%.4f, %.1f CPU ms a block", String.join(" ", how),
                read.get("health").asString(), blocks,
                read.get("bytes_read").asLong() >> 20, 100.0 * blocks / written, seconds, blocks / seconds,
                blocks / seconds / QUOTA, read.get("cost_usd").asDouble(), cpu / blocks));
    }

    /** Of this process, which is the practice cloud too. */
    private static long cpu() {
        return ((com.sun.management.OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getProcessCpuTime();
    }
}
