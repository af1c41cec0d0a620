package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import account.Instance;

import cluster.VolumeHealth;

import etcd.EtcdProgram;
import etcd.RunningEtcd;

import node.EtcdClient;
import node.Ports;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeParser;
import scripts.recovery.state.EtcdStatus;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.Node;
import scripts.recovery.state.NodeMember;
import scripts.recovery.state.NodeVolume;

import support.Await;
import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Each program that a reading function of {@code runbooks/on-a-node.sh} calls fails in turn. The
 * answer must be the same, or unknown.
 */
@Tag("ci")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FailingProgramsTest {
    private static final String NODE =
            """
            . "$CHECKOUT/runbooks/on-a-node.sh" || exit
            MANIFESTS=$HERE/manifests ASIDE=$HERE/aside RECORD=$HERE/record LOCK=$HERE/lock PROBES=$HERE/probes
            PATH=$HERE/stubs:$HERE/programs:$PATH
            mount_points() { echo "$HERE/master-vol-1"; }
            fatal_error() { :; } # etcd 3.4 prints the time in it
            log_file() { echo "$HERE/$ETCD.log"; }
            etcd_ports() { [ $ETCD != main ] || echo "$PORT"; }
            manager_processes() { echo 1; }
            find_runtime() { RUNTIME=ctr; }
            ask_api_server() { false; }
            any_etcd_program() { echo "$1"; }
            # The wait for a trial that cannot be asked takes ten minutes.
            uptime_seconds() { if [ -e "$HERE/failed" ] && [ -n "$limit" ]; then echo "$limit"; else echo 0; fi; }
            """;

    /** The data is copied, so that the copy stands still. main serves, and events has exited. */
    private static final String FILES =
            """
            cd master-vol-1 && mkdir -p data-trashcan etcd-ops/staged/next pki/live/peers && cp -R data/live data/still &&
            rm -f data/still/member/wal/*.tmp && truncate -s 1M data/still/member/wal/*.wal && cp -R data/still data-trashcan/old &&
            cp -R data/still data/damaged && for wal in data/damaged/member/wal/*.wal; do echo garbage 1<>$wal; done &&
            echo "$STATE" | base64 -d | tee state >etcd-ops/state-before-next && echo live >etcd-ops/accepted &&
            echo {} | tee "$RECORD" >etcd-ops/recovery-vol-1 && echo 100 run machine 7 ann >"$LOCK" &&
            openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=a -keyout pki/live/peers/me.key -out pki/live/peers/me.crt &&
            mkdir "$MANIFESTS" && echo --backup-store=s3://store --cluster-name=etcd >"$MANIFESTS/etcd-main.manifest" &&
            echo '] etcd process exited (datadir data)' >../events.log
            """;

    /** For these, 1 is an answer. */
    private static final Map<String, Integer> STATUS_OF_FAILURE =
            Map.of("grep", 2, "pgrep", 3, "tar", 2);

    @TempDir static Path folder;
    private final Map<String, String> env = new HashMap<>();
    private final Map<String, Path> installed = new TreeMap<>();
    private RunningEtcd etcd;

    @BeforeAll
    void start() throws Exception {
        List<EtcdProgram> all = EtcdProgram.installed();
        assumeFalse(all.isEmpty(), "etcd is not on the PATH");
        EtcdProgram newest = all.get(all.size() - 1);
        Path server = newest.file();
        script("programs/etcd", "exec '" + server + "' \"$@\"");
        script(
                "programs/etcdctl",
                "exec '"
                        + server.resolveSibling(
                                server.getFileName().toString().replace("etcd", "etcdctl"))
                        + "' \"$@\"");
        script("programs/systemctl", "echo activating; exit 3");
        script("programs/journalctl", ":");
        // The functions look for a process named etcd, and for etcdctl next to it.
        script("bundle/etcdctl", "exec etcdctl \"$@\"");
        Path bundled =
                Files.copy(
                        server, folder.resolve("bundle/etcd"), StandardCopyOption.COPY_ATTRIBUTES);
        int port = Ports.reserve();
        String url = "http://127.0.0.1:" + port;
        etcd =
                RunningEtcd.start(
                        new EtcdProgram(bundled, newest.version()),
                        folder,
                        folder.resolve("main.log"),
                        List.of("--advertise-client-urls=" + url),
                        Map.of(
                                "ETCD_LISTEN_CLIENT_URLS",
                                url,
                                "ETCD_LISTEN_PEER_URLS",
                                "http://127.0.0.1:" + Ports.reserve(),
                                "ETCD_DATA_DIR",
                                folder + "/master-vol-1/data/live"));
        env.putAll(
                Map.of(
                        "CHECKOUT",
                        Checkout.root().toString(),
                        "HERE",
                        folder.toString(),
                        "PORT",
                        "" + port,
                        "STATE",
                        new ManagerState("live", "3.5.0").encode(List.of())));
        Await.until("etcd", () -> run("answers_read").code() == 0);
        EtcdClient client = new EtcdClient(url, Duration.ofSeconds(60));
        new Clients().write(client, 20);
        client.commit();
        Processes.Ended prepared = run(FILES);
        assertEquals(0, prepared.code(), prepared.err());
        run("for word in $(tr -cs a-z0-9 '\\n' <\"$CHECKOUT/runbooks/on-a-node.sh\" | sort -u); do command -v $word; done")
                .out()
                .lines()
                .filter(line -> line.startsWith("/"))
                .map(Path::of)
                .forEach(file -> installed.put(file.getFileName().toString(), file));
        installed.put("etcdctl", folder.resolve("programs/etcdctl"));
    }

    @AfterAll
    void stop() {
        if (etcd != null) {
            etcd.close();
        }
    }

    private static void script(String name, String text) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        Files.writeString(file, "#!/bin/sh\n" + text + "\n");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwx------"));
    }

    private Processes.Ended run(String command) throws Exception {
        return Processes.run(folder, env, "sh", "-c", NODE + command);
    }

    /** For each program that the command starts: its name, its folder and its arguments. */
    private List<String> callsOf(String command) throws Exception {
        for (Map.Entry<String, Path> program : installed.entrySet()) {
            script(
                    "stubs/" + program.getKey(),
                    "printf '%%s\\0' \"%s $PWD $*\" >>\"$HERE/called\"; exec '%s' \"$@\""
                            .formatted(program.getKey(), program.getValue()));
        }
        run(command);
        List<String> calls = List.of(Files.readString(folder.resolve("called")).split("\0"));
        removeStubs();
        return calls;
    }

    /** By program, how the command ends if that one fails. */
    private Map<String, Processes.Ended> withEachFailing(String command) throws Exception {
        List<String> called =
                callsOf(command).stream().map(call -> call.split(" ")[0]).distinct().toList();
        Map<String, Processes.Ended> results = new TreeMap<>();
        for (String program : called) {
            script(
                    "stubs/" + program,
                    ": >\"$HERE/failed\"; echo broken >&2; exit "
                            + STATUS_OF_FAILURE.getOrDefault(program, 1));
            results.put(program, run(command));
            removeStubs();
        }
        return results;
    }

    private static void removeStubs() throws Exception {
        Processes.run(
                folder, "rm", "-rf", "stubs", "called", "failed", "master-vol-1/etcd-ops/trial");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    last_entries vol-1 still                                ; 0  ; od
                    last_entries vol-1 damaged                              ; 65 ; awk
                    find_entries vol-1 still 9 999                          ; 0  ; sha256sum
                    check_files vol-1 still any                             ; 0  ; etcd
                    check_files vol-1 damaged any                           ; 65 ; stat
                    wal_file vol-1 still 1 >out && cksum <out               ; 0  ; sort
                    member_files vol-1 still >out && cksum <out             ; 0  ; find
                    list_keys /                                             ; 0  ; etcdctl
                    page_checksums 9                                        ; 0  ; base64
                    key_checksums 9 /                                       ; 0  ; tr
                    hash_pages 9                                            ; 0  ; head
                    hash_keys 9                                             ; 0  ; sha256sum
                    empty_volumes                                           ; 0  ; find
                    damaged_keys master-vol-1                               ; 0  ; base64
                    etcd_process                                            ; 0  ; pgrep
                    """)
    void a_function_gives_the_same_answer_or_fails(String command, int code, String oneProgram)
            throws Exception {
        Processes.Ended usual = run(command);
        assertEquals(code, usual.code(), usual.toString());

        Map<String, Processes.Ended> results = withEachFailing(command);

        assertTrue(results.containsKey(oneProgram), results.keySet().toString());
        results.values().removeIf(ended -> !Set.of(0, 65).contains(ended.code()));
        results.values().removeIf(ended -> ended.code() == code && ended.out().equals(usual.out()));
        assertEquals(Map.of(), results, usual.toString());
    }

    @Test
    void each_fact_about_a_node_is_the_same_or_unread() throws Exception {
        String command = "describe_here main events && echo temporary_key_user=";
        Map<String, Optional<?>> usual = facts(run(command));
        assertTrue(usual.values().stream().allMatch(Optional::isPresent), usual.toString());

        Map<String, Processes.Ended> results = withEachFailing(command);

        assertTrue(
                results.keySet().containsAll(List.of("od", "awk", "stat", "etcdctl", "systemctl")),
                results.keySet().toString());
        results.forEach((program, ended) -> {
            Map<String, Optional<?>> wrong = facts(ended);
            wrong.entrySet()
                    .removeIf(fact ->
                            fact.getValue().isEmpty()
                                    || fact.getValue().equals(usual.get(fact.getKey())));
            assertEquals(Map.of(), wrong, program);
        });
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "describe_here main events",
                "remove_empty_keys",
                "set_trashcan_aside",
                "save_files",
                "last_entries vol-1 still"
            })
    void no_program_touches_a_volume_that_hangs(String command) throws Exception {
        String hanging =
                """
                mkdir -p "$PROBES" && exec 5>"$PROBES/vol-1.lock" && flock 5
                probe_volume() { echo hangs; }
                commits() { false; }
                """;

        assertEquals(
                List.of(),
                callsOf(hanging + command).stream()
                        .filter(call -> call.contains(folder + "/master-vol-1"))
                        .toList());
    }

    /** Without those that change from one look to the next. */
    private static Map<String, Optional<?>> facts(Processes.Ended ended) {
        NodeCommands.Exit exit =
                ended.code() == 0 ? NodeCommands.Exit.SUCCESS : NodeCommands.Exit.FAILURE;
        Instance instance = new Instance("i-1", "running", "", "", "", Map.of(), Instant.EPOCH);
        Node node =
                NodeParser.parse(
                        instance,
                        List.of("main", "events"),
                        new NodeCommands.Output(
                                exit, ended.out().lines().toList(), ended.err().lines().toList()));
        Map<String, Optional<?>> facts = new TreeMap<>();
        facts.put(
                "machine",
                node.machine()
                        .ifRead()
                        .map(each ->
                                List.of(
                                        each.hasBooted(),
                                        each.hasFailedRoot(),
                                        each.lock(),
                                        each.record())));
        if (node.failure().isPresent()) {
            return facts;
        }
        NodeVolume volume = node.volumes().get("vol-1");
        facts.put(
                "health",
                Optional.of(volume.health()).filter(health -> health != VolumeHealth.UNKNOWN));
        facts.put(
                "files",
                volume.files()
                        .ifRead()
                        .map(each ->
                                List.of(
                                        each.isEmpty(),
                                        each.stateFile(),
                                        each.statesBefore(),
                                        each.directories(),
                                        each.space().staged(),
                                        each.certificates(),
                                        each.keyFaults(),
                                        each.record())));
        NodeMember main = node.member("main");
        facts.put("runs", Optional.of(main.runs()));
        facts.put("service", main.service().ifRead());
        facts.put("pod", main.pod().ifRead());
        facts.put("revision", main.status().ifRead().map(EtcdStatus::revision));
        facts.put("peers", main.process().flatMap(each -> each.peers().ifRead()));
        NodeMember events = node.member("events");
        facts.put("log", events.diagnostics().ifRead().map(any -> events.hasExited()));
        return facts;
    }
}
