package node;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

import disk.BlockDisks;
import practice.Cloud;
import practice.World;

/**
 * Nodes on which the real etcd-manager runs, as kops runs it. Each node is a machine of its own ({@link KopsNode}) in a
 * network of their own ({@link NodeNetwork}).
 */
final class KopsNodes extends Nodes {

    private static final List<String> ROOT = List.of("/dev/sda1", "/dev/xvda");

    private final Cloud cloud;
    private final String region;
    private final BlockDisks disks;
    private final Programs programs;
    private final NodeServices services;
    private final NodeNetwork network;
    private final Map<String, KopsNode> byInstance = new TreeMap<>();
    private final Thread attaching = new Thread(this::attachVolumes, "volumes of nodes");
    private volatile boolean isClosed;

    KopsNodes(Cloud cloud, World world, BlockDisks disks, Path folder, Programs programs, NodeServices services)
            throws IOException {
        super(world, folder, programs.etcd());
        this.cloud = cloud;
        this.region = world.region();
        this.disks = disks;
        this.programs = programs;
        this.services = services;
        programs.install(this.folder.resolve("images"));
        NodeScripts.write(this.folder.resolve("tools"), NodeScripts.TOOLS);
        NodeScripts.write(this.folder, Map.of("ssh", NodeScripts.SSH));
        services.install(this.folder);
        KeyPairs.make(this.folder.resolve("pki"), specs.all().values().stream().flatMap(etcds -> etcds.keySet().stream())
                .distinct().toList());
        this.network = new NodeNetwork(this.folder, cloud.endpoint(), this::address);
        attaching.setDaemon(true);
        attaching.start();
    }

    @Override
    public synchronized void started(World.Instance instance) {
        boolean isWorker = services instanceof RealServices && instance.tags().containsKey("k8s.io/role/node");
        if ((specs.isNode(instance) || isWorker) && !isClosed) {
            KopsNode node = new KopsNode(instance, folder.resolve(instance.id()), disks);
            byInstance.put(instance.id(), node);
            Thread boot = new Thread(() -> {
                try {
                    boot(node);
                } catch (IOException cannot) {
                    new NodeLog(folder.resolve("nodes.log")).line(cannot.getMessage());
                }
            }, "boot of " + instance.id());
            boot.setDaemon(true);
            boot.start();
        }
    }

    private void boot(KopsNode node) throws IOException {
        World.Instance instance = node.instance();
        String cluster = instance.tags().get("KubernetesCluster");
        String address = cloud.privateAddress(instance.id());
        Path home = Files.createDirectories(folder.resolve(instance.id()));
        Files.createDirectories(home.resolve("log"));
        if (!Files.exists(home.resolve("files"))) {
            new NodeFiles(instance, cluster, region, folder.resolve("pki"), EtcdLaunch.logSettings(etcd))
                    .write(home.resolve("files"), specs);
        }
        Files.write(home.resolve("names"), List.of(instance.id(), address, cloud.privateName(instance.id())));
        network.describe(instance, address, region);
        // etcd-manager gives up a device name when EC2 refuses an attachment, and EC2 refuses it for a pending instance.
        PracticeCluster.until(KopsNode.LIMIT, () -> node.isOff() || cloud.instances().stream()
                .anyMatch(i -> i.id().equals(instance.id()) && i.state().equals("running")));
        node.boot(folder, network.process(), address);
    }

    @Override
    public void stopped(World.Instance instance) {
        KopsNode node;
        synchronized (this) {
            node = byInstance.remove(instance.id());
        }
        if (node != null) {
            powerOff(node);
        }
    }

    private void powerOff(KopsNode node) {
        try {
            node.powerOff();
        } catch (IOException cannot) {
            throw new UncheckedIOException(cannot);
        }
    }

    @Override
    public boolean mounts(String volume) {
        return nodes().stream().anyMatch(node -> node.holds(volume));
    }

    private synchronized List<KopsNode> nodes() {
        return List.copyOf(byInstance.values());
    }

    private void attachVolumes() {
        FailingDevices failing = new FailingDevices(cloud, disks);
        while (!isClosed) {
            for (KopsNode node : nodes()) {
                try {
                    node.attach(() -> cloud.volumes().stream().filter(v -> v.attachedTo().equals(node.instance().id()))
                            .filter(v -> !ROOT.contains(v.device())).toList());
                } catch (IOException cannot) {
                    new NodeLog(folder.resolve("nodes.log")).line(cannot.getMessage());
                }
            }
            try {
                failing.update(nodes());
            } catch (IOException cannot) {
                new NodeLog(folder.resolve("nodes.log")).line(cannot.getMessage());
            }
            PracticeCluster.until(Duration.ofMillis(200), () -> isClosed);
        }
    }

    @Override
    public String manager() {
        return programs.managerName();
    }

    @Override
    public boolean areReal() {
        return true;
    }

    @Override
    public Path log(String instance, String etcd) {
        return folder.resolve(instance).resolve("log").resolve(EtcdSpecs.clusterName(etcd) + ".log");
    }

    @Override
    Stream<Member> mounted() {
        return nodes().stream().flatMap(node -> node.mounted().stream().flatMap(volume -> volume.tags().entrySet().stream()
                .filter(tag -> tag.getKey().startsWith("k8s.io/etcd/")).map(tag -> {
                    String etcdCluster = tag.getKey().substring("k8s.io/etcd/".length());
                    return new Member(node.instance().tags().get("KubernetesCluster"), etcdCluster,
                            EtcdSpecs.clusterName(etcdCluster) + "-" + tag.getValue().split("/")[0], node.instance().id(),
                            volume.id(), node.mount(volume.id()));
                })));
    }

    @Override
    public String clientUrl(String cluster, String etcdName) {
        return network.clientUrl(cluster + "/" + etcdName);
    }

    /** Where a member serves its clients now, as {@code ADDRESS PORT}. */
    private Optional<String> address(String member) {
        return members().stream().filter(m -> member.equals(m.cluster() + "/" + m.name())).findFirst()
                .flatMap(m -> nodes().stream().filter(node -> node.instance().id().equals(m.instance())).findFirst()
                        .map(node -> node.address() + " " + EtcdPorts.of(m.etcd()).client()));
    }

    @Override
    public void close() {
        List<KopsNode> all;
        synchronized (this) {
            isClosed = true;
            all = nodes();
            byInstance.clear();
        }
        services.close();
        all.forEach(this::powerOff);
        network.close();
    }
}
