package node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;

import disk.BlockDisks;
import disk.Disks;
import disk.Leftovers;
import disk.NoDisks;
import disk.Tier;
import disk.Tiers;
import disk.Tool;
import disk.WorkFolder;
import etcd.EtcdProgram;
import practice.Cloud;
import practice.Settings;
import practice.StateStore;
import practice.World;

/**
 * A practice cloud for a rehearsal: the cloud alone, or the cloud with volumes that hold bytes and instances that run a real
 * etcd. Everything is opened and closed together.
 */
public final class PracticeCluster implements AutoCloseable {

    private static final String LOGS = "PRACTICE_LOGS";
    private static final String OWN_FOLDER = "etcd-ops-practice";
    private static final Duration FIRST_START = Duration.ofMinutes(5);
    private static final Duration FIRST_REAL_START = Duration.ofMinutes(10);
    private static final int LAST_LINES = 5;
    private static final int LONGEST_LINE = 250;

    private final Cloud cloud;
    private final Disks disks;
    private final Optional<Nodes> nodes;
    /** A folder that this class made itself, so that it is deleted at the end. */
    private final Optional<Path> ownFolder;
    private Optional<Thread> onSignal = Optional.empty();
    private volatile Runnable atEnd = () -> { };
    private volatile Runnable whenSignalled = () -> { };
    private boolean hasFormed;
    private boolean closed;

    private PracticeCluster(Cloud cloud, Disks disks, Optional<Nodes> nodes, Optional<Path> ownFolder) {
        this.cloud = cloud;
        this.disks = disks;
        this.nodes = nodes;
        this.ownFolder = ownFolder;
    }

    /** The cloud alone. */
    public static PracticeCluster open(World world, Settings settings) throws IOException {
        return new PracticeCluster(started(world, settings), new NoDisks(), Optional.empty(), Optional.empty());
    }

    /**
     * The volumes are blank at first, so the nodes form new etcd clusters, as after {@code kops create cluster}.
     *
     * @param disks  closed together with the cluster, and also when the cluster cannot be opened
     * @param folder for the logs
     */
    public static PracticeCluster open(World world, Settings settings, Disks disks, EtcdProgram etcd, Path folder)
            throws IOException {
        return open(world, settings, disks, cloud -> new ImitatedNodes(cloud.endpoint(), world, disks, folder, etcd),
                Optional.empty());
    }

    /** Makes the nodes of a cloud. */
    private interface Making {
        Nodes make(Cloud cloud) throws IOException;
    }

    private static PracticeCluster open(World world, Settings settings, Disks disks, Making making, Optional<Path> ownFolder)
            throws IOException {
        Cloud cloud = null;
        try {
            cloud = started(world, settings.disks(disks));
            Nodes nodes = making.make(cloud);
            cloud.workloads(nodes);
            world.instances().stream().filter(i -> i.state().equals("running")).forEach(nodes::started);
            return new PracticeCluster(cloud, disks, Optional.of(nodes), ownFolder);
        } catch (IOException | RuntimeException cannot) {
            if (cloud != null) {
                cloud.close();
            }
            disks.close();
            throw cannot;
        }
    }

    /**
     * With an etcd of the PATH, in a folder that is deleted at the end. Returns when every member serves, or after a
     * time limit. A cluster of the real etcd-manager that has not formed by then is made anew, once.
     *
     * @param tier    empty for the best tier that works here
     * @param manager the etcd-manager to run on the nodes; empty for an imitation of it
     * @param version how the version of etcd begins; where empty, the imitation takes the first etcd and etcd-manager the newest
     * @param say     gets what runs on the nodes, the tier and its claim, and whether etcd serves
     */
    public static PracticeCluster withEtcd(World world, Settings settings, Optional<Tier> tier, Optional<Path> manager,
                                           String version, Consumer<String> say) throws IOException {
        PracticeCluster first = formed(world, settings, tier, manager, version, new SimulatedServices(), Optional.empty(), say);
        if (first.hasFormed || !first.nodes().areReal() || Thread.currentThread().isInterrupted()) {
            return first;
        }
        first.close();
        say.accept("Recreating the cluster");
        return formed(world, settings, tier, manager, version, new SimulatedServices(), Optional.empty(), say);
    }

    /** Writes to the blank volumes before any node has booted. */
    public interface Filling {
        void fill(Disks disks, String etcdVersion) throws IOException;
    }

    /** Like {@link #withEtcd}, but the manager finds its cluster on the volumes, and there is no second attempt. */
    public static PracticeCluster withFilledVolumes(World world, Settings settings, Path manager, String version,
                                                    NodeServices services, Filling filling, Consumer<String> say) throws IOException {
        return formed(world, settings, Optional.of(Tier.BLOCK), Optional.of(manager), version, services, Optional.of(filling), say);
    }

    /** Boots the nodes and returns at once, so the manager may be a stub that forms no cluster. */
    public static PracticeCluster withNodes(World world, Programs programs, NodeServices services, Path folder)
            throws IOException {
        BlockDisks disks = BlockDisks.open(folder.resolve("disks"));
        PracticeCluster cluster = open(world, Settings.defaults(), disks,
                cloud -> new KopsNodes(cloud, world, disks, folder.resolve("nodes"), programs, services), Optional.empty());
        cluster.closeOnSignal();
        return cluster;
    }

    private static PracticeCluster formed(World world, Settings settings, Optional<Tier> tier, Optional<Path> manager,
                                          String version, NodeServices services, Optional<Filling> filling,
                                          Consumer<String> say) throws IOException {
        EtcdProgram etcd = named(version, manager.isPresent()).orElseThrow(() -> new IOException("etcd "
                + (version.isEmpty() ? "" : version + " ") + "is not installed: apt-get install etcd-server"));
        Leftovers.clear(temporary(), OWN_FOLDER);
        Path ownFolder = Files.createTempDirectory(OWN_FOLDER);
        Leftovers.own(ownFolder);
        Path folder = ownFolder.resolve("nodes");
        try {
            Tiers.Choice choice = tier.isEmpty() ? Tiers.best(ownFolder.resolve("disks"))
                    : new Tiers.Choice(Tiers.open(tier.get(), ownFolder.resolve("disks")), List.of());
            Disks disks = choice.disks();
            String lacks = manager.isEmpty() ? "etcd-manager is not on the PATH, and --etcd-manager is not set"
                    : !(disks instanceof BlockDisks) ? "etcd-manager requires --tier block"
                    : KopsGeneration.in(world).contains(KopsGeneration.PROTOKUBE) ? "the kops version in this scenario uses protokube"
                    : Programs.lacks();
            say.accept(lacks.isEmpty() ? "Nodes run " + manager.get() : "Nodes run a simulated etcd-manager: " + lacks);
            choice.passedOver().forEach(better -> say.accept("Skipped tier " + better));
            say.accept("Tier " + disks.tier().name().toLowerCase(Locale.ROOT) + ": " + disks.tier().claim());
            World first = !lacks.isEmpty() ? world
                    : filling.isPresent() ? StateStore.withoutBackups(world, etcd.version()) : StateStore.unformed(world, etcd.version());
            PracticeCluster cluster = open(first, settings, disks, cloud -> {
                if (filling.isPresent()) {
                    filling.get().fill(disks, etcd.version());
                }
                return lacks.isEmpty()
                        ? new KopsNodes(cloud, world, (BlockDisks) disks, folder, new Programs(manager.get(), etcd), services)
                        : new ImitatedNodes(cloud.endpoint(), world, disks, folder, etcd);
            }, Optional.of(ownFolder));
            cluster.closeOnSignal();
            cluster.hasFormed = until(lacks.isEmpty() ? FIRST_REAL_START : FIRST_START,
                    () -> cluster.nodes().specified().stream().allMatch(PracticeCluster::answers));
            cluster.sync();
            say.accept("etcd " + etcd.version() + (cluster.hasFormed ? " is up" : " did not start") + "; logs are in " + folder);
            if (!cluster.hasFormed) {
                lastWords(folder).forEach(say);
            }
            return cluster;
        } catch (IOException | RuntimeException cannot) {
            WorkFolder.delete(ownFolder);
            throw cannot;
        }
    }

    /** The ends of all logs, which are deleted with the cluster. */
    private static List<String> lastWords(Path folder) throws IOException {
        List<String> words = new ArrayList<>();
        try (Stream<Path> logs = Files.find(folder, 3, (file, its) -> file.toString().endsWith(".log"))) {
            for (Path log : logs.sorted().toList()) {
                List<String> lines = Files.readAllLines(log, StandardCharsets.ISO_8859_1);
                for (String line : lines.subList(Math.max(0, lines.size() - LAST_LINES), lines.size())) {
                    words.add(folder.relativize(log) + ": " + line.substring(0, Math.min(line.length(), LONGEST_LINE)));
                }
            }
        }
        return words;
    }

    /**
     * The program that runs a command on a node, as ssh does: of the practice cluster in whose environment we are, else of the
     * only one that runs. Empty where no nodes run etcd-manager.
     */
    public static Optional<Path> ssh(Map<String, String> environment) throws IOException {
        if (environment.containsKey(LOGS)) {
            return Optional.of(Path.of(environment.get(LOGS), "ssh")).filter(Files::isExecutable);
        }
        try (DirectoryStream<Path> own = Files.newDirectoryStream(temporary(), OWN_FOLDER + "*")) {
            List<Path> found = new ArrayList<>();
            own.forEach(folder -> found.add(folder.resolve("nodes/ssh")));
            found.removeIf(program -> !Files.isExecutable(program));
            return found.size() == 1 ? Optional.of(found.get(0)) : Optional.empty();
        }
    }

    private static Path temporary() {
        return Path.of(System.getProperty("java.io.tmpdir"));
    }

    /** Makes the simulated etcd-manager behave like v3.0.20260512: it adds a missing member, but never removes a lost one. */
    public void simulateOlderManager() {
        ((ImitatedNodes) nodes()).keepLostMembers();
    }

    public Cloud cloud() {
        return cloud;
    }

    /** How the volumes keep their bytes. */
    public Tier tier() {
        return disks.tier();
    }

    /** Whether the instances run etcd; false for a cloud alone. */
    public boolean hasNodes() {
        return nodes.isPresent();
    }

    /** @throws IllegalStateException for a cloud alone */
    public Nodes nodes() {
        return nodes.orElseThrow(() -> new IllegalStateException("the simulator has no nodes"));
    }

    /** The environment variables by which a command finds etcd; none for a cloud alone. */
    public Map<String, String> environment(String cluster) {
        return nodes.map(n -> Map.of("ETCDCTL_API", "3", "ETCDCTL_ENDPOINTS",
                String.join(",", n.specified(cluster, "main")),
                "PRACTICE_EVENTS_ENDPOINTS", String.join(",", n.specified(cluster, "events")),
                "PRACTICE_CILIUM_ENDPOINTS", String.join(",", n.specified(cluster, "cilium")), LOGS, n.folder().toString())).orElse(Map.of());
    }

    /** The same, and a PATH on which {@code ssh} reaches the simulated nodes or fails at once. */
    public Map<String, String> userEnvironment(String cluster) throws IOException {
        Map<String, String> variables = new HashMap<>(environment(cluster));
        Optional<Path> ofNodes = nodes.filter(Nodes::areReal).map(Nodes::folder);
        // The nodes' folder is deleted at the end, so the user's ssh must not come next.
        variables.put("PATH", ofNodes.map(folder -> folder + ":").orElse("") + SimulatorSsh.install(System.getenv()) + ":"
                + inheritedPath());
        if (ofNodes.isEmpty()) {
            // A temporary key cannot help, and trying one takes several calls of the AWS CLI per node.
            variables.put("INSTANCE_CONNECT", "no");
        }
        return variables;
    }

    /** The end of the PATH in {@link #userEnvironment}. */
    public static String inheritedPath() {
        return System.getenv().getOrDefault("PATH", "/usr/bin:/bin");
    }

    /** Whether all these members answer a linearizable read within this time. An open port alone would prove nothing. */
    public boolean serve(String cluster, List<String> etcdNames, Duration within) {
        return until(within, () -> {
            BlockedMembers.unblock(nodes());
            return etcdNames.stream().allMatch(name -> answers(nodes().clientUrl(cluster, name)));
        });
    }

    /**
     * Has the nodes write their files to their volumes. etcd-manager does not sync its state and its keys, and the kernel takes
     * half a minute, so a snapshot of a younger cluster lacks them.
     */
    public void sync() throws IOException {
        for (Nodes.Member member : nodes().members()) {
            Tool.SYNC.tried("-f", member.folder());
        }
    }

    /** Waits until the condition is true; false when it is not within this time. */
    public static boolean until(Duration within, BooleanSupplier condition) {
        Instant end = Instant.now().plus(within);
        while (!condition.getAsBoolean()) {
            if (Instant.now().isAfter(end)) {
                return false;
            }
            try {
                Thread.sleep(100);
            } catch (InterruptedException interrupted) {
                Thread.currentThread().interrupt();
                return false;
            }
        }
        return true;
    }

    /** Runs this before the cluster closes. From now on the cluster also closes when the JVM is told to end. */
    public void atEnd(Runnable last) {
        atEnd = last;
        closeOnSignal();
    }

    /** Runs this when the JVM is told to end, before anything of the cluster closes. */
    public void onSignal(Runnable first) {
        whenSignalled = first;
    }

    private void closeOnSignal() {
        if (onSignal.isPresent()) {
            return;
        }
        Thread hook = new Thread(() -> {
            whenSignalled.run();
            try {
                shut();
            } catch (IOException cannot) {
                throw new UncheckedIOException(cannot);
            }
        });
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            onSignal = Optional.of(hook);
        } catch (IllegalStateException ending) {
            // The JVM is ending already: whoever opened the cluster closes it.
        }
    }

    @Override
    public void close() throws IOException {
        try {
            onSignal.ifPresent(Runtime.getRuntime()::removeShutdownHook);
        } catch (IllegalStateException ending) {
            // The JVM is ending already: the hook does the same.
        }
        shut();
    }

    private synchronized void shut() throws IOException {
        if (closed) {
            return;
        }
        closed = true;
        atEnd.run();
        nodes.ifPresent(Nodes::close);
        cloud.close();
        disks.close();
        if (ownFolder.isPresent()) {
            WorkFolder.delete(ownFolder.get());
        }
    }

    /**
     * The first on the PATH whose version begins like this. For the real etcd-manager, the newest of all where none is
     * named: kops runs no etcd as old as that of Debian.
     */
    private static Optional<EtcdProgram> named(String version, boolean newest) {
        List<EtcdProgram> fit = EtcdProgram.installed().stream()
                .filter(etcd -> version.isEmpty() || (etcd.version() + ".").startsWith(version + ".")).toList();
        return newest && version.isEmpty() ? fit.stream().max(Comparator.comparing(etcd -> Version.parse(etcd.version())))
                : fit.stream().findFirst();
    }

    private static Cloud started(World world, Settings settings) throws IOException {
        try {
            return Cloud.start(world, settings);
        } catch (UncheckedIOException taken) {
            throw new IOException(taken.getMessage() + ": " + taken.getCause().getMessage(), taken);
        }
    }

    private static boolean answers(String clientUrl) {
        try {
            new EtcdClient(clientUrl, Duration.ofSeconds(10)).get("health");
            return true;
        } catch (IOException silent) {
            return false;
        }
    }
}
