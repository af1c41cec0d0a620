package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import support.Checkout;
import support.KubernetesValues;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;

/** What the shell functions check before they start etcd, and what they show of its data. */
@Tag("ci")
class StartChecksTest {
    private static final String MARKER = "echo 16 c/main/control/etcd-cluster-created";

    @TempDir private Path folder;
    private StubShell shell;

    @BeforeEach
    void prepare() throws IOException {
        shell = new StubShell(folder);
        shell.program(
                "aws",
                """
                case $* in
                    *SnapshotId*) echo "$VOLUMES" | tr , "\\n" ;;
                    *describe-volumes*Tags*) [ -z "${VOLUMES:-}" ] || echo a/a,b,c ;;
                    's3 ls --recursive s3://elsewhere/c/main/control/') eval "$LISTING" ;;
                    *--instance-ids*) for word; do case $word in i-*) echo $word ;; esac; done ;;
                    *Values=stopped*) echo started >>"$CALLS" ;;
                    *Values=running) echo "${RUNNING-i-1}" ;;
                    *describe-instances*) echo i-1 ;;
                esac
                """);
        shell.ssh(
                """
                case $typed in
                    'ETCD=main; manager_flag backup-store') echo s3://elsewhere/c/main/ ;;
                    *'start_here etcd') echo started >>"$CALLS" ;;
                    *status*) echo '[{"Status": {"header": {"revision": 70}}}]' ;;
                    *noted_revision) eval "$NOTED" ;;
                    *leases*) eval "$LEASE" ;;
                    *minions*) eval "$NODE" ;;
                esac
                """);
    }

    private Processes.Ended run(String variable, String value, String call) throws Exception {
        return shell.run("sh -c", "export %s='%s'; %s".formatted(variable, value, call));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "start_etcd i-1",
                "start_quorum i-1",
                "start_all i-1",
                "restart_etcd i-1",
                "start_nodes eu-central-1b"
            })
    void nothing_starts_while_etcd_manager_would_discard_the_data(String call) throws Exception {
        Processes.Ended missing = run("LISTING", "exit 1", call);
        Processes.Ended pending =
                run("LISTING", MARKER + "; echo 9 c/main/control/1/_command.json", call);

        assertEquals("", shell.calls());
        assertEquals(1, missing.code());
        assertTrue(
                missing.err().contains("s3://elsewhere/c/main/control/etcd-cluster-created"),
                missing.err());
        assertEquals(1, pending.code());
        assertTrue(pending.err().contains("a restore command is pending"), pending.err());
    }

    @ParameterizedTest
    @CsvSource({MARKER + ", ''", "echo AccessDenied >&2; exit 254, not checked: AccessDenied"})
    void an_intact_or_unreadable_store_blocks_no_start(String listing, String warning)
            throws Exception {
        Processes.Ended ended = run("LISTING", listing, "start_etcd i-1");

        assertEquals("started\n", shell.calls());
        assertEquals(warning.isEmpty(), ended.err().isEmpty(), ended.err());
        assertTrue(ended.err().contains(warning), ended.err());
    }

    @ParameterizedTest(name = "{0} on {1}")
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    available,available snap-1,available snap-2 | i-1 i-2 i-3 | true
                    available,available snap-1,available snap-2 | i-1 i-2     | false
                    available,available snap-1                  | i-1 i-2 i-3 | false
                    available,available,available               | i-1 i-2 i-3 | false
                    """)
    void more_than_a_quorum_does_not_start_if_a_volume_was_restored(
            String volumes, String nodes, boolean isRefused) throws Exception {
        Processes.Ended ended =
                run("VOLUMES", volumes, "has_leader() { false; }; check_quorum " + nodes);
        assertEquals(isRefused ? 1 : 0, ended.code(), ended.err());
        assertEquals(isRefused, ended.err().contains("Members must start in order"), ended.err());
    }

    @Test
    void without_a_running_node_the_stores_are_said_to_be_unchecked() throws Exception {
        Processes.Ended ended = run("RUNNING", "", "check_all_backup_stores");

        assertEquals(0, ended.code());
        assertTrue(ended.err().contains("were not checked"), ended.err());
    }

    @ParameterizedTest
    @CsvSource({
        "echo 70 i-1, revision 70 on i-1, false",
        "echo 9 i-1; echo 100 i-2, revision 100 on i-2, true",
        ":, unknown, false"
    })
    void a_revision_below_that_of_a_stopped_member_is_a_warning(
            String noted, String before, boolean isWarned) throws Exception {
        String shown = run("NOTED", noted, "compare_revisions i-1").out();

        assertTrue(shown.startsWith("main: revision 70, last write unknown"), shown);
        assertTrue(shown.contains("Before the stop: " + before), shown);
        assertEquals(isWarned, shown.contains("WARNING"), shown);
    }

    @Test
    void the_last_write_is_the_renewal_of_the_newest_lease() throws Exception {
        // As kube-apiserver 1.34.3 has stored it.
        String lease =
                """
                azhzAAofChZjb29yZGluYXRpb24uazhzLmlvL3YxEgVMZWFzZRKUAgryAQoBbhIAGg9rdWJlLW5vZGUt\
                bGVhc2UiACokYTNjZDI0MmItNjY5OS00NTM2LTk5YTAtZGMzZGQyYzEyYjM0MgA4AEIICPS69NkGEACK\
                AaIBCgRjdXJsEgZVcGRhdGUaFmNvb3JkaW5hdGlvbi5rOHMuaW8vdjEiCAj0uvTZBhAAMghGaWVsZHNW\
                MTpkCmJ7ImY6c3BlYyI6eyJmOmFjcXVpcmVUaW1lIjp7fSwiZjpob2xkZXJJZGVudGl0eSI6e30sImY6\
                bGVhc2VEdXJhdGlvblNlY29uZHMiOnt9LCJmOnJlbmV3VGltZSI6e319fUIAEh0KAW4QKBoICIDy1soG\
                EAAiDAjY94PYBhCAyrXuARoAIgAK\
                """;

        String shown = run("LEASE", "echo " + lease + " | base64 -d", "last_write i-1").out();

        assertTrue(shown.startsWith("2026-11-21 02:03:04 UTC, "), shown);
    }

    @Test
    void without_leases_it_is_the_last_change_of_the_newest_node() throws Exception {
        byte[] node = KubernetesValues.node(Instant.parse("2026-11-21T02:03:04Z")).toByteArray();
        String encoded = Base64.getEncoder().encodeToString(node);

        String shown =
                run("NODE", "echo " + encoded + " | base64 -d; echo", "last_write i-1").out();

        assertTrue(shown.matches("2026-11-21 02:03:04 UTC, .*, or up to 5 min later\n"), shown);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void sourcing_does_not_run_the_arguments_of_a_script(String program) throws Exception {
        Path script =
                Files.writeString(
                        folder.resolve("my-commands.sh"),
                        ". runbooks/commands.sh; close_ssh_session\n");
        Processes.Ended ended =
                Processes.run(Checkout.root(), program, script.toString(), "echo", "ran");
        assertEquals("", ended.out() + ended.err());
    }
}
