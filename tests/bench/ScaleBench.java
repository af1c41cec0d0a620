import command.ReportingCommand;

import disk.NoDisks;

import nodes.EtcdData;
import nodes.SimulatedNodes;
import nodes.Volumes;

import output.Console;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import process.Clock;

import report.Report;

import scripts.CopySnapshots;
import scripts.FixTags;
import scripts.InspectSnapshot;
import scripts.ListSnapshots;
import scripts.PruneSnapshots;
import scripts.Recover;
import scripts.RestoreVolume;
import scripts.SnapshotAll;
import scripts.VerifyQuorumVolumes;
import scripts.VerifySnapshots;
import scripts.schedule.LambdaHandler;

import sets.SnapshotTags;

import support.Hermetic;
import support.RestoreFixture;

import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * How the CPU time of each command grows with the account.
 *
 * <pre>
 * [JBANG=./jbang] java -cp "$(tests/bench/class-path)" tests/bench/ScaleBench.java [STATES [SIZES [COMMANDS]]]
 * JBANG=./jbang java ... survivor 'sets=360 sets=2016,minutes=5' 'snapshot-all|restore.*'
 * </pre>
 *
 * STATES and COMMANDS are regular expressions. Each size changes some of {@link #USUAL}, and gets a
 * column with its ratio to the usual account. Without JBANG, it measures the command's thread in
 * this JVM, which has no start-up to hide the growth. With JBANG, it measures that launcher's
 * processes (on Linux), and leaves out recover and the Lambda function.
 */
public final class ScaleBench {
    private static final String USUAL =
            "sets=36,minutes=60,volumes=200,retired=6,clusters=3,backups=200,bin=200";
    private static final String SIZES =
            "sets=360 sets=2016,minutes=5 volumes=2000 retired=60 clusters=30 backups=2000 bin=2000";
    private static final List<String> STATES =
            List.of("healthy", "survivor", "running", "gone", "blank", "restored", "other-tool");
    private static final String C = Worlds.CLUSTER;
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final Instant NOW =
            Instant.now().truncatedTo(ChronoUnit.MINUTES).minusSeconds(600);
    private static final String JBANG = System.getenv("JBANG");

    /** ALL stands for a run without a cluster's name. */
    private static final List<String> COMMANDS =
            List.of(
                    "verify-quorum-volumes",
                    "verify-quorum-volumes -o table",
                    "verify-quorum-volumes --page PAGE",
                    "verify-quorum-volumes ALL",
                    "fix-tags",
                    "restore-volume",
                    "restore-volume -o table",
                    "list-snapshots --all",
                    "list-snapshots --all -o table",
                    "verify-snapshots",
                    "verify-snapshots ALL",
                    "prune-snapshots --keep-last 3",
                    "prune-snapshots --keep-last 3 -o table",
                    "inspect-snapshot --set s0",
                    "recover",
                    "lambda verify-snapshots",
                    "lambda prune-snapshots --keep-last 3",
                    "copy-snapshots --to-region eu-west-1 --kms-key alias/aws/ebs",
                    "restore-volume --set s0 --yes",
                    "snapshot-all",
                    "prune-snapshots --keep-last 3 --max-delete 9999 --yes");

    public static void main(String[] args) throws Exception {
        Hermetic.isolateThisJvm();
        List<String> sizes = List.of((args.length > 1 ? args[1] : SIZES).split(" "));
        List<String> commands =
                COMMANDS.stream()
                        .filter(line -> args.length < 3 || line.matches(args[2]))
                        .filter(line -> JBANG == null || !line.matches("recover|lambda .*"))
                        .toList();
        // This warms up, or builds the commands.
        measure("survivor", USUAL, JBANG == null ? commands : commands.subList(0, 1));
        for (String state :
                STATES.stream()
                        .filter(each -> args.length == 0 || each.matches(args[0]))
                        .toList()) {
            List<Run> usual = measure(state, USUAL, commands);
            List<List<Run>> larger = new ArrayList<>();
            for (String size : sizes) {
                larger.add(measure(state, USUAL + "," + size, commands));
            }
            System.out.println(state + ": CPU s (exit code), usual | " + String.join(" | ", sizes));
            for (int n = 0; n < commands.size(); n++) {
                System.out.printf(
                        Locale.ROOT,
                        "  %-40.40s %5.2f (%2d)",
                        commands.get(n),
                        usual.get(n).seconds,
                        usual.get(n).code);
                for (List<Run> runs : larger) {
                    Run run = runs.get(n);
                    System.out.printf(
                            Locale.ROOT,
                            " | %5.2f (%2d) %4.1fx",
                            run.seconds,
                            run.code,
                            run.seconds / usual.get(n).seconds);
                }
                System.out.println();
            }
        }
        System.exit(0);
    }

    private record Run(double seconds, int code) {}

    private static List<Run> measure(String state, String size, List<String> commands)
            throws Exception {
        Map<String, Integer> counts = new HashMap<>();
        Stream.of(size.split(","))
                .forEach(each ->
                        counts.put(each.split("=")[0], Integer.valueOf(each.split("=")[1])));
        World cluster = Worlds.named("three-masters");
        World damaged = damaged(state, cluster);
        World account = withHistory(state, cluster, damaged, counts);
        List<Run> runs = new ArrayList<>();
        try (Cloud cloud =
                Cloud.start(
                        account,
                        RestoreFixture.quick()
                                .disks(NoDisks.unreadable())
                                .recycleBin(Duration.ofDays(7)))) {
            List<World.Volume> etcd = etcdVolumes(cluster);
            for (int n = 0; n < counts.get("bin"); n++) {
                World.Volume volume = etcd.get(n % etcd.size());
                cloud.recycle(
                        Worlds.REGION,
                        World.Snapshot.of(
                                        Worlds.id("snap", "pruned" + n), volume, volume.createdAt())
                                .description(
                                        SnapshotTags.description(
                                                C,
                                                Report.RUN_TIME.format(
                                                        volume.createdAt().plusSeconds(n / 6)))),
                        NOW);
                if (n % 10 == 0) {
                    cloud.recycle(
                            World.Volume.gp3(
                                    Worlds.id("vol", "deleted" + n),
                                    volume.zone(),
                                    20,
                                    volume.createdAt()),
                            NOW);
                }
            }
            for (String line : commands) {
                runs.add(run(line, cloud, damaged));
                System.err.println(
                        state
                                + " "
                                + size.replace(USUAL, "")
                                + " "
                                + line
                                + ": "
                                + runs.get(runs.size() - 1));
                if (line.endsWith("--yes")) {
                    cloud.replaceResources(account);
                }
            }
        }
        return runs;
    }

    private static World damaged(String state, World cluster) {
        World world = cluster;
        for (World.Volume volume : etcdVolumes(cluster)) {
            boolean isHit = !volume.tags().get("Name").startsWith("a.");
            World.Volume other =
                    volume.id(Worlds.id("vol", "new" + volume.id())).createdAt(NOW.plusSeconds(60));
            String source = Worlds.id("snap", "s20/" + volume.id());
            world =
                    switch (state) {
                        case "healthy" -> world;
                        case "gone" -> world.without(volume.id());
                        case "blank" -> isHit ? world.without(volume.id()).plus(other) : world;
                        case "restored" ->
                                isHit
                                        ? world.without(volume.id())
                                        : world.without(volume.id())
                                                .plus(other.fromSnapshot(source));
                        default -> isHit ? world.without(volume.id()) : world;
                    };
        }
        return state.matches("healthy|blank|running") ? world : RestoreFixture.nodesGone(world);
    }

    private static World withHistory(
            String state, World cluster, World damaged, Map<String, Integer> counts) {
        List<World.Snapshot> snapshots = new ArrayList<>();
        List<World.Volume> volumes = new ArrayList<>();
        List<World.StoredObject> objects = new ArrayList<>();
        List<World.Volume> etcd = etcdVolumes(cluster);
        for (int n = 0; n < counts.get("sets"); n++) {
            Instant at = NOW.minusSeconds(60L * n * counts.get("minutes"));
            if (state.equals("other-tool") && n % 2 == 1) {
                Instant later = at.plusSeconds(60L * counts.get("minutes") + 30);
                etcd.forEach(volume ->
                        snapshots.add(
                                World.Snapshot.of(
                                        Worlds.id("snap", at + volume.id()), volume, later)));
            } else {
                snapshots.addAll(List.of(Worlds.set(name(n, at), cluster, at)));
            }
        }
        World world = damaged;
        for (int n = 1; n < counts.get("clusters"); n++) {
            World other =
                    Worlds.kops(
                            "k" + n + ".example.com",
                            Worlds.REGION,
                            Worlds.TagSet.KOPS_1_26,
                            SimulatedNodes.ETCDS,
                            new LinkedHashMap<>(
                                    Map.of(
                                            "a",
                                            Worlds.REGION + "a",
                                            "b",
                                            Worlds.REGION + "b",
                                            "c",
                                            Worlds.REGION + "c")));
            world = world.plus(other);
            for (int set = 0; set < 36; set++) {
                snapshots.addAll(
                        List.of(Worlds.set("s" + set, other, NOW.minusSeconds(3600L * set))));
            }
        }
        for (int n = 0; n < counts.get("volumes"); n++) {
            volumes.add(
                    World.Volume.gp3(
                                    Worlds.id("vol", "pvc" + n),
                                    Worlds.REGION + "a",
                                    20,
                                    etcd.get(0).createdAt())
                            .tags(
                                    Map.of(
                                            "KubernetesCluster",
                                            C,
                                            "kubernetes.io/cluster/" + C,
                                            "owned",
                                            "Name",
                                            C + "-dynamic-pvc-" + n)));
        }
        for (int n = 0; n < counts.get("retired"); n++) {
            World.Volume volume = etcd.get(n % etcd.size());
            Map<String, String> tags =
                    new TreeMap<>(
                            Map.of(
                                    "Name",
                                    "retired." + volume.tags().get("Name"),
                                    "etcd-ops/retired-by",
                                    "old" + n / etcd.size() + ".1"));
            volume.tags().forEach((key, value) -> tags.put("etcd-ops/parked/" + key, value));
            volumes.add(
                    volume.id(Worlds.id("vol", "retired" + n))
                            .detached()
                            .tags(tags)
                            .createdAt(
                                    volume.createdAt()
                                            .minus(Duration.ofDays(1 + n / etcd.size()))));
        }
        for (int n = 0; n < counts.get("backups"); n++) {
            for (String name : SimulatedNodes.ETCDS) {
                objects.addAll(StateStore.backup(C, name, 3, NOW.minusSeconds(900L * n + 300)));
            }
        }
        return world.plus(snapshots.toArray(World.Snapshot[]::new))
                .plus(volumes.toArray(World.Volume[]::new))
                .plus(objects.toArray(World.StoredObject[]::new));
    }

    /** As a schedule names them, except for those that commands and volumes refer to. */
    private static String name(int set, Instant at) {
        return set == 0 || set == 20 ? "s" + set : Report.RUN_TIME.format(at);
    }

    private static List<World.Volume> etcdVolumes(World cluster) {
        return cluster.volumes().stream()
                .filter(volume -> volume.tags().containsKey("Name"))
                .toList();
    }

    private static Run run(String line, Cloud cloud, World damaged) throws Exception {
        Path home = Files.createTempDirectory("scale");
        Map<String, String> env =
                new HashMap<>(
                        Map.of(
                                "AWS_REGION",
                                Worlds.REGION,
                                "AWS_ENDPOINT_URL",
                                cloud.endpoint().toString(),
                                "KOPS_STATE_STORE",
                                StateStore.URL));
        if (!line.endsWith(" ALL")) {
            env.put("KOPS_CLUSTER_NAME", C);
        }
        String[] words = line.replace(" ALL", "").replace("PAGE", home + "/page.html").split(" ");
        Run run = JBANG == null ? inThisJvm(words, env, home, damaged) : asProcess(words, env);
        new ProcessBuilder("rm", "-r", home.toString()).start().waitFor();
        return run;
    }

    private static Run asProcess(String[] words, Map<String, String> env) throws Exception {
        ProcessBuilder builder =
                new ProcessBuilder(Stream.concat(Stream.of(JBANG), Stream.of(words)).toList())
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .redirectError(ProcessBuilder.Redirect.DISCARD);
        Hermetic.isolate(builder.environment());
        builder.environment().putAll(env);
        builder.environment().put("ETCD_OPS_ARCHIVE", "wait");
        double before = secondsOfChildren();
        int code = builder.start().waitFor();
        return new Run(secondsOfChildren() - before, code);
    }

    /** cutime and cstime of proc(5). */
    private static double secondsOfChildren() throws IOException {
        String[] fields = Files.readString(Path.of("/proc/self/stat")).split(" ");
        return (Long.parseLong(fields[15]) + Long.parseLong(fields[16])) / 100.0;
    }

    private static Run inThisJvm(String[] words, Map<String, String> env, Path home, World damaged)
            throws IOException {
        env.put("HOME", home.toString());
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream stream = new PrintStream(said, false, StandardCharsets.UTF_8);
        Console console = new Console(stream, stream, false, false, env, Clock.SYSTEM);
        String[] args = Arrays.copyOfRange(words, 1, words.length);
        Volumes volumes = new Volumes();
        // The nodes get an account without history, so that their own time does not grow.
        try (RestoreFixture small =
                RestoreFixture.start(
                        damaged,
                        RestoreFixture.quick().disks(volumes.readFrom(NoDisks.unreadable())))) {
            SimulatedNodes nodes = new SimulatedNodes(small, volumes);
            for (String etcd : SimulatedNodes.ETCDS) {
                MEMBERS.forEach(name ->
                        volumes.put(
                                Worlds.volumeId(C, etcd, name),
                                new EtcdData(etcd, "old", name, MEMBERS, List.of("/key"))));
            }
            long before = ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
            int code =
                    words[0].equals("lambda")
                            ? invoke(args, console)
                            : command(words[0], nodes).run(args, console);
            return new Run(
                    (ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime() - before) / 1e9,
                    code);
        }
    }

    private static ReportingCommand command(String name, SimulatedNodes nodes) {
        return switch (name) {
            case "verify-quorum-volumes" -> new VerifyQuorumVolumes();
            case "fix-tags" -> new FixTags();
            case "restore-volume" -> new RestoreVolume();
            case "snapshot-all" -> new SnapshotAll();
            case "list-snapshots" -> new ListSnapshots();
            case "verify-snapshots" -> new VerifySnapshots();
            case "prune-snapshots" -> new PruneSnapshots();
            case "copy-snapshots" -> new CopySnapshots();
            case "inspect-snapshot" -> new InspectSnapshot();
            default -> new Recover(nodes);
        };
    }

    private static int invoke(String[] words, Console console) throws IOException {
        byte[] event =
                new ObjectMapper()
                        .writeValueAsBytes(
                                Map.of(
                                        "command",
                                        words[0],
                                        "args",
                                        List.of(words).subList(1, words.length)));
        try {
            new LambdaHandler(console)
                    .handle(new ByteArrayInputStream(event), OutputStream.nullOutputStream());
            return 0;
        } catch (IllegalStateException failed) {
            return 1;
        }
    }
}
