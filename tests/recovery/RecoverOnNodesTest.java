package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdManagers;
import etcd.EtcdProgram;

import node.PracticeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.Settings;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Harness;
import support.Processes;
import support.SharedClasses;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Runs recover as a process against nodes with the real etcd-manager, and prints its output. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class RecoverOnNodesTest {
    private static final List<String> ETCDS = List.of("main", "events");
    private static final String ALL_KEYS = "/early /late";

    @TempDir private Path folder;
    private Optional<PracticeCluster> cluster = Optional.empty();
    private final Map<String, String> env = new HashMap<>();

    @AfterEach
    void close() throws Exception {
        if (cluster.isPresent()) {
            cluster.get().close();
        }
    }

    @Test
    void two_main_volumes_are_lost() throws Exception {
        start("three-masters");
        recover().mustEnd("healthy", 0);
        cause("lose b c");
        Harness.Ran plan = recover("-o", "table");
        assertEquals(0, plan.code(), plan.shown());
        assertEquals(0, recover("--yes", "-o", "table").code());
        assertRecovered(ALL_KEYS);
    }

    @Test
    void kops_update_has_replaced_two_lost_volumes_with_blank_ones() throws Exception {
        start("three-masters");
        cause(
                """
                lose b c && blank_volume b && blank_volume c
                are_attached() { [ "$(attached_volumes $(nodes) | wc -l)" = 3 ]; }
                wait_until 300 are_attached
                """);
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void an_expired_client_certificate_is_not_taken_for_a_lost_quorum() throws Exception {
        start("single-master");
        shell(
                """
                on_node $(nodes) 'cd /srv/kubernetes/kube-apiserver &&
                    ca=/etc/kubernetes/pki/etcd-manager-main/etcd-clients-ca &&
                    openssl req -config /dev/null -new -key etcd-client.key -subj /CN=etcd-client |
                    openssl x509 -req -CA $ca.crt -CAkey $ca.key -days -1 -out etcd-client.crt'
                """);
        assertTrue(
                recover("--yes")
                        .mustEnd("refused", 20)
                        .refusals()
                        .contains("CHECK_FAILED etcdctl"));
    }

    @Test
    void a_survivor_that_restarted_without_a_quorum_answers_nobody() throws Exception {
        start("three-masters");
        cause(
                "lose b c && on_node $(nodes eu-central-1a) 'restart_here etcd && within 60 find_etcd'");
        assertTrue(recover().mustEnd("planned", 0).out().contains("no_answer"));
    }

    @Test
    void kops_update_has_replaced_one_lost_volume_under_an_older_etcd_manager() throws Exception {
        start("three-masters", EtcdManagers.WITHOUT_REPLACEMENT);
        cause(
                "lose c && blank_volume c && wait_until 300 on_node $(nodes eu-central-1c) 'empty_volumes | grep .'");
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @ParameterizedTest
    @ValueSource(strings = {EtcdManagers.WITHOUT_REPLACEMENT, EtcdManagers.NEWEST})
    void one_node_is_lost_with_both_volumes(String manager) throws Exception {
        start("three-masters", manager);
        cause("lose_both c");
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void main_and_events_are_lost_together() throws Exception {
        start("three-masters");
        cause("lose_both b && lose_both c");
        recover("--yes").mustEnd("done", 0);
        assertRecovered(ALL_KEYS);
    }

    @Test
    void a_single_node_is_restored_from_a_snapshot_set() throws Exception {
        start("single-master");
        cause("lose a");
        Harness.Ran ran = recover("--yes").mustEnd("done", 0);
        assertTrue(ran.json().at("/recovery/revision_goes_back").asBoolean(), ran.shown());
        assertRecovered("/early");
    }

    @Test
    void it_continues_after_being_killed_at_each_step() throws Exception {
        start("three-masters");
        cause("lose b c");
        Set<String> begun = new HashSet<>();
        int kills = 0;
        Processes.Started run = launch("--yes");
        while (!run.process().waitFor(50, TimeUnit.MILLISECONDS)) {
            if (begun.addAll(steps(run))) {
                List<ProcessHandle> children = run.process().descendants().toList();
                run.process().destroyForcibly();
                children.forEach(ProcessHandle::destroyForcibly);
                System.err.println(run.end().err() + "[killed]");
                kills++;
                run = launch("--yes");
            }
        }
        ended(run).mustEnd("done", 0);
        assertTrue(kills >= 7, "killed at " + begun);
        assertRecovered(ALL_KEYS);
    }

    private static List<String> steps(Processes.Started run) throws Exception {
        return Files.readAllLines(run.err()).stream()
                .filter(line -> line.startsWith("Step "))
                .map(line -> line.replaceFirst("Step .*?]", ""))
                .toList();
    }

    private void start(String name) throws Exception {
        start(name, EtcdManagers.NEWEST);
    }

    /** One key is written before the snapshot set, and one after it. */
    private void start(String name, String managerVersion) throws Exception {
        Path manager = EtcdManagers.needs(managerVersion);
        assumeTrue(
                EtcdProgram.installed().stream().anyMatch(e -> e.minor().matches("3\\.[56]")),
                "etcd 3.5 or 3.6 is not on the PATH");
        for (String tool : List.of("aws", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed");
        }
        World world = Worlds.named(name);
        Settings settings = Settings.defaults().snapshotTakes(Duration.ofSeconds(1));
        PracticeCluster started =
                PracticeCluster.withEtcd(
                        world, settings, Optional.empty(), Optional.of(manager), "", line -> {});
        cluster = Optional.of(started);
        env.putAll(
                new CommandRunner(started.cloud(), world, started.userEnvironment(Worlds.CLUSTER))
                        .settings());
        env.put("INCIDENTS", folder.toString());
        put("/early");
        started.sync();
        ended(launchScript("SnapshotAll", "--set", "night-1")).mustEnd("done", 0);
        put("/late");
    }

    private void put(String key) throws Exception {
        for (String etcd : ETCDS) {
            shell("ETCD=" + etcd + " on_any_node etcdctl --command-timeout 60s put " + key + " v");
        }
    }

    private void cause(String incident) throws Exception {
        shell(incident.strip() + " && wait_until 300 nodes_have_booted");
    }

    private void assertRecovered(String keysOfMain) throws Exception {
        for (String node : shell("nodes").split("\\s+")) {
            String read = " on_node " + node + " etcdctl get --prefix --keys-only / | xargs";
            assertEquals(keysOfMain, shell("ETCD=main" + read), node);
            assertEquals(ALL_KEYS, shell("ETCD=events" + read), node);
            assertFalse(shell("on_node " + node + " pod_processes kube-apiserver").isEmpty());
        }
    }

    private String shell(String script) throws Exception {
        String load = ". runbooks/commands.sh && . tests/rehearsal/incidents/.incident\n";
        Map<String, String> variables = new HashMap<>(env);
        variables.put("EVIDENCE", folder.toString());
        Processes.Ended ended =
                Processes.run(Checkout.root(), variables, "sh", "-c", load + script);
        assertEquals(0, ended.code(), script + "\n" + ended.out() + ended.err());
        return ended.out().strip();
    }

    private Harness.Ran recover(String... options) throws Exception {
        return ended(launch(options));
    }

    private Processes.Started launch(String... options) throws Exception {
        return launchScript("Recover", options);
    }

    private Processes.Started launchScript(String script, String... options) throws Exception {
        List<String> words = new ArrayList<>(SharedClasses.java());
        words.add("scripts." + script);
        words.addAll(List.of(options));
        return Processes.start(Checkout.root(), env, words.toArray(String[]::new));
    }

    private static Harness.Ran ended(Processes.Started run) throws Exception {
        Processes.Ended ended = run.end();
        System.err.println(ended.err() + (ended.out().startsWith("{") ? "" : ended.out()));
        return new Harness.Ran(ended.code(), ended.out(), ended.err());
    }
}
