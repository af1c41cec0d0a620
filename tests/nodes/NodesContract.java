package nodes;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import practice.StateStore;
import practice.Worlds;

import scripts.recovery.nodes.Answers;
import scripts.recovery.nodes.NodeCommands;
import scripts.recovery.nodes.NodeCommands.Exit;
import scripts.recovery.state.ListedKeys;
import scripts.recovery.state.ManagerState;
import scripts.recovery.state.MemberUrls;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * What recover relies on when it calls the shell functions. All tests share one cluster of three
 * members, and each leaves it healthy.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class NodesContract {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final String A = node("a");
    private static final String B = node("b");
    private static final String C = node("c");
    private static final String ALL = String.join(" ", A, B, C);
    private static final String RUN = "run-1";

    @TempDir Path folder;

    abstract NodeCommands nodes();

    /** Writes a key to main. */
    abstract void put(String key) throws Exception;

    private static String node(String member) {
        return Worlds.instanceId(Worlds.CLUSTER, member);
    }

    private static String volume(String member) {
        return Worlds.volumeId(Worlds.CLUSTER, "main", member);
    }

    private static String onVolume(String member, String function) {
        return "call_node " + node(member) + " " + function + " " + volume(member);
    }

    private NodeCommands.Output call(Map<String, String> more, List<String> words) {
        Map<String, String> variables =
                new HashMap<>(
                        Map.of("ETCD", "main", "ETCD_OPS_RUN", RUN, "EVIDENCE", folder.toString()));
        variables.putAll(more);
        return nodes().run(variables, words);
    }

    private List<String> ends(Exit exit, Map<String, String> variables, Object... words) {
        String line = Stream.of(words).map(String::valueOf).collect(Collectors.joining(" "));
        NodeCommands.Output output = call(variables, List.of(line.split(" ")));
        assertEquals(exit, output.exit(), line + "\n" + output);
        return output.data();
    }

    private List<String> run(Object... words) {
        return ends(Exit.SUCCESS, Map.of(), words);
    }

    private void fails(Object... words) {
        ends(Exit.FAILURE, Map.of(), words);
    }

    private void keepsWaiting(Object... words) {
        ends(Exit.STILL_WAITING, Map.of("ETCD_OPS_WAITED", "0"), words);
    }

    /** A missing value counts as an empty one here. */
    private UnaryOperator<String> describe(String member) {
        Map<String, String> values = new HashMap<>();
        run("describe_node", node(member), "--no-wait main").stream()
                .map(line -> line.split("=", 2))
                .filter(pair -> pair.length == 2)
                .forEach(pair -> values.put(pair[0], pair[1]));
        return name -> values.getOrDefault(name.replace("VOLUME", volume(member)), "");
    }

    private ManagerState state() {
        return VolumeFunctions.parseState(describe("a").apply("VOLUME.state"));
    }

    private long revision() throws IOException {
        return new ObjectMapper()
                .readTree(describe("a").apply("main.status"))
                .at("/0/Status/header/revision")
                .asLong();
    }

    private List<MemberUrls> urls() {
        UnaryOperator<String> node = describe("a");
        List<MemberUrls> urls = new ArrayList<>();
        for (String member : NAMES) {
            String name = node.apply("main.cluster-name") + "-" + member;
            UnaryOperator<String> url =
                    kind ->
                            node.apply("main." + kind + "-urls")
                                    .replace("__name__", name + node.apply("main.dns-suffix"));
            urls.add(
                    new MemberUrls(
                            name,
                            url.apply("peer"),
                            url.apply("client"),
                            url.apply("quarantine-client")));
        }
        return urls;
    }

    private List<String> keysOf(String member) throws IOException {
        Path file = folder.resolve(member + ".gz");
        run("fetch_database", file, node(member));
        return EtcdData.keysInBackup(file);
    }

    @AfterEach
    void the_cluster_is_healthy() {
        run("wait_until 60 same_data", ALL);
    }

    @Test
    void a_serving_member_is_described_and_compared() throws Exception {
        put("/compared");
        run("wait_until 60 same_data", ALL);
        UnaryOperator<String> node = describe("b");
        for (String name : List.of("identified", "booted", "main.serves", "main.manifest")) {
            assertEquals("yes", node.apply(name), name);
        }
        for (String name :
                List.of(
                        "runtime",
                        "main.manager",
                        "main.process",
                        "main.created",
                        "main.kube_system",
                        "VOLUME.free_kib")) {
            assertNotEquals("", node.apply(name), name);
        }
        assertEquals(StateStore.backups(Worlds.CLUSTER, "main"), node.apply("main.store"));
        assertEquals("", node.apply("empty_volumes"));
        ManagerState state = state();
        assertTrue(node.apply("VOLUME.started").contains(state.token()));

        long revision = revision();
        List<String> hashes = run("data_hashes", revision, ALL);
        assertEquals(
                List.of(A, B, C),
                hashes.stream().map(line -> line.split(" ")[0]).sorted().toList());
        assertEquals(1, hashes.stream().map(line -> line.split(" ", 2)[1]).distinct().count());
        assertEquals(
                run("call_node", A, "page_checksums", revision),
                run("call_node", B, "page_checksums", revision));
        assertEquals(
                run("call_node", A, "key_checksums", revision, "/"),
                run("call_node", B, "key_checksums", revision, "/"));
        ListedKeys listed =
                Answers.keys(call(Map.of(), NodeCommands.onNode(A, "list_keys", "")).data())
                        .orElseThrow();
        assertEquals(revision, listed.revision());
        assertEquals("/compared", listed.writes().get(listed.writes().size() - 1).key());
        String known = run(onVolume("a", "known_members"), state.token(), 2380).toString();
        urls().forEach(member -> assertTrue(known.contains('"' + member.peer() + '"'), known));
        assertEquals(List.of("bump"), run("call_node", A, "restore_support", state.version()));
    }

    @Test
    void checks_copies_and_maintenance_keep_the_keys() throws Exception {
        put("/maintained");
        for (String line :
                List.of(
                        "check_tools",
                        "can_detach " + volume("a"),
                        "nodes_have_booted",
                        "have_mounted " + A,
                        "save_logs " + A,
                        "save_members " + A,
                        "call_node " + A + " log_here 3",
                        "call_nodes " + A + " -- sync",
                        "call_node " + A + " compact_here " + revision(),
                        "defragment " + A,
                        "call_node " + A + " disarm_here")) {
            run(line);
        }
        assertTrue(keysOf("a").contains("/maintained"));
    }

    @Test
    void a_locked_node_stores_the_record_and_refuses_other_runs() {
        assertEquals(Exit.SUCCESS, lock(600, RUN, "laptop-1"));
        assertEquals(
                Exit.SUCCESS,
                call(Map.of(), NodeCommands.onNodes(List.of(A), "write_record", "e30=")).exit());
        UnaryOperator<String> node = describe("a");
        assertTrue(node.apply("lock").matches("\\d+ run-1 laptop-1 7 ann@one"), node.apply("lock"));
        assertEquals(
                List.of("e30=", "e30="),
                List.of(node.apply("record"), node.apply("VOLUME.record")));

        assertEquals(Exit.FAILURE, lock(600, "run-2", "laptop-2"));
        ends(Exit.FAILURE, Map.of("ETCD_OPS_RUN", "run-2"), "pause_etcd", A);
        assertEquals("yes", describe("a").apply("main.serves"));
        assertEquals(Exit.SUCCESS, lock(0, RUN, "laptop-1"));
        assertEquals(Exit.SUCCESS, lock(0, "run-2", "laptop-2"));
        assertEquals(Exit.SUCCESS, lock(0, RUN, "laptop-1"));
    }

    private Exit lock(int seconds, String run, String machine) {
        String[] holder = {Integer.toString(seconds), run, machine, "7", "ann@one"};
        List<String> words = NodeCommands.onNodes(List.of(A), "take_lock", holder);
        return call(Map.of("ETCD_OPS_RUN", ""), words).exit();
    }

    @Test
    void the_files_of_a_running_member_are_not_changed() {
        ManagerState state = state();
        String other = new ManagerState("other", state.version()).encode(urls());
        fails(onVolume("a", "set_aside"));
        fails(onVolume("a", "switch_member"), "other", other);
        fails(onVolume("a", "revert_member"), state.token());
        fails(onVolume("a", "write_first_state"), other);
        assertEquals(state, state());
    }

    @Test
    void a_members_files_are_replayed_unless_they_are_damaged() throws Exception {
        put("/replayed");
        put("/last");
        ManagerState state = state();
        run("fetch_wal", folder, A, volume("a"), state.token());
        try (InputStream wal = new GZIPInputStream(Files.newInputStream(folder.resolve("1.gz")))) {
            assertTrue(
                    new String(wal.readNBytes(1 << 20), StandardCharsets.ISO_8859_1)
                            .contains("/replayed"));
        }
        run("fetch_member", folder, A, volume("a"), state.token());
        Path replayed = folder.resolve("replayed.gz");
        run(onVolume("b", "keep_replay_programs"), state.version());
        run("replay_member", folder, replayed, B, volume("b"), state.version());
        assertTrue(EtcdData.keysInBackup(replayed).contains("/replayed"));

        Files.writeString(folder.resolve("data/member/snap/db"), "noise".repeat(10_000));
        ends(
                Exit.COPY_UNUSABLE,
                Map.of(),
                "replay_member",
                folder,
                replayed,
                B,
                volume("b"),
                state.version());
    }

    @Test
    void the_files_of_a_stopped_member_are_checked_and_left_as_they_are() throws Exception {
        put("/checked");
        ManagerState state = state();
        run("pause_etcd", C);
        List<String> answer = run(onVolume("c", "check_files"), state.token(), state.version());
        assertTrue(
                answer.stream().anyMatch(line -> line.matches("applied=\\d+")), answer.toString());
        assertTrue(
                answer.stream().anyMatch(line -> line.matches("revision=\\d+")), answer.toString());
        ends(Exit.COPY_UNUSABLE, Map.of(), onVolume("c", "check_files"), "gone", state.version());
        run("start_all", ALL);
        assertTrue(keysOf("c").contains("/checked"));
    }

    @Test
    void staged_data_serves_only_after_a_quorum_is_switched_to_it() throws Exception {
        run("stop_api_servers", ALL);
        put("/before-the-copy");
        Path copy = folder.resolve("copy.gz");
        run("fetch_database", copy, A);
        put("/after-the-copy");
        ManagerState old = state();
        List<MemberUrls> urls = urls();
        String state = new ManagerState("new", old.version()).encode(urls);
        String peers =
                urls.stream()
                        .map(each -> each.name() + "=" + each.peer())
                        .collect(Collectors.joining(","));
        for (String member : NAMES) {
            MemberUrls own = urls.get(NAMES.indexOf(member));
            run(
                    "stage_database",
                    copy,
                    node(member),
                    volume(member),
                    old.version(),
                    "new",
                    1_000_000,
                    own.name(),
                    own.peer(),
                    peers);
        }
        assertTrue(keysOf("a").contains("/after-the-copy"));

        run("pause_etcd", ALL);

        run(onVolume("a", "switch_member"), "new", state);
        assertEquals(
                old, VolumeFunctions.parseState(describe("a").apply("VOLUME.state-before-new")));
        run(onVolume("a", "revert_member"), "new");
        assertEquals(old, state());
        NAMES.forEach(member -> run(onVolume(member, "switch_member"), "new", state));
        UnaryOperator<String> stopped = describe("a");
        assertEquals(Set.of(old.token(), "new"), Set.of(stopped.apply("VOLUME.tokens").split(" ")));
        assertEquals(old.token(), stopped.apply("VOLUME.started"));
        assertEquals(
                "",
                stopped.apply("main.manager")
                        + stopped.apply("main.process")
                        + stopped.apply("api_server"));

        run("start_etcd", ALL);
        run("wait_for_members", ALL);
        assertEquals("", describe("a").apply("api_server"));
        assertEquals(1_000_000, revision());
        List<String> keys = keysOf("c");
        assertTrue(
                keys.contains("/before-the-copy") && !keys.contains("/after-the-copy"),
                keys.toString());
        run(onVolume("a", "discard_staged"));
        run("start_api_servers", ALL);
        run("wait_until 120 api_servers_ready", ALL);
    }

    @Test
    void an_empty_member_joins_after_its_removal_and_not_through_a_wait() throws Exception {
        put("/before-the-loss");
        MemberUrls lost = urls().get(2);
        run("pause_etcd", C);
        run(onVolume("c", "set_aside"));
        keepsWaiting("start_all", ALL);
        assertEquals(volume("c"), describe("c").apply("empty_volumes"));
        String known = run(onVolume("a", "known_members"), state().token(), 2380).toString();
        assertTrue(known.contains(lost.peer()), known);

        run("pause_etcd", C);
        run("wait_until 60 remove_member", A, lost.name(), lost.peer());
        run("start_etcd", C);
        run("wait_for_members", ALL);
        assertTrue(keysOf("c").contains("/before-the-loss"));
    }

    @Test
    void a_survivor_answers_only_once_an_empty_member_has_taken_over_a_lost_one() throws Exception {
        put("/before-the-outage");
        String state = state().encode(urls());
        run("pause_etcd", A, B);
        run("stop_etcd", C);
        assertEquals("", describe("c").apply("VOLUME.free_kib"), "the volume is detached");
        run(onVolume("b", "set_aside"));
        run("start_etcd", A, B);
        keepsWaiting("wait_for_leader", A, B);
        UnaryOperator<String> survivor = describe("a");
        assertNotEquals("", survivor.apply("main.process"));
        assertFalse(
                survivor.apply("main.status").contains("revision"), survivor.apply("main.status"));

        run(onVolume("b", "write_first_state"), state);
        run("start_quorum", A, B);
        run("start_all", ALL);
        assertTrue(keysOf("b").contains("/before-the-outage"));
    }
}
