package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import node.PracticeCluster;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

import practice.CommandRunner;
import practice.PracticeFixture;
import practice.StateStore;
import practice.World;
import practice.Worlds;

import support.BootedCluster;
import support.Checkout;
import support.ClusterWatcher;
import support.EtcdManagers;
import support.Harness;
import support.Processes;
import support.RecoveryRules;
import support.SharedClasses;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Nodes with the real etcd-manager, against which commands run as processes. */
@Tag("nodes")
@Execution(ExecutionMode.CONCURRENT)
abstract class OnNodesFixture {
    static final List<String> ETCDS = List.of("main", "events");
    static final String ALL_KEYS = "/early /late";

    @TempDir Path folder;
    private Optional<PracticeCluster> cluster = Optional.empty();
    final Map<String, String> env = new HashMap<>();
    private final WatchedNodes watched = new WatchedNodes(this);
    private final ClusterWatcher watcher = new ClusterWatcher(watched);

    @AfterEach
    void close() throws Exception {
        if (cluster.isPresent()) {
            cluster.get().close();
        }
    }

    void start(String name) throws Exception {
        start(name, EtcdManagers.NEWEST);
    }

    /** One key is written before the snapshot set, and one an hour after it. */
    void start(String name, String managerVersion) throws Exception {
        startWithoutSnapshots(name, managerVersion, "");
        takeSet("night-1");
        putAnHourLater("/late");
    }

    void takeSet(String name) throws Exception {
        cluster().sync();
        watched.tookSet(name);
        ended(launchScript("SnapshotAll", "--set", name)).mustEnd("done", 0);
    }

    /**
     * @param etcdVersion such as 3.5; empty for the newest
     */
    void startWithoutSnapshots(String name, String managerVersion, String etcdVersion)
            throws Exception {
        Path manager = EtcdManagers.needs(managerVersion);
        assumeTrue(
                EtcdProgram.installed().stream().anyMatch(e -> e.minor().matches("3\\.[5-7]")),
                "etcd 3.5 or later is not on the PATH");
        for (String tool : List.of("aws", "jq", "curl")) {
            assumeTrue(PracticeFixture.isInstalled(tool), tool + " is not installed");
        }
        World world = RecoverFixture.withFullSpec(Worlds.named(name), "");
        PracticeCluster started = BootedCluster.start(world, manager, etcdVersion);
        cluster = Optional.of(started);
        env.putAll(
                new CommandRunner(started.cloud(), world, started.userEnvironment(Worlds.CLUSTER))
                        .settings());
        env.put("INCIDENTS", folder.toString());
        env.put("KOPS_STATE_STORE", StateStore.URL);
        put("/early");
        started.sync();
    }

    PracticeCluster cluster() {
        return cluster.orElseThrow();
    }

    void failLaunchesIn(Set<String> zones) {
        cluster().cloud().failLaunchesIn(zones);
    }

    void impair(Set<String> instances) {
        cluster().cloud().impair(instances);
    }

    void put(String key) throws Exception {
        watched.wrote(key);
        for (String etcd : ETCDS) {
            shell("ETCD=" + etcd + " on_any_node etcdctl --command-timeout 60s put " + key + " v");
        }
    }

    /** A member with earlier data, or with none, can then no longer catch up from the Raft log. */
    void putAnHourLater(String key) throws Exception {
        shell("write_for_an_hour " + String.join(" ", ETCDS));
        put(key);
    }

    /** Has etcd-manager take a backup of each etcd cluster, as it does whenever it starts. */
    void backUp() throws Exception {
        for (String etcd : ETCDS) {
            backUp(etcd, "$(nodes)");
        }
    }

    void backUp(String etcd, String nodes) throws Exception {
        shell(
                """
                ETCD=%s running="%s"
                count() { aws s3 ls --recursive "$KOPS_STATE_STORE/$KOPS_CLUSTER_NAME/backups/etcd/$ETCD/" | grep meta | tail -n 1; }
                before=$(count)
                has_new() { [ "$(count)" != "$before" ]; }
                on_nodes 'restart_here etcd' $running && wait_until 300 has_new && wait_until 300 same_data $running
                """
                        .formatted(etcd, nodes));
    }

    void awaitDamage(String nodes) throws Exception {
        shell("wait_until 300 on_nodes 'latest_start | grep -q invalid.database' " + nodes);
    }

    long revision() throws Exception {
        return Long.parseLong(shell("statuses $(nodes) | jq '[.[].header.revision] | max'"));
    }

    /** Shows the plan, and applies it. */
    Harness.Ran confirm(String... options) throws Exception {
        return recover(confirming(options));
    }

    String[] confirming(String... options) throws Exception {
        List<String> words = new ArrayList<>(List.of(options));
        words.addAll(List.of("--yes", "--plan", recover(options).mustEnd("planned", 0).planId()));
        return words.toArray(String[]::new);
    }

    void cause(String incident) throws Exception {
        shell(incident.strip() + " && wait_until 300 nodes_have_booted");
    }

    void assertRecovered(String keysOfMain) throws Exception {
        assertKeys(keysOfMain, ALL_KEYS);
    }

    void assertKeys(String keysOfMain, String keysOfEvents) throws Exception {
        shell("wait_until 60 same_data $(nodes)");
        for (String node : shell("nodes").split("\\s+")) {
            String read = " on_node " + node + " etcdctl get --prefix --keys-only / | xargs";
            assertEquals(keysOfMain, shell("ETCD=main" + read), node);
            assertEquals(keysOfEvents, shell("ETCD=events" + read), node);
            assertFalse(shell("on_node " + node + " pod_processes kube-apiserver").isEmpty());
        }
    }

    String shell(String script) throws Exception {
        String load = ". runbooks/commands.sh && . tests/rehearsal/incidents/.incident\n";
        Map<String, String> variables = new HashMap<>(env);
        variables.put("EVIDENCE", folder.toString());
        // Shells share their routes to the nodes, as the commands in one terminal do.
        variables.put("ETCD_OPS_SSH", Files.createDirectories(folder.resolve("ssh")).toString());
        Processes.Ended ended =
                Processes.run(Checkout.root(), variables, "sh", "-c", load + script);
        assertEquals(0, ended.code(), script + "\n" + ended.out() + ended.err());
        return ended.out().strip();
    }

    Harness.Ran recover(String... options) throws Exception {
        watcher.beforeRun(List.of(options));
        Processes.Started run = launch(options);
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        Future<?> looks =
                timer.scheduleWithFixedDelay(() -> watcher.look("a step"), 1, 1, TimeUnit.SECONDS);
        Harness.Ran ran;
        try {
            ran = ended(run);
            assertFalse(looks.isDone(), "the watcher has failed");
        } finally {
            timer.shutdown();
        }
        watcher.afterRun(ran);
        if (RecoveryRules.hasFinished(ran)) {
            List<String> answer = shell(RecoveryRules.ASK_NODES).lines().toList();
            RecoveryRules.check(RecoveryRules.factsOf(answer), ran, List.of(options));
        }
        return ran;
    }

    Processes.Started launch(String... options) throws Exception {
        return launchScript("Recover", options);
    }

    Processes.Started launchScript(String script, String... options) throws Exception {
        List<String> words = new ArrayList<>(SharedClasses.java());
        words.add("scripts." + script);
        words.addAll(List.of(options));
        return Processes.start(Checkout.root(), env, words.toArray(String[]::new));
    }

    static Harness.Ran ended(Processes.Started run) throws Exception {
        Processes.Ended ended = run.end();
        System.err.println(ended.err() + (ended.out().startsWith("{") ? "" : ended.out()));
        return new Harness.Ran(ended.code(), ended.out(), ended.err());
    }
}
