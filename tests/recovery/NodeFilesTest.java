package recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import image.Revisions.Revision;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import scripts.recovery.nodes.Answers;
import scripts.recovery.state.ListedKeys;
import scripts.recovery.state.ManagerState;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs the functions of {@code runbooks/on-a-node.sh} that stage, switch and abort, on real files
 * with a real etcd. Like etcd-manager, the test starts the data that the state file names.
 */
@Tag("ci")
class NodeFilesTest {
    private static final String NODE =
            """
            . runbooks/on-a-node.sh && cd "$0" || exit
            RECORD=$0/root/recovery LOCK=$0/run/lock
            export ETCDCTL_API=3
            mount_points() { echo "$HERE/master-vol-1"; }
            restore_program() { echo "$RESTORER"; }
            manager_processes() { cat "$HERE/pid" 2>/dev/null || :; }
            pod_processes() { manager_processes; }
            ask() { "$CLIENT" --endpoints unix://127.0.0.1:1 "$@"; }
            etcdctl() { ask "$@"; }
            start() {
                token=$(grep -aoE 'token-[a-z]+' master-vol-1/state) && mkdir -p "master-vol-1/pki/$token" || return
                "$SERVER" --name a --data-dir "master-vol-1/data/$token" --listen-peer-urls unix://127.0.0.1:2 \\
                    --listen-client-urls unix://127.0.0.1:1 --advertise-client-urls unix://127.0.0.1:1 \\
                    --heartbeat-interval 10 --election-timeout 100 >log 2>&1 &
                echo $! >pid && within 60 ask get / >/dev/null 2>&1
            }
            stop() { [ ! -e pid ] || { kill "$(cat pid)" && wait; rm pid; }; }
            trap stop EXIT
            keys() { ask get --prefix --keys-only / | xargs; }
            stage() {
                cp backup "$(open_inbox vol-1)/db" &&
                    stage_member vol-1 any token-new 0 a http://localhost:2380 a=http://localhost:2380 >&2
            }
            """;

    private static final String OLD = new ManagerState("token-old", "3.5.0").encode(List.of());
    private static final String NEW = new ManagerState("token-new", "3.5.0").encode(List.of());

    @TempDir private Path folder;
    private Path volume;

    @BeforeEach
    void mount() throws IOException {
        volume = Files.createDirectory(folder.resolve("master-vol-1"));
    }

    private Processes.Ended run(String script) throws Exception {
        Optional<EtcdProgram> etcd =
                EtcdProgram.installed().stream()
                        .filter(e -> e.minor().matches("3[.][45]"))
                        .findFirst();
        assumeTrue(etcd.isPresent(), "etcd 3.4 or 3.5 is not on the PATH");
        Path server = etcd.get().file();
        String client =
                server.resolveSibling(server.getFileName().toString().replace("etcd", "etcdctl"))
                        .toString();
        Map<String, String> env =
                Map.of(
                        "HERE",
                        folder.toString(),
                        "SERVER",
                        server.toString(),
                        "CLIENT",
                        client,
                        "RESTORER",
                        client,
                        "OLD",
                        OLD,
                        "NEW",
                        NEW);
        return Processes.run(Checkout.root(), env, "sh", "-c", NODE + script, folder.toString());
    }

    private String shell(String script) throws Exception {
        Processes.Ended ended = run(script);
        assertEquals(0, ended.code(), script + "\n" + ended.out() + ended.err());
        return ended.out().strip();
    }

    private void writeAndStage() throws Exception {
        shell(
                """
                write_first_state vol-1 $OLD && start && ask put /early v && ask snapshot save backup &&
                    ask put /late v && stage
                """);
    }

    @Test
    void a_switch_is_undone_and_repeated_without_losing_a_key() throws Exception {
        writeAndStage();
        String whileRunning = "start && ! switch_member vol-1 token-new $NEW && keys";
        assertEquals("/early /late", shell(whileRunning));

        shell("switch_member vol-1 token-new $NEW && switch_member vol-1 token-new $NEW");
        String described = shell("describe_volume $HERE/master-vol-1");
        assertTrue(described.contains("vol-1.state=" + NEW), described);
        assertTrue(described.contains("vol-1.state-before-token-new=" + OLD), described);
        assertTrue(described.contains("vol-1.started=token-old\n"), described);
        assertEquals("/early", shell("start && ! revert_member vol-1 token-new && keys"));

        shell("revert_member vol-1 token-new && revert_member vol-1 token-new");
        assertEquals("/early /late", shell("start && keys"));
        assertFalse(Files.exists(volume.resolve("pki/token-new")));

        assertEquals("/early", shell("switch_member vol-1 token-new $NEW >&2 && start && keys"));
        shell("revert_member vol-1 token-new && discard_staged vol-1");
        assertEquals("token-old", shell("ls master-vol-1/data"));
        assertEquals("/early /late", shell("start && keys"));
    }

    @Test
    void a_switch_that_was_cut_off_before_its_state_file_is_undone() throws Exception {
        writeAndStage();
        assertEquals(1, run("write_state() { false; }; switch_member vol-1 token-new $NEW").code());

        assertEquals("/early /late", shell("revert_member vol-1 token-new >&2 && start && keys"));
    }

    @Test
    void a_volume_that_was_empty_is_empty_again() throws Exception {
        writeAndStage();
        shell("rm -r master-vol-1/data master-vol-1/state && switch_member vol-1 token-new $NEW");

        shell("revert_member vol-1 token-new && is_empty_volume master-vol-1");
    }

    @Test
    void the_alarm_CORRUPT_is_not_disarmed() throws Exception {
        String alarms = "etcdctl() { echo \"$*\" >>asked; echo 'memberID:1 alarm:CORRUPT'; }; ";

        assertEquals("alarm list", shell(alarms + "! disarm_here && cat asked"));
    }

    @Test
    void the_record_is_stored_twice_and_leaves_the_volume_empty() throws Exception {
        shell("write_record e30= && is_empty_volume master-vol-1");

        assertEquals("{}", Files.readString(folder.resolve("root/recovery")));
        assertTrue(shell("describe_volume $HERE/master-vol-1").contains("vol-1.record=e30="));
    }

    @Test
    void the_lock_admits_one_run_until_it_expires() throws Exception {
        String at = "uptime_seconds() { echo %d; }; ";
        shell(at.formatted(1000) + "take_lock 100 run-1 laptop-1 7 ann@one");

        Processes.Ended second = run(at.formatted(1099) + "take_lock 100 run-2 laptop-2 8 bob@two");
        assertTrue(second.code() != 0 && second.err().contains("ann@one"), second.err());
        assertEquals("1 run-1 laptop-1 7 ann@one", shell(at.formatted(1099) + "lock_holder"));

        shell(at.formatted(1100) + "take_lock 100 run-2 laptop-2 8 bob@two");
        shell("RUN=run-1; ! refuse_other_run && ! take_lock 0 run-1 laptop-1 7 ann@one");
        shell(
                at.formatted(1101)
                        + "take_lock 100 run-3 laptop-2 9 bob@two && RUN=run-3 refuse_other_run");
    }

    @Test
    void the_comparison_of_the_data_warns_of_an_alarm() throws Exception {
        String script =
                """
                . runbooks/commands.sh
                statuses() { echo '[{"leader": 1, "errors": ["memberID:1 alarm:NOSPACE "]}]'; }
                repeatably_on_node() { echo '[{"HashKV": {"hash": 1}}]'; }
                connect() { return 255; }
                same_data i-1
                """;
        Processes.Ended ended =
                Processes.run(
                        Checkout.root(), Map.of("EVIDENCE", folder.toString()), "sh", "-c", script);
        assertTrue(ended.code() == 0 && ended.err().contains("has the alarm NOSPACE"), ended.err());
    }

    @Test
    void a_database_is_sent_without_the_WAL_files_that_it_includes() throws Exception {
        shell("write_first_state vol-1 $OLD && start && ask put /a v && ask put /b v && stop");
        List<String> names =
                List.of(
                        "0000000000000001-0000000000000002.wal",
                        "0000000000000002-00000000000e0000.wal");
        shell("cd master-vol-1/data/token-old/member/wal && touch " + String.join(" ", names));
        shell("cd master-vol-1/data/token-old/member/wal && mkdir wal && cp *0.wal wal");
        String listing =
                "member_files vol-1 token-old %s | tar -tzf - | sed -n 's,^member/wal/0,0,p' | sort";

        assertEquals(names, shell(listing.formatted("")).lines().toList());
        assertEquals(names, shell(listing.formatted(0xe0000)).lines().toList());
        assertEquals(3, shell(listing.formatted(0xe0000 - 1)).lines().count());
        assertEquals(3, shell(listing.formatted(0)).lines().count());
    }

    @Test
    void a_trashcan_is_listed_and_read_unless_it_never_held_an_object() throws Exception {
        String trash =
                "stop && mkdir -p master-vol-1/data-trashcan && mv master-vol-1/data/token-old master-vol-1/data-trashcan/";
        shell("write_first_state vol-1 $OLD && start && " + trash + "token-unused");
        shell("start && ask put /registry/a v && " + trash + "token-used");

        String described = shell("describe_volume $HERE/master-vol-1 | grep trashed");

        assertTrue(described.matches("vol-1.trashed.token-used=\\d+ \\d+"), described);
        assertTrue(
                shell("member_files vol-1 token-used | tar -tzf -")
                        .lines()
                        .toList()
                        .contains("member/snap/db"));
        shell("wal_file vol-1 token-used 1 | zgrep -q /registry/a");
        assertEquals(
                "",
                shell(
                        "set_trashcan_aside >&2 && describe_volume $HERE/master-vol-1 | sed -n /trashed/p"));
        shell("ls master-vol-1/etcd-ops/trashcan-*/token-used/member/snap/db");
    }

    @Test
    void the_present_data_is_accepted_also_without_a_trashcan() throws Exception {
        shell("write_first_state vol-1 $OLD && start && set_trashcan_aside");
        assertEquals(
                "vol-1.accepted=token-old",
                shell("describe_volume $HERE/master-vol-1 | grep accepted"));
    }

    @Test
    void every_key_is_listed_once_and_without_its_value() throws Exception {
        String script =
                """
                write_first_state vol-1 $OLD >&2 && start && for n in $(seq 10 34); do
                    { echo; for m in $(seq 100 199); do echo put /key-$n$m secret; done; printf '\\n\\n'; } | ask txn >&2
                done && ask put /key-10100 changed >&2 && list_keys ''
                """;
        String output = shell(script);

        ListedKeys listed = Answers.keys(output.lines().toList()).orElseThrow();
        assertEquals(2500, listed.writes().size());
        assertEquals(2500, listed.writes().stream().map(Revision::key).distinct().count());
        assertEquals(2, listed.versionOf("/key-10100"));
        assertFalse(output.contains("value"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"key\":\"*\"", "\"key\":\"YQ==\",\"version\":true", "\"key\":\"YQ"})
    void a_garbled_key_makes_the_list_incomplete(String line) {
        assertEquals(Optional.empty(), Answers.keys(List.of(line, "revision=2")));
    }

    @Test
    void missing_files_are_an_empty_answer_and_not_a_failure() throws Exception {
        assertEquals(
                "",
                shell(
                        "member_files vol-1 gone >files && tar -tzf files && wal_file vol-1 gone 1 >wal && gzip -dc <wal"));
    }

    @Test
    void checksums_lead_to_the_key_that_has_changed_without_showing_a_value() throws Exception {
        String script =
                """
                write_first_state vol-1 $OLD >&2 && start && for n in 1 2 3 4 5 6; do
                    { echo; for m in $(seq 100 199); do echo put /key-$n$m secret; done; printf '\\n\\n'; } | ask txn >&2
                done && ask put /key-6150 changed >&2 || exit
                differing() { { "$1" 7 "$2" && "$1" 8 "$2"; } | sort | uniq -u | cut -d ' ' -f 1 | uniq | base64 -d; }
                page=$(differing page_checksums '') && echo $page $(differing key_checksums $page) $(key_checksums 7 '' | wc -l)
                """;
        assertEquals("/key-6100 /key-6150 500", shell(script));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    echo panic: invalid database; exit 2              | 65 | etcd does not start from the copy
                    kill -KILL $$                                     | 1  | the node could not replay the copy
                    echo panic: no space left on device; exit 2       | 1  | the node could not replay the copy
                    echo fatal error: runtime: out of memory; exit 2  | 1  | the node could not replay the copy
                    """)
    void only_an_etcd_that_fails_on_the_data_counts_against_the_copy(
            String etcd, int code, String message) throws Exception {
        Files.writeString(folder.resolve("server"), "#!/bin/sh\n" + etcd);
        String script =
                """
                etcd_program() { if [ $1 = etcd ]; then echo "$HERE/server"; else echo false; fi; }
                chmod +x server && open_inbox vol-1 && replay_inbox vol-1 any
                """;
        Processes.Ended ended = run("RUN=run-1\n" + script);
        assertEquals(code, ended.code(), ended.err());
        assertTrue(ended.err().contains(message), ended.err());
        assertEquals(1, run(script).code(), "without recover");
    }
}
