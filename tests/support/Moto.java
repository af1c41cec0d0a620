package support;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import node.Ports;
import practice.World;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.CreateVolumeResponse;
import software.amazon.awssdk.services.ec2.model.ResourceType;
import software.amazon.awssdk.services.ec2.model.Tag;
import software.amazon.awssdk.services.ec2.model.TagSpecification;

/** moto's server as a process of its own: an EC2 that this project did not write. A world is put into it through the EC2 API. */
public final class Moto implements AutoCloseable {
    private static final Pattern LISTENING = Pattern.compile("Running on (http://127\\.0\\.0\\.1:\\d+)\\D");

    private final Process server;
    private final URI endpoint;

    private Moto(Process server, URI endpoint) {
        this.server = server;
        this.endpoint = endpoint;
    }

    /** Where moto is not installed the test is skipped, and named as skipped. */
    public static Moto start() throws IOException, InterruptedException {
        return start(Map.of("PYTHONPATH", Checkout.root().resolve("tests/support/moto").toString(), "PYTHONDONTWRITEBYTECODE", "1"));
    }

    /** Without our stub for DescribeVolumeStatus. */
    public static Moto startUnchanged() throws IOException, InterruptedException {
        return start(Map.of());
    }

    private static Moto start(Map<String, String> variables) throws IOException, InterruptedException {
        boolean installed = Stream.of(System.getenv("PATH").split(File.pathSeparator))
                .anyMatch(folder -> new File(folder, "moto_server").canExecute());
        assumeTrue(installed, "moto_server is not installed: pip install 'moto[ec2,s3,server]'");
        // Port 0 does not work: moto's Step Functions call its Lambda at the configured port.
        String port = Integer.toString(Ports.reserve());
        Path log = Files.createTempFile("moto", ".log");
        try {
            ProcessBuilder builder = new ProcessBuilder("moto_server", "-H", "127.0.0.1", "-p", port)
                    .redirectErrorStream(true).redirectOutput(log.toFile());
            Hermetic.isolate(builder.environment());
            builder.environment().put("MOTO_EC2_LOAD_DEFAULT_AMIS", "false");
            builder.environment().putAll(variables);
            Process server = builder.start();
            for (int attempt = 0; attempt < 300 && server.isAlive(); attempt++) {
                Matcher listening = LISTENING.matcher(Files.readString(log, StandardCharsets.ISO_8859_1));
                if (listening.find()) {
                    return new Moto(server, URI.create(listening.group(1)));
                }
                server.waitFor(100, TimeUnit.MILLISECONDS);
            }
            server.destroyForcibly();
            throw new IOException("moto_server did not start:\n" + Files.readString(log, StandardCharsets.ISO_8859_1));
        } finally {
            Files.delete(log); // moto keeps writing to its open descriptor
        }
    }

    public URI endpoint() {
        return endpoint;
    }

    public Ec2Client client() {
        return Ec2Client.builder().httpClientBuilder(UrlConnectionHttpClient.builder()).region(Region.EU_CENTRAL_1)
                .endpointOverride(endpoint).build();
    }

    /** Removes everything and makes the world, but not its root volumes, which moto makes with the instances. */
    public void fill(World world) throws IOException, InterruptedException {
        HttpClient.newHttpClient().send(HttpRequest.newBuilder(endpoint.resolve("/moto-api/reset"))
                .POST(HttpRequest.BodyPublishers.noBody()).build(), HttpResponse.BodyHandlers.discarding());
        try (Ec2Client ec2 = client()) {
            Map<String, String> ids = new HashMap<>();
            world.instances().forEach(i -> ids.put(i.id(), instance(ec2, i)));
            Map<String, String> roots = new HashMap<>();
            world.instances().forEach(i -> roots.put(i.id(), i.rootDevice()));
            // moto gives each resource the time of its making, so all are made in the order of their times.
            record Step(Instant at, boolean snapshot, Runnable make) {
            }
            List<Step> steps = new ArrayList<>();
            world.snapshots().forEach(s -> steps.add(new Step(s.startAt(), true, () -> ids.put(s.id(), snapshot(ec2, s)))));
            world.volumes().stream().filter(v -> v.attachedTo().isEmpty() || !v.device().equals(roots.get(v.attachedTo())))
                    .forEach(v -> steps.add(new Step(world.snapshots().stream().filter(s -> s.id().equals(v.snapshotId()))
                            .map(World.Snapshot::startAt).filter(v.createdAt()::isBefore).findFirst().orElse(v.createdAt()),
                            false, () -> volume(ec2, v, ids))));
            Instant snapshotted = null;
            for (Step step : steps.stream().sorted(Comparator.comparing(Step::at)).toList()) {
                if (step.snapshot) {
                    snapshotted = step.at;
                } else if (snapshotted != null && snapshotted.isBefore(step.at)) {
                    awaitNextSecond(ec2);
                    snapshotted = null;
                }
                step.make.run();
            }
            world.instances().stream().filter(i -> i.state().equals("stopped"))
                    .forEach(i -> ec2.stopInstances(r -> r.instanceIds(ids.get(i.id()))));
            world.instances().stream().filter(i -> i.state().equals("terminated"))
                    .forEach(i -> ec2.terminateInstances(r -> r.instanceIds(ids.get(i.id()))));
        }
    }

    private static String instance(Ec2Client ec2, World.Instance instance) {
        return ec2.runInstances(r -> r.imageId("ami-12c6146b").minCount(1).maxCount(1)
                .placement(p -> p.availabilityZone(instance.zone())).tagSpecifications(tags("instance", instance.tags())))
                .instances().get(0).instanceId();
    }

    private static String snapshot(Ec2Client ec2, World.Snapshot snapshot) {
        String source = ec2.createVolume(r -> r.availabilityZone("eu-central-1a").size(snapshot.sizeGib())
                .encrypted(snapshot.encrypted())).volumeId();
        String id = ec2.createSnapshot(r -> r.volumeId(source).tagSpecifications(
                snapshot.tags().isEmpty() ? List.of() : List.of(tags("snapshot", snapshot.tags())))).snapshotId();
        ec2.deleteVolume(r -> r.volumeId(source));
        return id;
    }

    /** moto tells times in whole seconds. So a volume that must be younger than a snapshot is made in a later second. */
    private static void awaitNextSecond(Ec2Client ec2) {
        Instant first = null;
        for (int probe = 0; probe < 10_000; probe++) {
            CreateVolumeResponse made = ec2.createVolume(r -> r.availabilityZone("eu-central-1a").size(1));
            ec2.deleteVolume(r -> r.volumeId(made.volumeId()));
            first = first == null ? made.createTime() : first;
            if (made.createTime().isAfter(first)) {
                return;
            }
        }
        throw new IllegalStateException("moto's clock stands still");
    }

    private static void volume(Ec2Client ec2, World.Volume volume, Map<String, String> ids) {
        String id = ec2.createVolume(r -> r.availabilityZone(volume.zone()).size(volume.sizeGib()).volumeType(volume.type())
                .snapshotId(ids.get(volume.snapshotId())).encrypted(volume.encrypted())
                .tagSpecifications(volume.tags().isEmpty() ? List.of() : List.of(tags("volume", volume.tags())))).volumeId();
        if (!volume.attachedTo().isEmpty()) {
            ec2.attachVolume(r -> r.volumeId(id).instanceId(ids.get(volume.attachedTo())).device(volume.device()));
        }
    }

    private static TagSpecification tags(String type, Map<String, String> tags) {
        return TagSpecification.builder().resourceType(ResourceType.fromValue(type)).tags(tags.entrySet().stream()
                .map(t -> Tag.builder().key(t.getKey()).value(t.getValue()).build()).toList()).build();
    }

    @Override
    public void close() {
        server.descendants().forEach(ProcessHandle::destroy);
        server.destroy();
    }
}
