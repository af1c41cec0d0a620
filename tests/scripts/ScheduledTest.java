package scripts;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import nodes.ControlPlane;
import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;
import docs.RepositoryTest;
import practice.PracticeFixture;
import support.Checkout;
import support.Moto;
import support.Processes;
import support.RestoreFixture;

/** AWS's own runtime client runs what `scheduled` packs. cfn-lint, systemd and Kubernetes' schemas judge what it prints. */
@Tag("slow")
class ScheduledTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String C = Worlds.CLUSTER;
    private static final String CLIENT = "com.amazonaws:aws-lambda-java-runtime-interface-client:2.10.1";
    private static final Path ROOT = Checkout.root();

    @TempDir
    private static Path folder;
    private static Path zip;

    private static Processes.Ended scheduled(String... words) throws Exception {
        String[] command = RestoreFixture.with(new String[] {"./jbang", "scheduled"}, words);
        return Processes.run(ROOT, Map.of("KOPS_CLUSTER_NAME", C, "KOPS_STATE_STORE", StateStore.URL), command);
    }

    @BeforeAll
    static void pack() throws Exception {
        zip = folder.resolve("a.zip");
        Processes.Ended ended = scheduled("--zip", zip.toString());
        assertEquals(0, ended.code(), ended.err());
    }

    private static JsonNode template(String... options) throws Exception {
        Processes.Ended ended = scheduled(RestoreFixture.with(options, "--template"));
        assertEquals(0, ended.code(), ended.err());
        return JSON.readTree(ended.out());
    }

    @Test
    void the_zip_has_the_same_bytes_each_time() throws Exception {
        Path again = folder.resolve("b.zip");
        assertEquals(0, scheduled("--zip", again.toString()).code());
        assertArrayEquals(Files.readAllBytes(zip), Files.readAllBytes(again));
        try (ZipFile files = new ZipFile(zip.toFile())) {
            byte[] own = files.getInputStream(files.getEntry("Scheduled.class")).readAllBytes();
            String runtime = template().get("Resources").findValue("Runtime").asString();
            assertEquals(runtime, "java" + (own[7] - 44), "the class file's version is that of the managed runtime");
            assertEquals(List.of(), files.stream().map(ZipEntry::getName)
                    .filter(name -> !name.matches("lib/[^/]+\\.jar|([a-z0-9]+/)*[A-Z][\\w$]*\\.class")).toList());
        }
    }

    /** What the template makes of the cluster, as CloudFormation replaces the names in it. */
    private static JsonNode resources(String... options) throws Exception {
        return JSON.readTree(template(options).get("Resources").toString()
                .replaceAll("\\{\"Fn::Sub\":(\"(?:[^\"\\\\]|\\\\.)*\")}", "$1").replace("${AWS::Region}", Worlds.REGION)
                .replace("${AWS::Partition}", "aws").replace("${Cluster}", C));
    }

    private static LambdaRuntime lambda(Cloud cloud) throws Exception {
        return lambda(cloud, resources().at("/VerifyFunction/Properties/Environment/Variables/KOPS_STATE_STORE").asString());
    }

    /** @param store empty for a function without one */
    private static LambdaRuntime lambda(Cloud cloud, String store) throws Exception {
        Processes.Ended jars = Processes.run(folder, ROOT.resolve("jbang").toString(), "info", "classpath", CLIENT);
        assumeTrue(jars.code() == 0, CLIENT + " cannot be had from a Maven repository");
        Path code = Files.createTempDirectory(folder, "code").resolve("task");
        try (ZipFile files = new ZipFile(zip.toFile())) {
            for (ZipEntry entry : files.stream().toList()) {
                Path file = code.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(files.getInputStream(entry), file);
            }
        }
        String cluster = resources().at("/SnapshotFunction/Properties/Environment/Variables/KOPS_CLUSTER_NAME").asString();
        return new LambdaRuntime(jars.out().strip(), code, Map.of("KOPS_CLUSTER_NAME", cluster,
                "AWS_REGION", Worlds.REGION, "AWS_ACCESS_KEY_ID", "lambda", "AWS_SECRET_ACCESS_KEY", "lambda",
                "AWS_ENDPOINT_URL", cloud.endpoint().toString(),
                "KOPS_STATE_STORE", store));
    }

    private static String event(String command, String... args) throws IOException {
        return JSON.writeValueAsString(Map.of("command", command, "args", args));
    }

    /** Each schedule of the template sends its own event, and the function may do what the template allows its role. */
    @Test
    @Tag("ci")
    void each_schedule_does_its_work_in_awss_own_runtime_under_the_role_of_the_template() throws Exception {
        World world = Worlds.named("three-masters");
        for (int hours = 1; hours < 4; hours++) {
            world = world.plus(Worlds.set("h" + hours, world, Instant.now().minus(Duration.ofHours(hours))));
        }
        for (String etcd : List.of("main", "events")) {
            world = world.plus(ControlPlane.backup(etcd, new byte[1], StateStore.ETCD_VERSION, Instant.now()));
        }
        JsonNode resources = resources("--to-region", "eu-west-1");
        Map<String, String> outcomes = new HashMap<>();
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick()); LambdaRuntime lambda = lambda(cloud);
             LambdaRuntime withoutStore = lambda(cloud, "")) {
            for (JsonNode resource : resources) {
                if (resource.get("Type").asString().equals("AWS::Scheduler::Schedule")) {
                    JsonNode target = resource.get("Properties").get("Target");
                    String role = target.at("/Arn/Fn::GetAtt/0").asString().replace("Function", "Role");
                    cloud.policy(resources.at("/" + role + "/Properties/Policies/0/PolicyDocument").toString());
                    boolean hasStore = resources.get(target.at("/Arn/Fn::GetAtt/0").asString())
                            .at("/Properties/Environment/Variables").has("KOPS_STATE_STORE");
                    assertTrue(hasStore || !role.contains("Prune"), role + " must see a reset, also to keep the copies");
                    LambdaRuntime.Answer answer = (hasStore ? lambda : withoutStore).invoke(target.get("Input").asString()
                            .replace("<aws.scheduler.scheduled-time>", "2026-12-18T10:00:00Z"));
                    assertTrue(!answer.isError(), () -> answer + cloud.journal().toString());
                    outcomes.put(answer.body().get("command").asString(), answer.body().get("outcome").asString() + " "
                            + StreamSupport.stream(answer.body().get("problems").spliterator(), false)
                                    .filter(p -> p.get("code").asString().matches("UNTOLD|BIN_UNREAD")).count());
                }
            }
            assertEquals(Map.of("snapshot-all", "done 0", "verify-snapshots", "fresh 0",
                    "prune-snapshots", "unchanged 0", "copy-snapshots", "done 0"), outcomes);
            assertTrue(withoutStore.log().contains("\"NewestCopyAge\":") && lambda.log().contains("\"RecoveryDangers\":0"), lambda.log());
        }
    }

    @Test
    void the_hourly_check_fails_for_stopped_backups_under_the_role_of_the_template() throws Exception {
        JsonNode resources = resources();
        try (Cloud cloud = Cloud.start(RestoreFixture.withSet(Worlds.named("three-masters")), RestoreFixture.quick());
             LambdaRuntime lambda = lambda(cloud)) {
            cloud.policy(resources.at("/VerifyRole/Properties/Policies/0/PolicyDocument").toString());
            LambdaRuntime.Answer answer = lambda.invoke(resources.at("/VerifySnapshotsSchedule/Properties/Target/Input").asString());
            assertTrue(answer.body().path("errorMessage").asString().startsWith("verify-snapshots exited 20: stale; STALE_BACKUP"),
                    answer.toString());
            assertTrue(lambda.log().contains("\"Etcd\":\"main\",\"NewestBackupAge\":"), lambda.log());
            assertTrue(lambda.log().contains("\"RecoveryDangers\":2"), lambda.log());
        }
    }

    @Test
    void an_event_that_comes_twice_makes_one_set_and_what_needs_a_look_is_an_error() throws Exception {
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"), RestoreFixture.quick());
                LambdaRuntime lambda = lambda(cloud)) {
            String take = event("snapshot-all", "--set", "2026-12-18T10:00:00Z"); // as an account of a fleet is asked
            assertEquals("done", lambda.invoke(take).body().get("outcome").asString());
            assertEquals("unchanged", lambda.invoke(take).body().get("outcome").asString());
            assertEquals(6, cloud.snapshots().size());
            Map<String, String> errors = new HashMap<>(Map.of(
                    event("verify-snapshots", "--cluster", C, "--max-age", "0s"),
                    "verify-snapshots exited 20: stale; STALE_SET",
                    event("snapshot-all", "--bogus"), "snapshot-all exited 2: usage error",
                    event("snapshot-all", "--cluster", "no.such.cluster"), "snapshot-all exited 20: refused; "));
            for (String never : List.of("restore-volume", "fix-tags", "")) {
                errors.put(event(never, "--cluster", C, "--yes"), "'" + never + "' cannot run on a schedule");
            }
            for (Map.Entry<String, String> error : errors.entrySet()) {
                LambdaRuntime.Answer answer = lambda.invoke(error.getKey());
                assertTrue(answer.isError(), answer.toString());
                assertTrue(answer.body().get("errorMessage").asString().startsWith(error.getValue()), answer.toString());
            }
            assertTrue(lambda.log().contains("Error: Unknown option: '--bogus'"), lambda.log());
            assertTrue(lambda.log().lines().anyMatch(line -> line.startsWith("{\"format_version\":")), lambda.log());
        }
    }

    /** AWS's own library writes the same line. */
    @Test
    void cloudwatch_gets_the_age_of_the_newest_set() throws Exception {
        World world = Worlds.named("three-masters");
        world = world.plus(Worlds.set("s1", world, Instant.now().minus(Duration.ofHours(2))));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick()); LambdaRuntime lambda = lambda(cloud, "")) {
            assertEquals("fresh", lambda.invoke(event("verify-snapshots", "--cluster", C)).body().get("outcome").asString());
            List<String> lines = lambda.log().lines().filter(line -> line.matches("\\{\"_aws\":.*NewestSetAge.*")).toList();
            assertEquals(2, lines.size(), lambda.log());
            JsonNode main = JSON.readTree(lines.get(0));
            assertEquals("main " + C + " 2", main.get("Etcd").asString() + " " + main.get("Cluster").asString() + " "
                    + main.get("NewestSetAge").asLong() / 3600);
            Files.write(folder.resolve("metric.json"), lines);
        }
        Processes.Ended judged = Processes.python(folder, "aws_embedded_metrics", """
                import json
                from aws_embedded_metrics.logger.metrics_context import MetricsContext
                from aws_embedded_metrics.serializers.log_serializer import LogSerializer
                for line in map(json.loads, open("metric.json")):
                    context = MetricsContext(namespace="etcd-ops")
                    context.meta = {"Timestamp": line["_aws"]["Timestamp"]}
                    context.set_dimensions([{"Cluster": line["Cluster"], "Etcd": line["Etcd"]}])
                    context.put_metric("NewestSetAge", line["NewestSetAge"], "Seconds")
                    print(line == json.loads(LogSerializer.serialize(context)[0]))
                """);
        assertEquals("True\nTrue\n", judged.out(), judged.err());
    }

    // ---- what is printed

    private static void judged(String tool, String get, String... command) throws Exception {
        assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed: " + get);
        Processes.Ended ended = Processes.run(folder, command);
        assertEquals(0, ended.code(), ended.out() + ended.err());
    }

    @Test
    void cfn_lint_finds_nothing_in_the_template() throws Exception {
        Path file = Files.writeString(folder.resolve("template.json"), template().toString());
        Path copies = Files.writeString(folder.resolve("copies.json"), StackSetTest.longestTemplate());
        Path checks = Files.writeString(folder.resolve("checks.json"), template("--checks-only").toString());
        judged("cfn-lint", "pip install cfn-lint", "cfn-lint", file.toString(), copies.toString(), checks.toString());
    }

    /** moto's CloudFormation makes the roles and functions, which this project did not write. */
    @Test
    void one_template_serves_every_cluster() throws Exception {
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed: pip install awscli");
        Path file = Files.writeString(folder.resolve("of-all.json"), template().toString());
        try (Moto moto = Moto.start()) {
            Map<String, String> account = Map.of("AWS_ENDPOINT_URL", moto.endpoint().toString(), "AWS_ACCESS_KEY_ID", "test",
                    "AWS_SECRET_ACCESS_KEY", "test", "AWS_DEFAULT_REGION", Worlds.REGION);
            String words = "aws s3 mb s3://my-etcd-ops; aws s3api put-object --bucket my-etcd-ops --key 1.zip --body " + zip
                    + "; aws cloudformation deploy --stack-name two --template-file " + file + " --capabilities "
                    + "CAPABILITY_NAMED_IAM --parameter-overrides Bucket=my-etcd-ops Zip=1.zip Email=a@b.tld Cluster=two.tld; "
                    + "for role in $(aws iam list-roles --query 'Roles[].RoleName' --output text); do "
                    + "aws iam get-role-policy --role-name $role --policy-name commands; done";
            Processes.Ended ended = Processes.run(folder, account, "bash", "-c", words);
            assertTrue(ended.out().contains("RequestTag/etcd-ops/cluster': 'two.tld'"), ended.out() + ended.err());
            assertTrue(!ended.out().contains(C), ended.out());
        }
    }

    /** moto runs the state machine, and answers for Lambda. One of the two answers is none of ours. */
    @Test
    void one_machine_starts_the_functions_of_many_accounts() throws Exception {
        Processes.Ended printed = scheduled("--fleet");
        assertEquals(0, printed.code(), printed.err());
        judged("cfn-lint", "pip install cfn-lint", "cfn-lint",
                Files.writeString(folder.resolve("fleet.json"), printed.out()).toString());
        assertEquals("[[\"SnapshotFunction\",\"Arn\"],[\"VerifyFunction\",\"Arn\"]]", resources()
                .at("/FleetRole/Properties/Policies/0/PolicyDocument/Statement/0/Resource").findValues("Fn::GetAtt").toString()
                .replace(" ", ""), "and not prune");
        String definition = JSON.readTree(printed.out()).at("/Resources/Accounts/Properties/Definition").toString()
                .replaceAll("\\{\"Fn::Sub\":(\"(?:[^\"\\\\]|\\\\.)*\")}", "$1").replace("${AWS::Partition}", "aws")
                .replace("${AWS::Region}", Worlds.REGION).replace("${Stack}", "etcd-ops");
        Path machine = Files.writeString(folder.resolve("machine.json"), definition);
        String input = "{\"accounts\":[\"123456789012\",\"210987654321\"],\"function\":\"snapshot\","
                + "\"event\":{\"command\":\"snapshot-all\"}}";
        try (Moto moto = Moto.start()) {
            Map<String, String> account = Map.of("AWS_ENDPOINT_URL", moto.endpoint().toString(), "AWS_ACCESS_KEY_ID", "test",
                    "AWS_SECRET_ACCESS_KEY", "test", "AWS_DEFAULT_REGION", Worlds.REGION);
            Processes.Ended ended = Processes.run(folder, account, "bash", "-c", "curl -s -d '{\"stepfunctions\": "
                    + "{\"execute_state_machine\": true}, \"lambda\": {\"use_docker\": false}}' "
                    + "$AWS_ENDPOINT_URL/moto-api/config; "
                    + "curl -s -d '{\"results\": [\"{\\\"outcome\\\": \\\"done\\\"}\"], \"region\": \"" + Worlds.REGION
                    + "\"}' $AWS_ENDPOINT_URL/moto-api/static/lambda-simple/response; "
                    + "M=$(aws stepfunctions create-state-machine --name m --definition file://" + machine
                    + " --role-arn arn:aws:iam::123456789012:role/r --query stateMachineArn --output text); "
                    + "E=$(aws stepfunctions start-execution --state-machine-arn $M --name e --input '" + input
                    + "' --query executionArn --output text); "
                    + "for n in $(seq 50); do aws stepfunctions describe-execution --execution-arn $E --query '[status, output]' "
                    + "--output text | grep -v RUNNING && break; sleep 0.2; done");
            assertTrue(ended.out().matches("(?s).*SUCCEEDED\\s.*: \"123456789012\", .*: \"210987654321\", .*")
                    && ended.out().contains("\"outcome\": \"done\"}") && ended.out().contains("\"outcome\": \"The JSONPath "),
                    ended.out() + ended.err());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"a clone", "100%h", "it's \"${HOME}\" \\n=%h\nb"})
    void systemd_accepts_every_unit(String clone, @TempDir Path units) throws Exception {
        Path typed = Files.createSymbolicLink(folder.resolve(clone), ROOT).resolve("jbang");
        // In a background job, Processes goes through env, which takes a path with = for an assignment.
        assertEquals(0, Processes.run(folder, "sh", typed.toString(), "scheduled", "--cluster", C, "--systemd", units.toString())
                .code());
        List<String> command = new ArrayList<>(List.of("systemd-analyze", "verify", "--man=no"));
        try (Stream<Path> files = Files.list(units)) {
            files.sorted().map(Path::toString).forEach(command::add);
        }
        assertEquals(3 + 6, command.size(), command.toString());
        judged("systemd-analyze", "apt-get install systemd", command.toArray(String[]::new));
        // systemd shows the words that it has read, quoted for a shell. It turns $$ into $ only when it starts the program.
        String shown = Processes.run(folder, Map.of("SYSTEMD_LOG_LEVEL", "debug"), "systemd-analyze", "verify", "--man=no",
                units.resolve("etcd-ops-snapshot.service").toString()).out().lines()
                .filter(line -> line.contains("Command Line: ") && line.contains("snapshot-all")).findFirst().orElseThrow();
        String read = Processes.run(folder, "sh", "-c", "printf '%s|' " + shown.split("Command Line: ")[1]).out();
        assertTrue(read.replace("$$", "$").endsWith(typed.toString().replace("\n", "\\n") + "|snapshot-all|--cluster|" + C + "|"), read);
    }

    @Test
    void kubernetes_schemas_accept_every_cronjob() throws Exception {
        Processes.Ended ended = scheduled("--cronjob", "registry.mycompany.tld/etcd-ops:1", "--start");
        assertEquals(0, ended.code(), ended.err());
        JsonNode items = JSON.readTree(ended.out()).get("items");
        assertEquals(4 + 3, items.size(), "CronJobs and ServiceAccounts");
        assertTrue(items.get(3).toString().contains("\"verify-snapshots\",\"--cluster\",\"" + Worlds.CLUSTER + "\",\"--start\""),
                items.get(3).toString());
        for (JsonNode job : items) {
            Path file = Files.writeString(folder.resolve(job.at("/metadata/name").asString() + ".yaml"), job.toString());
            judged("kubernetes-validate", "pip install kubernetes-validate", "kubernetes-validate", "--strict", file.toString());
        }
    }

    @Test
    void another_collector_in_the_environment_is_no_error() throws Exception {
        Processes.Ended ended = Processes.run(ROOT, Map.of("JAVA_TOOL_OPTIONS", "-XX:+UseG1GC"), "./jbang", "scheduled", "--version");
        assertEquals(0, ended.code(), ended.out() + ended.err());
    }

    @Test
    void wrong_usage_ends_with_2() throws Exception {
        assertEquals(2, scheduled().code());
        assertEquals(2, scheduled("--template", "--cronjob", "x").code());
        assertEquals(2, scheduled("--template", "--cluster", "a b").code());
    }
}
