package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import docs.RepositoryTest;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import practice.Cloud;
import practice.CommandRunner;
import practice.PracticeFixture;
import practice.World;
import practice.Worlds;

import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The order of the checks in {@code runbooks/commands.sh}, and their races. Stubs answer for a
 * cluster of three nodes, and keep its state in files next to {@code $CALLS}.
 */
@Tag("ci")
class RunbookSafetyTest {
    private static final String AWS =
            """
            state=${CALLS%/*}
            case $* in
                *--instance-ids*) for word; do case $word in i-*) echo $word ;; esac; done ;;
                *describe-instances*) printf 'i-1\\ni-2\\ni-3\\n' ;;
                *describe-volumes*Tags*) printf 'a/a,b,c\\nb/a,b,c\\n' ;;
                *describe-volumes*State*) echo available ;;
                *describe-volumes*)
                    for node in i-1 i-2 i-3; do
                        case $* in *$node*) cat "$state/volume-of-$node" 2>/dev/null || : ;; esac
                    done ;;
                *detach-volume*) echo "detach $4" >>"$CALLS" && rm "$state"/volume-of-* ;;
                *_etcd_backup.meta*) echo "{\\"etcdVersion\\":\\"${BACKUP_OF:-3.5.31}\\"}" ;;
                *etcd.backup.gz*) echo data | gzip ;;
                's3 cp s3://config/c/kops-version.txt -') [ -n "$KOPS" ] && printf %s "$KOPS" ;;
                's3 ls'*) ;;
                *) exit 1 ;;
            esac
            """;

    /** The etcd cluster has a new id once a restore command was issued. */
    private static final String NODE =
            """
            id=$(($(grep -c restore-backup "$CALLS") + 1))
            case $typed in
                *status*)
                    printf '[{"Status":{"header":{"cluster_id":%s,"revision":7},"leader":1}}]' $id ;;
                *hash_data*) echo '[{"HashKV":{"hash":1}}]' ;;
                *node_name | *answers_read) echo "$1 (member ${1#i-})" ;;
                *can_restore* | *noted_volumes | *empty_volumes | *report_blocked) ;;
                *manager_flag* | *noted_revision | *leases*) ;;
                *etcd_versions) printf '3.5.31\\n3.6.6\\n' ;;
                *etcd_process) echo 1234 ;;
                *save_data) echo "${DATA:-data}" ;;
                *) echo "$1 ${typed#*; }" >>"$CALLS" ;;
            esac
            """;

    @TempDir private Path folder;
    private StubShell shell;

    @BeforeEach
    void stubs() throws IOException {
        shell = new StubShell(folder);
        Files.createFile(folder.resolve("calls"));
        shell.program("aws", AWS);
        shell.ssh(NODE);
        shell.program("etcd-manager-ctl", "[ $2 = list-commands ] || echo \"$2\" >>\"$CALLS\"");
        shell.program(
                "kops",
                """
                echo '{"spec": {"configBase": "s3://config/c", "etcdClusters": [
                    {"name": "main", "backups": {"backupStore": "s3://b"}},
                    {"name": "events", "backups": {"backupStore": "s3://e"}}]}}'
                """);
    }

    private Processes.Ended sh(String line) throws IOException, InterruptedException {
        return shell.run("sh -c", line);
    }

    /** The nodes first run this, for example to fail or to change the state. */
    private void nodesFirst(String cases) throws IOException {
        shell.ssh("case \"$1 $typed\" in " + cases + " ;; esac\n" + NODE);
    }

    @Test
    void a_volume_that_is_attached_during_the_stop_is_unmounted_and_detached() throws Exception {
        nodesFirst("i-1*stop_here) echo vol-late >\"${CALLS%/*}/volume-of-i-2\"");
        Processes.Ended ended = sh("stop_etcd i-1 i-2");
        assertEquals(0, ended.code(), ended.err());
        assertTrue(shell.calls().endsWith(" stop_here vol-late\ndetach vol-late\n"), shell.calls());
    }

    @Test
    void a_stop_fails_if_volumes_keep_being_attached() throws Exception {
        shell.program("aws", AWS.replace("rm \"$state\"/volume-of-*", ":"));
        Files.writeString(folder.resolve("volume-of-i-1"), "vol-1\n");
        Processes.Ended ended = sh("stop_etcd i-1");
        assertEquals(1, ended.code());
        assertTrue(ended.err().contains("keep being attached"), ended.err());
    }

    @Test
    void the_API_servers_start_after_the_restored_data_is_served() throws Exception {
        Processes.Ended ended = sh("restore_backup B");
        assertEquals(0, ended.code(), ended.err());
        assertTrue(shell.calls().endsWith(" start_here kube-apiserver\n"), shell.calls());
        assertTrue(ended.out().contains("3 members have the same data"), ended.out());
    }

    /** Once the API servers write to a half-restored main, it cannot be rolled back. */
    @ParameterizedTest
    @CsvSource({"i-3*ETCD=main*status*, false", "nothing, true"})
    void a_restore_of_events_starts_the_API_servers_only_if_main_is_complete(
            String failing, boolean areStarted) throws Exception {
        nodesFirst(failing + ") exit 1");
        Processes.Ended ended = sh("ETCD=events; restore_backup B");
        assertEquals(0, ended.code(), ended.err());
        assertEquals(areStarted, shell.calls().contains("kube-apiserver"), shell.calls());
        assertEquals(!areStarted, ended.err().contains("start_api_servers"), ended.err());
    }

    @Test
    void a_restore_that_cannot_restart_etcd_manager_says_that_its_command_is_pending()
            throws Exception {
        nodesFirst("i-2*end_pods*) exit 1");
        Processes.Ended ended = sh("restore_backup B");
        assertEquals(1, ended.code());
        assertTrue(ended.err().contains("may still be pending"), ended.err());
        assertFalse(shell.calls().contains("kube-apiserver"), shell.calls());
    }

    @ParameterizedTest
    @CsvSource({
        "3.6.5, 1.34.0, false",
        "3.6.5, 1.34.1, false",
        "3.6.6, 1.34.2, false",
        "3.6.6, 1.35.0, false",
        "3.6.6, 1.35.0-beta.1, false",
        "3.6.6, '', false",
        "3.6.6, 1.34.3, true",
        "3.6.6, 1.34.10, true",
        "3.6.6, 1.35.1, true",
        "3.5.31, 1.34.0, true",
        "3.5.31, '', true"
    })
    void a_backup_of_etcd_3_6_needs_a_kops_that_can_restore_it(
            String etcd, String kops, boolean isIssued) throws Exception {
        Processes.Ended ended =
                sh("export BACKUP_OF=" + etcd + " KOPS=" + kops + "; restore_backup B");
        assertEquals(isIssued, shell.calls().contains("restore-backup"), ended.err());
        assertEquals(isIssued ? 0 : 1, ended.code(), ended.err());
    }

    /**
     * The command that an export prints names the store, and may be pasted where kops is not set
     * up.
     */
    @Test
    void a_restore_from_a_named_store_does_not_need_kops() throws Exception {
        shell.program("kops", "exit 1");
        Processes.Ended ended =
                sh(
                        "export BACKUP_OF=3.6.6 KOPS=1.36.0;"
                                + " restore_backup B s3://config/c/backups/etcd/main");
        assertEquals(0, ended.code(), ended.err());
    }

    @Test
    void a_restore_that_begins_just_before_the_stop_is_noticed() throws Exception {
        nodesFirst(
                "*noted_volumes) grep -q stop_here \"$CALLS\""
                        + " && echo vol-1 data-trashcan/old 1770000000; exit 0");
        Processes.Ended ended = sh("cancel_restore B");
        assertEquals(1, ended.code(), ended.out());
        assertTrue(ended.err().contains("Data was moved to data-trashcan"), ended.err());
    }

    @ParameterizedTest
    @CsvSource({
        "vol-1, read, 0, Nothing was restored",
        "vol-1, data-trashcan/of-an-upgrade 1760000000, 0, Nothing was restored",
        "vol-1, data-trashcan/old 1769999000, 1, Data was moved",
        "vol-1, unfinished, 1, forming a new cluster",
        "vol-1 vol-2, read, 1, no node has read vol-2"
    })
    void the_volumes_show_whether_a_restore_has_begun(
            String volumes, String note, int code, String said) throws Exception {
        nodesFirst("i-1*noted_volumes) echo vol-1 " + note + " && echo vol-1 read && exit");
        shell.program(
                "etcd-manager-ctl",
                """
                echo "$2" >>"$CALLS"
                grep -q delete-command "$CALLS" || echo 'timestamp:1770000000123456789 restore_backup:{backup:"B"}'
                """);

        Processes.Ended ended = sh("etcd_volumes() { echo " + volumes + "; }; cancel_restore B");

        assertEquals(code, ended.code(), ended.err());
        assertTrue(ended.toString().contains(said), ended.toString());
    }

    @Test
    void a_node_that_cannot_be_asked_keeps_the_restore_command_in_place() throws Exception {
        nodesFirst("i-2*noted_volumes) exit 1");
        Processes.Ended ended = sh("cancel_restore B");
        assertEquals(1, ended.code(), ended.out());
        assertFalse(shell.calls().contains("delete-command"), shell.calls());
    }

    @Test
    void copies_of_the_database_are_private_and_come_with_a_warning() throws Exception {
        Processes.Ended ended =
                sh("umask 022; EVIDENCE=; . runbooks/commands.sh; save_members i-1; umask");
        Path copy = Path.of(ended.out().lines().findFirst().orElseThrow().substring(6));
        assertEquals("rw-------", mode(copy));
        assertEquals("rwx------", mode(copy.getParent()));
        assertTrue(ended.err().contains("every Secret"), ended.err());
        assertTrue(ended.out().endsWith("022\n"), "the umask of the shell stays: " + ended.out());
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    @Test
    void a_later_or_failed_save_keeps_the_earlier_copy() throws Exception {
        sh("export DATA=first; save_members i-1; DATA=second; save_members i-1");
        nodesFirst("*save_*) echo half && exit 1");
        Processes.Ended failed = sh("save_members i-1");
        assertEquals(1, failed.code());
        assertTrue(failed.err().contains("NOT saved"), failed.err());
        try (Stream<Path> copies = Files.list(folder.resolve("evidence"))) {
            assertEquals(
                    List.of("first\n", "second\n"),
                    copies.map(RepositoryTest::read).sorted().toList());
        }
    }

    static Stream<RunbookPage> incidentPages() {
        return RunbookPage.all().filter(RunbookPage::isForIncidents);
    }

    /** Pasting it would overwrite the operator's own values, or open a second evidence folder. */
    @ParameterizedTest
    @MethodSource("incidentPages")
    void no_block_runs_a_command_with_a_sample_value(RunbookPage page) {
        Pattern sample =
                Pattern.compile(
                        "eu-central|mycompany|my-kops-state|night-1|\\b(i|vol|snap)-[0.]|20\\d\\d-|\\d\\.\\d+\\.\\d|MEMBER=");
        String text = String.join("\n", page.lines());
        List<String> mixed =
                Pattern.compile("(?s)```(?:sh|shell)\n(.*?)```")
                        .matcher(text)
                        .results()
                        .map(block -> block.group(1))
                        .filter(block -> !block.lines().allMatch(RunbookPage::onlySetsValues))
                        .filter(sample.asPredicate())
                        .toList();
        assertEquals(List.of(), mixed);
        assertFalse(text.contains("EVIDENCE="));
    }

    @ParameterizedTest
    @ValueSource(strings = {"after-a-restore", "undo-a-recovery"})
    void a_runbook_that_continues_an_incident_keeps_its_folder_and_its_reports(String name) {
        String page = RepositoryTest.read(Checkout.root().resolve("runbooks/" + name + ".md"));

        assertFalse(page.matches("(?s).*\\$EVIDENCE/\\d.*"), name + " overwrites numbered reports");
    }

    @ParameterizedTest
    @ValueSource(strings = {"i-1", "i-1 i-1"})
    void fewer_nodes_than_a_quorum_are_refused_before_any_is_started(String nodes)
            throws Exception {
        Processes.Ended ended = sh("start_quorum " + nodes);
        assertEquals(1, ended.code());
        assertTrue(ended.err().startsWith("main needs 2 of 3 members"), ended.err());
        assertEquals("", shell.calls());
    }

    /** The real AWS CLI evaluates the queries. Only the node of member a holds a volume. */
    @ParameterizedTest
    @CsvSource({"a, 1", "b, 0"})
    void the_quorum_is_counted_from_the_tags_and_the_attachments(String member, int code)
            throws Exception {
        assumeTrue(PracticeFixture.isInstalled("aws"), "aws is not installed");
        World world = Worlds.named("two-volumes-gone");
        try (Cloud cloud = Cloud.start(world)) {
            Processes.Ended ended =
                    Processes.run(
                            Checkout.root(),
                            new CommandRunner(cloud, world, Map.of()).settings(),
                            "sh",
                            "runbooks/commands.sh",
                            "check_quorum",
                            Worlds.instanceId(Worlds.CLUSTER, member));
            assertEquals(code, ended.code(), ended.err());
            assertEquals(code == 1, ended.err().startsWith("main needs 2 of 3"), ended.err());
        }
    }

    @Test
    void one_node_is_enough_next_to_another_that_holds_a_volume() throws Exception {
        Files.writeString(folder.resolve("volume-of-i-3"), "vol-3\n");
        assertEquals(0, sh("start_quorum i-1").code());
    }

    @Test
    void a_quorum_says_that_it_has_a_leader_and_shows_no_errors() throws Exception {
        nodesFirst("i-1*answers_read) echo 'no etcd runs' >&2 && exit 1");
        Processes.Ended ended = sh("compare_revisions() { :; }; start_quorum i-1 i-2");
        assertEquals(
                "main has a leader: i-2 (member 2) is serving reads\n", ended.out() + ended.err());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "start_all i-1 i-2 i-3",
                "wait_for_members i-3",
                "wait_for_leader i-3",
                "restart_etcd i-3",
                "defragment i-3",
                "wait_until 300 same_data i-3"
            })
    void a_wait_has_another_member_commit_for_a_blocked_one(String wait) throws Exception {
        nodesFirst(
                """
                i-3*report_blocked) echo blocked && exit ;;
                i-[13]*commits*) exit 1 ;;
                i-3*answers_read | i-3*status*) grep -q 'i-2 commits' "$CALLS" || exit 1
                """);
        Processes.Ended ended = sh("wait_until() { shift; \"$@\" || \"$@\"; }; " + wait);
        assertEquals(0, ended.code(), ended.err());
    }

    @Test
    void nothing_is_committed_for_a_member_that_is_silent_for_another_reason() throws Exception {
        nodesFirst("i-3*answers_read | i-3*status*) exit 1");
        assertNotEquals(0, sh("has_leader i-3 || same_data i-1 i-2 i-3").code());
        assertEquals("", shell.calls());
    }

    @ParameterizedTest
    @CsvSource({
        "'', etcdserver: too many requests, now, true",
        "'', context deadline exceeded, now, false",
        "'', context deadline exceeded, yesterday, true",
        "error, starting etcd, now, true",
        "'', '', now, true"
    })
    void a_member_may_be_blocked_unless_its_log_shows_otherwise(
            String level, String log, String written, boolean isReported) throws Exception {
        String line =
                """
                . runbooks/on-a-node.sh
                etcd_process() { echo 1; }; variable_of() { echo %s; }; log_file() { echo "$CALLS"; }
                echo %s >"$CALLS" && touch -d %s "$CALLS"
                report_blocked
                """;
        assertEquals(isReported, sh(line.formatted(level, log, written)).out().contains("blocked"));
    }

    @Test
    void a_quorum_without_a_leader_ends_with_a_next_step() throws Exception {
        nodesFirst("*answers_read) exit 1");
        Processes.Ended ended = sh("wait_until() { shift && \"$@\"; }; start_quorum i-1 i-2");
        assertEquals(1, ended.code());
        assertTrue(ended.err().endsWith("restore-troubleshooting.md, No leader\n"), ended.err());
        assertTrue(shell.calls().contains("i-2 log_here"), shell.calls());
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash -c", "zsh -fc"})
    void the_commands_print_the_same_in_every_shell(String other) throws Exception {
        assumeTrue(PracticeFixture.isInstalled(other.split(" ")[0]), other + " is not installed");
        String line =
                """
                check_access $(nodes); save_members i-1; rm "$EVIDENCE"/i-*; start_quorum i-1
                start_quorum i-1 i-2; has_leader i-3 i-3; restart_api_servers i-1; cancel_restore B
                export BACKUP_OF=3.6.6 KOPS=1.35.0; restore_backup B; echo $?
                """;
        nodesFirst("i-3*answers_read) echo 'no etcd runs' >&2 && exit 1");
        assertEquals(sh(line), shell.run(other, line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.2.24", "3.5.31"})
    void a_failure_of_etcdctl_gives_no_hash(String version) throws Exception {
        Processes.Ended ended =
                sh(
                        """
                        . runbooks/on-a-node.sh
                        etcdctl() { [ $1 = version ] && echo 'etcdctl version: %s'; }
                        hash_data 7
                        """
                                .formatted(version));
        assertEquals("", ended.out());
        assertEquals(1, ended.code());
    }

    @Test
    void answers_without_a_hash_are_not_the_same_data() throws Exception {
        nodesFirst("*hash_data*) echo '[{}]' && exit");
        assertEquals(
                "main: only 0/2 members returned a hash of their data\n",
                sh("same_data i-1 i-2").err());
    }

    @Test
    void only_one_member_hashes_at_a_time() throws Exception {
        nodesFirst(
                "*hash_data*) echo \"$1 begins\" >>\"$CALLS\"; sleep 1; echo \"$1 ends\" >>\"$CALLS\"");
        assertEquals(0, sh("same_data i-1 i-2").code());
        assertEquals("i-1 begins\ni-1 ends\ni-2 begins\ni-2 ends\n", shell.calls());
    }

    @ParameterizedTest
    @CsvSource({":, nothing", "rm \"$CALLS\", unknown"})
    void a_program_is_missing_only_if_its_etcd_manager_still_runs(String meanwhile, String support)
            throws Exception {
        String script =
                """
                . runbooks/on-a-node.sh
                manager_processes() { [ ! -e "$CALLS" ] || { echo 42 && %s; }; }
                restore_support 3.5.35
                """;
        assertEquals(support + "\n", sh(script.formatted(meanwhile)).out());
    }

    @Test
    void no_restore_is_issued_if_the_pending_ones_cannot_be_listed() throws Exception {
        shell.program("etcd-manager-ctl", "[ $2 != list-commands ] && echo \"$2\" >>\"$CALLS\"");
        assertEquals(1, sh("restore_backup B").code());
        assertEquals("", shell.calls());
    }

    @Test
    void without_kops_a_backup_is_kept_in_the_default_store() throws Exception {
        shell.program("kops", "exit 127");
        shell.program("aws", "echo \"$5\" >>\"$CALLS\"");
        Processes.Ended unknown = sh("KOPS_STATE_STORE=; keep_backup");
        assertEquals(1, unknown.code());
        assertTrue(unknown.err().contains("Try: export KOPS_STATE_STORE="), unknown.err());

        assertEquals(0, sh("KOPS_STATE_STORE=s3://b/ ETCD=events; keep_backup '' B").code());
        assertTrue(
                shell.calls().startsWith("s3://b/k8s.mycompany.tld/backups/etcd/events/0-kept-B/"));
    }

    @Test
    void a_backup_is_kept_with_the_acl_of_kops() throws Exception {
        shell.program(
                "aws",
                "[ \"$6\" = --acl=bucket-owner-full-control ] || { echo '(AccessDenied)' >&2; exit 1; }");
        Processes.Ended denied = sh("keep_backup s3://b B");
        assertEquals(1, denied.code());
        assertTrue(denied.err().contains("export KOPS_STATE_S3_ACL="), denied.err());

        assertEquals(
                0,
                sh("KOPS_STATE_S3_ACL=' bucket-owner-full-control'; keep_backup s3://b B").code());
    }

    @Test
    void a_listing_that_breaks_off_does_not_name_the_newest_backup() throws Exception {
        shell.program("aws", "[ $2 = cp ] || { echo b/2026-01-01/_etcd_backup.meta; exit 255; }");
        assertEquals(1, sh("keep_backup s3://b").code());
    }

    @ParameterizedTest
    @CsvSource({"events main, start_all", "events, start_all", "events main, join_in_turn"})
    void the_API_servers_start_once_and_after_all_comparisons(String etcds, String function)
            throws Exception {
        nodesFirst(
                "*'ETCD=events main'*) exit 1 ;; i-1*hash_data*) echo \"compare ${typed%%;*}\" >>\"$CALLS\"");
        Processes.Ended ended =
                sh("ETCD='" + etcds + "' sh runbooks/commands.sh " + function + " i-1");
        assertEquals(0, ended.code(), ended.err());
        assertEquals(
                List.of(
                        "compare ETCD=events",
                        "compare ETCD=main",
                        "i-1 start_here kube-apiserver"),
                shell.calls()
                        .lines()
                        .filter(call -> call.matches("compare.*|.*apiserver"))
                        .toList());
    }

    @Test
    void no_further_node_is_stopped_while_main_is_not_back() throws Exception {
        // First every node reports that it must restart main. Then main does not come back.
        nodesFirst("*stop_here*) mkdir \"$CALLS-$1\" && exit 4; echo $1 >>\"$CALLS\"; exit 3");
        assertEquals(1, sh("ETCD=events; stop_etcd i-1 i-2").code());
        assertEquals("i-1\n", shell.calls());
    }

    /** Each node blocks until the other has opened the pipe too. */
    @ParameterizedTest
    @ValueSource(strings = {"stop_etcd", "start_etcd", "start_api_servers"})
    void nodes_are_stopped_and_started_at_the_same_time(String function) throws Exception {
        nodesFirst(
                "i-1*_here*) exec timeout 60 cat \"$CALLS.pipe\" ;; i-2*_here*) exec timeout 60 tee \"$CALLS.pipe\"");
        assertEquals(0, sh("mkfifo \"$CALLS.pipe\" && " + function + " i-1 i-2").code());
    }

    @Test
    void known_addresses_are_not_looked_up() throws Exception {
        shell.program("aws", "exit 1");
        sh("KNOWN_NODES='i-12.PrivateIpAddress=other i-1.PrivateIpAddress=known'; start_etcd i-1");
        assertEquals("known start_here etcd\n", shell.calls());
    }

    @Test
    void a_start_is_repeated_if_its_connection_drops() throws Exception {
        nodesFirst("*start_here*) mkdir \"$CALLS-dropped\" && exit 255");
        assertEquals(0, sh("start_etcd i-1").code());
    }

    @ParameterizedTest
    @CsvSource({"900, 0", "100, 1"})
    void the_wait_for_a_leader_goes_on_only_while_data_is_loading(int mib, int code)
            throws Exception {
        nodesFirst(
                """
                *answers_read) [ -s "$CALLS" ] || exit 1 ;;
                *report_loading)
                    . runbooks/on-a-node.sh
                    answers_read() { false; }; etcd_process() { echo 1; }
                    sleep() { MIB=%d; }; mib_read() { echo ${MIB:-100}; }
                    report_loading
                """
                        .formatted(mib));
        assertEquals(code, sh("wait_until() { shift && \"$@\"; }; wait_for_leader i-1").code());
    }

    @ParameterizedTest
    @CsvSource({"i-1 i-2, true", "i-1, false"})
    void dedicated_API_servers_stop_and_start_with_the_whole_control_plane(
            String nodes, boolean areIncluded) throws Exception {
        shell.program(
                "aws",
                """
                case $* in *role/apiserver*)
                    exec printf 'i-1\\tNone\\ni-9\\tk8s.io/role/apiserver\\ni-2\\tNone\\n' ;;
                esac
                """
                        + AWS);
        assertEquals(0, sh("stop_etcd " + nodes + " && start_api_servers " + nodes).code());
        assertEquals(areIncluded, shell.calls().startsWith("i-9 stop_api_server\n"));
        assertEquals(areIncluded, shell.calls().contains("i-9 start_here kube-apiserver\n"));
    }

    @Test
    void a_comparison_names_the_etcd_cluster_the_members_and_the_instances() throws Exception {
        assertEquals(
                """
                events: 2 members have the same data at revision 7
                  i-1 (member 1)
                  i-2 (member 2)
                """,
                sh("ETCD=events; same_data i-1 i-2").out());
    }
}
