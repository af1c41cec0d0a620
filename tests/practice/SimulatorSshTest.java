package practice;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import etcd.EtcdProgram;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import support.Await;
import support.Checkout;
import support.Processes;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Inside the simulator, the user's own ssh never runs. Here it is a stub that logs its calls. */
class SimulatorSshTest {
    private static final String REFUSAL = "ssh is disabled in the local AWS simulator";
    private static final String SSH = "ssh node.invalid true";

    @TempDir Path home;
    private final Map<String, String> env = new HashMap<>();

    @BeforeEach
    void installOwnSsh() throws IOException {
        Path ssh = Files.createDirectory(home.resolve("own bin")).resolve("ssh");
        Files.writeString(ssh, "#!/bin/sh\necho \"$*\" >>\"$INCIDENTS/calls\"\nexit 255\n");
        assertTrue(ssh.toFile().setExecutable(true));
        Files.createFile(home.resolve("calls"));
        env.put("PATH", ssh.getParent() + ":" + System.getenv("PATH"));
        env.put("XDG_CACHE_HOME", home.resolve("my cache").toString());
        env.put("XDG_STATE_HOME", home.toString());
        env.put("INCIDENTS", home.toString());
    }

    @AfterEach
    void assertOwnSshNeverRan() throws IOException {
        assertEquals("", Files.readString(home.resolve("calls")), "calls of the user's ssh");
    }

    private List<String> java(String script) {
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Djava.io.tmpdir=" + home,
                "-cp",
                System.getProperty("java.class.path"),
                "scripts." + script);
    }

    private Processes.Started simulator(String... args) throws IOException {
        List<String> words = new ArrayList<>(java("PracticeCloud"));
        words.addAll(List.of(args));
        return Processes.start(Checkout.root(), env, words.toArray(String[]::new));
    }

    private static void assertRefused(Processes.Ended ended) {
        assertEquals(255, ended.code(), ended.err());
        assertTrue(ended.err().contains(REFUSAL), ended.err());
    }

    @Test
    void the_ssh_of_a_command_is_refused() throws Exception {
        assertRefused(simulator("--", "sh", "-c", SSH).end());
    }

    @Test
    void ssh_is_refused_if_it_is_the_command_itself() throws Exception {
        assertRefused(simulator("--", "ssh", "node.invalid", "true").end());
    }

    @Test
    void ssh_is_refused_without_a_writable_cache() throws Exception {
        Files.createFile(home.resolve("my cache"));

        assertRefused(simulator("--", "sh", "-c", SSH).end());
    }

    @Test
    void a_shell_with_the_printed_variables_is_refused_even_after_the_simulator_has_ended()
            throws Exception {
        Processes.Started started = simulator();
        try {
            Await.until("the variables", () -> printed(started).contains("unset "));
        } finally {
            started.process().destroy();
        }
        String pasted = started.end().out();
        env.put("PATH", env.get("PATH") + ":/of-this-shell");

        Processes.Ended ended = Processes.run(home, env, "sh", "-c", pasted + "echo $PATH;" + SSH);

        assertRefused(ended);
        assertTrue(ended.out().endsWith(":/of-this-shell\n"), ended.out());
    }

    private static String printed(Processes.Started started) {
        return assertDoesNotThrow(() -> Files.readString(started.out()));
    }

    @Tag("ci")
    @Test
    void recover_says_why_it_reaches_no_node_and_sends_no_key() throws Exception {
        assumeTrue(
                Processes.run(home, "sh", "-c", "command -v aws && command -v jq").code() == 0,
                "the AWS CLI or jq is not installed");
        List<String> words = new ArrayList<>(List.of("--world", "two-volumes-gone", "--"));
        words.addAll(java("Recover"));

        Processes.Ended ended = simulator(words.toArray(String[]::new)).end();

        assertEquals(20, ended.code(), ended.out() + ended.err());
        assertTrue(ended.out().contains(REFUSAL), ended.out());
        assertFalse(ended.out().contains("Instance Connect failed"), ended.out());
    }

    @Tag("slow")
    @Test
    void ssh_is_refused_on_nodes_that_run_only_etcd() throws Exception {
        assertRefused(withEtcd(SSH));
    }

    @Tag("slow")
    @Test
    void the_ssh_stub_of_a_rehearsal_reaches_the_nodes() throws Exception {
        Path stubs = Checkout.root().resolve("tests/rehearsal/stand-ins");
        env.put("PATH", stubs + ":" + env.get("PATH"));
        String node = Worlds.instanceId(Worlds.CLUSTER, "a");

        Processes.Ended ended = withEtcd("sh runbooks/commands.sh check_access " + node);

        assertEquals(node + ": ssh and sudo work\n", ended.out(), ended.err());
    }

    private Processes.Ended withEtcd(String line) throws Exception {
        assumeFalse(EtcdProgram.installed().isEmpty(), "etcd is not installed");
        String options = "--etcd --tier directory --world single-master -- sh -c";
        List<String> words = new ArrayList<>(List.of(options.split(" ")));
        words.add(line);
        return simulator(words.toArray(String[]::new)).end();
    }
}
