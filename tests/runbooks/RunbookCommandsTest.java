package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import practice.PracticeFixture;
import support.Checkout;
import support.Processes;

/** The shell functions of the runbooks, with an {@code aws} and an {@code ssh} that answer as a row says. */
@Tag("slow")
class RunbookCommandsTest {
    @TempDir
    private Path folder;

    private Processes.Ended bash(String line) throws IOException, InterruptedException {
        return shell("bash -c", line);
    }

    private Processes.Ended shell(String shell, String line) throws IOException, InterruptedException {
        return new StubShell(folder).run(shell, line);
    }

    /** In zsh, the shell of every Mac, a variable is one word, and a comment that is pasted is a command. */
    @ParameterizedTest
    @ValueSource(strings = {"sh -c", "bash -c", "zsh -fc", "zsh -fic"})
    void each_node_and_each_volume_is_a_word_of_its_own_in_every_shell(String shell) throws Exception {
        assumeTrue(PracticeFixture.isInstalled(shell.split(" ")[0]), shell + " is not installed");
        program("aws", """
                case "$2 $*" in
                    describe-instances*i-*) for word; do case $word in i-*) echo $word ;; esac; done ;;
                    describe-instances*) printf 'i-1\ni-2\n' ;;
                    describe-volumes*State*) echo available ;;
                    describe-volumes*) [ -e "$CALLS" ] || printf 'vol-1\nvol-2\n' ;;
                    detach-volume*) echo "$4 detaching" | tee "$CALLS" ;;
                esac""");
        ssh("""
                case $typed in
                    *stop_here*) echo "$1 is stopped" ;;
                    *node_name) echo "$1" ;;
                    *status*) printf '[{"Status":{"header":{"cluster_id":1,"revision":7},"leader":1}}]' ;;
                    *) printf '[{"HashKV":{"hash":1}}]' ;;
                esac""");
        Processes.Ended ended = shell(shell, "NODES=$(nodes)\neval '# Is it in S3?'\nstop_etcd $NODES && same_data $(nodes)");
        assertEquals("""
                i-1 is stopped
                i-2 is stopped
                vol-1 detaching
                vol-2 detaching
                vol-1 available
                vol-2 available
                main: 2 members have the same data at revision 7
                  i-1
                  i-2
                """, ended.out(), ended.err());
        assertFalse(ended.err().contains("not found") || ended.err().contains("no matches"), ended.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh -c", "bash -c", "zsh -fc"})
    void an_empty_member_starts_only_when_the_one_before_has_joined(String shell) throws Exception {
        assumeTrue(PracticeFixture.isInstalled(shell.split(" ")[0]), shell + " is not installed");
        program("aws", "case $2 in describe-instances) for word; do case $word in i-*) echo $word ;; esac; done ;; esac");
        ssh("echo \"$1 $typed\" >>\"$CALLS\"");
        Processes.Ended ended = shell(shell,
                "check_backup_store() { :; }; serving_members() { :; }; same_data() { :; }; join_in_turn i-1 i-2");
        assertEquals(0, ended.code(), ended.err());
        List<String> calls = Files.readAllLines(folder.resolve("calls")).stream()
                .map(call -> call.replaceFirst(" .*(stop_here|start_here \\S+|answers_read).*", " $1"))
                .map(call -> call.replaceFirst("i-. (?=stop_here|start_here kube)", "")).toList(); // These run in parallel.
        assertEquals(List.of("stop_here", "stop_here", "i-1 start_here etcd", "i-1 answers_read", "i-2 start_here etcd", "i-2 answers_read",
                "start_here kube-apiserver", "start_here kube-apiserver"), calls);
    }

    @Test
    void a_shell_keeps_its_evidence_folder_until_the_variable_is_emptied() throws Exception {
        String[] folders = bash("EVIDENCE=; . runbooks/commands.sh; echo $EVIDENCE; . runbooks/commands.sh; echo $EVIDENCE; sleep 1;"
                + " EVIDENCE=; . runbooks/commands.sh; echo $EVIDENCE").out().split("\n");
        assertEquals(folders[0], folders[1]);
        assertNotEquals(folders[0], folders[2]);
        assertTrue(Files.isDirectory(Path.of(folders[0])) && Path.of(folders[0]).startsWith(folder), folders[0]);
    }

    /** etcd-manager moves the data of all members away before it looks at the backup. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2026-12-01T00:00:00Z-000001 | 3.5 | ''                                 | true
            2026-12-01T00:00:00Z-000002 | 3.5 | Cannot read the backup             | false
            2026-12-01T00:00:00Z-000001 | 3.4 | i-2 has no etcd 3.5 to read        | false
            """)
    void a_backup_that_cannot_be_read_is_not_restored(String backup, String ofNode, String said, boolean isIssued) throws Exception {
        program("kops", "echo '{\"spec\":{\"etcdClusters\":[{\"name\":\"main\",\"backups\":{\"backupStore\":\"s3://b\"}}]}}'");
        program("aws", """
                case "$*" in
                    *i-*) for word; do case $word in i-*) echo $word ;; esac; done ;;
                    ec2*) printf 'i-1\ni-2\n' ;;
                    *000001/_etcd_backup.meta*) echo '{"etcdVersion":"3.5.31"}' ;;
                    *000001/etcd.backup.gz*) echo data | gzip ;;
                    *) echo 'An error occurred (404)' >&2 && exit 1 ;;
                esac""");
        ssh("case \"$1 $typed\" in i-2*'can_restore " + ofNode + "') ;;"
                + " i-2*can_restore*) echo \"$1 has no etcd ${typed##* } to read\" >&2; exit 1 ;; esac");
        program("etcd-manager-ctl", "echo \"$*\" >>\"$CALLS\"; [ $2 = list-commands ]");
        Processes.Ended ended = bash("restore_backup " + backup);
        assertTrue(ended.err().contains(said), ended.err());
        assertEquals(isIssued, !ended.err().contains("Nothing was changed"), ended.err());
        Path calls = folder.resolve("calls");
        assertEquals(isIssued, Files.exists(calls) && Files.readString(calls).contains("restore-backup " + backup));
    }

    /** A leader that finds the data moved away and no command would open an empty etcd to the API servers. */
    @ParameterizedTest
    @CsvSource({"vol-1 data-trashcan/old 1770000000, DO NOT START ETCD, 1", "vol-1 read, Nothing was restored, 0",
            "'', It is unknown, 1"})
    void a_restore_command_is_deleted_with_etcd_stopped_and_what_it_did_is_said(String log, String said, int code) throws Exception {
        program("kops", "echo '{\"spec\":{\"etcdClusters\":[{\"name\":\"main\",\"backups\":{\"backupStore\":\"s3://b\"}}]}}'");
        program("aws", "case \"$*\" in *volumes*) ;; *i-1*) echo 10.0.1.10 ;; *) echo i-1 ;; esac");
        ssh("case $typed in *noted_volumes) echo '" + log + "' ;; *stop_here*) echo stop_here >>\"$CALLS\" ;; esac");
        program("etcd-manager-ctl", "echo \"$2 $3\" >>\"$CALLS\"");
        Processes.Ended ended = bash("cancel_restore B");
        assertEquals("stop_here\nlist-commands \ndelete-command B\nlist-commands \n", Files.readString(folder.resolve("calls")), ended.err());
        assertTrue((ended.out() + ended.err()).contains(said), ended.err());
        assertEquals(code, ended.code());
    }

    /** The old data serves on for half a minute. Then the command is gone, and the etcd cluster is a new one. */
    @ParameterizedTest
    @CsvSource({"control/x/_command.json, 2, 1", "control/etcd-cluster-spec, 1, 1", "control/etcd-cluster-spec, 2, 0"})
    void a_backup_is_restored_once_its_command_is_gone_and_the_etcd_cluster_is_new(String control, int id, int code)
            throws Exception {
        program("aws", "case $1 in s3) echo " + control + " ;; *) echo 10.0.1.10 ;; esac");
        ssh("case $typed in *hash*) echo '[{\"HashKV\":{\"hash\":1}}]' ;; *)"
                + " echo '[{\"Status\":{\"header\":{\"cluster_id\":" + id + ",\"revision\":7},\"leader\":1}}]' ;; esac");
        assertEquals(code, bash("is_restored s3://b '[1]' i-1").code());
    }

    /** etcd 3.1 and 3.2 have no hashkv (etcdctl/ctlv3/command/ep_command.go at v3.2.32). */
    @ParameterizedTest
    @CsvSource({"3.2.24, get --prefix --consistency=s --rev 7 ", "3.3.10, endpoint hashkv --rev 7 --write-out json",
            "3.21.0, endpoint hashkv --rev 7 --write-out json"})
    void data_of_an_etcd_without_hashkv_is_compared_by_its_keys(String version, String asked) throws Exception {
        Processes.Ended ended = bash(". runbooks/on-a-node.sh\netcdctl() { [ $1 = version ] && echo 'etcdctl version: " + version
                + "' || echo \"$*\" | tee -a \"$CALLS\"; }\nhash_data 7");
        assertEquals(asked.strip(), Files.readString(folder.resolve("calls")).strip(), ended.err());
        assertEquals(version.equals("3.2.24"), ended.out().startsWith("[{\"HashKV\":{\"hash\":\""), ended.out());
    }

    private void program(String name, String script) throws IOException {
        new StubShell(folder).program(name, script);
    }

    private void ssh(String script) throws IOException {
        new StubShell(folder).ssh(script);
    }

    @Test
    void a_wait_shows_why_it_waits_and_gives_up_after_its_time() throws Exception {
        program("aws", "echo ExpiredToken >&2; exit 254");
        program("date", "cat \"$CALLS\" 2>/dev/null || echo 100"); // time passes only where the command sleeps
        program("sleep", "echo 200 >\"$CALLS\"");
        Processes.Ended ended = bash("wait_until 60 is_free vol-1");
        assertEquals(1, ended.code());
        assertEquals("0 s of 60 s: ExpiredToken\nExpiredToken\nTimed out after 60 s: is_free vol-1\n", ended.err());
    }

    @Test
    void no_node_is_stopped_and_no_volume_detached_when_AWS_does_not_answer() throws Exception {
        program("aws", "echo \"$2\" >>\"$CALLS\"; exit 254");
        ssh("echo ssh >>\"$CALLS\"");
        assertEquals(254, bash("stop_etcd i-1 i-2").code());
        assertEquals("describe-volumes\n", Files.readString(folder.resolve("calls")));
    }

    @Test
    void no_volume_is_detached_while_a_node_is_not_stopped() throws Exception {
        program("aws", "echo \"$2\" >>\"$CALLS\"; case $2 in describe-volumes) echo vol-1 ;; *) echo 10.0.1.10 ;; esac");
        ssh("exit 1");
        Processes.Ended ended = bash("stop_etcd i-1 i-2");
        assertEquals(1, ended.code());
        assertEquals("i-1 was NOT stopped\ni-2 was NOT stopped\n", ended.err());
        assertFalse(Files.readString(folder.resolve("calls")).contains("detach-volume"));
    }

    /** EC2 shows a terminated node for an hour, without an address. */
    @Test
    void a_node_that_is_gone_keeps_no_other_node_from_starting() throws Exception {
        program("aws", "for word; do case $word in i-1) echo None ;; i-*) echo $word ;; esac; done");
        ssh("[ \"$1\" != None ] && echo \"$1: $typed\"");
        Processes.Ended ended = bash("check_backup_store() { :; }; start_etcd i-1 i-2 i-3");
        assertEquals("i-2: ETCD=main; start_here etcd\ni-3: ETCD=main; start_here etcd\n", ended.out());
        assertEquals("i-1 has no address. It may be terminated. List the nodes again\ni-1 did NOT start etcd\n", ended.err());
        assertEquals(1, ended.code());
    }

    @Test
    void a_volume_that_is_detached_already_is_no_failure() throws Exception {
        program("aws", "case $2 in detach-volume) echo IncorrectState | tee \"$CALLS\" >&2; exit 254 ;; describe-instances) echo 10.0.1.10 ;;"
                + " *) case $* in *State*) echo available ;; *) [ -e \"$CALLS\" ] || echo vol-1 ;; esac ;; esac");
        ssh("cat >/dev/null");
        Processes.Ended ended = bash("stop_etcd i-1");
        assertEquals(0, ended.code(), ended.err());
    }

    /** Lines that commands print run in whatever shell they are pasted into, for one etcd cluster or several. */
    @Test
    void one_command_runs_from_any_folder_without_loading_the_file() throws Exception {
        program("aws", "for word; do case $word in i-*) echo $word ;; esac; done");
        ssh("echo \"$1: $typed\"");
        Processes.Ended ended = Processes.run(folder, Map.of("PATH", folder + File.pathSeparator + System.getenv("PATH"),
                "ETCD", "main events", "EVIDENCE", folder.toString()), "sh", Checkout.root().resolve("runbooks/commands.sh").toString(),
                "start_etcd", "i-1");
        assertEquals("i-1: ETCD=main; start_here etcd\ni-1: ETCD=events; start_here etcd\n", ended.out(), ended.err());
    }

    /** A node that was launched since has an id that nobody knew when the line was printed. */
    @Test
    void a_zone_stands_for_its_nodes() throws Exception {
        program("aws", "case $* in *availability-zone*) echo i-9 ;; *) for word; do case $word in i-*) echo $word ;; esac; done ;; esac");
        ssh("echo \"$1: $typed\"");
        Processes.Ended ended = Processes.run(folder, Map.of("PATH", folder + File.pathSeparator + System.getenv("PATH"),
                "EVIDENCE", folder.toString(), "KOPS_CLUSTER_NAME", "c"), "sh",
                Checkout.root().resolve("runbooks/commands.sh").toString(), "run_on", "start_etcd", "i-1", "eu-central-1b", "i-9");
        assertEquals("i-1: ETCD=main; start_here etcd\ni-9: ETCD=main; start_here etcd\n", ended.out(), ended.err());
    }

    @Test
    void a_volume_that_the_node_uses_is_never_detached() throws Exception {
        program("aws", "case $2 in describe-instances) echo 10.0.1.10 ;; detach-volume) echo \"$4\" >>\"$CALLS\" ;;"
                + " *) case $* in *State*) echo available ;; *) printf 'vol-1\\nvol-2\\n' ;; esac ;; esac");
        ssh("cat >/dev/null; echo '/dev/nvme1n1 /mnt/master-vol-1 ext4 rw 0 0'");
        assertEquals(0, bash("detach_unused i-1").code());
        assertEquals("vol-2\n", Files.readString(folder.resolve("calls")));
    }

    /** Somebody has set the group of a node to zero. */
    @Test
    void a_node_that_is_gone_is_launched_by_its_group() throws Exception {
        program("aws", "echo \"$2 $4\" >>\"$CALLS\"; case $2 in describe-auto*) printf 'master-a\\t0\\nmaster-b\\t1\\n' ;;"
                + " describe-instances) case $* in *=running*) echo i-9 ;; esac ;; esac");
        Processes.Ended ended = bash("check_all_backup_stores() { :; }; start_nodes eu-central-1a");
        assertEquals("i-9\n", ended.out(), ended.err());
        String calls = Files.readString(folder.resolve("calls"));
        assertTrue(calls.contains("resume-processes master-a\nupdate-auto-scaling-group master-a\n"), calls);
        assertFalse(calls.contains("master-b"), calls);
    }

    @Test
    void a_node_that_launches_at_once_causes_no_warning() throws Exception {
        program("aws", "case $2 in describe-auto*) echo master-a 0 ;; describe-instances) case $* in *=running*) echo i-9 ;; esac ;; esac");
        Processes.Ended ended = bash("request_nodes eu-central-1a");
        assertEquals(0, ended.code(), ended.err());
        assertEquals("", ended.err());
    }

    /** kops has deleted the group, or given it another subnet. */
    @ParameterizedTest
    @CsvSource({"'', 1, No control-plane Auto Scaling group found",
        "master-a 1, 0, Every Auto Scaling group in eu-central-1a has a running node"})
    void where_no_node_can_come_a_page_is_named(String groups, int code, String said) throws Exception {
        program("aws", "case $2 in describe-auto*) printf '%s' '" + groups + "' ;;"
                + " describe-instances) case $* in *=running*) echo i-9 ;; esac ;; *) exit 9 ;; esac");
        Processes.Ended ended = bash("check_all_backup_stores() { :; }; start_nodes eu-central-1a");
        assertEquals(code, ended.code(), ended.err());
        assertTrue(ended.err().startsWith(said), ended.err());
        assertTrue(ended.err().contains("volumes-not-mounted.md, No node in the zone of a volume"), ended.err());
        assertEquals(groups.isEmpty(), ended.err().contains("cluster-deleted.md, Procedure"), ended.err());
    }

    /** {@code stop_etcd $(nodes)} comes without a node when AWS does not answer. */
    @ParameterizedTest
    @ValueSource(strings = {"stop_etcd", "start_etcd", "start_api_servers", "same_data"})
    void without_a_node_nothing_is_called_done(String command) throws Exception {
        program("aws", "echo \"$2\" >>\"$CALLS\"");
        Processes.Ended ended = bash(command);
        assertEquals("No nodes specified\n", ended.err());
        assertEquals(1, ended.code());
        assertFalse(Files.exists(folder.resolve("calls")), "nothing is asked");
    }

    /** Where no etcd runs there is nothing to copy, and the others are saved all the same. One that answers nobody has its files. */
    @Test
    void every_member_that_answers_is_saved() throws Exception {
        program("aws", "for word; do case $word in i-*) echo $word ;; esac; done");
        ssh("case \"$1 $typed\" in i-1*etcd_process) ;; *etcd_process) echo 1 ;;"
                + " i-2*save_data) echo data ;; i-3*save_files) echo files ;; *) exit 1 ;; esac");
        Processes.Ended ended = bash("EVIDENCE=" + folder + "; save_members i-1 i-2 i-3");
        assertEquals("i-1: etcd main is not running, so there is nothing to copy\nsaved " + folder + "/i-2-main.db\nsaved " + folder + "/i-3-main.tar\n", ended.out());
        String[] copies = folder.toFile().list((in, name) -> name.startsWith("i-"));
        assertEquals(Set.of("i-2-main.db", "i-3-main.tar"), Set.of(copies), "no empty copy is left");
        assertEquals("data\n", Files.readString(folder.resolve("i-2-main.db")));
    }

    @Test
    void a_plan_is_carried_out_by_its_set_and_its_id_and_nothing_without_a_report() throws Exception {
        Path plan = Files.writeString(folder.resolve("plan.json"), "{\"plan_id\": \"3f9a1c2b77aa\", \"sets\": [{\"set\": \"night-1\"}]}");
        assertEquals("--set night-1 --yes --plan 3f9a1c2b77aa\n", bash("as_planned " + plan).out());
        Path refused = Files.writeString(folder.resolve("refused.json"), "{\"plan_id\": null, \"sets\": []}");
        assertEquals("--yes --plan none\n", bash("as_planned " + refused).out());
        assertEquals("--plan none\n", bash("as_planned missing.json").out());
    }

    /** Each member answers with its revision, hash, the revision it has compacted up to, and its leader. */
    @ParameterizedTest
    @CsvSource({
        "7 h 3 1, 9 h 3 1, 3 members have the same data at revision 7, 0",
        "7 h 3 1, 9 x 3 1, the members have DIFFERENT DATA at revision 7, 5",
        "7 h 3 1, 9 x 5 1, the members have DIFFERENT DATA at revision 7, 5",
        "7 h 3 1 keys, 9 x 5 1 keys, 3 members have the same data at revision 7, 0",
        "7 h 3 1, 9 h 3 2, the members do not agree on a leader, 5",
        "7 h 3 0, 9 h 3 0, the members do not agree on a leader, 5",
        "7 h 3 1, '', only 2/3 members responded, 5"})
    void data_is_compared_at_one_revision_and_one_compaction(String two, String third, String said, int code) throws Exception {
        program("aws", "for instance; do case $instance in i-*) echo $instance ;; esac; done");
        ssh("""
                [ "$1" = i-3 ] && set -- THIRD || set -- TWO
                [ $# -gt 0 ] || exit 1
                case $typed in
                    *status*) printf '[{"Status":{"header":{"cluster_id":1,"revision":%s},"leader":%s}}]' $1 $4 ;;
                    *'hash_data 7') printf '[{"HashKV":{"hash":"%s","compact_revision":%s}}]' $2 $3 ;;
                    *'hash_pages 7'*) echo "node ${5:-$2} 0" ;;
                esac""".replace("THIRD", third).replace("TWO", two));
        Processes.Ended ended = bash("same_data i-1 i-2 i-3");
        assertEquals("main: " + said, (ended.out() + ended.err()).lines().findFirst().orElseThrow());
        assertEquals(code, ended.code());
    }

    /** The members start while the command asks them. Their hashes at revision 0 say nothing of what clients wrote. */
    @Test
    void members_that_began_to_answer_in_between_are_asked_again() throws Exception {
        program("aws", "echo 10.0.1.10");
        ssh("case $typed in *hash_data*) printf '[{\"HashKV\":{\"hash\":1}}]' ;; *) exit 1 ;; esac");
        Processes.Ended ended = bash("same_data i-1 i-2 i-3");
        assertEquals("main: only 0/3 members responded\n", ended.err());
        assertEquals(5, ended.code());
    }
}
