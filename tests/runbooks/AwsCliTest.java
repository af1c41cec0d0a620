package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.CommandRunner;
import practice.Fault;
import practice.PracticeFixture;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.Processes;
import support.RestoreFixture;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;

/** The shell functions with the real AWS CLI, which chooses credentials and evaluates queries. */
@Tag("slow")
class AwsCliTest {
    private static final String NODE_A = Worlds.instanceId(Worlds.CLUSTER, "a");
    private static final String GROUPS =
            """
            <Response><DescribeAutoScalingGroupsResult><AutoScalingGroups><member>
              <AutoScalingGroupName>a</AutoScalingGroupName>
              <AvailabilityZones><member>eu-central-1a</member></AvailabilityZones>
              <Tags><member><Key>KubernetesCluster</Key><Value>k8s.mycompany.tld</Value></member>
                <member><Key>k8s.io/role/master</Key><Value>1</Value></member></Tags>
              <Instances><member><InstanceId>%s</InstanceId>
                %s</member></Instances>
            </member></AutoScalingGroups></DescribeAutoScalingGroupsResult></Response>
            """;

    @TempDir private Path folder;
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer autoScaling;

    @BeforeEach
    void listen() throws IOException {
        autoScaling =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        autoScaling.start();
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed");
    }

    @AfterEach
    void close() {
        autoScaling.stop(0);
    }

    private Map<String, String> environment(Cloud cloud, World world, String lifecycle) {
        autoScaling.createContext(
                "/",
                exchange -> {
                    String body =
                            new String(
                                    exchange.getRequestBody().readAllBytes(),
                                    StandardCharsets.UTF_8);
                    requests.add(
                            body + " " + exchange.getRequestHeaders().getFirst("Authorization"));
                    exchange.sendResponseHeaders(200, 0);
                    exchange.getResponseBody()
                            .write(
                                    GROUPS.formatted(
                                                    NODE_A,
                                                    "<LifecycleState>"
                                                            + lifecycle.split(" ")[0]
                                                            + "</LifecycleState>"
                                                            + (lifecycle.endsWith(" Unhealthy")
                                                                    ? "<HealthStatus>Unhealthy</HealthStatus>"
                                                                    : ""))
                                            .getBytes(StandardCharsets.UTF_8));
                    exchange.close();
                });
        Map<String, String> env =
                new HashMap<>(new CommandRunner(cloud, world, Map.of()).settings());
        env.put(
                "AWS_ENDPOINT_URL_AUTO_SCALING",
                "http://127.0.0.1:" + autoScaling.getAddress().getPort());
        env.put("EVIDENCE", folder.toString());
        return env;
    }

    private static String sh(Map<String, String> env, String line) throws Exception {
        Processes.Ended ended = Processes.run(Checkout.root(), env, "sh", "-c", line);
        assertEquals(0, ended.code(), line + "\n" + ended.err());
        return ended.out();
    }

    @ParameterizedTest
    @CsvSource({"InService, true", "Terminating:Wait, false", "InService Unhealthy, false"})
    void an_instance_that_is_being_terminated_is_replaced_and_not_started(
            String lifecycle, boolean isStarted) throws Exception {
        World world =
                Worlds.named("three-masters").withInstance(NODE_A, node -> node.state("stopped"));
        try (Cloud cloud = Cloud.start(world)) {
            sh(
                    environment(cloud, world, lifecycle),
                    ". runbooks/commands.sh; request_nodes eu-central-1a");
            assertEquals(
                    isStarted,
                    cloud.journal().stream()
                            .anyMatch(call -> call.action().equals("StartInstances")));
            assertEquals(
                    lifecycle.startsWith("Terminating"),
                    requests.toString().contains("ResumeProcesses"));
        }
    }

    @ParameterizedTest
    @CsvSource({"ReplaceUnhealthy, true", "Terminate, true", "AZRebalance, false"})
    void an_unhealthy_instance_is_started_if_its_group_does_not_replace_it(
            String suspended, boolean isStarted) throws Exception {
        World world = Worlds.named("auto-scaling");
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Map<String, String> env =
                    new HashMap<>(new CommandRunner(cloud, world, Map.of()).settings());
            env.put("EVIDENCE", folder.toString());
            String script =
                    """
                    aws autoscaling suspend-processes --auto-scaling-group-name %s --scaling-processes %s
                    aws ec2 stop-instances --instance-ids %s >&2
                    . runbooks/commands.sh >&2 && without_terminating %3$s
                    """;
            String group = world.instance(NODE_A).tags().get("Name");
            assertEquals(
                    isStarted ? NODE_A : "",
                    sh(env, script.formatted(group, suspended, NODE_A)).strip());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"aws", "aws-1"})
    void the_replacement_of_a_stopped_node_gets_its_volumes(String cli) throws Exception {
        assumeTrue(PracticeFixture.isInstalled(cli), cli + " is not installed");
        World world =
                Worlds.named("auto-scaling").withInstance(NODE_A, node -> node.state("stopped"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            Map<String, String> env =
                    new HashMap<>(new CommandRunner(cloud, world, Map.of()).settings());
            env.put("EVIDENCE", folder.toString());
            String load = "aws() { command " + cli + " \"$@\"; }; . runbooks/commands.sh; ";

            sh(
                    env,
                    load
                            + "! release_volumes "
                            + Worlds.instanceId(Worlds.CLUSTER, "b")
                            + " && request_nodes eu-central-1a && wait_until 900 has_launched eu-central-1a");

            assertEquals(
                    Set.of(
                            Worlds.volumeId(Worlds.CLUSTER, "main", "a"),
                            Worlds.volumeId(Worlds.CLUSTER, "events", "a")),
                    cloud.volumes().stream()
                            .filter(volume -> volume.attachedTo().isEmpty())
                            .map(World.Volume::id)
                            .collect(Collectors.toSet()));
            assertEquals("stopped", RestoreFixture.worldOf(cloud).instance(NODE_A).state());
        }
    }

    @Test
    void a_large_backup_is_kept_in_parts_with_the_printed_policy() throws Exception {
        World world = Worlds.named("three-masters");
        try (Cloud cloud = Cloud.start(world)) {
            Map<String, String> env = environment(cloud, world, "InService");
            env.put("STORE", StateStore.backups(Worlds.CLUSTER, "main"));
            env.put("NAME", "2026-01-01T00:00:00Z-000001");
            sh(
                    env,
                    """
                    cd "$EVIDENCE" && head -c 20000000 /dev/urandom >etcd.backup.gz &&
                        echo '{}' >_etcd_backup.meta && aws s3 cp --recursive . "$STORE/$NAME"
                    """);
            cloud.policy(sh(env, "./jbang recover --iam-policy --state-store " + StateStore.URL));
            sh(
                    env,
                    """
                    sh runbooks/commands.sh keep_backup "$STORE" "$NAME" &&
                        aws s3 cp "$STORE/0-kept-$NAME/etcd.backup.gz" - | cmp - "$EVIDENCE/etcd.backup.gz"
                    """);
            assertEquals(
                    6,
                    cloud.journal().stream()
                            .filter(call -> call.action().equals("UploadPart"))
                            .count());
        }
    }

    @Test
    void a_dedicated_API_server_node_is_found_by_its_role() throws Exception {
        Map<String, String> tags =
                Map.of("KubernetesCluster", Worlds.CLUSTER, "k8s.io/role/apiserver", "1");
        World world = Worlds.named("three-masters").withInstance(NODE_A, node -> node.tags(tags));
        try (Cloud cloud = Cloud.start(world)) {
            assertEquals(
                    NODE_A + "\n",
                    sh(
                            environment(cloud, world, "InService"),
                            ". runbooks/commands.sh; dedicated_api_nodes $(nodes)"));
        }
    }

    @Test
    void a_printed_line_uses_the_named_profile_and_not_the_exported_keys() throws Exception {
        World world =
                RestoreFixture.withSet(Worlds.named("three-masters"))
                        .without(Worlds.volumeId(Worlds.CLUSTER, "main", "b"))
                        .without(Worlds.volumeId(Worlds.CLUSTER, "main", "c"));
        Path file =
                Files.writeString(
                        folder.resolve("credentials"),
                        "[prod]\naws_access_key_id=AKIAOFPROFILE\naws_secret_access_key=secret\n");
        try (Cloud cloud = Cloud.start(world)) {
            Map<String, String> env = environment(cloud, world, "InService");
            env.put("AWS_SHARED_CREDENTIALS_FILE", file.toString());
            Harness.Ran ran =
                    new Harness.Ran(0, sh(env, "./jbang restore-volume --profile prod || :"), "");
            String hint = ran.json().at("/problems/0/hint").asString();
            String line = hint.substring(hint.indexOf(": ") + 2);
            sh(env, line.replaceFirst("stop_etcd.*", "launch_node eu-central-1a"));
            assertTrue(requests.get(0).contains("Credential=AKIAOFPROFILE/"), requests.get(0));
        }
    }

    @Test
    void a_launch_that_fails_is_explained_and_can_be_repeated() throws Exception {
        World world = Worlds.named("nodes-gone");
        try (Cloud cloud = Cloud.start(world)) {
            Map<String, String> env = new CommandRunner(cloud, world, Map.of()).settings();
            String launch =
                    "sh runbooks/commands.sh request_nodes eu-central-1a && sh runbooks/commands.sh launch_status eu-central-1a";
            cloud.fault(Fault.next(1, "UpdateAutoScalingGroup", Fault.Kind.NO_CAPACITY));
            assertTrue(sh(env, launch).contains("not enough capacity"));
            assertEquals(3, cloud.instances().size());
            assertTrue(sh(env, launch).contains("no failure"));
            assertEquals(4, cloud.instances().size());
        }
    }

    @Test
    void a_node_without_an_IPv4_address_is_reached_by_IPv6() throws Exception {
        Map<String, String> known =
                Map.of("KNOWN_NODES", "i-1.PrivateIpAddress=None i-1.Ipv6Address=2001:db8::1");
        assertEquals("2001:db8::1", sh(known, "sh runbooks/commands.sh own_hosts i-1").strip());
    }
}
