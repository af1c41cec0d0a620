package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import static support.RestoreFixture.C;

import nodes.Call;
import nodes.Hook;
import nodes.Member;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.RestoreFixture;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Diagnosis and repairs, from the answers that {@link CausesOnNodesTest} recorded on real nodes.
 */
@Tag("ci")
class CausesTest extends RecoverFixture {
    private static final String NODE_A = Worlds.instanceId(C, "a");
    private static final String NODE_B = Worlds.instanceId(C, "b");
    private static final String NODE_C = Worlds.instanceId(C, "c");

    private void replay(String name) throws IOException {
        replay(HEALTHY, name);
    }

    private void replay(World world, String name) throws IOException {
        start(world);
        String node = "";
        for (String line : recording(name)) {
            if (line.startsWith("# ")) {
                node = line.substring(2);
                // The member ids of the model do not fit a recorded status.
                nodes.host(node).reported.addAll(List.of("main.members=", "events.members="));
            } else if (!line.matches("[^=]*(\\.state|\\.tokens|-urls)=.*")) {
                nodes.host(node).reported.add(line);
            }
        }
        for (Member member : nodes.members("main")) {
            if (member.host().reported.contains("main.process=")) {
                if (name.matches(".*-(damaged|removed)")) {
                    damage(member.name());
                } else {
                    member.pod().isCrashing = true;
                }
            }
        }
        // The recording ends with the repair. That of another damaged member still applies.
        nodes.on("set_aside", "switch_member", "disarm_here")
                .after(call ->
                        nodes.members("main").stream()
                                .filter(member -> !member.disk().isDamaged())
                                .forEach(member -> member.host().reported.clear()));
    }

    private static List<String> recording(String name) throws IOException {
        return Files.readAllLines(
                Checkout.root().resolve("tests/recovery/causes/" + name + ".txt"));
    }

    @Test
    void a_damaged_key_is_set_aside_and_no_member_is_replaced() {
        start(HEALTHY);
        nodes.member("main", "c").pod().isCrashing = true;
        nodes.host(NODE_C).reported.add(main("c") + ".damaged_keys=pki/old/peers/me");
        nodes.on("set_files_aside")
                .after(call -> {
                    assertEquals(
                            List.of(main("c"), "pki/old/peers/me.key", "pki/old/peers/me.crt"),
                            call.arguments());
                    forgetReported();
                    nodes.member("main", "c").pod().isCrashing = false;
                });
        assertEquals(
                List.of("KEY_DAMAGED"), recover().mustEnd("degraded", 21).texts("causes", "code"));
        recover(confirming()).mustEnd("done", 0);
        assertEquals("set_files_aside start_etcd start_api_servers", calls());
        assertNoKeyLost("main");
    }

    private void edit(String node, String regex, String replacement) {
        nodes.host(node).reported.replaceAll(line -> line.replaceAll(regex, replacement));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    certificate-expired | 20 | CERTIFICATE_EXPIRED  | etcd-client.crt expired on | do-not-restore.md, Expired certificates
                    kubelet-stopped     | 21 | POD_NOT_RUNNING      | kubelet is not running     | A pod does not start
                    version-missing     | 21 | ETCD_VERSION_MISSING | unknown etcd version       | before-maintenance.md
                    peers-unreachable   | 21 | PEERS_UNREACHABLE    | dial tcp                   | Peers are unreachable
                    disk-full           | 21 | DISK_FULL            | has 0 of                   | do-not-restore.md, A volume is full
                    member-removed      | 21 | MEMBER_REMOVED       | permanently removed        | --yes --plan
                    unknown             | 21 | CAUSE_UNKNOWN        | unable to parse private    | Rule out other causes
                    one-damaged         | 21 | MEMBER_DAMAGED       | invalid database           | --yes --plan
                    two-damaged         | 20 | MEMBER_DAMAGED       | invalid database           | --yes --plan
                    quota-exceeded      | 21 | QUOTA_EXCEEDED       | alarm NOSPACE              | --yes --plan
                    """)
    void the_cause_is_named_with_its_evidence_and_the_next_step(
            String name, int exit, String code, String evidence, String next) throws IOException {
        replay(name);
        Harness.Ran ran = recover();
        assertEquals(exit, ran.code(), ran.shown());
        assertEquals(Set.of(code), Set.copyOf(ran.texts("causes", "code")));
        assertTrue(ran.texts("causes", "evidence").get(0).contains(evidence), ran.shown());
        assertTrue(ran.next().get(0).contains(next), ran.shown());
        assertTrue(ran.json().get("evidence").isString(), "the logs are saved");
        assertNothingChanged();
    }

    @ParameterizedTest
    @CsvSource({"one-damaged, MEMBER_DAMAGED", "disk-full, DISK_FULL"})
    void the_screen_says_the_cause_once_and_fits_in_30_lines(String name, String code)
            throws IOException {
        replay(THREE, name);
        nodes.on("last_entries").answer(); // In the recording, the WAL is intact.
        Harness.Ran ran = recover("-o", "table");
        List<String> lines = (ran.err() + ran.out()).lines().toList();
        assertEquals(1, lines.stream().filter(line -> line.contains(code)).count(), ran.shown());
        assertTrue(ran.out().lines().toList().get(2).startsWith("Cause"), ran.out());
        assertTrue(lines.size() <= 30, ran.shown());
    }

    @Test
    void on_a_terminal_no_error_comes_before_the_cause() throws IOException {
        replay("disk-full");
        Harness.Ran ran = harness().onTerminal().recover(nodes);
        assertEquals(21, ran.code(), ran.shown());
        assertTrue(ran.out().contains("DISK_FULL"), ran.shown());
        assertFalse(ran.err().contains("Error:"), ran.shown());
        assertTrue(recover().err().contains("Error:"), "a log still gets the error");
    }

    @Test
    void old_errors_in_the_log_of_a_serving_member_are_no_finding() throws IOException {
        replay("healthy-with-old-errors");
        recording("one-damaged").stream()
                .filter(line -> line.startsWith("main.log="))
                .forEach(nodes.host(NODE_C).reported::add);
        assertEquals(List.of(), recover().mustEnd("healthy", 0).texts("causes", "code"));
    }

    @Test
    void a_log_line_condemns_no_member_whose_copy_starts() throws IOException {
        replay("one-damaged");
        disk(main("c")).change(data -> data.damaged(Set.of()));
        nodes.member("main", "c").pod().isCrashing = true;
        Harness.Ran ran = recover().mustEnd("degraded", 21);
        assertEquals(List.of("CAUSE_UNKNOWN"), ran.texts("causes", "code"));
        assertTrue(ran.texts("causes", "evidence").get(0).startsWith("Its files are intact."));
        assertEquals(0, ran.json().get("rebuilds").size());
    }

    @ParameterizedTest
    @CsvSource({
        "main.manager=.*, main.manager=, MEMBER_DAMAGED",
        "main.log=.*, main.log=something new, MEMBER_DAMAGED",
        "free_kib=.*, free_kib=12, DISK_FULL"
    })
    void damaged_files_are_replaced_whatever_the_log_says_unless_the_volume_is_full(
            String regex, String replacement, String code) throws IOException {
        replay("one-damaged");
        edit(NODE_C, regex, replacement);
        Harness.Ran ran = recover().mustEnd("degraded", 21);
        assertEquals(List.of(code), ran.texts("causes", "code"));
        assertEquals(code.equals("MEMBER_DAMAGED"), !ran.json().get("rebuilds").isEmpty());
    }

    @ParameterizedTest
    @CsvSource({"invalid database, MEMBER_DAMAGED", "fatal error: fault, FILES_UNCHECKED"})
    void a_node_that_cannot_check_the_files_says_why_and_only_an_unmistakable_error_counts(
            String error, String code) {
        start(HEALTHY);
        damage("c");
        nodes.member("main", "c").pod().damageLog = error;
        nodes.on("check_files").fail("a trial needs 900 MiB on the volume");
        Harness.Ran ran = recover().mustEnd("degraded", 21);
        assertEquals(List.of(code), ran.texts("causes", "code"));
        assertEquals(code.equals("FILES_UNCHECKED"), ran.out().contains("900 MiB"));
        assertEquals(code.equals("MEMBER_DAMAGED"), !ran.json().get("rebuilds").isEmpty());
    }

    @Test
    void no_files_leave_the_node_of_a_damaged_member_alongside_a_quorum() {
        start(HEALTHY);
        damage("c");
        Hook fetch = nodes.on("fetch_member", "fetch_wal", "fetch_database");
        recover(confirming()).mustEnd("done", 0);
        assertFalse(fetch.hasApplied());
    }

    @Test
    void a_damaged_member_that_crashes_while_it_is_asked_stops_no_recovery() {
        start(HEALTHY);
        damage("c");
        nodes.host(NODE_C).reported.add("main.error=error reading from server: EOF");
        nodes.on("set_aside").after(call -> forgetReported());
        recover(confirming()).mustEnd("done", 0);
        assertNoKeyLost("main");
    }

    @Test
    void a_denied_attachment_is_named() {
        start(HEALTHY.withVolume(main("c"), World.Volume::detached));
        nodes.host(NODE_C)
                .reported
                .add(
                        "main.log=W0101 00:00:00 1 mounter.go:336] Error attaching volume: UnauthorizedOperation");
        assertEquals(List.of("NODE_DENIED"), recover().texts("causes", "code"));
    }

    @Test
    void no_member_is_removed_while_etcd_manager_cannot_store_a_backup() {
        start(HEALTHY);
        damage("c");
        String[] command = confirming();
        nodes.host(NODE_A)
                .reported
                .add("main.failed_upload=error copying backup to storage: AccessDenied");
        Harness.Ran ran = recover(command).mustEnd("refused", 20);
        assertTrue(ran.err().contains("cannot store a backup"), ran.shown());
        assertNothingChanged();
    }

    @Test
    void an_expired_certificate_is_the_cause_of_an_isolation_only_if_it_is_a_peers()
            throws IOException {
        replay("peers-unreachable");
        String expired = "x509: certificate has expired or is not yet valid";
        nodes.host(NODE_C)
                .reported
                .add("main.log=rejected connection on client endpoint: " + expired);
        assertEquals(List.of("PEERS_UNREACHABLE"), recover().texts("causes", "code"));
        edit(NODE_C, "dial tcp [^\"]*", expired);
        assertEquals(List.of("CERTIFICATE_EXPIRED"), recover().texts("causes", "code"));
        edit(NODE_C, expired, expired + ": current time 1 is before 2");
        assertEquals(List.of("NODE_CLOCK_BEHIND"), recover().texts("causes", "code"));
        edit(NODE_C, expired, "x509: certificate signed by unknown authority");
        assertEquals(List.of("PEER_UNTRUSTED"), recover().texts("causes", "code"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    INVALID_DOWNGRADE   | invalid downgrade; server version is lower than determined cluster version
                    WAL_ENTRY_TOO_LARGE | failed to read WAL, cannot be repaired: wal: max entry size limit exceeded
                    MEMBER_DAMAGED      | panic: tocommit(90) is out of range [lastIndex(80)]
                    MEMBER_DAMAGED      | d7c7ea2241059884 found data inconsistency with peers
                                    OUT_OF_MEMORY       | etcd process exited (error=<nil>, state=signal: killed)
                                    OUT_OF_MEMORY       | fatal error: runtime: out of memory
                                    DISK_SLOW           | slow fdatasync
                                    NODE_DENIED         | error refreshing control store: AccessDenied
                                    NODE_CLOCK_BEHIND   | x509: certificate has expired or is not yet valid: current time 2020-01-01 is before 2026-01-01
                    DATABASE_LOCKED     | db file is flocked by another process, or taking too long
                    """)
    void only_damage_is_repaired(String code, String line) {
        start(HEALTHY);
        nodes.member("main", "c").pod().isCrashing = true;
        nodes.host(NODE_C)
                .reported
                .addAll(
                        List.of(
                                "main.process=",
                                "main.log=" + line,
                                "main.log=simple token is not cryptographically signed",
                                "main.log=etcd process exited"));
        Harness.Ran ran = recover();
        assertEquals(List.of(code), ran.texts("causes", "code"));
        assertEquals(List.of(line), ran.texts("causes", "evidence"));
        assertEquals(code.equals("MEMBER_DAMAGED"), !ran.json().get("rebuilds").isEmpty());
    }

    @Test
    void a_crashing_pod_shows_its_own_error_in_full() {
        start(HEALTHY);
        nodes.member("main", "c").pod().isCrashing = true;
        String error = "flag provided but not defined:" + " -no-such-flag".repeat(12);
        nodes.host(NODE_C)
                .reported
                .addAll(
                        List.of(
                                "kubelet=active",
                                "main.manifest=yes",
                                "main.manager=",
                                "main.process=",
                                "main.log=" + error,
                                "main.kubelet_log=Error syncing pod: CrashLoopBackOff"));
        assertTrue(screen().contains(error));
    }

    @Test
    void a_volume_whose_probe_cannot_run_is_named_in_a_warning() {
        start(HEALTHY);
        Harness.Ran probed = recover();
        assertFalse(probed.warnings().contains("VOLUME_UNPROBED"), probed.shown());

        nodes.host(NODE_A).reported.add(main("a") + ".probe=unknown");

        Harness.Ran unprobed = recover().mustEnd("healthy", 0);
        assertTrue(unprobed.warnings().contains("VOLUME_UNPROBED"), unprobed.shown());
    }

    @Test
    void early_warnings_do_not_change_the_exit_code() throws IOException {
        replay("nearly-full");
        edit(NODE_A, "\"dbSize\":\\d+", "\"dbSize\":1800000000");
        List<String> warnings = recover().mustEnd("healthy", 0).warnings();
        assertTrue(
                warnings.containsAll(
                        List.of("QUOTA_NEAR", "DISK_NEAR_FULL", "CERTIFICATE_EXPIRING")),
                warnings.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"one-damaged", "two-damaged", "quota-exceeded"})
    void a_plain_yes_repairs_nothing_and_leads_to_the_plan(String name) throws IOException {
        replay(name);
        Harness.Ran ran = recover("--yes");
        assertTrue(ran.errors().contains("LOSS_NOT_CONFIRMED"), ran.shown());
        assertEquals(recover().planId(), ran.planId());
        assertNothingChanged();
    }

    @Test
    void a_damaged_member_is_saved_and_replaced_while_the_others_serve() throws IOException {
        replay("one-damaged");
        nodes.on(Call::changes).after(call -> assertFalse(nodes.host(NODE_A).isApiStopped));
        recover(confirming()).mustEnd("done", 0);
        assertEquals("pause_etcd set_aside remove_member start_etcd start_api_servers", calls());
        assertEquals(account.before().snapshots().size() + 12, account.now().snapshots().size());
        assertNoKeyLost("main");
    }

    static Stream<String> replacement() {
        return Kills.sample(List.of("pause_etcd", "set_aside", "remove_member", "start_etcd"), 2);
    }

    @ParameterizedTest
    @MethodSource("replacement")
    void a_replacement_continues_after_a_kill(String function) throws IOException {
        replay("one-damaged");
        killAfter(function, confirming());
        recover("--yes").mustEnd("done", 0);
        assertTrue(calls().matches(".*set_aside.*remove_member.*start_etcd.*"), calls());
        assertNoKeyLost("main");
    }

    @ParameterizedTest
    @CsvSource({"1 1 2, MEMBER_DIFFERS", "1 2 3, ''"})
    void a_member_with_different_data_is_replaced_only_if_a_majority_agrees(
            String hashes, String code) {
        start(HEALTHY);
        String[] each = hashes.split(" ");
        nodes.on("data_hashes")
                .answer(
                        NODE_A + " " + each[0] + " 1",
                        NODE_B + " " + each[1] + " 1",
                        NODE_C + " " + each[2] + " 1");
        Harness.Ran plan = recover();
        assertEquals(code, String.join("", Set.copyOf(plan.texts("causes", "code"))));
        assertEquals(!code.isEmpty(), plan.out().contains("replace main/c"), plan.shown());
    }

    @Test
    void no_member_is_replaced_while_the_leading_manager_lacks_the_configured_version()
            throws IOException {
        replay("one-damaged");
        nodes.host(NODE_C).reported.add("etcd_versions=3.5.30");
        String[] command = {"--yes", "--plan", recover().mustEnd("degraded", 21).planId()};
        nodes.host(NODE_A).reported.add("etcd_versions=3.5.30");
        Harness.Ran ran = recover(command).mustEnd("refused", 20);
        assertTrue(ran.refusals().contains("CHECK_FAILED etcd version"), ran.shown());
        assertFalse(screen().contains("Confirm the steps"));
        assertNothingChanged();
    }

    @Test
    void damaged_members_without_a_quorum_get_the_data_of_the_intact_one() throws IOException {
        replay("two-damaged");
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals("[\"b\",\"c\"]", ran.json().at("/recovery/discarded").toString());

        assertNoKeyLost("main");
    }

    @Test
    void if_all_members_are_damaged_the_backup_is_restored_next_to_their_data() throws IOException {
        replay(THREE, "two-damaged");
        List<String> damaged = nodes.host(NODE_C).reported;
        damage("a");
        nodes.host(NODE_A).reported.clear();
        nodes.host(NODE_A)
                .reported
                .addAll(damaged.stream().map(line -> line.replace(main("c"), main("a"))).toList());
        Harness.Ran ran = recover(confirming()).mustEnd("done", 0);
        assertEquals(List.of("s3_backup"), ran.texts("rebuilds", "from"));
        assertTrue(ran.json().get("return_set").isNull(), "damaged data is no way back");
        assertEquals(0, ran.json().get("undo").size());
        assertKeys("main", BACKED_UP, nodes.quorum("main").writes());
    }

    @Test
    void the_alarm_is_disarmed_only_if_the_live_data_fits() throws IOException {
        replay("quota-exceeded");
        Harness.Ran ran = recover(confirming()).mustEnd("partial", 21);
        assertTrue(ran.errors().contains("QUOTA_TOO_SMALL"), ran.shown());
        assertTrue(ran.next().get(0).endsWith("Raise the quota"), ran.shown());
        assertEquals("compact_here compact_here compact_here defragment", calls());

        List.of(NODE_A, NODE_B, NODE_C).forEach(node -> edit(node, "quota=\\d+", "quota=8000000"));
        recover(confirming()).mustEnd("done", 0);
        assertTrue(calls().contains("disarm_here"), calls());
    }

    private void hang(String... hung) {
        Settings settings = RestoreFixture.quick();
        for (String node : hung) {
            settings = settings.impaired(node);
        }
        start(HEALTHY, settings);
        Stream.of(hung).forEach(node -> nodes.host(node).isUnreachable = true);
    }

    @Test
    void a_shutdown_that_hangs_is_skipped() {
        start(HEALTHY, RestoreFixture.quick().instanceChanging(Duration.ofMinutes(2)));
        nodes.host(NODE_C).isUnreachable = true;
        killAfter("request_nodes", confirming("--stop-node", NODE_C));

        List<String> skips =
                nodeStops(account.cloud()).stream()
                        .map(call -> call.parameters().getOrDefault("SkipOsShutdown", "false"))
                        .toList();
        assertEquals(List.of("false", "true"), skips);
    }

    @Test
    void a_hung_node_is_stopped_after_a_confirmation_and_the_recovery_goes_on() {
        hang(NODE_C);
        Harness.Ran ran = recover("--yes").mustEnd("refused", 20);
        assertTrue(ran.next().get(0).endsWith("--stop-node " + NODE_C), ran.shown());
        assertEquals(
                List.of("LOSS_NOT_CONFIRMED"), recover("--stop-node", NODE_C, "--yes").errors());
        assertNothingChanged();

        String ofNodes =
                "{\"Effect\":\"Allow\",\"Action\":\"ec2:AttachVolume\",\"Resource\":\"*\"}";
        String policy = recover("--iam-policy", "--stop-node", NODE_C).out();
        account.cloud().policy(policy.replaceFirst("\\[", "[" + ofNodes + ","));
        recover(confirming("--stop-node", NODE_C)).mustEnd("done", 0);
        assertTrue(calls().startsWith("request_nodes"), calls());
    }

    @Test
    void a_failed_login_alone_does_not_suggest_a_stop() {
        hang();
        nodes.host(NODE_C).isUnreachable = true;
        assertFalse(recover().mustEnd("refused", 20).shown().contains("--stop-node"));
    }

    @Test
    void no_stop_is_suggested_if_no_node_accepts_the_login() {
        hang(NODE_A, NODE_B, NODE_C);
        assertFalse(recover().mustEnd("refused", 20).shown().contains("--stop-node"));
    }

    @Test
    void a_node_that_a_serving_quorum_needs_is_not_stopped() {
        hang(NODE_C);
        nodes.host(NODE_B).reported.addAll(List.of("main.serves=", "main.process="));
        assertFalse(recover().shown().contains("--stop-node"));
        Harness.Ran ran = recover(confirming("--stop-node", NODE_C)).mustEnd("refused", 20);
        assertTrue(ran.refusals().contains("CHECK_FAILED stop node"), ran.shown());
        assertEquals("running", account.now().instance(NODE_C).state());
    }

    @Test
    void a_wrong_clock_is_not_blamed_on_IAM() {
        start(HEALTHY);
        nodes.on("can_detach")
                .fail("DetachVolume dry run failed for vol-1: An error occurred (AuthFailure)");
        reportOnAllNodes("time=" + account.cloud().clock().now().plusSeconds(600).getEpochSecond());

        String shown = recover().mustEnd("refused", 20).shown();

        assertTrue(
                shown.contains("this machine's clock") && !shown.contains("--iam-policy"), shown);
    }

    @Test
    void nodes_that_may_be_a_quorum_by_themselves_are_stopped_only_if_they_are_impaired() {
        hang();
        nodes.host(NODE_A).reported.addAll(List.of("main.serves=", "events.serves="));
        Harness.Ran ran = recover("--stop-node", NODE_B, "--stop-node", NODE_C);
        assertTrue(ran.refusals().contains("CHECK_FAILED stop node"), ran.shown());
    }

    @Test
    void an_instance_of_another_cluster_is_not_stopped() {
        hang();
        Harness.Ran ran = recover("--stop-node", "i-0123456789abcdef0").mustEnd("refused", 20);
        assertTrue(ran.err().contains("not a control-plane node"), ran.err());
    }
}
