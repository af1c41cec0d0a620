package runbooks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import support.Checkout;
import support.MarkerShell;
import support.MarkerShell.Effects;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The functions of {@code commands.sh} pass on a marker as text, wherever it comes from. {@code
 * recovery.MarkerTest} does the same for the commands.
 */
@Tag("ci")
class MarkerFunctionsTest {
    private static final String MARKER = MarkerShell.WORD;

    @TempDir private Path folder;
    private MarkerShell shell;

    @BeforeEach
    void prepare() throws Exception {
        shell = new MarkerShell(folder);
    }

    /** Each gets the marker as $M, in its variables, and in what AWS and the node answer. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "nodes",
                "run_on start_etcd $M",
                "start_nodes $M",
                "launch_status $M",
                "describe_node i-1 $M",
                "save_members i-1",
                "save_logs i-1",
                "keep_backup s3://store",
                "restore_backup $M s3://store",
                "check_backup s3://store $M i-1",
                "reload_managers i-1",
                "stop_etcd i-1",
                "have_mounted i-1",
                "start_quorum i-1",
                "start_all i-1",
                "restart_etcd i-1",
                "restart_there $M i-1",
                "same_data i-1 i-2",
                "data_hashes $M i-1 i-2",
                "ETCD=main; remove_lost_member i-1",
                "remove_member i-1 etcd-$M",
                "missing_version i-$M",
                "echo | gzip >db.gz; stage_database db.gz i-1 $M $M $M 0 $M $M $M",
                "mkdir data; replay_member . out i-1 $M $M",
                "mkdir d; head -c 300000 /dev/zero >d/$M; send_back i-1 $M d $M",
                "fetch_wal . i-1 $M $M",
                "fetch_member . i-1 $M $M $M",
                "ADDRESS=InstanceId; check_access i-$M"
            })
    void the_marker_does_not_run_and_widens_no_search(String call) throws Exception {
        Map<String, String> marked =
                Map.of(
                        "M", MARKER,
                        "ANSWER", MARKER,
                        "ETCD", MARKER,
                        "KOPS_CLUSTER_NAME", MARKER,
                        "ETCD_OPS_RUN", MARKER);

        Effects effects = run("sh", marked, call);

        assertEquals(List.of(), effects.faults(), effects.toString());
        String reached = effects.awsArguments() + " " + effects.nodeArguments() + effects.ended();
        assertTrue(reached.contains("beacon"), "the marker got nowhere: " + effects);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void every_argument_arrives_on_the_node_as_it_was_given(String name) throws Exception {
        Map<String, String> values = Map.of("M", MarkerShell.TEXT, "N", "\\c'\n\n");
        List<String> once =
                List.of("main", "end_pods", MarkerShell.TEXT, "", "\\c'\n\n", "~", "=x");

        Effects effects =
                run(
                        name,
                        values,
                        """
                        set -- end_pods "$M" '' "$N" '~' '=x'
                        call_node i-1 "$@" && call_node_repeatably i-1 "$@" && call_nodes i-1 -- "$@"
                        """);

        List<String> expected = new ArrayList<>(once);
        expected.addAll(once);
        expected.addAll(once);
        assertEquals(expected, effects.nodeArguments(), effects.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"pause_etcd ''", "check_access i-1 ''", "start_etcd -- i-1"})
    void a_missing_node_is_a_failure(String call) throws Exception {
        Effects effects = run("sh", Map.of(), call);

        assertEquals(1, effects.ended().code(), effects.toString());
    }

    @Test
    void a_backup_store_in_the_spec_is_no_option_of_the_AWS_CLI() throws Exception {
        String spec =
                """
                {"spec": {"etcdClusters": [{"name": "main", "backups": {"backupStore": "--debug"}}]}}
                """;

        Effects effects =
                run("sh", Map.of("SPEC", spec), "kops() { echo \"$SPEC\"; }; keep_backup");

        assertEquals(List.of(), effects.awsArguments());
        assertTrue(effects.ended().err().contains("is not a URL"), effects.toString());
    }

    @Test
    void a_node_does_not_run_the_name_of_a_file_on_its_volume() throws Exception {
        Map<String, String> real = Map.of("REAL", Checkout.root() + "/runbooks/on-a-node.sh");

        Effects effects =
                shell.paste(
                        "bash",
                        real,
                        """
                        . "$REAL" && enter_volume() { :; }
                        wal='data/t/member/wal/x-0+a[$(beacon)] y/wal' && mkdir -p "$wal" && : >"$wal/0-0.wal"
                        find_entries vol-1 t 1
                        """);

        assertEquals(List.of(), effects.faults(), effects.toString());
        assertEquals(0, effects.ended().code(), effects.toString());
    }

    @Test
    void a_person_can_still_send_shell_text() throws Exception {
        Effects effects =
                run(
                        "sh",
                        Map.of(),
                        "on_node i-1 echo '$ETCD | tr m M'; on_nodes 'echo $((1 + 1))' i-1");

        assertEquals("Main\n2\n", effects.ended().out());
    }

    @Test
    void only_the_functions_that_quote_or_that_take_text_send_text() throws Exception {
        Pattern sendsText =
                Pattern.compile("^[^#]*\\b(on_node|on_nodes|repeatably_on_node|on_any_node) ");
        Set<String> senders = new TreeSet<>();
        String function = "";
        for (String line : Files.readAllLines(Checkout.root().resolve("runbooks/commands.sh"))) {
            Matcher header = Pattern.compile("(\\w+)\\(\\) ").matcher(line);
            function = header.lookingAt() ? header.group(1) : function;
            if (sendsText.matcher(line).find()) {
                senders.add(function);
            }
        }

        assertEquals(
                "call_node call_node_repeatably call_nodes on_any_node"
                        + " repeatably_on_node run_job stop_nodes",
                String.join(" ", senders),
                "use call_node or call_nodes, which quote their arguments");
    }

    @Test
    void no_connection_forwards_the_ssh_agent() throws Exception {
        Effects effects = run("sh", Map.of(), "on_node i-1 true; pipe_to_inbox i-1 vol-1 true");

        List<String> connections =
                effects.sshCalls().stream().filter(call -> call.contains("sudo sh")).toList();
        assertEquals(4, connections.size(), effects.toString());
        connections.forEach(call -> assertTrue(call.contains(" -oForwardAgent=no "), call));
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh", "bash", "zsh"})
    void an_interrupted_copy_leaves_no_file(String name) throws Exception {
        // The signal goes to the shell that waits for the copy, as Ctrl-C would.
        run(
                name,
                Map.of(),
                """
                on_node() {
                    [ "$2" = etcd_process ] || sh -c 'echo Secret && kill -TERM $PPID'
                    echo 1
                }
                save_members i-1
                """);

        assertEquals(List.of(), List.of(folder.resolve("evidence").toFile().list()));
    }

    private Effects run(String name, Map<String, String> variables, String call) throws Exception {
        return shell.paste(
                name, variables, ". runbooks/commands.sh; trap close_ssh_session EXIT\n" + call);
    }
}
