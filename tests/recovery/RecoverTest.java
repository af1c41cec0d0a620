package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import disk.NoDisks;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;
import practice.Refusal;
import practice.World;
import practice.Worlds;

import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

import support.Harness;
import support.RestoreFixture;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The decisions of recover, with nodes that are simulated. */
@Tag("ci")
class RecoverTest {
    private static final World THREE = Worlds.named("three-masters");
    private static final World HEALTHY = RestoreFixture.withSet(THREE);
    private static final World LOST = HEALTHY.without(main("b")).without(main("c"));
    private static final String STORE = "s3://my-kops-state/" + C + "/backups/etcd/main";

    @TempDir private Path home;
    private RestoreFixture account;
    private SimulatedNodes nodes;

    /** Ends a run without any clean-up that could report or decide something. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    private static String main(String member) {
        return Worlds.volumeId(C, "main", member);
    }

    private static World.StoredObject backupOfNow() {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        String key = C + "/backups/etcd/main/" + now + "-000009/_etcd_backup.meta";
        return new World.StoredObject("my-kops-state", key, "{}", now);
    }

    private void start(World world) {
        account = RestoreFixture.start(world, RestoreFixture.quick().disks(NoDisks.unreadable()));
        nodes = new SimulatedNodes(account);
    }

    @AfterEach
    void close() {
        account.close();
    }

    private Harness.Ran recover(String... options) {
        Map<String, String> env = Map.of("KOPS_CLUSTER_NAME", C, "HOME", home.toString());
        return Harness.in(account.cloud()).with(env).recover(nodes, options);
    }

    private void assertNothingChanged() {
        assertEquals(List.of(), nodes.calls);
        assertEquals(List.of(), account.made());
        assertEquals(account.before().snapshots().size(), account.now().snapshots().size());
        assertEquals(0, home.toFile().list().length);
    }

    @Test
    void the_plan_fits_200_words_and_changes_nothing() {
        start(LOST);
        String plan = recover("-o", "table").out();
        String withoutWarnings = plan.replaceFirst("(?s)\nDetails\n.*\nNext\n", "\nNext\n");
        assertTrue(withoutWarnings.split("\\s+").length <= 200, plan);
        for (String part : List.of("Recovery point", "Data loss", "no leader, revision 7", "5.")) {
            assertTrue(plan.contains(part), part + " in\n" + plan);
        }
        Harness.Ran ran = recover().mustEnd("planned", 0);
        assertTrue(ran.next().get(0).endsWith(" --yes --plan " + ran.planId()), ran.shown());
        assertNothingChanged();
    }

    @Test
    void it_saves_first_and_starts_a_quorum_before_the_rest() {
        start(LOST);
        Harness.Ran ran = recover("--yes", "--plan", recover().planId()).mustEnd("done", 0);
        assertEquals(
                "save_members keep_backup stop_etcd start_quorum start_all start_api_servers",
                String.join(" ", nodes.calls));
        assertEquals("none_if_survivor_current", ran.json().at("/recovery/data_loss").asText());
        assertEquals(2, ran.out().split("terraform import").length - 1, ran.out());
        assertTrue(ran.json().get("new_set").isTextual(), ran.out());
        recover().mustEnd("healthy", 0);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "keep_backup",
                "stop_etcd",
                "start_quorum",
                "start_all",
                "start_api_servers"
            })
    void the_same_command_continues_after_a_kill(String function) {
        start(LOST);
        String[] command = {"--yes", "--plan", recover().planId()};
        nodes.afterCall =
                called -> {
                    if (called.equals(function)) {
                        throw new Killed();
                    }
                };
        assertThrows(Killed.class, () -> recover(command));
        nodes.afterCall = called -> {};
        Harness.Ran ran = recover(command).mustEnd("done", 0);
        assertEquals(2, account.made().size());
        assertEquals("a", ran.json().at("/recovery/survivors/0").asText(), ran.out());
        assertEquals(2, ran.out().split("terraform import").length - 1, ran.out());
        assertTrue(nodes.stoppedApiServers.isEmpty());
    }

    @Test
    void an_unreachable_node_refuses_before_anything_is_stopped() {
        start(LOST);
        nodes.unreachable.add(Worlds.instanceId(C, "c"));
        Harness.Ran ran = recover("--yes").mustEnd("refused", 20);
        assertTrue(ran.refusals().contains("CHECK_FAILED ssh"), ran.shown());
        assertNothingChanged();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny=ec2:CreateVolume",
                "deny=ec2:CreateTags",
                "require-tag=CreateVolume:CostCenter"
            })
    void a_denied_call_refuses_before_anything_is_stopped(String rule) {
        start(LOST);
        account.cloud().refuse(Refusal.parse(rule));
        Harness.Ran ran = recover("--yes").mustEnd("refused", 20);
        assertEquals(List.of("CHECK_FAILED EC2 dry runs"), ran.refusals());
        assertNothingChanged();
    }

    @Test
    void a_missing_marker_refuses_even_if_only_the_nodes_name_the_store() {
        start(LOST.withoutObjects(STORE + "/control/etcd-cluster-created"));
        assertEquals(List.of("CHECK_FAILED state store"), recover("--yes").refusals());
        assertNothingChanged();
    }

    @Test
    void a_quorum_that_answers_is_not_stopped() {
        start(LOST);
        nodes.mainServes = Optional.of(true);
        assertEquals(List.of("QUORUM_ANSWERS"), recover("--yes").mustEnd("refused", 20).errors());
        assertNothingChanged();
    }

    @Test
    void a_node_that_becomes_unreachable_stops_the_next_step() {
        start(LOST);
        nodes.afterCall = function -> nodes.unreachable.add(Worlds.instanceId(C, "c"));
        assertEquals(List.of("CHECK_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertEquals(List.of("save_members", "keep_backup"), nodes.calls);
    }

    @Test
    void members_with_different_data_are_not_healthy() {
        start(HEALTHY);
        nodes.hasDifferentData = true;
        assertEquals(List.of("ETCD_SILENT"), recover().mustEnd("degraded", 21).errors());
    }

    @Test
    void a_recovery_that_ends_with_different_data_fails() {
        start(LOST);
        nodes.hasDifferentData = true;
        assertEquals(List.of("STEP_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertFalse(nodes.calls.contains("start_api_servers"));
    }

    @Test
    void a_recovery_that_loses_its_leader_at_the_end_fails() {
        start(LOST);
        nodes.afterCall =
                called -> {
                    if (called.equals("start_api_servers")) {
                        nodes.mainServes = Optional.of(false);
                    }
                };
        assertEquals(List.of("ETCD_SILENT"), recover("--yes").mustEnd("partial", 21).errors());
    }

    @Test
    void an_API_server_on_a_node_that_does_not_answer_is_reported_as_unknown() {
        start(LOST);
        nodes.afterCall = function -> nodes.unreachable.add(Worlds.instanceId(C, "c"));
        Harness.Ran ran = recover("--yes", "-o", "table");
        assertTrue(ran.out().contains("of 3 nodes, unknown on 1"), ran.shown());
    }

    @Test
    void the_third_member_gets_no_volume_until_the_quorum_has_a_leader() {
        start(LOST);
        nodes.mainServes = Optional.of(false);
        assertEquals(List.of("STEP_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        recover("--yes").mustEnd("partial", 21);
        assertEquals("wait_for_leader", nodes.calls.get(nodes.calls.size() - 1));
        assertEquals(1, account.made().size());
    }

    @Test
    void healthy_volumes_without_a_leader_are_reported_with_the_logs() {
        start(HEALTHY);
        nodes.mainServes = Optional.of(false);
        assertEquals(List.of("ETCD_SILENT"), recover("--yes").mustEnd("lost", 20).errors());
        assertEquals(3, recover("-o", "table").out().split("no route to host").length - 1);
        assertNothingChanged();
    }

    @Test
    void on_a_healthy_cluster_it_checks_whether_a_restore_would_be_allowed() {
        start(HEALTHY);
        recover("--yes").mustEnd("healthy", 0);
        account.cloud().fault(Fault.next(100, "CreateVolume", Fault.Kind.DENIED));
        assertEquals(List.of("CHECK_FAILED EC2 dry runs"), recover().refusals());
        assertNothingChanged();
    }

    @Test
    void a_healthy_cluster_without_snapshots_is_not_ready() {
        start(THREE);
        assertEquals(Set.of("CHECK_FAILED snapshot set"), Set.copyOf(recover().refusals()));
    }

    @Test
    void it_stops_if_the_survivor_is_lost_after_the_confirmation() {
        start(LOST);
        nodes.afterCall =
                called -> {
                    if (called.equals("stop_etcd")) {
                        account.deleteVolumes(List.of(main("a")));
                    }
                };
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--yes").errors());
        Harness.Ran again = recover("--yes").mustEnd("refused", 20);
        assertEquals(List.of(), account.made());
        Harness.Ran ran = recover("--yes", "--plan", again.planId()).mustEnd("done", 0);
        assertTrue(ran.json().at("/recovery/revision_goes_back").asBoolean());
    }

    @Test
    void a_newer_S3_backup_needs_the_plan_id() {
        World old = THREE.plus(Worlds.set("old", THREE, Instant.now().minus(Duration.ofDays(1))));
        start(old.without(main("a")).without(main("b")).without(main("c")).plus(backupOfNow()));
        Harness.Ran asked = recover("--yes").mustEnd("refused", 20);
        assertTrue(asked.warnings().contains("BACKUP_NEWER"), asked.shown());
        assertNothingChanged();
        recover("--yes", "--plan", asked.planId()).mustEnd("done", 0);
    }

    @Test
    void a_backup_of_the_restored_data_is_not_offered_as_newer() {
        start(LOST);
        World.StoredObject backup = backupOfNow();
        nodes.afterCall =
                called -> {
                    if (called.equals("start_all")) {
                        put(backup);
                    }
                };
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertEquals("older", ran.json().at("/recovery/s3_backup").asText());
    }

    private void put(World.StoredObject object) {
        try (S3Client s3 =
                S3Client.builder()
                        .httpClientBuilder(UrlConnectionHttpClient.builder())
                        .region(Region.EU_CENTRAL_1)
                        .endpointOverride(account.cloud().endpoint())
                        .forcePathStyle(true)
                        .build()) {
            s3.putObject(
                    request -> request.bucket(object.bucket()).key(object.key()),
                    RequestBody.fromString(object.text()));
        }
    }

    @Test
    void a_step_without_effect_is_not_repeated() {
        start(LOST);
        nodes.ineffective.add("stop_etcd");
        assertEquals(List.of("STEP_REPEATS"), recover("--yes").mustEnd("partial", 21).errors());
        assertEquals(1, nodes.calls.stream().filter("stop_etcd"::equals).count());
    }

    @Test
    void without_a_snapshot_set_it_saves_the_survivor_and_asks() {
        start(THREE.without(main("b")).without(main("c")));
        Harness.Ran ran = recover("--yes").mustEnd("partial", 21);
        assertEquals(List.of("DECISION_NEEDED"), ran.errors());
        assertTrue(ran.next().get(0).contains("--export"), ran.shown());
        assertFalse(nodes.calls.contains("stop_etcd"));
    }

    @Test
    void another_plan_id_is_refused() {
        start(LOST);
        assertEquals(List.of("PLAN_DIFFERS"), recover("--yes", "--plan", "0".repeat(12)).errors());
        assertNothingChanged();
    }

    @Test
    void its_IAM_policy_allows_the_whole_recovery() {
        start(LOST);
        String policy = recover("--iam-policy", "--state-store", "s3://my-kops-state").out();
        String ofNodes =
                "{\"Effect\":\"Allow\",\"Action\":\"ec2:AttachVolume\",\"Resource\":\"*\"}";
        account.cloud().policy(policy.replaceFirst("\\[", "[" + ofNodes + ","));
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.shown().contains("not authorized"), ran.shown());
    }
}
