package node;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import disk.Disks;
import etcd.EtcdProgram;
import practice.World;

/**
 * Nodes on which a simulated etcd-manager runs, or of protokube; the version of kops decides. A node runs one program for
 * each etcd cluster. Nodes reach EC2 only through its endpoint, and the bytes of a volume only by mounting it.
 */
final class ImitatedNodes extends Nodes {

    private final URI endpoint;
    private final String region;
    private final NodeProgram.Shared shared;
    private final Map<String, List<NodeProgram>> byInstance = new TreeMap<>();
    private final List<Controller> controllers = new ArrayList<>();

    ImitatedNodes(URI endpoint, World world, Disks disks, Path folder, EtcdProgram etcd) throws IOException {
        super(world, folder, etcd);
        this.endpoint = endpoint;
        this.region = world.region();
        this.shared = new NodeProgram.Shared(disks, new Addresses(this.folder, specs.all().keySet()), etcd);
        NodeLog log = new NodeLog(this.folder.resolve("controller.log"));
        specs.all().forEach((cluster, etcds) -> etcds.forEach((name, members) -> controllers.add(
                new Controller(name, members.size(), () -> managers(cluster, name), shared, log))));
    }

    @Override
    public synchronized void started(World.Instance instance) {
        String cluster = instance.tags().getOrDefault("KubernetesCluster", "");
        if (!specs.isNode(instance) || byInstance.containsKey(instance.id())) {
            return;
        }
        KopsGeneration generation = KopsGeneration.of(instance.tags(), cluster);
        List<NodeProgram> programs = new ArrayList<>();
        for (String etcd : specs.of(cluster).keySet()) {
            NodeProgram.Assignment assignment = new NodeProgram.Assignment(instance.id(), instance.zone(), cluster, etcd);
            NodeEc2 ec2 = new NodeEc2(endpoint, region, instance.id());
            NodeLog log = new NodeLog(log(instance.id(), etcd));
            programs.add(generation == KopsGeneration.PROTOKUBE ? new Protokube(assignment, shared, ec2, log)
                    : new EtcdManager(assignment, shared, ec2, generation, log));
        }
        byInstance.put(instance.id(), programs);
        programs.forEach(NodeProgram::start);
    }

    @Override
    public void stopped(World.Instance instance) {
        List<NodeProgram> programs;
        synchronized (this) {
            programs = byInstance.remove(instance.id());
        }
        if (programs != null) {
            programs.forEach(NodeProgram::halt);
        }
    }

    void keepLostMembers() {
        controllers.forEach(Controller::keepLostMembers);
    }

    @Override
    public boolean mounts(String volume) {
        return programs().stream().anyMatch(p -> p.held().filter(h -> h.volume().id().equals(volume)).isPresent());
    }

    @Override
    public Path log(String instance, String etcd) {
        return folder.resolve(instance + "-" + etcd + ".log");
    }

    @Override
    Stream<Member> mounted() {
        return programs().stream().flatMap(program -> program.held().stream().map(held -> new Member(
                program.assignment.cluster(), program.assignment.etcd(), held.etcdName(), program.assignment.instance(),
                held.volume().id(), held.folder())));
    }

    @Override
    public String clientUrl(String cluster, String etcdName) {
        return shared.addresses().of(cluster, etcdName).clientUrl();
    }

    @Override
    public String manager() {
        return "a simulated etcd-manager";
    }

    @Override
    public boolean areReal() {
        return false;
    }

    @Override
    public void close() {
        controllers.forEach(Controller::stop);
        List<NodeProgram> all = programs();
        synchronized (this) {
            byInstance.clear();
        }
        all.forEach(NodeProgram::halt);
        shared.addresses().close();
    }

    private synchronized List<NodeProgram> programs() {
        return byInstance.values().stream().flatMap(List::stream).toList();
    }

    private List<EtcdManager> managers(String cluster, String etcd) {
        return programs().stream().filter(p -> p.assignment.cluster().equals(cluster) && p.assignment.etcd().equals(etcd))
                .filter(EtcdManager.class::isInstance).map(EtcdManager.class::cast).toList();
    }
}
