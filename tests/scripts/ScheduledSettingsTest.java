package scripts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;

import tools.jackson.databind.JsonNode;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Each deployment that {@code scheduled} prints has the settings and identities that it needs. */
class ScheduledSettingsTest {
    /** The operator's shell. */
    static final Map<String, String> SHELL =
            Map.of("AWS_REGION", Worlds.REGION, "KOPS_STATE_STORE", StateStore.URL);

    static Harness.Ran scheduled(Map<String, String> env, String... args) {
        return Harness.scheduled(env, RestoreFixture.with(args, "--cluster", Worlds.CLUSTER));
    }

    static List<JsonNode> ofKind(String kind, JsonNode list) {
        List<JsonNode> found = new ArrayList<>();
        for (JsonNode item : list.get("items")) {
            if (item.get("kind").asString().equals(kind)) {
                found.add(item);
            }
        }
        return found;
    }

    static JsonNode podOf(JsonNode cronJob) {
        return cronJob.at("/spec/jobTemplate/spec/template/spec");
    }

    static Map<String, String> environmentOf(JsonNode cronJob) {
        Map<String, String> env = new HashMap<>();
        for (JsonNode variable : podOf(cronJob).at("/containers/0/env")) {
            env.put(variable.get("name").asString(), variable.get("value").asString());
        }
        return env;
    }

    /** The IAM policy of each ServiceAccount, by its name. */
    static Map<String, String> policies(JsonNode list) {
        Map<String, String> policies = new HashMap<>();
        for (JsonNode account : ofKind("ServiceAccount", list)) {
            JsonNode policy = account.at("/metadata/annotations").path("etcd-ops/iam-policy");
            policies.put(account.at("/metadata/name").asString(), policy.asString());
        }
        return policies;
    }

    @Test
    void every_service_account_that_a_cronjob_names_is_printed() {
        JsonNode list = scheduled(SHELL, "--cronjob", "image", "--start").json();
        assertEquals(
                Set.copyOf(list.findValuesAsString("serviceAccountName")), policies(list).keySet());
    }

    @Test
    void snapshot_contents_are_readable_only_if_a_restore_test_is_scheduled() {
        String plain = scheduled(SHELL, "--cronjob", "image").out();
        assertFalse(plain.contains("ebs:GetSnapshotBlock"), plain);
        JsonNode tested = scheduled(SHELL, "--cronjob", "image", "--start").json();
        assertTrue(policies(tested).get("etcd-ops-verify").contains("ebs:GetSnapshotBlock"));
    }

    @Test
    void every_cronjob_has_the_region_and_the_state_store() {
        Harness.Ran ran = scheduled(SHELL, "--cronjob", "image");
        assertEquals("", ran.err());
        List<JsonNode> jobs = ofKind("CronJob", ran.json());
        assertEquals(3, jobs.size());
        for (JsonNode job : jobs) {
            assertTrue(environmentOf(job).entrySet().containsAll(SHELL.entrySet()), ran.out());
        }
    }

    @Test
    void the_hourly_check_requires_recent_backups_if_a_state_store_is_known() {
        assertTrue(scheduled(SHELL, "--template").out().contains("--max-backup-age\\\",\\\"2h"));
        JsonNode jobs = scheduled(SHELL, "--cronjob", "image", "--max-backup-age", "1d").json();
        assertTrue(podOf(jobs.at("/items/1")).toString().contains("\"--max-backup-age\",\"1d\""));
        assertFalse(scheduled(Map.of(), "--template").out().contains("--max-backup-age"));
        assertEquals(2, scheduled(Map.of(), "--template", "--max-backup-age", "1d").code());
    }

    @Test
    void options_take_precedence_over_the_environment() {
        String[] args = {
            "--cronjob", "x", "--region", "us-east-1", "--state-store", "s3://other/a"
        };
        Harness.Ran ran = scheduled(SHELL, args);
        assertEquals(0, ran.code(), ran.err());
        Map<String, String> env = environmentOf(ran.json().at("/items/0"));
        assertEquals("us-east-1", env.get("AWS_REGION"));
        assertEquals("s3://other/a", env.get("KOPS_STATE_STORE"));
    }

    @Test
    void a_systemd_service_has_the_region_and_the_state_store(@TempDir Path units)
            throws Exception {
        assertEquals(0, scheduled(SHELL, "--systemd", units.toString()).code());
        List<String> lines = Files.readAllLines(units.resolve("etcd-ops-snapshot.service"));
        assertTrue(lines.contains("Environment=AWS_REGION=" + Worlds.REGION), lines.toString());
        assertTrue(lines.contains("Environment=KOPS_STATE_STORE=" + StateStore.URL));
    }

    @Test
    void a_service_finds_jbang_and_the_catalog_as_the_user_does(@TempDir Path units)
            throws Exception {
        Map<String, String> shell =
                Map.of(
                        "JBANG_LAUNCH_CMD", "/home/ann/.jbang/bin/jbang",
                        "HOME", "/home/ann",
                        "PATH", "/home/ann/.jbang/bin:/usr/bin",
                        "AWS_SECRET_ACCESS_KEY", "secret");
        scheduled(shell, "--systemd", units.toString());
        List<String> lines = Files.readAllLines(units.resolve("etcd-ops-snapshot.service"));
        assertEquals(
                List.of(
                        "User=" + System.getProperty("user.name"),
                        "Environment=HOME=/home/ann",
                        "Environment=PATH=/home/ann/.jbang/bin:/usr/bin",
                        "ExecStart=/usr/bin/env jbang snapshot-all@ops --cluster "
                                + Worlds.CLUSTER),
                lines.stream().filter(line -> line.matches("(User|Environment|Exec).*")).toList());
    }

    @Test
    void a_service_starts_in_the_folder_of_a_catalog_that_has_no_name(@TempDir Path units)
            throws Exception {
        String clone = Checkout.root().toString();
        scheduled(Map.of("JBANG_LAUNCH_CMD", "jbang", "PWD", clone), "--systemd", units.toString());
        String service = Files.readString(units.resolve("etcd-ops-snapshot.service"));
        assertTrue(service.replace("'", "").contains("env -C " + clone + " jbang snap"), service);
    }

    @Test
    void the_lambda_function_records_the_etcd_version_with_its_own_role() {
        JsonNode resources = scheduled(SHELL, "--template").json().get("Resources");
        JsonNode variables = resources.at("/SnapshotFunction/Properties/Environment/Variables");
        assertFalse(variables.has("AWS_REGION"), "Lambda reserves this variable");
        Map<String, String> env =
                Map.of("KOPS_STATE_STORE", variables.path("KOPS_STATE_STORE").asString());
        try (Cloud cloud = Cloud.start(Worlds.named("three-masters"), RestoreFixture.quick())) {
            cloud.policy(policyOf("Snapshot", resources));
            Harness.in(cloud).with(env).snapshotAll("--cluster", Worlds.CLUSTER).mustEnd("done", 0);
            for (World.Snapshot snapshot : cloud.snapshots()) {
                assertEquals(StateStore.ETCD_VERSION, snapshot.tags().get("etcd-ops/etcd-version"));
            }
        }
    }

    @Test
    void the_role_that_prunes_can_read_the_state_store_that_it_is_given() {
        JsonNode resources = scheduled(SHELL, "--template").json().get("Resources");
        World world = RestoreFixture.withSet(Worlds.named("three-masters"));
        try (Cloud cloud = Cloud.start(world, RestoreFixture.quick())) {
            cloud.policy(policyOf("Prune", resources));
            Harness tool = Harness.in(cloud).with(SHELL);
            Harness.Ran ran = tool.prune("--cluster", Worlds.CLUSTER, "--keep-last", "1");
            assertFalse(ran.mustEnd("unchanged", 0).out().contains("STORE_UNREAD"), ran.out());
        }
    }

    /** The policy of a role, as CloudFormation resolves it. */
    private static String policyOf(String role, JsonNode resources) {
        return resources
                .at("/" + role + "Role/Properties/Policies/0/PolicyDocument")
                .toString()
                .replaceAll("\\{\"Fn::Sub\":(\"[^\"]*\")}", "$1")
                .replace("${AWS::Region}", Worlds.REGION)
                .replace("${AWS::Partition}", "aws")
                .replace("${Cluster}", Worlds.CLUSTER);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "gs://my-kops-state", "s3://bucket/${Name}"})
    void a_state_store_that_cannot_be_used_is_left_out_with_a_warning(String store) {
        Harness.Ran ran = scheduled(Map.of("KOPS_STATE_STORE", store), "--template");
        assertEquals(0, ran.code());
        assertFalse(ran.out().contains("KOPS_STATE_STORE") || ran.out().contains("s3:Get"));
        assertTrue(ran.err().contains("--state-store"), ran.err());
        assertFalse(ran.err().contains("--region"), "a function uses the region of its stack");
    }

    @Test
    void cronjobs_without_a_region_are_printed_with_a_warning() {
        Harness.Ran ran = scheduled(Map.of(), "--cronjob", "image");
        assertEquals(0, ran.code());
        assertTrue(ran.err().contains("--region"), ran.err());
    }

    @Test
    void a_malformed_state_store_option_is_a_usage_error() {
        Harness.Ran ran = scheduled(SHELL, "--template", "--state-store", "s3://a b");
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("s3://my-kops-state"), ran.err());
    }
}
