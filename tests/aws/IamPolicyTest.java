package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import disk.Disks;
import disk.NoDisks;
import iam.Policy;
import iam.Question;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import practice.Cloud;
import practice.Refusal;
import practice.Settings;
import practice.World;
import practice.Worlds;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;
import incidents.SpareVolumeTest;
import support.Caches;
import support.Checkout;
import support.FixTagsFixture;
import support.Harness;
import support.Processes;
import support.RestoreFixture;
import support.TruthTable;

/** Every command does its work under the policy that it prints, and falls short when the policy lacks any permission. */
@Tag("slow")
class IamPolicyTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String C = Worlds.CLUSTER;
    private static final World THREE = Worlds.named("three-masters");
    private static final World LABELLED = THREE.withVolumes(v -> v.device().equals("/dev/xvda") ? v : v.tag("team", "infra"));
    /** This key is about to be deleted, so it matters whether the command may ask for its state. */
    private static final String DOOMED = "arn:aws:kms:eu-central-1:123456789012:key/00000000-0000-0000-0000-000000000000";
    private static final Settings QUICK = RestoreFixture.quick().keyState(DOOMED, "PendingDeletion");
    private static final String STORE = "s3://my-kops-state";

    @TempDir
    private Path folder;
    private final Set<Question> asked = new HashSet<>();

    private interface Command {
        Harness.Ran run(Harness harness, String... args);
    }

    /** @param worlds all that the command line may meet: a permission is needed when one of them needs it */
    private record Row(String name, List<World> worlds, Consumer<Harness> before, Command command, String... args) {
        Harness.Ran run(Cloud cloud, String... more) {
            return command.run(Harness.in(cloud), RestoreFixture.with(args, more));
        }

        @Override
        public String toString() {
            return name;
        }
    }

    private static Row row(String name, World world, Command command, String... args) {
        return new Row(name, List.of(world), harness -> { }, command, args);
    }

    /** All nodes are gone but one, which holds an events volume, so that instances are asked for. */
    private static World lost(World taken) {
        World.Volume events = taken.volume(TruthTable.vol("events", "c"));
        return RestoreFixture.nodesGone(taken).plus(THREE.objects().toArray(World.StoredObject[]::new))
                .withInstances(i -> i.id().equals(events.attachedTo()) ? i.state("running") : i)
                .withVolume(events.id(), v -> events);
    }

    private static World broken(World world, String member) {
        return world.withVolume(TruthTable.vol("main", member), v -> v.detached().state("error"));
    }

    static Stream<Row> rows() {
        World taken = RestoreFixture.withSet(LABELLED);
        World doomed = RestoreFixture.withSet(THREE.withVolumes(v -> v.encryptedWith(DOOMED)));
        World lost = lost(taken).without(TruthTable.vol("main", "b")).without(TruthTable.vol("main", "c"));
        World single = RestoreFixture.withSet(Worlds.named("single-master").withVolumes(v -> v.tag("team", "infra")));
        World two = Worlds.named("two-volumes-gone");
        String main = single.snapshots().stream().filter(s -> "main".equals(s.tags().get("etcd-ops/etcd"))).findFirst()
                .orElseThrow().id();
        World takenDuringRollback = FixTagsFixture.mainC(v -> v.tag("etcd-ops/run", "s1.1").tag("etcd-ops/state", "rolled-back"));
        World four = Worlds.kops(C, Worlds.REGION, Worlds.TagSet.KOPS_1_26, List.of("main", "events", "cilium", "leases"),
                new LinkedHashMap<>(Map.of("a", Worlds.REGION + "a")));
        World byOtherTool = RestoreFixture.withSet(four).withSnapshots(s -> s.tags(four.volume(s.volumeId()).tags()));
        World sets = THREE;
        for (int hours = 1; hours < 5; hours++) {
            sets = sets.plus(Worlds.set("h" + hours, THREE, Instant.now().minus(Duration.ofHours(hours))));
        }
        return Stream.of(
                row("verify", two, Harness::verify, "--cluster", C, "--state-store", STORE),
                row("verify all clusters", two, Harness::verify),
                row("verify snapshots", doomed, Harness::verifySnapshots),
                new Row("snapshot", List.of(LABELLED, Worlds.named("nodes-gone")), harness -> { }, Harness::snapshotAll,
                        "--cluster", C, "--set", "s", "--lock", "2", "--state-store", STORE),
                // A volume without any tag but its etcd tag, and every cluster: no condition may keep it out of the set.
                new Row("snapshot all clusters", List.of(THREE.withVolume(TruthTable.vol("main", "c"), v -> v
                        .untag("KubernetesCluster").untag("Name").untag("kubernetes.io/cluster/" + C)),
                        Worlds.named("nodes-gone")), harness -> { }, Harness::snapshotAll),
                row("snapshot, dry run", THREE, Harness::snapshotAll, "--dry-run"),
                row("protect", taken, Harness::snapshotAll, "--cluster", C, "--protect", "s1", "--keep-for", "30d", "--state-store", STORE),
                row("protect, lock", taken, Harness::snapshotAll, "--protect", "s1", "--lock", "2"),
                row("protect, dry run", taken, Harness::snapshotAll, "--protect", "s1", "--keep-for", "30d", "--lock", "2", "--dry-run"),
                row("prune", sets, Harness::prune, "--cluster", C, "--keep-last", "2", "--yes"),
                row("prune, plan", sets, Harness::prune, "--cluster", C, "--keep-last", "2"),
                // In the second world, the set has been copied and only lacks its locks.
                new Row("copy", List.of(taken, THREE.plus(Worlds.set("unlocked", THREE, Instant.now()))),
                        harness -> harness.copySnapshots("--cluster", C, "--to-region", "eu-west-1", "--yes", "--set", "unlocked"),
                        Harness::copySnapshots, "--cluster", C, "--to-region", "eu-west-1", "--yes", "--lock", "2"),
                row("copy, plan", taken, Harness::copySnapshots, "--cluster", C, "--to-region", "eu-west-1"),
                row("verify, inspect", taken.without(TruthTable.vol("main", "c")), Harness::verify, "--cluster", C, "--inspect"),
                new Row("verify snapshots, inspect", List.of(taken.withSnapshots(s -> s.untag("KubernetesCluster")), doomed, byOtherTool),
                        harness -> { }, Harness::verifySnapshots, "--inspect"),
                row("restore, inspect", lost, Harness::restoreVolume, "--cluster", C, "--set", "s1", "--inspect"),
                new Row("fix", List.of(FixTagsFixture.threeCalls(), takenDuringRollback, two), harness -> { }, Harness::fixTags,
                        "--cluster", C, "--yes"),
                new Row("retire", List.of(SpareVolumeTest.withCopy(), SpareVolumeTest.withCopy().without(TruthTable.vol("events", "c"))),
                        harness -> { }, Harness::fixTags, "--cluster", C, "--volume", SpareVolumeTest.COPY, "--retire", "--yes"),
                row("restore", lost, Harness::restoreVolume, "--cluster", C, "--set", "s1", "--yes", "--discard-survivors",
                        "--state-store", STORE),
                row("restore, plan", lost, Harness::restoreVolume, "--cluster", C),
                new Row("restore an empty volume", List.of(broken(LABELLED, "c"), Worlds.named("one-volume-gone")), harness -> { },
                        Harness::restoreVolume, "--cluster", C, "--etcd", "main", "--member", "c", "--empty", "--yes"),
                new Row("restore one snapshot", List.of(broken(single, "a"), single.without(TruthTable.vol("main", "a"))),
                        harness -> { }, Harness::restoreVolume, "--cluster", C, "--etcd", "main",
                        "--member", "a", "--snapshot", main, "--discard-survivors", "--yes"),
                new Row("roll back", List.of(lost), harness -> harness.restoreVolume("--cluster", C, "--set", "s1", "--yes")
                        .mustEnd("done", 0), Harness::restoreVolume, "--cluster", C, "--rollback", "s1.1", "--yes"),
                row("inspect", taken, Harness::inspect, "--cluster", C, "--set", "s1"),
                row("inspect one snapshot", single, Harness::inspect, main));
    }

    /** Disks on which every snapshot has one block. */
    private static Disks oneBlock() {
        Disks none = new NoDisks();
        return (Disks) Proxy.newProxyInstance(Disks.class.getClassLoader(), new Class<?>[] {Disks.class}, (proxy, method, args) ->
                method.getName().equals("blocks") ? BitSet.valueOf(new long[] {1}) : method.invoke(none, args));
    }

    /** How the command ended in this world under this policy, with every problem that it told of. */
    private String end(Row row, World world, String policy) {
        try (Cloud cloud = Cloud.start(world, QUICK.disks(oneBlock()))) {
            row.before.accept(Harness.in(cloud));
            cloud.refuse(new Refusal.EncryptedBuckets());
            cloud.policy(policy);
            Harness.Ran ran = row.run(cloud);
            asked.addAll(cloud.asked());
            return ran.outcome() + " " + ran.code() + " " + new TreeSet<>(ran.texts("problems", "code")) + " "
                    + new TreeSet<>(ran.statuses());
        }
    }

    private static String policy(Row row) {
        try (Cloud cloud = Cloud.start(row.worlds.get(0), RestoreFixture.quick())) {
            Harness.Ran ran = row.run(cloud, "--iam-policy");
            assertEquals(0, ran.code(), ran.shown());
            assertEquals("", ran.err());
            assertEquals(List.of(), cloud.journal());
            return ran.out();
        }
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("rows")
    void a_command_runs_under_its_own_policy_and_needs_every_permission_in_it(Row row) throws Exception {
        String policy = policy(row);
        assertTrue(policy.replaceAll("\\s", "").length() <= 6_144, "IAM takes no longer managed policy (IAM quotas)");
        List<String> free = row.worlds.stream().map(world -> end(row, world, "")).toList();
        assertEquals(free, row.worlds.stream().map(world -> end(row, world, policy)).toList(), policy);
        List<String> needless = new ArrayList<>();
        List<Question> questions = List.copyOf(asked);
        for (String[] permission : permissions(policy)) {
            String lesser = without(policy, permission);
            // EC2 answers first and looks at the key later. A volume that vanishes is waited for, which takes too long here.
            boolean isNeeded = permission[0].startsWith("Encrypt")
                    ? questions.stream().anyMatch(question -> !Policy.of(lesser).allows(question))
                    : !row.worlds.stream().map(world -> end(row, world, lesser)).toList().equals(free);
            if (!isNeeded) {
                needless.add(String.join(" ", permission));
            }
        }
        assertEquals(List.of(), needless);
    }

    /** The simulator is called and never shipped: its licence is the AGPL. */
    @Test
    void another_judge_reads_the_policies_alike() throws Exception {
        Path tools = Caches.ofTestTools();
        assumeTrue(Files.exists(tools.resolve("node_modules/@cloud-copilot/iam-simulate")),
                "the npm package @cloud-copilot/iam-simulate is not in " + tools);
        ArrayNode cases = JSON.createArrayNode();
        List<String> ours = new ArrayList<>();
        for (Row row : rows().toList()) {
            String policy = policy(row);
            asked.clear();
            row.worlds.forEach(world -> end(row, world, policy));
            for (String[] permission : permissions(policy)) {
                List<Question> about = asked.stream().filter(q -> q.action().startsWith(permission[1].replace("*", ""))).toList();
                for (String each : List.of(policy, without(policy, permission))) {
                    for (Question question : about) {
                        ObjectNode one = JSON.valueToTree(question);
                        // A new resource has the id *. The other judge would take that for a wildcard, which snap-* matches.
                        one.put("resource", question.resource().replaceFirst("/\\*$", "/new"));
                        cases.add(one.set("policy", JSON.readTree(each)));
                        ours.add((Policy.of(each).allows(question) ? "Allowed" : "ImplicitlyDenied") + " " + question);
                    }
                }
            }
        }
        Path file = Files.writeString(folder.resolve("cases.json"), cases.toString());
        Processes.Ended ended = Processes.run(Checkout.root(), "sh", "-c",
                "node tests/iam-referee.mjs " + tools + " < " + file);
        List<String> theirs = ended.out().lines().toList();
        assertEquals(ours.size(), theirs.size(), ended.err());
        assertTrue(ours.size() > 500, "only " + ours.size());
        assertEquals(List.of(), IntStream.range(0, ours.size()).filter(n -> !ours.get(n).startsWith(theirs.get(n) + " "))
                .mapToObj(n -> theirs.get(n) + ", not " + ours.get(n)).distinct().toList());
    }

    /** Each action of each statement. */
    private static List<String[]> permissions(String policy) throws Exception {
        List<String[]> all = new ArrayList<>();
        for (JsonNode statement : JSON.readTree(policy).get("Statement")) {
            list(statement.get("Action")).forEach(a -> all.add(new String[] {statement.get("Sid").asString(), a.asString()}));
        }
        return all;
    }

    private static ArrayNode list(JsonNode value) {
        return value.isArray() ? (ArrayNode) value : JSON.createArrayNode().add(value);
    }

    private static String without(String policy, String... permission) {
        JsonNode tree = JSON.readTree(policy);
        ArrayNode statements = (ArrayNode) tree.get("Statement");
        for (int n = statements.size() - 1; n >= 0; n--) {
            if (statements.get(n).get("Sid").asString().equals(permission[0])) {
                ArrayNode left = JSON.createArrayNode();
                list(statements.get(n).get("Action")).forEach(a -> {
                    if (!a.asString().equals(permission[1])) {
                        left.add(a);
                    }
                });
                ((ObjectNode) statements.get(n)).set("Action", left);
            }
        }
        return tree.toString();
    }

    // ---- what a policy keeps out


    @Test
    void a_policy_allows_nothing_beyond_its_command() {
        String volume = TruthTable.vol("main", "a");
        World world = RestoreFixture.withSet(THREE);
        String snapshot = world.snapshots().get(0).id();
        Map<String, List<Consumer<Ec2Client>>> harm = Map.of(
                "verify", List.of(ec2 -> ec2.createTags(r -> r.resources(volume).tags(t -> t.key("k").value("v")))),
                "snapshot", List.of(ec2 -> ec2.deleteSnapshot(r -> r.snapshotId(snapshot)),
                        ec2 -> ec2.createSnapshot(r -> r.volumeId(volume)),
                        ec2 -> ec2.lockSnapshot(r -> r.snapshotId(snapshot).lockMode("governance").lockDuration(3)),
                        ec2 -> ec2.createTags(r -> r.resources(volume).tags(t -> t.key("k").value("v")))),
                "prune", List.of(ec2 -> ec2.deleteSnapshot(r -> r.snapshotId(snapshot)),
                        ec2 -> ec2.createTags(r -> r.resources(snapshot).tags(t -> t.key("etcd-ops/set").value("v")))),
                "prune, plan", List.of(ec2 -> ec2.createTags(r -> r.resources(snapshot)
                        .tags(t -> t.key("etcd-ops/state").value("pruning")))),
                "fix", List.of(ec2 -> ec2.createTags(r -> r.resources(volume).tags(t -> t.key("team").value("v"))),
                        ec2 -> ec2.deleteTags(r -> r.resources(volume)), // without keys, EC2 removes every tag
                        ec2 -> ec2.createTags(r -> r.resources(snapshot).tags(t -> t.key("Name").value("v")))),
                "restore", List.of(ec2 -> ec2.deleteVolume(r -> r.volumeId(volume)),
                        ec2 -> ec2.createVolume(r -> r.availabilityZone("eu-central-1a").snapshotId(snapshot)),
                        ec2 -> ec2.deleteTags(r -> r.resources(volume))),
                "roll back", List.of(ec2 -> ec2.createVolume(r -> r.availabilityZone("eu-central-1a").size(1))));
        harm.forEach((name, calls) -> {
            Row row = rows().filter(r -> r.name.equals(name)).findFirst().orElseThrow();
            try (Cloud cloud = Cloud.start(world, RestoreFixture.quick()); Ec2Client ec2 = Ec2Client.builder()
                    .httpClientBuilder(UrlConnectionHttpClient.builder()).region(Region.EU_CENTRAL_1)
                    .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create("a", "b")))
                    .endpointOverride(cloud.endpoint()).build()) {
                cloud.policy(policy(row));
                for (Consumer<Ec2Client> call : calls) {
                    Ec2Exception denied = assertThrows(Ec2Exception.class, () -> call.accept(ec2), name);
                    assertEquals("UnauthorizedOperation", denied.awsErrorDetails().errorCode(), name);
                    assertTrue(denied.getMessage().contains(" is not authorized to perform: ec2:"), denied.getMessage());
                    assertTrue(denied.getMessage().contains("Encoded authorization failure message: "), denied.getMessage());
                }
            }
        });
    }

    // ---- the option

    @Test
    void the_policy_names_region_and_partition_as_far_as_anybody_knows_them() throws Exception {
        Harness nowhere = new Harness(null);
        assertTrue(nowhere.prune("--cluster", C, "--keep-last", "1", "--yes", "--iam-policy").out()
                .contains("arn:aws:ec2:eu-central-1::snapshot/*"));
        assertTrue(nowhere.verify("--iam-policy", "--region", "cn-north-1").out().contains("arn:aws-cn:kms:cn-north-1:"));
        String sovereign = nowhere.restoreVolume("--cluster", C, "--set", "s1", "--yes", "--iam-policy", "--region", "eusc-de-east-1").out();
        assertTrue(sovereign.contains("arn:aws-eusc:kms:eusc-de-east-1:"), sovereign);
        assertTrue(sovereign.contains("\"ec2.eusc-de-east-1.amazonaws.com\""), sovereign);
        Harness.Ran files = nowhere.inspect("--file", "/etc/hosts", "--iam-policy");
        assertEquals(2, files.code(), files.shown());
        assertEquals(2, nowhere.fixTags("--iam-policy").code(), "no cluster is named");
    }

    @Test
    void who_is_denied_something_is_shown_how_to_get_the_policy() {
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick())) {
            cloud.policy("{\"Version\": \"2012-10-17\", \"Statement\": []}");
            Harness.Ran ran = Harness.in(cloud).verify().mustEnd("unknown", 22);
            assertTrue(ran.err().contains("is not authorized to perform: ec2:DescribeVolumes on resource: *"), ran.err());
            assertTrue(ran.err().endsWith(" --iam-policy\n"), ran.err());
        }
    }

    @Test
    void a_practice_cloud_holds_its_command_to_a_policy_file() throws Exception {
        Path verify = Files.writeString(folder.resolve("verify.json"), new Harness(null).verify("--iam-policy").out());
        Path broken = Files.writeString(folder.resolve("broken.json"), "{\"Version\": \"2008-10-17\"}");
        Processes.Ended ended = Processes.run(Checkout.root(), "./jbang", "practice-cloud", "--policy", verify.toString(), "--",
                "sh", "-c", "./jbang verify-quorum-volumes >&2 && ./jbang snapshot-all");
        assertEquals(22, ended.code(), ended.err());
        assertTrue(ended.err().contains("not authorized to perform: ec2:CreateSnapshots on resource: arn:aws:ec2:"), ended.err());
        assertEquals(2, Processes.run(Checkout.root(), "./jbang", "practice-cloud", "--policy", broken.toString()).code());
    }

    // ---- the judge

    @ParameterizedTest
    @ValueSource(strings = {"\"Action\": \"ec2:*\", \"Resource\": \"*\", \"Condition\": {\"StringEqualsIgnoreCase\": {}}",
            "\"Action\": \"ec2:*\", \"Resource\": \"*\", \"Condition\": {\"ArnLike\": {\"aws:SourceArn\": \"*\"}}",
            "\"Action\": \"ec2:*\", \"Resource\": \"*\", \"Condition\": {\"StringEquals\": {\"ec2:Region\": \"x\"}}",
            "\"Action\": \"ec2:*\", \"Resource\": \"*\", \"Condition\": {\"StringEquals\": {\"aws:TagKeys\": \"x\"}}",
            "\"Action\": \"ec2:*\", \"Resource\": \"*\", \"Condition\": {\"StringLike\": {\"aws:RequestTag/a\": \"${aws:u}\"}}",
            "\"NotAction\": \"ec2:*\", \"Resource\": \"*\"", "\"Action\": \"iam:PassRole\", \"Resource\": \"*\"",
            "\"Action\": \"ec2:*\"", "\"Action\": \"ec2:*\", \"Resource\": \"*\","})
    void a_policy_that_the_practice_cloud_only_half_understands_is_refused(String statement) {
        String policy = "{\"Version\": \"2012-10-17\", \"Statement\": [{\"Effect\": \"Allow\", " + statement + "}]}";
        if (statement.contains("{}")) { // an operator without a key says nothing
            assertTrue(Policy.of(policy).allows(new Question("ec2:X", "*", Map.of())));
            return;
        }
        assertThrows(IllegalArgumentException.class, () -> Policy.of(policy));
    }

    @Test
    void a_deny_wins_and_a_condition_on_a_missing_key_fails() {
        String allow = "{\"Effect\": \"Allow\", \"Action\": \"ec2:create*\", \"Resource\": \"*\", \"Condition\": "
                + "{\"StringLike\": {\"aws:ResourceTag/team\": \"infra-?\"}}}";
        Question asked = new Question("ec2:CreateTags", "x", Map.of("aws:ResourceTag/team", List.of("infra-1")));
        String start = "{\"Version\": \"2012-10-17\", \"Statement\": [";
        assertTrue(Policy.of(start + allow + "]}").allows(asked));
        assertFalse(Policy.of(start + allow + "]}").allows(new Question("ec2:CreateTags", "x", Map.of())));
        assertFalse(Policy.of(start + allow + "," + allow.replace("Allow", "Deny") + "]}").allows(asked));
    }
}
