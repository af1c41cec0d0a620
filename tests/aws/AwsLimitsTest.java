package aws;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static java.nio.charset.StandardCharsets.UTF_8;

import account.VolumeSettings;
import account.VolumeSpec;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import output.Console;

import practice.Cloud;
import practice.Settings;
import practice.World;
import practice.Worlds;

import scripts.schedule.LambdaHandler;

import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.ec2.Ec2Client;
import software.amazon.awssdk.services.ec2.model.Ec2Exception;

import support.Await;
import support.Harness;
import support.RestoreFixture;
import support.TruthTable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** What AWS's documents say that it takes, refuses or makes wait. */
@Tag("slow")
class AwsLimitsTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final String MAIN_A = TruthTable.vol("main", "a");

    // ---- what EC2 would refuse

    private static final String REFUSED =
            """
            restore-volume --volume-type io1                        | io1 needs --iops
            restore-volume --volume-type io2 --iops 50              | io2 supports --iops from 100 to 256000
            restore-volume --volume-type io1 --iops 100000          | io1 supports --iops from 100 to 64000
            restore-volume --volume-type gp2 --iops 5000            | gp2 supports neither
            restore-volume --volume-type gp3 --iops 100             | gp3 supports --iops from 3000 to 80000
            restore-volume --volume-type gp3 --throughput 2001      | gp3 supports --throughput from 125 to 2000
            restore-volume --volume-type gp3 --throughput 1000      | gp3 needs --iops 4000
            restore-volume --volume-type io1 --iops 999 --throughput 200 | io1 does not support --throughput
            restore-volume --etcd main --member a --empty --init-rate 200 | --init-rate
            snapshot-all --lock 40000                               | from 1 to 36500
            copy-snapshots --to-region eu-west-1 --lock 40000       | from 1 to 36500
            copy-snapshots --to-region eu-west-1 --kms-key arn:aws:kms:eu-central-1:123456789012:key/k | must be in eu-west-1
            """;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = REFUSED)
    void what_ec2_would_refuse_is_wrong_usage(String line, String why) {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        String command = words.remove(0);
        words.addAll(List.of("--cluster", Worlds.CLUSTER));
        Harness harness = new Harness(URI.create("http://127.0.0.1:1"));
        String[] args = words.toArray(String[]::new);
        Harness.Ran ran =
                switch (command) {
                    case "restore-volume" -> harness.restoreVolume(args);
                    case "snapshot-all" -> harness.snapshotAll(args);
                    default -> harness.copySnapshots(args);
                };
        assertEquals(2, ran.code(), ran.shown());
        assertTrue(ran.err().contains(why), ran.err());
    }

    /** The lost volumes have 20 GiB, which only the region tells. */
    @ParameterizedTest
    @CsvSource({"16000, 2", "10000, 0"})
    void more_iops_than_the_size_allows_are_wrong_usage_too(String iops, int code) {
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"), RestoreFixture.quick())) {
            Harness.Ran ran =
                    new Harness(cloud.endpoint())
                            .restoreVolume(
                                    "--cluster",
                                    Worlds.CLUSTER,
                                    "--set",
                                    "night-1",
                                    "--iops",
                                    iops);
            assertEquals(code, ran.code(), ran.shown());
            assertEquals(
                    code == 2,
                    ran.err().contains("gp3 of 20 GiB supports at most --iops 10000, not 16000"),
                    ran.err());
        }
    }

    private static Ec2Client client(Cloud cloud) {
        return Ec2Client.builder()
                .httpClientBuilder(UrlConnectionHttpClient.builder())
                .region(Region.EU_CENTRAL_1)
                .credentialsProvider(
                        StaticCredentialsProvider.create(AwsBasicCredentials.create("x", "x")))
                .endpointOverride(cloud.endpoint())
                .build();
    }

    private static boolean isMade(Ec2Client ec2, VolumeSpec spec) {
        try {
            ec2.createVolume(r ->
                    r.availabilityZone(spec.zone())
                            .size(spec.settings().sizeGib())
                            .volumeType(spec.settings().type())
                            .iops(spec.settings().iops() == 0 ? null : spec.settings().iops())
                            .throughput(
                                    spec.settings().throughput() == 0
                                            ? null
                                            : spec.settings().throughput()));
            return true;
        } catch (Ec2Exception refused) {
            return false;
        }
    }

    @Test
    void the_practice_cloud_makes_exactly_the_volumes_that_are_not_refused() {
        List<String> differ = new ArrayList<>();
        try (Cloud cloud = Cloud.start(THREE, RestoreFixture.quick());
                Ec2Client ec2 = client(cloud)) {
            for (String type : List.of("gp2", "gp3", "io1", "io2", "st1", "sc1", "standard")) {
                for (int size : new int[] {1, 4, 20, 2_000, 20_000}) {
                    for (int iops : new int[] {0, 100, 3_000, 10_001, 70_000}) {
                        for (int throughput : new int[] {0, 125, 751}) {
                            VolumeSpec spec =
                                    new VolumeSpec(
                                            "eu-central-1a",
                                            new VolumeSettings(size, type, iops, throughput),
                                            false,
                                            "",
                                            "");
                            if (isMade(ec2, spec) != spec.refusal(VolumeSpec.Wish.NONE).isEmpty()) {
                                differ.add(
                                        type
                                                + " "
                                                + size
                                                + " "
                                                + iops
                                                + " "
                                                + throughput
                                                + ": "
                                                + spec.refusal(VolumeSpec.Wish.NONE));
                            }
                        }
                    }
                }
            }
        }
        assertEquals(List.of(), differ);
    }

    // ---- what EC2 makes wait

    /** Another tool's five snapshots of one volume are pending, which is as many as EC2 takes. */
    @Test
    void snapshot_all_waits_for_the_pending_snapshots_of_a_volume() throws Exception {
        World world =
                THREE.plus(
                        IntStream.range(0, 5)
                                .mapToObj(n ->
                                        World.Snapshot.of(
                                                        Worlds.id("snap", "other/" + n),
                                                        THREE.volume(MAIN_A),
                                                        Instant.now())
                                                .tags(Map.of())
                                                .state("pending", "0%"))
                                .toArray(World.Snapshot[]::new));
        Settings settings =
                Settings.defaults()
                        .snapshotTakes(Duration.ofHours(1))
                        .snapshotSpacing(Duration.ZERO);
        try (Cloud cloud = Cloud.start(world, settings)) {
            CompletableFuture<Harness.Ran> run =
                    CompletableFuture.supplyAsync(() ->
                            new Harness(cloud.endpoint())
                                    .snapshotAll("--cluster", Worlds.CLUSTER, "--no-wait"));
            // A refusal that is not waited for ends the run.
            Await.until(
                    "the third refusal",
                    () ->
                            run.isDone()
                                    || cloud.journal().stream()
                                                    .filter(r ->
                                                            r.outcome()
                                                                    .equals(
                                                                            "ConcurrentSnapshotLimitExceeded"))
                                                    .count()
                                            > 2);
            cloud.clock().advance(Duration.ofHours(2));
            run.get().mustEnd("done", 0);
            assertEquals(6, cloud.snapshots().size() - 5);
        }
    }

    // ---- what AWS takes

    /** After a restore a volume has a tag whose key every new snapshot gets too. */
    @Test
    void no_key_is_both_copied_and_set() {
        World restored =
                THREE.withVolume(
                        MAIN_A, v -> v.tag("etcd-ops/run", "night-1.1").tag("team", "infra"));
        try (Cloud cloud = Cloud.start(restored, RestoreFixture.quick())) {
            new Harness(cloud.endpoint())
                    .snapshotAll("--cluster", Worlds.CLUSTER, "--set", "s")
                    .mustEnd("done", 0);
            List<Boolean> copied =
                    cloud.journal().stream()
                            .filter(r -> r.action().equals("CreateSnapshots"))
                            .map(r -> r.parameters().containsKey("CopyTagsFromSource"))
                            .sorted()
                            .toList();
            assertEquals(
                    List.of(false, true, true),
                    copied,
                    "only the call for the restored volume copies none");
            Map<String, String> tags =
                    cloud.snapshots().stream()
                            .filter(s -> s.volumeId().equals(MAIN_A))
                            .findFirst()
                            .orElseThrow()
                            .tags();
            assertEquals(
                    List.of("s", "infra"), List.of(tags.get("etcd-ops/run"), tags.get("team")));
        }
    }

    @Test
    void a_key_whose_primary_region_changes_can_be_used() {
        Settings updating =
                RestoreFixture.quick().keyState(Worlds.kmsKey(Worlds.REGION), "Updating");
        try (Cloud cloud = Cloud.start(Worlds.named("quorum-lost"), updating)) {
            new Harness(cloud.endpoint())
                    .restoreVolume("--cluster", Worlds.CLUSTER, "--set", "night-1", "--yes")
                    .mustEnd("done", 0);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AWS_METADATA_SERVICE_TIMEOUT=1.5",
                "AWS_METADATA_SERVICE_TIMEOUT=0.5",
                "AWS_METADATA_SERVICE_TIMEOUT=5",
                "AWS_USE_FIPS_ENDPOINT=",
                "AWS_USE_DUALSTACK_ENDPOINT=",
                "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS="
            })
    void a_variable_may_have_any_value_that_the_tools_of_aws_take(String variable) {
        String[] pair = variable.split("=", 2);
        assertEquals(
                "eu-central-1",
                Connection.open(
                                Optional.of("eu-central-1"),
                                Optional.empty(),
                                Optional.empty(),
                                Map.of(pair[0], pair[1]))
                        .region());
    }

    // ---- policies

    @Test
    void a_policy_names_no_alias_and_copies_only_from_snapshots_that_exist() throws Exception {
        Harness.Ran ran =
                new Harness(URI.create("http://127.0.0.1:1"))
                        .copySnapshots(
                                "--cluster",
                                Worlds.CLUSTER,
                                "--to-region",
                                "eu-west-1",
                                "--kms-key",
                                "alias/backups",
                                "--yes",
                                "--iam-policy");
        assertEquals(0, ran.code(), ran.shown());
        assertFalse(ran.out().contains("alias"), ran.out());
        JsonNode policy = new ObjectMapper().readTree(ran.out());
        for (JsonNode statement : policy.get("Statement")) {
            if (statement.get("Sid").asString().equals("CopySnapshots")) {
                assertEquals(
                        "arn:aws:ec2:*::snapshot/snap-*", statement.get("Resource").asString());
            }
        }
    }

    // ---- AWS Lambda

    private static String handled(Cloud cloud, String args) throws Exception {
        ByteArrayOutputStream reply = new ByteArrayOutputStream();
        PrintStream nowhere = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        Console console =
                new Console(
                        nowhere,
                        nowhere,
                        false,
                        false,
                        Map.of(
                                "AWS_REGION",
                                Worlds.REGION,
                                "AWS_ENDPOINT_URL",
                                cloud.endpoint().toString()),
                        InstantSource.system());
        String event =
                "{\"command\": \"prune-snapshots\", \"args\": [\"--cluster\", \""
                        + Worlds.CLUSTER
                        + "\", \"--keep-last\", \"2\""
                        + args
                        + "]}";
        new LambdaHandler(console).handle(new ByteArrayInputStream(event.getBytes(UTF_8)), reply);
        return new ObjectMapper().readTree(reply.toByteArray()).get("next").toString();
    }

    /** Lambda ends a function after 15 minutes, and then there is no report. */
    @Test
    void a_command_in_lambda_ends_in_time() throws Exception {
        World world = THREE;
        for (int hours = 1; hours < 4; hours++) {
            world =
                    world.plus(
                            Worlds.set(
                                    "h" + hours,
                                    THREE,
                                    Instant.now().minus(Duration.ofHours(hours))));
        }
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            assertTrue(handled(cloud, "").contains("--timeout 14m"), handled(cloud, ""));
            assertFalse(handled(cloud, ", \"--timeout=5m\"").contains("14m"));
            assertFalse(handled(cloud, ", \"--timeout\", \"5m\"").contains("14m"));
        }
    }
}
