package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import nodes.Call;
import nodes.Hook;
import nodes.SimulatedNodes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Fault;
import practice.Refusal;
import practice.World;
import practice.Worlds;

import support.Harness;
import support.RestoreFixture;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The decisions of recover, with nodes that are simulated. */
@Tag("ci")
class RecoverTest extends RecoverFixture {
    /** Only the functions that wait for the same data show it. */
    private void differUnnoticed() {
        disk(main("a")).hasWrongValue = true;
        nodes.on("data_hashes").fail();
        nodes.on("wait_for_members").fail("main: the members have DIFFERENT DATA");
    }

    private void isolateMain() {
        nodes.hosts().forEach(host -> host.pod("main").isIsolated = true);
    }

    /** Returns the hook of the calls that give main time to elect a leader. */
    private Hook beLeaderlessAtFirst() {
        Predicate<Call> waits = call -> !call.arguments().contains("--no-wait");
        nodes.on(call -> call.is("describe_node") && !waits.test(call))
                .after(call ->
                        List.of("main.serves=", "main.read_skipped=yes").forEach(call.output()));
        return nodes.on(call -> call.is("describe_node") && waits.test(call));
    }

    @Test
    void the_plan_shows_the_data_loss_and_changes_nothing() {
        start(LOST);
        String plan = recover("-o", "table").out();
        for (String part : List.of("Recovery point", "Data loss", "no leader, revision 3", "5.")) {
            assertTrue(plan.contains(part), part + " in\n" + plan);
        }
        Harness.Ran ran = recover().mustEnd("planned", 0);
        assertTrue(ran.next().get(0).endsWith(" --yes --plan " + ran.planId()), ran.shown());
        assertNothingChanged();
    }

    @Test
    void the_plan_names_lost_and_blank_volumes_as_the_cause() {
        start(HEALTHY.without(main("b")));
        disk(main("c")).setAside();
        assertTrue(
                screen().contains(
                                "Cause main has no quorum: b has no volume, c has a blank volume."),
                screen());
    }

    @Test
    void two_lost_volumes_are_created_and_all_members_are_switched_to_the_survivor() {
        start(LOST);
        Harness.Ran ran = recover("--yes", "--plan", recover().planId()).mustEnd("done", 0);
        assertEquals(
                "stop_api_servers keep_backup start_etcd stage_database stage_database stage_database"
                        + " pause_etcd switch_member switch_member switch_member start_etcd"
                        + " start_api_servers start_api_servers",
                calls());
        SimulatedNodes.ETCDS.forEach(this::assertNoKeyLost);
        assertEquals("none_if_survivor_current", ran.json().at("/recovery/data_loss").asString());
        assertEquals(2, ran.out().split("terraform import").length - 1, ran.out());
        assertTrue(ran.json().get("new_set").isString(), ran.out());
        recover().mustEnd("healthy", 0);
    }

    static Stream<String> functions() {
        return Kills.sample(
                List.of(
                        "keep_backup",
                        "stage_database",
                        "pause_etcd",
                        "switch_member",
                        "api_servers_ready"),
                2);
    }

    @ParameterizedTest
    @MethodSource("functions")
    void the_same_command_continues_after_a_kill(String function) {
        start(LOST);
        String[] command = {"--yes", "--plan", recover().planId()};
        killAfter(function, command);
        Harness.Ran ran = recover(command).mustEnd("done", 0);
        assertEquals(2, account.made().size());
        assertEquals("a", ran.json().at("/recovery/survivors/0").asString(), ran.out());
        assertEquals(2, ran.out().split("terraform import").length - 1, ran.out());
        assertNoKeyLost("main");
    }

    @Test
    void an_unreachable_node_refuses_before_anything_is_stopped() {
        start(LOST);
        nodes.host(Worlds.instanceId(C, "c")).isUnreachable = true;
        Harness.Ran ran = recover("--yes").mustEnd("refused", 20);
        assertTrue(ran.refusals().contains("CHECK_FAILED ssh"), ran.shown());
        assertTrue(ran.next().get(0).endsWith("node-access.md, If a login fails"), ran.shown());
        assertNothingChanged();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deny=ec2:CreateVolume",
                "deny=ec2:CreateTags",
                "deny=ec2:CreateSnapshots",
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
        nodes.member("main", "a")
                .host()
                .reported
                .addAll(List.of("main.serves=yes", "main.kube_system={\"header\":{}}"));
        assertEquals(List.of("QUORUM_ANSWERS"), recover("--yes").mustEnd("refused", 20).errors());
        assertNothingChanged();
    }

    @Test
    void a_node_that_becomes_unreachable_stops_the_next_step() {
        start(LOST);
        nodes.on("keep_backup")
                .after(call -> nodes.host(Worlds.instanceId(C, "c")).isUnreachable = true);
        assertEquals(List.of("CHECK_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertEquals(List.of("stop_api_servers", "keep_backup"), nodes.changes);
    }

    @Test
    void members_with_different_data_are_not_healthy() {
        start(HEALTHY);
        differUnnoticed();
        assertEquals(List.of("ETCD_SILENT"), recover().mustEnd("degraded", 21).errors());
    }

    @Test
    void a_recovery_that_ends_with_different_data_fails() {
        start(LOST);
        differUnnoticed();
        assertEquals(List.of("STEP_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertFalse(nodes.changes.contains("start_api_servers"));
    }

    @Test
    void a_recovery_that_ends_with_different_data_starts_no_further_API_server() {
        start(HEALTHY);
        differUnnoticed();
        nodes.member("main", "c").host().isApiStopped = true;
        assertEquals(List.of("STEP_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertEquals("", calls());
    }

    @Test
    void a_recovery_that_loses_its_leader_at_the_end_fails() {
        start(LOST);
        nodes.on("api_servers_ready").nth(2).after(call -> isolateMain());
        assertEquals(List.of("ETCD_SILENT"), recover("--yes").mustEnd("partial", 21).errors());
    }

    @Test
    void an_API_server_on_a_node_that_does_not_answer_is_reported_as_unknown() {
        start(LOST);
        nodes.on("keep_backup")
                .after(call -> nodes.host(Worlds.instanceId(C, "c")).isUnreachable = true);
        Harness.Ran ran = recover("--yes", "-o", "table");
        assertTrue(ran.out().contains("of 3 nodes, and unknown on 1"), ran.shown());
    }

    @Test
    void healthy_volumes_without_a_leader_are_reported_with_the_logs() {
        start(HEALTHY);
        isolateMain();
        assertEquals(List.of("ETCD_SILENT"), recover("--yes").mustEnd("lost", 20).errors());
        assertEquals(3, recover().out().split("no route to host").length - 1);
        assertEquals(List.of(), nodes.changes);
        assertEquals(List.of(), account.made());
    }

    @Test
    void a_dry_run_that_meets_a_quota_says_so() {
        start(LOST);
        account.cloud().fault(Fault.next(100, "CreateVolume", Fault.Kind.QUOTA));
        String shown = recover("--yes").mustEnd("refused", 20).shown();
        assertTrue(shown.contains("Service Quotas") && !shown.contains("AWS CLI"), shown);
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
    void a_cluster_without_snapshots_is_not_ready_and_its_data_is_still_compared() {
        start(THREE);
        differUnnoticed();
        Harness.Ran ran = recover().mustEnd("refused", 20);
        assertEquals(
                Set.of("CHECK_FAILED snapshot set", "CHECK_FAILED same data"),
                Set.copyOf(ran.refusals()));
        assertTrue(ran.next().get(0).contains("snapshot-all"), ran.shown());
    }

    @Test
    void it_stops_if_the_survivor_is_lost_after_the_confirmation() {
        World three = Worlds.named("three-masters");
        Instant takenAt = Instant.now().minusSeconds(900);
        start(three.plus(Worlds.set("s1", three, takenAt)).without(main("b")).without(main("c")));
        nodes.on("restore_support").answer("restore");
        nodes.on("stop_api_servers").nth(1).after(call -> loseMain("a"));
        assertEquals(List.of("LOSS_NOT_CONFIRMED"), recover("--yes").errors());
        Harness.Ran again = recover("--yes").mustEnd("refused", 20);
        assertEquals(List.of(), account.made());
        Harness.Ran ran = recover("--yes", "--plan", again.planId()).mustEnd("done", 0);
        assertTrue(ran.json().at("/recovery/revision_goes_back").asBoolean());
        assertKeys("main", BACKED_UP, nodes.quorum("main").writes());
    }

    @Test
    void a_survivor_that_is_deleted_after_its_snapshot_needs_no_second_confirmation() {
        start(LOST);
        nodes.on("keep_backup").nth(1).after(call -> loseMain("a"));
        recover("--yes").mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void a_newer_S3_backup_needs_the_plan_id() {
        World old = THREE.plus(Worlds.set("old", THREE, Instant.now().minus(Duration.ofDays(1))));
        start(old.without(main("a")).without(main("b")).without(main("c")).plus(backupOfNow()));
        Harness.Ran asked = recover("--yes").mustEnd("refused", 20);
        assertEquals(recover().planId(), asked.planId());
        assertNothingChanged();
        recover("--yes", "--plan", asked.planId()).mustEnd("done", 0);
    }

    @Test
    void a_backup_of_the_restored_data_is_not_offered_as_newer() {
        start(LOST);
        World.StoredObject backup = backupOfNow();
        nodes.on("start_api_servers").after(call -> put(backup));
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertEquals("older", ran.json().at("/recovery/s3_backup").asString());
    }

    @Test
    void a_step_without_effect_is_not_repeated() {
        start(LOST);
        nodes.on("pause_etcd").answer();
        assertEquals(List.of("STEP_FAILED"), recover("--yes").mustEnd("partial", 21).errors());
        assertEquals(1, nodes.changes.stream().filter("pause_etcd"::equals).count());
    }

    @Test
    void a_member_that_waits_on_an_empty_volume_is_replaced() {
        start(HEALTHY);
        disk(main("c")).setAside();
        Harness.Ran plan = recover("-o", "table");
        assertTrue(plan.out().contains("Replace the lost member main/c"), plan.shown());
        assertTrue(disk(main("c")).isEmpty());
        recover("--yes").mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void a_lost_member_is_removed_only_in_the_step_that_the_plan_lists_for_it() {
        start(HEALTHY.without(main("c")));
        List<String> planned = recover().texts("planned_steps", "does");
        Harness harness = harness();
        int step = planned.indexOf("replace the lost member main/c") + 1;
        nodes.onStep(step, harness).before(call -> nodes.changes.add("["));
        nodes.onStep(step + 1, harness).before(call -> nodes.changes.add("]"));
        assertEquals(
                planned, harness.recover(nodes, "--yes").mustEnd("done", 0).texts("steps", "does"));
        assertEquals(
                "start_etcd [ pause_etcd set_aside remove_member start_etcd ] start_api_servers",
                calls());
        assertEquals(1, planned.stream().filter(does -> does.contains("replace")).count());
        assertNoKeyLost("main");
    }

    @Test
    void a_volume_that_turns_out_to_be_empty_in_the_last_check_is_replaced() {
        start(HEALTHY);
        nodes.member("main", "c").host().isApiStopped = true;
        nodes.on("wait_for_members").nth(1).before(call -> disk(main("c")).setAside());
        recover("--yes").mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void the_check_names_the_page_that_replaces_a_lost_member() {
        start(HEALTHY.without(main("c")));
        Harness.Ran ran = account.verify();
        assertTrue(ran.next().getFirst().contains("one-member-volume-lost.md"), ran.out());
    }

    @Test
    void a_recovery_is_done_only_when_every_API_server_is_ready() {
        start(LOST);
        nodes.host(Worlds.instanceId(C, "b")).isApiUnready = true;
        Harness.Ran ran = recover("--yes").mustEnd("partial", 21);
        assertTrue(ran.out().contains("Failed checks: informer-sync"), ran.out());
        nodes.host(Worlds.instanceId(C, "b")).isApiUnready = false;
        assertEquals(
                List.of("true", "true", "true"),
                recover("--yes").mustEnd("done", 0).texts("nodes", "api_server_ready"));
    }

    @Test
    void a_cluster_with_an_unready_API_server_is_not_healthy() {
        start(HEALTHY);
        nodes.host(Worlds.instanceId(C, "b")).isApiUnready = true;
        assertEquals(List.of("CHECK_FAILED API servers"), recover().refusals());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    etcdctl     | main.error=Error: open etcd-client.crt: no such file | no such file
                    state store | events.store=s3://other/backups/events               | s3://other/
                    ssh         | identified=                                          | instance id
                            volumes     | main.store=                                          | protokube
                    """)
    void what_the_nodes_report_can_refuse_a_recovery(String check, String line, String shown) {
        start(LOST);
        reportOnAllNodes(line);
        Harness.Ran ran =
                recover("--yes", "--state-store", "s3://my-kops-state").mustEnd("refused", 20);
        assertEquals(Set.of("CHECK_FAILED " + check), Set.copyOf(ran.refusals()));
        assertTrue(ran.err().contains(shown), ran.err());
        assertNothingChanged();
    }

    @Test
    void a_dedicated_API_server_node_must_be_reachable() {
        World.Instance model = THREE.instance(Worlds.instanceId(C, "a"));
        Map<String, String> tags = Map.of("KubernetesCluster", C, "k8s.io/role/apiserver", "1");
        String id = Worlds.id("i", "api");
        start(
                LOST.plus(
                        new World.Instance(
                                id,
                                model.zone(),
                                "running",
                                model.rootDevice(),
                                tags,
                                model.launchedAt())));
        Map<String, String> variables = new HashMap<>();
        nodes.on("describe_node").before(call -> variables.putAll(call.variables()));
        assertEquals(List.of(id), recover().mustEnd("planned", 0).texts("api_nodes", "instance"));
        assertEquals("", variables.get("NO_API_NODES"), "the shell functions must look for it");
        nodes.host(id).isUnreachable = true;
        assertTrue(recover("--yes").refusals().contains("CHECK_FAILED ssh"));
        assertNothingChanged();
    }

    @Test
    void the_safety_set_is_protected_and_named_as_the_way_back() {
        start(LOST);
        killAfter("switch_member", "--yes");
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        List<String> kept =
                account.cloud().snapshots().stream()
                        .filter(snapshot -> snapshot.tags().containsKey("etcd-ops/keep-until"))
                        .map(snapshot -> snapshot.tags().get("etcd-ops/set"))
                        .distinct()
                        .toList();
        String newSet = ran.json().get("new_set").asString();
        assertTrue(newSet.startsWith("data-confirmed-") && kept.contains(newSet), kept.toString());
        List<String> safety = kept.stream().filter(set -> !set.equals(newSet)).toList();
        String saved = ran.json().get("return_set").asString();
        assertTrue(safety.contains(saved), kept.toString());
        assertTrue(ran.json().get("undo").toString().contains("--to " + saved), ran.shown());
    }

    @Test
    void the_run_has_the_steps_and_the_numbers_of_its_plan() {
        start(LOST);
        List<String> expected = new ArrayList<>(recover().texts("planned_steps", "does"));
        expected.add(
                expected.indexOf("start the API servers of the quorum") + 1,
                "The Kubernetes API is back.");

        List<String> shown =
                recover("--yes").errLines().stream()
                        .filter(line -> line.matches("(Step \\d+/12|Ready) .*"))
                        .map(line -> line.replaceFirst(".*?] +", ""))
                        .toList();
        assertEquals(expected, shown);
    }

    @Test
    void an_election_is_not_taken_for_a_lost_quorum() {
        start(HEALTHY);
        beLeaderlessAtFirst();
        recover().mustEnd("healthy", 0);
    }

    @Test
    void it_does_not_wait_for_a_lone_member_to_elect_a_leader() {
        start(LOST);
        Hook awaitedRead = beLeaderlessAtFirst();
        recover().mustEnd("planned", 0);
        assertFalse(awaitedRead.hasApplied());
    }

    @Test
    void a_lost_member_is_replaced_while_the_safety_snapshots_are_pending() {
        start(
                THREE.without(main("c")),
                RestoreFixture.quick().snapshotTakes(Duration.ofMinutes(10)));
        killAfter("remove_member", "--yes");
        assertEquals(
                Set.of("pending"),
                Set.copyOf(
                        account.cloud().snapshots().stream().map(World.Snapshot::state).toList()));
    }

    @Test
    void a_survivor_is_read_on_its_node_without_waiting_for_a_snapshot() {
        start(LOST, RestoreFixture.quick().snapshotTakes(Duration.ofMinutes(10)));
        killAfter("start_api_servers", "--yes");
        assertEquals(
                Set.of("pending"),
                account.cloud().snapshots().stream()
                        .filter(snapshot -> !"s1".equals(snapshot.tags().get("etcd-ops/set")))
                        .map(World.Snapshot::state)
                        .collect(Collectors.toSet()));
    }

    @Test
    void the_initialization_rate_applies_to_restored_volumes_and_not_to_empty_ones() {
        start(LOST.without(main("a")).without(Worlds.volumeId(C, "events", "c")));
        recover(confirming("--init-rate", "200")).mustEnd("done", 0);
        List<String> rates =
                account.cloud().journal().stream()
                        .filter(call ->
                                call.action().equals("CreateVolume") && call.outcome().equals("ok"))
                        .map(call ->
                                call.parameters().getOrDefault("VolumeInitializationRate", "none"))
                        .sorted()
                        .toList();
        assertEquals(List.of("200", "200", "none", "none"), rates);
    }

    @Test
    void the_shell_gets_the_addresses_and_the_plan_names_the_access_method() {
        start(LOST);
        reportOnAllNodes("temporary_key_user=ubuntu");
        Map<String, String> variables = new HashMap<>();
        nodes.on("describe_node").before(call -> variables.putAll(call.variables()));
        assertTrue(recover("-o", "table").out().contains("EC2 Instance Connect as ubuntu"));
        String node = Worlds.instanceId(C, "a");
        assertTrue(
                variables
                        .get("KNOWN_NODES")
                        .contains(
                                node
                                        + ".PrivateIpAddress="
                                        + account.cloud().privateAddress(node)));
        recover("--no-instance-connect");
        assertEquals("no", variables.get("INSTANCE_CONNECT"));
    }

    @Test
    void another_plan_id_is_refused() {
        start(LOST);
        assertEquals(List.of("PLAN_DIFFERS"), recover("--yes", "--plan", "0".repeat(12)).errors());
        assertNothingChanged();
    }

    @ParameterizedTest
    @ValueSource(strings = {"--iam-policy", "--iam-policy --state-store s3://my-kops-state"})
    void its_IAM_policy_allows_the_whole_recovery(String options) {
        start(LOST);
        String policy = recover(options.split(" ")).out();
        assertTrue(policy.contains("\"kms:GenerateDataKey\""), "keep_backup writes with SSE-KMS");
        String ofNodes =
                "{\"Effect\":\"Allow\",\"Action\":\"ec2:AttachVolume\",\"Resource\":\"*\"}";
        account.cloud().policy(policy.replaceFirst("\\[", "[" + ofNodes + ","));
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertFalse(ran.shown().contains("not authorized"), ran.shown());
    }

    @Test
    void a_failed_mount_is_named() {
        start(HEALTHY);
        nodes.members("main").forEach(member -> member.pod().cannotMount = true);
        assertEquals(
                Set.of("MOUNT_FAILED"),
                Set.copyOf(recover().mustEnd("lost", 20).texts("causes", "code")));
    }

    @ParameterizedTest
    @CsvSource({"three-masters, true", "kops-1.8, false"})
    void the_table_of_verify_names_recover_first_if_it_applies(String world, boolean applies) {
        start(Worlds.named(world).without(main("b")).without(main("c")));
        String table = account.harness().verify("-o", "table").out();
        assertEquals(applies, table.contains("jbang recover --cluster " + C), table);
        assertTrue(account.verify().next().getFirst().startsWith("# Read runbooks/"), table);
    }

    @Test
    void the_loss_of_all_volumes_is_no_error_once_they_are_restored() {
        World world = RestoreFixture.nodesGone(HEALTHY);
        for (World.Snapshot snapshot : HEALTHY.snapshots()) {
            world = world.without(snapshot.volumeId());
        }
        start(world);
        HEALTHY.instances().forEach(nodes::allowLaunch);
        String store = "--state-store=s3://my-kops-state";
        String plan = recover(store, "-o", "table").out();
        assertFalse(plan.contains("0/0"), plan);
        Harness.Ran ran = recover(store, "--yes", "--plan", recover(store).planId());
        assertEquals(List.of(), ran.mustEnd("done", 0).errors(), ran.shown());
    }

    @Test
    void dry_run_is_explained() {
        start(LOST);
        Harness.Ran ran = harness().recover(nodes::run, "--dry-run", "--yes");
        assertEquals(2, ran.code());
        assertTrue(ran.err().contains("planning is the default"), ran.err());
        assertFalse(ran.err().contains("--yes"), ran.err());
    }
}
