package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import data.MemberFiles;

import etcd.EtcdProgram;
import etcd.RunningEtcd;

import image.Flaw;
import image.PackedDatabase;
import image.Revisions;

import node.EtcdClient;
import node.Ports;
import node.Writer;

import nodes.EtcdData;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.recovery.copies.Readings;
import scripts.recovery.observe.Salvaging;

import support.Await;
import support.Checkout;
import support.Processes;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Saves the data of a real etcd from damaged files, with the function that replays them on a node.
 */
class SalvageTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && enter_volume() { cd "$1"; }
            etcd_program() { if [ "$1" = etcd ]; then echo "$SERVER"; else echo "$CLIENT"; fi; }
            sleep() { command sleep 0.1; }
            export ETCDCTL_API=3
            """;
    private static final int PAGE_SIZE = 4096;
    private static final int RECORD_COUNT_OFFSET = 10;
    private static final String FILLER = "v".repeat(100);

    @TempDir private Path folder;
    private EtcdProgram program;
    private RunningEtcd running;
    private EtcdClient client;
    private String url;
    private Path member;

    /** The newest line of etcd on the PATH, unless ETCD_MINOR names one. */
    @BeforeEach
    void startMember() throws Exception {
        String wanted = System.getenv().getOrDefault("ETCD_MINOR", "3.");
        Optional<EtcdProgram> found =
                EtcdProgram.installed().stream()
                        .filter(etcd -> etcd.version().startsWith(wanted))
                        .max(Comparator.comparing(EtcdProgram::minor));
        assumeTrue(found.isPresent(), "etcd is not on the PATH");
        program = found.get();
        member = Files.createDirectory(folder.resolve("member"));
        start(member);
    }

    @AfterEach
    void kill() {
        if (running != null) {
            running.close();
        }
    }

    private void start(Path files) throws Exception {
        url = "http://127.0.0.1:" + Ports.reserve();
        List<String> options =
                List.of(
                        "--data-dir=data",
                        "--listen-client-urls=" + url,
                        "--advertise-client-urls=" + url,
                        "--listen-peer-urls=unix://127.0.0.1:2",
                        "--initial-cluster-token=" + files.getFileName(),
                        "--snapshot-count=100",
                        "--max-snapshots=0",
                        "--heartbeat-interval=10",
                        "--election-timeout=50");
        running =
                RunningEtcd.start(
                        program,
                        files,
                        Files.createTempFile(folder, "etcd", ".log"),
                        options,
                        Map.of());
        client = new EtcdClient(url, Duration.ofSeconds(30));
        Await.until(
                "etcd",
                () -> {
                    try {
                        return client.get("none").isEmpty();
                    } catch (IOException starting) {
                        return false;
                    }
                });
    }

    private Processes.Ended run(String script) throws Exception {
        Path server = program.file();
        Path etcdctl =
                server.resolveSibling(server.getFileName().toString().replace("etcd", "etcdctl"));
        return Processes.run(
                Checkout.root(),
                Map.of("SERVER", server.toString(), "CLIENT", etcdctl.toString(), "URL", url),
                "sh",
                "-c",
                NODE + "cd \"$0\" && " + script,
                folder.toString());
    }

    private void shell(String script) throws Exception {
        Processes.Ended ended = run(script);
        assertEquals(0, ended.code(), script + ended.err());
    }

    private Optional<Path> backUp() throws Exception {
        Path file = Files.createTempFile(folder, "backup", ".gz");
        shell(
                "\"$CLIENT\" --endpoints $URL snapshot save backup && gzip -1 <backup >"
                        + file.getFileName());
        return Optional.of(file);
    }

    private void put(String prefix, int count, String value) throws IOException {
        for (int n = 0; n < count; n++) {
            client.put(prefix + n, value);
        }
    }

    /** A new copy of the killed member's files, as a node sends them. */
    private Path copy() throws Exception {
        shell(
                "rm -rf copy && mkdir -p copy/data && for index in '' 0; do member_files member . $index | tar -xzf - -C copy/data || exit; done");
        return folder.resolve("copy");
    }

    private Readings.Salvaged join(Path files, Optional<Path> base) throws Exception {
        shell("rm -rf etcd-ops db");
        return Salvaging.join(files, program.version(), base, folder.resolve("etcd-ops/inbox"));
    }

    /**
     * The keys and values that would be staged. Throws a {@link Flaw} if recover would fall back.
     */
    private Map<String, String> restore(Readings.Salvaged saved) throws Exception {
        Path packed = saved.files().path();
        if (Files.isDirectory(packed)) {
            Processes.Ended replay = run("replay_inbox . any >result.gz");
            if (replay.code() != 0) {
                throw Flaw.damaged(replay.err());
            }
            packed = folder.resolve("result.gz");
        }
        Salvaging.verify(packed, saved.position().index());
        PackedDatabase.unpack(packed, folder.resolve("db"));
        Map<String, String> state = new TreeMap<>();
        Revisions.read(
                folder.resolve("db"),
                write ->
                        state.compute(
                                write.key(),
                                (key, old) ->
                                        write.isDeletion()
                                                ? null
                                                : new String(
                                                        write.value(), StandardCharsets.UTF_8)));
        return state;
    }

    @Tag("ci")
    @Test
    void a_member_that_is_killed_under_writers_loses_no_acknowledged_key() throws Exception {
        killUnderWriters(2);
    }

    @Tag("slow")
    @Test
    void ten_kills_lose_no_acknowledged_key() throws Exception {
        killUnderWriters(10);
    }

    private void killUnderWriters(int times) throws Exception {
        List<String> acknowledged = new ArrayList<>();
        for (int round = 0; round < times; round++) {
            Optional<Path> backup;
            Writer writer = Writer.start("/" + round + "/", List.of(url), 3);
            try (writer) {
                Await.until("writes", () -> writer.acks().size() > 20);
                backup = backUp();
                int before = writer.acks().size();
                Await.until("later writes", () -> writer.acks().size() > before + 150);
                kill();
            }
            writer.acks().forEach(ack -> acknowledged.add(ack.key()));
            Path files = copy();
            Files.write(MemberFiles.database(files), new byte[100]);
            Readings.Salvaged saved = join(files, backup);
            assertTrue(saved.isWhole() && saved.writes() >= 140, saved.toString());
            assertTrue(restore(saved).keySet().containsAll(acknowledged), "round " + round);
            start(member);
        }
    }

    @Tag("ci")
    @Test
    void transactions_deletions_leases_and_compactions_are_rolled_forward() throws Exception {
        String writes =
                """
                ask() { "$CLIENT" --endpoints $URL "$@"; }
                create() { printf 'mod("%s") = "0"\\n\\nput %s %s\\n\\n\\n' $1 $1 $2 | ask txn; }
                ask put gone v && ask del gone && ask compact $(ask put KEY v -w json | jq .header.revision) &&
                  ask put KEY-leased v --lease $(ask lease grant 900 | cut -d ' ' -f 2) && create KEY-new first && create KEY-new refused
                """;
        shell(writes.replace("KEY", "early"));
        Optional<Path> backup = backUp();
        shell(writes.replace("KEY", "late"));
        kill();
        assertEquals(
                "{early=v, early-leased=v, early-new=first, late=v, late-leased=v, late-new=first}",
                restore(join(member, backup)).toString());
    }

    /** etcd 3.7 starts from the last Raft snapshot in the WAL, and older ones from their files. */
    @Tag("ci")
    @ParameterizedTest
    @ValueSource(strings = {"true", "rm member/data/member/snap/*.snap"})
    void a_backup_is_rolled_forward_whatever_the_Raft_snapshots_are(String damage)
            throws Exception {
        put("/early-", 110, "v");
        Optional<Path> backup = backUp();
        put("/late-", 110, "v");
        kill();
        shell(damage);
        assertEquals(220, restore(join(member, backup)).size());
    }

    @Tag("ci")
    @Test
    void puts_that_the_quota_alarm_has_rejected_do_not_count_against_a_backup() throws Exception {
        put("/early-", 3, "v");
        alarm("ACTIVATE");
        assertThrows(IOException.class, () -> client.put("/rejected", "v"));
        Optional<Path> backup = backUp();
        alarm("DEACTIVATE");
        put("/late-", 1, "v");
        kill();
        assertEquals(
                Set.of("/early-0", "/early-1", "/early-2", "/late-0"),
                restore(join(member, backup)).keySet());
    }

    @Tag("ci")
    @Test
    void a_database_with_one_damaged_meta_page_can_be_restored() throws Exception {
        put("/key-", 3, "v");
        client.commit();
        put("/later-", 1, "v");
        client.commit();
        kill();
        shell(
                "rm -r member/data/member/wal && dd if=/dev/zero of=member/data/member/snap/db count=1 conv=notrunc");
        assertTrue(restore(join(member, Optional.empty())).containsKey("/key-2"));
        shell(restorer() + " snapshot status db");
    }

    private String restorer() {
        return program.minor().matches("3.[45]")
                ? "\"$CLIENT\""
                : "\"${SERVER%/*}/etcdutl${SERVER##*/etcd}\"";
    }

    private void alarm(String action) throws IOException {
        client.ask(
                "/v3/maintenance/alarm",
                new ObjectMapper()
                        .createObjectNode()
                        .put("action", action)
                        .put("memberID", client.status().id())
                        .put("alarm", "NOSPACE"));
    }

    @Tag("ci")
    @Test
    void a_backup_from_between_a_restore_and_its_first_write_is_rolled_forward() throws Exception {
        put("/restored-", 3, "v");
        backUp();
        kill();
        shell(
                "rm -r member/data && "
                        + restorer()
                        + " snapshot restore backup --data-dir member/data --initial-cluster-token new");
        start(member);
        Optional<Path> backup = backUp();
        put("/late-", 2, "v");
        kill();
        assertEquals(5, restore(join(member, backup)).size());
    }

    private void assertRefused(Optional<Path> backup, String reason) {
        kill();
        String why = assertThrows(Flaw.class, () -> join(member, backup)).getMessage();
        assertTrue(why.contains(reason), why);
    }

    @Tag("ci")
    @Test
    void the_backup_of_another_cluster_is_refused() throws Exception {
        put("/same-", 10, "v");
        kill();
        start(Files.createDirectory(folder.resolve("other")));
        put("/same-", 5, "v");
        assertRefused(backUp(), "does not list the WAL's member");
    }

    /** Both histories have the same ids and terms. */
    @Tag("ci")
    @ParameterizedTest
    @CsvSource({
        "put /abandoned v, the WAL lacks the database's newest writes",
        "lease grant 900, the database lacks the WAL's write"
    })
    void a_backup_from_a_history_that_a_restore_abandoned_is_refused(String command, String reason)
            throws Exception {
        put("/common-", 5, "v");
        kill();
        start(copy());
        shell(
                "for n in 1 2 3; do \"$CLIENT\" --endpoints $URL "
                        + command
                        + "; done; \"$CLIENT\" --endpoints $URL del /common-0");
        Optional<Path> backup = backUp();
        kill();
        start(member);
        put("/restored-", 10, "v");
        assertRefused(backup, reason);
    }

    @Tag("slow")
    @Test
    void a_WAL_must_reach_back_to_the_backup() throws Exception {
        put("/early-", 5, "v");
        Optional<Path> early = backUp();
        shell(
                "for n in $(seq 47); do head -c 1400000 /dev/zero | \"$CLIENT\" --endpoints $URL put /large; done");
        put("/middle-", 110, "v");
        Optional<Path> recent = backUp();
        put("/late-", 1, "v");
        kill();
        shell("rm member/data/member/wal/0000000000000000-*.wal");
        assertRefused(early, "the WAL lacks the entries");
        assertTrue(restore(join(member, recent)).containsKey("/late-0"));
    }

    @Tag("ci")
    @Test
    void an_etcd_that_hangs_is_ended() throws Exception {
        Processes.Ended ended =
                run(
                        """
                        mkdir -p etcd-ops/inbox && SERVER=$PWD/hang CLIENT=$PWD/ask
                        printf '#!/bin/sh\\ntrap "" TERM; echo $$ >pid; exec sleep 9999' >hang
                        printf '#!/bin/sh\\nuntil [ -s pid ]; do sleep 0.1; done; false' >ask
                        chmod +x hang ask && ! replay_inbox . any 0 && [ ! -e /proc/$(cat etcd-ops/inbox/pid) ]
                        """);
        assertTrue(
                ended.code() == 0 && ended.err().contains("has not replayed the copy within"),
                ended.err());
    }

    @Tag("ci")
    @Test
    void random_damage_ends_in_a_real_state_or_a_fallback() throws Exception {
        damageRandomly(8);
    }

    @Tag("slow")
    @Test
    void much_random_damage_ends_in_a_real_state_or_a_fallback() throws Exception {
        damageRandomly(100);
    }

    /** etcd would apply the WAL from its start, and mix old values into the newer data. */
    @Tag("ci")
    @Test
    void a_database_that_has_lost_its_raft_index_is_refused() throws Exception {
        writeHistory(new ArrayList<>(List.of(Map.of())), 5);
        backUp();
        kill();
        Path files = copy();
        Path database = MemberFiles.database(files);
        String bytes = Files.readString(database, StandardCharsets.ISO_8859_1);
        String damaged = bytes.replace("consistent_index", "consistent_xxxxx");
        Files.writeString(database, damaged, StandardCharsets.ISO_8859_1);
        Flaw refused = assertThrows(Flaw.class, () -> join(files, Optional.empty()));
        assertTrue(refused.getMessage().contains("Raft index"), refused.getMessage());
    }

    private void damageRandomly(int seeds) throws Exception {
        List<Map<String, String>> states = new ArrayList<>(List.of(Map.of()));
        writeHistory(states, 30);
        Optional<Path> backup = backUp();
        writeHistory(states, 60);
        backUp(); // This commits the database, so that the damage can hit its pages.
        kill();
        Map<String, Integer> results = new TreeMap<>();
        for (int seed = 0; seed < seeds; seed++) {
            shell("truncate -s 100000 member/data/member/wal/*.wal");
            Path files = copy();
            Random random = new Random(seed);
            boolean isUnprotected = seed % 3 != 0 && damage(MemberFiles.database(files), random);
            if (seed % 3 != 1) {
                damage(files.resolve("data/member/wal/" + EtcdData.SEGMENT), random);
            }
            for (Optional<Path> base : List.of(backup, Optional.<Path>empty())) {
                String result = outcome(files, base, states);
                assertTrue(
                        !result.equals("wrong") || base.isEmpty() && isUnprotected,
                        "seed "
                                + seed
                                + ", with "
                                + base.map(Path::toString).orElse("its own database"));
                results.merge(
                        (base.isEmpty() ? "own database, " : "backup, ") + result, 1, Integer::sum);
            }
        }
        System.err.println(results);
        assertTrue(
                results.containsKey("backup, complete")
                        && results.containsKey("own database, real state"),
                results.toString());
    }

    private String outcome(Path files, Optional<Path> base, List<Map<String, String>> states)
            throws Exception {
        try {
            Readings.Salvaged saved = join(files, base);
            int found = states.lastIndexOf(restore(saved));
            if (saved.isWhole()) {
                return found == states.size() - 1 ? "complete" : "wrong";
            }
            return found >= 0 ? "real state" : "wrong";
        } catch (Flaw refused) {
            return "fallback";
        }
    }

    private void writeHistory(List<Map<String, String>> states, int writes) throws IOException {
        for (int n = 0; n < writes; n++) {
            Map<String, String> state = new TreeMap<>(states.get(states.size() - 1));
            String key = "/key-" + states.size() % 23;
            if (n % 7 == 3) {
                client.delete(key);
                state.remove(key);
            } else {
                state.put(key, FILLER + states.size());
                client.put(key, state.get(key));
            }
            states.add(state);
        }
    }

    /**
     * Overwrites up to a page with noise or zeros. Returns whether that began in a key, a value or
     * a page's number of records, which bbolt does not protect.
     */
    private static boolean damage(Path file, Random random) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int[] used = IntStream.range(0, bytes.length).filter(at -> bytes[at] != 0).toArray();
        int start = used[random.nextInt(used.length)];
        byte[] noise = new byte[Math.min(1 << random.nextInt(13), bytes.length - start)];
        // Zeros up to the end of a WAL cannot be told from a shorter WAL.
        if (random.nextBoolean() || start + noise.length > used[used.length - 1]) {
            random.nextBytes(noise);
        }
        boolean isText =
                Pattern.compile("(?s)/key-\\d+|v+\\d+|consistent_index.{8}")
                        .matcher(new String(bytes, StandardCharsets.ISO_8859_1))
                        .results()
                        .anyMatch(text -> text.start() <= start && start < text.end());
        System.arraycopy(noise, 0, bytes, start, noise.length);
        Files.write(file, bytes);
        return isText || start % PAGE_SIZE == RECORD_COUNT_OFFSET;
    }
}
